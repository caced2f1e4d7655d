package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code deploy --to kubernetes} writes, on real clusters in application mode, while events keep coming. */
@Tag("slow")
@Tag("extended")
class KubernetesJobTest {
    private static final List<String> PROJECT = List.of();
    private static final List<String> BOOKS = List.of("books");

    @TempDir
    private Path state;

    @TempDir
    private Path folder;

    @TempDir
    private Path output;

    private EmbeddedBroker broker;
    private MovingProject project;
    private FakeOperator operator;

    @BeforeEach
    void start() throws Exception {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
        // The pods of this test do reach the loopback interface; 'deploy' refuses its usual spellings.
        project =
                new MovingProject(folder, "--broker", broker.bootstrapServers().replaceFirst(".*:", "127.1:"));
        operator = new FakeOperator(state, output);
    }

    @AfterEach
    void stop() throws Exception {
        try {
            operator.close();
            project.close();
        } finally {
            broker.close();
        }
    }

    @Test
    void stateMovesThereThroughRescalingAndBackForAnEdit() throws Exception {
        project.expireTransfers();
        String first = write(PROJECT);
        awaitState("starting");
        operator.apply(first);
        project.assertRight();
        project.assertAtOnePoint(10);
        project.assertReadsItsWrites();
        awaitState("running");
        assertThat(project.server().text("/api/pipelines/debits")).contains(operator.name(), "transfers");
        project.server().command("logs", "debits");

        project.expireTransfers();
        operator.apply(write(BOOKS, "--parallelism", "3"));
        project.assertRight();
        assertThat(operator.ask("")).contains("\"parallelism\":3");

        project.editTurnover();
        assertThat(project.tryDeploy(BOOKS).err()).contains(operator.name(), "has other SQL", "--to here");
        try (CommandProcess back = askForState()) {
            operator.patch(back.err());
            assertThat(back.await(RunningFolder.LIMIT)).as(back.err()).isZero();
            assertThat(back.err()).contains("kubectl delete --ignore-not-found flinkdeployment/" + operator.name());
        }
        project.assertRight();

        String before = operator.name();
        operator.delete();
        operator.apply(write(BOOKS));
        assertThat(operator.name()).isNotEqualTo(before);
        project.assertRight();
        project.assertAtOnePoint(10);
    }

    @Test
    void anInterruptedReturnTakesOnlyTheNewestState() throws Exception {
        String manifest = write(List.of("books", "copy"));
        operator.apply(manifest);
        project.expireTransfers();

        CommandRun stop = CommandRun.of("stop", "debits", "-C", folder.toString());
        assertThat(stop.exitCode()).isNotZero();
        operator.patch(stop.err());
        awaitState("waiting");

        returnUnobserved();
        operator.apply(manifest);
        project.expireTransfers();

        assertThat(returnUnobserved()).contains("is not used, because the job has run since");
        assertThat(project.deploy(BOOKS, "--to", "here")).doesNotContain("kubectl patch");
        project.assertRight();
    }

    @Test
    void aMoveThatIsUndoneCannotStartLater() throws Exception {
        project.assertRight();
        String manifest = write(BOOKS, "--begin-anew");
        assertThat(project.tryDeploy(BOOKS, "--to", "here").err())
                .contains("has reported no checkpoint", "kubectl delete", "--yes");
        project.deploy(BOOKS, "--to", "here", "--yes");
        operator.apply(manifest);
        RunningFolder.until(
                "the job refuses to start", () -> operator.ask("/exceptions").contains("has been taken back"));
        project.assertRight();
        operator.delete();

        operator.apply(write(BOOKS));
        project.assertRight();
        assertThat(project.tryDeploy(BOOKS, "--begin-anew", "--yes").err()).contains("still runs");
        operator.delete();
        operator.apply(write(BOOKS, "--begin-anew", "--yes"));
        project.assertRight();
    }

    @Test
    void aFileKeepsItsKindAndARefusalMovesNothing() throws Exception {
        List<String> copy = List.of("copy");
        project.expireTransfers();
        assertThat(project.tryDeploy(copy, "--to=kubernetes").err()).contains("--savepoints");
        assertThat(refusal(copy, "--jar-uri=s3://bucket/copy.jar")).contains("is not a folder");
        assertThat(refusal(copy, "--parallelism=1000")).contains("must be between 1 and 128");

        Files.createFile(output.resolve("copy.jar"));
        assertThat(refusal(PROJECT)).contains("copy.sql is deployed to Kubernetes as Flink SQL");
        project.assertRight();

        String manifest = write(BOOKS, "--jar-uri=s3://bucket/jars/", "--image=ours");
        assertThat(manifest).contains("s3://bucket/jars/books-", "flink-s3-fs-hadoop");
        assertThat(project.deploy(BOOKS, "--output=" + output.resolve("again.yaml")))
                .contains("Wrote");
        assertThat(output.resolve("again.yaml")).hasContent(manifest);

        assertThat(refusal(List.of("books", "audit"))).contains("other files");
        project.deploy(BOOKS, "--to", "here", "--yes");
        project.assertRight();
    }

    private String[] toKubernetes(String... options) {
        return Stream.concat(
                        Stream.of(
                                "--to=kubernetes",
                                "--savepoints=" + state.toUri(),
                                "--output=" + output.resolve("job.yaml")),
                        Stream.of(options))
                .toArray(String[]::new);
    }

    private String write(List<String> files, String... options) throws Exception {
        project.deploy(files, toKubernetes(options));
        return Files.readString(output.resolve("job.yaml"));
    }

    private String refusal(List<String> files, String... options) {
        CommandRun run = project.tryDeploy(files, toKubernetes(options));
        assertThat(run.exitCode()).as(run.err()).isNotZero();
        return run.err();
    }

    private void awaitState(String expected) throws Exception {
        RunningFolder.until(
                "the job is " + expected,
                () -> project.server()
                        .get("/api/pipelines/debits")
                        .path("state")
                        .asText()
                        .equals(expected));
    }

    private CommandProcess askForState() throws Exception {
        CommandProcess back = CommandProcess.start(output, project.arguments(BOOKS, "--to", "here"));
        RunningFolder.until(
                "deploy waits",
                () -> back.err().contains("}}'") || !back.process().isAlive());
        return back;
    }

    /** Has the job return its state after {@code deploy} was killed, and returns what that had said. */
    private String returnUnobserved() throws Exception {
        try (CommandProcess back = askForState()) {
            back.process().destroyForcibly().waitFor();
            operator.patch(back.err());
            operator.awaitEnd();
            return back.err();
        }
    }
}
