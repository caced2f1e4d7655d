package io.millrace.optimizer.physical;

import static io.millrace.optimizer.logical.Lists.append;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.range;
import static io.millrace.optimizer.logical.Scalars.TRUE;

import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.Keys;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.OrdinalsNode;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.optimizer.logical.SortKey;
import io.millrace.optimizer.logical.TopNNode;
import io.millrace.plan.Deduplicate;
import io.millrace.plan.NodeHeader;
import io.millrace.plan.Rank;
import io.millrace.plan.RowOrdinals;
import io.millrace.plan.WindowDeduplicate;
import io.millrace.plan.WindowRank;
import io.millrace.plan.spec.RankRange;
import io.millrace.plan.spec.RankStrategy;
import io.millrace.plan.spec.RankType;
import io.millrace.plan.spec.SortField;
import io.millrace.plan.spec.WindowingStrategy;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.flink.table.api.config.ExecutionConfigOptions;
import org.apache.flink.table.api.config.TableConfigOptions;
import org.apache.flink.table.types.logical.TimestampKind;

/** Chooses the operator for a top-N by what its input lets it forget. */
final class Ranks {
    private final Lowering lowering;

    Ranks(Lowering lowering) {
        this.lowering = lowering;
    }

    RowStream top(TopNNode node, Goal goal) {
        RowStream events = lowering.lower(node.input(), Goal.APPEND_ONLY);
        Optional<WindowingStrategy.WindowAttached> window =
                events.windowIn(node.partition()).filter(WindowingStrategy::isRowtime);
        if (window.isPresent() && events.traits().isInsertOnly()) {
            return inWindows(node, events, window.get());
        }
        boolean isLimit = node.partition().isEmpty() && node.order().isEmpty() && node.number() == null;
        boolean isByArrival =
                !node.order().isEmpty() && events.timeKind(node.order().get(0).column()) == TimestampKind.PROCTIME;
        Goal below = isByArrival ? Goal.PLAIN : goal.belowState();
        RowStream input = isLimit ? limited(node.input(), node.last(), below) : lowering.lower(node.input(), below);
        return isDeduplication(node, input) ? deduplicate(node, input, goal) : rank(node, input, isLimit, goal);
    }

    private RowStream limited(LogicalNode node, long limit, Goal goal) {
        if (node instanceof ProjectNode project) {
            return lowering.calcs.project(limited(project.input(), limit, goal), project.assignments());
        }
        return node instanceof ScanNode scan ? new Scans(lowering).scan(scan, TRUE, limit) : lowering.lower(node, goal);
    }

    private static boolean isDeduplication(TopNNode node, RowStream input) {
        return node.last() == 1
                && node.number() == null
                && node.order().size() == 1
                && input.isTime(node.order().get(0).column())
                && input.traits().isInsertOnly();
    }

    private Drafts.Builder create(String type, TopNNode node, RowStream input) {
        return create(type, node, node.partition(), input);
    }

    private Drafts.Builder create(String type, TopNNode node, List<Column> partition, RowStream input) {
        Column number = node.number();
        return lowering.drafts
                .create(type, number == null ? input.columns() : append(input.columns(), number))
                .describe("partitionBy", Drafts.names(partition))
                .describe("orderBy", OrderedOperators.describe(node.order()))
                .describe("rows", node.first() + " to " + node.last());
    }

    private RowStream inWindows(TopNNode node, RowStream input, WindowingStrategy window) {
        List<Column> keys =
                matching(node.partition(), key -> !input.traits().windows().containsKey(key.id()));
        StreamTraits traits =
                input.traits().withKeys(Keys.ranks(node).plus(input.traits().upsertKeys()));
        List<SortField> order = input.order(node.order());
        boolean isDeduplication = isDeduplication(node, input)
                && input.timeKind(node.order().get(0).column()) == TimestampKind.ROWTIME;
        return create(isDeduplication ? "stream-exec-window-deduplicate" : "stream-exec-window-rank", node, keys, input)
                .describe("window", TimeWindows.describe(window.window()))
                .readingByKey(input, keys)
                .keeping(TableConfigOptions.LOCAL_TIME_ZONE)
                .build(
                        traits,
                        header -> isDeduplication
                                ? new WindowDeduplicate(
                                        header,
                                        input.positions(keys),
                                        order.get(0).index(),
                                        !order.get(0).isAscending(),
                                        window)
                                : new WindowRank(
                                        header,
                                        RankType.ROW_NUMBER,
                                        input.positions(keys),
                                        order,
                                        new RankRange.Constant(node.first(), node.last()),
                                        node.number() != null,
                                        window));
    }

    private RowStream deduplicate(TopNNode node, RowStream given, Goal goal) {
        SortKey time = node.order().get(0);
        boolean isRowtime = given.timeKind(time.column()) == TimestampKind.ROWTIME;
        // The operator finds its time by the type of the column.
        RowStream input = lowering.calcs.ordinary(
                given,
                column ->
                        isRowtime && !column.equals(time.column()) && given.timeKind(column) == TimestampKind.ROWTIME);
        boolean keepsLast = !time.isAscending();
        if (goal == Goal.VERSIONS && isRowtime && keepsLast) {
            return input.with(StreamTraits.INSERTS.withKeys(Keys.ranks(node)));
        }
        boolean updates = keepsLast
                || (goal != Goal.APPEND_ONLY
                        && lowering.context.settings().get(ExecutionConfigOptions.TABLE_EXEC_MINIBATCH_ENABLED));
        return create("stream-exec-deduplicate", node, input)
                .readingByKey(input, node.partition())
                .state("deduplicateState", null)
                .keeping(
                        ExecutionConfigOptions.TABLE_EXEC_DEDUPLICATE_INSERT_UPDATE_AFTER_SENSITIVE_ENABLED,
                        ExecutionConfigOptions.TABLE_EXEC_DEDUPLICATE_MINIBATCH_COMPACT_CHANGES_ENABLED)
                .build(
                        StreamTraits.of(updates, false, Encoding.UPSERTS, Keys.ranks(node)),
                        (header, updateBefore) -> new Deduplicate(
                                header,
                                input.positions(node.partition()),
                                isRowtime,
                                keepsLast,
                                updates && updateBefore,
                                !updates));
    }

    private RowStream rank(TopNNode node, RowStream input, boolean isLimit, Goal goal) {
        RankStrategy strategy = strategy(node, input, goal);
        boolean isPlain = node.partition().isEmpty() && node.number() == null;
        Rank.Kind kind = isLimit ? Rank.Kind.LIMIT : isPlain ? Rank.Kind.SORT_LIMIT : Rank.Kind.RANK;
        boolean onlyInserts = input.traits().isInsertOnly() && (isLimit || strategy instanceof RankStrategy.AwaitTime);
        BiFunction<NodeHeader, Boolean, Rank> factory = (header, updateBefore) -> new Rank(
                header,
                kind,
                RankType.ROW_NUMBER,
                input.positions(node.partition()),
                input.order(node.order()),
                new RankRange.Constant(node.first(), node.last()),
                strategy,
                node.number() != null,
                updateBefore && !onlyInserts);
        // An update by rank replaces a row by a different one, so the input's keys identify rows only if it deletes and
        // inserts instead.
        boolean replacesRows = !onlyInserts
                && factory.apply(input.operator().prototype.header(), true).updatesByRank();
        Keys all = Keys.ranks(node).plus(input.traits().upsertKeys().containing(Column.ids(node.partition())));
        boolean deletesFirst = replacesRows && lowering.keepsKeysOfRankedRows && !all.equals(Keys.ranks(node));
        boolean deletes = !onlyInserts && (node.last() > 1 || !input.traits().isInsertOnly());
        StreamTraits traits = StreamTraits.of(
                !onlyInserts, deletes, Encoding.UPSERTS, replacesRows && !deletesFirst ? Keys.ranks(node) : all);
        return create("stream-exec-" + kind.name().toLowerCase(Locale.ROOT).replace('_', '-'), node, input)
                .describe("strategy", strategy.getClass().getSimpleName())
                .readingByKey(
                        input,
                        node.partition(),
                        strategy instanceof RankStrategy.UpdateFast ? Encoding.UPSERTS : Encoding.RETRACTIONS)
                .state("rankState", null)
                .build(traits, (header, updateBefore) -> {
                    Rank rank = factory.apply(header, updateBefore);
                    return deletesFirst ? rank.withDeletesFirst() : rank;
                });
    }

    private static RankStrategy strategy(TopNNode node, RowStream input, Goal goal) {
        StreamTraits traits = input.traits();
        if (traits.isInsertOnly()) {
            boolean canWait = node.last() == 1
                    && node.number() == null
                    && !node.order().isEmpty()
                    && node.order().get(0).isAscending()
                    && input.timeKind(node.order().get(0).column()) == TimestampKind.ROWTIME;
            return canWait && goal == Goal.APPEND_ONLY ? new RankStrategy.AwaitTime() : new RankStrategy.AppendFast();
        }
        // The operator for a top-1 keeps a row until a better one comes, so it would miss an update of another column.
        boolean onlyImproves = node.last() > 1
                && !node.order().isEmpty()
                && node.order().stream().allMatch(key -> neverFalls(key, input));
        return traits.upsertKeys()
                .containing(Column.ids(node.partition()))
                .shortest()
                .filter(key -> onlyImproves && !key.isEmpty())
                .<RankStrategy>map(key -> new RankStrategy.UpdateFast(input.keyPositions(key)))
                .orElseGet(RankStrategy.Retract::new);
    }

    private static boolean neverFalls(SortKey key, RowStream input) {
        StreamTraits.Trend trend = input.traits().trends().get(key.column().id());
        return trend == StreamTraits.Trend.CONSTANT
                || (trend == (key.isAscending() ? StreamTraits.Trend.FALLING : StreamTraits.Trend.RISING)
                        && (key.nullIsLast()
                                || !input.column(key.column().id()).type().isNullable()));
    }

    RowStream ordinals(OrdinalsNode node, Goal goal) {
        RowStream input = lowering.calcs.ordinary(
                lowering.calcs.select(lowering.lower(node.input(), goal), node.operands(), node.operands()),
                column -> true);
        List<Column> columns = append(input.columns(), node.ordinal());
        return lowering.drafts
                .create("stream-exec-process-table-function", columns)
                .readingByKey(input, input.columns())
                .describe("select", Drafts.names(columns))
                .build(
                        StreamTraits.of(false, true, Encoding.UPSERTS, Keys.single(columns)),
                        header -> new RowOrdinals(header, range(input.columns().size())));
    }
}
