package io.millrace.expression;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers which classes there are not. Janino asks for each simple name in every package that is imported; to find out that a
 * class is missing, the JVM looks through the whole class path, each time.
 */
final class RememberingLoader extends ClassLoader {
    /** Names in generated code are those of our own classes, so there are few. */
    private final Map<String, ClassNotFoundException> missing = new ConcurrentHashMap<>();

    RememberingLoader(ClassLoader parent) {
        super(parent);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        ClassNotFoundException known = missing.get(name);
        if (known != null) {
            throw known;
        }
        try {
            return super.loadClass(name, resolve);
        } catch (ClassNotFoundException e) {
            missing.put(name, e);
            throw e;
        }
    }
}
