package io.millrace.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.CommandRun;
import io.millrace.app.RunningFolder;
import io.millrace.data.Secrets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code check} and {@code test} in a project whose server runs. */
@Tag("slow")
class ServerChecksTest {
    @TempDir
    private static Path project;

    private static RunningFolder up;

    @BeforeAll
    static void start() throws Exception {
        CommandRun.succeed("init", project.toString());
        up = new RunningFolder(project, 2);
    }

    @AfterAll
    static void stop() {
        up.close();
    }

    @AfterEach
    void removeAdditions() throws Exception {
        Files.deleteIfExists(project.resolve("added.sql"));
        Files.deleteIfExists(project.resolve("tests/added.sql"));
        assertThat(project.resolve(".millrace")).isDirectoryNotContaining("glob:**/check-request-*");
    }

    @Test
    void theOutputAndTheExitCodeAreThoseOfALocalRun() throws Exception {
        assertThat(onBoth("check", "--strict").err()).contains("0 errors, 0 warnings");
        assertThat(onBoth("test", "--filter=only paid").out()).contains("1 passed, 0 failed");

        Files.writeString(
                project.resolve("tests/added.sql"),
                Files.readString(project.resolve("tests/revenue.sql")).replace("'paid'", "'open'"));
        assertThat(onBoth("test", "--filter=added").exitCode()).isEqualTo(1);

        add("CREATE VIEW wrong AS SELECT ${COLUMN} FROM orders;");
        CommandRun wrong = onBoth("check", "--set=COLUMN=amout");
        assertThat(wrong.exitCode()).isEqualTo(2);
        assertThat(wrong.out()).contains("added.sql:1:", "amout");
    }

    @Test
    void pathsAndSettingsAreThoseOfTheCommandAndTheServersSecretsAreUnknown(@TempDir Path secrets) throws Exception {
        String secret = Secrets.resolve("${file:" + Files.writeString(secrets.resolve("secret"), "xyzzy_column") + "}");
        add("CREATE VIEW wrong AS SELECT ${COLUMN} FROM orders;");
        assertThat(resultOf(inProject(Map.of("MILLRACE_SET_COLUMN", secret), "check"))
                        .out())
                .startsWith("added.sql:1:")
                .contains(secret);
    }

    @Test
    void whatDependsOnTheCommandsProcessIsDeclined() throws Exception {
        Map<String, String> reasons = Map.of(
                "CREATE CATALOG c WITH ('type' = 'generic_in_memory');", "catalog",
                "CREATE TABLE f (n INT) WITH ('connector' = 'filesystem', 'path' = 'data', 'format' = 'csv');",
                        "relative",
                "CREATE TABLE f AS SELECT * FROM 'missing.csv';", "missing.csv",
                "SET 's3.region' = 'a'; CREATE TABLE f AS SELECT ${ONE} AS n;", "whole process",
                "SET 'pipeline.name' = '${env:PATH}'; CREATE TABLE f AS SELECT ${ONE} AS n;", "secret");
        for (Map.Entry<String, String> reason : reasons.entrySet()) {
            add(reason.getKey());
            assertThat(declined(inProject(Map.of(), "check", "-DONE=1")))
                    .as(reason.getKey())
                    .contains(reason.getValue());
        }
        assertThat(System.getProperty("s3.region")).isNotEqualTo("a");
    }

    @Test
    void theCommandDoesWhatIsDeclined() {
        assertThat(declined(inProject(Map.of(), "test", "--filter=none"))).contains("failed");
        CommandRun run = CommandRun.of("test", "--filter=none", project.toString());
        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).contains("matches 'none'");
    }

    @Test
    void otherReleasesProjectsAndCommandsAreDeclined() {
        assertThat(declined(new CheckRequest("other", project.toString(), List.of("check"), Map.of())))
                .contains("another program");
        assertThat(declined(inProject(Map.of(), "check", "tests"))).contains("another project");
        assertThat(declined(inProject(Map.of(), "test", "--record"))).contains("does not run");
        assertThat(declined(inProject(Map.of(), "status"))).contains("does not run");
    }

    private static void add(String sql) throws Exception {
        Files.writeString(project.resolve("added.sql"), sql);
    }

    private static CheckRequest inProject(Map<String, String> environment, String... arguments) {
        return new CheckRequest(CheckRequest.describeProgram(), project.toString(), List.of(arguments), environment);
    }

    private static CommandRun onBoth(String command, String option) {
        CommandRun local = CommandRun.of(command, option, "--local", project.toString());
        CommandRun served = resultOf(CheckRequest.of(List.of(command, option, project.toString())));
        for (CommandRun run : List.of(local, CommandRun.of(command, option, project.toString()))) {
            assertThat(run.exitCode()).isEqualTo(served.exitCode());
            assertThat(run.out()).isEqualTo(served.out());
            // The server's own messages go to the same stream.
            served.err().lines().forEach(line -> assertThat(run.err()).contains(line));
        }
        return served;
    }

    private static String declined(CheckRequest request) {
        return request.ask(project).orElseThrow().path("declined").asText();
    }

    private static CommandRun resultOf(CheckRequest request) {
        JsonNode result = request.ask(project).orElseThrow();
        assertThat(result.path("declined").textValue()).isNull();
        StringBuilder out = new StringBuilder();
        StringBuilder err = new StringBuilder();
        for (JsonNode output : result.path("output")) {
            (output.path("isStandardError").asBoolean() ? err : out)
                    .append(output.path("text").asText());
        }
        return new CommandRun(result.path("exitCode").asInt(), out.toString(), err.toString());
    }
}
