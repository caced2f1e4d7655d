package io.millrace.app.pipeline;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Hashes a class together with all that it can reach in some jars: the classes and resources that its constants name, and the providers of
 * the services among them. How these are divided among jars does not count. Thread-safe.
 */
final class ClassDigests {
    private static final String CLASS = ".class";
    private static final String SERVICES = "META-INF/services/";
    private static final Pattern TYPE_IN_DESCRIPTOR = Pattern.compile("L([^;<>():]+)[;<]");

    private final List<JarFile> jars;
    private final List<JarFile> compiled;
    private final Map<String, Optional<String>> digests = new ConcurrentHashMap<>();

    /** @param jars in the order in which they are searched; the caller closes them */
    ClassDigests(List<JarFile> jars) {
        this(jars, List.of());
    }

    /** @param compiled from source files. Only what their classes use in the others counts, since the bytes depend on the compiler */
    ClassDigests(List<JarFile> jars, List<JarFile> compiled) {
        this.jars = Stream.concat(jars.stream(), compiled.stream()).toList();
        this.compiled = List.copyOf(compiled);
    }

    /** Empty if the class does not come from these jars. */
    Optional<String> of(String className) {
        return digests.computeIfAbsent(className, name -> {
            try {
                SortedMap<String, Long> reached = reachableFrom(fileOf(name));
                return reached.isEmpty() ? Optional.empty() : Optional.of(PipelineVersions.idOf(reached.toString()));
            } catch (IOException e) {
                throw new MillraceException(
                        ErrorCode.IO,
                        "The code of function class " + name + " cannot be read: " + e,
                        "If its jar was replaced, restart Millrace.",
                        e);
            }
        });
    }

    /** The checksums of the entries, by name. */
    private SortedMap<String, Long> reachableFrom(String first) throws IOException {
        SortedMap<String, Long> reached = new TreeMap<>();
        Set<String> seen = new HashSet<>(Set.of(first));
        Deque<String> open = new ArrayDeque<>(seen);
        while (!open.isEmpty()) {
            String name = open.remove();
            for (JarFile jar : jars) {
                JarEntry entry = jar.getJarEntry(name);
                if (entry == null || entry.isDirectory() || isIgnored(name)) {
                    continue;
                }
                if (!compiled.contains(jar)) {
                    reached.merge(name, entry.getCrc(), Long::sum);
                }
                namedBy(jar, entry).stream().filter(seen::add).forEach(open::add);
                if (!name.startsWith(SERVICES)) {
                    break; // the first jar hides the others
                }
            }
        }
        return reached;
    }

    /** Build metadata changes with every packaging, and Millrace's own copy of a class hides the one in a jar. */
    private static boolean isIgnored(String name) {
        return name.equals(JarFile.MANIFEST_NAME)
                || name.startsWith("META-INF/maven/")
                || (name.endsWith(CLASS) && ClassDigests.class.getResource("/" + name) != null);
    }

    /** Names of entries; most do not exist. */
    private static List<String> namedBy(JarFile jar, JarEntry entry) throws IOException {
        String name = entry.getName();
        List<String> names = new ArrayList<>();
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(jar.getInputStream(entry)))) {
            if (name.startsWith(SERVICES)) {
                new String(in.readAllBytes(), StandardCharsets.UTF_8)
                        .lines()
                        .forEach(line ->
                                names.add(fileOf(line.replaceFirst("#.*", "").strip())));
            } else if (name.endsWith(CLASS)) {
                String folder = name.substring(0, name.lastIndexOf('/') + 1);
                names.add(SERVICES
                        + name.substring(0, name.length() - CLASS.length()).replace('/', '.'));
                for (String text : textConstants(in)) {
                    names.addAll(List.of(fileOf(text), text, text.startsWith("/") ? text.substring(1) : folder + text));
                    TYPE_IN_DESCRIPTOR.matcher(text).results().forEach(type -> names.add(fileOf(type.group(1))));
                }
            }
        }
        return names;
    }

    /** The names, descriptors and strings in the constant pool of a class file; see section 4.4 of the JVM specification. */
    private static List<String> textConstants(DataInputStream in) throws IOException {
        in.skipNBytes(8); // magic number and version
        List<String> texts = new ArrayList<>();
        int slots = in.readUnsignedShort() - 1;
        while (slots > 0) {
            int tag = in.readUnsignedByte();
            switch (tag) {
                case 1 -> texts.add(in.readUTF());
                case 7, 8, 16, 19, 20 -> in.skipNBytes(2);
                case 15 -> in.skipNBytes(3);
                case 3, 4, 9, 10, 11, 12, 17, 18 -> in.skipNBytes(4);
                case 5, 6 -> in.skipNBytes(8);
                default -> throw new IOException("unknown constant pool tag " + tag);
            }
            slots -= tag == 5 || tag == 6 ? 2 : 1; // a long or a double takes two
        }
        return texts;
    }

    private static String fileOf(String className) {
        return className.replace('.', '/') + CLASS;
    }
}
