package io.millrace.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.base.PublicApi;
import io.millrace.distribution.ApiSignatures.Api;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Compares the supported API and the Maven artifacts with those of the last release, in {@code src/test/released}. The changelog has to name each break. */
class ApiCompatibilityTest {
    private static final Path CHECKOUT = Path.of("../..");
    private static final Path API = Path.of("src/test/released/api.txt");
    private static final Path ARTIFACTS = Path.of("src/test/released/artifacts.txt");
    private static final String HEAD = """
            # Generated from a built checkout of the last release:
            #   QUICK_OPTIONS=-Dapi.release=/path/to/it ./quick ApiCompatibilityTest#recordsARelease
            """;

    @Test
    void theChangelogNamesEveryBreakOfTheApi() throws IOException {
        List<Api> released = ApiSignatures.parse(Files.readString(API));
        assertThat(released).extracting(Api::name).contains("io.millrace.Millrace");
        List<String> breaks = new ArrayList<>();
        for (Api api : released) {
            Optional<Class<?>> type = current(api.name());
            if (type.isEmpty()) {
                breaks.add(api.name() + ": was removed");
            } else if (!isMarked(type.get())) {
                breaks.add(api.name() + ": is no longer marked @PublicApi");
            } else {
                breaks.addAll(ApiSignatures.breaks(api, type.get()));
            }
        }
        ChangelogEntries changelog = changelog();
        assertThat(breaks)
                .as("breaks for which the first section of CHANGELOG.md names neither `Type` nor `Type.member`")
                .filteredOn(text -> !changelog.namesBreak(text))
                .isEmpty();
    }

    @Test
    void theChangelogNamesEveryRemovedArtifact() throws IOException {
        Set<String> current = new TreeSet<>();
        for (Path module : modules(CHECKOUT)) {
            current.add(artifactId(module));
        }
        ChangelogEntries changelog = changelog();
        assertThat(entries(ARTIFACTS))
                .as("artifacts that exist, or that the first section of CHANGELOG.md names in backticks")
                .allMatch(artifact -> current.contains(artifact) || changelog.names(artifact));
    }

    private static ChangelogEntries changelog() throws IOException {
        return ChangelogEntries.ofNewestRelease(Files.readString(CHECKOUT.resolve("CHANGELOG.md")));
    }

    /** Records the types that the release marks as {@link PublicApi}, and its artifacts. */
    @Test
    @EnabledIfSystemProperty(named = "api.release", matches = ".+")
    void recordsARelease() throws Exception {
        Path release = Path.of(System.getProperty("api.release"));
        Set<String> artifacts = new TreeSet<>();
        Set<String> names = new TreeSet<>();
        List<URL> classPath = new ArrayList<>();
        for (Path module : modules(release)) {
            artifacts.add(artifactId(module));
            for (Path jar : jars(module.resolve("target"), release.resolve("app/target/lib"), artifactId(module))) {
                classPath.add(jar.toUri().toURL());
                // The classes of this module extend those of Flink's planner, and load only in its class loader.
                names.addAll(module.endsWith("core/rewrite") ? List.of() : classNames(jar));
            }
        }
        for (String library : System.getProperty("java.class.path").split(File.pathSeparator)) {
            classPath.add(Path.of(library).toUri().toURL());
        }
        StringBuilder api = new StringBuilder(HEAD);
        try (URLClassLoader loader =
                new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            for (String name : names) {
                Class<?> type = loader.loadClass(name);
                if (isAccessible(type) && isMarked(type)) {
                    api.append('\n').append(ApiSignatures.of(type).text());
                }
            }
        }
        Files.writeString(API, api);
        Files.writeString(ARTIFACTS, HEAD + String.join("\n", artifacts) + "\n");
    }

    private static Optional<Class<?>> current(String name) {
        try {
            return Optional.of(ApiCompatibilityTest.class.getClassLoader().loadClass(name));
        } catch (ClassNotFoundException e) {
            return Optional.empty();
        }
    }

    private static boolean isMarked(Class<?> type) {
        // By name, because the classes of a release have their own class loader.
        return Stream.of(type.getNestHost(), type.getPackage())
                .flatMap(element -> Stream.of(element.getAnnotations()))
                .anyMatch(annotation -> annotation.annotationType().getName().equals(PublicApi.class.getName()));
    }

    private static boolean isAccessible(Class<?> type) {
        return ApiSignatures.isVisible(type.getModifiers())
                && (type.getEnclosingClass() == null || isAccessible(type.getEnclosingClass()));
    }

    private static List<String> entries(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
    }

    private static List<Path> modules(Path checkout) throws IOException {
        return Pattern.compile("<module>(.*)</module>")
                .matcher(Files.readString(checkout.resolve("pom.xml")))
                .results()
                .map(module -> checkout.resolve(module.group(1)))
                .toList();
    }

    private static String artifactId(Path module) throws IOException {
        return Files.readString(module.resolve("pom.xml"))
                .replaceFirst("(?s).*?</parent>.*?<artifactId>(.*?)</artifactId>.*", "$1");
    }

    /** The jar of the command line is in the program's folder only. */
    private static List<Path> jars(Path target, Path program, String artifactId) throws IOException {
        List<Path> jars = new ArrayList<>();
        for (Path folder : Stream.of(target, target.resolve("unchecked"), target.resolve("lib"), program)
                .filter(Files::isDirectory)
                .toList()) {
            try (var found = Files.newDirectoryStream(folder, artifactId + "-[0-9]*.jar")) {
                found.forEach(jars::add);
            }
        }
        jars.removeIf(jar -> jar.toString().endsWith("-tests.jar"));
        assertThat(jars).as("the jar of " + artifactId).isNotEmpty();
        return jars;
    }

    private static List<String> classNames(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> name.startsWith("io/millrace/") && name.endsWith(".class"))
                    .map(name -> name.replace(".class", "").replace('/', '.'))
                    .toList();
        }
    }
}
