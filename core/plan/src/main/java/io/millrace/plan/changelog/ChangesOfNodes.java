package io.millrace.plan.changelog;

import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.ClockColumns;
import io.millrace.plan.Deduplicate;
import io.millrace.plan.DropUpdateBefore;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GlobalWindowAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.GroupWindowAggregate;
import io.millrace.plan.IntervalJoin;
import io.millrace.plan.Join;
import io.millrace.plan.Match;
import io.millrace.plan.MultiJoin;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.PlanNode;
import io.millrace.plan.ProcessTableFunction;
import io.millrace.plan.Rank;
import io.millrace.plan.Recursion;
import io.millrace.plan.RowOrdinals;
import io.millrace.plan.Sort;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.TemporalFilter;
import io.millrace.plan.TemporalJoin;
import io.millrace.plan.TemporalSort;
import io.millrace.plan.WindowAggregate;
import io.millrace.plan.WindowDeduplicate;
import io.millrace.plan.WindowJoin;
import io.millrace.plan.WindowRank;
import io.millrace.plan.WorkingTable;
import io.millrace.plan.spec.JoinType;
import io.millrace.plan.spec.RankStrategy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.apache.flink.types.RowKind;

/** What the operators of a plan put out, each by what comes in: from the sources on, without asking the planner's opinion. */
public final class ChangesOfNodes {
    private static final List<String> FIRES_AGAIN =
            List.of("table.exec.emit.early-fire.enabled", "table.exec.emit.late-fire.enabled");

    private final Function<TableSourceScan, Set<RowKind>> sources;
    private final Map<String, String> settings;
    private final Map<Integer, Changes> changes = new HashMap<>();

    /** @param settings those of the script */
    public ChangesOfNodes(Function<TableSourceScan, Set<RowKind>> sources, Map<String, String> settings) {
        this.sources = sources;
        this.settings = settings;
    }

    public Changes of(int node) {
        return Objects.requireNonNull(changes.get(node), "node");
    }

    /** What comes in by an input of a node. */
    public Changes input(PlanNode node, int input) {
        return of(node.inputs().get(input).sourceId());
    }

    /** Takes up a node; its inputs have been. */
    public void add(PlanNode node) {
        changes.put(node.id(), derive(node));
    }

    private Changes derive(PlanNode node) {
        if (node instanceof TableSourceScan scan) {
            return Changes.of(sources.apply(scan));
        } else if (node instanceof ChangelogNormalize normalize) {
            return Changes.all(normalize.generateUpdateBefore());
        } else if (node instanceof DropUpdateBefore) {
            return input(node, 0).withoutUpdateBefore();
        } else if (node instanceof GroupAggregate aggregate) {
            return aggregated(node, aggregate.generateUpdateBefore());
        } else if (node instanceof GlobalGroupAggregate aggregate) {
            return aggregated(node, aggregate.generateUpdateBefore());
        } else if (node instanceof Rank rank) {
            return ranked(rank);
        } else if (node instanceof Deduplicate deduplicate) {
            return deduplicate.outputInsertOnly()
                    ? Changes.INSERTS
                    : new Changes(true, false, deduplicate.generateUpdateBefore());
        } else if (node instanceof ProcessTableFunction function) {
            return Changes.of(function.outputChangelogMode().getContainedKinds());
        } else if (node instanceof RowOrdinals || node instanceof Recursion || node instanceof WorkingTable) {
            return new Changes(false, true, true);
        } else if (node instanceof TemporalFilter) {
            return new Changes(input(node, 0).updates(), true, true);
        } else if (node instanceof ClockColumns) {
            return Changes.all(true);
        } else if (isInsertOnly(node)) {
            return Changes.INSERTS;
        }
        return joinedOrHandedOn(node);
    }

    /** The first rows to come stay for ever; a best row is only ever replaced, while one of several may drop out. */
    private Changes ranked(Rank rank) {
        boolean insertOnly = input(rank, 0).isInsertOnly();
        if (insertOnly && (rank.kind() == Rank.Kind.LIMIT || rank.strategy() instanceof RankStrategy.AwaitTime)) {
            return Changes.INSERTS;
        }
        return new Changes(true, !insertOnly || !rank.isTop1() || rank.deletesFirst(), rank.generateUpdateBefore());
    }

    /** A group goes when its last row does, also by an update that leads to another group. */
    private Changes aggregated(PlanNode node, boolean updateBefore) {
        return new Changes(true, !input(node, 0).isInsertOnly(), updateBefore);
    }

    /** Those that put out a row once, when time has come to it. */
    private boolean isInsertOnly(PlanNode node) {
        return node instanceof WindowAggregate
                || node instanceof GlobalWindowAggregate
                || node instanceof WindowRank
                || node instanceof WindowDeduplicate
                || node instanceof WindowJoin
                || node instanceof IntervalJoin
                || node instanceof Match
                || node instanceof TemporalSort
                || node instanceof Sort
                || (node instanceof GroupWindowAggregate && FIRES_AGAIN.stream().noneMatch(key -> isOn(node, key)))
                || (node instanceof OverAggregate over && over.followsTime());
    }

    /** Whether an option is on for a node. */
    public boolean isOn(PlanNode node, String option) {
        return Boolean.parseBoolean(node.configuration().getOrDefault(option, settings.getOrDefault(option, "false")));
    }

    /** Whether a node puts out changes of the kinds that come in. */
    public static boolean handsOn(PlanNode node) {
        return !(node instanceof Join
                || node instanceof MultiJoin
                || node instanceof GroupAggregate
                || node instanceof GlobalGroupAggregate
                || node instanceof OverAggregate
                || node instanceof GroupWindowAggregate
                || node instanceof Deduplicate
                || node instanceof ChangelogNormalize
                || node instanceof RowOrdinals
                || node instanceof Recursion
                || node instanceof TemporalFilter
                || node instanceof ClockColumns
                || node instanceof ProcessTableFunction);
    }

    private Changes joinedOrHandedOn(PlanNode node) {
        if (node instanceof Join join) {
            return joined(node, List.of(join.join().joinType()));
        } else if (node instanceof MultiJoin join) {
            return joined(node, join.joinTypes().subList(1, join.joinTypes().size()));
        } else if (node instanceof TemporalJoin) {
            return input(node, 0);
        } else if (node instanceof OverAggregate || node instanceof GroupWindowAggregate) {
            return Changes.all(true);
        }
        Changes handedOn = Changes.INSERTS;
        for (int input = 0; input < node.inputs().size(); input++) {
            handedOn = handedOn.and(input(node, input));
        }
        return handedOn;
    }

    /** An update may take a row out of the result, since it may lead to another key; in outer joins inserts do as well. */
    private Changes joined(PlanNode node, List<JoinType> types) {
        Changes inputs = Changes.INSERTS;
        for (int input = 0; input < node.inputs().size(); input++) {
            inputs = inputs.and(input(node, input));
        }
        boolean isInner = types.stream().allMatch(type -> type == JoinType.INNER || type == JoinType.SEMI);
        return isInner && inputs.isInsertOnly() ? inputs : new Changes(inputs.updates(), true, inputs.updateBefore());
    }
}
