package io.millrace.planner;

import static io.millrace.planner.Calcite.call;
import static io.millrace.planner.Relations.list;

import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Decides who turns the subqueries of a query into joins: Flink's steps, or {@link Decorrelation}. Flink's come first, so that their plans stay
 * the same, except where they can give wrong rows. They apply the {@code LIMIT} of a correlated {@code IN} or {@code EXISTS} to all
 * outer rows together, take the variable of an outer query for that of an inner one, mix up columns beside a table function, find a group of constants in no rows, and
 * lose {@linkplain CorrelatedTotals totals of no rows}.
 */
final class SubquerySteps {
    private static final String PROGRAMS = "org.apache.flink.table.planner.plan.optimize.program.";

    /** How Calcite writes the operators that need not be NULL if an operand is. */
    private static final Pattern TOLERATES_NULL = Pattern.compile("\\b(OR|CASE|COALESCE|IFNULL|IS [A-Z ]+)\\(");

    private final Calcite calcite;
    private final Runnable onFlinksDecorrelation;

    /** Whether the query that was last prepared {@link #comparesOuterWithSubquery}; the joins that are made of it no longer show that. */
    private boolean hasOuterComparison;

    private interface Test {
        boolean holds(Object node) throws ReflectiveOperationException;
    }

    /** @param onFlinksDecorrelation runs whenever a correlated query is left to Flink */
    SubquerySteps(ClassLoader loader, Runnable onFlinksDecorrelation) {
        this.onFlinksDecorrelation = onFlinksDecorrelation;
        this.calcite = new Calcite(loader);
    }

    /** Comes before Flink makes semi joins. It leaves no subquery for that if a correlated one has a form that Flink gets wrong. */
    Object prepared(Object given, Object context) throws ReflectiveOperationException {
        Relations relations = new Relations(calcite, given);
        Object tree = withFilters(relations, given);
        if (any(
                relations,
                tree,
                node -> relations.is(node, "Join") && readsJoinedRow(relations, call(node, "getCondition")))) {
            throw new Decorrelation.Unsupported();
        }
        hasOuterComparison = any(relations, tree, node -> comparesOuterWithSubquery(relations, node));
        if (!hasOuterComparison
                && !any(relations, tree, node -> isCorrelatedLimit(relations, node) || testsTotal(relations, node))) {
            return QuantifiedSubqueries.exact(relations, tree, true);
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
        return call(program, "optimize", QuantifiedSubqueries.exact(relations, tree, false), context);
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
        for (Object subquery : relations.subqueries(relations.and(moved))) {
            variables.addAll(relations.variablesUsed(Calcite.field(subquery, "rel")));
        }
        return relations.filter(
                relations.join(call(node, "getLeft"), call(node, "getRight"), relations.and(kept), "INNER"),
                relations.and(moved),
                variables);
    }

    /** Whether a condition has a subquery that is correlated, or that is compared with a value by {@code IN} or the like. */
    private static boolean readsJoinedRow(Relations relations, Object condition) throws ReflectiveOperationException {
        for (Object subquery : relations.subqueries(condition)) {
            if (!relations.variablesUsed(Calcite.field(subquery, "rel")).isEmpty()
                    || !list(call(subquery, "getOperands")).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /** @param flinks the step that this one replaces */
    Object decorrelated(Object flinks, Object given, Object context) throws ReflectiveOperationException {
        Relations relations = new Relations(calcite, given);
        CorrelatedTotals totals = new CorrelatedTotals(relations);
        Object tree = totals.withoutChecksOfArrays(given);
        if (!any(relations, tree, node -> !variablesSet(relations, node).isEmpty())) {
            return call(flinks, "optimize", tree, context);
        } else if (hasOuterComparison
                || any(
                        relations,
                        tree,
                        node -> isCorrelatedLimit(relations, node)
                                || confusesVariables(relations, node)
                                || totals.areLostBy(node)
                                || groupsByConstants(relations, node))) {
            return Decorrelation.of(calcite, tree);
        }
        boolean isDoubtful = any(relations, tree, node -> mayMatchNull(relations, node))
                || (any(relations, tree, node -> isLateral(relations, node, true))
                        && any(relations, tree, node -> isLateral(relations, node, false)));
        try {
            Object joined = isDoubtful ? tree : call(flinks, "optimize", tree, context);
            if (any(relations, joined, node -> isLateral(relations, node, false))) {
                return Decorrelation.of(calcite, tree);
            }
            onFlinksDecorrelation.run();
            return joined;
        } catch (Decorrelation.Unsupported e) {
            onFlinksDecorrelation.run();
            return call(flinks, "optimize", tree, context);
        } catch (InvocationTargetException e) {
            return Decorrelation.of(calcite, tree);
        }
    }

    /** A condition that is never true leaves a table function without its call, for which Flink has no node, or a recursion without its terms. */
    Object withoutEmptyLaterals(Object tree) throws ReflectiveOperationException {
        Object node = Relations.withInputs(tree, Relations.map(Relations.inputs(tree), this::withoutEmptyLaterals));
        Relations relations = new Relations(calcite, node);
        if (!relations.is(node, "Correlate")) {
            return node;
        }
        boolean isInner = call(node, "getJoinType").toString().equals("INNER");
        for (Object side : Relations.inputs(node).subList(0, isInner ? 2 : 1)) {
            if (relations.is(side, "Values") && list(call(side, "getTuples")).isEmpty()) {
                return calcite.create(
                        side.getClass().getName(),
                        call(node, "getCluster"),
                        call(node, "getTraitSet"),
                        call(node, "getRowType"),
                        call(side, "getTuples"));
            }
        }
        return node;
    }

    private static boolean isLateral(Relations relations, Object node, boolean isFunction)
            throws ReflectiveOperationException {
        return relations.is(node, "Correlate")
                && Decorrelation.isFunction(relations, call(node, "getRight")) == isFunction;
    }

    /** Whether it has {@code IN}, {@code EXISTS} or the like over a correlated total. */
    private static boolean testsTotal(Relations relations, Object node) throws ReflectiveOperationException {
        for (Object expression : relations.expressions(node)) {
            for (Object subquery : relations.subqueries(expression)) {
                if (!call(subquery, "getKind").toString().equals("SCALAR_QUERY")
                        && new CorrelatedTotals(relations).areIn(Calcite.field(subquery, "rel"))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether a condition in a subquery has both a value of the outer row and a further subquery. Flink takes another column for the latter. */
    private static boolean comparesOuterWithSubquery(Relations relations, Object node)
            throws ReflectiveOperationException {
        if (relations.is(node, "Filter")) {
            for (Object conjunct : relations.conjuncts(call(node, "getCondition"))) {
                if (!relations.subqueries(conjunct).isEmpty() && readsOuterRow(relations, conjunct)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** What the subqueries of the expression read does not count. */
    private static boolean readsOuterRow(Relations relations, Object expression) throws ReflectiveOperationException {
        if (relations.isExpression(expression, "RexFieldAccess")) {
            return readsOuterRow(relations, call(expression, "getReferenceExpr"));
        }
        return relations.isExpression(expression, "RexCall")
                ? Relations.map(call(expression, "getOperands"), each -> readsOuterRow(relations, each))
                        .contains(true)
                : relations.isExpression(expression, "RexCorrelVariable");
    }

    /** Flink drops such keys, and then has a group although there are no rows. An {@code EXISTS} without correlation has this form. */
    private static boolean groupsByConstants(Relations relations, Object node) throws ReflectiveOperationException {
        if (!relations.is(node, "Aggregate")
                || (int) call(node, "getGroupCount") == 0
                || !relations.variablesUsed(node).isEmpty()) {
            return false;
        }
        Object input = call(node, "getInput");
        while (relations.is(input, "Filter")) {
            input = call(input, "getInput");
        }
        for (Object key : list(call(call(node, "getGroupSet"), "asList"))) {
            if (!relations.is(input, "Project")
                    || !relations.isExpression(list(call(input, "getProjects")).get((int) key), "RexLiteral")) {
                return false;
            }
        }
        return true;
    }

    /** Whether the subquery of a node has a condition that can hold for an outer value that is NULL. Flink joins its result on {@code =}. */
    private static boolean mayMatchNull(Relations relations, Object node) throws ReflectiveOperationException {
        return isLateral(relations, node, false)
                && any(relations, call(node, "getRight"), inner -> {
                    boolean hasCondition = relations.is(inner, "Filter") || relations.is(inner, "Join");
                    return hasCondition
                            && relations.conjuncts(call(inner, "getCondition")).stream()
                                    .map(Object::toString)
                                    .anyMatch(text -> text.contains("$cor")
                                            && TOLERATES_NULL.matcher(text).find());
                });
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
            below.addAll(Relations.map(relations.subqueries(expression), subquery -> Calcite.field(subquery, "rel")));
        }
        for (Object each : below) {
            if (any(relations, each, test)) {
                return true;
            }
        }
        return false;
    }
}
