package io.millrace.rewrite.calcite;

import org.apache.calcite.plan.MulticastRelOptListener;
import org.apache.calcite.plan.volcano.RelSubset;
import org.apache.calcite.plan.volcano.VolcanoPlanner;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Calc;

/**
 * Makes the cost-based search end. When it finds a projection equivalent to one of its own inputs, as after it has removed the empty side of
 * an outer join, each merge of projections around that cycle gives a longer expression to merge again. So once a node has many
 * equivalent forms, no rule is applied to its further projections.
 */
final class SearchLimit extends MulticastRelOptListener {
    private static final int MAX_FORMS = 50;

    private final VolcanoPlanner search;

    SearchLimit(VolcanoPlanner search) {
        this.search = search;
    }

    @Override
    public void ruleProductionSucceeded(RuleProductionEvent event) {
        RelNode made = event.getRel();
        if (!event.isBefore() && made instanceof Calc) {
            RelSubset forms = search.getSubset(made);
            if (forms != null && forms.getRelList().size() > MAX_FORMS) {
                search.prune(made);
            }
        }
    }
}
