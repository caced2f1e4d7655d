package io.millrace.app.sqltest;

import io.millrace.connect.kafka.ServedOptions;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.plan.LookupJoin;
import io.millrace.plan.ModelPredict;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Sink;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.spec.Ability;
import io.millrace.plan.spec.CatalogModel;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.spec.TableColumn;
import io.millrace.plan.spec.WatermarkDeclaration;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.config.TableConfigOptions;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** The plan of a pipeline, with the tables that it reads and writes and the models that it calls. */
final class PipelineTables {
    private final String name;
    private final PlannedScript script;
    private final ClassLoader classLoader;
    private final Plan plan;
    private final ZoneId zone;

    // By the identifier that connectors are given.
    private final Map<String, TableSchema> reads = new LinkedHashMap<>();
    private final Map<String, TableSchema> writes = new LinkedHashMap<>();
    private final Map<String, TableSchema> models = new LinkedHashMap<>();

    PipelineTables(String name, PlannedScript script, ClassLoader userClasses) {
        this.name = name;
        this.script = script;
        this.classLoader = script.classLoader(userClasses);
        this.plan = script.compiled().plan(classLoader);
        String zoneName = Configuration.fromMap(script.configuration()).get(TableConfigOptions.LOCAL_TIME_ZONE);
        this.zone = zoneName.equals(TableConfigOptions.LOCAL_TIME_ZONE.defaultValue())
                ? ZoneId.systemDefault()
                : ZoneId.of(zoneName);
        for (PlanNode node : plan.nodes()) {
            if (node instanceof TableSourceScan scan) {
                add(reads, scan.source().table(), true);
            } else if (node instanceof LookupJoin join) {
                add(reads, join.table().table(), true);
            } else if (node instanceof Sink sink) {
                add(writes, sink.sink().table(), false);
            } else if (node instanceof ModelPredict predict) {
                addModel(predict.model());
            }
        }
    }

    String name() {
        return name;
    }

    PlannedScript script() {
        return script;
    }

    ClassLoader classLoader() {
        return classLoader;
    }

    Plan plan() {
        return plan;
    }

    ZoneId zone() {
        return zone;
    }

    /** The tables that it scans or looks up. */
    Collection<TableSchema> reads() {
        return reads.values();
    }

    Collection<TableSchema> writes() {
        return writes.values();
    }

    /** Each model as a table of its input columns, then its output columns. */
    Collection<TableSchema> models() {
        return models.values();
    }

    TableSchema read(String identifier) {
        return Objects.requireNonNull(reads.get(identifier), identifier);
    }

    TableSchema written(String identifier) {
        return Objects.requireNonNull(writes.get(identifier), identifier);
    }

    TableSchema model(CatalogModel model) {
        String identifier = described(model.identifier(), model.displayName()).asSerializableString();
        return Objects.requireNonNull(models.get(identifier), identifier);
    }

    private void add(Map<String, TableSchema> tables, CatalogTable table, boolean isRead) {
        ObjectIdentifier identifier = described(table.identifier(), table.displayName());
        CatalogTable.Definition definition = described(table.definition(), table.displayName());
        Map<String, LogicalType> metadataTypes = metadataTypes(identifier);
        List<TableSchema.Column> columns = new ArrayList<>();
        for (TableColumn column : definition.columns()) {
            if (column instanceof TableColumn.Physical) {
                columns.add(new TableSchema.Column(column.name(), column.type(), null));
            }
        }
        for (TableColumn column : definition.columns()) {
            if (column instanceof TableColumn.Metadata metadata && (isRead || !metadata.isVirtual())) {
                LogicalType type = metadataTypes.getOrDefault(metadata.metadataKey(), column.type());
                columns.add(
                        new TableSchema.Column(column.name(), isRead ? type : column.type(), metadata.metadataKey()));
            }
        }
        List<String> names = columns.stream().map(TableSchema.Column::name).toList();
        List<PlannedTable> planned = script.tables().stream()
                .filter(each -> each.identifier().equals(identifier.asSummaryString()))
                .toList();
        String tableName = identifier.getObjectName();
        Map<String, String> options = definition.options();
        tables.putIfAbsent(
                identifier.asSerializableString(),
                new TableSchema(
                        tableName,
                        planned.stream().anyMatch(PlannedTable::isNamedFile) ? options.get("path") : null,
                        planned.stream().anyMatch(PlannedTable::isServed)
                                ? ServedOptions.topic(tableName, options)
                                : tableName + new TreeMap<>(options),
                        columns,
                        definition.primaryKey().stream().map(names::indexOf).toList(),
                        eventTime(definition),
                        zone));
    }

    /** The types in which the connector gives metadata; the plan casts them to the declared ones. */
    private Map<String, LogicalType> metadataTypes(ObjectIdentifier table) {
        Map<String, LogicalType> types = new HashMap<>();
        for (PlanNode node : plan.nodes()) {
            if (node instanceof TableSourceScan scan
                    && table.equals(scan.source().table().identifier())) {
                List<String> keys = List.of();
                for (Ability ability : scan.source().abilities()) {
                    keys = ability instanceof Ability.ReadingMetadata reading ? reading.metadataKeys() : keys;
                }
                RowType output = scan.outputType();
                for (int i = 0; i < keys.size(); i++) {
                    types.put(keys.get(i), output.getTypeAt(output.getFieldCount() - keys.size() + i));
                }
            }
        }
        return types;
    }

    private static TableSchema.@Nullable EventTime eventTime(CatalogTable.Definition definition) {
        for (WatermarkDeclaration watermark : definition.watermarks()) {
            for (TableColumn column : definition.columns()) {
                if (column.name().equals(watermark.rowtimeAttribute())) {
                    return new TableSchema.EventTime(
                            column.type(), watermark.text().contains("SOURCE_WATERMARK"));
                }
            }
        }
        return null;
    }

    private void addModel(CatalogModel model) {
        ObjectIdentifier identifier = described(model.identifier(), model.displayName());
        CatalogModel.Definition definition = described(model.definition(), model.displayName());
        List<TableSchema.Column> columns = Stream.concat(definition.input().stream(), definition.output().stream())
                .map(column -> new TableSchema.Column(column.name(), column.type(), null))
                .toList();
        String key = identifier.asSerializableString();
        models.put(key, new TableSchema(identifier.getObjectName(), null, key, columns, List.of(), null, zone));
    }

    private <T> T described(@Nullable T part, String what) {
        if (part == null) {
            throw new MillraceException(
                    ErrorCode.USAGE, "Pipeline '" + name + "' cannot be tested: its plan does not describe " + what);
        }
        return part;
    }
}
