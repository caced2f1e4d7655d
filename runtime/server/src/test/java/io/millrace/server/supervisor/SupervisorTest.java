package io.millrace.server.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.ChangedInputException;
import io.millrace.engine.recovery.UnusableStateException;
import io.millrace.engine.run.Resumed;
import io.millrace.planner.text.SqlFile;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.pipeline.PipelineStatus.State;
import io.millrace.testkit.Await;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What becomes of one pipeline when its file, its input or its dependencies change. */
@Tag("slow")
class SupervisorTest {
    private final MillraceException topicMissing =
            new MillraceException(ErrorCode.NOT_FOUND, "topic 'orders' does not exist", "Create it.", null);

    private final FakePipelineFactory factory = new FakePipelineFactory();
    private final List<String> said = new CopyOnWriteArrayList<>();
    private Supervisor supervisor = new Supervisor("shop", factory, (name, text) -> said.add(text), () -> {});

    @AfterEach
    void close() {
        supervisor.close();
    }

    /** Replaces the supervisor by one whose pauses end only when the test advances the returned clock. */
    private AtomicLong useManualClock() {
        AtomicLong millis = new AtomicLong();
        supervisor.close();
        supervisor = new Supervisor("shop", factory, (name, text) -> said.add(text), () -> {}, millis::get);
        return millis;
    }

    private void awaitFailures(int count) throws Exception {
        Await.until("it has failed " + count + " times", () -> factory.probes.get() == count);
    }

    private void save(String sql) {
        supervisor.save(() -> new SqlFile("shop.sql", sql), "shop.sql was saved.");
    }

    private PipelineStatus await(State state) throws Exception {
        Await.until("the state is " + state, () -> supervisor.status().state() == state);
        return supervisor.status();
    }

    @Test
    void runsTheNewestVersion() throws Exception {
        save("SELECT 1");
        await(State.RUNNING);
        save("SELECT 2");
        Await.until("the second version runs", () -> factory.log.contains("start shop: SELECT 2"));

        assertThat(factory.log)
                .containsExactly(
                        "prepare shop", "start shop: SELECT 1", "close shop", "prepare shop", "start shop: SELECT 2");
    }

    @Test
    void aMistakeLeavesTheVersionBeforeRunning() throws Exception {
        save("SELECT 1");
        await(State.RUNNING);
        save("SELEC 2");
        Await.until("the mistake is shown", () -> supervisor.status().problem() != null);

        PipelineStatus status = supervisor.status();
        assertThat(status.state()).isEqualTo(State.RUNNING);
        assertThat(status.problem().message()).isEqualTo("shop.sql:1:1: no statement begins with SELEC");
        assertThat(said.get(said.size() - 1)).contains("error: shop: ").contains("version of shop keeps running");

        save("SELECT 1 ");
        Await.until("the mistake is forgotten", () -> supervisor.status().problem() == null);
        assertThat(factory.log).doesNotContain("close shop");
    }

    @Test
    void aPipelineWhoseInputWasEditedBeginsAnew() throws Exception {
        factory.obstacle = new ChangedInputException("file has changed");
        save("SELECT 1");
        await(State.RUNNING);

        factory.newest().failure = new ChangedInputException("file has changed again");
        Await.until("it has begun once more", () -> factory.log.size() == 9);
        assertThat(factory.log)
                .containsExactly(
                        "prepare shop",
                        "refuse shop",
                        "shop has other input: file has changed",
                        "prepare shop",
                        "start shop: SELECT 1",
                        "close shop",
                        "shop has other input: file has changed again",
                        "prepare shop",
                        "start shop: SELECT 1");
    }

    @Test
    void aFileThatOnlyDefinesTablesIsNoPipeline() throws Exception {
        save("SELECT 1");
        await(State.RUNNING);
        save("CREATE TABLE t (a INT)");
        Await.until("it is no pipeline", () -> !supervisor.isPipeline());
        await(State.FINISHED);
        assertThat(factory.log).endsWith("close shop", "forget shop");
        assertThat(said).endsWith("shop.sql has only definitions, so it starts no pipeline.");

        save("SELECT 2");
        await(State.RUNNING);
        assertThat(supervisor.isPipeline()).isTrue();
    }

    @Test
    void aMistakeAtFirstWaitsForTheFile() throws Exception {
        save("SELEC 1");
        PipelineStatus status = await(State.FAILED);
        assertThat(status.problem().retryAtMillis()).isNull();

        save("SELECT 1");
        await(State.RUNNING);
    }

    @Test
    void triesAgainWhenItsDependenciesChange() throws Exception {
        AtomicLong millis = useManualClock();
        factory.obstacle = topicMissing;
        save("SELECT 1");
        PipelineStatus status = await(State.WAITING);
        assertThat(status.problem().message()).isEqualTo("topic 'orders' does not exist");
        assertThat(status.problem().hint()).isEqualTo("Create it.");
        awaitFailures(1);
        millis.addAndGet(1_000);
        awaitFailures(2);
        millis.addAndGet(2_000);
        awaitFailures(3);

        factory.obstacle = null;
        factory.changeWorld();
        millis.addAndGet(1_000); // the next attempt would be due after four seconds
        await(State.RUNNING);

        assertThat(attempts()).isEqualTo(3);
        assertThat(factory.log).as("topics are made once").containsOnlyOnce("prepare shop");
        assertThat(said)
                .containsExactly(
                        "error: shop: topic 'orders' does not exist\nhint: Create it.\nshop will be retried until it runs.",
                        "shop was started again after its failure.");
    }

    @Test
    void waitsLongerEachTimeForWhatKeepsItFromBeingPlanned() throws Exception {
        AtomicLong millis = useManualClock();
        save("INSERT INTO taken SELECT 1");
        await(State.WAITING);
        millis.addAndGet(1_000);

        Await.until("the second pause is twice as long", () -> {
            PipelineStatus.Problem problem = supervisor.status().problem();
            return problem != null && problem.retryAtMillis() - problem.sinceMillis() == 2_000;
        });
    }

    private long attempts() {
        return factory.log.stream().filter("refuse shop"::equals).count();
    }

    @Test
    void startsAgainAfterAFailure() throws Exception {
        save("SELECT 1");
        await(State.RUNNING);
        factory.newest().failure = new MillraceException(ErrorCode.UNAVAILABLE, "Kafka does not answer");
        await(State.WAITING);
        await(State.RUNNING);
        assertThat(supervisor.status().problem()).isNull();
        assertThat(supervisor.status().restarts()).isEqualTo(1);

        supervisor.restart().get();
        assertThat(supervisor.status().restarts()).as("only failures count").isEqualTo(1);
    }

    @Test
    void aStartIsNotGivenUpForTheOrderThatAsksForIt() throws Exception {
        save("SELECT 1");
        await(State.RUNNING);
        factory.startMillis = 1;
        for (int i = 0; i < 300; i++) {
            supervisor.restart().get();
            assertThat(supervisor.status().state()).isEqualTo(State.RUNNING);
        }
    }

    @Test
    void saysWhereItGoesOn() throws Exception {
        factory.resumed = new Resumed(48_213, System.currentTimeMillis(), 1_288_490_189, false);
        save("SELECT 1");
        await(State.RUNNING);
        assertThat(said.get(said.size() - 1))
                .matches("shop resumes at epoch 48,213 from \\d\\d:\\d\\d:\\d\\d, with 1.2 GB of state\\.");
    }

    @Test
    void saysWhatToDoWithoutItsState() throws Exception {
        factory.obstacle = new UnusableStateException("the pipeline's state is damaged", "Restore it.", null);
        save("SELECT 1");
        assertThat(await(State.FAILED).problem().hint())
                .startsWith("Restore it.\nmillrace start shop ")
                .contains("\nmillrace reset shop ");
    }

    @Test
    void endsWithItsInput() throws Exception {
        save("SELECT 1");
        await(State.RUNNING);
        factory.newest().hasEnded = true;
        await(State.FINISHED);
        assertThat(said.get(said.size() - 1))
                .isEqualTo("shop has read all its input: 7 rows in, 6 out, 1 dead letters.");
    }

    @Test
    void staysStoppedUntilStarted() throws Exception {
        save("SELECT 1");
        supervisor.stop().get();
        save("SELECT 2");
        Await.until("the change is noticed", () -> said.contains("shop.sql was saved. It stays stopped."));
        assertThat(supervisor.status().state()).isEqualTo(State.STOPPED);

        supervisor.start().get();
        assertThat(supervisor.status().state()).isEqualTo(State.RUNNING);
        assertThat(factory.log.get(factory.log.size() - 1)).isEqualTo("start shop: SELECT 2");

        supervisor.stop().get();
        save("SELEC 3");
        supervisor.start().get();
        assertThat(supervisor.status().state())
                .as("not the version before the mistake")
                .isEqualTo(State.FAILED);
    }

    @Test
    void aResetRemovesWhatWasWritten() throws Exception {
        save("SELECT 1");
        supervisor.reset().get();
        assertThat(factory.log)
                .containsSubsequence("start shop: SELECT 1", "close shop", "clear shop", "start shop: SELECT 1");
    }

    @Test
    void aNewVersionTakesOverWhenItHasCaughtUp() throws Exception {
        factory.isSideBySide = true;
        save("SELECT 1");
        await(State.RUNNING);
        FakePipelineFactory.Run first = factory.newest();
        save("SELECT 2");
        Await.until("the second version runs, too", () -> factory.newest() != first);
        assertThat(supervisor.status().next()).isNotNull();
        assertThat(factory.log).doesNotContain("close shop");

        factory.newest().failure = new MillraceException(ErrorCode.DATA, "such a value does not fit");
        Await.until("its problem is shown", () -> supervisor.status().next().problem() != null);
        assertThat(supervisor.status().state()).isEqualTo(State.RUNNING);
        assertThat(said.get(said.size() - 1))
                .contains("such a value does not fit")
                .contains("The previous version keeps running");

        factory.log.clear();
        save("SELECT 3");
        Await.until("the third version runs", () -> factory.log.contains("start next shop: SELECT 3"));
        factory.newest().hasCaughtUp = true;
        Await.until("it is shown", () -> factory.log.contains("show shop: SELECT 3"));
        assertThat(factory.log)
                .containsExactly(
                        "prepare shop",
                        "start next shop: SELECT 3",
                        "close shop",
                        "took over shop: SELECT 3",
                        "take over shop",
                        "show shop: SELECT 3");
        assertThat(supervisor.status().next()).isNull();
    }

    @Test
    void goesBackAndForwardAgain() throws Exception {
        factory.isSideBySide = true;
        save("SELECT 1");
        await(State.RUNNING);
        assertThatThrownBy(() -> supervisor.rollBack().get()).hasMessageContaining("There is no version before");
        assertThat(supervisor.status().state()).isEqualTo(State.RUNNING);

        save("SELECT 2");
        takeOver("SELECT 2");
        supervisor.rollBack().get();
        takeOver("SELECT 1");
        assertThat(said.get(said.size() - 1)).startsWith("shop is back at the previous version.");
    }

    @Test
    void theNextVersionWaitsWhileTheRunningOneTakesOver() throws Exception {
        factory.isSideBySide = true;
        save("SELECT 1");
        await(State.RUNNING);
        save("SELECT 2");
        takeOver("SELECT 2");
        factory.newest().hasEnded = true;
        await(State.FINISHED);
        factory.log.clear();
        factory.startsUnseen = true;

        supervisor.rollBack().get();
        FakePipelineFactory.Run rerun = factory.newest();
        int polls = rerun.polls.get();
        Await.until("the supervisor has had its turns", () -> rerun.polls.get() > polls + 2);
        assertThat(factory.log).contains("start shop: SELECT 2").doesNotContain("start next shop: SELECT 1");

        rerun.isShown = true;
        takeOver("SELECT 1");
    }

    @Test
    void aVersionThatNoReaderSeesYetIsReplacedAtOnce() throws Exception {
        factory.isSideBySide = true;
        factory.startsUnseen = true;
        save("SELECT 1");
        await(State.RUNNING);

        save("SELECT 2");

        Await.until("it runs", () -> factory.log.contains("start shop: SELECT 2"));
        assertThat(factory.log).containsSubsequence("start shop: SELECT 1", "close shop", "start shop: SELECT 2");
    }

    @Test
    void aChangeRunsWhileNothingElseDoes() throws Exception {
        save("SELECT 1");
        await(State.RUNNING);
        factory.log.clear();
        Runnable refuse = () -> {
            throw topicMissing;
        };

        assertThatThrownBy(() -> supervisor
                        .change(refuse, () -> factory.log.add("change"), "")
                        .get())
                .hasCause(topicMissing);
        assertThatThrownBy(() -> supervisor.redecide(refuse, "").get()).hasCause(topicMissing);
        supervisor.redecide(() -> factory.log.add("decide"), "").get();
        assertThat(factory.log).containsExactly("decide");

        supervisor
                .change(
                        () -> {},
                        () -> factory.log.add(
                                "change " + supervisor.script().compiled().json()),
                        "shop was changed.")
                .get();
        assertThat(factory.log)
                .containsExactly("decide", "close shop", "change SELECT 1", "prepare shop", "start shop: SELECT 1");

        assertThatThrownBy(() ->
                        supervisor.change(() -> {}, refuse, "shop was changed.").get())
                .hasCause(topicMissing);
        assertThat(supervisor.status().state()).isEqualTo(State.RUNNING);
        assertThat(said).containsOnlyOnce("shop was changed.");
    }

    @Test
    void theEndInterruptsAStartAndFailsTheOrdersThatAreLeft() throws Exception {
        save("SELECT 1");
        await(State.RUNNING);
        factory.startMillis = 60_000;
        CompletableFuture<Void> ended = new CompletableFuture<>();
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> served = supervisor.change(() -> entered.complete(null), ended::join, "");
        entered.get();
        CompletableFuture<Void> queued = supervisor.restart();
        supervisor.end();
        ended.complete(null);

        served.get();
        assertThatThrownBy(queued::get).hasMessageContaining("shop is shutting down");
        assertThatThrownBy(supervisor.start()::get).hasMessageContaining("shop is shutting down");
    }

    @Test
    void anEditIsDecidedAgainAfterAFailedDecisionOrChangedInput() throws Exception {
        factory.isSideBySide = true;
        save("SELECT 1");
        await(State.RUNNING);
        FakePipelineFactory.Run first = factory.newest();

        factory.undecidable = topicMissing;
        save("SELECT 2");
        Await.until("the problem is shown", () -> supervisor.status().next() != null);
        assertThat(supervisor.status().next().problem().message()).isEqualTo(topicMissing.getMessage());
        factory.undecidable = null;
        Await.until("the second version runs, too", () -> factory.newest() != first);
        assertThat(factory.log).doesNotContain("close shop");

        factory.isSideBySide = false;
        factory.newest().failure = new ChangedInputException("file has changed");
        Await.until("the other answer is followed", () -> factory.log.contains("start shop: SELECT 2"));
        assertThat(factory.log)
                .containsOnlyOnce("start next shop: SELECT 2", "invalidate next shop")
                .noneMatch(entry -> entry.contains("has other input"));
    }

    private void takeOver(String sql) throws Exception {
        Await.until("it runs", () -> factory.log.contains("start next shop: " + sql));
        factory.newest().hasCaughtUp = true;
        Await.until("it is shown", () -> factory.log.contains("show shop: " + sql));
    }
}
