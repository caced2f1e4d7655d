package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.ManualExample;
import io.millrace.testkit.RequiredProgram;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Installs the adapter and builds a project as the guide says, and then runs the adapter's tests of changes. */
@Tag("slow")
@Tag(RequiredProgram.TAG)
class DbtTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Path TESTS = ROOT.resolve("dbt-millrace/tests");
    private static final Pattern FILE = Pattern.compile("(?ms)^```(?:yaml|jinja)\n((?:#|--) (\\S+)\n.*?)^```$");

    @Test
    void theGuideAndChangesOfItsProject(@TempDir Path folder) throws Exception {
        run(folder, "Basics");
    }

    static void run(Path folder, String tests) throws Exception {
        Path dbt = RequiredProgram.findFromCondaForge("dbt-core dbt-adapters psycopg2 pip setuptools", "dbt/bin/dbt");
        Path server = Files.createDirectory(folder.resolve("server"));
        Files.writeString(server.resolve("millrace.yaml"), "dialect: postgres\n");
        Files.copy(TESTS.resolve("server.sql"), server.resolve("server.sql"));
        try (RunningFolder up = new RunningFolder(server, 0, "--allow-ddl", "--ddl-servers=opened")) {
            String url = Objects.requireNonNull(up.place().sql());
            Path project = folder.resolve("project");
            Files.createDirectories(project.resolve("models"));
            Matcher file = FILE.matcher(Files.readString(ROOT.resolve("docs/guides/dbt.md")));
            while (file.find()) {
                Files.writeString(
                        project.resolve(file.group(2)),
                        file.group(1)
                                .replace("5432", String.valueOf(URI.create(url).getPort())));
            }
            bash(
                    dbt,
                    project,
                    ManualExample.read("docs/guides/dbt.md")
                            .replace("/usr/share/millrace", "'" + ROOT + "'")
                            .text());
            bash(
                    dbt,
                    project,
                    "python '%s' %s %s %s"
                            .formatted(
                                    TESTS.resolve("lifecycle.py"),
                                    url,
                                    up.place().url(),
                                    tests));
        }
    }

    private static void bash(Path dbt, Path project, String script) throws Exception {
        Path log = project.resolveSibling("output.txt");
        String installed = project.resolveSibling("installed").toString();
        ProcessBuilder command = new ProcessBuilder("bash", "-ec", script)
                .directory(project.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        Map<String, String> environment = command.environment();
        environment.put("PATH", dbt.getParent() + ":" + System.getenv("PATH"));
        environment.put("PYTHONPATH", installed);
        environment.put("DBT_PROFILES_DIR", project.toString());
        // Neither program may use the network. For pip, 0 turns the isolation off.
        environment.putAll(Map.of(
                "DBT_SEND_ANONYMOUS_USAGE_STATS",
                "false",
                "DBT_VERSION_CHECK",
                "false",
                "PIP_TARGET",
                installed,
                "PIP_NO_INDEX",
                "1",
                "PIP_NO_DEPS",
                "1",
                "PIP_NO_BUILD_ISOLATION",
                "0",
                "PIP_DISABLE_PIP_VERSION_CHECK",
                "1"));
        Process process = command.start();
        try {
            boolean succeeded = process.waitFor(10, TimeUnit.MINUTES) && process.exitValue() == 0;
            assertThat(succeeded).as("%s", Files.readString(log)).isTrue();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
