package io.millrace.optimizer.physical;

import static io.millrace.optimizer.logical.Lists.append;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.range;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.children;
import static io.millrace.optimizer.logical.Scalars.conjuncts;
import static io.millrace.optimizer.logical.Scalars.operator;
import static io.millrace.optimizer.logical.Scalars.readsOnly;

import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.Keys;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.optimizer.logical.UpsertNode;
import io.millrace.optimizer.logical.WatermarkNode;
import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.WatermarkAssigner;
import io.millrace.plan.changelog.Fallibility;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.ExpressionText;
import io.millrace.plan.expression.FilterExpressions;
import io.millrace.plan.expression.InputColumns;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.spec.Ability;
import io.millrace.plan.spec.SourceTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.config.ExecutionConfigOptions;
import org.apache.flink.table.api.config.OptimizerConfigOptions;
import org.apache.flink.table.connector.source.abilities.SupportsFilterPushDown;
import org.apache.flink.table.connector.source.abilities.SupportsLimitPushDown;
import org.apache.flink.table.connector.source.abilities.SupportsPartitionPushDown;
import org.apache.flink.table.connector.source.abilities.SupportsProjectionPushDown;
import org.apache.flink.table.connector.source.abilities.SupportsSourceWatermark;
import org.apache.flink.table.connector.source.abilities.SupportsWatermarkPushDown;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.TimestampKind;
import org.apache.flink.types.RowKind;

/** Reads tables, and gives each connector the work that it can do. */
final class Scans {
    private final Lowering lowering;

    Scans(Lowering lowering) {
        this.lowering = lowering;
    }

    /** The columns that a source produces, and the abilities that select them. */
    record Projection(List<Column> columns, List<Ability> abilities) {}

    /** The engine decodes only the columns that are read, also of a source that produces all. */
    Projection projection(ScanNode scan) {
        ScanNode.Source source = scan.source();
        RowType whole = source.rowType();
        int physical = whole.getFieldCount() - source.metadataKeys().size();
        List<Integer> produced = matching(
                range(whole.getFieldCount()),
                i -> !(source.connector() instanceof SupportsProjectionPushDown)
                        || i >= physical
                        || scan.positions().contains(i)
                        || (i == 0 && scan.positions().stream().allMatch(position -> position >= physical)));
        List<Column> columns = map(
                produced,
                i -> scan.positions().contains(i)
                        ? scan.columns().get(scan.positions().indexOf(i))
                        : lowering.context.column(whole.getFields().get(i).getName(), whole.getTypeAt(i)));
        List<Ability> abilities = new ArrayList<>();
        if (produced.size() < whole.getFieldCount()) {
            List<Integer> fields = matching(produced, i -> i < physical);
            abilities.add(new Ability.ProjectPushDown(
                    map(fields, field -> List.of(field)), Drafts.rowType(columns.subList(0, fields.size()))));
        }
        if (!source.metadataKeys().isEmpty()) {
            abilities.add(new Ability.ReadingMetadata(source.metadataKeys(), Drafts.rowType(columns)));
        }
        return new Projection(columns, abilities);
    }

    /** The source may use the condition and the limit to read less. The caller still applies them. */
    RowStream scan(ScanNode scan, Expression condition, long limit) {
        ScanNode.Source source = scan.source();
        Projection projection = projection(scan);
        List<Ability> abilities = new ArrayList<>(projection.abilities);
        boolean isInsertOnly = source.changes().containsOnly(RowKind.INSERT);
        List<Expression> accepted = isInsertOnly ? acceptedFilters(scan, condition) : List.of();
        if (!accepted.isEmpty()) {
            abilities.add(0, new Ability.FilterPushDown(accepted));
        }
        if (isInsertOnly && limit < Long.MAX_VALUE && source.connector() instanceof SupportsLimitPushDown) {
            abilities.add(new Ability.LimitPushDown(limit));
        }
        return read(scan, projection.columns, abilities);
    }

    /** The conjuncts that the connector takes, over the columns of the table. The keys of partitions that it lists are not in its rows. */
    private static List<Expression> acceptedFilters(ScanNode scan, Expression condition) {
        ScanNode.Source source = scan.source();
        List<String> names = source.rowType().getFieldNames();
        List<String> listed = source.connector() instanceof SupportsPartitionPushDown
                ? source.definition().partitionKeys()
                : List.of();
        Set<Integer> stored = Set.copyOf(
                matching(range(names.size() - source.metadataKeys().size()), i -> !listed.contains(names.get(i))));
        List<Expression> offered = conjuncts(condition).stream()
                .filter(Scans::isSimple)
                .map(test ->
                        InputColumns.moved(test, id -> scan.positions().get(RowStream.position(scan.columns(), id))))
                .filter(test -> readsOnly(test, stored))
                .toList();
        return offered.isEmpty() || !(source.connector() instanceof SupportsFilterPushDown)
                ? List.of()
                : new FilterExpressions(source.rowType()).offer(offered, (SupportsFilterPushDown)
                        source.connector().copy());
    }

    /** Whether it only compares columns with constants. */
    private static boolean isSimple(Expression test) {
        return switch (operator(test)) {
            case "AND", "OR", "NOT" -> children(test).stream().allMatch(Scans::isSimple);
            case "=", "<>", "<", "<=", ">", ">=", "IS NULL", "IS NOT NULL", "LIKE" ->
                !Fallibility.canFail(test)
                        && children(test).stream()
                                .allMatch(operand -> operand instanceof InputReference || operand instanceof Literal);
            default -> false;
        };
    }

    private RowStream read(ScanNode scan, List<Column> columns, List<Ability> abilities) {
        ScanNode.Source source = scan.source();
        RowStream all = lowering.drafts
                .create("stream-exec-table-source-scan", columns)
                .emitting(source.changes())
                .reusable(lowering.context.settings().get(OptimizerConfigOptions.TABLE_OPTIMIZER_REUSE_SOURCE_ENABLED))
                .describe("table", source.table().displayName())
                .describe("fields", Drafts.names(columns))
                .build(
                        StreamTraits.declared(source.changes(), Keys.of(scan)),
                        header -> new TableSourceScan(header, new SourceTable(source.table(), abilities)));
        return lowering.calcs.select(all, scan.columns(), scan.columns());
    }

    RowStream watermark(WatermarkNode node) {
        ProjectNode project = node.input() instanceof ProjectNode given
                ? given
                : new ProjectNode(
                        node.input(), Assignment.identities(node.input().columns()));
        Expression time = project.inline(node.time().reference());
        boolean isOfSource = operator(node.watermark()).equals("SOURCE_WATERMARK");
        if (project.input() instanceof ScanNode scan
                && !lowering.context.effects().isVolatile(time)
                && (isOfSource
                        ? scan.source().connector() instanceof SupportsSourceWatermark
                        : scan.source().connector() instanceof SupportsWatermarkPushDown)) {
            Projection projection = projection(scan);
            List<Column> columns = time instanceof InputReference reference
                    ? withEventTime(projection.columns, reference.index())
                    : projection.columns;
            Ability ability = isOfSource
                    ? new Ability.SourceWatermark(true, Drafts.rowType(columns))
                    : pushedWatermark(
                            scan.source(),
                            TimeAttributes.bind(project.inline(node.watermark()), projection.columns),
                            TimeAttributes.bind(time, projection.columns),
                            columns);
            RowStream rows = lowering.calcs.project(
                    read(scan, columns, append(projection.abilities, ability)), project.assignments());
            List<Column> marked = withEventTime(rows.columns(), node.time().id());
            return lowering.calcs.calc(
                    rows,
                    marked,
                    map(marked, column -> TimeAttributes.bind(column.reference(), rows.columns())),
                    TRUE,
                    rows.traits());
        }
        RowStream input = lowering.lower(node.input(), Goal.PLAIN);
        Expression watermark = TimeAttributes.bind(node.watermark(), input.columns());
        return lowering.drafts
                .create(
                        "stream-exec-watermark-assigner",
                        withEventTime(input.columns(), node.time().id()))
                .passing(input)
                .describe("rowtime", node.time().name())
                .describe("watermark", ExpressionText.of(watermark, Drafts.names(input.columns())))
                .build(input.traits(), header -> new WatermarkAssigner(header, watermark, input.position(node.time())));
    }

    private static List<Column> withEventTime(List<Column> columns, int id) {
        return map(columns, column -> {
            boolean isTime = column.id() == id;
            return isTime || TimeAttributes.kind(column.type()) == TimestampKind.ROWTIME
                    ? column.withType(
                            TimeAttributes.as(isTime ? TimestampKind.ROWTIME : TimestampKind.REGULAR, column.type()))
                    : column;
        });
    }

    private Ability pushedWatermark(
            ScanNode.Source source, Expression watermark, Expression time, List<Column> columns) {
        Configuration options = Configuration.fromMap(source.definition().options());
        long idleMillis = lowering.context
                .settings()
                .get(ExecutionConfigOptions.TABLE_EXEC_SOURCE_IDLE_TIMEOUT)
                .toMillis();
        Ability.WatermarkParameters parameters = new Ability.WatermarkParameters(
                options.get(FactoryUtil.WATERMARK_EMIT_STRATEGY).name(),
                options.get(FactoryUtil.WATERMARK_ALIGNMENT_GROUP),
                options.get(FactoryUtil.WATERMARK_ALIGNMENT_MAX_DRIFT, Duration.ZERO),
                options.get(FactoryUtil.WATERMARK_ALIGNMENT_UPDATE_INTERVAL),
                options.getOptional(FactoryUtil.SOURCE_IDLE_TIMEOUT)
                        .map(Duration::toMillis)
                        .orElse(-1L));
        return new Ability.WatermarkPushDown(
                watermark, time, idleMillis > 0 ? idleMillis : -1, parameters, Drafts.rowType(columns));
    }

    RowStream normalize(UpsertNode node, Expression filter) {
        return normalize(lowering.lower(node.input(), Goal.PLAIN), node.key(), filter, !node.hasRepeats());
    }

    /**
     * Keeps the last row of each key that passes a filter, to retract it.
     *
     * @param isOptional whether it can be left out for readers that take the changes as they are
     */
    RowStream normalize(RowStream input, List<Column> key, Expression filter, boolean isOptional) {
        Expression condition = Calcs.condition(filter, input.columns());
        Encoding needlessUpTo = isOptional && condition == null ? input.traits().cheapest() : null;
        return lowering.drafts
                .create("stream-exec-changelog-normalize", input.columns())
                .readingByKey(input, key, Encoding.KEYED_DELETES)
                .needlessUpTo(needlessUpTo)
                .state("changelogNormalizeState", null)
                .describe("key", Drafts.names(key))
                .describeCondition(condition, input.columns())
                .build(
                        StreamTraits.of(
                                true,
                                true,
                                Objects.requireNonNullElse(needlessUpTo, Encoding.UPSERTS),
                                Keys.single(key)),
                        (header, updateBefore) ->
                                new ChangelogNormalize(header, input.positions(key), updateBefore, condition));
    }
}
