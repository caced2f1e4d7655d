package io.millrace.planner;

import static io.millrace.planner.Calcite.call;
import static io.millrace.planner.Calcite.field;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads and builds the logical nodes and the expressions of Calcite, by reflection. */
final class Relations {
    private static final String REL = "org.apache.calcite.rel.";
    private static final String REX = "org.apache.calcite.rex.";
    private static final String IMMUTABLE = "org.apache.flink.calcite.shaded.com.google.common.collect.Immutable";

    private final Calcite calcite;
    private final Object builder;

    interface Mapping {
        Object of(Object value) throws ReflectiveOperationException;
    }

    /** @param tree any node of the query */
    Relations(Calcite calcite, Object tree) throws ReflectiveOperationException {
        this.calcite = calcite;
        this.builder = call(call(tree, "getCluster"), "getRexBuilder");
    }

    static List<Object> list(Object values) {
        return new ArrayList<>((Collection<?>) values);
    }

    static List<Object> map(Object values, Mapping mapping) throws ReflectiveOperationException {
        List<Object> mapped = new ArrayList<>();
        for (Object value : (Collection<?>) values) {
            mapped.add(mapping.of(value));
        }
        return mapped;
    }

    static List<Object> concat(List<?> first, List<?> second) {
        return Stream.<Object>concat(first.stream(), second.stream()).toList();
    }

    static List<Object> inputs(Object node) throws ReflectiveOperationException {
        return list(call(node, "getInputs"));
    }

    static Object withInputs(Object node, List<Object> inputs) throws ReflectiveOperationException {
        return inputs.equals(inputs(node)) ? node : call(node, "copy", call(node, "getTraitSet"), inputs);
    }

    static int width(Object node) throws ReflectiveOperationException {
        return (int) call(call(node, "getRowType"), "getFieldCount");
    }

    /** @param name that of a class of {@code org.apache.calcite.rel.core} */
    boolean is(Object node, String name) throws ReflectiveOperationException {
        return calcite.type(REL + "core." + name).isInstance(node);
    }

    /** @param name that of a class of {@code org.apache.calcite.rex} */
    boolean isExpression(Object expression, String name) throws ReflectiveOperationException {
        return calcite.type(REX + name).isInstance(expression);
    }

    /** Those of the nodes in which a subquery or a correlation variable can stand. */
    List<Object> expressions(Object node) throws ReflectiveOperationException {
        if (is(node, "Project")) {
            return list(call(node, "getProjects"));
        } else if (is(node, "Filter") || is(node, "Join")) {
            return List.of(call(node, "getCondition"));
        }
        return is(node, "TableFunctionScan") ? List.of(call(node, "getCall")) : List.of();
    }

    // ---- expressions

    /** References to the columns of a node from one position to before another. */
    List<Object> columns(Object node, int from, int to) throws ReflectiveOperationException {
        return map(IntStream.range(from, to).boxed().toList(), column -> call(builder, "makeInputRef", node, column));
    }

    /** @param operator the name of a constant of {@code SqlStdOperatorTable} */
    Object apply(String operator, Object... operands) throws ReflectiveOperationException {
        return call(builder, "makeCall", operator(operator), List.of(operands));
    }

    /** The same with a given type of the result. */
    Object applyAs(Object type, String operator, Object... operands) throws ReflectiveOperationException {
        return call(builder, "makeCall", type, operator(operator), List.of(operands));
    }

    List<Integer> columnsUsed(Object expression) throws ReflectiveOperationException {
        return list(call(
                        calcite.callStatic("org.apache.calcite.plan.RelOptUtil$InputFinder", "bits", expression),
                        "asList"))
                .stream()
                .map(Integer.class::cast)
                .toList();
    }

    private Object operator(String name) throws ReflectiveOperationException {
        return calcite.type("org.apache.calcite.sql.fun.SqlStdOperatorTable")
                .getField(name)
                .get(null);
    }

    Object bigint(long value) throws ReflectiveOperationException {
        return call(builder, "makeBigintLiteral", BigDecimal.valueOf(value));
    }

    Object as(Object type, Object expression) throws ReflectiveOperationException {
        return call(expression, "getType").equals(type)
                ? expression
                : call(builder, "makeAbstractCast", type, expression);
    }

    Object nullable(Object type, boolean isNullable) throws ReflectiveOperationException {
        return call(call(builder, "getTypeFactory"), "createTypeWithNullability", type, isNullable);
    }

    /** A call with {@code OVER}, with other arguments. */
    Object withArguments(Object over, List<Object> arguments) throws ReflectiveOperationException {
        Object window = call(over, "getWindow");
        return call(
                builder,
                "makeOver",
                call(over, "getType"),
                call(over, "getAggOperator"),
                arguments,
                field(window, "partitionKeys"),
                field(window, "orderKeys"),
                call(window, "getLowerBound"),
                call(window, "getUpperBound"),
                call(window, "isRows"),
                true,
                false,
                call(over, "isDistinct"),
                call(over, "ignoreNulls"));
    }

    private Object immutable(String kind, Collection<Object> values) throws ReflectiveOperationException {
        return calcite.type(IMMUTABLE + kind)
                .getMethod("copyOf", Collection.class)
                .invoke(null, values);
    }

    // ---- nodes

    Object project(Object input, List<Object> expressions) throws ReflectiveOperationException {
        return project(
                input,
                expressions,
                IntStream.range(0, expressions.size()).mapToObj(i -> "$f" + i).toList());
    }

    /** @param names of the columns, or the type of the row */
    Object project(Object input, List<Object> expressions, Object names) throws ReflectiveOperationException {
        return calcite.callStatic(REL + "logical.LogicalProject", "create", input, List.of(), expressions, names);
    }

    /** Constant rows with a further column. */
    Object valuesWith(Object values, Object literal) throws ReflectiveOperationException {
        Object type = call(project(values, concat(columns(values, 0, width(values)), List.of(literal))), "getRowType");
        List<Object> rows =
                map(call(values, "getTuples"), row -> immutable("List", concat(list(row), List.of(literal))));
        return calcite.callStatic(
                REL + "logical.LogicalValues", "create", call(values, "getCluster"), type, immutable("List", rows));
    }
}
