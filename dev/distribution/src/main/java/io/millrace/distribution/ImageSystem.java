package io.millrace.distribution;

import io.millrace.base.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What an image needs besides Millrace and its Java: the C library of the machine that builds it, and a program that starts Java, since
 * there is no shell.
 */
final class ImageSystem {
    private static final String HOME = "/opt/millrace";
    private static final List<String> LIBRARIES = List.of(
            "libc.so.6",
            "libm.so.6",
            "libdl.so.2",
            "libpthread.so.0",
            "librt.so.1",
            "libutil.so.1",
            "libresolv.so.2",
            "libstdc++.so.6",
            "libgcc_s.so.1",
            "libz.so.1");

    private final Path own;
    private final Path target;

    /**
     * @param own what {@code src/main/files/image} has
     * @param target for what is made
     */
    ImageSystem(Path own, Path target) {
        this.own = own;
        this.target = target;
    }

    List<PackedFile> files(RuntimeImage runtime, Path app) throws IOException {
        List<PackedFile> files = new ArrayList<>(List.of(
                new PackedFile("etc/passwd", own.resolve("passwd"), false),
                new PackedFile("etc/group", own.resolve("group"), false)));
        addLibraries(files);
        addLauncher(files, runtime, app);
        return files;
    }

    private static void addLibraries(List<PackedFile> files) throws IOException {
        String loader = RuntimeImage.isArm() ? "lib/ld-linux-aarch64.so.1" : "lib64/ld-linux-x86-64.so.2";
        files.add(new PackedFile(loader, Path.of("/" + loader), true));
        Path folder = folderOfLibraries();
        for (String library : LIBRARIES) {
            if (Files.exists(folder.resolve(library))) {
                files.add(
                        new PackedFile(folder.toString().substring(1) + "/" + library, folder.resolve(library), true));
            }
        }
        Path locale = Path.of("/usr/lib/locale/C.utf8"); // else names of files are ASCII
        if (Files.exists(locale)) {
            files.addAll(PackedFile.below(locale, "usr/lib/locale/C.utf8"));
        }
        for (String of : List.of("libc6", "libstdc++6", "zlib1g")) {
            String licence = "usr/share/doc/" + of + "/copyright";
            if (Files.exists(Path.of("/" + licence))) {
                files.add(new PackedFile(licence, Path.of("/" + licence), false));
            }
        }
    }

    /** Where the C library of this process is. */
    private static Path folderOfLibraries() throws IOException {
        try (Stream<String> memory = Files.lines(Path.of("/proc/self/maps"))) {
            return memory.filter(line -> line.endsWith("/libc.so.6"))
                    .map(line -> Path.of(line.substring(line.indexOf('/'))).getParent())
                    .findFirst()
                    .orElseThrow(() -> new IOException("this Java has no GNU C library, which the image is made of"));
        }
    }

    /** The JDK's own, as {@code /usr/bin/millrace}: it reads a file with the options of the JVM. */
    private void addLauncher(List<PackedFile> files, RuntimeImage runtime, Path app) throws IOException {
        Path launcher = target.resolve("launcher");
        FileTrees.delete(launcher);
        Path nothing = Files.createDirectories(launcher.resolve("runtime/lib"));
        Files.writeString(Files.createDirectories(launcher.resolve("input")).resolve("none.jar"), "");
        Commands.run(
                runtime.jdk().resolve("bin/jpackage").toString(),
                "--type",
                "app-image",
                "--name",
                "millrace",
                "--runtime-image",
                nothing.getParent().toString(),
                "--input",
                launcher.resolve("input").toString(),
                "--main-jar",
                "none.jar",
                "--main-class",
                "io.millrace.app.Main",
                "--dest",
                launcher.toString());
        Path made = launcher.resolve("millrace");
        List<String> lines = new ArrayList<>(List.of(
                "[Application]",
                "app.runtime=" + HOME + "/runtime",
                "app.classpath=" + HOME + "/app/lib/*",
                "app.mainclass=io.millrace.app.Main",
                "",
                "[JavaOptions]",
                "java-options=-Dmillrace.home=" + HOME));
        javaOptions(app).forEach(option -> lines.add("java-options=" + option));
        files.add(new PackedFile("usr/bin/millrace", made.resolve("bin/millrace"), true));
        files.add(new PackedFile("usr/lib/libapplauncher.so", made.resolve("lib/libapplauncher.so"), true));
        files.add(new PackedFile(
                "usr/lib/app/millrace.cfg", Files.write(launcher.resolve("millrace.cfg"), lines), false));
    }

    /** Those that the script {@code millrace} gives a server, as far as they can be fixed in advance. */
    static List<String> javaOptions(Path app) throws IOException {
        List<String> options = new ArrayList<>();
        addOptions(options, app.resolve("program.jvmoptions"));
        addOptions(options, app.resolve("native.jvmoptions"));
        // A fixed young generation would take all of a small heap, so it gets a fifth. Without the adaptive size policy
        // it
        // keeps its first size, so the heap starts at its maximum.
        options.removeIf(option -> option.matches("-XX:(Max)?NewSize=.*"));
        options.add("-XX:NewRatio=4");
        options.add("-XX:InitialRAMPercentage=100");
        addOptions(options, app.resolve("linux.jvmoptions"));
        return options;
    }

    private static void addOptions(List<String> options, Path file) throws IOException {
        Files.readAllLines(file).stream().filter(line -> line.startsWith("-")).forEach(options::add);
    }
}
