package io.millrace.planner;

import static io.millrace.planner.Calcite.call;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;

/**
 * Corrects the rule that moves an aggregate before a join. Where a side of the join has one row for each group, the rule takes a column
 * for its sum. For {@code $SUM0}, a part of {@code AVG}, Calcite then gives the reference to that column the type of the sum without a cast,
 * so that a {@code DECIMAL(7, 2)} is read as a {@code DECIMAL(38, 2)}. The corrected rule builds its projections with that cast.
 */
final class SumsBeforeJoins {
    private static final String RULE =
            "org.apache.flink.table.planner.plan.rules.logical.FlinkAggregateJoinTransposeRule";
    private static final String FACTORIES = "org.apache.calcite.rel.core.RelFactories";

    private final Calcite calcite;
    private final Class<?> referenceType;
    private final Class<?> callType;
    private final Object original;
    private final Object corrected;

    SumsBeforeJoins(ClassLoader loader) throws ReflectiveOperationException {
        calcite = new Calcite(loader);
        referenceType = calcite.type("org.apache.calcite.rex.RexInputRef");
        callType = calcite.type("org.apache.calcite.rex.RexCall");
        original = calcite.type(RULE).getField("EXTENDED").get(null);
        Object usual =
                calcite.type(FACTORIES).getField("DEFAULT_PROJECT_FACTORY").get(null);
        InvocationHandler handler = (proxy, method, arguments) -> project(usual, method, arguments);
        Object projections =
                Proxy.newProxyInstance(loader, new Class<?>[] {calcite.type(FACTORIES + "$ProjectFactory")}, handler);
        corrected = calcite.create(
                RULE,
                calcite.type("org.apache.calcite.rel.logical.LogicalAggregate"),
                calcite.type("org.apache.calcite.rel.logical.LogicalJoin"),
                calcite.callStatic("org.apache.calcite.tools.RelBuilder", "proto", (Object) new Object[] {projections}),
                true);
    }

    /** The rule itself, unless it is the faulty one. */
    Object inPlaceOf(Object rule) {
        return original.equals(rule) ? corrected : rule;
    }

    private Object project(Object usual, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("createProject")) {
            arguments[2] = withCasts(arguments[0], (List<?>) arguments[2]);
        }
        try {
            return method.invoke(usual, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    private List<Object> withCasts(Object input, List<?> expressions) throws ReflectiveOperationException {
        List<Object> results = new ArrayList<>();
        for (Object expression : expressions) {
            results.add(withCast(input, expression));
        }
        return results;
    }

    private Object withCast(Object input, Object expression) throws ReflectiveOperationException {
        Object type = call(expression, "getType");
        if (callType.isInstance(expression)) {
            List<?> operands = (List<?>) call(expression, "getOperands");
            List<Object> others = withCasts(input, operands);
            return others.equals(operands) ? expression : call(expression, "clone", type, others);
        } else if (!referenceType.isInstance(expression)) {
            return expression;
        }
        Object builder = call(call(input, "getCluster"), "getRexBuilder");
        Object column = call(builder, "makeInputRef", input, call(expression, "getIndex"));
        return call(column, "getType").equals(type) ? expression : call(builder, "makeAbstractCast", type, column);
    }
}
