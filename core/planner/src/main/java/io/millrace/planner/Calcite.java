package io.millrace.planner;

import java.lang.invoke.MethodType;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Calls the classes of Flink's planner by reflection, since they are in a class loader of their own. */
final class Calcite {
    private static final Method[] NONE = {};

    /** The public methods of a class by name. Reflection copies all of them for each request. */
    private static final ClassValue<Map<String, Method[]>> METHODS = new ClassValue<>() {
        @Override
        protected Map<String, Method[]> computeValue(Class<?> type) {
            return Stream.of(type.getMethods())
                    .collect(Collectors.groupingBy(
                            Method::getName,
                            Collectors.collectingAndThen(Collectors.toList(), same -> same.toArray(NONE))));
        }
    };

    private final ClassLoader loader;
    private final Map<String, Class<?>> types = new HashMap<>();

    Calcite(ClassLoader loader) {
        this.loader = loader;
    }

    Class<?> type(String name) throws ClassNotFoundException {
        Class<?> type = types.get(name);
        if (type == null) {
            type = loader.loadClass(name);
            types.put(name, type);
        }
        return type;
    }

    Object create(String type, Object... arguments) throws ReflectiveOperationException {
        return find(type(type).getConstructors(), arguments).newInstance(arguments);
    }

    Object callStatic(String type, String method, Object... arguments) throws ReflectiveOperationException {
        return find(METHODS.get(type(type)).getOrDefault(method, NONE), arguments)
                .invoke(null, arguments);
    }

    static Object call(Object target, String method, Object... arguments) throws ReflectiveOperationException {
        Method found = find(METHODS.get(target.getClass()).getOrDefault(method, NONE), arguments);
        found.setAccessible(true); // The class of the target may not be public.
        return found.invoke(target, arguments);
    }

    static Object field(Object target, String name) throws ReflectiveOperationException {
        return target.getClass().getField(name).get(target);
    }

    static Object privateField(Object target, String name) throws ReflectiveOperationException {
        Field field = target.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(target);
    }

    private static <T extends Executable> T find(T[] candidates, Object[] arguments) throws NoSuchMethodException {
        for (T candidate : candidates) {
            Class<?>[] types = candidate.getParameterTypes();
            if (types.length == arguments.length
                    && IntStream.range(0, types.length).allMatch(i -> MethodType.methodType(types[i])
                            .wrap()
                            .returnType()
                            .isInstance(arguments[i]))) {
                return candidate;
            }
        }
        throw new NoSuchMethodException("for the arguments " + Arrays.toString(arguments));
    }
}
