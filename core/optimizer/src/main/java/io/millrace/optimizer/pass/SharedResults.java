package io.millrace.optimizer.pass;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.and;
import static io.millrace.optimizer.logical.Scalars.conjuncts;
import static io.millrace.optimizer.logical.Scalars.or;
import static io.millrace.optimizer.logical.Scalars.readsOnly;
import static io.millrace.optimizer.logical.Scalars.substitute;
import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Effects;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.LogicalPlan;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.SharedNode;
import io.millrace.optimizer.logical.UpsertNode;
import io.millrace.plan.changelog.Fallibility;
import io.millrace.plan.expression.Expression;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/** The rewrites that must see all readers of a shared result. */
public final class SharedResults {
    private SharedResults() {}

    /** Replaces a result that has only one reader by its definition, so that other passes can optimize across it. */
    public static LogicalPlan inlineUnshared(LogicalPlan plan) {
        Map<SharedNode.Definition, Integer> readers = plan.readers();
        Map<SharedNode.Definition, SharedNode.Definition> changed = new HashMap<>();
        UnaryOperator<LogicalNode> inline = node -> {
            if (!(node instanceof SharedNode shared)) {
                return node;
            }
            SharedNode.Definition definition = requireNonNull(changed.get(shared.definition()));
            return readers.getOrDefault(shared.definition(), 0) == 1
                    ? new ProjectNode(definition.root(), shared.assignments())
                    : new SharedNode(definition, shared.columns(), shared.sources());
        };
        readers.keySet()
                .forEach(definition -> changed.put(
                        definition, new SharedNode.Definition(definition.root().bottomUp(inline))));
        return new LogicalPlan(map(plan.roots(), root -> root.bottomUp(inline)));
    }

    /** Filters an upsert table by what any of its readers keeps, so that no other row takes up state. */
    public static LogicalPlan filterUpsertTables(LogicalPlan plan, PlanningContext context) {
        Map<SharedNode.Definition, List<Expression>> wanted = new HashMap<>();
        Set<SharedNode.Definition> definitions = plan.readers().keySet();
        concat(map(definitions, SharedNode.Definition::root), plan.roots())
                .forEach(tree -> collectFilters(tree, TRUE, context.effects(), wanted));
        Map<SharedNode.Definition, SharedNode.Definition> changed = new HashMap<>();
        for (SharedNode.Definition definition : definitions) {
            LogicalNode root = LogicalPlan.redirected(definition.root(), changed);
            changed.put(
                    definition,
                    new SharedNode.Definition(
                            root instanceof UpsertNode
                                    ? root.filter(or(requireNonNull(wanted.get(definition))))
                                    : root));
        }
        return new LogicalPlan(map(plan.roots(), root -> LogicalPlan.redirected(root, changed)));
    }

    private static void collectFilters(
            LogicalNode node, Expression above, Effects effects, Map<SharedNode.Definition, List<Expression>> wanted) {
        if (node instanceof SharedNode shared) {
            Expression safe = and(matching(
                    conjuncts(above),
                    test -> effects.isImmutable(test) && !Fallibility.canFail(test) && readsOnly(test, shared.ids())));
            wanted.computeIfAbsent(shared.definition(), key -> new ArrayList<>())
                    .add(substitute(safe, Assignment.byId(shared.assignments())));
        }

        node.inputs()
                .forEach(input -> collectFilters(
                        input, node instanceof FilterNode filter ? filter.condition() : TRUE, effects, wanted));
    }
}
