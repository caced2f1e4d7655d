package io.millrace.planner.logical;

import static io.millrace.optimizer.logical.Lists.distinct;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.zip;

import io.millrace.optimizer.build.LookupTable;
import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.LogicalPlan;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.optimizer.logical.SharedNode;
import io.millrace.optimizer.logical.UpsertNode;
import io.millrace.plan.changelog.KeyedChangelogs;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.postgres.EventValues;
import io.millrace.plan.postgres.JsonStrings;
import io.millrace.plan.spec.AsyncOptions;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.spec.TableColumn;
import io.millrace.plan.spec.WatermarkDeclaration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.api.config.ExecutionConfigOptions;
import org.apache.flink.table.api.config.OptimizerConfigOptions;
import org.apache.flink.table.catalog.Column.ComputedColumn;
import org.apache.flink.table.catalog.Column.MetadataColumn;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.source.LookupTableSource;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.table.connector.source.lookup.AsyncLookupFunctionProvider;
import org.apache.flink.table.expressions.DefaultSqlFactory;
import org.apache.flink.table.expressions.ResolvedExpression;
import org.apache.flink.table.legacy.connector.source.AsyncTableFunctionProvider;
import org.apache.flink.table.runtime.connector.source.LookupRuntimeProviderContext;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;

/** The tables of one logical plan. All reads of a table share a definition, so that it is read and normalized once. */
public final class Tables {
    private record Shared(
            ScanNode.Source source,
            Supplier<Relation> stored,
            SharedNode.Definition definition,
            List<Column> columns) {}

    private final PlanningContext context;
    private final Supplier<Importer> importer;
    private final Map<CatalogTable, Shared> byTable = new HashMap<>();
    private final Map<SharedNode.Definition, Shared> byDefinition = new HashMap<>();

    Tables(PlanningContext context, Supplier<Importer> importer) {
        this.context = context;
        this.importer = importer;
    }

    /**
     * The current rows of a table.
     *
     * @param stored builds the rows as the connector gives them, with their watermark
     * @param names those of their columns
     */
    public Relation read(ScanNode.Source source, Supplier<Relation> stored, List<String> names) {
        Shared known = byTable.get(source.table());
        if (known == null || !context.settings().get(OptimizerConfigOptions.TABLE_OPTIMIZER_REUSE_SOURCE_ENABLED)) {
            Relation rows = canonical(source, stored.get(), names);
            LogicalNode current = needsKey(source.changes(), context.settings())
                            || (context.settings().get(KeyedChangelogs.OPTION)
                                    && KeyedChangelogs.isOutsideKafka(source.definition()))
                    ? new UpsertNode(
                            rows.node(),
                            rows.at(map(source.definition().primaryKey(), names::indexOf)),
                            !isUpsert(source.changes()))
                    : rows.node();
            known = new Shared(source, stored, new SharedNode.Definition(current), rows.columns());
            byTable.put(source.table(), known);
            byDefinition.put(known.definition, known);
        }
        return Relation.reading(context, known.definition, known.columns);
    }

    /** An event can spell a value in many ways, and the engine compares its text. */
    private Relation canonical(ScanNode.Source source, Relation rows, List<String> names) {
        List<Assignment> values = zip(
                rows.columns(),
                names,
                (column, name) -> EventValues.canonical(source.definition(), name, column.reference())
                        .map(value -> context.assign(column.name(), value))
                        .orElse(new Assignment(column, column.reference())));
        return values.stream().allMatch(Assignment::isIdentity)
                ? rows
                : new Relation(new ProjectNode(rows.node(), values));
    }

    /** Generated columns below a watermark are computed before {@link #read} converts the stored ones, so each converts what it reads. */
    public Relation generated(CatalogTable.Definition table, Relation rows) {
        if (!(rows.node() instanceof ProjectNode project)) {
            return rows;
        }
        Map<Integer, Expression> converted = new HashMap<>();
        for (Column column : project.input().columns()) {
            EventValues.canonical(table, column.name(), column.reference())
                    .ifPresent(value -> converted.put(column.id(), value));
        }
        List<Assignment> values = zip(rows.columns(), table.columns(), (column, declared) -> {
            Expression written = project.inline(column.reference());
            Expression value =
                    declared instanceof TableColumn.Computed ? Scalars.substitute(written, converted) : written;
            return value.equals(written) ? new Assignment(column, written) : context.assign(column.name(), value);
        });
        return values.stream().allMatch(each -> rows.columns().contains(each.column()))
                ? rows
                : new Relation(new ProjectNode(project.input(), distinct(values)), map(values, Assignment::column));
    }

    private static boolean isUpsert(ChangelogMode changes) {
        return changes.contains(RowKind.UPDATE_AFTER) && !changes.contains(RowKind.UPDATE_BEFORE);
    }

    /** Whether such changes are normalized by the primary key. */
    static boolean needsKey(ChangelogMode changes, ReadableConfig settings) {
        return isUpsert(changes)
                || (!changes.containsOnly(RowKind.INSERT)
                        && settings.get(ExecutionConfigOptions.TABLE_EXEC_SOURCE_CDC_EVENTS_DUPLICATE));
    }

    /** Rows that only project or filter one table, as lookups; empty for any other rows, or if the connector has no lookups. */
    public Optional<LookupTable> asLookups(LogicalNode rows) {
        if (rows instanceof ProjectNode || rows instanceof FilterNode) {
            return asLookups(rows.inputs().get(0))
                    .map(table -> new LookupTable(rows.withInputs(List.of(table.rows())), table.lookups()));
        } else if (!(rows instanceof SharedNode)) {
            return Optional.empty();
        }
        Shared table = byDefinition.get(((SharedNode) rows).definition());
        if (table == null
                || !table.source.definition().watermarks().isEmpty()
                || !(table.source.connector() instanceof LookupTableSource connector)) {
            return Optional.empty();
        }
        Relation stored = table.stored.get();
        return Optional.of(new LookupTable(
                new ProjectNode(
                        stored.node(),
                        zip(
                                rows.columns(),
                                stored.columns(),
                                (column, source) -> new Assignment(column, source.reference()))),
                (keys, changes) -> isAsync(connector, map(keys, table.source.rowType()::getFieldIndex))
                        ? asyncLookups(changes)
                        : null));
    }

    private AsyncOptions asyncLookups(ChangelogMode changes) {
        ReadableConfig settings = context.settings();
        boolean mayReorder = settings.get(ExecutionConfigOptions.TABLE_EXEC_ASYNC_LOOKUP_OUTPUT_MODE)
                == ExecutionConfigOptions.AsyncOutputMode.ALLOW_UNORDERED;
        boolean onlyInserts = changes.containsOnly(RowKind.INSERT);
        return new AsyncOptions(
                settings.get(ExecutionConfigOptions.TABLE_EXEC_ASYNC_LOOKUP_BUFFER_CAPACITY),
                settings.get(ExecutionConfigOptions.TABLE_EXEC_ASYNC_LOOKUP_TIMEOUT)
                        .toMillis(),
                mayReorder && !onlyInserts && settings.get(ExecutionConfigOptions.TABLE_EXEC_ASYNC_LOOKUP_KEY_ORDERED),
                !(mayReorder && onlyInserts));
    }

    @SuppressWarnings("deprecation") // Connectors still return the older provider.
    private static boolean isAsync(LookupTableSource connector, List<Integer> keys) {
        int[][] paths = keys.stream().sorted().map(key -> new int[] {key}).toArray(int[][]::new);
        LookupTableSource.LookupRuntimeProvider provider =
                connector.getLookupRuntimeProvider(new LookupRuntimeProviderContext(paths, false));
        return provider instanceof AsyncLookupFunctionProvider || provider instanceof AsyncTableFunctionProvider;
    }

    void requireScans(LogicalPlan plan) {
        for (SharedNode.Definition definition : plan.readers().keySet()) {
            Shared table = byDefinition.get(definition);
            if (table != null && !(table.source.connector() instanceof ScanTableSource)) {
                throw new PlanningException(
                        PlanningException.Clause.QUERY,
                        "Table '" + table.source.table().displayName() + "' can only be looked up",
                        "Join it with FOR SYSTEM_TIME AS OF a processing time.");
            }
        }
    }

    /** The columns of a table or view; time attributes are marked. */
    public static RowType rowType(ResolvedSchema schema) {
        return new RowType(
                false,
                map(
                        schema.getColumns(),
                        column -> new RowType.RowField(
                                column.getName(), column.getDataType().getLogicalType())));
    }

    /** The table as a plan stores it. */
    public CatalogTable describe(ContextResolvedTable resolved) {
        ResolvedCatalogTable table = resolved.getResolvedTable();
        ResolvedSchema schema = table.getResolvedSchema();
        return new CatalogTable(
                resolved.isAnonymous() ? null : resolved.getIdentifier(),
                new CatalogTable.Definition(
                        columns(schema),
                        map(
                                schema.getWatermarkSpecs(),
                                each -> new WatermarkDeclaration(
                                        each.getRowtimeAttribute(),
                                        expression(each.getWatermarkExpression()),
                                        text(each.getWatermarkExpression()))),
                        schema.getPrimaryKey().map(key -> key.getColumns()).orElse(List.of()),
                        map(schema.getIndexes(), index -> new CatalogTable.Index(index.getName(), index.getColumns())),
                        table.getPartitionKeys(),
                        table.getDistribution()
                                .map(each -> new CatalogTable.Bucketing(
                                        each.getKind().name(),
                                        each.getBucketCount().orElse(null),
                                        each.getBucketKeys()))
                                .orElse(null),
                        JsonStrings.of(context.settings())
                                .addTo(
                                        resolved.getIdentifier().getObjectName(),
                                        new TreeMap<>(table.getOptions()),
                                        rowType(schema)),
                        Objects.toString(table.getComment(), "")));
    }

    public List<TableColumn> columns(ResolvedSchema schema) {
        return map(schema.getColumns(), column -> {
            LogicalType type = column.getDataType().getLogicalType();
            if (column instanceof ComputedColumn computed) {
                Expression value = expression(computed.getExpression());
                return new TableColumn.Computed(column.getName(), value.type(), value, text(computed.getExpression()));
            }
            return column instanceof MetadataColumn metadata
                    ? new TableColumn.Metadata(
                            column.getName(),
                            type,
                            metadata.getMetadataKey().orElse(column.getName()),
                            metadata.isVirtual())
                    : new TableColumn.Physical(column.getName(), type);
        });
    }

    private Expression expression(ResolvedExpression declared) {
        if (declared instanceof BoundExpression bound) {
            context.effects().include(bound.effects());
            return bound.value();
        }
        return importer.get().expression(declared);
    }

    private static String text(ResolvedExpression declared) {
        return declared.asSerializableString(DefaultSqlFactory.INSTANCE);
    }
}
