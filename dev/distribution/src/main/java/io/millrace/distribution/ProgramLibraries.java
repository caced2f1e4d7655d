package io.millrace.distribution;

import io.millrace.connect.OptionalLibraries;
import io.millrace.connect.OptionalLibrary;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.codec.digest.DigestUtils;

/**
 * The folder {@code app/lib} of an installation. Of the jars that a checkout has, those are left out that one optional connector alone
 * needs: {@code millrace install} puts them into {@code app/lib/optional}. A jar without classes has them on its class path, each by its
 * name, so that Java loads what fits this version and nothing that is left of another one.
 */
final class ProgramLibraries {
    static final String CLASS_PATH_JAR = "optional-libraries.jar";

    private ProgramLibraries() {}

    /**
     * @param all a folder with the jars of the whole program
     * @param folder is filled
     * @return those that it has left out
     */
    static List<OptionalLibrary> prepare(Path all, DependencyGraph graph, Path folder) throws IOException {
        List<OptionalLibrary> optional = optional(all, graph.ofOptionalConnectors());
        Set<String> left = optional.stream().map(OptionalLibrary::fileName).collect(Collectors.toSet());
        Files.createDirectories(folder);
        try (Stream<Path> jars = Files.list(all)) {
            for (Path jar : jars.sorted().toList()) {
                if (!left.contains(jar.getFileName().toString())) {
                    Files.copy(jar, folder.resolve(jar.getFileName()));
                }
            }
        }
        Path list = folder.resolve(Path.of(OptionalLibraries.LIST).getFileName());
        Files.write(list, optional.stream().map(OptionalLibrary::toString).toList());
        writeClassPath(left, folder.resolve(CLASS_PATH_JAR));
        return optional;
    }

    /** The jars of one connector, where {@code millrace install} would put them.  */
    static List<PackedFile> installed(String connector, Path all, List<OptionalLibrary> optional) {
        return optional.stream()
                .filter(library -> library.connector().equals(connector))
                .map(library -> new PackedFile(
                        OptionalLibraries.FOLDER + "/" + library.fileName(), all.resolve(library.fileName())))
                .toList();
    }

    private static List<OptionalLibrary> optional(Path all, Map<String, Set<String>> byConnector) throws IOException {
        List<OptionalLibrary> found = new ArrayList<>();
        for (Map.Entry<String, Set<String>> connector : byConnector.entrySet()) {
            for (String coordinates : connector.getValue()) {
                OptionalLibrary library = new OptionalLibrary(connector.getKey(), coordinates, 0, "");
                Path jar = all.resolve(library.fileName());
                if (Files.exists(jar)) { // else it is there in another version
                    found.add(new OptionalLibrary(connector.getKey(), coordinates, Files.size(jar), sha256(jar)));
                }
            }
        }
        return found;
    }

    private static void writeClassPath(Set<String> jars, Path file) throws IOException {
        String folder = Path.of(OptionalLibraries.FOLDER).getFileName() + "/";
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes()
                .put(
                        Attributes.Name.CLASS_PATH,
                        jars.stream().sorted().map(folder::concat).collect(Collectors.joining(" ")));
        try (OutputStream out = Files.newOutputStream(file);
                JarOutputStream jar = new JarOutputStream(out)) {
            JarEntry entry = new JarEntry(JarFile.MANIFEST_NAME);
            entry.setTimeLocal(LocalDateTime.ofInstant(PackedFile.TIME, ZoneOffset.UTC));
            jar.putNextEntry(entry);
            manifest.write(jar);
        }
    }

    static String sha256(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return DigestUtils.sha256Hex(in);
        }
    }
}
