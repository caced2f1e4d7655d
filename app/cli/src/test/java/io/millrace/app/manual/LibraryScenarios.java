package io.millrace.app.manual;

import static io.millrace.app.manual.ScenarioRun.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.PythonProject;
import io.millrace.testkit.ManualExample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** The examples that need a jar in {@code lib/}. */
final class LibraryScenarios {
    private static final String PLUGIN = "connect-file-4.4.0.jar";

    private LibraryScenarios() {}

    static void javaFunctions(ScenarioRun run) throws Exception {
        saveSources(run, "java");
        String broker = run.session().place().broker();
        run.deploy("browsers", run.next().replace("${BROKER}", broker));
        Files.writeString(Path.of("tests/browsers.sql"), run.next().text());
        ManualExample test = run.next();
        run.deploy("parcels", run.next().replace("${BROKER}", broker));
        Files.writeString(Path.of("tests/parcels.sql"), run.next().text());

        assertThat(run.shell(test).lines())
                .anyMatch(line ->
                        line.contains("tests/browsers.sql") && run.page().text().contains(line))
                .anyMatch(line -> line.matches("ok +tests/parcels.sql.*"));
    }

    /** The environment inherits its packages, so pip needs no index. */
    static void pythonFunctions(ScenarioRun run) throws Exception {
        run.shell(
                run.next().replace("python3 -m venv", PythonProject.interpreter() + " -m venv --system-site-packages"));
        run.shell(run.next().replace("pip install", "pip install --no-index --disable-pip-version-check"));
        saveSources(run, "python");
        run.project().write("reviews.sql", run.next().text(), false);
        run.deploy("initials", run.next());
        Files.writeString(Path.of("tests/reviews.sql"), run.next().text());

        assertThat(run.shell(run.next())).containsPattern("ok +tests/reviews.sql");
        assertThat(run.psql("SELECT initials('green tea'), stars('3/5')")).containsExactly("gt|3");
    }

    /** The first line of each block names its file. */
    private static void saveSources(ScenarioRun run, String language) throws IOException {
        for (Page.Block block : run.page().blocks()) {
            if (block.language().equals(language)) {
                run.project().write(block.firstLine().replaceFirst("\\S+ ", ""), block.text(), false);
            }
        }
    }

    static void kafkaConnect(ScenarioRun run) throws Exception {
        assertThat(run.page().blocksWithNeeds())
                .allMatch(block -> block.firstLine().contains(PLUGIN));
        Files.copy(DownloadedJars.find(PLUGIN), lib().resolve(PLUGIN));
        Files.writeString(Path.of("app.log"), "INFO started\nERROR disk full\n");
        ManualExample tables = run.next();

        ShellCommand up = new ShellCommand(run.next().replace("8083", "0").text(), null);
        String banner =
                run.session().restart(up.millraceArguments().orElseThrow()).output();
        String worker = Pattern.compile("Kafka Connect: http://(\\S+)")
                .matcher(banner)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);

        run.deploy("connect_problems", tables);
        eventually(() -> assertThat(Path.of("problems.log")).hasContent("ERROR disk full"));

        ManualExample create = run.next().replace("localhost:8083", worker);
        ManualExample status = run.next().replace("localhost:8083", worker);
        // The worker refuses requests while it joins its group.
        eventually(() -> assertThat(run.shell(create)).containsAnyOf("\"type\":\"source\"", "already exists"));
        eventually(() -> assertThat(run.shell(status)).containsPattern("\"tasks\":.*RUNNING"));
        eventually(() -> assertThat(run.millrace("read", "lines")).contains("INFO started", "ERROR disk full"));
    }

    private static Path lib() throws IOException {
        return Files.createDirectories(Path.of("lib"));
    }
}
