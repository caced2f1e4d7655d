package io.millrace.flinksql;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.range;

import io.millrace.plan.postgres.TextType;
import io.millrace.planner.FlinkFrontEnd;
import io.millrace.planner.PlanningEnvironment;
import io.millrace.planner.PostgresView;
import io.millrace.planner.TableAsQuery;
import io.millrace.planner.errors.ErrorTranslation;
import io.millrace.planner.functions.HiddenFunctions;
import io.millrace.planner.logical.FlinkEnvironment;
import io.millrace.planner.logical.Rewrites;
import io.millrace.planner.postgres.catalog.InlineFunction;
import io.millrace.planner.postgres.lexer.Brackets;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.syntax.Tokens;
import io.millrace.planner.result.SqlResult;
import io.millrace.planner.tables.ColumnlessTable;
import io.millrace.planner.tables.ServedCatalog;
import io.millrace.planner.tables.TableDeclarations;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.EditableSyntax;
import io.millrace.planner.text.MaterializedSyntax;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.SqlWarning;
import io.millrace.planner.text.StatementHead;
import io.millrace.planner.text.StatementKind;
import io.millrace.planner.text.StatementNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.api.SqlParserException;
import org.apache.flink.table.api.Table;
import org.apache.flink.table.api.TableResult;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.QueryOperationCatalogView;
import org.apache.flink.table.operations.CreateTableASOperation;
import org.apache.flink.table.operations.ExplainOperation;
import org.apache.flink.table.operations.ModifyOperation;
import org.apache.flink.table.operations.Operation;
import org.apache.flink.table.operations.QueryOperation;
import org.apache.flink.table.operations.ddl.CreateTableOperation;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Flink's dialect, through Flink's parser and validator. */
public final class CalciteFrontEnd implements FlinkFrontEnd {
    private static final ObjectIdentifier TRIAL =
            ObjectIdentifier.of("default_catalog", "default_database", "table_as_query");

    private final PlanningEnvironment environment;
    private final FlinkEnvironment flink;
    private final HiddenFunctions hidden;
    private final InlineCalls calls;

    /** The service. */
    public static final class Provider implements FlinkFrontEnd.Provider {
        @Override
        public FlinkFrontEnd create(PlanningEnvironment environment) {
            return new CalciteFrontEnd(environment);
        }
    }

    private CalciteFrontEnd(PlanningEnvironment environment) {
        this.environment = environment;
        this.flink = environment.flink();
        this.hidden = environment.functions().hidden();
        this.calls = new InlineCalls(flink, environment.functions());
    }

    /** It has the bodies of functions in place of their calls, and aggregates and recursion in Flink's own syntax. */
    @Override
    public SqlStatement prepare(SqlStatement statement) {
        SqlStatement expanded = PrevSyntax.rewrite(expand(statement));
        return RecursiveSyntax.rewrite(
                hidden,
                this::typeOf,
                AggregateSyntax.rewrite(flink, hidden, environment.files().declare(expanded)));
    }

    private SqlStatement expand(SqlStatement given) {
        SqlStatement statement = calls.expand(given);
        hidden.declareKernels(statement.tokens());
        return statement;
    }

    @Override
    public InlineFunction function(SqlStatement statement) {
        return calls.read(statement);
    }

    @Override
    public ErrorTranslation.OfDialect errors() {
        return new ValidatorErrors(environment);
    }

    @Override
    public void checkSyntax(SqlStatement given) {
        if (given.kind().givesRows() || given.isSqlFunction()) {
            return;
        }
        SqlStatement statement = ColumnlessTable.of(given).isPresent()
                ? given
                : environment.withFiles(
                        given.isMaterialized()
                                ? MaterializedSyntax.of(given).asCreateTable()
                                : MaterializedSyntax.asDropTable(given));
        try {
            flink.getParser().parse(statement.text());
        } catch (SqlParserException e) {
            throw environment.withSwitch(environment.translate(e, statement), given);
        } catch (Exception e) { // Flink lets a checked exception of its parser through.
            // The syntax is right. The parser also resolves names, which may be defined in other files.
        }
    }

    @Override
    public List<String> completions(String text, int cursor) {
        try {
            return Stream.of(flink.getParser().getCompletionHints(text, cursor))
                    // A default path is never typed.
                    .map(hint -> hint.replace(Definitions.DEFAULT_PATH, ""))
                    .toList();
        } catch (RuntimeException | AssertionError e) {
            // The text before the cursor is half a statement, and Calcite's advisor gives up on some of these; on one
            // that is no query, such as DESCRIBE, with an error.
            return List.of();
        }
    }

    private RowType typeOf(SqlStatement query) {
        return environment.placed(query, () -> (RowType) flink.sqlQuery(StatementText.of(flink, query))
                .getResolvedSchema()
                .toSourceRowDataType()
                .getLogicalType());
    }

    private Operation parse(String text) {
        return flink.getParser().parse(text).get(0);
    }

    @Override
    public List<Operation> definition(SqlStatement given) {
        SqlStatement statement = MaterializedSyntax.asDropTable(given);
        if (EditableSyntax.isEditable(statement)
                && environment.isInProject()
                && StatementNames.subject(statement).isPresent()) {
            return List.of(template(statement));
        }
        Operation operation = environment.placed(statement, () -> parse(textOfDefinition(statement)));
        return List.of(
                operation instanceof CreateTableOperation create
                                && ServedCatalog.isServed(create)
                                && !create.isTemporary()
                        ? withNullableKeys(create, statement)
                        : operation);
    }

    @Override
    public CreateTableOperation editable(SqlStatement given) {
        SqlStatement statement = expand(given);
        return withNullableKeys(template(statement), statement);
    }

    private CreateTableOperation template(SqlStatement editable) {
        SqlStatement statement = EditableSyntax.asTemplate(editable);
        return environment.placed(statement, () -> (CreateTableOperation) parse(statement.text()));
    }

    private static CreateTableOperation withNullableKeys(CreateTableOperation create, SqlStatement statement) {
        return new CreateTableOperation(
                create.getTableIdentifier(),
                ServedCatalog.relaxed(create.getCatalogTable(), declaredNull(statement)),
                create.isIgnoreIfExists(),
                false);
    }

    /** The columns whose definition has {@code NULL} after the type, and not {@code NOT NULL}. */
    private static List<String> declaredNull(SqlStatement statement) {
        Tokens in = statement.afterName();
        List<String> columns = new ArrayList<>();
        for (List<Token> column : Brackets.splitDeclarations(in.is("(") ? in.inBrackets() : List.of())) {
            int afterType = IntStream.range(0, column.size())
                    .filter(at -> column.get(at).is(">"))
                    .max()
                    .orElse(0);
            int word = Brackets.find(column, afterType + 1, "NULL");
            if (word < column.size()
                    && column.get(word).is("NULL")
                    && !column.get(word - 1).is("NOT")) {
                columns.add(column.get(0).value());
            }
        }
        return columns;
    }

    /** Blanks take the place of a {@code TEMPORARY} that {@linkplain PlanningEnvironment#hasTemporaryTables means nothing}, so that positions in messages hold. */
    private String textOfDefinition(SqlStatement statement) {
        if (statement.kind() == StatementKind.CREATE_VIEW) {
            return StatementText.of(flink, statement);
        }
        StringBuilder text = new StringBuilder(environment.secrets().define(statement));
        if (!environment.hasTemporaryTables()
                && statement.head().has("TEMPORARY")
                && List.of("TABLE", "MODEL").contains(statement.head().noun())) {
            Token word = statement.tokens().get(statement.head().modifiers().indexOf("TEMPORARY") + 1);
            text.replace(
                    word.start() - statement.start(),
                    word.end() - statement.start(),
                    " ".repeat(word.text().length()));
        }
        return text.toString();
    }

    @Override
    public TableAsQuery.Insert createTable(SqlStatement statement) {
        return createTable(statement, null);
    }

    /** @param order the clause that was taken out of the statement; null if none was */
    private TableAsQuery.Insert createTable(SqlStatement given, @Nullable ViewOrder order) {
        MaterializedSyntax syntax = given.isMaterialized() ? MaterializedSyntax.of(given) : null;
        SqlStatement statement = syntax == null ? given : syntax.asCreateTable();
        // Flink counts lines and columns in the edited text.
        if (!(environment.placed(statement, () -> parse(statement)) instanceof CreateTableASOperation both)) {
            throw statement.error("A stream cannot replace a table", "Write CREATE TABLE ... AS, without OR REPLACE.");
        }
        CreateTableOperation create = both.getCreateTableOperation();
        Table query = flink.createTable(both.getChild());
        TableAsQuery tables = environment.tablesAsQueries();
        Optional<ViewOrder> unsorted = ViewOrder.of(given).filter(clause -> tables.wouldSort(given, create, query));
        if (unsorted.isPresent()) {
            return createTable(unsorted.get().withoutClause(), unsorted.get());
        }
        List<String> selected = create.getCatalogTable().getResolvedSchema().getColumnNames();
        List<String> names = syntax == null ? selected : renamed(selected, syntax.viewColumns(), given);
        return tables.create(
                given,
                create,
                query,
                names,
                given.isMaterialized() && given.head().has("OR"),
                order == null ? "" : order.option(selected, names));
    }

    /** Flink validates the query twice, which a partitioned argument of a process table function does not survive. Such a query is validated alone. */
    private Operation parse(SqlStatement statement) {
        String text = StatementText.of(flink, statement);
        Optional<String> query = StatementText.queryInPlace(statement)
                .filter(any -> hasPartitionedArgument(statement.tokens()) && text.equals(statement.text()));
        if (query.isEmpty()) {
            return parse(text);
        }
        String header = text.substring(
                0, query.get().length() - query.get().stripLeading().length());
        flink.getCatalogManager()
                .createTemporaryTable(
                        new QueryOperationCatalogView((QueryOperation)
                                flink.getParser().parse(query.get()).get(0)),
                        TRIAL,
                        false);
        try {
            return flink.getParser()
                    .parse(header + "SELECT * FROM " + TRIAL.asSerializableString())
                    .get(0);
        } finally {
            flink.getCatalogManager().dropTemporaryView(TRIAL, true);
        }
    }

    private static boolean hasPartitionedArgument(List<Token> tokens) {
        for (int i = 2; i + 2 < tokens.size(); i++) {
            if (tokens.get(i).is("TABLE") && !tokens.get(i - 2).is("SESSION")) {
                int after = i + 2;
                while (after + 2 < tokens.size() && tokens.get(after).is(".")) {
                    after += 2;
                }
                if (tokens.get(after).is("PARTITION")) {
                    return true;
                }
            }
        }
        return false;
    }

    /** As in PostgreSQL, the list may name only the first columns. */
    private static List<String> renamed(List<String> columns, List<Token> newNames, SqlStatement statement) {
        if (newNames.size() > columns.size()) {
            throw SqlError.in(
                    statement,
                    newNames.get(columns.size()),
                    "The view names " + newNames.size() + " columns, but its query has " + columns.size(),
                    "Name at most one column for each column of the query.");
        }
        List<String> names = new ArrayList<>(columns);
        for (int i = 0; i < newNames.size(); i++) {
            Token name = newNames.get(i);
            if (columns.lastIndexOf(name.value()) >= newNames.size()) {
                throw SqlError.in(statement, name, "Column '" + name.value() + "' is named twice", "Name all columns.");
            }
            names.set(i, name.value());
        }
        return names;
    }

    @Override
    public ModifyOperation insert(SqlStatement statement) {
        return (ModifyOperation) parse(StatementText.of(flink, statement));
    }

    @Override
    public Query query(SqlStatement statement) {
        Table rows = flink.sqlQuery(StatementText.of(flink, statement));
        return new Query(rows, Rewrites.of(flink).outerOrder(flink, rows));
    }

    @Override
    public ExplainOperation explain(SqlStatement statement) {
        return (ExplainOperation) parse(StatementText.of(flink, statement));
    }

    @Override
    public SqlResult show(SqlStatement statement) {
        ServedCatalog served = environment.served();
        Tokens in = statement.read();
        Optional<PostgresView> view = Optional.of(
                        in.accept("SHOW", "CREATE", "VIEW")
                                ? map(StatementHead.name(in), Token::value)
                                : List.<String>of())
                .filter(path -> !path.isEmpty() && path.size() <= 3)
                .flatMap(path -> served.table(TableDeclarations.identifier(flink, SqlDialect.FLINK, path)))
                .flatMap(PostgresView::of);
        if (view.isPresent()) {
            return new SqlResult.Text(view.get().definition());
        }
        TableResult result =
                statement.kind() == StatementKind.SHOW && !statement.read().is("SHOW", "COLUMNS")
                        ? served.withAllColumns(() -> flink.executeSql(statement.text()))
                        : flink.executeSql(statement.text());
        List<String> columns = result.getResolvedSchema().getColumnNames();
        List<List<String>> rows = new ArrayList<>();
        // These rows are in memory already: there is nothing to close.
        result.collect()
                .forEachRemaining(row -> rows.add(map(range(row.getArity()), i -> cell(statement, row.getField(i)))));
        boolean isText =
                columns.size() == 1 && rows.size() == 1 && rows.get(0).get(0).indexOf('\n') >= 0;
        return isText ? new SqlResult.Text(rows.get(0).get(0)) : new SqlResult.Rows(columns, rows);
    }

    private String cell(SqlStatement statement, @Nullable Object value) {
        String text = Objects.toString(value, "NULL");
        return statement.kind() == StatementKind.DESCRIBE
                ? TextType.named(text, environment.functions().types()::name)
                : text;
    }

    @Override
    public List<SqlWarning> warnings(SqlStatement statement) {
        return concat(IntegerAverages.in(flink, statement), SyntaxTraps.in(statement));
    }
}
