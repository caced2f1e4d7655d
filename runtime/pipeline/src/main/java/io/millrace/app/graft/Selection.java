package io.millrace.app.graft;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.optimizer.logical.Scalars;
import io.millrace.plan.Calc;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.RowOrdinals;
import io.millrace.plan.Sink;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Some rows of a node, and values that are computed from them.
 *
 * @param values over the node's columns, by the text of their {@linkplain Terms terms}
 */
record Selection(PlanNode node, @Nullable Expression condition, Map<String, Expression> values) {
    /** All rows of a node, whose first columns stand for these terms. */
    static Selection of(PlanNode node, List<Expression> terms) {
        Map<String, Expression> values = new LinkedHashMap<>();
        List<Expression> columns = Nodes.columns(node);
        for (int i = 0; i < terms.size(); i++) {
            if (!(terms.get(i) instanceof Literal)
                    && Scalars.isSameType(terms.get(i).type(), columns.get(i).type())) {
                values.putIfAbsent(Terms.text(terms.get(i)), columns.get(i));
            }
        }
        return new Selection(node, null, values);
    }

    /** The same of the node before the projections, exchanges and at most one filter. */
    Selection lowered(Plan plan) {
        if (Nodes.passesRowsOn(node) || node instanceof Sink) {
            return new Selection(Nodes.input(plan, node), condition, values).lowered(plan);
        } else if (node instanceof Calc calc
                && condition == null
                && Stream.concat(calc.projection().stream(), Stream.ofNullable(calc.condition()))
                        .noneMatch(Terms::isFixedInPlace)) {
            return below(plan, calc.projection(), calc.condition());
        } else if (node instanceof RowOrdinals ordinals && condition == null) {
            return below(plan, map(ordinals.columns(), Nodes.columns(Nodes.input(plan, node))::get), null);
        }
        return this;
    }

    /** @param columns the first columns of the node, over those of its input; values that need others are left out */
    Selection below(Plan plan, List<Expression> columns, @Nullable Expression filter) {
        Map<String, Expression> inlined = new LinkedHashMap<>();
        values.forEach((term, value) -> {
            if (Scalars.references(value).stream().allMatch(column -> column < columns.size())) {
                inlined.put(term, Nodes.inlined(value, columns));
            }
        });
        return new Selection(Nodes.input(plan, node), filter, inlined).lowered(plan);
    }

    boolean canCompute(Expression term) {
        return values.containsKey(Terms.text(term))
                || (!(term instanceof InputReference)
                        && Scalars.children(term).stream().allMatch(this::canCompute));
    }

    Expression compute(Expression term) {
        Expression known = values.get(Terms.text(term));
        return known != null ? known : Scalars.mapChildren(term, this::compute);
    }
}
