package io.millrace.planner.logical;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Loads the package {@code calcite} of the module {@code flink-sql} so that it sees both Flink's planner and our other classes. The planner has a class loader of its own,
 * because it needs another version of Scala than the broker.
 */
final class RewriteLoader extends ClassLoader {
    private static final String PACKAGE = "io.millrace.flinksql.calcite.";
    private static final ClassLoader APPLICATION = Rewrites.class.getClassLoader();

    /** By the planner's loader, of which Flink has one for the life of the process. */
    private static final Map<ClassLoader, Rewrites> LOADED = new ConcurrentHashMap<>();

    private RewriteLoader(ClassLoader planner) {
        super("millrace-flink-sql", planner);
    }

    static Rewrites load(ClassLoader planner) {
        return LOADED.computeIfAbsent(planner, parent -> {
            try {
                return new RewriteLoader(parent)
                        .loadClass(PACKAGE + "PlannerAccess")
                        .asSubclass(Rewrites.class)
                        .getConstructor()
                        .newInstance();
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("The classes of millrace-flink-sql cannot be loaded", e);
            }
        });
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(PACKAGE)) {
            return (name.startsWith("io.millrace.") ? APPLICATION : getParent()).loadClass(name);
        }
        Class<?> loaded = findLoadedClass(name);
        return loaded == null ? findClass(name) : loaded;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        try (InputStream in = APPLICATION.getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = in.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
