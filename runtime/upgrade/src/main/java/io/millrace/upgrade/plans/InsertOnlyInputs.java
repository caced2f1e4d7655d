package io.millrace.upgrade.plans;

import io.millrace.plan.Deduplicate;
import io.millrace.plan.IntervalJoin;
import io.millrace.plan.LocalWindowAggregate;
import io.millrace.plan.Match;
import io.millrace.plan.ModelPredict;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.PlanNode;
import io.millrace.plan.ProcessTableFunction;
import io.millrace.plan.TemporalSort;
import io.millrace.plan.VectorSearch;
import io.millrace.plan.WindowAggregate;
import io.millrace.plan.WindowDeduplicate;
import io.millrace.plan.WindowJoin;
import io.millrace.plan.WindowRank;

/** Which nodes take inserts alone. */
final class InsertOnlyInputs {
    private InsertOnlyInputs() {}

    static boolean has(PlanNode node, int input) {
        if (node instanceof WindowAggregate aggregate) {
            return !aggregate.needRetraction();
        } else if (node instanceof LocalWindowAggregate aggregate) {
            return !aggregate.needRetraction();
        } else if (node instanceof ProcessTableFunction function) {
            return input < function.inputChangelogModes().size()
                    && function.inputChangelogModes()
                                    .get(input)
                                    .getContainedKinds()
                                    .size()
                            == 1;
        }
        return node instanceof Deduplicate
                || node instanceof IntervalJoin
                || node instanceof WindowJoin
                || node instanceof WindowRank
                || node instanceof WindowDeduplicate
                || node instanceof Match
                || node instanceof TemporalSort
                || node instanceof ModelPredict
                || node instanceof VectorSearch
                || (node instanceof OverAggregate over && over.followsTime());
    }
}
