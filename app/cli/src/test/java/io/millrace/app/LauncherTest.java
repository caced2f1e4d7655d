package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The scripts {@code millrace} and {@code mvnw}, in a checkout whose Java and Maven only say that they were called. */
@Tag("slow")
class LauncherTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    @TempDir
    private Path checkout;

    private Path source;

    @BeforeEach
    void makeCheckout() throws Exception {
        for (String script : new String[] {"millrace", "mvnw"}) {
            program(script, Files.readString(ROOT.resolve(script)));
        }
        String version = Files.readString(ROOT.resolve("mvnw"))
                .lines()
                .filter(line -> line.startsWith("version="))
                .findFirst()
                .orElseThrow()
                .substring("version=".length());
        program(".mvn/dist/apache-maven-" + version + "/bin/mvn", """
                #!/bin/sh
                echo "$*" >> builds
                echo "[INFO] Compiling 1 source file"
                if [ -f broken ]; then
                  echo "[ERROR] Shop.java:[3,7] ';' expected"
                  echo "[ERROR] Re-run Maven using the -X switch to enable full debug logging."
                  exit 1
                fi
                mkdir -p app/target/lib
                sleep 0.05 # file times advance in ticks
                touch app/target/lib/millrace-1.jar
                """);
        program("jdk/bin/java", "#!/bin/sh\necho started\n");
        Files.writeString(checkout.resolve("jdk/release"), "JAVA_VERSION=\"17.0.1\"\n");
        Files.writeString(checkout.resolve("pom.xml"), "<module>app/cli</module>\n");
        source = checkout.resolve("app/cli/src/main/java/Shop.java");
        Files.createDirectories(source.getParent());
        Files.writeString(source, "class Shop {}\n");
    }

    private void program(String name, String text) throws IOException {
        Path file = checkout.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    @Test
    void theLauncherAndTheManualNameModulesThatExist() throws Exception {
        String pom = Files.readString(ROOT.resolve("pom.xml"));
        for (String file : List.of("millrace", "HACKING.md", "CONFORMANCE.md", "docs/design/tests.md")) {
            assertThat(Pattern.compile("(?: -pl |\\bmodule=)([a-z]\\S+)")
                            .matcher(Files.readString(ROOT.resolve(file)))
                            .results())
                    .as(file)
                    .isNotEmpty()
                    .allSatisfy(module -> assertThat(pom).contains("<module>" + module.group(1) + "</module>"));
        }
    }

    @Test
    void buildsOnlyWhatHasChanged() throws Exception {
        assertThat(call("./millrace", "status")).endsWith("started\n0");
        assertThat(call("./millrace", "status")).isEqualTo("started\n0");
        assertThat(builds()).isEqualTo(1);

        Files.writeString(source, "class Shop { int sales; }\n");
        assertThat(call("./millrace", "status")).endsWith("started\n0");
        assertThat(builds()).isEqualTo(2);
    }

    @Test
    void compilesNoTestsAndLeavesTheStaticChecksToMaven() throws Exception {
        call("./millrace", "status");

        assertThat(checkout.resolve("builds")).content().contains(" -Dmaven.test.skip ", " -Dstatic.checks=false ");
    }

    @Test
    void aWholeBuildShowsErrorsAndKeepsTheRestInItsLog() throws Exception {
        Files.writeString(checkout.resolve("broken"), "");

        assertThat(call("./mvnw", "verify"))
                .contains("Shop.java:[3,7]", "target/build.log")
                .doesNotContain("Compiling")
                .endsWith("\n1");
        assertThat(checkout.resolve("target/build.log")).content().contains("Compiling");
    }

    @Test
    void startsNothingAfterABuildThatFailed() throws Exception {
        call("./millrace", "status");
        Files.writeString(source, "class Shop { int sales }\n");
        Files.writeString(checkout.resolve("broken"), "");

        for (int i = 0; i < 2; i++) {
            assertThat(call("./millrace", "status"))
                    .contains("Shop.java:[3,7] ';' expected", "the build failed")
                    .doesNotContain("started", "Re-run Maven")
                    .endsWith("\n1");
        }
    }

    @Test
    void buildsTheBenchmarksOnlyForBench() throws Exception {
        Path libraries =
                Files.createDirectories(checkout.resolve("dev/bench/target")).resolve("libraries.classpath");
        Files.writeString(libraries, "/repository/millrace-1.jar:/repository/akka-2.jar");
        program("jdk/bin/java", "#!/bin/sh\necho \"$*\"\n");

        assertThat(call("./millrace", "up")).doesNotContain("bench", "akka");
        assertThat(call("./millrace", "bench"))
                .contains("dev/bench/target/lib/*:/repository/akka-2.jar io.millrace.bench.command.BenchCommand bench");
        assertThat(call("./millrace", "bench")).doesNotContain("Building");

        assertThat(Files.readAllLines(checkout.resolve("builds")))
                .satisfiesExactly(
                        first -> assertThat(first).contains("-pl app/cli "),
                        second -> assertThat(second).contains("-pl dev/bench "));
    }

    @Test
    void aPackageSaysWhereTheBenchmarksAre() throws Exception {
        Files.move(checkout.resolve("app/cli"), checkout.resolve("app/lib"));

        assertThat(call("./millrace", "bench", "stack"))
                .isEqualTo(
                        "millrace: a package has no benchmarks; run ./millrace bench in a checkout of Millrace's sources.\n2");
    }

    @Test
    void discardsTheJarsOfAnInterruptedBuild() throws Exception {
        call("./millrace", "status");
        Path jar = Files.createDirectories(checkout.resolve("app/cli/target")).resolve("millrace-1.jar");
        Files.writeString(jar, "");
        Files.writeString(checkout.resolve("app/target/built.began"), "");

        assertThat(call("./millrace", "status")).startsWith("Building").endsWith("started\n0");
        assertThat(jar).doesNotExist();
        assertThat(call("./millrace", "status")).isEqualTo("started\n0");
    }

    @Test
    void startsWhatMavenHasBuilt() throws Exception {
        assertThat(call("./mvnw", "verify")).isEqualTo("0");
        assertThat(call("./millrace", "status")).isEqualTo("started\n0");

        Files.writeString(source, "class Shop { int sales; }\n");
        call("./mvnw", "verify", "-pl", "data");
        assertThat(call("./millrace", "status")).startsWith("Building").endsWith("started\n0");
    }

    @Test
    void aSmallHeapGetsASmallYoungGeneration() throws Exception {
        call("./millrace", "status");
        program("jdk/bin/java", "#!/bin/sh\necho \"$*\"\n");

        assertThat(upWith("-Xmx512m")).contains("native.jvmoptions -XX:NewSize=128m -XX:MaxNewSize=128m ");
        assertThat(upWith("-Xmx4g -Xmx268435456")).contains("-XX:MaxNewSize=64m ");
        assertThat(upWith("-Xmx4g")).contains("-XX:MaxNewSize=819m -XX:SurvivorRatio=6 ");
        assertThat(upWith("-Xmx32g")).contains("-XX:MaxNewSize=1024m ");
        for (String options : List.of("-Xmx1G", "-Xmx1t", "-Xmxlarge", "-Xmx")) {
            assertThat(upWith(options))
                    .contains("native.jvmoptions")
                    .doesNotContain("NewSize")
                    .endsWith("Main up\n0");
        }
    }

    @Test
    void theLimitOfAServiceOrItsSliceMakesTheHeapSmall() throws Exception {
        Path groups = checkout.resolve("cgroup");
        Path service = Files.createDirectories(groups.resolve("system.slice/millrace.service"));
        Path own = Files.writeString(checkout.resolve("own-cgroup"), "0::/system.slice/millrace.service\n");
        program(
                "millrace",
                Files.readString(ROOT.resolve("millrace"))
                        .replace("/sys/fs/cgroup", groups.toString())
                        .replace("/proc/self/cgroup", own.toString()));
        call("./millrace", "status");
        program("jdk/bin/java", "#!/bin/sh\necho \"$*\"\n");

        Files.writeString(service.resolve("memory.max"), (1 << 30) + "\n");
        assertThat(upWith("")).contains("-XX:MaxNewSize=64m ");

        Files.writeString(service.resolve("memory.max"), "max\n");
        Files.writeString(service.resolveSibling("memory.max"), (3 << 29) + "\n");
        assertThat(upWith("")).contains("-XX:MaxNewSize=96m ");
    }

    @Test
    void theClassArchiveDependsOnTheJarsButNotOnTheirBlocks() throws Exception {
        call("./millrace", "status");
        program("jdk/bin/java", "#!/bin/sh\necho \"$*\"\n");
        Files.writeString(checkout.resolve("jdk/release"), "JAVA_VERSION=\"21.0.1\"\n");
        Path jar = checkout.resolve("app/target/lib/millrace-1.jar");
        try (RandomAccessFile sparse = new RandomAccessFile(jar.toFile(), "rw")) {
            sparse.setLength(1 << 16);
        }
        FileTime built = Files.getLastModifiedTime(jar);
        String first = upWith("");
        assertThat(first).contains("-broker.jsa");

        Files.setLastModifiedTime(Files.writeString(jar, "x".repeat(1 << 16)), built);
        assertThat(upWith("")).isEqualTo(first);
        Files.writeString(jar, "another jar");
        assertThat(upWith("")).isNotEqualTo(first);
    }

    @Test
    void shortCommandsGetFewJarsUnlessAClusterMayBeAsked() throws Exception {
        call("./millrace", "status");
        program("jdk/bin/java", "#!/bin/sh\necho \"$*\"\n");
        String allJars = "/lib/* ";

        assertThat(call("./millrace", "--version")).contains("millrace-1.jar").doesNotContain(allJars);
        assertThat(call("./millrace", "status")).contains("millrace-1.jar").doesNotContain(allJars);
        assertThat(call("./millrace", "check")).contains(allJars);
        assertThat(call("./millrace", "status", "--folder=elsewhere")).contains(allJars);
        Files.createDirectories(checkout.resolve("shop/.millrace/deployed"));
        assertThat(call("./millrace", "status")).contains(allJars);
    }

    private String upWith(String javaOptions) throws Exception {
        return call("env", "MILLRACE_JAVA_OPTIONS=" + javaOptions, "./millrace", "up");
    }

    private long builds() throws IOException {
        return Files.readAllLines(checkout.resolve("builds")).size();
    }

    /** What a command says, and its exit code. */
    private String call(String... command) throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(checkout.toFile()).redirectErrorStream(true);
        builder.environment().put("MILLRACE_JAVA_HOME", checkout.resolve("jdk").toString());
        Process process = builder.start();
        process.getOutputStream().close();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return said + process.waitFor();
    }
}
