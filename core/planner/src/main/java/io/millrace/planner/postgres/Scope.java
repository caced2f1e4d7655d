package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Scalars.readsAny;

import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.value.Value;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The names that an expression can use.
 *
 * @param outer the scope around a subquery
 * @param columns those that need no table's name, as {@code *} lists them
 * @param grouping present after GROUP BY, where only the keys of the groups are left of these columns
 */
record Scope(
        @Nullable Scope outer,
        Map<String, CommonTable> commonTables,
        List<Table> tables,
        List<Field> columns,
        @Nullable Groups grouping) {
    static final Scope EMPTY = new Scope(null, Map.of(), List.of(), List.of(), null);

    /** Around the parameters of a function, which are constants to the aggregates in its body. */
    static final Scope OF_FUNCTION =
            new Scope(null, Map.of(), List.of(new Table("$function", List.of())), List.of(), null);

    /**
     * @param key the values of its primary key; empty if it has none
     * @param isValue whether it is a function of one column, for which its name also stands
     * @param marker is NULL only where an outer join has put NULLs in place of a row; null if none can
     */
    record Table(
            String name,
            List<Field> columns,
            List<Value> key,
            boolean isValue,
            @Nullable Value marker) {
        Table(String name, List<Field> columns) {
            this(name, columns, List.of(), false, null);
        }

        /** @param present the marker for a table all of whose columns can be NULL */
        Table padded(Value present) {
            Value own = concat(key, map(columns, Field::value)).stream()
                    .filter(value -> !value.isNullable())
                    .findFirst()
                    .map(Value::padded)
                    .orElse(present);
            return new Table(
                    name,
                    Field.mapped(columns, Value::padded),
                    map(key, Value::padded),
                    isValue,
                    marker == null ? own : marker);
        }
    }

    /** A table with the scope of the query that reads it. */
    record Located(Scope scope, Table table) {}

    Scope inner(List<Table> innerTables, List<Field> innerColumns) {
        return new Scope(this, Map.of(), innerTables, innerColumns, null);
    }

    Scope with(Map<String, CommonTable> named) {
        return new Scope(this, named, List.of(), List.of(), null);
    }

    Scope grouped(@Nullable Groups groups) {
        return new Scope(outer, commonTables, tables, columns, groups);
    }

    @Nullable
    CommonTable commonTable(List<String> path) {
        CommonTable own = path.size() == 1 ? commonTables.get(path.get(0)) : null;
        return own != null && own.isVisible() ? own : outer == null ? null : outer.commonTable(path);
    }

    /** An aggregate belongs to the innermost query whose columns it reads. */
    Scope ownerOf(Set<Integer> read) {
        for (Scope scope = this; scope != null; scope = scope.outer) {
            if (scope.hasAny(read)) {
                return scope;
            }
        }
        return this;
    }

    boolean owns(Set<Integer> read) {
        return outer == null || hasAny(read) || !outer.ownerOf(read).hasAny(read);
    }

    private boolean hasAny(Set<Integer> ids) {
        return !OF_FUNCTION.equals(outer)
                && tables.stream()
                        .flatMap(table -> table.columns.stream())
                        .anyMatch(column -> readsAny(column.value().expression(), ids));
    }

    boolean hasOuterRows() {
        return outer != null && (!outer.tables.isEmpty() || outer.hasOuterRows());
    }

    /** As if no query were grouped. */
    Scope ungrouped() {
        return new Scope(outer == null ? null : outer.ungrouped(), commonTables, tables, columns, null);
    }

    boolean hasColumn(String name) {
        return columns.stream().anyMatch(column -> column.name().equals(name));
    }

    /** Whether a column or table of this query, or of one around it, has the name. */
    boolean knows(String name) {
        return hasColumn(name) || table(name) != null || (outer != null && outer.knows(name));
    }

    /** Whether a name or a star means a column or a row of this query, and not of one around it. */
    boolean isLocal(Expr expr) {
        Located row = wholeRow(expr);
        if (row != null) {
            return table(row.table.name) != null;
        }
        return expr instanceof Expr.Name name
                ? find(Binding.flinkPath(name.parts().subList(0, name.parts().size() - 1)), name) != null
                : expr instanceof Expr.Star;
    }

    /** The table of {@code t.*}, or of a name that no column has; null for any other expression. */
    @Nullable
    Located wholeRow(Expr expr) {
        if (expr instanceof Expr.Star star && !star.qualifier().isEmpty()) {
            String name = String.join(".", Binding.flinkPath(star.qualifier()));
            Located found = locate(name);
            if (found == null) {
                throw noTable(name, star.at());
            }
            return found;
        }
        return expr instanceof Expr.Name name && name.parts().size() == 1 && !isColumn(name)
                ? locate(name.parts().get(0))
                : null;
    }

    private boolean isColumn(Expr.Name name) {
        return find(List.of(), name) != null || (outer != null && outer.isColumn(name));
    }

    private @Nullable Located locate(String name) {
        Table table = table(name);
        return table != null ? new Located(this, table) : outer == null ? null : outer.locate(name);
    }

    Value resolve(Expr.Name name) {
        List<String> parts = name.parts();
        List<String> qualifier = Binding.flinkPath(parts.subList(0, parts.size() - 1));
        for (Scope scope = this; scope != null; scope = scope.outer) {
            Field column = scope.find(qualifier, name);
            if (column != null) {
                return scope.visible(column, name.at());
            }
        }
        String first = qualifier.isEmpty() ? parts.get(0) : qualifier.get(0);
        if (!qualifier.isEmpty()) {
            throw hasColumn(first)
                    ? name.at()
                            .error(
                                    "There is no table '" + first + "' in the FROM clause",
                                    "For the field of a column, write (" + first + ")." + parts.get(1) + ".")
                    : noTable(first, name.at());
        } else if (locate(first) != null) {
            throw RowValues.misplaced(name.at());
        }
        throw noColumn(first, columns, name.at());
    }

    private @Nullable Field find(List<String> qualifier, Expr.Name name) {
        String wanted = name.parts().get(name.parts().size() - 1);
        Table table = qualifier.isEmpty() ? null : table(String.join(".", qualifier));
        if (!qualifier.isEmpty() && table == null) {
            return null;
        }
        List<Field> found = (table == null ? columns : table.columns)
                .stream().filter(column -> column.name().equals(wanted)).toList();
        if (found.size() > 1) {
            throw name.at()
                    .error(
                            "Column '" + wanted + "' is ambiguous",
                            "Write the name of its table before it, or rename one of the columns.");
        } else if (found.isEmpty() && table != null) {
            throw noColumn(wanted, table.columns, name.at());
        }
        Table named = found.isEmpty() ? table(wanted) : null;
        return named != null && named.isValue ? named.columns.get(0) : found.isEmpty() ? null : found.get(0);
    }

    /** A table of a schema also has its name without the schema, unless another one has that too. */
    private @Nullable Table table(String name) {
        List<Table> inSchemas =
                tables.stream().filter(table -> table.name.endsWith("." + name)).toList();
        return tables.stream()
                .filter(table -> table.name.equals(name))
                .findFirst()
                .orElse(inSchemas.size() == 1 ? inSchemas.get(0) : null);
    }

    /** The columns of a star, before any grouping of this query. */
    List<Field> expand(Expr.Star star) {
        Located row = wholeRow(star);
        if (row == null) {
            if (columns.isEmpty()) {
                throw star.at().error("SELECT * needs a FROM clause", null);
            }
            return columns;
        }
        return isLocal(star) ? row.table.columns : row.scope.visible(row.table, star.at());
    }

    List<Field> visible(Table table, Span at) {
        return table.columns.stream()
                .map(column -> new Field(column.name(), visible(column, at)))
                .toList();
    }

    Value visible(Field column, Span at) {
        return grouping == null ? column.value() : grouping.column(column, tables, at);
    }

    private Refusal noTable(String name, Span at) {
        return at.error(
                "There is no table '" + name + "' in the FROM clause",
                Binding.hintFor(name, tables.stream().map(Table::name).toList()));
    }

    private static Refusal noColumn(String name, List<Field> known, Span at) {
        return at.error(
                        "Column '" + name + "' does not exist",
                        Binding.hintFor(
                                name, known.stream().map(Field::name).distinct().toList()))
                .lacking(Refusal.Missing.COLUMN);
    }
}
