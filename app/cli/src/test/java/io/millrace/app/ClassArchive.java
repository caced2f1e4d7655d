package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.base.FileTrees;
import io.millrace.testkit.Await;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;

/**
 * The class path of child JVMs, with a class data sharing (CDS) archive that saves a third of each start. All test JVMs share one
 * archive, which {@link #main} builds before they start. Without an archive of the present classes, children start without one.
 */
public final class ClassArchive {
    private static final Path ROOT = Path.of("target", "class-archive").toAbsolutePath();

    /** Its presence means that the archive is complete. It has the class path on which the archive was created. */
    private static final String CLASS_PATH_FILE = "class-path";

    private static final String ARCHIVE_FILE = "classes.jsa";

    private static final List<Path> CLASS_PATH = Stream.of(
                    System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"))
                            .split(File.pathSeparator))
            .map(entry -> Path.of(entry).toAbsolutePath())
            .filter(Files::exists)
            .toList();

    private static final Path FOLDER = ROOT.resolve(fingerprint());

    private ClassArchive() {}

    /** Builds the archive for this JVM's class path, unless it is there. Run it in the module's folder. */
    public static void main(String[] arguments) throws IOException {
        if (!Files.exists(FOLDER.resolve(CLASS_PATH_FILE))) {
            FileTrees.delete(ROOT);
            create(Files.createDirectories(FOLDER));
        }
    }

    /** JVM options with the class path, and with the archive if there is one. */
    static List<String> options() {
        Path classPath = FOLDER.resolve(CLASS_PATH_FILE);
        try {
            return Files.exists(classPath)
                    ? options(Files.readString(classPath), "-XX:SharedArchiveFile=" + FOLDER.resolve(ARCHIVE_FILE))
                    : List.of("-cp", join(CLASS_PATH));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> options(String classPath, String archiveOption) {
        return List.of("-cp", classPath, archiveOption, "-Xlog:cds=off", "-Xlog:cds+dynamic=off");
    }

    /** Changes with the JDK and with any file on the class path. */
    private static String fingerprint() {
        StringBuilder text = new StringBuilder(System.getProperty("java.home") + Runtime.version());
        try {
            for (Path entry : CLASS_PATH) {
                for (Path file : files(entry)) {
                    text.append(file).append(Files.getLastModifiedTime(file)).append(Files.size(file));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return UUID.nameUUIDFromBytes(text.toString().getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    private static void create(Path folder) throws IOException {
        List<Path> jars = new ArrayList<>();
        for (Path entry : CLASS_PATH) { // Java archives only classes from jars
            jars.add(Files.isDirectory(entry) ? pack(entry, folder.resolve(jars.size() + ".jar")) : entry);
        }
        Path project = Files.createDirectories(folder.resolve("project"));
        Path log = folder.resolve("training.log");
        List<String> command = CommandProcess.java(project);
        command.addAll(options(join(jars), "-XX:ArchiveClassesAtExit=" + folder.resolve(ARCHIVE_FILE)));
        command.add("-Dtest.limitSeconds=600"); // classes load several times slower while they are recorded
        command.add(Training.class.getName());
        int exitCode = new ProcessBuilder(command)
                .directory(project.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start()
                .onExit()
                .join()
                .exitValue();
        assertThat(exitCode)
                .as("the exit code of the run that creates the class archive; see %s", log)
                .isZero();
        FileTrees.delete(project);
        Path part = Files.writeString(folder.resolve(CLASS_PATH_FILE + ".part"), join(jars));
        Files.move(part, folder.resolve(CLASS_PATH_FILE), StandardCopyOption.ATOMIC_MOVE);
    }

    private static Path pack(Path directory, Path jar) throws IOException {
        Manifest manifest = new Manifest(); // some libraries expect one in every jar
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        try (JarOutputStream zip = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            zip.setLevel(0);
            for (Path file : files(directory)) {
                zip.putNextEntry(new ZipEntry(directory.relativize(file).toString()));
                Files.copy(file, zip);
            }
        }
        return jar;
    }

    private static List<Path> files(Path entry) throws IOException {
        try (Stream<Path> all = Files.walk(entry)) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
    }

    private static String join(List<Path> entries) {
        return entries.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    /** Loads the classes that most commands need: the broker, the planner, the engine, the server and its clients. */
    static final class Training {
        private static final String PROJECT = """
                CREATE TABLE sales (country STRING, amount DECIMAL(10, 2), ts TIMESTAMP(3), WATERMARK FOR ts AS ts)
                WITH ('connector' = 'kafka', 'topic' = 'sales', 'properties.bootstrap.servers' = '${BROKER}',
                      'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
                CREATE MATERIALIZED VIEW totals AS SELECT country, SUM(amount) AS total FROM sales GROUP BY country;
                CREATE MATERIALIZED VIEW hours AS
                SELECT window_start, w.country, COUNT(*) AS n
                FROM (SELECT * FROM TUMBLE(TABLE sales, DESCRIPTOR(ts), INTERVAL '1' HOUR)) w
                JOIN totals t ON t.country = w.country WHERE w.amount > 0 GROUP BY window_start, w.country;
                """;

        private Training() {}

        public static void main(String[] arguments) {
            try {
                train(Path.of("").toAbsolutePath());
            } catch (Exception | AssertionError e) {
                System.err.println(e);
                Runtime.getRuntime().halt(1);
            }
            System.exit(0);
        }

        private static void train(Path project) throws Exception {
            Files.writeString(project.resolve("shop.sql"), PROJECT);
            try (RunningFolder up = new RunningFolder(project, 2)) {
                Main.run("send", "sales", "{\"country\": \"Norway\", \"amount\": 8, \"ts\": \"2025-01-01 00:00:00\"}");
                Await.until(
                        "the event arrives", () -> up.text("/api/tables/hours").contains("Norway"));
                up.post("/api/sql", Map.of("sql", "SELECT sum(total) FROM totals"));
                Main.run("status");
            }
            Main.run("sql", "--dialect=flink", "SELECT n, COUNT(*) FROM (VALUES 1, 2) AS t (n) GROUP BY n");
        }
    }
}
