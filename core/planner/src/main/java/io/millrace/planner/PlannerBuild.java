package io.millrace.planner;

import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/** Identifies the code that makes plans, so that no cached plan outlives a change of it. */
final class PlannerBuild {
    /** The evaluator of expressions counts because it folds constants. */
    private static final List<String> PACKAGES = List.of(
            "io/millrace/planner/",
            "io/millrace/flinksql/",
            "io/millrace/optimizer/",
            "io/millrace/plan/",
            "io/millrace/expression/");

    static final String CHECKSUM = checksum(PlannerBuild.class.getClassLoader());

    private PlannerBuild() {}

    /** For a jar it reads only the directory, which has a checksum of each entry. */
    static String checksum(ClassLoader loader) {
        Map<String, Long> files = new HashMap<>();
        try {
            for (String name : PACKAGES) {
                for (URL place : Collections.list(loader.getResources(name))) {
                    if (place.getProtocol().equals("file")) {
                        addFolder(Path.of(place.toURI()), name, files);
                    } else if (place.openConnection() instanceof JarURLConnection jar) {
                        addJar(jar, name, files);
                    }
                }
            }
        } catch (IOException | URISyntaxException e) {
            files.clear();
        }
        if (files.isEmpty()) {
            return UUID.randomUUID().toString(); // unknown code shares plans with no other process
        }
        long sum = 0;
        for (Map.Entry<String, Long> file : files.entrySet()) {
            sum += (2L * file.getKey().hashCode() + 1) * file.getValue();
        }
        return Long.toHexString(sum);
    }

    private static void addJar(JarURLConnection connection, String prefix, Map<String, Long> files) throws IOException {
        connection.setUseCaches(false);
        try (JarFile jar = connection.getJarFile()) {
            for (JarEntry entry : Collections.list(jar.entries())) {
                if (!entry.isDirectory() && entry.getName().startsWith(prefix)) {
                    files.putIfAbsent(entry.getName(), entry.getCrc());
                }
            }
        }
    }

    private static void addFolder(Path folder, String prefix, Map<String, Long> files) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                CRC32 crc = new CRC32();
                crc.update(Files.readAllBytes(file));
                files.putIfAbsent(prefix + folder.relativize(file), crc.getValue());
            }
        }
    }
}
