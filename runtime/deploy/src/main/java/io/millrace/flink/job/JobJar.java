package io.millrace.flink.job;

import io.millrace.base.AtomicFile;
import io.millrace.plan.postgres.collation.CollatedType;
import io.millrace.planner.result.PlannedScript;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * A job with what it needs to run on a cluster, as one jar:
 *
 * <pre>
 * millrace/...                                       what runs
 * io/millrace/...                                    those of our classes that it uses
 * META-INF/services/...                              the connectors and formats among them
 * lib/*.jar                                          libraries that Flink does not have; Flink unpacks them
 * </pre>
 */
public final class JobJar {
    /** The same time for all entries, so that the same job is the same file. */
    private static final long WRITTEN_MILLIS = 1_600_000_000_000L;

    /** All jobs have the kernels, which name this library of 15 MB. Only collations and users' functions call it. */
    private static final String ICU = "icu4j";

    private final List<PlannedScript> scripts;
    private final Class<?> main;
    private final Map<String, String> files;
    private final NeededClasses needed;
    private final Map<String, List<String>> services = new TreeMap<>();

    /**
     * @param files texts by their names in the jar
     * @param userClasses sees Millrace, its libraries and those of the user
     * @param clusterLibraries the class path of the cluster; empty where it is not known: then it is that of Flink's distribution
     */
    public JobJar(
            Class<?> main,
            Map<String, String> files,
            List<PlannedScript> scripts,
            ClassLoader userClasses,
            Collection<String> clusterLibraries) {
        this.scripts = scripts;
        this.main = main;
        this.files = new TreeMap<>(files);
        ClassLoader classes = userClasses;
        for (PlannedScript script : scripts) {
            classes = script.classLoader(classes);
        }
        this.needed = new NeededClasses(classes, new FlinkDistribution(clusterLibraries));
        needed.add(main.getName());
        for (PlannedScript script : scripts) {
            script.functions().values().forEach(needed::add);
            script.compiled().classes().forEach(needed::add);
        }
    }

    /** Adds the package of a class with those below it, for generated code to call. */
    public JobJar withPackageOf(Class<?> member) throws IOException {
        needed.addModuleOf(member);
        return this;
    }

    /** Adds the class that the value of an option names, if it does. */
    public JobJar withClassIn(String value) {
        if (NeededClasses.isClassName(value)) {
            needed.add(value);
        }
        return this;
    }

    /**
     * Adds a class that is found as a service, with all that it needs.
     *
     * @param service the interface under which {@link ServiceLoader} finds it
     */
    public JobJar with(Class<?> service, Class<?> provider) {
        needed.add(provider.getName());
        List<String> providers = services.computeIfAbsent(service.getName(), name -> new ArrayList<>());
        if (provider.getName().startsWith("io.millrace.") && !providers.contains(provider.getName())) {
            providers.add(provider.getName());
        }
        return this;
    }

    /** Writes the file, which only its owner can read: options of tables may hold passwords. */
    public void write(Path file) throws IOException {
        AtomicFile.writeOwnerOnly(file, this::writeTo);
    }

    private void writeTo(OutputStream out) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(out)) {
            put(zip, JarFile.MANIFEST_NAME, manifest());
            for (Map.Entry<String, String> file : files.entrySet()) {
                put(zip, file.getKey(), file.getValue().getBytes(StandardCharsets.UTF_8));
            }
            for (Map.Entry<String, List<String>> service : services.entrySet()) {
                String providers = String.join("\n", service.getValue()) + "\n";
                put(zip, "META-INF/services/" + service.getKey(), providers.getBytes(StandardCharsets.UTF_8));
            }
            for (Map.Entry<String, byte[]> type : needed.ours().entrySet()) {
                put(zip, type.getKey(), type.getValue());
            }
            zip.setLevel(0); // jars are compressed
            for (Path library : libraries()) {
                put(zip, "lib/" + library.getFileName(), Files.readAllBytes(library));
            }
        }
    }

    private Set<Path> libraries() {
        Set<Path> all = new LinkedHashSet<>(needed.libraries());
        if (scripts.stream()
                .noneMatch(script -> script.compiled().mentions(CollatedType.PREFIX)
                        || !script.jars().isEmpty()
                        || !script.functionSources().java().isEmpty())) {
            all.removeIf(jar -> FlinkDistribution.artifact(jar.toString()).equals(ICU));
        }
        scripts.stream()
                .flatMap(script -> script.jars().stream())
                .forEach(jar ->
                        all.add(Path.of(jar.replaceFirst("^file:/*", "/")).toAbsolutePath()));
        return all;
    }

    private byte[] manifest() throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, main.getName());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        manifest.write(bytes);
        return bytes.toByteArray();
    }

    private static void put(ZipOutputStream zip, String name, byte[] content) throws IOException {
        ZipEntry entry = new ZipEntry(name);
        entry.setTime(WRITTEN_MILLIS);
        zip.putNextEntry(entry);
        zip.write(content);
        zip.closeEntry();
    }

    /** One of the texts in such a jar. */
    public static String read(Path file, String name) throws IOException {
        try (JarFile jar = new JarFile(file.toFile());
                InputStream text = jar.getInputStream(jar.getEntry(name))) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Whether two jars have the same classes and libraries. */
    public static boolean haveSameCode(Path one, Path other) throws IOException {
        return checksums(one).equals(checksums(other));
    }

    /** Those of the classes and libraries of a jar, in the order of their names. */
    public static Map<String, Long> checksums(Path file) throws IOException {
        try (JarFile jar = new JarFile(file.toFile())) {
            return jar.stream()
                    .filter(entry -> !entry.getName().startsWith("millrace/"))
                    .collect(Collectors.toMap(
                            ZipEntry::getName, ZipEntry::getCrc, (first, second) -> first, TreeMap::new));
        }
    }
}
