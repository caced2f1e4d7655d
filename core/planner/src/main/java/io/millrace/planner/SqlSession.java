package io.millrace.planner;

import io.millrace.data.SecretOptions;
import io.millrace.data.Secrets;
import io.millrace.optimizer.logical.LogicalPlan;
import io.millrace.plan.Plan;
import io.millrace.plan.Sink;
import io.millrace.plan.json.PlanDocument;
import io.millrace.planner.analysis.PlannedTables;
import io.millrace.planner.collect.CollectTableFactory;
import io.millrace.planner.errors.Names;
import io.millrace.planner.logical.FlinkEnvironment;
import io.millrace.planner.logical.OuterOrder;
import io.millrace.planner.names.ProjectNames;
import io.millrace.planner.names.SessionNames;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.value.TableText;
import io.millrace.planner.postgres.value.UserTypes;
import io.millrace.planner.result.PlannedQuery;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.result.SqlResult;
import io.millrace.planner.tables.FileTables;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.FileName;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlLexer;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.flink.table.api.Table;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.ResolvedSchema;

/**
 * Statements one at a time, each seeing what those before it defined: what stands behind a prompt.
 *
 * <p>For one thread.
 */
public final class SqlSession {
    private static final List<String> KEYWORDS = List.of(
            "SELECT",
            "FROM",
            "WHERE",
            "GROUP BY",
            "HAVING",
            "ORDER BY",
            "LIMIT",
            "JOIN",
            "LEFT JOIN",
            "ON",
            "AS",
            "UNION ALL",
            "CASE",
            "WHEN",
            "THEN",
            "ELSE",
            "END",
            "AND",
            "OR",
            "NOT",
            "NULL",
            "IN",
            "BETWEEN",
            "LIKE",
            "DISTINCT",
            "OVER",
            "PARTITION BY",
            "INTERVAL",
            "DESCRIPTOR",
            "TUMBLE",
            "HOP",
            "CUMULATE",
            "SESSION",
            "CREATE TABLE",
            "CREATE TEMPORARY TABLE",
            "CREATE VIEW",
            "CREATE FUNCTION",
            "DROP TABLE",
            "DROP VIEW",
            "INSERT INTO",
            "VALUES",
            "WITH",
            "WATERMARK FOR",
            "PRIMARY KEY",
            "NOT ENFORCED",
            "EXPLAIN",
            "DESCRIBE",
            "SHOW TABLES",
            "SHOW CREATE TABLE",
            "SHOW FUNCTIONS",
            "SHOW CATALOGS",
            "SHOW DATABASES",
            "SHOW VIEWS",
            "SET",
            "RESET",
            "USE");

    private final PlanningEnvironment environment;
    private final ScriptDefinitions definitions = new ScriptDefinitions();
    private final SessionNames schemas = new SessionNames();

    public SqlSession(PlannerOptions options) {
        environment = PlanningEnvironment.create(options);
    }

    /**
     * Runs a statement that gives its result at once: every kind but {@code SELECT} and {@code INSERT}, which are
     * planned ({@link #planQuery}, {@link #planInserts}).
     *
     * @throws SqlError where the statement is wrong
     */
    public SqlResult execute(SqlStatement written) {
        if (schemas.run(written)) {
            return new SqlResult.Done();
        }
        SqlStatement given = schemas.resolve(written);
        definitions.prepare(given, environment);
        List<FileName> files = FileName.in(given.tokens());
        if (given.kind() == StatementKind.SHOW && files.size() == 1) {
            FileTables.Table file = environment.describe(given, files.get(0));
            return new SqlResult.Text(
                    given.dialect() == SqlDialect.FLINK
                            ? file.statement()
                            : new TableText(UserTypes.NONE)
                                            .create(file.name(), file.columns(), List.of(), file.options())
                                    + ";");
        }
        SqlStatement statement = environment.withFiles(given);
        return switch (statement.kind()) {
            case SET -> {
                if (statement.tokens().size() == 1) {
                    yield settings();
                }
                environment.set(statement);
                yield new SqlResult.Done();
            }
            case RESET -> {
                environment.reset(statement);
                yield new SqlResult.Done();
            }
            case EXPLAIN -> withoutSecrets(environment.explain(statement));
            case SHOW, DESCRIBE -> {
                SqlResult result = environment.placed(
                        statement, () -> environment.frontEnd(statement).show(statement));
                if (result instanceof SqlResult.Text text) {
                    yield withoutSecrets(text.text());
                }
                yield files.size() == 1 && result instanceof SqlResult.Rows rows
                        ? new SqlResult.Rows(
                                rows.columns(),
                                rows.rows(),
                                environment.describe(given, files.get(0)).findings())
                        : result;
            }
            case QUERY, INSERT, STATEMENT_SET, CREATE_TABLE_AS ->
                throw new IllegalArgumentException("A " + statement.kind() + " is planned, not executed");
            case OTHER -> throw ScriptCompiler.unknown(statement);
            default -> {
                environment.define(statement);
                yield new SqlResult.Done();
            }
        };
    }

    private SqlResult settings() {
        List<List<String>> rows = new ArrayList<>();
        environment.configuration().forEach((key, value) -> rows.add(List.of(key, SecretOptions.shown(key, value))));
        return new SqlResult.Rows(List.of("key", "value"), rows);
    }

    private static SqlResult withoutSecrets(String text) {
        return new SqlResult.Text(SecretOptions.hideInHints(SecretOptions.hideInSql(Secrets.hide(text))));
    }

    /** From now on, Millrace's optimizer reports the logical plan of each query and pipeline after each of its passes. */
    public void observeStages(BiConsumer<String, LogicalPlan> observer) {
        environment.observeStages(observer);
    }

    /** The schemas and servers of a project, and the variables that name its broker. */
    public void know(ProjectNames project, Map<String, String> variables) {
        schemas.know(project, variables);
    }

    /** What a project defines is there when a statement names it, unless the session defines it itself. */
    public void know(Definitions project) {
        definitions.set(project, null);
    }

    /**
     * The same for a project that plans its maintained tables.
     *
     * @param declarations gives the statement that declares the result of a CREATE TABLE ... AS
     */
    public void know(Definitions project, Function<Definitions.Definition, SqlStatement> declarations) {
        definitions.set(project, declarations);
    }

    /**
     * Plans INSERTs, statement sets and {@code CREATE TABLE ... AS} as one pipeline, with everything that the session
     * defined.
     */
    public PlannedScript planInserts(List<SqlStatement> statements) {
        List<SqlStatement> given = statements.stream()
                .map(schemas::resolve)
                .flatMap(statement -> statement.kind() == StatementKind.STATEMENT_SET
                        ? statement.members().stream()
                        : Stream.of(statement))
                .toList();
        given.forEach(insert -> definitions.prepare(insert, environment));
        List<SqlStatement> inserts = given.stream()
                .filter(insert -> !environment.isSkipped(insert))
                .map(environment::withFiles)
                .toList();
        if (inserts.isEmpty() && !given.isEmpty()) {
            SqlStatement skipped = given.get(0);
            throw SqlError.in(
                    skipped,
                    skipped.nameToken(),
                    "'" + skipped.definedName().orElseThrow() + "' exists already, so there is nothing to run",
                    "To replace it, write CREATE OR REPLACE MATERIALIZED VIEW.");
        }
        environment.beginInserts();
        inserts.forEach(environment::validateInsert);
        return environment.compile(inserts);
    }

    /**
     * Plans a SELECT into a table of the connector {@code collect}, which exists in this plan only.
     *
     * @param isSorted whether rows are sorted by whoever takes them, when all are there, as {@link PlannedQuery#order} says;
     *     else the plan sorts, which a stream without an end allows by time only
     * @throws SqlError where the query is wrong
     */
    public PlannedQuery planQuery(SqlStatement written, boolean isSorted) {
        SqlStatement given = schemas.resolve(written);
        definitions.prepare(given, environment);
        SqlStatement statement = environment.withFiles(given);
        FlinkEnvironment flink = environment.flink();
        String collection = UUID.randomUUID().toString();
        ObjectIdentifier path =
                ObjectIdentifier.of("default_catalog", "default_database", "query_" + collection.replace('-', '_'));
        try {
            FrontEnd.Query resolved = environment.frontEnd(statement).query(statement);
            Table query = resolved.rows();
            List<PlannedTable.Column> columns = query.getResolvedSchema().getColumns().stream()
                    .map(PlannedTables::describe)
                    .toList();
            OuterOrder outer = resolved.outer();
            Table taken = isSorted ? outer.query() : query;
            // Not a temporary table: a plan holds only the name of one, so it could not be loaded elsewhere.
            flink.getCatalogManager()
                    .createTable(
                            CollectTableFactory.table(nullable(taken.getResolvedSchema()), collection)
                                    .toCatalogTable(),
                            path,
                            false);
            Plan plan = environment.plan(List.of(flink.insert(path, taken.getQueryOperation(), null)));
            return new PlannedQuery(
                    environment.planned(PlanDocument.of(plan).withOptions(SqlSession::untilNow)),
                    collection,
                    columns,
                    ((Sink) plan.roots().get(0))
                            .inputChangelogMode().getContainedKinds().stream()
                                    .sorted()
                                    .map(Enum::name)
                                    .toList(),
                    isSorted ? sortColumns(outer) : List.of(),
                    outer.limit());
        } catch (Exception
                | LinkageError
                | AssertionError e) { // Flink lets a checked exception of its JSON library through.
            throw environment.withSwitch(environment.translate(e, statement), given);
        } finally {
            flink.getCatalogManager().dropTable(path, true);
        }
    }

    private static List<PlannedQuery.SortColumn> sortColumns(OuterOrder outer) {
        ResolvedSchema schema = outer.query().getResolvedSchema();
        return outer.order().stream()
                .map(key -> new PlannedQuery.SortColumn(
                        key.index(),
                        PlannedTables.describe(schema.getColumns().get(key.index()))
                                .type(),
                        !key.isAscending(),
                        key.nullIsLast()))
                .toList();
    }

    /** A result has no constraints: the grand total of no rows is NULL even where Flink has derived {@code NOT NULL}. */
    private static ResolvedSchema nullable(ResolvedSchema schema) {
        return ResolvedSchema.physical(
                schema.getColumnNames(),
                schema.getColumnDataTypes().stream()
                        .map(type -> type.nullable())
                        .toList());
    }

    /** A served table is a table: a query gives what is in it, and does not wait for what may come. */
    private static void untilNow(Map<String, String> options) {
        if ("served".equals(options.get("connector"))) {
            options.put("scan.bounded.mode", "latest-offset");
        }
    }

    /**
     * What can stand at the cursor: in Flink's dialect its own suggestions first, then names and keywords that begin with the word
     * before the cursor.
     *
     * @param cursor offset into {@code text}
     */
    public List<String> complete(String text, int cursor, SqlDialect dialect) {
        boolean isFlink = dialect == SqlDialect.FLINK;
        definitions.defineAll(environment);
        String before = text.substring(0, cursor);
        int wordStart = cursor;
        while (wordStart > 0 && isWordPart(before.charAt(wordStart - 1))) {
            wordStart--;
        }
        String word = before.substring(wordStart);
        String prefix = word.toUpperCase(Locale.ROOT);
        TreeSet<String> found = new TreeSet<>();
        Names names = environment.names();
        Stream.of(
                        names.tables().stream(),
                        columns(names, text),
                        isFlink ? functions(names) : new CatalogListing(environment).functions(false).stream(),
                        KEYWORDS.stream())
                .flatMap(s -> s)
                .filter(name -> name.toUpperCase(Locale.ROOT).startsWith(prefix))
                .forEach(found::add);
        // Flink leaves out what stands before the last dot.
        String qualifier = word.substring(0, word.lastIndexOf('.') + 1);
        List<String> all = new ArrayList<>();
        (isFlink
                        ? environment
                                .ofFlink()
                                .map(flink -> flink.completions(text, cursor))
                                .orElse(List.of())
                        : List.<String>of())
                .forEach(hint -> all.add(hint.startsWith(qualifier) ? hint : qualifier + hint));
        found.removeAll(all);
        all.addAll(found);
        return all;
    }

    private static Stream<String> columns(Names names, String text) {
        try {
            return names.columnsNamedBy(SqlLexer.tokens(text)).stream();
        } catch (Refusal e) {
            return Stream.of();
        }
    }

    private static Stream<String> functions(Names names) {
        return names.functions().stream().map(name -> name.toUpperCase(Locale.ROOT));
    }

    private static boolean isWordPart(char c) {
        return Character.isLetterOrDigit(c) || c == '_' || c == '.';
    }
}
