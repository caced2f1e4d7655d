package io.millrace.distribution;

import io.millrace.base.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.stream.Stream;

/** A Java with what the program needs of it, made from the newest JDK beside the one that runs. */
final class RuntimeImage {
    /** All of Java SE, the compiler for functions, and what libraries look for by name: other text encodings, Kerberos, zip files, tools for whoever looks into it. */
    private static final String MODULES =
            "java.se,jdk.unsupported,jdk.charsets,jdk.compiler,jdk.crypto.ec,jdk.httpserver,jdk.jcmd,jdk.jfr,"
                    + "jdk.localedata,jdk.management,jdk.management.agent,jdk.naming.dns,jdk.net,jdk.security.auth,jdk.security.jgss,jdk.zipfs";

    private final Path jdk;
    private final Path folder;

    private RuntimeImage(Path jdk, Path folder) {
        this.jdk = jdk;
        this.folder = folder;
    }

    /** Takes the one that is there from an earlier build with the same JDK and modules. */
    static RuntimeImage make(Path target) throws IOException {
        Path jdk = newestJdk();
        RuntimeImage image = new RuntimeImage(
                jdk, target.resolve("runtime-" + version(jdk) + "-" + Integer.toHexString(MODULES.hashCode())));
        if (!Files.exists(image.folder)) {
            Path making = target.resolve("runtime-in-the-making");
            FileTrees.delete(making);
            Commands.run(
                    jdk.resolve("bin/jlink").toString(),
                    "--add-modules=" + MODULES,
                    "--no-header-files",
                    "--no-man-pages",
                    "--output=" + making);
            Commands.run(
                    making.resolve("bin/java").toString(), "-Xshare:dump", "-Xlog:disable", "-Xlog:all=error:stderr");
            Files.move(making, image.folder);
        }
        return image;
    }

    private static Path newestJdk() throws IOException {
        Path own = Path.of(System.getProperty("java.home")).toRealPath();
        List<Path> jdks = new ArrayList<>(List.of(own));
        try (Stream<Path> others = Files.list(own.getParent())) {
            others.filter(other ->
                            Files.isExecutable(other.resolve("bin/jlink")) && Files.exists(other.resolve("release")))
                    .forEach(jdks::add);
        }
        return jdks.stream().max(Comparator.comparing(RuntimeImage::feature)).orElse(own);
    }

    private static int feature(Path jdk) {
        return Runtime.Version.parse(version(jdk)).feature();
    }

    private static String version(Path jdk) {
        Properties release = new Properties();
        try (var text = Files.newBufferedReader(jdk.resolve("release"))) {
            release.load(text);
        } catch (IOException e) {
            return Runtime.version().toString();
        }
        return release.getProperty("JAVA_VERSION").replace("\"", "");
    }

    List<PackedFile> files() throws IOException {
        return PackedFile.below(folder, "runtime");
    }

    Path jdk() {
        return jdk;
    }

    Path folder() {
        return folder;
    }

    /** Such as {@code linux-x64}. */
    static String platform() {
        String system = System.getProperty("os.name").toLowerCase(Locale.ROOT);
        return (system.startsWith("mac") ? "macos" : system) + "-" + (isArm() ? "arm64" : "x64");
    }

    static boolean isArm() {
        return System.getProperty("os.arch").equals("aarch64");
    }
}
