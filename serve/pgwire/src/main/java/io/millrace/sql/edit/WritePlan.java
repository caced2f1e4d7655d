package io.millrace.sql.edit;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.range;

import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.WriteQuery;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.syntax.Source;
import io.millrace.planner.postgres.syntax.Write;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.plan.QuerySyntax;
import io.millrace.sql.table.GeneratedKey;
import io.millrace.sql.table.GivenRows;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextValues;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A write with its columns resolved. A plain literal or parameter is read as a value of its column. All other values are those of the {@link WriteQuery
 * queries} that the binder plans.
 */
public final class WritePlan {
    private static final String PROPOSED = "excluded";

    private final QuerySyntax syntax;
    private final Write write;
    private final TableRules rules;
    private final TableDescriptor table;
    private final List<@Nullable SqlType> parameters;
    private final ZoneId zone;
    private final String alias;
    private final @Nullable Arbiters arbiters;
    private final BitSet assigned = new BitSet();
    private final Values rows;
    private final @Nullable Values updates;

    /** Gives the value for one place of a row of {@link WriteRows}. */
    public interface Cell {
        /** @param computed a row of the query */
        @Nullable
        Object of(@Nullable Object[] computed, List<@Nullable Object> arguments);
    }

    /**
     * @param query null if there is nothing to compute
     * @param cells the {@link WriteRows} that each row of the query stands for
     */
    public record Values(@Nullable QuerySyntax query, List<List<Cell>> cells) {}

    /** @param parameters their types; one that is open gets that of the column to which it is given */
    public WritePlan(
            QuerySyntax syntax, Write write, TableRules rules, List<@Nullable SqlType> parameters, ZoneId zone) {
        this.syntax = syntax;
        this.write = write;
        this.rules = rules;
        this.table = rules.descriptor();
        this.parameters = parameters;
        this.zone = zone;
        this.alias = Objects.requireNonNullElse(write.table().alias().name(), table.name());
        Write.Insert insert = write.insert();
        Write.OnConflict onConflict = insert == null ? null : insert.onConflict();
        this.arbiters = onConflict == null ? null : Arbiters.of(onConflict, rules, syntax);
        this.rows = insert == null ? changed() : inserted(insert);
        this.updates = onConflict != null && onConflict.updates() ? changed() : null;
    }

    public TableRules rules() {
        return rules;
    }

    public Write.Verb verb() {
        return write.verb();
    }

    /** Null without {@code ON CONFLICT}. */
    @Nullable
    Arbiters arbiters() {
        return arbiters;
    }

    /** Whether SET names a column. */
    boolean assigns(int column) {
        return assigned.get(column);
    }

    /** See {@link WriteRows#rows}. */
    public Values rows() {
        return rows;
    }

    /** See {@link WriteRows#updates}. Each given row is an existing one followed by the proposed one. Null without {@code DO UPDATE}. */
    public @Nullable Values updates() {
        return updates;
    }

    /** The rows that were written have to be given to it. */
    public Optional<QuerySyntax> returning() {
        List<Query.Item> items = write.returning().value();
        if (items.isEmpty()) {
            return Optional.empty();
        }
        Span at = write.returning().at();
        if (!write.change().from().value().isEmpty()
                && items.stream()
                        .anyMatch(item -> item.value() instanceof Expr.Star star
                                && star.qualifier().isEmpty())) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "RETURNING can use only the rows that were written, and subqueries",
                    "Write RETURNING " + alias + ".* for all their columns.",
                    syntax.offsetOf(at));
        }
        List<Source> from = List.of(source(List.of(WriteQuery.GIVEN)));
        Query select = new Query.Select(at, false, List.of(), items, from, null, List.of(), false, null, Map.of());
        return Optional.of(query(
                new WriteQuery.Queried(select, false),
                List.of(),
                "SELECT " + syntax.text(at) + " FROM " + Token.identifier(alias),
                GivenRows.descriptor(table.columns())));
    }

    /** A query that has a row for each given one that meets the condition of a {@code DELETE}. */
    public QuerySyntax condition() {
        Selection selection = new Selection();
        var unused = selection.key();
        return selection.ofGiven(List.of(alias));
    }

    private Source source(List<String> path) {
        return new Source.Table(write.table().at(), path, null, new Source.Alias(alias, List.of(), List.of()));
    }

    private QuerySyntax query(
            WriteQuery.Body body, List<WriteQuery.Target> targets, String text, @Nullable TableDescriptor given) {
        return syntax.part(
                new WriteQuery(write.table().at(), write.with().value(), body, targets),
                syntax.text(write.with().at()) + " " + text,
                given);
    }

    private Values inserted(Write.Insert insert) {
        List<Integer> columns =
                insert.columns().isEmpty() ? range(table.columns().size()) : positions(insert.columns());
        Write.Part<Query> source = insert.query();
        if (source != null) {
            List<Cell> cells = defaults();
            for (int i = 0; i < columns.size(); i++) {
                int position = i;
                int column = columns.get(i);
                if (!isOverridden(insert, column)) {
                    cells.set(column, (computed, arguments) -> {
                        if (position >= computed.length) {
                            return TableRules.DEFAULT;
                        }
                        requireOwnValueAllowed(column, overridesSystem());
                        return computed[position];
                    });
                }
            }
            WriteQuery.Body body =
                    new WriteQuery.Queried(source.value(), !insert.columns().isEmpty());
            return new Values(query(body, map(columns, this::target), syntax.text(source.at()), null), List.of(cells));
        }
        int width = insert.values().getFirst().size();
        if (width > columns.size()) {
            throw new SqlFailure(SqlState.SYNTAX, "INSERT has more expressions than target columns");
        } else if (width < insert.columns().size()) {
            throw new SqlFailure(SqlState.SYNTAX, "INSERT has more target columns than expressions");
        }
        // All rows are one row of the query, so that they need no common type, and no union.
        Selection selection = new Selection();
        List<List<Cell>> all = map(insert.values(), row -> {
            if (row.size() != width) {
                throw new SqlFailure(SqlState.SYNTAX, "VALUES lists must all be the same length");
            }
            List<Cell> cells = defaults();
            for (int i = 0; i < width; i++) {
                if (!isOverridden(insert, columns.get(i))) {
                    cells.set(columns.get(i), selection.value(row.get(i), columns.get(i), overridesSystem()));
                }
            }
            return cells;
        });
        return new Values(selection.values.isEmpty() ? null : selection.of(List.of(), "", null), all);
    }

    private boolean isOverridden(Write.Insert insert, int column) {
        return insert.overriding().equals("user") && rules.column(column).identity() != TableRules.Identity.NONE;
    }

    private boolean overridesSystem() {
        Write.Insert insert = write.insert();
        return insert != null && insert.overriding().equals("system");
    }

    private void requireOwnValueAllowed(int column, boolean overridesSystem) {
        if (!overridesSystem && rules.column(column).identity() == TableRules.Identity.ALWAYS) {
            throw new SqlFailure(
                    SqlState.GENERATED_ALWAYS,
                    "column \"" + table.columns().get(column).name()
                            + "\" is GENERATED ALWAYS, and can only be set to DEFAULT",
                    assigns(column) ? null : "Use OVERRIDING SYSTEM VALUE to override.");
        }
    }

    private List<Cell> defaults() {
        return new ArrayList<>(Collections.nCopies(table.columns().size(), constant(TableRules.DEFAULT)));
    }

    private static Cell constant(@Nullable Object value) {
        return (computed, arguments) -> value;
    }

    private Values changed() {
        Write.Change change = write.change();
        Selection selection = new Selection();
        List<Cell> key = selection.key();
        List<Cell> cells = defaults();
        List<Integer> columns = positions(map(change.assignments(), Write.Assignment::column));
        for (int i = 0; i < columns.size(); i++) {
            assigned.set(columns.get(i));
            cells.set(
                    columns.get(i), selection.value(change.assignments().get(i).value(), columns.get(i), false));
        }
        // The schema keeps a common table or the search path from hiding it.
        String relation = GeneratedKey.relation(table);
        String others = syntax.text(change.from().at());
        return new Values(
                write.insert() != null
                        ? selection.ofGiven(List.of(alias, PROPOSED))
                        : selection.of(
                                concat(
                                        List.of(source(List.of("public", relation))),
                                        change.from().value()),
                                " FROM public."
                                        + Token.identifier(relation) + " AS " + Token.identifier(alias)
                                        + (others.isEmpty() ? "" : ", " + others),
                                change.where()),
                List.of(write.verb() == Write.Verb.DELETE ? key : concat(key, cells)));
    }

    /** A plain text is fitted to the length of its column when the row is completed, which has a code of its own for the error. */
    private WriteQuery.Target target(int position) {
        TableColumn column = table.storedColumns().get(position);
        boolean isPlainText = rules.encoding().type(position).equals(BaseType.TEXT.single())
                && column.textType().isEmpty();
        return new WriteQuery.Target(
                column.name(), isPlainText ? Type.TEXT : rules.encoding().boundType(position));
    }

    /** The select list of a query. */
    private final class Selection {
        private final List<Expr> values = new ArrayList<>();
        private final List<String> texts = new ArrayList<>();
        private final List<WriteQuery.Target> targets = new ArrayList<>();

        List<Cell> key() {
            return map(rules.encoding().keyColumns(), column -> {
                String name = table.storedColumns().get(column).name();
                return computed(
                        new Expr.Name(write.table().at(), List.of(alias, name)),
                        Token.identifier(alias) + "." + Token.identifier(name),
                        column);
            });
        }

        Cell value(Write.Part<Expr> written, int column, boolean overridesSystem) {
            if (Write.isDefault(written.value())) {
                return constant(TableRules.DEFAULT);
            }
            requireOwnValueAllowed(column, overridesSystem);
            Cell plain = switch (written.value()) {
                case Expr.Literal literal -> literal(literal, rules.encoding().type(column));
                case Expr.Name name
                when syntax.text(written.at()).startsWith("$") ->
                    parameter(Integer.parseInt(name.parts().getFirst().substring(1)) - 1, column);
                default -> null;
            };
            return plain != null ? plain : computed(written.value(), syntax.text(written.at()), column);
        }

        Cell computed(Expr value, String text, int column) {
            int position = values.size();
            values.add(value);
            texts.add(text + " AS c" + position);
            targets.add(target(column));
            return (computed, arguments) -> computed[position];
        }

        QuerySyntax of(List<Source> from, String fromText, Write.@Nullable Part<Expr> where) {
            return query(
                    new WriteQuery.Selected(values, from, where == null ? null : where.value()),
                    targets,
                    text(fromText, where),
                    null);
        }

        /** @param names those of the table's rows that each given row consists of */
        QuerySyntax ofGiven(List<String> names) {
            List<TableColumn> columns = GeneratedKey.withColumns(table);
            List<TableColumn> all = new ArrayList<>();
            names.forEach(name -> columns.forEach(
                    column -> all.add(new TableColumn(all.size() + " " + column.name(), column.type()))));
            Write.Part<Expr> where = write.change().where();
            return query(
                    new WriteQuery.OfGiven(
                            values, names, map(columns, TableColumn::name), where == null ? null : where.value()),
                    targets,
                    text(" FROM " + Token.identifier(alias), where),
                    GivenRows.descriptor(all));
        }

        private String text(String from, Write.@Nullable Part<Expr> where) {
            return "SELECT " + String.join(", ", texts) + from
                    + (where == null ? "" : " WHERE " + syntax.text(where.at()));
        }
    }

    /** Null if it needs a conversion, or if it is wrong: the binder then says why, and where. */
    private @Nullable Cell literal(Expr.Literal literal, SqlType type) {
        String text = literal.text();
        if (!literal.isString() && text.equals("null")) {
            return constant(null);
        }
        boolean isOfType = literal.isString()
                || (!type.isArray()
                        && (Character.isLetter(text.charAt(0)) ? type.base() == BaseType.BOOL : isNumber(type.base())));
        try {
            return isOfType ? constant(TextValues.read(text, type, zone)) : null;
        } catch (SqlFailure e) {
            return null;
        }
    }

    private static boolean isNumber(BaseType type) {
        return type.isWholeNumber() || type == BaseType.NUMERIC || type == BaseType.FLOAT4 || type == BaseType.FLOAT8;
    }

    /** Null if it needs a conversion. Drivers such as JDBC's declare each string as text, also for a uuid or an enum. */
    private @Nullable Cell parameter(int position, int column) {
        SqlType stored = rules.encoding().type(column);
        SqlType wanted = rules.encoding().clientType(column);
        SqlType given = Objects.requireNonNullElse(parameters.get(position), wanted);
        parameters.set(position, given);
        if (given.isArray() != stored.isArray()) {
            return null;
        } else if (given.base() == stored.base() && !stored.base().isText()) {
            return (computed, arguments) -> arguments.get(position);
        }
        boolean keepsText = given.base() == wanted.base()
                || (given.base().isText() && stored.base().isText())
                || (given.base().isWholeNumber() && isNumber(stored.base()));
        return !keepsText
                ? null
                : (computed, arguments) -> {
                    Object value = arguments.get(position);
                    return value == null ? null : TextValues.read(TextValues.ofParameter(value, given), stored, zone);
                };
    }

    private List<Integer> positions(List<Expr.Name> names) {
        return positions(names, table, syntax);
    }

    /** The columns of these names, each of which may be given once. */
    static List<Integer> positions(List<Expr.Name> names, TableDescriptor table, QuerySyntax syntax) {
        List<String> known = map(table.columns(), TableColumn::name);
        List<Integer> found = new ArrayList<>();
        for (Expr.Name written : names) {
            String name = written.parts().getLast();
            int position = known.indexOf(name);
            if (position < 0) {
                throw new SqlFailure(
                        SqlState.UNKNOWN_COLUMN,
                        "column \"" + name + "\" of relation \"" + table.name() + "\" does not exist",
                        known.stream()
                                .filter(name::equalsIgnoreCase)
                                .map(other ->
                                        "Write \"" + other + "\": a name without double quotes is read in lower case.")
                                .findFirst()
                                .orElse(null),
                        syntax.offsetOf(written.at()));
            } else if (found.contains(position)) {
                throw new SqlFailure(
                        SqlState.SYNTAX,
                        "column \"" + name + "\" specified more than once",
                        null,
                        syntax.offsetOf(written.at()));
            }
            found.add(position);
        }
        return found;
    }

    /** The same for the names after the table of a {@code COPY}. */
    public static List<Integer> positions(List<Token> names, TableDescriptor table) {
        List<Expr.Name> parsed = new ArrayList<>();
        int start = 0;
        for (Token name : names) {
            parsed.add(new Expr.Name(new Span(start, start), List.of(name.value())));
            start += name.text().length() + 1;
        }
        return positions(parsed, table, new QuerySyntax(names));
    }
}
