package io.millrace.planner;

import static io.millrace.planner.Calcite.call;
import static io.millrace.planner.Relations.list;

import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides who turns the subqueries of a query into joins: Flink's steps, or {@link Decorrelation}. Flink's come first, so that their plans stay
 * the same, except where they can give wrong rows. They apply the {@code LIMIT} of a correlated {@code IN} or {@code EXISTS} to all
 * outer rows together, take the variable of an outer query for that of an inner one, mix up columns beside a table function, and
 * count no rows as NULL for {@code NOT IN}.
 */
final class SubquerySteps {
    private static final String PROGRAMS = "org.apache.flink.table.planner.plan.optimize.program.";

    private final Calcite calcite;

    private interface Test {
        boolean holds(Object node) throws ReflectiveOperationException;
    }

    SubquerySteps(ClassLoader loader) {
        this.calcite = new Calcite(loader);
    }

    /** Comes before Flink makes semi joins. If a correlated subquery has a limit, it leaves no subquery for that. */
    Object prepared(Object given, Object context) throws ReflectiveOperationException {
        Relations relations = new Relations(calcite, given);
        Object tree = withFilters(relations, given);
        if (any(
                relations,
                tree,
                node -> relations.is(node, "Join") && readsJoinedRow(relations, call(node, "getCondition")))) {
            throw new Decorrelation.Unsupported();
        }
        if (!any(relations, tree, node -> isCorrelatedLimit(relations, node))) {
            return tree;
        }
        Class<?> rules = calcite.type("org.apache.calcite.rel.rules.CoreRules");
        List<Object> removals = Relations.map(
                List.of("FILTER", "PROJECT", "JOIN"),
                name -> rules.getField(name + "_SUB_QUERY_TO_CORRELATE").get(null));
        Object program = calcite.create(PROGRAMS + "FlinkHepRuleSetProgram");
        call(program, "add", calcite.callStatic("org.apache.calcite.tools.RuleSets", "ofList", removals));
        call(
                program,
                "setHepRulesExecutionType",
                calcite.callStatic(PROGRAMS + "HEP_RULES_EXECUTION_TYPE", "RULE_COLLECTION"));
        return call(program, "optimize", tree, context);
    }

    /** Calcite gives a subquery in {@code ON} only the row of the right side. For an inner join it can be a filter instead. */
    private static Object withFilters(Relations relations, Object tree) throws ReflectiveOperationException {
        Object node = Relations.withInputs(
                tree, Relations.map(Relations.inputs(tree), input -> withFilters(relations, input)));
        if (!relations.is(node, "Join") || !call(node, "getJoinType").toString().equals("INNER")) {
            return node;
        }
        List<Object> kept = new ArrayList<>();
        List<Object> moved = new ArrayList<>();
        for (Object conjunct : relations.conjuncts(call(node, "getCondition"))) {
            (readsJoinedRow(relations, conjunct) ? moved : kept).add(conjunct);
        }
        if (moved.isEmpty()) {
            return node;
        }
        Set<Object> variables = new LinkedHashSet<>();
        for (Object subquery : subqueries(relations, relations.and(moved))) {
            variables.addAll(relations.variablesUsed(Calcite.field(subquery, "rel")));
        }
        return relations.filter(
                relations.join(call(node, "getLeft"), call(node, "getRight"), relations.and(kept), "INNER"),
                relations.and(moved),
                variables);
    }

    /** Whether a condition has a subquery that is correlated, or that is compared with a value by {@code IN} or the like. */
    private static boolean readsJoinedRow(Relations relations, Object condition) throws ReflectiveOperationException {
        for (Object subquery : subqueries(relations, condition)) {
            if (!relations.variablesUsed(Calcite.field(subquery, "rel")).isEmpty()
                    || !list(call(subquery, "getOperands")).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /** @param flinks the step that this one replaces */
    Object decorrelated(Object flinks, Object tree, Object context) throws ReflectiveOperationException {
        Relations relations = new Relations(calcite, tree);
        if (!any(relations, tree, node -> !variablesSet(relations, node).isEmpty())) {
            return call(flinks, "optimize", tree, context);
        } else if (any(
                relations, tree, node -> isCorrelatedLimit(relations, node) || confusesVariables(relations, node))) {
            return Decorrelation.of(calcite, tree);
        }
        boolean isDoubtful = any(relations, tree, node -> countsForComparison(relations, node))
                || (any(relations, tree, node -> isLateral(relations, node, true))
                        && any(relations, tree, node -> isLateral(relations, node, false)));
        try {
            Object joined = isDoubtful ? tree : call(flinks, "optimize", tree, context);
            return any(relations, joined, node -> isLateral(relations, node, false))
                    ? Decorrelation.of(calcite, tree)
                    : joined;
        } catch (Decorrelation.Unsupported e) {
            return call(flinks, "optimize", tree, context);
        } catch (InvocationTargetException e) {
            return Decorrelation.of(calcite, tree);
        }
    }

    private static boolean isLateral(Relations relations, Object node, boolean isFunction)
            throws ReflectiveOperationException {
        return relations.is(node, "Correlate")
                && Decorrelation.isFunction(relations, call(node, "getRight")) == isFunction;
    }

    /** Whether it counts the rows of a subquery of {@code IN}, {@code ANY} or {@code ALL}. Calcite calls that count {@code c}. */
    private static boolean countsForComparison(Relations relations, Object node) throws ReflectiveOperationException {
        return relations.is(node, "Aggregate")
                && (int) call(node, "getGroupCount") == 0
                && list(call(call(node, "getRowType"), "getFieldNames")).contains("c")
                && !relations.variablesUsed(node).isEmpty();
    }

    private static boolean isCorrelatedLimit(Relations relations, Object node) throws ReflectiveOperationException {
        return relations.is(node, "Sort")
                && (node.getClass().getField("fetch").get(node) != null
                        || node.getClass().getField("offset").get(node) != null)
                && !relations.variablesUsed(node).isEmpty();
    }

    /** Whether a join sets a variable, and one inside its right side claims to set it too. */
    private static boolean confusesVariables(Relations relations, Object node) throws ReflectiveOperationException {
        List<Object> variables = variablesSet(relations, node);
        return !variables.isEmpty()
                && any(
                        relations,
                        call(node, "getRight"),
                        inner -> !Collections.disjoint(variablesSet(relations, inner), variables));
    }

    private static List<Object> variablesSet(Relations relations, Object node) throws ReflectiveOperationException {
        return relations.is(node, "Correlate") || relations.is(node, "Join")
                ? list(call(node, "getVariablesSet"))
                : List.of();
    }

    /** Also looks into the subqueries of expressions. */
    private static boolean any(Relations relations, Object node, Test test) throws ReflectiveOperationException {
        if (test.holds(node)) {
            return true;
        }
        List<Object> below = Relations.inputs(node);
        for (Object expression : relations.expressions(node)) {
            below.addAll(Relations.map(subqueries(relations, expression), subquery -> Calcite.field(subquery, "rel")));
        }
        for (Object each : below) {
            if (any(relations, each, test)) {
                return true;
            }
        }
        return false;
    }

    private static List<Object> subqueries(Relations relations, Object expression) throws ReflectiveOperationException {
        List<Object> found = new ArrayList<>();
        if (relations.isExpression(expression, "RexSubQuery")) {
            found.add(expression);
        }
        if (relations.isExpression(expression, "RexCall")) {
            for (Object operand : list(call(expression, "getOperands"))) {
                found.addAll(subqueries(relations, operand));
            }
        }
        return found;
    }
}
