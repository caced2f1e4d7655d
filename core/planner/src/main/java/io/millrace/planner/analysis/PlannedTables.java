package io.millrace.planner.analysis;

import io.millrace.plan.LookupJoin;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Sink;
import io.millrace.plan.SinkMarker;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.postgres.JsonStrings;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.type.Type;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.tables.ServedCatalog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.flink.table.catalog.CatalogBaseTable;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.ResolvedCatalogBaseTable;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.apache.flink.table.types.logical.utils.LogicalTypeUtils;
import org.jspecify.annotations.Nullable;

/** Describes the tables of a script: the catalog says what they are, the plan says how they are used. */
public final class PlannedTables {

    private final ServedCatalog catalog;
    private final JsonStrings strings;
    private final SecretNames secrets;
    /** The position of the event time among the written columns, by table; -1 unless all inserts agree on one. */
    private final Map<String, Integer> eventTimes = new HashMap<>();

    private final Set<String> sources = new LinkedHashSet<>();
    private final Set<String> sinks = new LinkedHashSet<>();

    public PlannedTables(ServedCatalog catalog, Plan plan, JsonStrings strings, SecretNames secrets) {
        this.secrets = secrets;
        this.strings = strings;
        this.catalog = catalog;
        for (PlanNode node : plan.nodes()) {
            if (node instanceof TableSourceScan scan) {
                identifier(scan.source().table()).ifPresent(sources::add);
            } else if (node instanceof LookupJoin lookup) {
                identifier(lookup.table().table()).ifPresent(sources::add);
            } else if (node instanceof Sink sink) {
                // A temporal filter admits rows long after the watermark has passed them.
                int position = SinkMarker.TEMPORAL_FILTERS.isOn(sink)
                        ? -1
                        : eventTimeOf(plan.node(sink.inputs().get(0).sourceId()));
                identifier(sink.sink().table()).ifPresent(written -> {
                    sinks.add(written);
                    eventTimes.merge(written, position, (one, other) -> one.equals(other) ? one : -1);
                });
            }
        }
    }

    /** {@code catalog.database.name}; empty for a table that is declared inline. */
    public static Optional<String> identifier(CatalogTable table) {
        return Optional.ofNullable(table.identifier()).map(path -> String.join(".", path.toList()));
    }

    private static int eventTimeOf(PlanNode node) {
        List<LogicalType> types = node.outputType().getChildren();
        return IntStream.range(0, types.size())
                .filter(i -> LogicalTypeChecks.canBeTimeAttributeType(types.get(i))
                        && LogicalTypeChecks.isRowtimeAttribute(types.get(i)))
                .findFirst()
                .orElse(-1);
    }

    private @Nullable String eventTime(String identifier, ResolvedSchema schema) {
        int position = eventTimes.getOrDefault(identifier, -1);
        List<Column> written =
                schema.getColumns().stream().filter(Column::isPhysical).toList();
        return position < 0 || position >= written.size()
                ? null
                : written.get(position).getName();
    }

    /** Declared tables that still exist, in order, then others that the plan uses. */
    public List<PlannedTable> list(Set<String> declared) {
        Set<String> all = new LinkedHashSet<>(declared);
        all.addAll(sources);
        all.addAll(sinks);
        List<PlannedTable> tables = new ArrayList<>();
        for (String identifier : all) {
            String[] parts = identifier.split("\\.", 3);
            Optional<ContextResolvedTable> table = catalog.table(ObjectIdentifier.of(parts[0], parts[1], parts[2]));
            table.ifPresent(resolved -> tables.add(describe(identifier, parts[2], resolved)));
        }
        return tables;
    }

    private PlannedTable describe(String identifier, String name, ContextResolvedTable resolved) {
        ResolvedCatalogBaseTable<?> table = resolved.getResolvedTable();
        boolean isView = table.getTableKind() == CatalogBaseTable.TableKind.VIEW;
        ResolvedSchema schema = table.getResolvedSchema();
        return new PlannedTable(
                identifier,
                name,
                isView,
                schema.getColumns().stream().map(PlannedTables::describe).toList(),
                schema.getPrimaryKey().map(key -> key.getColumns()).orElse(List.of()),
                isView
                        ? Map.of()
                        : secrets.in(strings.addTo(
                                name,
                                table.getOptions(),
                                schema.toSourceRowDataType().getLogicalType())),
                sources.contains(identifier),
                sinks.contains(identifier),
                eventTime(identifier, schema));
    }

    public static PlannedTable.Column describe(Column column) {
        PlannedTable.Kind kind = PlannedTable.Kind.PHYSICAL;
        @Nullable String expression = null;
        if (column instanceof Column.ComputedColumn computed) {
            kind = PlannedTable.Kind.COMPUTED;
            expression = computed.getExpression().asSerializableString();
        } else if (column instanceof Column.MetadataColumn metadata) {
            kind = PlannedTable.Kind.METADATA;
            expression = metadata.getMetadataKey().orElse(null);
        }
        LogicalType regular =
                LogicalTypeUtils.removeTimeAttributes(column.getDataType().getLogicalType());
        // The summary leaves out the comments by which readers know a record.
        String type = LogicalTypeChecks.hasNested(regular, Type::isRecord)
                ? regular.asSerializableString()
                : regular.asSummaryString();
        return new PlannedTable.Column(column.getName(), type, kind, expression);
    }
}
