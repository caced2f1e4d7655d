package io.millrace.planner;

import static io.millrace.planner.Calcite.call;
import static io.millrace.planner.Calcite.field;

import io.millrace.plan.OverAggregate;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Steps of the planner's program that get two kinds of {@code OVER} windows past Flink's checks: several windows in one {@code SELECT},
 * and windows over changing rows that have no order, or that of a time attribute. Plans that Flink runs correctly are not changed.
 */
final class OverWindows {
    private static final String PLAN = "org.apache.flink.table.planner.plan.";
    private static final String LOGICAL = PLAN + "nodes.logical.FlinkLogicalOverAggregate";
    private static final String PHYSICAL = PLAN + "nodes.physical.stream.StreamPhysicalOverAggregate";
    private static final String WINDOW = "org.apache.calcite.rel.core.Window";
    private static final String REX = "org.apache.calcite.rex.";

    private final Calcite calcite;

    /** The real windows, by those that stand in for them. */
    private final IdentityHashMap<Object, Object> disguised = new IdentityHashMap<>();

    private interface Rewrite {
        Object of(Object node) throws ReflectiveOperationException;
    }

    OverWindows(ClassLoader loader) {
        this.calcite = new Calcite(loader);
    }

    /** Replaces each logical node with several windows by a chain of nodes with one, and marks those that Flink's operators cannot run. */
    Object split(Object tree) throws ReflectiveOperationException {
        return bottomUp(
                bottomUp(tree, PLAN + "nodes.logical.FlinkLogicalCalc", this::calcWithUniqueNames),
                LOGICAL,
                node -> groups(node).size() > 1
                                || hasUnusualOffset(node, groups(node).get(0))
                        ? chain(withUniqueNames(node))
                        : withUniqueNames(node));
    }

    /**
     * Whether an offset of {@code LAG} or {@code LEAD} is a column, negative or NULL. Flink's function fails on the last two, and keeps only as many rows as
     * its latest offset needs.
     */
    private static boolean hasUnusualOffset(Object window, Object group) throws ReflectiveOperationException {
        int columns = fields(call(window, "getInput")).size();
        for (Object call : (List<?>) field(group, "aggCalls")) {
            List<?> operands = (List<?>) call(call, "getOperands");
            if (operands.size() > 1
                    && Set.of("LAG", "LEAD").contains(call(call, "getKind").toString())) {
                int constant = (int) call(operands.get(1), "getIndex") - columns;
                if (constant < 0
                        || ((List<?>) call(window, "getConstants"))
                                .get(constant)
                                .toString()
                                .matches("(-|null).*")) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Each window names its results alike, and those of a subquery may reach it under these names. */
    private Object withUniqueNames(Object window) throws ReflectiveOperationException {
        Object type = uniquelyNamed(window);
        if (type == null) {
            return window;
        }
        return calcite.create(
                LOGICAL,
                call(window, "getCluster"),
                call(window, "getTraitSet"),
                call(window, "getInput"),
                call(window, "getConstants"),
                type,
                groups(window));
    }

    /** The same for a projection that selects the results of several windows. */
    private Object calcWithUniqueNames(Object calc) throws ReflectiveOperationException {
        Object type = uniquelyNamed(calc);
        if (type == null) {
            return calc;
        }
        Object program = call(calc, "getProgram");
        Object renamed = calcite.type(REX + "RexProgram")
                .getConstructors()[0]
                .newInstance(
                        call(program, "getInputRowType"),
                        call(program, "getExprList"),
                        call(program, "getProjectList"),
                        program.getClass().getMethod("getCondition").invoke(program),
                        type);
        return call(calc, "copy", call(calc, "getTraitSet"), call(calc, "getInput"), renamed);
    }

    /** The row type of a node with other names for repeated ones; null if none is repeated. */
    private @Nullable Object uniquelyNamed(Object node) throws ReflectiveOperationException {
        List<?> names = (List<?>) call(call(node, "getRowType"), "getFieldNames");
        return Set.copyOf(names).size() == names.size()
                ? null
                : call(
                        call(call(node, "getCluster"), "getTypeFactory"),
                        "createStructType",
                        Relations.map(fields(node), field -> call(field, "getType")),
                        calcite.callStatic(
                                "org.apache.calcite.sql.validate.SqlValidatorUtil", "uniquify", names, true));
    }

    /**
     * Flink lets a window take updates only if its first sort key is not a time attribute. So a window that lacks such a key gets one
     * while the changelog modes are inferred.
     */
    Object disguise(Object tree, Object context) throws ReflectiveOperationException {
        return bottomUp(tree, PHYSICAL, node -> {
            Object window = call(node, "logicWindow");
            Object group = groups(window).get(0);
            boolean takesUpdates =
                    !order(group).isEmpty() && !isTime(window, order(group).get(0));
            if (takesUpdates || (!isMarked(window) && isInsertOnly(call(node, "getInput"), context))) {
                return node;
            }
            // The planner merges windows that look alike, so the stand-in keeps its order, or gets one that no query
            // has.
            List<?> order = order(group).isEmpty() ? List.of(unusedSortKey()) : order(group);
            Object keys = calcite.callStatic("org.apache.calcite.rel.RelCollations", "of", order);
            Object standIn = calcite.create(
                    LOGICAL,
                    call(window, "getCluster"),
                    call(window, "getTraitSet"),
                    call(window, "getInput"),
                    call(window, "getConstants"),
                    withNumberAt(window, (int) call(order.get(0), "getFieldIndex")),
                    List.of(group(group, keys, 0, (List<?>) field(group, "aggCalls"), 0)));
            disguised.put(standIn, withGroup(window, group, markedConstants(window)));
            return withWindow(node, standIn);
        });
    }

    /** The row type of a window, except that one column is certain not to be a time attribute. */
    private Object withNumberAt(Object window, int column) throws ReflectiveOperationException {
        List<Object> types = new ArrayList<>(Relations.map(fields(window), field -> call(field, "getType")));
        types.set(column, call(new Relations(calcite, window).bigint(0), "getType"));
        return call(
                call(call(window, "getCluster"), "getTypeFactory"),
                "createStructType",
                types,
                call(call(window, "getRowType"), "getFieldNames"));
    }

    /** Undoes {@link #disguise}. The windows are then marked as reading changing rows. */
    Object reveal(Object tree) throws ReflectiveOperationException {
        return disguised.isEmpty()
                ? tree
                : bottomUp(tree, PHYSICAL, node -> {
                    Object real = disguised.get(call(node, "logicWindow"));
                    return real == null ? node : withWindow(node, real);
                });
    }

    private Object bottomUp(Object tree, String type, Rewrite rewrite) throws ReflectiveOperationException {
        List<?> before = (List<?>) call(tree, "getInputs");
        List<Object> inputs = new ArrayList<>();
        for (Object input : before) {
            inputs.add(bottomUp(input, type, rewrite));
        }
        Object node = inputs.equals(before) ? tree : call(tree, "copy", call(tree, "getTraitSet"), inputs);
        return calcite.type(type).isInstance(node) ? rewrite.of(node) : node;
    }

    private Object chain(Object window) throws ReflectiveOperationException {
        Object node = call(window, "getInput");
        int inputColumns = fields(node).size();
        Object types = call(call(window, "getCluster"), "getTypeFactory");
        int added = 0;
        for (Object group : groups(window)) {
            List<Object> calls = new ArrayList<>();
            for (Object call : (List<?>) field(group, "aggCalls")) {
                calls.add(shiftedCall(call, calls.size(), inputColumns, added));
            }
            node = calcite.create(
                    LOGICAL,
                    call(window, "getCluster"),
                    call(window, "getTraitSet"),
                    node,
                    followsTime(window, group) && !hasUnusualOffset(window, group)
                            ? call(window, "getConstants")
                            : markedConstants(window),
                    call(types, "createStructType", fields(window).subList(0, inputColumns + added + calls.size())),
                    List.of(group(group, field(group, "orderKeys"), inputColumns, calls, added)));
            added += calls.size();
        }
        return node;
    }

    /** Constants are referred to as columns after those of the input, of which there are more now. */
    private Object shifted(Object expression, int inputColumns, int added) throws ReflectiveOperationException {
        return calcite.type(REX + "RexInputRef").isInstance(expression)
                        && (int) call(expression, "getIndex") >= inputColumns
                ? calcite.create(
                        REX + "RexInputRef", (int) call(expression, "getIndex") + added, call(expression, "getType"))
                : expression;
    }

    private Object shiftedCall(Object call, int ordinal, int inputColumns, int added)
            throws ReflectiveOperationException {
        List<Object> operands = new ArrayList<>();
        for (Object operand : (List<?>) call(call, "getOperands")) {
            operands.add(shifted(operand, inputColumns, added));
        }
        return calcite.create(
                WINDOW + "$RexWinAggCall",
                call(call, "getOperator"),
                call(call, "getType"),
                operands,
                ordinal,
                field(call, "distinct"),
                field(call, "ignoreNulls"));
    }

    private Object shiftedBound(Object bound, int inputColumns, int added) throws ReflectiveOperationException {
        if (added == 0 || (boolean) call(bound, "isUnbounded") || (boolean) call(bound, "isCurrentRow")) {
            return bound;
        }
        return calcite.callStatic(
                REX + "RexWindowBounds",
                (boolean) call(bound, "isPreceding") ? "preceding" : "following",
                shifted(call(bound, "getOffset"), inputColumns, added));
    }

    private Object group(Object group, Object order, int inputColumns, List<?> calls, int added)
            throws ReflectiveOperationException {
        return calcite.create(
                WINDOW + "$Group",
                field(group, "keys"),
                field(group, "isRows"),
                shiftedBound(field(group, "lowerBound"), inputColumns, added),
                shiftedBound(field(group, "upperBound"), inputColumns, added),
                order,
                calls);
    }

    private Object withGroup(Object window, Object group, Object constants) throws ReflectiveOperationException {
        return calcite.create(
                LOGICAL,
                call(window, "getCluster"),
                call(window, "getTraitSet"),
                call(window, "getInput"),
                constants,
                call(window, "getRowType"),
                List.of(group));
    }

    private Object withWindow(Object node, Object window) throws ReflectiveOperationException {
        return calcite.create(
                PHYSICAL,
                call(node, "getCluster"),
                call(node, "getTraitSet"),
                call(node, "getInput"),
                call(node, "getRowType"),
                window);
    }

    private static boolean isMarked(Object window) throws ReflectiveOperationException {
        List<?> constants = (List<?>) call(window, "getConstants");
        return !constants.isEmpty()
                && constants.get(constants.size() - 1).toString().contains(OverAggregate.CHANGING_ROWS);
    }

    private static List<Object> markedConstants(Object window) throws ReflectiveOperationException {
        List<Object> constants = new ArrayList<>((List<?>) call(window, "getConstants"));
        if (!isMarked(window)) {
            Object builder = call(call(window, "getCluster"), "getRexBuilder");
            constants.add(call(builder, "makeLiteral", OverAggregate.CHANGING_ROWS));
        }
        return constants;
    }

    private boolean isInsertOnly(Object node, Object context) throws ReflectiveOperationException {
        Object inference = calcite.create(PLAN + "optimize.program.FlinkChangelogModeInferenceProgram");
        Object inferred;
        try {
            inferred = call(inference, "optimize", node, context);
        } catch (InvocationTargetException e) {
            return true; // The inference over the whole plan reports what is wrong.
        }
        return (boolean) calcite.callStatic(PLAN + "utils.ChangelogPlanUtils", "isInsertOnly", inferred);
    }

    private boolean followsTime(Object window, Object group) throws ReflectiveOperationException {
        List<?> order = order(group);
        return order.size() == 1
                && isTime(window, order.get(0))
                && !(boolean) call(call(order.get(0), "getDirection"), "isDescending")
                && (boolean) call(field(group, "upperBound"), "isCurrentRow");
    }

    private boolean isTime(Object window, Object sortKey) throws ReflectiveOperationException {
        Object type = call(fields(window).get((int) call(sortKey, "getFieldIndex")), "getType");
        return calcite.type(PLAN + "schema.TimeIndicatorRelDataType").isInstance(type);
    }

    private Object unusedSortKey() throws ReflectiveOperationException {
        String key = "org.apache.calcite.rel.RelFieldCollation";
        return calcite.create(key, 0, calcite.callStatic(key + "$Direction", "valueOf", "STRICTLY_ASCENDING"));
    }

    private static List<?> groups(Object window) throws ReflectiveOperationException {
        return (List<?>) field(window, "groups");
    }

    private static List<?> order(Object group) throws ReflectiveOperationException {
        return (List<?>) call(field(group, "orderKeys"), "getFieldCollations");
    }

    private static List<?> fields(Object node) throws ReflectiveOperationException {
        return (List<?>) call(call(node, "getRowType"), "getFieldList");
    }
}
