package io.millrace.planner;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.range;

import io.millrace.base.RowId;
import io.millrace.optimizer.build.LookupTable;
import io.millrace.optimizer.build.NamedQueries;
import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.planner.logical.BoundOperation;
import io.millrace.planner.logical.FlinkEnvironment;
import io.millrace.planner.logical.JavaFunctions;
import io.millrace.planner.logical.PlanBuilder;
import io.millrace.planner.logical.Predictions;
import io.millrace.planner.logical.PythonDeclaration;
import io.millrace.planner.logical.SourceTables;
import io.millrace.planner.logical.Tables;
import io.millrace.planner.postgres.catalog.Catalog;
import io.millrace.planner.postgres.catalog.InlineFunction;
import io.millrace.planner.postgres.catalog.LostOrder;
import io.millrace.planner.postgres.catalog.SqlFunction;
import io.millrace.planner.postgres.value.UserTypes;
import io.millrace.planner.result.MaintainedTables;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.table.api.Model;
import org.apache.flink.table.api.Table;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.ContextResolvedFunction;
import org.apache.flink.table.catalog.ContextResolvedModel;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.catalog.FunctionCatalog;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.QueryOperationCatalogView;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.catalog.UniqueConstraint;
import org.apache.flink.table.catalog.UnresolvedIdentifier;
import org.apache.flink.table.functions.FunctionKind;
import org.apache.flink.table.operations.QueryOperation;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/** What a table environment defines, for the binder of PostgreSQL's dialect. */
record FlinkCatalog(Session session, Resolved resolved, PlanBuilder plan) implements Catalog {
    /** What was set where a statement stands. */
    record Session(
            FlinkEnvironment flink,
            String catalog,
            String database,
            ZoneId zone,
            Map<String, SqlFunctions.Defined> functions,
            UserTypes types) {
        static Session of(FlinkEnvironment flink, Map<String, SqlFunctions.Defined> functions, UserTypes types) {
            return new Session(
                    flink,
                    String.valueOf(flink.getCurrentCatalog()),
                    String.valueOf(flink.getCurrentDatabase()),
                    flink.getConfig().getLocalTimeZone(),
                    functions,
                    types);
        }

        Optional<ObjectIdentifier> qualified(List<String> path) {
            int size = path.size();
            return size > 3 || path.stream().anyMatch(String::isBlank)
                    ? Optional.empty()
                    : Optional.of(ObjectIdentifier.of(
                            size > 2 ? path.get(0) : catalog,
                            size > 1 ? path.get(size - 2) : database,
                            path.get(size - 1)));
        }
    }

    /** What the names of a statement meant when it was first bound. It is bound again for each plan, and later statements may have changed them by then. */
    static final class Resolved {
        private final Map<ObjectIdentifier, Optional<ContextResolvedTable>> tables = new HashMap<>();
        private final Map<ObjectIdentifier, QueryOperation> reads = new HashMap<>();
        private final Map<Optional<ObjectIdentifier>, Optional<ContextResolvedFunction>> functions = new HashMap<>();
        private final Map<ObjectIdentifier, Optional<ContextResolvedModel>> models = new HashMap<>();
    }

    /** For the first binding of a statement. */
    static FlinkCatalog of(Session session) {
        return new FlinkCatalog(session, new Resolved(), NativePlanner.newPlan(session.flink));
    }

    @Override
    public PlanningContext context() {
        return plan.context();
    }

    @Override
    public NamedQueries namedQueries() {
        return plan.namedQueries();
    }

    @Override
    public ZoneId zone() {
        return session.zone;
    }

    @Override
    public Optional<Table> table(List<String> path) {
        return session.qualified(path)
                .flatMap(name -> resolved.tables.computeIfAbsent(name, session.flink.getCatalogManager()::getTable))
                .map(table -> {
                    ResolvedSchema schema = table.getResolvedSchema();
                    PostgresView view = PostgresView.of(table).orElse(null);
                    return new Table(
                            Tables.rowType(schema),
                            schema.getPrimaryKey()
                                    .map(UniqueConstraint::getColumns)
                                    .orElse(List.of()),
                            LogicalTypeChecks.getFieldNames(
                                    schema.toSinkRowDataType().getLogicalType()),
                            view == null ? LostOrder.NONE : view.lostOrder(),
                            () -> namedQueries()
                                    .read(
                                            table,
                                            () -> view != null
                                                    ? view.rows(resolved, plan)
                                                    : plan.query(resolved.reads.computeIfAbsent(
                                                            table.getIdentifier(), name -> read(table)))));
                })
                .map(FlinkCatalog::withoutRowId);
    }

    /** The key that CDC makes up for a table without one is not among its columns. */
    private static Table withoutRowId(Table table) {
        if (!table.key().equals(List.of(RowId.COLUMN))) {
            return table;
        }
        List<Integer> shown = matching(
                range(table.type().getFieldCount()), i -> i != table.type().getFieldIndex(RowId.COLUMN));
        return new Table(
                new RowType(map(shown, table.type().getFields()::get)),
                List.of(),
                table.written(),
                table.order(),
                () -> {
                    Relation all = table.rows().get();
                    return new Relation(all.node(), map(shown, all.columns()::get));
                });
    }

    private QueryOperation read(ContextResolvedTable table) {
        if (table.getTable() instanceof QueryOperationCatalogView view
                && view.getQueryOperation() instanceof BoundOperation bound) {
            return bound;
        }
        return SourceTables.read(session.flink, table)
                .map(QueryOperation.class::cast)
                .orElseGet(() -> session.flink
                        .sqlQuery("SELECT "
                                + MaintainedTables.quoted(
                                        table.getResolvedSchema().getColumnNames()) + " FROM "
                                + table.getIdentifier().asSerializableString())
                        .getQueryOperation());
    }

    @Override
    public UserTypes types() {
        return session.types;
    }

    @Override
    public List<String> tableNames() {
        return List.of(session.flink.listTables());
    }

    @Override
    public Optional<LookupTable> asLookups(LogicalNode rows) {
        return plan.tables().asLookups(rows);
    }

    @Override
    public List<SqlFunction> sqlFunctions(String name, boolean asOwner) {
        return SqlFunctions.Defined.in(session.functions, name).overloads();
    }

    @Override
    public Optional<InlineFunction> inlineFunction(String name) {
        return Optional.ofNullable(
                SqlFunctions.Defined.in(session.functions, name).inline());
    }

    @Override
    public Expression body(InlineFunction function) {
        if (function.bound() != null) {
            return function.bound();
        }
        RowType parameters = RowType.of(
                function.parameters().stream().map(type -> type.copy(true)).toArray(LogicalType[]::new));
        return plan.importer()
                .expression(session.flink
                        .getParser()
                        .parseSqlExpression(function.expand(parameters.getFieldNames()), parameters, null));
    }

    @Override
    public Optional<JavaFunction> javaFunction(String name) {
        return resolved.functions
                .computeIfAbsent(session.qualified(List.of(name)), path -> path.flatMap(this::userFunction))
                .map(function -> new JavaFunction() {
                    @Override
                    public FunctionKind kind() {
                        return function.getDefinition().getKind();
                    }

                    @Override
                    public Optional<List<LogicalType>> parameters() {
                        return PythonDeclaration.of(function.getDefinition()).map(PythonDeclaration::parameters);
                    }

                    @Override
                    public Optional<Call> call(List<Expression> arguments) {
                        return JavaFunctions.call(
                                function,
                                arguments,
                                session.flink.getCatalogManager().getDataTypeFactory(),
                                context().effects());
                    }
                });
    }

    /** A system function takes precedence over one of the database. */
    private Optional<ContextResolvedFunction> userFunction(ObjectIdentifier path) {
        FunctionCatalog functions = session.flink.functions();
        String name = path.getObjectName().toLowerCase(Locale.ROOT);
        try {
            return functions.lookupFunction(
                    functions.hasTemporarySystemFunction(name)
                            ? UnresolvedIdentifier.of(name)
                            : UnresolvedIdentifier.of(path.toList()));
        } catch (ValidationException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    @Override
    public Optional<Model> model(List<String> path) {
        return session.qualified(path)
                .flatMap(name -> resolved.models.computeIfAbsent(name, session.flink.getCatalogManager()::getModel))
                .map(model -> new Model() {
                    @Override
                    public RowType inputs() {
                        return Tables.rowType(model.getResolvedModel().getResolvedInputSchema());
                    }

                    @Override
                    public Relation predict(Relation table, List<Integer> features, Map<String, String> options) {
                        RowType outputs =
                                Tables.rowType(model.getResolvedModel().getResolvedOutputSchema());
                        return Predictions.of(session.flink, plan, model)
                                .over(
                                        table,
                                        features,
                                        options,
                                        map(
                                                outputs.getFields(),
                                                field -> context().column(field.getName(), field.getType())));
                    }
                });
    }

    @Override
    public List<String> modelNames() {
        return List.of(session.flink.listModels());
    }
}
