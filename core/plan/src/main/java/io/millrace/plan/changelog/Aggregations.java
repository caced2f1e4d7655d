package io.millrace.plan.changelog;

import io.millrace.plan.GroupAggregate;
import io.millrace.plan.GroupWindowAggregate;
import io.millrace.plan.LocalGroupAggregate;
import io.millrace.plan.LocalWindowAggregate;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.PlanNode;
import io.millrace.plan.WindowAggregate;
import io.millrace.plan.spec.AggregateCall;
import java.util.List;

/** Finds the aggregate calls of any kind of node. */
public final class Aggregations {
    private Aggregations() {}

    public static List<AggregateCall> callsOf(PlanNode node) {
        if (node instanceof GroupAggregate aggregate) {
            return aggregate.aggregateCalls();
        } else if (node instanceof LocalGroupAggregate aggregate) {
            return aggregate.aggregateCalls();
        } else if (node instanceof LocalWindowAggregate aggregate) {
            return aggregate.aggregateCalls();
        } else if (node instanceof WindowAggregate aggregate) {
            return aggregate.aggregateCalls();
        } else if (node instanceof GroupWindowAggregate aggregate) {
            return aggregate.aggregateCalls();
        } else if (node instanceof OverAggregate over) {
            return over.groups().stream()
                    .flatMap(group -> group.aggregateCalls().stream())
                    .toList();
        }
        return List.of();
    }
}
