package io.millrace.sql.edit;

import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.table.GeneratedKey;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A write with its columns resolved, and the queries with which DuckDB computes its {@link WriteRows}. */
public final class WritePlan {
    static final String PROPOSED = "excluded";
    private static final String SOURCE = "$source";

    private final WriteSyntax syntax;
    private final TableDescriptor table;
    private final List<TableColumn> columns;
    private final List<@Nullable SqlType> parameters;

    /** For each column, what SET assigns to it; empty if nothing. */
    private final List<List<Token>> assigned;
    /** The positions of the columns that an INSERT gives values for. */
    private final List<Integer> targets;

    private final TableRules rules;
    private final Arbiters arbiters;

    /**
     * @param parameters their types, as far as they are known
     * @param width tells how many columns a query has
     */
    public WritePlan(
            WriteSyntax syntax,
            TableRules rules,
            List<@Nullable SqlType> parameters,
            ToIntFunction<List<Token>> width) {
        this.parameters = parameters;
        this.syntax = syntax;
        this.rules = rules;
        this.table = rules.descriptor();
        this.columns = table.columns();
        this.arbiters = Arbiters.of(syntax, rules);
        this.assigned = new ArrayList<>(Collections.nCopies(columns.size(), List.of()));
        List<TableColumn> set = resolve(
                syntax.assignments.stream().map(WriteSyntax.Assignment::column).toList());
        for (int i = 0; i < set.size(); i++) {
            assigned.set(columns.indexOf(set.get(i)), syntax.assignments.get(i).value());
        }
        this.targets = syntax.verb == WriteSyntax.Verb.INSERT
                ? targets(sourceWidth(width)).stream().map(columns::indexOf).toList()
                : List.of();
        for (int i = 0; i < columns.size(); i++) {
            if (rules.column(i).identity() == TableRules.Identity.ALWAYS) {
                requireDefault(i);
            }
        }
    }

    private int sourceWidth(ToIntFunction<List<Token>> width) {
        if (syntax.valueRows.isEmpty()) {
            return width.applyAsInt(new QueryBuilder()
                    .add(syntax.with)
                    .sql("select * from (")
                    .add(syntax.source)
                    .sql(") as")
                    .name(SOURCE)
                    .tokens());
        }
        int first = syntax.valueRows.get(0).size();
        if (syntax.valueRows.stream().anyMatch(row -> row.size() != first)) {
            throw new SqlFailure(SqlState.SYNTAX, "VALUES lists must all be the same length");
        }
        return first;
    }

    private void requireDefault(int column) {
        boolean isInserted = !syntax.overridesSystem
                && IntStream.range(0, Math.max(1, syntax.valueRows.size())).anyMatch(row -> isGiven(row, column));
        if (isInserted || !(assigned(column).isEmpty() || isDefault(assigned(column)))) {
            throw new SqlFailure(
                    SqlState.GENERATED_ALWAYS,
                    "column \"" + columns.get(column).name() + "\" is GENERATED ALWAYS, and can only be set to DEFAULT",
                    isInserted ? "Use OVERRIDING SYSTEM VALUE to override." : null);
        }
    }

    WriteSyntax syntax() {
        return syntax;
    }

    /** See {@link WriteSyntax#readsOthers}. */
    public boolean readsOthers() {
        return syntax.readsOthers();
    }

    public TableRules rules() {
        return rules;
    }

    Arbiters arbiters() {
        return arbiters;
    }

    List<Token> assigned(int column) {
        return assigned.get(column);
    }

    /** The column of a value of an INSERT. */
    int target(int value) {
        return targets.get(value);
    }

    static boolean isDefault(List<Token> value) {
        return value.size() == 1 && value.get(0).is("default");
    }

    /** Whether a row of an INSERT has a value of its own for a column. */
    boolean isGiven(int row, int column) {
        int at = targets.indexOf(column);
        return at >= 0
                && !(syntax.overridesUser && rules.column(column).identity() != TableRules.Identity.NONE)
                && (syntax.valueRows.isEmpty()
                        || !isDefault(syntax.valueRows.get(row).get(at)));
    }

    /** The inverse of {@link #target}; -1 if the column gets no value. */
    int valueOf(int column) {
        return targets.indexOf(column);
    }

    /** What the client has written for the rows or for {@code DO UPDATE} to compute, without the names of targets. */
    public List<Token> expressions(boolean ofConflicts) {
        QueryBuilder all = new QueryBuilder().add(syntax.with);
        if (syntax.verb == WriteSyntax.Verb.INSERT && !ofConflicts) {
            return all.add(syntax.source).tokens();
        }
        syntax.assignments.forEach(each -> all.select(item -> item.add(each.value())));
        return all.sql("from")
                .add(ofConflicts ? List.of() : syntax.source)
                .sql("where")
                .add(syntax.condition)
                .tokens();
    }

    /** See {@link WriteRows#rows}. */
    public List<Token> query() {
        return new QueryBuilder()
                .add(syntax.with)
                .add(syntax.verb == WriteSyntax.Verb.INSERT ? proposedRows() : changeQuery(syntax.source, List.of()))
                .tokens();
    }

    /** A query with all parameters but those of RETURNING, from which their types can be inferred. */
    public List<Token> describingQuery() {
        return syntax.onConflict == WriteSyntax.OnConflict.UPDATE ? withProposed(proposedRows(), List.of()) : query();
    }

    /**
     * See {@link WriteRows#updates}.
     *
     * @param parameter gives the token that stands for a value
     */
    public List<Token> conflictQuery(
            List<WriteRows.Conflict> conflicts, BiFunction<@Nullable Object, SqlType, Token> parameter) {
        RowEncoding encoding = rules.encoding();
        @Nullable Object[] nulls = new Object[encoding.width()];
        QueryBuilder values = new QueryBuilder();
        String before = "values (";
        for (WriteRows.Conflict conflict :
                conflicts.isEmpty() ? List.of(new WriteRows.Conflict(nulls, nulls)) : conflicts) {
            for (int i = 0; i < columns.size(); i++) {
                values.sql(i == 0 ? before : ",")
                        .cast(List.of(parameter.apply(conflict.proposed()[i], encoding.type(i))), columns.get(i));
            }
            encoding.keyColumns()
                    .forEach(i -> values.sql(",")
                            .cast(
                                    List.of(parameter.apply(conflict.existing()[i], encoding.type(i))),
                                    table.storedColumns().get(i)));
            values.sql(")");
            before = ", (";
        }
        return withProposed(values.tokens(), table.primaryKey());
    }

    /** @param key the columns of the existing row that follow each proposed one */
    private List<Token> withProposed(List<Token> rows, List<String> key) {
        return withProposed(
                rows,
                key,
                (source, join) -> new QueryBuilder()
                        .add(syntax.with)
                        .add(changeQuery(source, join))
                        .tokens());
    }

    /** @param query is made of the proposed rows as a table, and of their ON clause */
    <T> T withProposed(List<Token> rows, List<String> key, BiFunction<List<Token>, List<Token>, T> query) {
        QueryBuilder source = new QueryBuilder().sql("(").add(rows).sql(") as").name(PROPOSED);
        QueryBuilder join = new QueryBuilder();
        for (int i = 0; i < columns.size(); i++) {
            source.sql(i == 0 ? "(" : ",").name(columns.get(i).name());
        }
        for (int i = 0; i < key.size(); i++) {
            source.sql(",").name("$key" + i);
            join.sql(i == 0 ? "on" : "and")
                    .column(syntax.alias, key.get(i))
                    .sql("=")
                    .column(PROPOSED, "$key" + i);
        }
        return query.apply(source.sql(")").tokens(), join.tokens());
    }

    /** The query of RETURNING. It has to run on the rows that were written, in place of the table's. */
    public List<Token> returning() {
        return new QueryBuilder()
                .sql("select")
                .add(syntax.returning)
                .sql("from")
                .add(target(table.name()))
                .tokens();
    }

    /** With its schema if a common table could hide it. */
    List<Token> target(String name) {
        QueryBuilder target = syntax.with.isEmpty() ? new QueryBuilder() : new QueryBuilder().sql("public .");
        return target.name(name).sql("as").name(syntax.alias).tokens();
    }

    private List<Token> checked(List<Token> value, TableColumn column) {
        return QueryBuilder.checked(value, column, parameters);
    }

    /** @param join the ON clause for the other tables; empty if there is none */
    private List<Token> changeQuery(List<Token> others, List<Token> join) {
        QueryBuilder query = new QueryBuilder();
        table.primaryKey().forEach(key -> query.select(item -> item.column(syntax.alias, key)));
        if (!syntax.deletes()) {
            updatedRow().forEach(value -> query.select(item -> item.add(value)));
        }
        return withFrom(query, others, join);
    }

    List<Token> withFrom(QueryBuilder query, List<Token> others, List<Token> join) {
        query.sql("from").add(target(GeneratedKey.relation(table)));
        if (!others.isEmpty()) {
            query.sql(join.isEmpty() ? "," : "join").add(others).add(join);
        }
        if (!syntax.condition.isEmpty()) {
            query.sql("where (").add(syntax.condition).sql(")");
        }
        return query.tokens();
    }

    private List<List<Token>> updatedRow() {

        List<List<Token>> values = new ArrayList<>();
        for (TableColumn column : columns) {
            List<Token> given = assigned(values.size());
            values.add(new QueryBuilder()
                    .cast(given.isEmpty() ? given : checked(given, column), column)
                    .tokens());
        }
        return values;
    }

    /** Each value of a VALUES list is cast by itself, so that the rows need no common type. */
    private List<Token> proposedRows() {
        List<List<List<Token>>> rows = syntax.valueRows;
        List<TableColumn> given = targets.stream().map(columns::get).toList();
        List<List<Token>> items = syntax.selectedItems();
        QueryBuilder query = new QueryBuilder();
        for (TableColumn column : columns) {
            int at = given.indexOf(column);
            List<Token> value = at < 0
                    ? List.of()
                    : rows.isEmpty()
                            ? selected(column, items.size() == targets.size() ? items.get(at) : List.of())
                            : new QueryBuilder().column(SOURCE, column.name()).tokens();
            query.select(item -> item.stored(value, column));
        }
        query.sql("from (").add(rows.isEmpty() ? syntax.source : List.of());
        for (int r = 0; r < rows.size(); r++) {

            query.sql(r == 0 ? "values" : ",");
            for (int i = 0; i < targets.size(); i++) {
                query.sql(i == 0 ? "(" : ",").cast(checked(rows.get(r).get(i), given.get(i)), given.get(i));
            }
            query.sql(")");
        }
        query.sql(") as").name(SOURCE);
        for (int i = 0; i < targets.size(); i++) {
            query.sql(i == 0 ? "(" : ",").name(given.get(i).name());
        }
        return query.sql(")").tokens();
    }

    /** A string or a parameter in a select list takes the type of its column, as in a list of values. */
    boolean isUntyped(List<Token> item) {
        return item.size() == 1
                && (item.get(0).is("null")
                        || Set.of(Token.Kind.STRING, Token.Kind.PARAMETER)
                                .contains(item.get(0).kind()))
                && syntax.source.stream().noneMatch(token -> token.isOneOf(Set.of("union", "intersect", "except")));
    }

    private List<Token> selected(TableColumn column, List<Token> item) {
        return checked(
                isUntyped(item)
                        ? item
                        : new QueryBuilder().column(SOURCE, column.name()).tokens(),
                column);
    }

    private List<TableColumn> targets(int values) {
        List<TableColumn> targets = syntax.columns.isEmpty() ? columns : resolve(syntax.columns);
        if (values > targets.size()) {
            throw new SqlFailure(SqlState.SYNTAX, "INSERT has more expressions than target columns");
        } else if (values < syntax.columns.size()) {
            throw new SqlFailure(SqlState.SYNTAX, "INSERT has more target columns than expressions");
        }
        return targets.subList(0, values);
    }

    private List<TableColumn> resolve(List<Token> names) {
        return resolve(names, table);
    }

    /** The columns of these names, each of which may be given once. */
    public static List<TableColumn> resolve(List<Token> names, TableDescriptor table) {
        List<TableColumn> found = new ArrayList<>();
        for (Token name : names) {
            TableColumn column = table.columns().stream()
                    .filter(each -> each.name().equalsIgnoreCase(name.text()))
                    .findFirst()
                    .orElseThrow(() -> new SqlFailure(
                            SqlState.UNKNOWN_COLUMN,
                            "column \"" + name.text() + "\" of relation \"" + table.name() + "\" does not exist",
                            null,
                            name.offset()));
            if (found.contains(column)) {
                throw new SqlFailure(
                        SqlState.SYNTAX,
                        "column \"" + name.text() + "\" specified more than once",
                        null,
                        name.offset());
            }
            found.add(column);
        }
        return found;
    }

    /** PostgreSQL's command tag. */
    public String tag(WriteSet changes) {
        return switch (syntax.verb) {
            case INSERT -> "INSERT 0 " + changes.inserted().size();
            case UPDATE -> "UPDATE " + changes.inserted().size();
            case DELETE -> syntax.verb().equals("TRUNCATE") ? "TRUNCATE TABLE" : "DELETE " + changes.deletedCount();
        };
    }
}
