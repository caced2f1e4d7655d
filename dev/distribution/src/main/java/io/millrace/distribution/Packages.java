package io.millrace.distribution;

import io.millrace.base.FileTrees;
import io.millrace.base.Json;
import io.millrace.connect.OptionalLibrary;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Makes all packages of what the module {@code app} has built. */
public final class Packages {
    private final Path root;
    private final String version;
    private final Path target;
    /** What packages have beside the program. */
    private final Path files;

    private Packages(Path root, String version) {
        this.root = root;
        this.version = version;
        this.target = root.resolve("dev/distribution/target");
        this.files = root.resolve("dev/distribution/src/main/files");
    }

    /** @param arguments the folder of the checkout, the version, and the version of Flink */
    public static void main(String[] arguments) throws IOException {
        new Packages(Path.of(arguments[0]).toAbsolutePath().normalize(), arguments[1]).make(arguments[2]);
    }

    private void make(String flinkVersion) throws IOException {
        CompletableFuture<RuntimeImage> linking =
                CompletableFuture.supplyAsync(() -> unchecked(() -> RuntimeImage.make(target)));
        Path lib = target.resolve("lib");
        FileTrees.delete(lib);
        deleteEarlierPackages();
        Path app = root.resolve("app/target");
        List<OptionalLibrary> optional = ProgramLibraries.prepare(
                app.resolve("lib"), DependencyGraph.read(app.resolve("dependencies.json")), lib);
        // A project of an earlier release needs Flink's dialect at its first start.
        List<PackedFile> program =
                concat(program(lib), ProgramLibraries.installed("flink-sql", app.resolve("lib"), optional));
        // Only the portable archive leaves DuckDB to `millrace install`.
        List<PackedFile> sql = ProgramLibraries.installed("sql", app.resolve("lib"), optional);
        List<PackedFile> withSql = concat(program, sql);
        JarComponents described = jarComponents(app, flinkVersion);
        List<Component> jars = described.of(program);
        List<Component> jarsWithSql = concat(jars, described.of(sql));
        RuntimeImage runtime = linking.join();
        List<PackedFile> java = runtime.files();
        List<Component> jarsAndJava = concat(jarsWithSql, List.of(SystemComponents.javaRuntime(runtime)));

        String name = "millrace-" + version;
        List<Making<Path>> packages = new ArrayList<>(List.of(
                () -> archive(program, jars, name, name + ".tar.gz"),
                () -> archive(
                        concat(withSql, java), jarsAndJava, name, name + "-" + RuntimeImage.platform() + ".tar.gz"),
                () -> debianPackage(withSql, jarsWithSql)));
        if (RuntimeImage.platform().startsWith("linux")) { // it takes the C library of this machine
            packages.add(() -> image(withSql, jarsAndJava, runtime));
        }
        packages.parallelStream().map(Packages::unchecked).forEachOrdered(Packages::say);
    }

    /** Those of another version would be taken for this build's. */
    private void deleteEarlierPackages() throws IOException {
        try (DirectoryStream<Path> earlier = Files.newDirectoryStream(target, "millrace*.{tar.gz,deb,tar}")) {
            for (Path file : earlier) {
                Files.delete(file);
            }
        }
    }

    private JarComponents jarComponents(Path app, String flinkVersion) throws IOException {
        Path bom = app.resolve("bom.json");
        if (!Files.exists(bom)) {
            throw new IOException(bom + " is missing: the CycloneDX plugin does not run while Maven is offline");
        }
        String corrections = Files.readString(files.resolve("licenses.json")).replace("${flink.version}", flinkVersion);
        return new JarComponents(
                Json.mapper().readTree(bom.toFile()), Json.mapper().readTree(corrections));
    }

    /** Writes the SBOM and the third-party notices of one package. */
    private List<PackedFile> inventory(String packageName, List<Component> components) throws IOException {
        Path folder = Files.createDirectories(target.resolve("inventory").resolve(packageName));
        Files.writeString(folder.resolve(Sbom.FILE), Sbom.text(packageName, version, components));
        Files.writeString(folder.resolve(ThirdPartyNotices.FILE), ThirdPartyNotices.text(components));
        return Stream.of(Sbom.FILE, ThirdPartyNotices.FILE)
                .map(name -> new PackedFile(name, folder.resolve(name)))
                .toList();
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    private interface Making<T> {
        T make() throws IOException;
    }

    private static <T> T unchecked(Making<T> making) {
        try {
            return making.make();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The same folders as in a checkout, without sources. */
    private List<PackedFile> program(Path lib) throws IOException {
        List<PackedFile> found = new ArrayList<>(List.of(
                new PackedFile("README.md", root.resolve("README.md")),
                new PackedFile("CHANGELOG.md", root.resolve("CHANGELOG.md")),
                new PackedFile("app/linux.jvmoptions", root.resolve("app/linux.jvmoptions")),
                new PackedFile("app/native.jvmoptions", root.resolve("app/native.jvmoptions")),
                new PackedFile("app/program.jvmoptions", root.resolve("app/program.jvmoptions")),
                new PackedFile("lib/README.txt", files.resolve("lib/README.txt")),
                new PackedFile("millrace", root.resolve("millrace"))));
        found.addAll(PackedFile.below(lib, "app/lib"));
        PackedFile.below(root.resolve("docs"), "docs").stream()
                .filter(file -> !file.name().startsWith("docs/design/"))
                .forEach(found::add);
        found.addAll(PackedFile.below(root.resolve("examples"), "examples"));
        found.addAll(PackedFile.below(root.resolve("monitoring"), "monitoring"));
        PackedFile.below(root.resolve("dbt-millrace"), "dbt-millrace").stream()
                .filter(file -> file.name().matches("dbt-millrace/(pyproject\\.toml|src/dbt/.*\\.(py|sql|yml))"))
                .forEach(found::add);
        found.addAll(PackedFile.below(root.resolve("kubernetes"), "kubernetes"));
        return found;
    }

    /** @param folder the one that it unpacks to */
    private Path archive(List<PackedFile> packed, List<Component> components, String folder, String name)
            throws IOException {
        Path file = target.resolve(name);
        Archive.write(file, in(folder, concat(packed, inventory(name, components))));
        return file;
    }

    private Path debianPackage(List<PackedFile> program, List<Component> components) throws IOException {
        String name = DebianPackage.fileName(version);
        Path file = target.resolve(name);
        DebianPackage.write(file, concat(program, inventory(name, components)), files.resolve("debian"), version);
        return file;
    }

    /** In layers, with what changes seldom first. */
    private Path image(List<PackedFile> program, List<Component> components, RuntimeImage runtime) throws IOException {
        String home = "opt/millrace";
        List<PackedFile> system = new ImageSystem(files.resolve("image"), target).files(runtime, root.resolve("app"));
        String name = "millrace-" + version + "-image.tar";
        List<PackedFile> inventory = inventory(name, concat(components, SystemComponents.libraries(system)));
        Predicate<PackedFile> isOurs =
                file -> !file.name().startsWith("app/lib/") || file.name().contains("/millrace-");
        List<PackedFile> libraries = program.stream().filter(isOurs.negate()).toList();
        List<PackedFile> ours = concat(program.stream().filter(isOurs).toList(), inventory);
        Path file = target.resolve(name);
        ContainerImage.write(
                file,
                "millrace:" + version,
                List.of(concat(system, in(home, runtime.files())), in(home, libraries), in(home, ours)));
        return file;
    }

    private static List<PackedFile> in(String folder, List<PackedFile> files) {
        return files.stream().map(file -> file.in(folder)).toList();
    }

    private static void say(Path file) {
        System.out.printf(
                Locale.ROOT,
                "%-50s %4.0f MB%n",
                file.getFileName(),
                file.toFile().length() / 1e6);
    }
}
