package io.millrace.planner;

import io.millrace.plan.PlanCorrection;
import io.millrace.planner.postgres.catalog.Catalog;
import io.millrace.planner.postgres.catalog.InlineFunction;
import io.millrace.planner.postgres.catalog.LostOrder;
import io.millrace.rewrite.Rewrites;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.api.internal.TableEnvironmentInternal;
import org.apache.flink.table.catalog.CatalogManager;
import org.apache.flink.table.catalog.ContextResolvedModel;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.catalog.UniqueConstraint;
import org.apache.flink.table.catalog.UnresolvedIdentifier;
import org.apache.flink.table.functions.FunctionDefinition;
import org.apache.flink.table.functions.FunctionKind;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/** What a table environment defines, for the translation of PostgreSQL's dialect. */
final class FlinkCatalog implements Catalog {
    private final Map<List<String>, LostOrder> lostOrders = new HashMap<>();
    private final TableEnvironmentInternal flink;
    private final InlineFunctions inlineFunctions;

    FlinkCatalog(TableEnvironmentInternal flink, InlineFunctions inlineFunctions) {
        this.flink = flink;
        this.inlineFunctions = inlineFunctions;
    }

    @Override
    public Optional<Table> table(List<String> path) {
        if (path.size() > 3) {
            return Optional.empty();
        }
        CatalogManager catalogs = flink.getCatalogManager();
        return catalogs.getTable(catalogs.qualifyIdentifier(UnresolvedIdentifier.of(path)))
                .map(ContextResolvedTable::getResolvedSchema)
                .map(schema -> new Table(
                        columns(schema),
                        schema.getPrimaryKey().map(UniqueConstraint::getColumns).orElse(List.of()),
                        LogicalTypeChecks.getFieldNames(
                                schema.toSinkRowDataType().getLogicalType())));
    }

    @Override
    public List<String> tableNames() {
        return List.of(flink.listTables());
    }

    @Override
    public Optional<InlineFunction> inlineFunction(String name) {
        return inlineFunctions.find(name);
    }

    @Override
    public Optional<FunctionKind> javaFunction(String name) {
        if (Stream.of(flink.listUserDefinedFunctions()).noneMatch(name::equalsIgnoreCase)) {
            return Optional.empty();
        }
        try {
            return Rewrites.of(flink).function(flink, name).map(FunctionDefinition::getKind);
        } catch (ValidationException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    @Override
    public LogicalType resultType(String javaFunction, List<LogicalType> arguments) {
        String values = arguments.stream()
                .map(type -> "CAST(NULL AS " + type.asSerializableString() + ")")
                .collect(Collectors.joining(", "));
        try {
            return flink.sqlQuery("SELECT " + SqlToken.quoted(javaFunction) + "(" + values + ")")
                    .getResolvedSchema()
                    .getColumnDataTypes()
                    .get(0)
                    .getLogicalType();
        } catch (ValidationException e) {
            throw new IllegalArgumentException(
                    "function '" + javaFunction + "' does not take arguments of the types " + arguments, e);
        }
    }

    @Override
    public Optional<RowType> resultColumns(String javaFunction, List<String> arguments) {
        String call = SqlToken.quoted(javaFunction) + "(" + String.join(", ", arguments) + ")";
        try {
            return Optional.of(columns(
                    flink.sqlQuery("SELECT * FROM LATERAL TABLE(" + call + ")").getResolvedSchema()));
        } catch (ValidationException e) {
            return Optional.empty();
        }
    }

    @Override
    public Optional<Model> model(List<String> path) {
        if (path.size() > 3) {
            return Optional.empty();
        }
        CatalogManager catalogs = flink.getCatalogManager();
        return catalogs.getModel(catalogs.qualifyIdentifier(UnresolvedIdentifier.of(path)))
                .map(ContextResolvedModel::getResolvedModel)
                .map(model ->
                        new Model(columns(model.getResolvedInputSchema()), columns(model.getResolvedOutputSchema())));
    }

    @Override
    public List<String> modelNames() {
        return List.of(flink.listModels());
    }

    private static RowType columns(ResolvedSchema schema) {
        return RowType.of(
                schema.getColumnDataTypes().stream()
                        .map(DataType::getLogicalType)
                        .toArray(LogicalType[]::new),
                schema.getColumnNames().toArray(String[]::new));
    }

    @Override
    public ZoneId zone() {
        return flink.getConfig().getLocalTimeZone();
    }

    @Override
    public LostOrder lostOrder(List<String> path) {
        return lostOrders.getOrDefault(path, LostOrder.NONE);
    }

    @Override
    public void noteLostOrder(List<String> path, LostOrder order) {
        lostOrders.put(path, order);
    }

    @Override
    public void noteCorrection(PlanCorrection correction) {
        AppliedCorrections.add(flink.getConfig(), correction);
    }
}
