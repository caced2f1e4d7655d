package io.millrace.app.pipeline;

import io.millrace.base.FileTrees;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The jars in {@code lib/} of the working directory and of the installation: Flink connectors, formats and functions. */
public final class UserLibraries implements AutoCloseable {
    private final List<Path> jars;
    private final ClassLoader classLoader;

    private UserLibraries(List<Path> jars, ClassLoader classLoader) {
        this.jars = jars;
        this.classLoader = classLoader;
    }

    /** The folders that there can be. */
    static Set<Path> directories() {
        Set<Path> directories = new LinkedHashSet<>();
        directories.add(Path.of("lib").toAbsolutePath().normalize());
        String home = System.getProperty("millrace.home");
        if (home != null) {
            directories.add(Path.of(home, "lib").toAbsolutePath().normalize());
        }
        return directories;
    }

    /** The jars that a process which starts now would load. */
    public static List<Path> findJars() {
        List<Path> jars = new ArrayList<>();
        for (Path directory : directories()) {
            jars.addAll(jarsIn(directory));
        }
        return jars;
    }

    public static UserLibraries load() {
        List<Path> jars = findJars();
        ClassLoader own = UserLibraries.class.getClassLoader();
        if (jars.isEmpty()) {
            return new UserLibraries(jars, own);
        }
        ClassLoader withJars =
                new URLClassLoader("lib", jars.stream().map(UserLibraries::url).toArray(URL[]::new), own);
        // Classes that options name, such as messages of Protobuf, are looked for here by Flink's formats and ours;
        // threads
        // that are started from now on have it from this one.
        Thread.currentThread().setContextClassLoader(withJars);
        return new UserLibraries(jars, withJars);
    }

    static List<Path> jarsIn(Path directory) {
        try {
            return FileTrees.list(directory, ".jar");
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.IO, "Folder " + directory + " cannot be read: " + e.getMessage(), null, e);
        }
    }

    private static URL url(Path jar) {
        try {
            return jar.toUri().toURL();
        } catch (MalformedURLException e) {
            throw new UncheckedIOException(e);
        }
    }

    List<Path> jars() {
        return jars;
    }

    public ClassLoader classLoader() {
        return classLoader;
    }

    @Override
    public void close() {
        if (classLoader instanceof URLClassLoader closeable) {
            if (Thread.currentThread().getContextClassLoader() == classLoader) {
                Thread.currentThread().setContextClassLoader(classLoader.getParent());
            }
            try {
                closeable.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
