package io.millrace.upgrade.plans;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.Deduplicate;
import io.millrace.plan.DropUpdateBefore;
import io.millrace.plan.Exchange;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.LocalGroupAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Rank;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.TemporalJoin;
import io.millrace.plan.Union;
import io.millrace.plan.changelog.Changes;
import io.millrace.plan.changelog.ChangesOfNodes;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.spec.Distribution;
import io.millrace.plan.spec.Input;
import io.millrace.plan.spec.RankStrategy;
import io.millrace.plan.spec.SortField;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** The nodes of a plan while they are put right, and what may be asked of those before a node. */
final class PlanEditor {
    private final Plan original;
    private final Function<TableSourceScan, Set<RowKind>> sources;
    private final Map<String, String> settings;
    /** In topological order. */
    private final List<Integer> order = new ArrayList<>();

    private final Map<Integer, PlanNode> nodes = new HashMap<>();
    private ChangesOfNodes changes;
    private boolean isChanged;

    PlanEditor(Plan original, Function<TableSourceScan, Set<RowKind>> sources, Map<String, String> settings) {
        this.original = original;
        this.sources = sources;
        this.settings = settings;
        this.changes = new ChangesOfNodes(sources, settings);
        for (PlanNode node : original.nodes()) {
            order.add(node.id());
            nodes.put(node.id(), node);
        }
    }

    /** Goes through the plan from its sources on, once more. */
    void begin() {
        isChanged = false;
        changes = new ChangesOfNodes(sources, settings);
    }

    /** Whether any node is another than when the walk began. */
    boolean isChanged() {
        return isChanged;
    }

    /** What the nodes seen on this walk put out. */
    ChangesOfNodes changes() {
        return changes;
    }

    List<PlanNode> nodes() {
        return order.stream().map(this::node).toList();
    }

    PlanNode node(int id) {
        return Objects.requireNonNull(nodes.get(id), "node");
    }

    void set(PlanNode node) {
        isChanged |= !node.equals(nodes.put(node.id(), node));
    }

    boolean isOn(PlanNode node, String option) {
        return changes.isOn(node, option);
    }

    Plan toPlan() {
        List<PlanNode> sound = nodes();
        return sound.equals(original.nodes()) ? original : new Plan(original.flinkVersion(), sound);
    }

    private int source(PlanNode node, int input) {
        return node.inputs().get(input).sourceId();
    }

    /** Has the rows that updates replace put out by whoever does without them before an input of a node. */
    void requireUpdateBefore(PlanNode node, int input) {
        requireUpdateBefore(source(node, input));
    }

    void requireUpdateBefore(int id) {
        PlanNode node = node(id);
        if (changes.of(id).updateBefore()) {
            return;
        }
        if (node instanceof ChangelogNormalize normalize) {
            set(new ChangelogNormalize(normalize.header(), normalize.uniqueKeys(), true, normalize.filterCondition()));
        } else if (node instanceof GroupAggregate aggregate) {
            set(new GroupAggregate(
                    aggregate.header(),
                    aggregate.grouping(),
                    aggregate.aggregateCalls(),
                    aggregate.needRetractions(),
                    true,
                    aggregate.needRetraction()));
        } else if (node instanceof GlobalGroupAggregate aggregate) {
            set(new GlobalGroupAggregate(
                    aggregate.header(),
                    aggregate.grouping(),
                    aggregate.aggregateCalls(),
                    aggregate.needRetractions(),
                    aggregate.localInputType(),
                    true,
                    aggregate.needRetraction(),
                    aggregate.indexOfCountStar()));
        } else if (node instanceof Rank rank) {
            set(LegacyPlans.rank(rank, rank.strategy(), true));
        } else if (node instanceof Deduplicate deduplicate) {
            set(new Deduplicate(
                    deduplicate.header(),
                    deduplicate.uniqueKeys(),
                    deduplicate.isRowtime(),
                    deduplicate.keepLastRow(),
                    true,
                    deduplicate.outputInsertOnly()));
        } else if (node instanceof DropUpdateBefore) {
            set(new Union(node.header()));
        } else if (node instanceof TableSourceScan scan) {
            normalize(scan);
        } else {
            int inputs = node instanceof TemporalJoin ? 1 : node.inputs().size();
            for (int input = 0; input < inputs; input++) {
                requireUpdateBefore(node, input);
            }
        }
    }

    /** Keeps the rows of a table that gives new ones alone. What stands behind the scan reads from there, by the scan's number. */
    private void normalize(TableSourceScan scan) {
        CatalogTable.Definition table = scan.source().table().definition();
        List<Integer> keys = table == null
                ? List.of()
                : table.primaryKey().stream()
                        .map(scan.outputType().getFieldNames()::indexOf)
                        .toList();
        if (keys.isEmpty() || keys.contains(-1)) {
            return;
        }
        int free = Collections.max(order) + 1;
        TableSourceScan moved =
                new TableSourceScan(scan.header().as(free, scan.outputType(), scan.inputs()), scan.source());
        Input spread = new Input(free, new Distribution.Hash(keys));
        Exchange exchange = new Exchange(scan.header().as(free + 1, scan.outputType(), List.of(spread)));
        Input kept = new Input(free + 1, new Distribution.Unknown());
        order.addAll(order.indexOf(scan.id()), List.of(free, free + 1));
        set(moved);
        set(exchange);
        set(new ChangelogNormalize(scan.header().as(scan.id(), scan.outputType(), List.of(kept)), keys, true, null));
    }

    /** Sees to it that an input of a node only inserts, which is all that the node takes. */
    void requireInsertOnly(PlanNode node, int input) {
        if (!awaitTime(source(node, input))) {
            throw new MillraceException(
                    ErrorCode.SQL,
                    "the query reads rows that can be updated, where only append-only input is supported: "
                            + node.description(),
                    "Begin the ORDER BY of the ROW_NUMBER before it with the event time, ascending.",
                    null);
        }
    }

    /** Has best rows put out once, when time has come to them. Returns whether all of them are in order of event time. */
    boolean awaitTime(int id) {
        PlanNode node = node(id);
        if (changes.of(id).isInsertOnly()) {
            return true;
        }
        if (node instanceof Rank rank) {
            boolean canWait = rank.strategy() instanceof RankStrategy.AppendFast
                    && rank.isTop1()
                    && !rank.orderBy().isEmpty()
                    && isEventTime(rank, rank.orderBy().get(0));
            if (canWait) {
                set(LegacyPlans.rank(rank, new RankStrategy.AwaitTime(), false));
            }
            return canWait;
        }
        boolean canWait = !node.inputs().isEmpty() && ChangesOfNodes.handsOn(node);
        for (int input = 0; canWait && input < node.inputs().size(); input++) {
            canWait = awaitTime(source(node, input));
        }
        return canWait;
    }

    private boolean isEventTime(Rank rank, SortField field) {
        RowType input = node(source(rank, 0)).outputType();
        return field.isAscending() && LogicalTypeChecks.isRowtimeAttribute(input.getTypeAt(field.index()));
    }

    /** Whether an aggregate takes back whatever its input does. */
    static boolean isReadyFor(Changes input, boolean needRetraction, List<Boolean> needRetractions) {
        return input.isInsertOnly() || (needRetraction && (!input.deletes() || !needRetractions.contains(false)));
    }

    boolean isReadyFor(GlobalGroupAggregate global) {
        LocalGroupAggregate local = local(global);
        return local == null
                || (isReadyFor(changes.input(local, 0), global.needRetraction(), global.needRetractions())
                        && RisingRows.holds(
                                this, local, local.grouping(), local.aggregateCalls(), local.needRetractions()));
    }

    private @Nullable LocalGroupAggregate local(GlobalGroupAggregate global) {
        PlanNode before = node(source(global, 0));
        return before instanceof Exchange && node(source(before, 0)) instanceof LocalGroupAggregate local
                ? local
                : null;
    }

    /**
     * The same aggregate in one phase: what local accumulators are made of depends on whether rows are taken back, and the
     * types of the plan are those of accumulators that do not.
     */
    GroupAggregate inOnePhase(GlobalGroupAggregate global) {
        LocalGroupAggregate local = Objects.requireNonNull(local(global));
        PlanNode exchange = node(source(global, 0));
        RowType rows = node(source(local, 0)).outputType();
        requireUpdateBefore(local, 0);
        set(new Union(local.header().as(local.id(), rows, local.inputs())));
        Distribution spread =
                local.grouping().isEmpty() ? new Distribution.Singleton() : new Distribution.Hash(local.grouping());
        set(new Exchange(exchange.header().as(exchange.id(), rows, List.of(new Input(local.id(), spread)))));
        return new GroupAggregate(
                global.header(),
                local.grouping(),
                global.aggregateCalls(),
                Collections.nCopies(global.aggregateCalls().size(), true),
                global.generateUpdateBefore(),
                true);
    }
}
