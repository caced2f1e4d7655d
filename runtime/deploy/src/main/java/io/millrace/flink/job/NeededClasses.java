package io.millrace.flink.job;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLConnection;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.flink.shaded.asm9.org.objectweb.asm.ClassReader;
import org.apache.flink.shaded.asm9.org.objectweb.asm.ClassVisitor;
import org.apache.flink.shaded.asm9.org.objectweb.asm.ClassWriter;
import org.apache.flink.shaded.asm9.org.objectweb.asm.MethodVisitor;
import org.apache.flink.shaded.asm9.org.objectweb.asm.Opcodes;
import org.apache.flink.shaded.asm9.org.objectweb.asm.commons.ClassRemapper;
import org.apache.flink.shaded.asm9.org.objectweb.asm.commons.Remapper;

/**
 * What some classes need to run: our classes one by one, and the libraries of others as they are.
 */
final class NeededClasses {
    private static final String OURS = "io/millrace/";

    private static final Pattern CLASS_NAME = Pattern.compile("([a-z]\\w*\\.){2,}[A-Z][\\w$]*");

    /** Has a remapper read the code of methods. Without a visitor behind it, it reads only their signatures. */
    private static final ClassVisitor CODE = new ClassVisitor(Opcodes.ASM9) {
        @Override
        public MethodVisitor visitMethod(
                int access, String name, String descriptor, String signature, String[] exceptions) {
            return new MethodVisitor(Opcodes.ASM9) {};
        }
    };

    private final ClassLoader classLoader;
    private final FlinkDistribution flink;

    private final Set<String> seen = new HashSet<>();
    private final Deque<String> open = new ArrayDeque<>();
    private final Map<String, byte[]> ours = new TreeMap<>();
    private final Set<Path> libraries = new TreeSet<>();

    NeededClasses(ClassLoader classLoader, FlinkDistribution flink) {
        this.classLoader = classLoader;
        this.flink = flink;
    }

    /** Adds a class and all that it names, and what that names. */
    void add(String className) {
        see(className.replace('.', '/'));
        for (String next = open.poll(); next != null; next = open.poll()) {
            try {
                look(next);
            } catch (IOException e) {
                throw new MillraceException(ErrorCode.IO, "Class " + next + " cannot be read", null, e);
            }
        }
    }

    /** Adds all classes in and below the package of a class, as far as they are in its jar or folder. */
    void addModuleOf(Class<?> member) throws IOException {
        Path module = path(member.getProtectionDomain().getCodeSource().getLocation());
        try (FileSystem jar = Files.isDirectory(module) ? null : FileSystems.newFileSystem(module)) {
            Path root = jar == null ? module : jar.getPath("/");
            try (Stream<Path> files = Files.walk(root)) {
                files.map(file -> root.relativize(file).toString().replace(File.separatorChar, '/'))
                        .filter(name ->
                                name.startsWith(member.getPackageName().replace('.', '/')) && name.endsWith(".class"))
                        .forEach(name -> add(name.substring(0, name.length() - ".class".length())));
            }
        }
    }

    static boolean isClassName(String text) {
        return CLASS_NAME.matcher(text).matches();
    }

    private void see(String name) {
        if (!name.startsWith("java/") && seen.add(name)) {
            open.add(name);
        }
    }

    /** Our classes, and others that are in no jar, by their file names. */
    Map<String, byte[]> ours() {
        return Collections.unmodifiableMap(ours);
    }

    /** Jars of others. */
    Set<Path> libraries() {
        return Collections.unmodifiableSet(libraries);
    }

    private void look(String name) throws IOException {
        URL place = classLoader.getResource(name + ".class");
        if (place == null) {
            return; // what a library can do without
        }
        boolean isOurs = name.startsWith(OURS);
        if (isOurs || place.getProtocol().equals("file")) {
            ClassWriter written = new ClassWriter(0);
            read(place).accept(new ClassRemapper(written, new Names(isOurs)), 0);
            ours.put(name + ".class", written.toByteArray());
        } else if (place.openConnection() instanceof JarURLConnection connection) {
            Path jar = path(connection.getJarFileURL());
            if (!flink.has(jar.getFileName().toString())) {
                libraries.add(jar);
                read(place)
                        .accept(
                                new ClassRemapper(CODE, new Names(false)),
                                ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            }
        }
    }

    private static Path path(URL jar) {
        try {
            return Path.of(jar.toURI());
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("The address of a jar is a URI: " + jar, e);
        }
    }

    private static ClassReader read(URL place) throws IOException {
        URLConnection connection = place.openConnection();
        try (InputStream bytes = connection.getInputStream()) {
            return new ClassReader(bytes);
        }
    }

    /** Hears every name in a class. */
    private final class Names extends Remapper {
        private final boolean isOurs;

        Names(boolean isOurs) {
            super(Opcodes.ASM9);
            this.isOurs = isOurs;
        }

        @Override
        public String map(String name) {
            see(name);
            return name;
        }

        /** Kafka's clients take names of classes among their settings. */
        @Override
        public Object mapValue(Object value) {
            if (isOurs && value instanceof String text && isClassName(text)) {
                see(text.replace('.', '/'));
            }
            return super.mapValue(value);
        }
    }
}
