package io.millrace.planner;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.planner.logical.FlinkEnvironment;
import io.millrace.planner.postgres.Binder;
import io.millrace.planner.postgres.DefinitionBinder;
import io.millrace.planner.postgres.catalog.DeclaredTable;
import io.millrace.planner.postgres.lexer.Lexer;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.syntax.StatementParser;
import io.millrace.planner.result.SqlResult;
import io.millrace.planner.tables.TableDeclarations;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.SqlWarning;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.CatalogDatabaseImpl;
import org.apache.flink.table.catalog.CatalogFunctionImpl;
import org.apache.flink.table.catalog.CatalogModel;
import org.apache.flink.table.catalog.FunctionLanguage;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.operations.ExplainOperation;
import org.apache.flink.table.operations.ModifyOperation;
import org.apache.flink.table.operations.Operation;
import org.apache.flink.table.operations.UseCatalogOperation;
import org.apache.flink.table.operations.UseDatabaseOperation;
import org.apache.flink.table.operations.command.AddJarOperation;
import org.apache.flink.table.operations.ddl.CreateCatalogFunctionOperation;
import org.apache.flink.table.operations.ddl.CreateCatalogOperation;
import org.apache.flink.table.operations.ddl.CreateDatabaseOperation;
import org.apache.flink.table.operations.ddl.CreateModelOperation;
import org.apache.flink.table.operations.ddl.CreateTableOperation;
import org.apache.flink.table.operations.ddl.CreateTempSystemFunctionOperation;
import org.apache.flink.table.operations.ddl.DropCatalogFunctionOperation;
import org.apache.flink.table.operations.ddl.DropCatalogOperation;
import org.apache.flink.table.operations.ddl.DropDatabaseOperation;
import org.apache.flink.table.operations.ddl.DropModelOperation;
import org.apache.flink.table.operations.ddl.DropTableOperation;
import org.apache.flink.table.operations.ddl.DropTempSystemFunctionOperation;
import org.apache.flink.table.operations.ddl.DropViewOperation;
import org.apache.flink.table.resource.ResourceType;
import org.apache.flink.table.resource.ResourceUri;
import org.apache.flink.table.types.logical.RowType;

/** PostgreSQL's dialect. It does not need Flink's planner, unless a query reads what Flink's dialect has defined. */
final class PostgresFrontEnd implements FrontEnd {
    private final PlanningEnvironment environment;
    private final FlinkEnvironment flink;

    PostgresFrontEnd(PlanningEnvironment environment) {
        this.environment = environment;
        this.flink = environment.flink();
    }

    @Override
    public SqlStatement prepare(SqlStatement given) {
        SqlStatement statement = environment.files().declare(given);
        checkSyntax(statement);
        return statement;
    }

    @Override
    public void checkSyntax(SqlStatement statement) {
        (statement.members().isEmpty() ? List.of(statement) : statement.members()).forEach(SqlStatement::syntax);
    }

    @Override
    public List<Operation> definition(SqlStatement statement) {
        Statement syntax = statement.syntax();
        if (syntax instanceof Statement.CreateCatalog catalog) {
            return List.of(new CreateCatalogOperation(
                    catalog.name(),
                    environment.secrets().define(statement, catalog.options()),
                    null,
                    catalog.creation().ifNotExists()));
        }
        var unused = environment.secrets().define(statement);
        if (syntax instanceof Statement.Drop drop) {
            return map(drop.paths(), path -> drop(drop, path));
        } else if (syntax instanceof Statement.CreateTable) {
            return List.of(editable(statement));
        } else if (syntax instanceof Statement.CreateAs view) {
            return List.of(PostgresView.create(identifier(view.path()), view.creation(), bind(statement)));
        }
        return List.of(syntax instanceof Statement.CreateModel model ? model(statement, model) : other(syntax));
    }

    @Override
    public CreateTableOperation editable(SqlStatement statement) {
        Statement.CreateTable table = (Statement.CreateTable) statement.syntax();
        RowType inferred = environment.files().inferredColumns(statement).orElse(null);
        DeclaredTable declared = statement.placed(() -> binder().table(table, inferred));
        environment.functions().declareKernels(declared);
        return new CreateTableOperation(
                identifier(table.path()),
                TableDeclarations.resolved(flink, declared),
                table.creation().ifNotExists(),
                isTemporary(table.creation().isTemporary()));
    }

    private Operation model(SqlStatement statement, Statement.CreateModel model) {
        Function<List<Statement.Column>, Schema> schema = columns -> Schema.newBuilder()
                .fromRowDataType(DataTypes.of(statement.placed(() -> binder().row(columns))))
                .build();
        return new CreateModelOperation(
                identifier(model.path()),
                flink.getCatalogManager()
                        .resolveCatalogModel(CatalogModel.of(
                                schema.apply(model.input()), schema.apply(model.output()), model.options(), null)),
                model.creation().ifNotExists(),
                isTemporary(model.creation().isTemporary()));
    }

    private Operation other(Statement syntax) {
        if (syntax instanceof Statement.CreateJavaFunction function) {
            List<ResourceUri> jars = map(function.jars(), jar -> new ResourceUri(ResourceType.JAR, jar));
            Statement.Creation creation = function.creation();
            return function.isSystem()
                    ? new CreateTempSystemFunctionOperation(
                            last(function.path()),
                            function.className(),
                            creation.ifNotExists(),
                            FunctionLanguage.JAVA,
                            jars,
                            Map.of())
                    : new CreateCatalogFunctionOperation(
                            identifier(function.path()),
                            new CatalogFunctionImpl(function.className(), FunctionLanguage.JAVA, jars),
                            creation.ifNotExists(),
                            creation.isTemporary());
        } else if (syntax instanceof Statement.CreateDatabase database) {
            return new CreateDatabaseOperation(
                    catalogOf(database.path()),
                    last(database.path()),
                    new CatalogDatabaseImpl(database.options(), null),
                    database.creation().ifNotExists());
        } else if (syntax instanceof Statement.Use use) {
            return use.kind() == Statement.Kind.CATALOG
                    ? new UseCatalogOperation(last(use.path()))
                    : new UseDatabaseOperation(catalogOf(use.path()), last(use.path()));
        }
        return new AddJarOperation(((Statement.AddJar) syntax).path());
    }

    Operation drop(Statement.Drop drop, List<String> path) {
        return switch (drop.kind()) {
            case TABLE, MATERIALIZED_VIEW ->
                new DropTableOperation(identifier(path), drop.ifExists(), isTemporary(drop.isTemporary()));
            case VIEW -> new DropViewOperation(identifier(path), drop.ifExists(), drop.isTemporary());
            case FUNCTION -> new DropCatalogFunctionOperation(identifier(path), drop.ifExists(), drop.isTemporary());
            case SYSTEM_FUNCTION -> new DropTempSystemFunctionOperation(last(path), drop.ifExists());
            case MODEL -> new DropModelOperation(identifier(path), drop.ifExists(), isTemporary(drop.isTemporary()));
            case DATABASE -> new DropDatabaseOperation(catalogOf(path), last(path), drop.ifExists(), drop.cascades());
            case CATALOG -> new DropCatalogOperation(last(path), drop.ifExists());
        };
    }

    private boolean isTemporary(boolean asWritten) {
        return asWritten && environment.hasTemporaryTables();
    }

    private ObjectIdentifier identifier(List<String> path) {
        return TableDeclarations.identifier(flink, SqlDialect.POSTGRES, path);
    }

    private String catalogOf(List<String> database) {
        if (database.size() > 2) {
            throw new ValidationException("The name of a database has at most two parts: catalog.database");
        }
        return database.size() == 2 ? database.get(0) : String.valueOf(flink.getCurrentCatalog());
    }

    private static String last(List<String> path) {
        return path.get(path.size() - 1);
    }

    private DefinitionBinder binder() {
        return new DefinitionBinder(FlinkCatalog.of(environment.functions().session()));
    }

    private PostgresQuery bind(SqlStatement statement) {
        return new PostgresQuery(statement, environment.functions().session());
    }

    @Override
    public TableAsQuery.Insert createTable(SqlStatement statement) {
        Statement.CreateAs syntax = (Statement.CreateAs) statement.syntax();
        PostgresQuery query = bind(statement);
        CreateTableOperation create = new CreateTableOperation(
                identifier(syntax.path()),
                TableDeclarations.resolved(flink, query.table()),
                syntax.creation().ifNotExists() && !statement.isMaterialized(),
                false);
        return environment
                .tablesAsQueries()
                .create(
                        statement,
                        create,
                        flink.createTable(query.rows()),
                        query.type().getFieldNames(),
                        syntax.creation().replaces(),
                        "");
    }

    @Override
    public ModifyOperation insert(SqlStatement statement) {
        return bind(statement).insertInto(identifier(((Statement.Insert) statement.syntax()).path()));
    }

    @Override
    public Query query(SqlStatement statement) {
        PostgresQuery query = bind(statement);
        return new Query(flink.createTable(query.sortedRows()), query.outerOrder());
    }

    @Override
    public ExplainOperation explain(SqlStatement statement) {
        return new ExplainOperation(bind(statement).rows());
    }

    @Override
    public SqlResult show(SqlStatement statement) {
        Statement syntax = statement.syntax();
        CatalogListing listing = new CatalogListing(environment);
        return statement.placed(() -> {
            if (syntax instanceof Statement.Describe describe) {
                return listing.columns(describe.at(), identifier(describe.path()));
            } else if (syntax instanceof Statement.ShowCreate show) {
                return listing.definition(show.at(), identifier(show.path()));
            }
            Statement.Show show = (Statement.Show) syntax;
            return show.database().isEmpty()
                    ? listing.names(
                            show, String.valueOf(flink.getCurrentCatalog()), String.valueOf(flink.getCurrentDatabase()))
                    : listing.names(show, catalogOf(show.database()), last(show.database()));
        });
    }

    @Override
    public List<SqlWarning> warnings(SqlStatement statement) {
        return List.of();
    }

    /** Whether a statement of the other dialect would be accepted in this one. */
    boolean accepts(SqlStatement statement) {
        try {
            Statement parsed = StatementParser.parse(Lexer.statement(statement.text(), 0));
            if (parsed instanceof Statement.WithQuery query) {
                var unused = new Binder(FlinkCatalog.of(environment.functions().session()), span -> cause -> cause)
                        .bind(query);
            } else if (parsed instanceof Statement.CreateTable table) {
                var unused = binder().table(table, null);
            }
            return parsed instanceof Statement.WithQuery || parsed instanceof Statement.CreateTable;
        } catch (RuntimeException | StackOverflowError e) {
            return false;
        }
    }
}
