package io.millrace.planner;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;

/**
 * Lets the planner leave a constant expression alone that it cannot compute, such as {@code 1 / 0}: perhaps no row ever asks
 * for it, as in {@code COALESCE(a, 1 / 0)}. Flink 2.3 refuses the statement instead, or fails with a null pointer where it
 * divides by a null. Nor is it to compute functions that are ours.
 */
final class ConstantExpressions {
    private static final String EXECUTOR = "org.apache.calcite.rex.RexExecutor";

    /** Functions that give other values here than in Flink's library, at least for some arguments. */
    private static final Pattern OURS = Pattern.compile("\\b(OVERLAY|TO_TIMESTAMP_LTZ|FLOOR|CEIL)\\(");

    private ConstantExpressions() {}

    /** To be called once for each environment. */
    static void leaveWhatFails(TableEnvironment environment) {
        try {
            Object flinksPlanner = ((TableEnvironmentImpl) environment).getPlanner();
            Object cluster = call(call(flinksPlanner, "plannerContext"), "getCluster");
            Object optimizer = call(cluster, "getPlanner");
            ClassLoader loader = flinksPlanner.getClass().getClassLoader();
            Class<?> executorType = loader.loadClass(EXECUTOR);
            Object flinks = call(optimizer, "getExecutor");
            Object tolerant =
                    Proxy.newProxyInstance(loader, new Class<?>[] {executorType}, (proxy, method, arguments) -> {
                        if (method.getName().equals("reduce")) {
                            reduce(flinks, method, arguments);
                            return null;
                        }
                        return method.invoke(flinks, arguments);
                    });
            optimizer.getClass().getMethod("setExecutor", executorType).invoke(optimizer, tolerant);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Flink's planner is not that of Flink 2.3", e);
        }
    }

    private static Object call(Object target, String method) throws ReflectiveOperationException {
        return target.getClass().getMethod(method).invoke(target);
    }

    @SuppressWarnings("unchecked")
    private static void reduce(Object flinks, Method method, Object[] arguments) throws IllegalAccessException {
        List<Object> expressions = (List<Object>) arguments[1];
        List<Object> reduced = (List<Object>) arguments[2];
        List<Object> left = expressions.stream()
                .filter(expression -> !OURS.matcher(expression.toString()).find())
                .toList();
        Iterator<Object> results = results(flinks, method, arguments[0], left).iterator();
        for (Object expression : expressions) {
            reduced.add(OURS.matcher(expression.toString()).find() ? expression : results.next());
        }
    }

    /** Computes all expressions at once, as usual, and one by one if any of them fails. */
    private static List<Object> results(Object flinks, Method method, Object builder, List<Object> expressions)
            throws IllegalAccessException {
        List<Object> results = new ArrayList<>();
        if (expressions.isEmpty() || succeeds(flinks, method, builder, expressions, results)) {
            return results;
        }
        results.clear();
        for (Object expression : expressions) {
            List<Object> alone = new ArrayList<>();
            boolean isReduced = succeeds(flinks, method, builder, List.of(expression), alone);
            results.add(isReduced ? alone.get(0) : expression);
        }
        return results;
    }

    private static boolean succeeds(
            Object flinks, Method method, Object builder, List<Object> expressions, List<Object> reduced)
            throws IllegalAccessException {
        try {
            method.invoke(flinks, builder, expressions, reduced);
            return true;
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof RuntimeException) {
                return false;
            }
            throw new IllegalStateException(e.getCause());
        }
    }
}
