package io.millrace.server.supervisor;

import static io.millrace.server.supervisor.SimulatedPipelines.BROKEN;
import static io.millrace.server.supervisor.SimulatedPipelines.EMPTY;
import static io.millrace.server.supervisor.SimulatedPipelines.NAME;
import static io.millrace.server.supervisor.SimulatedPipelines.VERSIONS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.base.FileTrees;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.plan.OnChange;
import io.millrace.planner.text.SqlFile;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.pipeline.PipelineStatus.State;
import io.millrace.server.supervisor.SupervisorEvent.Answer;
import io.millrace.server.supervisor.SupervisorEvent.Command;
import io.millrace.server.supervisor.SupervisorEvent.Order;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random lives of a supervisor and its version store, on one thread and a simulated clock: orders of every kind, failures and crashes, and then
 * a time without faults. More lives: {@code -Dsupervisor.seeds=N -Dsupervisor.from=M}.
 */
class SupervisorSimulationTest {
    private static final long FROM = Long.getLong("supervisor.from", 1);
    private static final long SEEDS = Long.getLong("supervisor.seeds", 50);
    private static final int TRACE_LINES = 60;

    @Test
    void everyLifeEndsWithTheWantedVersion(@TempDir Path folder) throws IOException {
        for (long seed = FROM; seed < FROM + SEEDS; seed++) {
            Life life = new Life(folder.resolve("states"), seed);
            try {
                life.run();
            } catch (AssertionError | RuntimeException e) {
                List<String> end = life.trace.subList(Math.max(0, life.trace.size() - TRACE_LINES), life.trace.size());
                throw new AssertionError(
                        "-Dsupervisor.from=" + seed + ": " + e.getMessage() + "\n" + String.join("\n", end), e);
            } finally {
                life.pipelines.endProcess();
            }
            FileTrees.delete(folder.resolve("states"));
        }
    }

    private static final class Life implements SupervisorDriver.Host {
        private final List<String> trace = new ArrayList<>();
        private final SplittableRandom random;
        private final SimulatedPipelines pipelines;
        private SupervisorDriver driver;
        private String file = VERSIONS.get(0);
        private long millis;
        private boolean isInterrupted;

        Life(Path folder, long seed) {
            random = new SplittableRandom(seed);
            pipelines = new SimulatedPipelines(folder, random, trace);
        }

        void run() {
            pipelines.faultRate = new double[] {0, 0.02, 0.05, 0.15}[random.nextInt(4)];
            driver = newDriver();
            save(file);
            for (int left = 5 + random.nextInt(60); left > 0; left--) {
                act();
            }
            pipelines.faultRate = 0;
            settle();
            checkThatItRunsOrSaysWhyNot();
            checkThatTheUserCanMakeItRun();
            serve(Command.END);
            pipelines.requireNothingOpen("the end");
        }

        private SupervisorDriver newDriver() {
            return new SupervisorDriver(
                    NAME, pipelines, (name, text) -> trace.add("  says " + text.replace('\n', ' ')), this);
        }

        private void act() {
            switch (random.nextInt(28)) {
                case 0, 1, 2, 3, 4 -> save(anyVersion());
                case 5 -> save(file);
                case 6 -> save(random.nextInt(3) == 0 ? EMPTY : BROKEN);
                case 7 -> serve(Command.START);
                case 8 -> serve(random.nextBoolean() ? Command.STOP : Command.RESET);
                case 9 -> serve(Command.RESTART);
                case 10, 11 -> serve(Command.ROLL_BACK);
                case 12, 13 ->
                    serve(new SupervisorEvent.Apply(random.nextBoolean() ? OnChange.KEEP_STATE : OnChange.REBUILD));
                case 14 -> change();
                case 15 ->
                    serve(new SupervisorEvent.Redecide(
                            () -> pipelines.rollBack(NAME, driver.view().state().script()), "decided"));
                default -> tick(random.nextInt(3_000));
            }
        }

        private String anyVersion() {
            return VERSIONS.get(random.nextInt(VERSIONS.size()));
        }

        private void save(String text) {
            file = text;
            SupervisorDriver process = driver;
            SimulatedPipelines.Run old = pipelines.main;
            serve(new SupervisorEvent.Save(() -> new SqlFile("shop.sql", text), "saved"));
            SupervisorState state = driver.view().state();
            if (driver == process && old != null && pipelines.main != old && !text.equals(EMPTY)) {
                assertThat(state.fileProblem())
                        .as("an edit that cannot be planned has stopped %s", old)
                        .isNull();
                assertThat(state.waiting() == null
                                || !state.main().compiled().json().equals(old.version()))
                        .as("an edit that waits has stopped %s", old)
                        .isTrue();
                assertThat(pipelines.wanted(text))
                        .as("wanted in place of the version that was stopped")
                        .isNotEqualTo(old.version());
            }
        }

        private void change() {
            boolean isRefused = random.nextInt(3) == 0;
            boolean fails = random.nextInt(3) == 0;
            SimulatedPipelines.Run main = pipelines.main;
            SimulatedPipelines.Run next = pipelines.next;
            boolean hasSucceeded = serve(new SupervisorEvent.Change(
                    () -> failIf(isRefused),
                    () -> {
                        pipelines.requireNothingOpen("a change");
                        failIf(fails);
                    },
                    "changed"));
            if (isRefused || fails) {
                assertThat(hasSucceeded).isFalse();
            }
            if (isRefused) {
                assertThat(pipelines.main).isSameAs(main);
                assertThat(pipelines.next).isSameAs(next);
            }
        }

        private static void failIf(boolean fails) {
            if (fails) {
                throw new MillraceException(ErrorCode.USAGE, "not possible");
            }
        }

        private void tick(long afterMillis) {
            millis += afterMillis;
            serve(Command.TICK);
        }

        /** Whether the order has succeeded. */
        private boolean serve(Order order) {
            trace.add(
                    order instanceof Command
                            ? order.toString()
                            : order.getClass().getSimpleName());
            CompletableFuture<Void> done = new CompletableFuture<>();
            pipelines.calls = 0;
            isInterrupted = false;
            try {
                driver.serve(order, done);
                assertThat(done).isDone();
                if (order != Command.END) {
                    checkStatus();
                }
            } catch (SimulatedPipelines.Crash e) {
                trace.add("CRASH");
                pipelines.endProcess();
                driver = newDriver();
                save(file);
            }
            return done.isDone() && !done.isCompletedExceptionally();
        }

        private void checkStatus() {
            PipelineStatus status = driver.view().status();
            SimulatedPipelines.Run main = pipelines.main;
            assertThat(status.state() == State.RUNNING)
                    .as("%s with %s open", status.state(), main)
                    .isEqualTo(main != null);
            assertThat(status.state()).isNotIn(State.STARTING, State.STOPPING);
            assertThat(main == null || pipelines.isInVersionFile(main))
                    .as("the version file names %s", main)
                    .isTrue();
            assertThat(pipelines.next == null || status.next() != null)
                    .as("the next version is shown")
                    .isTrue();
            assertThat(pipelines.probes).as("open probes").isLessThanOrEqualTo(status.state() == State.WAITING ? 1 : 0);
            if (status.state() == State.STOPPED) {
                pipelines.requireNothingOpen("a stop");
            }
        }

        /** Longer than the longest backoff and the slowest catch-ups. */
        private void settle() {
            for (int i = 0; i < 100; i++) {
                boolean wasQuiet = pipelines.main != null
                        && pipelines.main.isShown()
                        && driver.view().status().next() == null;
                tick(2_000);
                if (wasQuiet) {
                    return;
                }
            }
        }

        private void checkThatItRunsOrSaysWhyNot() {
            PipelineStatus status = driver.view().status();
            PipelineStatus.Problem problem = status.next() != null && status.problem() == null
                    ? status.next().problem()
                    : status.problem();
            assertThat(status.state()).isNotEqualTo(State.WAITING);
            if (problem != null) {
                assertThat(problem.retryAtMillis()).as("retry of %s", problem).isNull();
            } else if (file.equals(EMPTY)) {
                assertThat(driver.view().state().isPipeline()).isFalse();
            } else if (status.state() != State.STOPPED) {
                assertThat(status.next()).isNull();
                assertThat(driver.view().state().main().compiled().json())
                        .as("version that runs or has finished")
                        .isEqualTo(pipelines.wanted(file));
            }
        }

        private void checkThatTheUserCanMakeItRun() {
            save(VERSIONS.contains(file) ? file : anyVersion());
            serve(Command.START);
            settle();
            if (driver.view().state().waiting() != null) {
                assertThat(serve(new SupervisorEvent.Apply(OnChange.REBUILD))).isTrue();
                settle();
            }
            PipelineStatus status = driver.view().status();
            assertThat(status.problem()).isNull();
            assertThat(status.next()).isNull();
            assertThat(pipelines.main).hasToString(pipelines.wanted(file));
            assertThat(pipelines.main.isShown()).isTrue();
        }

        @Override
        public long wallMillis() {
            return millis;
        }

        /** Like that of the JVM, it may be negative. */
        @Override
        public long monotonicMillis() {
            return millis - 20_000;
        }

        @Override
        public boolean hasOrders() {
            return isInterrupted;
        }

        @Override
        public Answer interruptibly(Supplier<Answer> start) {
            if (random.nextDouble() < pipelines.faultRate) {
                trace.add("  interrupted");
                isInterrupted = true;
                throw new MillraceException(ErrorCode.DATA, "interrupted");
            }
            return start.get();
        }
    }
}
