package io.millrace.upgrade.plans;

import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.Join;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.spec.JoinSpec;
import io.millrace.upgrade.plans.Lineage.Place;
import java.util.ArrayList;
import java.util.List;

/**
 * Correlated subqueries, asked for null. The planner has one computed for each distinct value of the rows that ask, and then
 * joins the answers with these rows, by {@code =}: the answer for null is there and meets nobody. So such a join is told that
 * nulls are equal.
 */
final class AnswersForNull {
    private final Lineage lineage;

    private AnswersForNull(Plan plan) {
        this.lineage = new Lineage(plan);
    }

    static Plan kept(Plan plan) {
        AnswersForNull answers = new AnswersForNull(plan);
        List<PlanNode> nodes = plan.nodes().stream()
                .map(node -> node instanceof Join join ? answers.kept(join) : node)
                .toList();
        return nodes.equals(plan.nodes()) ? plan : new Plan(plan.flinkVersion(), nodes);
    }

    private PlanNode kept(Join join) {
        JoinSpec spec = join.join();
        List<Boolean> filterNulls = new ArrayList<>();
        for (int key = 0; key < spec.leftKeys().size(); key++) {
            filterNulls.add(spec.filterNulls().get(key) && !isAnswer(join, key));
        }
        return filterNulls.equals(spec.filterNulls())
                ? join
                : new Join(
                        join.header(),
                        new JoinSpec(
                                spec.joinType(),
                                spec.leftKeys(),
                                spec.rightKeys(),
                                filterNulls,
                                spec.nonEquiCondition()),
                        join.leftUpsertKeys(),
                        join.rightUpsertKeys());
    }

    /** Whether the right key is, through a join with what was asked, one of the distinct values of the left one. */
    private boolean isAnswer(Join join, int key) {
        List<Place> asking = lineage.of(join, 0, join.join().leftKeys().get(key));
        boolean isJoined = false;
        boolean isDistinct = false;
        for (Place place : lineage.of(join, 1, join.join().rightKeys().get(key))) {
            if (isDistinct && asking.stream().anyMatch(place::isSame)) {
                return true;
            }
            isJoined |= place.node() instanceof Join;
            isDistinct |= isJoined && isDistinct(place.node());
        }
        return false;
    }

    private static boolean isDistinct(PlanNode node) {
        return (node instanceof GroupAggregate aggregate
                        && aggregate.aggregateCalls().isEmpty())
                || (node instanceof GlobalGroupAggregate global
                        && global.aggregateCalls().isEmpty());
    }
}
