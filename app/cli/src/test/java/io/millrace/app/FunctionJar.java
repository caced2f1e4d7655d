package io.millrace.app;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/** A jar with one class of a user, compiled here and on no class path. */
public final class FunctionJar {
    private FunctionJar() {}

    /**
     * Compiles a class and packs it.
     *
     * @param className without nested classes, in package {@code example} unless it names another
     * @param source the class, without its package
     */
    public static void write(Path jar, String className, String source) throws IOException {
        write(jar, className, source, null);
    }

    /** The same for a class that is found by what it does, such as a {@code org.apache.flink.table.factories.Factory}. */
    static void writeService(Path jar, String className, String source, String service) throws IOException {
        write(jar, className, source, service);
    }

    private static void write(Path jar, String className, String source, @Nullable String service) throws IOException {
        Path directory = Files.createTempDirectory(jar.getParent(), "classes");
        String name = className.contains(".") ? className : "example." + className;
        int dot = name.lastIndexOf('.');
        String classFile = name.replace('.', '/') + ".class";
        Path file = directory.resolve(name.substring(dot + 1) + ".java");
        Files.writeString(
                file, "package " + name.substring(0, dot) + ";\nimport org.apache.flink.table.functions.*;\n" + source);
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        int exit = compiler.run(null, null, null, "-cp", classPath, "-d", directory.toString(), file.toString());
        if (exit != 0) {
            throw new IllegalStateException(className + " does not compile");
        }
        try (OutputStream bytes = Files.newOutputStream(jar);
                JarOutputStream out = new JarOutputStream(bytes)) {
            out.putNextEntry(new JarEntry(classFile));
            out.write(Files.readAllBytes(directory.resolve(classFile)));
            if (service != null) {
                out.putNextEntry(new JarEntry("META-INF/services/" + service));
                out.write(name.getBytes(StandardCharsets.UTF_8));
            }
        }
    }
}
