package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.lexer.Token;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses {@code CREATE TABLE}, and the columns and constraints that other statements share with it. */
final class TableParser {
    private static final Pattern STORAGE_PARAMETER = Pattern.compile(
            "(?i)fillfactor|oids|parallel_workers|user_catalog_table|toast[._].+|(log_)?(auto)?vacuum_.+");
    private static final Map<String, String> SERIALS = Map.of(
            "smallserial",
            "smallint",
            "serial2",
            "smallint",
            "serial",
            "integer",
            "serial4",
            "integer",
            "bigserial",
            "bigint",
            "serial8",
            "bigint");

    static final String PARTITIONS =
            "Keep all rows in the parent table. pg_dump writes them there with --load-via-partition-root.";

    final List<Notice> notices = new ArrayList<>();
    private final Tokens in;
    private final QueryParser queries;

    TableParser(Tokens in) {
        this.in = in;
        this.queries = new QueryParser(in);
    }

    /** Reads from the name on, and stops before {@code AS}. */
    Statement.CreateTable create(Statement.Creation creation) {
        Span at = in.peek().at();
        List<String> path = in.path();
        TableDefinition table = new TableDefinition(new Clause(in.takenSince(0)), path);

        in.refuse("partition", "PARTITION OF", PARTITIONS);
        List<TableConstraint> constraints = new ArrayList<>();
        List<Statement.Watermark> watermarks = new ArrayList<>();
        if (in.accept("(")) {
            do {
                in.refuse("like", "LIKE in a table", "List the columns.");
                if (watermarks.isEmpty() && in.is("watermark", "for")) {
                    table.watermark = Clause.read(in, () -> watermarks.add(watermark()));
                } else if (isAtConstraint()) {
                    constraints.add(constraint(constraintName(), null));
                } else {
                    table.add(column(constraints));
                }
            } while (in.accept(","));
            in.expect(")");
        }
        constraints.forEach(table::add);
        List<String> partitionColumns = new ArrayList<>();
        Span partitioned = in.peek().at();
        if (in.is("partitioned")) {
            table.partitioning = Clause.read(in, () -> {
                in.expect("partitioned", "by");
                partitionColumns.addAll(in.inParentheses(() -> in.list(in::identifier)));
            });
        }
        Map<String, String> options = tail(table);
        if (!partitionColumns.isEmpty() && (options.isEmpty() || in.is("as"))) {
            throw partitioned.error(
                    "PARTITIONED BY needs a declared table with a connector",
                    "Declare its columns and its connector, and write to it with INSERT INTO.");
        }

        table.notices.addAll(notices);
        table.written = in.takenSince(0);
        return new Statement.CreateTable(
                at,
                creation,
                path,
                table.columns.stream().map(ColumnDefinition::declared).toList(),
                table.key(),
                watermarks.isEmpty() ? null : watermarks.get(0),
                partitionColumns,
                options,
                table);
    }

    private Statement.Watermark watermark() {
        in.expect("watermark", "for");
        Span place = in.peek().at();
        String column = in.identifier();
        in.expect("as");
        return new Statement.Watermark(place, column, queries.expressions().expression());
    }

    private Map<String, String> tail(TableDefinition table) {
        Map<String, String> options = new LinkedHashMap<>();
        while (true) {
            in.refuse("inherits", "INHERITS", "List all columns, and combine the tables in a view with UNION ALL.");
            if (in.is("with", "(") && options.isEmpty()) {
                Clause written = Clause.read(in, () -> options.putAll(options(in)));
                table.hasStorageClauses |= options.keySet().removeIf(TableParser::isStorageParameter);
                table.options = options.isEmpty() ? Clause.NONE : written;
                continue;
            } else if (in.accept("partition", "by")) {
                var unused = in.label();
                var unusedContent = in.inBrackets();
            } else if (in.accept("using") || in.accept("tablespace")) {
                var unused = in.label();
            } else if (!in.accept("without", "oids")) {
                return options;
            }
            table.hasStorageClauses = true;
        }
    }

    static boolean isStorageParameter(String key) {
        return STORAGE_PARAMETER.matcher(key).matches();
    }

    /** None unless {@code WITH} is next. */
    static Map<String, String> options(Tokens in) {
        return Option.toMap(Option.parse(in));
    }

    Clause expression() {
        return Clause.read(in, queries.expressions()::expression);
    }

    Clause type() {
        return Clause.read(in, () -> TypeName.parse(in));
    }

    /** @param constraints receives those that are written with the column */
    ColumnDefinition column(List<TableConstraint> constraints) {
        Token name = in.peek();
        ColumnDefinition column = new ColumnDefinition(name.at(), in.identifier());
        String serial = SERIALS.get(in.peek().value());
        if (serial != null) {
            column.type = Clause.of(serial, in.take().at());
            column.sequence = SequenceOptions.NONE;
            column.isNotNull = true;
        } else if (!in.is("as")) {
            column.type = type();
        }
        while (!in.isAtEnd() && !in.isAny(",", ")")) {
            String constraintName = constraintName();
            if (in.isAny("primary", "unique", "check", "references")) {
                constraints.add(constraint(constraintName, new Clause(List.of(name))));
            } else if (in.isAny("as", "generated", "default")) {
                value(column);
            } else if (in.is("metadata")) {
                column.metadata = Clause.read(in, () -> metadata(in, column.name));
            } else if (in.accept("not", "null")) {
                column.isNotNull = true;
            } else if (in.accept("storage") || in.accept("compression")) {
                var unused = in.label();
            } else if (in.is("collate")
                    && !column.type.isEmpty()
                    && column.type.collation().isEmpty()) {
                column.type = collatedType(column.type);
            } else if (in.accept("null")) {
                column.saysNull = true;
            } else {
                throw in.unexpected("',' or ')'");
            }
        }
        return column;
    }

    static Statement.Metadata metadata(Tokens in, String column) {
        in.expect("metadata");
        return new Statement.Metadata(in.accept("from") ? in.string() : column, in.accept("virtual"));
    }

    private void value(ColumnDefinition column) {
        if (column.sequence != null || !column.defaultValue.isEmpty() || !column.computed.isEmpty()) {
            throw in.peek().at().error("Column '" + column.name + "' already has a default or a generated value", null);
        } else if (in.accept("default")) {
            column.defaultValue = before("collate");
        } else if (in.accept("as")) {
            column.computed = expression();
        } else if (in.accept("generated", "always", "as", "(")) {
            column.computed = expression();
            in.expect(")");
            if (!in.accept("virtual") && in.accept("stored")) {
                notices.add(
                        new Notice(
                                in.peek(-1).at(),
                                "Column '" + column.name + "' is not stored",
                                "Materialized views and constraints compute it, but a query of the table itself does not have it."));
            }
        } else {
            column.isAlwaysGenerated = isAlways();
            column.sequence = identity();
            column.isNotNull = true;
        }
    }

    /** An expression that a word ends, although it could continue with it. */
    private Clause before(String word) {
        int start = in.position();
        List<Token> rest = in.until(Set.of(word, ",", ")"));
        in.rewind(start);
        if (rest.isEmpty()) {
            throw in.unexpected("an expression");
        }
        Clause value = new TableParser(new Tokens(rest)).expression();
        in.rewind(start + value.tokens().size());
        return value;
    }

    /** Reads {@code GENERATED ALWAYS} or {@code GENERATED BY DEFAULT}. */
    boolean isAlways() {
        in.expect("generated");
        if (in.accept("always")) {
            return true;
        }
        in.expect("by", "default");
        return false;
    }

    SequenceOptions identity() {
        in.expect("as", "identity");
        return in.is("(") ? in.inParentheses(() -> SequenceOptions.parse(in)) : SequenceOptions.NONE;
    }

    /** A type or a key, with the {@code COLLATE} that is next, if one is. */
    Clause collated(Clause before) {
        return before.then(Clause.read(in, () -> {
            if (in.accept("collate")) {
                var unused = TypeName.collation(in);
            }
        }));
    }

    /** The same for the type of a column. */
    Clause collatedType(Clause type) {
        TypeName name = type.type();
        String scalar = (name.name().equals("array") ? name.parts().get(0) : name).name();
        if (!in.is("collate") || (!scalar.equals("bpchar") && !scalar.endsWith("citext"))) {
            return collated(type);
        }
        notices.add(new Notice(
                in.take().at(),
                "The collation " + TypeName.collation(in) + " is not applied",
                "Values of the types char(n) and citext have the default collation. Declare the column as text.",
                true));
        return type;
    }

    boolean isAtConstraint() {
        return in.isAny("constraint", "primary", "unique", "check", "foreign")
                || in.is("exclude", "using")
                || in.is("exclude", "(");
    }

    /** Empty if none is written. */
    String constraintName() {
        return in.accept("constraint") ? in.identifier() : "";
    }

    /** @param column the one that it is written with */
    TableConstraint constraint(String name, @Nullable Clause column) {
        Span at = in.peek().at();
        in.refuse("exclude", "An EXCLUDE constraint", "Remove it, and find overlapping rows with a view.");
        List<Clause> keys = column == null ? List.of() : List.of(column);
        Clause condition = Clause.NONE;
        Clause target = Clause.NONE;
        TableConstraint.Kind kind;
        if (in.accept("check")) {
            kind = TableConstraint.Kind.CHECK;
            keys = List.of();
            condition = in.inParentheses(this::expression);
        } else if (in.accept("unique")) {
            kind = uniqueness();
            keys = column == null ? indexKeys() : keys;
            indexParameters();
            condition = in.accept("where") ? expression() : condition;
        } else if (in.accept("primary", "key")) {
            kind = TableConstraint.Kind.PRIMARY_KEY;
            keys = column == null ? columnNames() : keys;
            indexParameters();
            var unused = in.accept("not", "enforced");
        } else if (column != null || in.accept("foreign", "key")) {
            kind = TableConstraint.Kind.FOREIGN_KEY;
            keys = column == null ? columnNames() : keys;
            in.expect("references");
            target = Clause.read(in, () -> Reference.parse(in));
            if (in.accept("not", "valid")) {
                return new TableConstraint(
                        at, name, kind, keys, condition, target.then(new Clause(in.until(Set.of(",", ")")))), false);
            }
        } else {
            throw in.unexpected("PRIMARY KEY, UNIQUE, CHECK or FOREIGN KEY");
        }
        return new TableConstraint(at, name, kind, keys, condition, target, attributes(kind));
    }

    private List<Clause> columnNames() {
        in.refuse("using", "USING INDEX", "List the columns.");
        return in.inParentheses(() -> in.list(() -> Clause.read(in, in::identifier)));
    }

    TableConstraint.Kind uniqueness() {
        return !in.accept("nulls", "distinct") && in.accept("nulls", "not", "distinct")
                ? TableConstraint.Kind.UNIQUE_NULLS_NOT_DISTINCT
                : TableConstraint.Kind.UNIQUE;
    }

    /** The operator class and the order of a key do not change which values are equal. */
    List<Clause> indexKeys() {
        return orderedKeys().stream().map(IndexDefinition.Key::value).toList();
    }

    List<IndexDefinition.Key> orderedKeys() {
        in.refuse("using", "USING INDEX", "List the columns.");
        return in.inParentheses(() -> in.list(() -> {
            Clause key = collated(before("collate"));
            return new IndexDefinition.Key(
                    key, in.until(Set.of(",", ")")).stream().anyMatch(token -> token.is("desc")));
        }));
    }

    void indexParameters() {
        while (in.accept("include") || in.accept("with")) {
            var unusedContent = in.inBrackets();
        }
        if (in.accept("using", "index", "tablespace") || in.accept("tablespace")) {
            var unused = in.label();
        }
    }

    /** Returns false for {@code NOT VALID}. */
    private boolean attributes(TableConstraint.Kind kind) {
        boolean isValid = true;
        while (true) {
            Span at = in.peek().at();
            if (!kind.isUnique() && in.accept("not", "valid")) {
                isValid = false;
            } else if (in.accept("initially", "deferred")) {
                notices.add(new Notice(
                        at, "This constraint is not deferred", "It is checked at the end of each statement."));
            } else if (!(in.accept("deferrable")
                    || in.accept("not", "deferrable")
                    || in.accept("initially", "immediate")
                    || in.accept("no", "inherit"))) {
                return isValid;
            }
        }
    }
}
