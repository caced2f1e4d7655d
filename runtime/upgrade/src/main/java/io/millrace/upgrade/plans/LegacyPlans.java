package io.millrace.upgrade.plans;

import io.millrace.plan.Deduplicate;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.LookupJoin;
import io.millrace.plan.MultiJoin;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Rank;
import io.millrace.plan.Recursion;
import io.millrace.plan.RowOrdinals;
import io.millrace.plan.Sink;
import io.millrace.plan.SinkMarker;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.TemporalFilter;
import io.millrace.plan.TemporalJoin;
import io.millrace.plan.changelog.Changes;
import io.millrace.plan.changelog.KeyedChangelogs;
import io.millrace.plan.changelog.RetainedResults;
import io.millrace.plan.spec.JoinType;
import io.millrace.plan.spec.RankRange;
import io.millrace.plan.spec.RankStrategy;
import io.millrace.plan.spec.RankType;
import io.millrace.plan.spec.SortField;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.apache.flink.types.RowKind;

/**
 * Corrects the rows of a plan, and makes every node ready for the changes that really come in. Flink's planner says of some nodes that they only
 * insert, or never delete, though they do; whoever is behind them then counts rows that are gone. So the changes are worked
 * out anew from the sources on, and nodes that were told otherwise are told right. A plan without such a node stays as it is.
 */
final class LegacyPlans {
    /**
     * Whether Flink's decorrelation may have made joins of the plan that {@link AnswersForNull} corrects. Only stored plans of earlier releases need
     * that. A join that a user wrote can have the same shape, so later planners set this to false wherever it made a difference.
     */
    static final ConfigOption<Boolean> DECORRELATED_BY_FLINK = ConfigOptions.key(
                    "millrace.internal.decorrelated-by-flink")
            .booleanType()
            .defaultValue(true);

    private final PlanEditor plan;

    private final Predicate<Sink> takesUpdates;

    private LegacyPlans(PlanEditor plan, Predicate<Sink> takesUpdates) {
        this.plan = plan;
        this.takesUpdates = takesUpdates;

        do {
            plan.begin();
            for (PlanNode node : plan.nodes()) {
                plan.set(sound(plan.node(node.id())));
                plan.changes().add(plan.node(node.id()));
            }
        } while (plan.isChanged());
    }

    /**
     * Puts a plan right.
     *
     * @param sources the kinds of rows that a table gives
     * @param takesUpdates whether a table takes more than inserts; asked only where the planner did not see that it has to
     * @param settings those of the script
     */
    static Plan corrected(
            Plan plan,
            Function<TableSourceScan, Set<RowKind>> sources,
            Predicate<Sink> takesUpdates,
            Map<String, String> settings) {
        Plan sound = soundRows(plan, !"false".equals(settings.get(DECORRELATED_BY_FLINK.key())));
        sound = KeyedChangelogs.isOn(settings) ? KeyedChangelogs.normalized(sound) : sound;
        return new LegacyPlans(new PlanEditor(sound, sources, settings), takesUpdates).plan.toPlan();
    }

    private static Plan expanded(Plan plan) {
        return RanksOfAll.writtenOut(VersionedViews.leaveOut(TemporalFilters.inserted(plan)));
    }

    /** The plan with nodes that give the right rows. */
    private static Plan soundRows(Plan plan, boolean isDecorrelatedByFlink) {
        Plan sound = expanded(plan);
        sound = InOverNothing.isFalse(isDecorrelatedByFlink ? AnswersForNull.kept(sound) : sound);
        return RecursionCalls.asNodes(RankUpsertKeys.honored(ScalarSubqueries.leftToWhoAsks(GrandTotals.aside(sound))));
    }

    private Changes input(PlanNode node, int input) {
        return plan.changes().input(node, input);
    }

    private boolean retainsResults(PlanNode node) {
        return RetainedResults.isExternalCall(node)
                && plan.isOn(node, RetainedResults.OPTION.key())
                && RetainedResults.areNeeded(plan.toPlan(), node, input(node, 0));
    }

    private PlanNode sound(PlanNode node) {
        if (retainsResults(node)) {
            plan.requireUpdateBefore(node, 0);
            return node instanceof LookupJoin join ? join.withoutUpsertMaterialize() : node;
        } else if (node instanceof Rank rank) {
            return sound(rank);
        } else if (node instanceof GroupAggregate aggregate) {
            return sound(aggregate);
        } else if (node instanceof GlobalGroupAggregate aggregate) {
            return plan.isReadyFor(aggregate) ? aggregate : plan.inOnePhase(aggregate);
        } else if (node instanceof Sink sink) {
            return sound(sink);
        }
        for (int input = 0; input < node.inputs().size(); input++) {
            if (needsUpdateBefore(node, input)) {
                plan.requireUpdateBefore(node, input);
            }
        }
        for (int input = 0; input < node.inputs().size(); input++) {
            if (!input(node, input).isInsertOnly() && InsertOnlyInputs.has(node, input)) {
                if (node instanceof Deduplicate deduplicate && deduplicate.isRowtime()) {
                    plan.requireUpdateBefore(node, 0);
                    return rank(deduplicate);
                }
                if (node instanceof OverAggregate over
                        && !plan.awaitTime(over.inputs().get(0).sourceId())) {
                    plan.requireUpdateBefore(node, 0);
                    return over.overChangingRows();
                }
                plan.requireInsertOnly(node, input);
            }
        }
        return node;
    }

    /** Whether a node without state of its own for it has to see rows go that an update replaces. */
    private static boolean needsUpdateBefore(PlanNode node, int input) {
        if (node instanceof TemporalJoin join) {
            return input == 0
                    && (join.join().joinType() == JoinType.INNER || join.join().nonEquiCondition() != null);
        }
        return node instanceof MultiJoin
                || node instanceof RowOrdinals
                || node instanceof Recursion
                || node instanceof TemporalFilter
                || (node instanceof OverAggregate over && !over.followsTime());
    }

    /**
     * A best row may be replaced by a better one; Flink takes it for the first to come unless it is in descending order of one
     * column. A rank whose input takes rows back has to keep those that fall out.
     */
    private Rank sound(Rank rank) {
        Changes input = input(rank, 0);
        boolean updateBefore = rank.generateUpdateBefore() || countsAsInsertOnly(rank);
        if (input.isInsertOnly()
                || rank.strategy() instanceof RankStrategy.Retract
                || (rank.strategy() instanceof RankStrategy.UpdateFast claim
                        && !input.deletes()
                        && (!plan.isOn(rank, RisingRows.OPTION.key()) || RisingRows.holds(plan, rank, claim)))) {
            return rank(rank, rank.strategy(), updateBefore);
        }
        plan.requireUpdateBefore(rank, 0);
        return rank(rank, new RankStrategy.Retract(), updateBefore);
    }

    private boolean countsAsInsertOnly(Rank rank) {
        boolean isLast = rank.orderBy().size() == 1 && !rank.orderBy().get(0).isAscending();
        return rank.kind() == Rank.Kind.RANK
                && rank.strategy() instanceof RankStrategy.AppendFast
                && rank.isTop1()
                && !rank.outputRowNumber()
                && !isLast
                && !plan.isOn(rank, "table.exec.mini-batch.enabled");
    }

    static Rank rank(Rank rank, RankStrategy strategy, boolean updateBefore) {
        return new Rank(
                rank.header(),
                rank.kind(),
                rank.rankType(),
                rank.partition(),
                rank.orderBy(),
                rank.range(),
                strategy,
                rank.outputRowNumber(),
                updateBefore,
                rank.deletesFirst());
    }

    /** The first or last row by event time, of rows that may be taken back. */
    private Rank rank(Deduplicate node) {
        int time = IntStream.range(0, node.outputType().getFieldCount())
                .filter(column ->
                        LogicalTypeChecks.isRowtimeAttribute(node.outputType().getTypeAt(column)))
                .findFirst()
                .orElseThrow();
        return new Rank(
                node.header(),
                Rank.Kind.RANK,
                RankType.ROW_NUMBER,
                node.uniqueKeys(),
                List.of(new SortField(time, !node.keepLastRow(), node.keepLastRow())),
                new RankRange.Constant(1, 1),
                new RankStrategy.Retract(),
                false,
                true);
    }

    /** Columns of a key count as never changing for Flink, so that {@code MIN} and {@code MAX} of them take nothing back. */
    private GroupAggregate sound(GroupAggregate node) {
        Changes input = input(node, 0);
        if (PlanEditor.isReadyFor(input, node.needRetraction(), node.needRetractions())
                && RisingRows.holds(plan, node, node.grouping(), node.aggregateCalls(), node.needRetractions())) {
            return node;
        }
        plan.requireUpdateBefore(node, 0);
        return new GroupAggregate(
                node.header(),
                node.grouping(),
                node.aggregateCalls(),
                Collections.nCopies(node.aggregateCalls().size(), true),
                node.generateUpdateBefore(),
                true);
    }

    private Sink sound(Sink node) {
        Changes input = input(node, 0);
        Set<RowKind> expected = node.inputChangelogMode().getContainedKinds();
        boolean isInsertOnly = !expected.contains(RowKind.UPDATE_AFTER) && !expected.contains(RowKind.DELETE);
        if (SinkMarker.NEEDS_RETRACTIONS.isOn(node) && node.requireUpsertMaterialize()) {
            plan.requireUpdateBefore(node, 0);
        }
        if (input.isInsertOnly() || !isInsertOnly) {
            return node;
        }
        Sink changed = node.withInputChangelogMode(ChangelogMode.all());
        if (!takesUpdates.test(changed) && plan.awaitTime(node.inputs().get(0).sourceId())) {
            return node;
        }
        plan.requireUpdateBefore(node, 0);
        return changed;
    }
}
