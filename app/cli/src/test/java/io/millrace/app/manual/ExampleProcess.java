package io.millrace.app.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.CommandProcess;
import io.millrace.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/** An {@link ExampleRunner} in a JVM of its own, because the examples depend on the working directory. */
final class ExampleProcess implements AutoCloseable {
    /** A step has several waits, each with a limit and a message of its own. */
    private static final Duration STEP_LIMIT = Await.LIMIT.multipliedBy(4);

    private final Path project;
    private final Path results;
    private final CommandProcess runner;
    private int shownLog;

    /** @param options for the JVM */
    ExampleProcess(Path temp, List<Step> steps, String... options) throws IOException {
        // Servers keep their files below it, and may run as another user.
        Files.setPosixFilePermissions(temp, PosixFilePermissions.fromString("rwxr-xr-x"));
        project = Files.createDirectory(temp.resolve("shop"));
        results = Files.createDirectory(temp.resolve("results"));
        List<String> all = new ArrayList<>(List.of(
                "-Duser.timezone=UTC",
                "-Djava.io.tmpdir=" + Files.createDirectory(temp.resolve("tmp")),
                "-Dmanual.root=" + Page.ROOT,
                "-Dmanual.results=" + results));
        all.addAll(List.of(options));
        for (String name : List.of("manual.update", "manual.seconds")) {
            if (System.getProperty(name) != null) {
                all.add("-D" + name + "=" + System.getProperty(name));
            }
        }
        runner = CommandProcess.start(
                project,
                ExampleRunner.class,
                all,
                Scenario.ENVIRONMENT,
                steps.stream().map(Step::name).toArray(String[]::new));
    }

    Path project() {
        return project;
    }

    /** Waits for the next step, and fails or skips the calling test as the step did. */
    void await(Step step) throws Exception {
        Await.until(
                step.name(),
                STEP_LIMIT,
                () -> Step.Result.read(results, step).isPresent()
                        || !runner.process().isAlive());
        String log = runner.err().substring(shownLog);
        shownLog += log.length();
        Step.Result result = Step.Result.read(results, step)
                .orElse(new Step.Result(Step.Outcome.FAILED, "The examples have ended before " + step.name()));
        if (result.outcome() == Step.Outcome.SKIPPED) {
            System.err.println("SKIPPED: " + step.name() + ": " + result.message());
            Assumptions.abort(result.message());
        }
        assertThat(result.outcome())
                .as("%s%nThe server's log:%n%s", result.message(), log)
                .isEqualTo(Step.Outcome.PASSED);
    }

    /** Waits until the runner has stopped the servers of the scenarios, and has ended. */
    void awaitEnd() throws Exception {
        Await.until("the examples end", () -> !runner.process().isAlive());
        assertThat(runner.process().exitValue()).as(runner.err()).isZero();
    }

    @Override
    public void close() {
        runner.close();
    }
}
