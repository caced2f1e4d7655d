package io.millrace.expression;

import io.millrace.data.NotNativeException;
import io.millrace.expression.runtime.GeneratedCode;
import java.io.IOException;
import java.io.StringReader;
import java.lang.reflect.Constructor;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.function.Supplier;
import org.codehaus.commons.compiler.CompileException;
import org.codehaus.commons.compiler.InternalCompilerException;
import org.codehaus.commons.compiler.util.reflect.ByteArrayClassLoader;
import org.codehaus.janino.ClassLoaderIClassLoader;
import org.codehaus.janino.IClassLoader;
import org.codehaus.janino.Parser;
import org.codehaus.janino.Scanner;
import org.codehaus.janino.UnitCompiler;

/** Loads generated source, by Janino. */
final class JavaCompiler {
    private static final ClassLoader CLASSES = new RememberingLoader(JavaCompiler.class.getClassLoader());

    /** Janino's descriptions of the classes that generated code uses. They are costly to build, and not thread-safe. */
    private static final Queue<IClassLoader> IDLE_TYPES =
            new ArrayBlockingQueue<>(2 * Runtime.getRuntime().availableProcessors());

    private static final int MAX_CACHED = 256;
    private static final int MAX_CACHED_CHARS = 1 << 15;

    /** By source. An edit compiles both versions of a plan several times, and most of their expressions are the same. */
    private static final Map<String, Constructor<?>> RECENT =
            Collections.synchronizedMap(new LinkedHashMap<>(MAX_CACHED, 0.75f, true) {
                @Override
                protected boolean removeEldestEntry(Map.Entry<String, Constructor<?>> eldest) {
                    return size() > MAX_CACHED;
                }
            });

    private JavaCompiler() {}

    /** A constructor of instances of the generated class. */
    static Supplier<GeneratedCode> load(String className, String source, Object[] constants) {
        Constructor<?> known = RECENT.get(source);
        Constructor<?> constructor = known == null ? compile(className, source) : known;
        if (known == null && source.length() <= MAX_CACHED_CHARS) {
            RECENT.put(source, constructor);
        }
        return () -> newInstance(constructor, constants);
    }

    private static Constructor<?> compile(String className, String source) {
        IClassLoader types =
                Objects.requireNonNullElseGet(IDLE_TYPES.poll(), () -> new ClassLoaderIClassLoader(CLASSES));
        try {
            var unit = new Parser(new Scanner(null, new StringReader(source))).parseAbstractCompilationUnit();
            Map<String, byte[]> classes = new HashMap<>();
            // With line numbers, which tell which expression has failed.
            new UnitCompiler(unit, types)
                    .compileUnit(false, true, false, file -> classes.put(file.getThisClassName(), file.toByteArray()));
            IDLE_TYPES.offer(types);
            return new ByteArrayClassLoader(classes, CLASSES)
                    .loadClass(className)
                    .getConstructor(Object[].class);
        } catch (InternalCompilerException e) {
            throw new NotNativeException("expressions too long for one class of the JVM: " + innermost(e));
        } catch (CompileException | IOException | ReflectiveOperationException e) {
            throw new IllegalStateException("generated code does not compile: " + e.getMessage() + "\n" + source, e);
        }
    }

    private static String innermost(Throwable failure) {
        return failure.getCause() == null ? String.valueOf(failure.getMessage()) : innermost(failure.getCause());
    }

    private static GeneratedCode newInstance(Constructor<?> constructor, Object[] constants) {
        try {
            return (GeneratedCode) constructor.newInstance((Object) constants);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("generated class cannot be instantiated", e);
        }
    }
}
