package io.millrace.planner;

import static io.millrace.planner.Calcite.call;
import static io.millrace.planner.Calcite.field;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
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

    Collection<?> variablesUsed(Object node) throws ReflectiveOperationException {
        return (Collection<?>) calcite.callStatic("org.apache.calcite.plan.RelOptUtil", "getVariablesUsed", node);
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

    /** The subqueries in an expression, without those within them. */
    List<Object> subqueries(Object expression) throws ReflectiveOperationException {
        List<Object> found = new ArrayList<>();
        if (isExpression(expression, "RexSubQuery")) {
            found.add(expression);
        }
        if (isExpression(expression, "RexCall")) {
            for (Object operand : list(call(expression, "getOperands"))) {
                found.addAll(subqueries(operand));
            }
        }
        return found;
    }

    // ---- expressions

    /** References to the columns of a node from one position to before another. */
    List<Object> columns(Object node, int from, int to) throws ReflectiveOperationException {
        return map(IntStream.range(from, to).boxed().toList(), column -> call(builder, "makeInputRef", node, column));
    }

    List<Object> shifted(List<Object> expressions, int by) throws ReflectiveOperationException {
        return map(expressions, expression -> calcite.callStatic(REX + "RexUtil", "shift", expression, by));
    }

    /** The expression with the input columns from one position on moved to the right. */
    Object shifted(Object expression, int from, int by) throws ReflectiveOperationException {
        return calcite.callStatic(REX + "RexUtil", "shift", expression, from, by);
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

    Object and(List<Object> conditions) throws ReflectiveOperationException {
        return calcite.callStatic(REX + "RexUtil", "composeConjunction", builder, conditions);
    }

    List<Object> conjuncts(Object condition) throws ReflectiveOperationException {
        return list(calcite.callStatic("org.apache.calcite.plan.RelOptUtil", "conjunctions", condition));
    }

    /** Whether an expression is certain to be NULL if all these columns are. */
    boolean isNullIf(Object expression, List<Integer> columns) throws ReflectiveOperationException {
        return (boolean) calcite.callStatic("org.apache.calcite.plan.Strong", "isNull", expression, bits(columns));
    }

    Object bigint(long value) throws ReflectiveOperationException {
        return call(builder, "makeBigintLiteral", BigDecimal.valueOf(value));
    }

    Object nullOf(Object type) throws ReflectiveOperationException {
        return call(builder, "makeNullLiteral", type);
    }

    Object exists(Object subquery) throws ReflectiveOperationException {
        return calcite.callStatic(REX + "RexSubQuery", "exists", subquery);
    }

    Object zero(Object type) throws ReflectiveOperationException {
        return call(builder, "makeZeroLiteral", type);
    }

    Object as(Object type, Object expression) throws ReflectiveOperationException {
        return call(expression, "getType").equals(type)
                ? expression
                : call(builder, "makeAbstractCast", type, expression);
    }

    Object nullable(Object type, boolean isNullable) throws ReflectiveOperationException {
        return call(call(builder, "getTypeFactory"), "createTypeWithNullability", type, isNullable);
    }

    /** References to the columns of a node through a correlation variable. */
    List<Object> correlated(Object node, Object variable) throws ReflectiveOperationException {
        Object row = call(builder, "makeCorrel", call(node, "getRowType"), variable);
        return map(
                IntStream.range(0, width(node)).boxed().toList(),
                column -> call(builder, "makeFieldAccess", row, column));
    }

    /** {@code ROW_NUMBER()} over a node, in the order of some {@code RelFieldCollation}s. */
    Object rowNumber(Object node, List<Object> partition, List<Object> order) throws ReflectiveOperationException {
        List<Object> keys = map(order, key -> {
            List<String> flags = new ArrayList<>();
            if ((boolean) call(call(key, "getDirection"), "isDescending")) {
                flags.add("DESCENDING");
            }
            String nulls = field(key, "nullDirection").toString();
            if (!nulls.equals("UNSPECIFIED")) {
                flags.add("NULLS_" + nulls);
            }
            Set<Object> kinds = Set.copyOf(
                    map(flags, flag -> calcite.callStatic("org.apache.calcite.sql.SqlKind", "valueOf", flag)));
            return calcite.create(
                    REX + "RexFieldCollation", call(builder, "makeInputRef", node, call(key, "getFieldIndex")), kinds);
        });
        Class<?> bounds = calcite.type(REX + "RexWindowBounds");
        return call(
                builder,
                "makeOver",
                call(bigint(0), "getType"),
                operator("ROW_NUMBER"),
                List.of(),
                partition,
                immutable("List", keys),
                bounds.getField("UNBOUNDED_PRECEDING").get(null),
                bounds.getField("CURRENT_ROW").get(null),
                true,
                true,
                false,
                false,
                false);
    }

    /** A call with {@code OVER}, with other operands and sort keys, and with more partition keys. */
    Object over(Object over, Mapping operands, List<Object> partition) throws ReflectiveOperationException {
        return over(over, map(call(over, "getOperands"), operands), operands, partition);
    }

    /** A call with {@code OVER}, with other arguments. */
    Object withArguments(Object over, List<Object> arguments) throws ReflectiveOperationException {
        return over(over, arguments, key -> key, List.of());
    }

    private Object over(Object over, List<Object> arguments, Mapping operands, List<Object> partition)
            throws ReflectiveOperationException {
        Object window = call(over, "getWindow");
        List<Object> keys = map(
                field(window, "orderKeys"),
                key -> calcite.create(
                        REX + "RexFieldCollation", operands.of(call(key, "getKey")), call(key, "getValue")));
        return call(
                builder,
                "makeOver",
                call(over, "getType"),
                call(over, "getAggOperator"),
                arguments,
                concat(map(field(window, "partitionKeys"), operands), partition),
                immutable("List", keys),
                call(window, "getLowerBound"),
                call(window, "getUpperBound"),
                call(window, "isRows"),
                true,
                false,
                call(over, "isDistinct"),
                call(over, "ignoreNulls"));
    }

    /** A field of another row. */
    Object access(Object row, int index) throws ReflectiveOperationException {
        return call(builder, "makeFieldAccess", row, index);
    }

    Object ascending(int column) throws ReflectiveOperationException {
        return calcite.create(REL + "RelFieldCollation", column);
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

    /** @param variables those by which its subqueries read the row */
    Object project(Object input, List<Object> expressions, Object type, Set<Object> variables)
            throws ReflectiveOperationException {
        return calcite.callStatic(
                REL + "logical.LogicalProject", "create", input, List.of(), expressions, type, variables);
    }

    /** Constant rows with a further column. */
    Object valuesWith(Object values, Object literal) throws ReflectiveOperationException {
        Object type = call(project(values, concat(columns(values, 0, width(values)), List.of(literal))), "getRowType");
        List<Object> rows =
                map(call(values, "getTuples"), row -> immutable("List", concat(list(row), List.of(literal))));
        return calcite.callStatic(
                REL + "logical.LogicalValues", "create", call(values, "getCluster"), type, immutable("List", rows));
    }

    Object filter(Object input, Object condition) throws ReflectiveOperationException {
        return calcite.callStatic(REL + "logical.LogicalFilter", "create", input, condition);
    }

    /** @param variables those by which the subqueries of the condition read the row */
    Object filter(Object input, Object condition, Set<Object> variables) throws ReflectiveOperationException {
        return calcite.callStatic(
                REL + "logical.LogicalFilter", "create", input, condition, immutable("Set", variables));
    }

    /** @param type the name of a {@code JoinRelType} */
    Object join(Object left, Object right, Object condition, String type) throws ReflectiveOperationException {
        return calcite.callStatic(
                REL + "logical.LogicalJoin", "create", left, right, List.of(), condition, Set.of(), joinType(type));
    }

    Object correlate(Object left, Object right, Object variable, List<Integer> required, String type)
            throws ReflectiveOperationException {
        return calcite.callStatic(
                REL + "logical.LogicalCorrelate",
                "create",
                left,
                right,
                List.of(),
                variable,
                bits(required),
                joinType(type));
    }

    Object aggregate(Object input, List<Integer> keys, List<Object> calls) throws ReflectiveOperationException {
        return calcite.callStatic(
                REL + "logical.LogicalAggregate", "create", input, List.of(), bits(keys), List.of(bits(keys)), calls);
    }

    private Object joinType(String name) throws ReflectiveOperationException {
        return calcite.callStatic(REL + "core.JoinRelType", "valueOf", name);
    }

    private Object bits(List<Integer> columns) throws ReflectiveOperationException {
        return calcite.type("org.apache.calcite.util.ImmutableBitSet")
                .getMethod("of", Iterable.class)
                .invoke(null, columns);
    }
}
