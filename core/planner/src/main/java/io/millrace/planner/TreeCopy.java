package io.millrace.planner;

import static io.millrace.planner.Calcite.call;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Copies of Calcite's tree of a query, which is read by reflection, since only Flink's planner sees Calcite: one in which every table
 * that is read has a mark of its own, and the times of temporal joins are constants; and back.
 */
final class TreeCopy {
    private static final String MARK = "millrace.reading";

    private final ClassLoader loader;
    private final Class<?> node;
    private final Class<?> scan;
    private final Class<?> snapshot;
    private final Class<?> traits;
    private final Class<?> expression;
    /** What stands for a time, by its text, with that time. */
    private final Map<String, Object> times = new HashMap<>();

    private int marks;

    TreeCopy(ClassLoader loader) throws ClassNotFoundException {
        this.loader = loader;
        this.node = loader.loadClass("org.apache.calcite.rel.RelNode");
        this.scan = loader.loadClass("org.apache.calcite.rel.logical.LogicalTableScan");
        this.snapshot = loader.loadClass("org.apache.calcite.rel.logical.LogicalSnapshot");
        this.traits = loader.loadClass("org.apache.calcite.plan.RelTraitSet");
        this.expression = loader.loadClass("org.apache.calcite.rex.RexNode");
    }

    Object marked(Object tree) throws ReflectiveOperationException {
        if (scan.isInstance(tree)) {
            List<Object> hints = new ArrayList<>((List<?>) call(tree, "getHints"));
            hints.add(hint(new Calcite(loader), "OPTIONS", marks++));
            return scan(tree, hints);
        } else if (snapshot.isInstance(tree)
                && call(tree, "getPeriod").toString().startsWith("$cor")) {
            Object constant = constant(call(tree, "getCluster"));
            times.put(constant.toString(), call(tree, "getPeriod"));
            return snapshot(tree, marked(inputs(tree).get(0)), constant);
        }
        List<Object> inputs = new ArrayList<>();
        for (Object input : inputs(tree)) {
            inputs.add(marked(input));
        }
        return copy(tree, inputs);
    }

    Object unmarked(Object tree) throws ReflectiveOperationException {
        if (scan.isInstance(tree)) {
            List<Object> hints = new ArrayList<>((List<?>) call(tree, "getHints"));
            return hints.removeIf(hint -> hint.toString().contains(MARK)) ? scan(tree, hints) : tree;
        }
        List<Object> inputs = new ArrayList<>();
        for (Object input : inputs(tree)) {
            inputs.add(unmarked(input));
        }
        Object time =
                snapshot.isInstance(tree) ? times.get(call(tree, "getPeriod").toString()) : null;
        return time == null ? copy(tree, inputs) : snapshot(tree, inputs.get(0), time);
    }

    /** A hint that equals no other one, as long as the numbers differ. */
    static Object hint(Calcite calcite, String name, int number) throws ReflectiveOperationException {
        Object builder = calcite.callStatic("org.apache.calcite.rel.hint.RelHint", "builder", name);
        return call(call(builder, "hintOption", MARK, String.valueOf(number)), "build");
    }

    /** A time that no other constant has. */
    private Object constant(Object cluster) throws ReflectiveOperationException {
        Class<?> text = loader.loadClass("org.apache.calcite.util.TimestampString");
        Object time = text.getMethod("fromMillisSinceEpoch", long.class).invoke(null, (long) marks++);
        Object builder = call(cluster, "getRexBuilder");
        return builder.getClass()
                .getMethod("makeTimestampLiteral", text, int.class)
                .invoke(builder, time, 3);
    }

    private List<?> inputs(Object tree) throws ReflectiveOperationException {
        return (List<?>) node.getMethod("getInputs").invoke(tree);
    }

    private Object scan(Object tree, List<Object> hints) throws ReflectiveOperationException {
        return scan.getMethod(
                        "create",
                        loader.loadClass("org.apache.calcite.plan.RelOptCluster"),
                        loader.loadClass("org.apache.calcite.plan.RelOptTable"),
                        List.class)
                .invoke(null, call(tree, "getCluster"), call(tree, "getTable"), hints);
    }

    private Object snapshot(Object tree, Object input, Object time) throws ReflectiveOperationException {
        return snapshot.getMethod("copy", traits, node, expression)
                .invoke(tree, call(tree, "getTraitSet"), input, time);
    }

    private Object copy(Object tree, List<Object> inputs) throws ReflectiveOperationException {
        return inputs.isEmpty()
                ? tree
                : node.getMethod("copy", traits, List.class).invoke(tree, call(tree, "getTraitSet"), inputs);
    }
}
