package io.millrace.planner;

import static io.millrace.planner.Calcite.call;
import static io.millrace.planner.Calcite.field;
import static io.millrace.planner.Relations.inputs;
import static io.millrace.planner.Relations.list;
import static io.millrace.planner.Relations.map;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Keeps Flink from merging nodes that differ. It computes equal parts of a plan once, but compares them by a text that lacks the constants of a
 * window, the order of NULLs and {@code IGNORE NULLS}. If a node differs from an earlier one only in these, the tables below it get a hint of
 * their own and constant rows a further column, so that the two nodes have different inputs. One instance sees all statements of a plan.
 *
 * <p>A window that reads another one is never shared. Both name their results alike, and Flink compares projections by the names that they read.
 */
final class SimilarNodes {
    /** Calcite takes only the hints that Flink knows. This one has no effect on a table. */
    private static final String HINT = "ALIAS";

    private static final String WINDOW = "OVER ";

    private final Calcite calcite;
    private final List<Operation> earlier = new ArrayList<>();
    private int separations;

    /**
     * A window function, a sort or an aggregate function.
     *
     * @param outline a part of what Flink compares
     * @param details what it does not compare
     * @param leaves the tables and constant rows that it reads
     */
    private record Operation(String outline, String details, List<String> leaves) {
        boolean isWindow() {
            return outline.startsWith(WINDOW);
        }

        /** @param isShareable whether it may be computed together with an equal one */
        boolean mayBeTakenFor(Operation other, boolean isShareable) {
            return outline.equals(other.outline)
                    && !(isShareable && details.equals(other.details))
                    && !Collections.disjoint(leaves, other.leaves);
        }
    }

    SimilarNodes(ClassLoader loader) {
        this.calcite = new Calcite(loader);
    }

    /** @param tree has no subqueries any more */
    Object separated(Object tree) throws ReflectiveOperationException {
        int before = earlier.size(); // what is below this node cannot be merged with it
        Object node = Relations.withInputs(tree, map(inputs(tree), this::separated));
        Relations relations = new Relations(calcite, node);
        List<Operation> own = operations(relations, node);
        boolean readsWindow = earlier.subList(before, earlier.size()).stream().anyMatch(Operation::isWindow);
        boolean isSimilar = own.stream().anyMatch(operation -> earlier.subList(0, before).stream()
                .anyMatch(other -> operation.mayBeTakenFor(other, !(readsWindow && operation.isWindow()))));
        earlier.addAll(own);
        return isSimilar ? withOwnLeaves(relations, node, separations++) : node;
    }

    private List<Operation> operations(Relations relations, Object node) throws ReflectiveOperationException {
        List<Operation> found = new ArrayList<>();
        if (relations.is(node, "Project")) {
            for (Object expression : relations.expressions(node)) {
                addWindowFunctions(relations, node, expression, found);
            }
        } else if (relations.is(node, "Sort") || relations.is(node, "Match")) {
            Object order = call(node, relations.is(node, "Sort") ? "getCollation" : "getOrderKeys");
            Object keys = call(order, "getFieldCollations");
            found.add(new Operation(
                    "ORDER BY " + map(keys, key -> field(key, "direction")),
                    map(keys, key -> field(key, "nullDirection")).toString(),
                    leaves(relations, node)));
        } else if (relations.is(node, "Aggregate")) {
            for (Object function : list(call(node, "getAggCallList"))) {
                found.add(new Operation(
                        call(function, "getAggregation").toString(),
                        call(function, "ignoreNulls").toString(),
                        leaves(relations, node)));
            }
        }
        return found;
    }

    private void addWindowFunctions(Relations relations, Object node, Object expression, List<Operation> found)
            throws ReflectiveOperationException {
        if (relations.isExpression(expression, "RexOver")) {
            Object window = call(expression, "getWindow");
            Object keys = field(window, "orderKeys");
            List<Object> details = new ArrayList<>(map(
                    call(expression, "getOperands"),
                    operand -> relations.columnsUsed(operand).isEmpty() ? operand : ""));
            details.add(call(expression, "ignoreNulls"));
            details.add(map(keys, key -> call(key, "getNullDirection")));
            List<Object> outline = new ArrayList<>(List.of(call(expression, "getOperator"), call(window, "isRows")));
            outline.add(map(keys, key -> call(key, "getDirection")));
            for (Object bound : List.of(call(window, "getLowerBound"), call(window, "getUpperBound"))) {
                outline.addAll(
                        map(List.of("isUnbounded", "isPreceding", "isCurrentRow"), test -> call(bound, (String) test)));
                details.add(bound);
            }
            found.add(new Operation(WINDOW + outline, details.toString(), leaves(relations, node)));
        } else if (relations.isExpression(expression, "RexCall")) {
            for (Object operand : list(call(expression, "getOperands"))) {
                addWindowFunctions(relations, node, operand, found);
            }
        }
    }

    private static List<String> leaves(Relations relations, Object node) throws ReflectiveOperationException {
        List<String> leaves = new ArrayList<>();
        if (relations.is(node, "TableScan")) {
            leaves.add(call(call(node, "getTable"), "getQualifiedName").toString());
        } else if (relations.is(node, "Values")) {
            leaves.add(call(node, "getTuples").toString());
        }
        for (Object input : inputs(node)) {
            leaves.addAll(leaves(relations, input));
        }
        return leaves.stream().distinct().toList();
    }

    private Object withOwnLeaves(Relations relations, Object node, int number) throws ReflectiveOperationException {
        if (relations.is(node, "TableScan")) {
            Object hint = TreeCopy.hint(calcite, HINT, number);
            return call(node, "withHints", Relations.concat(list(call(node, "getHints")), List.of(hint)));
        } else if (relations.is(node, "Values")) {
            Object wider = relations.valuesWith(node, relations.bigint(number));
            return relations.project(
                    wider, relations.columns(wider, 0, Relations.width(node)), call(node, "getRowType"));
        }
        return Relations.withInputs(node, map(inputs(node), input -> withOwnLeaves(relations, input, number)));
    }
}
