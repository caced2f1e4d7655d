package io.millrace.planner;

import static io.millrace.planner.Calcite.call;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.jspecify.annotations.Nullable;

/**
 * Tells Flink's planner that the result of {@code GROUPING SETS} has no unique key. It takes the grouping columns for one, although a
 * subtotal looks like the group of NULL, and then drops a {@code DISTINCT} or {@code GROUP BY}, or the one inside {@code EXCEPT} or {@code IN}.
 */
final class GroupingSetKeys {
    private static final String METADATA = "org.apache.calcite.rel.metadata.";

    private final ClassLoader loader;
    private final Class<?> aggregate;
    private final Method revise;

    private GroupingSetKeys(ClassLoader loader) throws ReflectiveOperationException {
        this.loader = loader;
        this.aggregate = loader.loadClass("org.apache.calcite.rel.core.Aggregate");
        this.revise = loader.loadClass(METADATA + "RelMetadataQueryBase").getDeclaredMethod("revise", Class.class);
        revise.setAccessible(true);
    }

    static boolean isNeededFor(SqlStatement statement) {
        return statement.tokens().stream()
                .anyMatch(token -> token.isWord("GROUPING") || token.isWord("ROLLUP") || token.isWord("CUBE"));
    }

    /** Holds for all later statements of the environment. */
    static void correct(TableEnvironment environment) {
        try {
            Object planner = ((TableEnvironmentImpl) environment).getPlanner();
            GroupingSetKeys keys = new GroupingSetKeys(planner.getClass().getClassLoader());
            Object cluster = call(call(planner, "plannerContext"), "getCluster");
            Supplier<?> usual = (Supplier<?>) call(cluster, "getMetadataQuerySupplier");
            Supplier<Object> corrected = () -> keys.corrected(usual.get());
            cluster.getClass()
                    .getMethod("setMetadataQuerySupplier", Supplier.class)
                    .invoke(cluster, corrected);
            cluster.getClass().getMethod("invalidateMetadataQuery").invoke(cluster);
        } catch (ReflectiveOperationException e) {
            throw otherPlanner(e);
        }
    }

    private Object corrected(Object query) {
        try {
            Class<?> ofCalcite = loader.loadClass(METADATA + "RelMetadataQuery");
            intercept(query, ofCalcite.getDeclaredField("columnUniquenessHandler"), arguments -> false);
            intercept(query, ofCalcite.getDeclaredField("uniqueKeysHandler"), arguments -> Set.of());
            intercept(query, query.getClass().getDeclaredField("uniqueGroupsHandler"), arguments -> arguments[2]);
            for (String name : Set.of("distinctRowCountHandler", "populationSizeHandler")) {
                Field estimate = ofCalcite.getDeclaredField(name);
                install(query, estimate, unknownIfFailing(new Handler(query, estimate.getType(), null)));
            }
            return query;
        } catch (ReflectiveOperationException e) {
            throw otherPlanner(e);
        }
    }

    /** @param answer for grouping sets, from the arguments of the handler's method; the first is the node */
    private void intercept(Object query, Field handler, Function<Object[], Object> answer)
            throws ReflectiveOperationException {
        install(query, handler, new Handler(query, handler.getType(), answer));
    }

    private void install(Object query, Field field, InvocationHandler handler) throws ReflectiveOperationException {
        field.setAccessible(true);
        field.set(query, Proxy.newProxyInstance(loader, new Class<?>[] {field.getType()}, handler));
    }

    /** If a key of grouping sets is also aggregated, Flink asks their input for the number of values in a column that it does not have. */
    private static InvocationHandler unknownIfFailing(InvocationHandler estimate) {
        return (proxy, method, arguments) -> {
            try {
                return estimate.invoke(proxy, method, arguments);
            } catch (IndexOutOfBoundsException e) {
                return null;
            }
        };
    }

    private final class Handler implements InvocationHandler {
        private final Object query;
        private final Class<?> type;
        private final @Nullable Function<Object[], Object> answer;

        /** Calcite generates it when it is first needed. */
        private @Nullable Object usual;

        Handler(Object query, Class<?> type, @Nullable Function<Object[], Object> answer) {
            this.query = query;
            this.type = type;
            this.answer = answer;
        }

        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
            try {
                if (answer != null
                        && arguments != null
                        && aggregate.isInstance(arguments[0])
                        && !call(arguments[0], "getGroupType").toString().equals("SIMPLE")) {
                    return answer.apply(arguments);
                }
                usual = usual == null ? revise.invoke(query, type) : usual;
                return method.invoke(usual, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }
    }

    static LinkageError otherPlanner(ReflectiveOperationException cause) {
        return new LinkageError("Flink's planner is not that of Flink 2.3", cause);
    }
}
