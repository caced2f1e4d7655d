package io.millrace.planner;

import static io.millrace.planner.Calcite.call;
import static io.millrace.planner.Relations.inputs;
import static io.millrace.planner.Relations.list;
import static io.millrace.planner.Relations.map;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.types.RowKind;

/**
 * Surrounds the step in which Flink decides which columns remain time attributes. Where these cannot serve, they become ordinary timestamps:
 *
 * <ul>
 *   <li>in a set operation whose other input has an ordinary timestamp, which Flink refuses;
 *   <li>in constant rows, such as the maximum of a table that is known to be empty;
 *   <li>in an interval join over rows that change, which it refuses too;
 *   <li>in an interval join with a timestamp that is an event time only because Calcite has cast it to the type of one. No watermark
 *       describes such a column, so the join would drop its rows as late.
 * </ul>
 */
final class TimeAttributes {
    private static final String PLANNER = "org.apache.flink.table.planner.";
    private static final String LOGICAL = PLANNER + "plan.nodes.logical.FlinkLogical";
    private static final String REX = "org.apache.calcite.rex.";

    /** These nodes only insert rows if their inputs do. */
    private static final Set<String> APPENDING = Set.of(
            "Calc",
            "Correlate",
            "Match",
            "Snapshot",
            "TableFunctionScan",
            "Union",
            "Values",
            "WatermarkAssigner",
            "WindowAggregate");

    private final Calcite calcite;
    private final boolean joinsChangingRows;

    /** @param joinsChangingRows whether Flink has refused an interval join; only then are the inputs of these examined */
    TimeAttributes(ClassLoader loader, boolean joinsChangingRows) {
        this.calcite = new Calcite(loader);
        this.joinsChangingRows = joinsChangingRows;
    }

    /** The tree in a form that makes Flink's step do this. No type changes yet. */
    Object prepared(Object tree) throws ReflectiveOperationException {
        Object node = Relations.withInputs(tree, map(inputs(tree), this::prepared));
        Relations relations = new Relations(calcite, node);
        if (relations.is(node, "SetOp")) {
            return withEqualTimes(relations, node);
        } else if (name(node).equals("Values")
                && !times(node).isEmpty()
                && !list(call(node, "getTuples")).isEmpty()) {
            return materializing(relations, node, times(node));
        } else if (relations.is(node, "Join") && isIntervalJoin(node) && !canKeepInterval(relations, node)) {
            // Flink finds no bounds in such a condition.
            Object hidden = relations.apply("IS_NOT_FALSE", call(node, "getCondition"));
            return withCondition(node, relations.apply("IS_NOT_FALSE", hidden));
        }
        return node;
    }

    /** The tree after Flink's step, with the original conditions of its joins. */
    Object restored(Object tree) throws ReflectiveOperationException {
        Object node = Relations.withInputs(tree, map(inputs(tree), this::restored));
        if (!name(node).equals("Join")) {
            return node;
        }
        Object condition = call(node, "getCondition");
        for (int depth = 0; depth < 2; depth++) {
            if (!kind(condition).equals("IS_NOT_FALSE")) {
                return node;
            }
            condition = list(call(condition, "getOperands")).get(0);
        }
        return withCondition(node, condition);
    }

    private static Object withCondition(Object join, Object condition) throws ReflectiveOperationException {
        return call(
                join,
                "copy",
                call(join, "getTraitSet"),
                condition,
                call(join, "getLeft"),
                call(join, "getRight"),
                call(join, "getJoinType"),
                call(join, "isSemiJoinDone"));
    }

    private boolean isIntervalJoin(Object join) throws ReflectiveOperationException {
        return !times(join).isEmpty()
                && !name(call(join, "getRight")).equals("Snapshot")
                && (boolean) calcite.callStatic(PLANNER + "plan.utils.IntervalJoinUtil", "satisfyIntervalJoin", join);
    }

    private boolean canKeepInterval(Relations relations, Object join) throws ReflectiveOperationException {
        Object left = converted(call(join, "getLeft"));
        Object right = converted(call(join, "getRight"));
        int width = Relations.width(left);
        for (int column : relations.columnsUsed(call(join, "getCondition"))) {
            if (column < width ? isCastToTime(left, column) : isCastToTime(right, column - width)) {
                return false;
            }
        }
        return !joinsChangingRows || (onlyInserts(left) && onlyInserts(right));
    }

    private boolean isCastToTime(Object node, int column) throws ReflectiveOperationException {
        if (!times(node).contains(column)) {
            return false;
        }
        List<Object> inputs = inputs(node);
        if (name(node).equals("Calc")) {
            Object program = call(node, "getProgram");
            Object value = call(
                    program,
                    "expandLocalRef",
                    list(call(program, "getProjectList")).get(column));
            while (kind(value).equals("CAST")) {
                value = list(call(value, "getOperands")).get(0);
                if (!isTime(call(value, "getType"))) {
                    return true;
                }
            }
            return kind(value).equals("INPUT_REF") && isCastToTime(inputs.get(0), (int) call(value, "getIndex"));
        }
        return name(node).equals("Union")
                && map(inputs, input -> isCastToTime(input, column)).contains(true);
    }

    /** False where that is not certain. */
    private boolean onlyInserts(Object node) throws ReflectiveOperationException {
        if (name(node).equals("TableSourceScan")) {
            Object source = call(call(node, "getTable"), "tableSource");
            return !(source instanceof ScanTableSource scanned)
                    || scanned.getChangelogMode().containsOnly(RowKind.INSERT);
        } else if (name(node).equals("Join") && name(call(node, "getRight")).equals("Snapshot")) {
            return onlyInserts(call(node, "getLeft"));
        }
        boolean appends = name(node).equals("Join")
                ? call(node, "getJoinType").toString().equals("INNER") || isIntervalJoin(node)
                : APPENDING.contains(name(node));
        return appends && !map(inputs(node), this::onlyInserts).contains(false);
    }

    private Object withEqualTimes(Relations relations, Object node) throws ReflectiveOperationException {
        List<Object> inputs = inputs(node);
        List<List<Integer>> remaining = new ArrayList<>();
        for (Object input : inputs) {
            remaining.add(times(input).isEmpty() ? List.of() : times(converted(input)));
        }
        for (int i = 0; i < inputs.size(); i++) {
            List<Integer> lost = remaining.get(i).stream()
                    .filter(column -> !remaining.stream().allMatch(others -> others.contains(column)))
                    .toList();
            if (!lost.isEmpty()) {
                inputs.set(i, materializing(relations, inputs.get(i), lost));
            }
        }
        return Relations.withInputs(node, inputs);
    }

    /** Flink makes an ordinary timestamp of the result of any function but {@code CAST}. A builder of programs would simplify the call away. */
    private Object materializing(Relations relations, Object input, List<Integer> times)
            throws ReflectiveOperationException {
        List<Object> expressions = relations.columns(input, 0, Relations.width(input));
        List<Object> projection = new ArrayList<>();
        for (int column = 0; column < Relations.width(input); column++) {
            Object type = call(expressions.get(column), "getType");
            Object value = calcite.create(REX + "RexLocalRef", column, type);
            if (times.contains(column)) {
                expressions.add(relations.applyAs(type, "COALESCE", value));
                value = calcite.create(REX + "RexLocalRef", expressions.size() - 1, type);
            }
            projection.add(value);
        }
        Object row = call(input, "getRowType");
        Class<?> rowType = calcite.type("org.apache.calcite.rel.type.RelDataType");
        Object program = calcite.type(REX + "RexProgram")
                .getConstructor(rowType, List.class, List.class, calcite.type(REX + "RexLocalRef"), rowType)
                .newInstance(row, expressions, projection, null, row);
        return calcite.callStatic(LOGICAL + "Calc", "create", input, program);
    }

    /** The node as Flink's step will leave it. */
    private Object converted(Object node) throws ReflectiveOperationException {
        Object builder = call(call(node, "getCluster"), "getRexBuilder");
        return calcite.callStatic(PLANNER + "calcite.RelTimeIndicatorConverter", "convert", node, builder, false);
    }

    /** The columns of a node that are time attributes. */
    private List<Integer> times(Object node) throws ReflectiveOperationException {
        List<Integer> times = new ArrayList<>();
        for (Object field : list(call(call(node, "getRowType"), "getFieldList"))) {
            if (isTime(call(field, "getType"))) {
                times.add((Integer) call(field, "getIndex"));
            }
        }
        return times;
    }

    private boolean isTime(Object type) throws ReflectiveOperationException {
        return calcite.type(PLANNER + "plan.schema.TimeIndicatorRelDataType").isInstance(type);
    }

    private static String name(Object node) {
        return node.getClass().getName().replace(LOGICAL, "");
    }

    private static String kind(Object expression) throws ReflectiveOperationException {
        return call(expression, "getKind").toString();
    }
}
