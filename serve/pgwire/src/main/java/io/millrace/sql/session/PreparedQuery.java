package io.millrace.sql.session;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.range;
import static io.millrace.optimizer.logical.Lists.zip;

import io.millrace.plan.postgres.ClientTypes;
import io.millrace.serve.table.TableColumn;
import io.millrace.sql.duck.Arguments;
import io.millrace.sql.duck.DuckDatabase;
import io.millrace.sql.duck.QueryContext;
import io.millrace.sql.plan.TypedColumns;
import io.millrace.sql.table.IndexScan;
import io.millrace.sql.table.KeyLookup;
import io.millrace.sql.table.Rows;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A query. It runs in the first of three ways that applies: as a look-up by key; as a {@link PlannedRead}; or as DuckDB reads its text. The last is the way of a
 * project in Flink's dialect, and of the queries that a view could not have, such as those of the catalog.
 */
final class PreparedQuery implements Prepared {
    private final Session session;
    private final List<Token> tokens;
    private final QueryPlanner planner;
    private final List<SqlType> types;
    private final ClientTypes clients;
    private final boolean isWhole;
    private @Nullable KeyLookup lookup;

    /** Why the binder last refused the query; null if it has not. */
    private @Nullable SqlFailure refusal;

    /** Whether the client has been told the columns that DuckDB gives for the text. */
    private boolean isDescribedAsText;

    /** For a part of another statement. */
    PreparedQuery(Session session, List<Token> tokens, List<@Nullable SqlType> declared) {
        this(session, tokens, declared, false);
    }

    /** @param isWhole whether it may be planned */
    PreparedQuery(Session session, List<Token> tokens, List<@Nullable SqlType> declared, boolean isWhole) {
        this.isWhole = isWhole;
        this.session = session;
        this.tokens = tokens;
        this.clients = session.tables().clientTypes();
        this.lookup = KeyLookup.of(tokens, session.tables());
        List<@Nullable SqlType> all = new ArrayList<>(declared);
        addParameters(tokens, all);
        this.planner = new QueryPlanner(session, tokens, all);
        for (int i = 0; lookup != null && i < all.size(); i++) {
            all.set(i, Objects.requireNonNullElse(all.get(i), lookup.typeOf(i)));
        }
        this.types = all.contains(null) ? inferred(all) : List.copyOf(all);
    }

    /** Adds a null for each parameter that the list does not reach. */
    static void addParameters(List<Token> tokens, List<@Nullable SqlType> types) {
        for (Token token : tokens) {
            while (token.kind() == Token.Kind.PARAMETER && types.size() <= token.parameter()) {
                types.add(null);
            }
        }
    }

    private List<SqlType> inferred(List<@Nullable SqlType> declared) {
        Supplier<List<SqlType>> ofText =
                () -> session.database().parameterTypes(tokens, declared, session.context(tokens));
        PlannedRead planned = planned(Collections.nCopies(declared.size(), null));
        return planned == null
                ? asText(ofText)
                : forClients(
                        wanted -> map(
                                range(declared.size()),
                                i -> Objects.requireNonNullElseGet(declared.get(i), () -> SqlType.forClients(
                                                planned.parameterType(i).sql(), wanted)
                                        .withoutFreeScale())),
                        ofText);
    }

    /** Until a project asks for {@code jsonb} and {@code uuid}, such a value is text if it is stored, and has DuckDB's type if it is computed. */
    private List<SqlType> forClients(Function<ClientTypes, List<SqlType>> planned, Supplier<List<SqlType>> ofText) {
        List<SqlType> wanted = planned.apply(clients);
        List<SqlType> real = planned.apply(ClientTypes.POSTGRES);
        try {
            List<SqlType> former = wanted.equals(real) ? wanted : ofText.get();
            return former.size() != wanted.size()
                    ? wanted
                    : map(range(wanted.size()), i -> {
                        SqlType type = real.get(i).base() == BaseType.JSONB
                                        && !real.get(i).isArray()
                                ? BaseType.JSON.single()
                                : real.get(i);
                        return former.get(i).equals(type) ? type : wanted.get(i);
                    });
        } catch (SqlFailure e) {
            return wanted; // only the binder accepts the query
        }
    }

    private @Nullable KeyLookup lookup() {
        // Its table may have been created since the last call.
        if (lookup == null || lookup.isStale()) {
            lookup = KeyLookup.of(tokens, session.tables());
        }
        // The transaction may read an earlier table of that name, with other columns.
        return lookup != null
                        && session.transaction().keepsMoment()
                        && !lookup.isOf(session.context(tokens).tables())
                ? null
                : lookup;
    }

    /** Null if the query is left to DuckDB. */
    @Nullable
    PlannedRead planned(List<@Nullable String> arguments) {
        refusal = null;
        if (!isWhole || !planner.applies()) {
            return null;
        }
        try {
            return planner.plan(arguments);
        } catch (SqlFailure e) {
            if (session.settings().get(Settings.DUCKDB_DIALECT).equals("off") && !planner.readsCatalog()) {
                throw e;
            }
            refusal = e;
            return null;
        }
    }

    private TypedColumns typedColumns() {
        return new TypedColumns(tokens, planner.namedTables());
    }

    /** Runs a step of DuckDB. If neither it nor the binder understands the query, the client gets both reasons. */
    private <T> T asText(Supplier<T> step) {
        try {
            return step.get();
        } catch (SqlFailure e) {
            if (refusal == null
                    || !Set.of(SqlState.SYNTAX, SqlState.UNKNOWN_FUNCTION, SqlState.MALFORMED_QUERY)
                            .contains(e.state())) {
                throw e;
            }
            throw new SqlFailure(
                    refusal.state() == SqlState.MALFORMED_QUERY ? e.state() : refusal.state(),
                    String.valueOf(refusal.getMessage()),
                    (Objects.toString(refusal.hint(), "") + " DuckDB cannot run it either: " + e.getMessage()).strip(),
                    refusal.offset());
        }
    }

    @Override
    public List<SqlType> parameterTypes() {
        return types;
    }

    @Override
    public boolean givesRows() {
        return true;
    }

    @Override
    public List<ResultColumn> columns() {
        KeyLookup byKey = lookup();
        if (byKey != null) {
            return byKey.columns();
        }
        PlannedRead planned = planned(Collections.nCopies(types.size(), null));
        isDescribedAsText = planned == null;
        return planned == null ? typedColumns().forClients(asText(this::columnsOfText), clients) : columns(planned);
    }

    private List<ResultColumn> columnsOfText() {
        return session.database()
                .describe(
                        Arguments.bind(tokens, types, Collections.nCopies(types.size(), null)),
                        session.context(tokens));
    }

    private List<ResultColumn> columns(PlannedRead planned) {
        if (!planner.explain().isEmpty()) {
            return DuckDatabase.PLAN;
        }
        // The digits of a parameter are not known when the query is described.
        boolean hasDigits = types.stream().noneMatch(type -> type.base() == BaseType.NUMERIC);
        return zip(
                planned.columns(clients),
                forClients(
                        wanted -> map(planned.columns(wanted), ResultColumn::type),
                        () -> map(columnsOfText(), ResultColumn::type)),
                (column, type) -> new ResultColumn(
                        column.name(), hasDigits ? type : new SqlType(type.base(), type.isArray(), 0, 0)));
    }

    @Override
    public Rows run(List<@Nullable Object> arguments) {
        ZoneId zone = session.settings().zone();
        KeyLookup byKey = lookup();
        Rows found = byKey == null ? null : byKey.run(session.read(tokens), types, arguments, zone, session::row);
        if (found != null) {
            return found;
        }
        IndexScan scan = new IndexScan(tokens, types, arguments, zone);
        return run(arguments, named -> session.context(session.read(named), scan));
    }

    /** @param context gives what the query reads, for tokens that name all its tables */
    Rows run(List<@Nullable Object> arguments, Function<List<Token>, QueryContext> context) {
        List<@Nullable String> texts = texts(arguments);
        PlannedRead planned = isDescribedAsText ? null : planned(texts);
        if (planned != null) {
            return planned.run(planner.explain(), columns(planned), context.apply(planned.withTables(tokens)));
        }

        Rows rows =
                asText(() -> session.database().run(Arguments.bind(tokens, types, arguments), context.apply(tokens)));
        return checked(rows, tokens, texts).as(typedColumns().forClients(rows.columns(), clients));
    }

    List<@Nullable String> texts(List<@Nullable Object> arguments) {
        List<@Nullable String> texts = new ArrayList<>();
        for (int i = 0; i < types.size(); i++) {
            Object value = arguments.get(i);
            texts.add(value == null ? null : Arguments.text(value, types.get(i)));
        }
        return texts;
    }

    /** Closes DuckDB's rows and fails if it has misread the type of a column in these expressions. */
    Rows checked(Rows rows, List<Token> expressions, List<@Nullable String> texts) {
        if (refusal != null && planner.needsEngine()) {
            session.warn("DuckDB has run this query with its own functions in place of the project's: "
                    + refusal.getMessage());
        }
        if (hasDoubtfulFrame(expressions)) {
            session.warn(
                    "DuckDB has run this query, and can give wrong aggregates for a RANGE frame with EXCLUDE or an infinite distance. A view of the query is exact.");
        }
        TypedColumns typed = new TypedColumns(expressions, planner.namedTables());
        try {
            typed.misread(texts.stream().filter(Objects::nonNull).toList()).forEach(this::reportMisread);
            if (refusal != null
                    && refusal.state() == SqlState.BAD_TEXT
                    && clients == ClientTypes.POSTGRES
                    && !typed.isEmpty()) {
                throw refusal;
            }
        } catch (SqlFailure e) {
            rows.close();
            throw e;
        }
        return rows;
    }

    private static boolean hasDoubtfulFrame(List<Token> tokens) {
        boolean isRange = false;
        for (int i = 0; i + 1 < tokens.size(); i++) {
            Token token = tokens.get(i);
            Token next = tokens.get(i + 1);
            isRange = token.is("range") ? !next.is("(") : isRange && !token.is("rows") && !token.is("groups");
            boolean excludes = token.is("exclude") && (next.is("current") || next.is("group") || next.is("ties"));
            boolean isInfinite =
                    token.kind() == Token.Kind.STRING && token.text().matches("(?i)\\+?inf(inity)?");
            if (isRange && (excludes || isInfinite)) {
                return true;
            }
        }
        return false;
    }

    /** An error, unless such a query has been answered before the project had the column's type. */
    private void reportMisread(TableColumn column) {
        String reason = "Only DuckDB can run this query, and it takes column \"" + column.name()
                + "\" for text. Cast the column to text, or write the query as a view could have it.";
        if (clients == ClientTypes.TEXT && !TypedColumns.isStrict(column)) {
            session.warn(reason);
        } else if (refusal == null) {
            throw new SqlFailure(SqlState.NOT_SUPPORTED, reason);
        } else {
            throw refusal.state() == SqlState.BAD_TEXT
                    ? refusal
                    : new SqlFailure(
                            SqlState.NOT_SUPPORTED, String.valueOf(refusal.getMessage()), reason, refusal.offset());
        }
    }
}
