package io.millrace.sql.session;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.range;
import static io.millrace.optimizer.logical.Lists.zip;

import io.millrace.base.CpuShares;
import io.millrace.optimizer.logical.Lists;
import io.millrace.plan.postgres.ClientTypes;
import io.millrace.serve.table.TableColumn;
import io.millrace.sql.duck.Arguments;
import io.millrace.sql.duck.DuckDatabase;
import io.millrace.sql.duck.QueryContext;
import io.millrace.sql.exec.DirectPlan;
import io.millrace.sql.exec.PlanCache;
import io.millrace.sql.exec.ReadEnvironment;
import io.millrace.sql.exec.ReadPlan;
import io.millrace.sql.exec.ScanSelections;
import io.millrace.sql.exec.StatementStatistics;
import io.millrace.sql.plan.TypedColumns;
import io.millrace.sql.table.Rows;
import io.millrace.sql.table.SqlTables;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.flink.table.api.ValidationException;
import org.jspecify.annotations.Nullable;

/**
 * A query. In PostgreSQL's dialect, the binder plans it, and the plan runs directly if it touches few rows, or else in DuckDB. DuckDB reads the text itself in a project of
 * Flink's dialect, for the catalog, and, with a warning, for what the binder refuses.
 */
final class PreparedQuery implements Prepared {
    private static final PlanCache.Fact<StatementStatistics.Shape> SHAPE = new PlanCache.Fact<>("shape");
    private static final PlanCache.Fact<List<SqlType>> PARAMETERS = new PlanCache.Fact<>("parameters");

    private final Session session;
    private final List<Token> tokens;
    private final QueryPlanner planner;
    private final List<SqlType> types;
    private final ClientTypes clients;
    private final Binding binding;
    private final NeutralQuery neutral;
    private final boolean hasOwnTemplate;
    private final boolean asksForEpoch;

    /** The words before the query; none unless it is explained. */
    private final List<Token> explain;

    /** Why the binder last refused the query; null if it has not. */
    private @Nullable SqlFailure refusal;

    /** Whether the client has been told the columns that DuckDB gives for the text. */
    private boolean isDescribedAsText;

    /** When the binder plans a query. */
    enum Binding {
        /** For a text that was generated for DuckDB. */
        NEVER,
        BY_DIALECT
    }

    PreparedQuery(Session session, List<Token> tokens, List<@Nullable SqlType> declared) {
        this(session, tokens, declared, Binding.BY_DIALECT);
    }

    PreparedQuery(Session session, List<Token> tokens, List<@Nullable SqlType> declared, Binding binding) {
        this.binding = binding;
        this.session = session;
        this.tokens = tokens;
        this.clients = session.tables().clientTypes();
        this.hasOwnTemplate = DuckDatabase.hasOwnTemplate(tokens);
        this.asksForEpoch = SqlTables.isNamed("millrace_epoch", tokens);
        Tokens in = new Tokens(tokens);
        var unused = in.take("explain") && (in.take("analyze") || in.take("(", "analyze", ")"));
        this.explain = tokens.subList(0, tokens.size() - in.rest().size());
        List<@Nullable SqlType> all = new ArrayList<>(declared);
        addParameters(tokens, all);
        this.planner = new QueryPlanner(session, in.rest(), all);
        this.neutral = new NeutralQuery(planner, in.rest());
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
        ReadPlan planned = Optional.ofNullable(bound(QueryPlanner::describe))
                .or(neutral::describe)
                .orElse(null);
        return planned == null
                ? asText(ofText)
                : planner.cached()
                        .get(
                                PARAMETERS,
                                () -> forClients(
                                        wanted -> map(
                                                range(declared.size()),
                                                i -> Objects.requireNonNullElseGet(
                                                        declared.get(i),
                                                        () -> SqlType.forClients(
                                                                        planned.parameterType(i)
                                                                                .sql(),
                                                                        wanted)
                                                                .withoutFreeScale())),
                                        ofText));
    }

    /** Until a project asks for {@code jsonb} and {@code uuid}, such a value is text if it is stored, and has DuckDB's type if it is computed. */
    private List<SqlType> forClients(Function<ClientTypes, List<SqlType>> planned, Supplier<List<SqlType>> ofText) {
        List<SqlType> wanted = planned.apply(clients);
        List<SqlType> real = planned.apply(ClientTypes.POSTGRES);
        try {
            List<SqlType> former = wanted.equals(real) || (neutral.isWhole() && !SqlTables.isNamed("uuid", tokens))
                    ? wanted
                    : ofText.get();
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

    /** Null if the query is left to DuckDB's dialect. */
    <T> @Nullable T bound(Function<QueryPlanner, T> step) {
        refusal = null;
        if (binding == Binding.NEVER || !planner.applies() || (hasOwnTemplate && allowsFallback())) {
            return null;
        }
        try {
            return step.apply(planner);
        } catch (SqlFailure e) {
            refusal = e;
            if (!allowsFallback()) {
                throw withoutFallback(e);
            }
            return null;
        }
    }

    /** A write that lists its keys is in PostgreSQL's dialect in every project, so that it needs no DuckDB. Null for any other. */
    QueryPlanner.@Nullable Choice boundIfByKey(List<@Nullable String> texts, QueryContext context, String table) {
        if (planner.applies() || planner.needsEngine()) {
            return null;
        }
        try {
            QueryPlanner.Choice choice = planner.choose(texts);
            return choice.plan()
                            .selections(environment(choice, context))
                            .listsKeysOf(Objects.requireNonNull(context.tables().get(table)))
                    ? choice
                    : null;
        } catch (SqlFailure | ValidationException e) {
            return null;
        }
    }

    private boolean allowsFallback() {
        return session.settings().get(Settings.DUCKDB_DIALECT).equals("on") || DuckDatabase.readsCatalog(tokens);
    }

    private static SqlFailure withoutFallback(SqlFailure refused) {
        return !Set.of(SqlState.SYNTAX, SqlState.UNKNOWN_FUNCTION).contains(refused.state())
                ? refused
                : new SqlFailure(
                        refused.state(),
                        String.valueOf(refused.getMessage()),
                        (Objects.toString(refused.hint(), "") + " For DuckDB's syntax and functions, SET "
                                        + Settings.DUCKDB_DIALECT + " = on.")
                                .strip(),
                        refused.offset());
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
        ReadPlan planned = bound(QueryPlanner::describe);
        isDescribedAsText = planned == null;
        return planned != null
                ? columns(planned)
                : neutral.describe()
                        .map(this::neutralColumns)
                        .orElseGet(() -> typedColumns().forClients(asText(this::columnsOfText), clients));
    }

    private List<ResultColumn> neutralColumns(ReadPlan planned) {
        return explain.isEmpty() ? NeutralQuery.columns(planned, clients) : DuckDatabase.PLAN;
    }

    private List<ResultColumn> columnsOfText() {
        return session.database()
                .describe(
                        Arguments.bind(tokens, types, Collections.nCopies(types.size(), null)),
                        session.context(tokens));
    }

    private List<ResultColumn> columns(ReadPlan planned) {
        return explain.isEmpty() ? planned.columns(this::describe) : DuckDatabase.PLAN;
    }

    private List<ResultColumn> describe(ReadPlan planned) {
        // The digits of a parameter are not known when the query is described.
        boolean hasDigits = types.stream().noneMatch(type -> type.base() == BaseType.NUMERIC);
        return zip(
                planned.columnsFor(clients),
                forClients(
                        wanted -> map(planned.columnsFor(wanted), ResultColumn::type),
                        () -> map(columnsOfText(), ResultColumn::type)),
                (column, type) -> new ResultColumn(
                        column.name(), hasDigits ? type : new SqlType(type.base(), type.isArray(), 0, 0)));
    }

    @Override
    public Rows run(List<@Nullable Object> arguments) {
        Supplier<Rows> rows = () -> run(arguments, this::context);
        return !explain.isEmpty()
                ? rows.get()
                : session.database()
                        .statistics()
                        .measure(
                                session.statisticsUser(),
                                planner.cached().get(SHAPE, () -> StatementStatistics.Shape.of(tokens)),
                                rows);
    }

    /** @param planned null if DuckDB may read the text */
    private QueryContext context(@Nullable ReadPlan planned) {
        List<Token> tables = planned == null
                ? List.of()
                : map(planned.tables(), table -> new Token(Token.Kind.QUOTED_NAME, table.name(), -1));
        return planned != null && planned.readsOnlyServed() && !asksForEpoch
                ? session.contextOfOnly(session.read(tables))
                : session.context(session.read(Lists.concat(tokens, tables)));
    }

    /** @param contexts gives what a plan reads, or for null what the text does */
    Rows run(List<@Nullable Object> arguments, Function<@Nullable ReadPlan, QueryContext> contexts) {
        List<@Nullable String> texts = texts(arguments);
        long revision = session.tables().revision();
        QueryPlanner.Choice choice = isDescribedAsText ? null : bound(own -> own.choose(texts));
        QueryContext context = contexts.apply(choice == null ? null : choice.plan());
        if (revision != session.tables().revision()) {
            return run(arguments, contexts); // the read may have waited for a table that was being replaced
        }
        return choice == null
                ? runText(arguments, texts, context)
                : run(choice, texts, columns(choice.plan()), context);
    }

    Rows run(
            QueryPlanner.Choice choice,
            List<@Nullable String> texts,
            List<ResultColumn> columns,
            QueryContext context) {
        Rows rows = runDirectly(choice, columns, context);
        return rows != null
                ? rows
                : session.database()
                        .run(
                                explain,
                                choice.plan().direct() == null ? choice.plan() : planner.custom(texts),
                                environment(choice, context),
                                columns,
                                context.forViewsOf(choice.plan()));
    }

    private ReadEnvironment environment(QueryPlanner.Choice choice, QueryContext context) {
        return context.forViewsOf(choice.plan()).environment(choice.parameters(), tokens, session.functions());
    }

    /** Null if it is left to DuckDB. */
    private @Nullable Rows runDirectly(QueryPlanner.Choice choice, List<ResultColumn> columns, QueryContext context) {
        DirectPlan direct = choice.plan().direct();
        if (direct == null || session.settings().get(Settings.DIRECT_READS).equals("off")) {
            return null;
        } else if (explain.isEmpty()) {
            Rows rows = direct.run(environment(choice, context), columns);
            if (rows != null) {
                CpuShares.ofProcess().noteUrgent();
            }
            return rows;
        }
        List<String> lines = direct.explain(environment(choice, context), explain.size() > 1);
        return lines == null ? null : Rows.ofLines(columns, lines);
    }

    private Rows runText(List<@Nullable Object> arguments, List<@Nullable String> texts, QueryContext context) {
        Rows found = !neutral.isWhole()
                ? null
                : neutral.choose(texts)
                        .map(choice -> runDirectly(choice, neutralColumns(choice.plan()), context))
                        .orElse(null);
        if (found != null) {
            return found;
        }
        Rows rows = asText(() ->
                session.database().run(Arguments.bind(tokens, types, arguments), selections(texts, context), context));
        return checked(rows, tokens, texts).as(typedColumns().forClients(rows.columns(), clients));
    }

    /** The rows that DuckDB needs for the text. */
    ScanSelections selections(List<@Nullable String> texts, QueryContext context) {
        return neutral.choose(texts)
                .filter(choice -> context.hasTablesOf(choice.plan()))
                .map(choice -> choice.plan().selections(environment(choice, context)))
                .orElse(ScanSelections.NONE);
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
        } else if (binding != Binding.NEVER && session.relations().isPostgres() && !DuckDatabase.readsCatalog(tokens)) {
            session.warn(
                    "This statement has run in DuckDB's dialect, where values and types can differ from PostgreSQL's"
                            + (refusal == null ? "." : ": " + refusal.getMessage()));
        }
        TypedColumns typed = new TypedColumns(expressions, planner.namedTables());
        try {
            if (hasDoubtfulFrame(expressions)) {
                throw new SqlFailure(
                        SqlState.NOT_SUPPORTED,
                        "a query cannot have a RANGE frame with EXCLUDE or an infinite distance",
                        "Put it into a materialized view, which can.");
            }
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

    /** DuckDB can give wrong aggregates for these. */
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
