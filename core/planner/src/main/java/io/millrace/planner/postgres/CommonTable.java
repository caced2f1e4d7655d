package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.zip;
import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.RecursionNode;
import io.millrace.optimizer.logical.SetOperationNode;
import io.millrace.optimizer.logical.WorkingTableNode;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Value;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A query of a WITH clause. */
final class CommonTable {
    private final Binding binding;
    private final Query.CommonTable definition;
    private final Scope scope;
    private final boolean mayRecurse;
    /** Has the names and types of the columns. */
    private @Nullable Block shape;
    /** The copy that was bound to check the query, until a reader takes it. */
    private @Nullable Block unread;

    private boolean isBeingBound;
    /** The rows of the previous iteration, while the recursive term is bound. */
    private @Nullable Block working;

    private boolean isWorkingRead;

    private CommonTable(Binding binding, Query.CommonTable definition, Scope scope, boolean mayRecurse) {
        this.binding = binding;
        this.definition = definition;
        this.scope = scope;
        this.mayRecurse = mayRecurse;
    }

    /** The scope of the query after the clause. With RECURSIVE, the tables also see themselves and those after them. */
    static Scope define(Binding binding, Scope outer, Query.With with) {
        Map<String, CommonTable> tables = new LinkedHashMap<>();
        for (Query.CommonTable table : with.tables()) {
            Scope visible = outer.with(with.isRecursive() ? tables : Map.copyOf(tables));
            if (tables.put(table.name(), new CommonTable(binding, table, visible, with.isRecursive())) != null) {
                throw table.at().error("WITH defines '" + table.name() + "' twice", null);
            }
        }
        tables.values().forEach(table -> table.unread = table.read());
        return outer.with(tables);
    }

    /** Within its own definition, only the recursive term can read it. */
    boolean isVisible() {
        return !isBeingBound || working != null;
    }

    Block read() {
        if (working != null) {
            if (isWorkingRead) {
                throw new Invalid(
                        "Recursive table '" + definition.name() + "' is read twice in one query",
                        "Join it with the table that it is built from. Each iteration sees only the rows of the one before.");
            }
            isWorkingRead = true;
            return working;
        }
        Block first = unread;
        unread = null;
        if (first != null) {
            return first;
        }
        Relation rows = binding.catalog.namedQueries().read(this, this::copy);
        Block copy = requireNonNull(shape);
        Block read = copy.reading(binding, rows);
        List<Column> keys =
                rows.columns().subList(copy.columns().size(), rows.columns().size());
        return new Block(
                read.rows(),
                read.columns(),
                zip(keys, copy.order(), (column, key) -> key.by(key.value().in(column))),
                read.inherited());
    }

    private Relation copy() {
        isBeingBound = true;
        Block block = binding.at(definition.at(), () -> bind(definition.query(), scope));
        isBeingBound = false;
        shape = block;
        // In a read, the sort keys follow the columns.
        List<Field> keys = binding.isRead() ? map(block.order(), key -> new Field("key", key.value())) : List.of();
        return block.withColumns(concat(block.columns(), keys)).project(binding.context);
    }

    private Block bind(Query query, Scope visible) {
        if (query instanceof Query.With with) {
            return bind(with.query(), define(binding, visible, with));
        }
        QueryBinder queries = new QueryBinder(binding, visible);
        return mayRecurse
                        && query instanceof Query.SetOperation union
                        && union.operator().equals("UNION")
                ? union(queries, union)
                : named(queries.resolved(query));
    }

    private Block named(Block block) {
        return block.withColumns(Field.renamed(block.columns(), definition.columns(), definition.at()));
    }

    /** A recursive table keeps the kinds of its first term, but not its precisions. */
    private Block union(QueryBinder queries, Query.SetOperation union) {
        Block first = named(queries.bind(union.left()));
        List<Type> types = map(
                first.values(), value -> widest(binding.casts.resolved(value).type()));
        while (true) {
            List<Column> columns =
                    zip(first.names(), types, (name, type) -> binding.context.column(name, type.logical()));
            String name = binding.recursionName(definition, types);
            Block previous = new Block(new WorkingTableNode(name, columns), Field.of(columns));
            working = previous;
            isWorkingRead = false;
            Block step = queries.bind(union.right());
            working = null;
            if (!isWorkingRead) {
                return queries.combined(union, first, step);
            }
            List<Type> needed = map(
                    queries.unified(List.of(previous.values(), step.values())).get(0), Value::type);
            if (needed.equals(types)) {

                Relation terms = queries.setOperation(
                        SetOperationNode.Kind.UNION,
                        true,
                        map(
                                List.of(first, step),
                                term -> term.withValues(zip(term.values(), needed, binding.casts::exactly))));
                List<Column> results = binding.context.copies(columns);
                Block all = new Block(
                        new RecursionNode(terms.node(), name, union.isAll(), terms.columns(), results),
                        Field.of(results));
                // The recursion itself tells rows apart as they are stored.
                if (union.isAll()
                        || needed.stream()
                                .noneMatch(type -> type.hasSpellings()
                                        || type.scalar().kind().isFloat())) {
                    return all;
                }
                return all.distinct(binding);
            }
            requireSameKinds(types, needed);
            types = needed;
        }
    }

    private static void requireSameKinds(List<Type> first, List<Type> overall) {
        for (int i = 0; i < first.size(); i++) {
            if (!overall.get(i).convertsTo(first.get(i))) {
                throw new Invalid(
                        "Column " + (i + 1) + " has type " + first.get(i) + " in the first query, but " + overall.get(i)
                                + " overall",
                        "Cast it in the first query.");
            }
        }
    }

    private static Type widest(Type type) {
        return switch (type.kind()) {
            case NUMERIC -> Type.numeric(Type.MAX_DIGITS, type.scale());
            case TEXT -> type.isCollated() ? type : Type.TEXT;
            case ARRAY ->
                type.element().kind() == Kind.TEXT ? widest(type.element()).array() : type;
            default -> type;
        };
    }
}
