package io.millrace.planner;

import static io.millrace.planner.Calcite.call;
import static io.millrace.planner.Relations.list;

import java.util.ArrayList;
import java.util.List;

/**
 * Aggregates without {@code GROUP BY} in correlated subqueries. Flink's planner groups them by the outer values, so an outer row without a match
 * has no total. That is right only where the missing row reads as NULL and the subquery's value is NULL too, and for a lone {@code COUNT},
 * which it corrects.
 */
final class CorrelatedTotals {
    private final Relations relations;

    CorrelatedTotals(Relations relations) {
        this.relations = relations;
    }

    /** Whether Flink can lose a total on the right side of this node. */
    boolean areLostBy(Object node) throws ReflectiveOperationException {
        if (!relations.is(node, "Correlate")) {
            return false;
        }
        Object right = call(node, "getRight");
        boolean isOptional = call(node, "getJoinType").toString().equals("LEFT");
        return areIn(isOptional ? belowHarmlessTotal(right) : right);
    }

    /** Whether a query has such a total, apart from those of its own subqueries. */
    boolean areIn(Object node) throws ReflectiveOperationException {
        if (isTotal(node) && !relations.variablesUsed(node).isEmpty()) {
            return true;
        }
        for (Object input : relations.is(node, "Correlate") ? List.of(call(node, "getLeft")) : Relations.inputs(node)) {
            if (areIn(input)) {
                return true;
            }
        }
        return false;
    }

    /** Removes the check that a subquery has one row where that is a total, if its value is an array: Flink has no such check for these. */
    Object withoutChecksOfArrays(Object tree) throws ReflectiveOperationException {
        Object node = Relations.withInputs(tree, Relations.map(Relations.inputs(tree), this::withoutChecksOfArrays));
        if (!isTotal(node) || !kinds(node).equals(List.of("SINGLE_VALUE"))) {
            return node;
        }
        Object input = call(node, "getInput");
        Object rows = input;
        while (relations.is(rows, "Project")) {
            rows = call(rows, "getInput");
        }
        Object type = call(relations.columns(node, 0, 1).get(0), "getType");
        if (!isTotal(rows) || !call(type, "getSqlTypeName").toString().equals("ARRAY")) {
            return node;
        }
        int column = (int) list(call(list(call(node, "getAggCallList")).get(0), "getArgList"))
                .get(0);
        Object value =
                relations.as(type, relations.columns(input, column, column + 1).get(0));
        return relations.project(input, List.of(value), call(node, "getRowType"));
    }

    private boolean isTotal(Object node) throws ReflectiveOperationException {
        return relations.is(node, "Aggregate") && (int) call(node, "getGroupCount") == 0;
    }

    /** The input of the total that gives the subquery its value, if that may be missing; otherwise the subquery itself. */
    private Object belowHarmlessTotal(Object subquery) throws ReflectiveOperationException {
        boolean isSingleValue = isTotal(subquery) && kinds(subquery).equals(List.of("SINGLE_VALUE"));
        Object top = isSingleValue ? call(subquery, "getInput") : subquery;
        Object total = relations.is(top, "Project") ? call(top, "getInput") : top;
        if (!isTotal(total)) {
            return top;
        }
        List<Object> results = relations.columns(total, 0, Relations.width(total));
        List<Integer> nullWithoutRows = new ArrayList<>();
        for (int column = 0; column < results.size(); column++) {
            Object type = call(results.get(column), "getType");
            if ((boolean) call(type, "isNullable")
                    || !call(type, "getFamily").toString().equals("NUMERIC")) {
                nullWithoutRows.add(column);
            }
        }
        boolean isHarmless = true;
        for (Object value : relations.is(top, "Project") ? list(call(top, "getProjects")) : results) {
            isHarmless &= relations.isNullIf(value, nullWithoutRows);
        }
        boolean isLoneCount = total.equals(subquery) && kinds(total).equals(List.of("COUNT"));
        return isHarmless || isLoneCount ? call(total, "getInput") : top;
    }

    private static List<Object> kinds(Object aggregate) throws ReflectiveOperationException {
        return Relations.map(call(aggregate, "getAggCallList"), each -> call(call(each, "getAggregation"), "getKind")
                .toString());
    }
}
