package io.millrace.distribution;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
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
    private static final int SHARED = 01777;
    private static final int PRIVATE = 0755;

    private final Path root;
    private final String version;
    private final Path target;
    /** What packages have beside the program. */
    private final Path files;

    private final CompressedFiles contents = new CompressedFiles();

    private Packages(Path root, String version) {
        this.root = root;
        this.version = version;
        this.target = root.resolve("dev/distribution/target");
        this.files = root.resolve("dev/distribution/src/main/files");
    }

    /** @param arguments the folder of the checkout, and the version */
    public static void main(String[] arguments) throws IOException {
        new Packages(Path.of(arguments[0]).toAbsolutePath().normalize(), arguments[1]).make();
    }

    private void make() throws IOException {
        CompletableFuture<RuntimeImage> linking =
                CompletableFuture.supplyAsync(() -> unchecked(() -> RuntimeImage.make(target)));
        Path lib = target.resolve("lib");
        deleteFilesIn(lib);
        Path app = root.resolve("app/target");
        ProgramLibraries.prepare(app.resolve("lib"), DependencyGraph.read(app.resolve("dependencies.json")), lib);
        List<PackedFile> program = program(lib);
        contents.prepare(program);
        RuntimeImage runtime = linking.join();
        List<PackedFile> java = runtime.files();
        contents.prepare(java);
        List<PackedFile> both = Stream.concat(program.stream(), java.stream()).toList();

        String name = "millrace-" + version;
        List<Making<Path>> packages = new ArrayList<>(List.of(
                () -> archive(program, name, name),
                () -> archive(both, name, name + "-" + RuntimeImage.platform()),
                () -> new DebianPackage(contents, files.resolve("debian"), target).make(program, version)));
        if (RuntimeImage.platform().startsWith("linux")) { // it takes the C library of this machine
            packages.add(() -> image(program, runtime));
        }
        packages.parallelStream().map(Packages::unchecked).forEachOrdered(Packages::say);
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

    private static void deleteFilesIn(Path folder) throws IOException {
        if (Files.exists(folder)) {
            try (Stream<Path> old = Files.list(folder)) {
                for (Path file : old.toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    /** The same folders as in a checkout, without sources. */
    private List<PackedFile> program(Path lib) throws IOException {
        List<PackedFile> found = new ArrayList<>(List.of(
                new PackedFile("README.md", root.resolve("README.md")),
                new PackedFile("CHANGELOG.md", root.resolve("CHANGELOG.md")),
                new PackedFile("app/native.jvmoptions", root.resolve("app/native.jvmoptions")),
                new PackedFile("app/program.jvmoptions", root.resolve("app/program.jvmoptions")),
                new PackedFile("app/program-24.jvmoptions", root.resolve("app/program-24.jvmoptions")),
                new PackedFile("lib/README.txt", files.resolve("lib/README.txt")),
                new PackedFile("millrace", root.resolve("millrace"))));
        found.addAll(PackedFile.below(lib, "app/lib"));
        PackedFile.below(root.resolve("docs"), "docs").stream()
                .filter(file -> !file.name().startsWith("docs/design/"))
                .forEach(found::add);
        found.addAll(PackedFile.below(root.resolve("examples"), "examples"));
        found.addAll(PackedFile.below(root.resolve("monitoring"), "monitoring"));
        found.addAll(PackedFile.below(root.resolve("kubernetes"), "kubernetes"));
        return found;
    }

    /** @param folder the one that it unpacks to */
    private Path archive(List<PackedFile> packed, String folder, String name) throws IOException {
        Path file = target.resolve(name + ".tar.gz");
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
            TarArchive tar = new TarArchive(contents, out);
            tar.add(packed.stream().map(one -> one.in(folder)).toList());
            tar.finish();
        }
        return file;
    }

    /** In layers, with what changes seldom first. */
    private Path image(List<PackedFile> program, RuntimeImage runtime) throws IOException {
        String home = "opt/millrace";
        List<PackedFile> system =
                new ArrayList<>(new ImageSystem(files.resolve("image"), target).files(runtime, root.resolve("app")));
        runtime.files().forEach(file -> system.add(file.in(home)));
        Predicate<PackedFile> isOurs =
                file -> !file.name().startsWith("app/lib/") || file.name().contains("/millrace-");

        OciImage image = new OciImage(contents, target.resolve("image"));
        image.addLayer(tar -> {
            tar.add(system);
            tar.addFolder("tmp", SHARED, 0);
            tar.addFolder("data", PRIVATE, OciImage.USER);
        });
        image.addLayer(tar -> tar.add(program.stream()
                .filter(isOurs.negate())
                .map(file -> file.in(home))
                .toList()));
        image.addLayer(tar -> tar.add(
                program.stream().filter(isOurs).map(file -> file.in(home)).toList()));
        Path file = target.resolve("millrace-" + version + "-image.tar");
        image.write(file, "millrace:" + version);
        return file;
    }

    private static void say(Path file) {
        System.out.printf(
                Locale.ROOT,
                "%-50s %4.0f MB%n",
                file.getFileName(),
                file.toFile().length() / 1e6);
    }
}
