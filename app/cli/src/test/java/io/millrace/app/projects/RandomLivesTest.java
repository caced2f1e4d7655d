package io.millrace.app.projects;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.CommandRun;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.Terminal;
import io.millrace.base.FileTrees;
import io.millrace.base.Threads;
import io.millrace.data.MillraceException;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.catalog.ProjectPlanner;
import io.millrace.planner.text.SqlFile;
import io.millrace.server.project.FolderClaim;
import io.millrace.spill.MemoryBudget;
import io.millrace.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs random {@linkplain Life lives} on the real server, several at a time. After each step, every table and keyed sink has to equal DuckDB's
 * answer for the current SQL over all input ever, or the edit has to be waiting for a decision. A keyed sink gets only the difference, and an
 * append-only one gets every row once. The process is killed during some steps.
 */
@Tag("slow")
@Tag("smoke")
class RandomLivesTest {
    private static final long FIRST_SEED = Long.getLong("oracle.from", 0);
    private static final int SEEDS = Integer.getInteger("oracle.seeds", 4);
    private static final int AT_A_TIME = Integer.getInteger("oracle.batch", 8);
    private static final int STEPS = Integer.getInteger("oracle.steps", 3);

    /** One log and one folder serve so many lives, and their process is killed so often meanwhile. */
    private static final int SEEDS_PER_SERVER = Integer.getInteger("oracle.seedsPerServer", 200);

    private static final int KILLS_PER_SERVER = Integer.getInteger("oracle.kills", 1);

    private static final Duration STEP_LIMIT = Duration.ofSeconds(Long.getLong("oracle.stepSeconds", 180));
    private static final Duration ASK_INTERVAL = Duration.ofMillis(400);

    private final Set<Long> failed = new ConcurrentSkipListSet<>();
    private final Set<Life> alive = ConcurrentHashMap.newKeySet();
    private final Queue<Long> ended = new ConcurrentLinkedQueue<>();

    /** Lives share it while they talk to the server; a kill takes it alone. */
    private final ReadWriteLock serverLock = new ReentrantReadWriteLock(true);

    private final AtomicInteger steps = new AtomicInteger();
    private Set<Integer> killedSteps = Set.of();
    private int killedLives;
    private volatile long restartedNanos;

    @TempDir
    private Path root;

    private Path folder;
    private volatile Server server;
    private LifeOutputs outputs;
    private PipelineRuntime planner;

    @Test
    void tablesEqualTheirQueriesAndNoRowIsSentTwice() throws Exception {
        System.setProperty("millrace.cache", CommandRun.cache().toString());
        for (long first = FIRST_SEED; first < FIRST_SEED + SEEDS; first += SEEDS_PER_SERVER) {
            long end = Math.min(FIRST_SEED + SEEDS, first + SEEDS_PER_SERVER);
            folder = Files.createDirectories(root.resolve("from" + first));
            // Until its first kill, the server evicts all state after every epoch.
            server = new Server(folder, 0, List.of("-D" + MemoryBudget.PROPERTY + "=1"));
            try {
                run(first, end);
            } catch (Exception | AssertionError e) {
                throw new AssertionError("among the seeds from " + first + "; the server said:\n" + server.log(), e);
            } finally {
                server.close();
            }
            FileTrees.delete(folder);
            System.out.printf("Up to seed %d: %d lives hit by a kill, failed: %s%n", end - 1, killedLives, failed);
        }
        assertThat(failed).as("the seeds that failed; see the output").isEmpty();
    }

    private void run(long first, long end) throws Exception {
        steps.set(0);
        ended.clear();
        killedSteps = new Random(first * 0x9E3779B97F4A7C15L)
                .ints(KILLS_PER_SERVER, 1, (int) (end - first) * STEPS + 1)
                .boxed()
                .collect(Collectors.toSet());
        restartedNanos = System.nanoTime();
        ExecutorService threads = Executors.newFixedThreadPool(AT_A_TIME, Threads.daemonFactory("life"));
        try (LifeOutputs opened = new LifeOutputs();
                PipelineRuntime runtime = PipelineRuntime.createOffline(server.broker(), new Terminal());
                Connection duck = DriverManager.getConnection("jdbc:duckdb:")) {
            outputs = opened;
            planner = runtime;
            outputs.connect(server);
            Reference.prepare(duck);
            List<Callable<Boolean>> lives = LongStream.range(first, end)
                    .<Callable<Boolean>>mapToObj(seed -> () -> live(new Life(seed, folder, outputs, duck)))
                    .toList();
            for (Future<Boolean> life : threads.invokeAll(lives)) {
                life.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private boolean live(Life life) throws Exception {
        Random random = new Random(life.seed());
        alive.add(life);
        try {
            act(() -> life.begin(server, this::planAhead));
            settle(life);
            for (int step = 0; step < STEPS; step++) {
                act(() -> life.step(server, this::planAhead));
                // The server notices a file within half a second, so this meets every stage of a switch.
                TimeUnit.MILLISECONDS.sleep(random.nextInt(1_500));
                act(() -> life.interfere(server, this::planAhead));
                if (killedSteps.contains(steps.incrementAndGet())) {
                    kill();
                }
                settle(life);
            }
            act(() -> assertThat(ExportCheck.difference(server, "l" + life.seed() + "_"))
                    .isNull());
        } catch (AssertionError | MillraceException e) {
            report(life, e);
        } finally {
            alive.remove(life);
            life.end();
        }
        ended.add(life.seed());
        act(this::deleteOldTopics);
        return true;
    }

    /** Listing topics, which every start of a pipeline does, would get slower with each life. The newest ones may still be stopping. */
    private void deleteOldTopics() throws Exception {
        Long seed = ended.size() > AT_A_TIME ? ended.poll() : null;
        if (seed != null) {
            List<String> topics = server.admin().listTopics().names().get().stream()
                    .filter(topic -> topic.contains("l" + seed + "_"))
                    .toList();
            server.admin().deleteTopics(topics).all().get();
        }
    }

    private interface Action {
        void run() throws Exception;
    }

    private void act(Action action) throws Exception {
        serverLock.readLock().lock();
        try {
            action.run();
        } finally {
            serverLock.readLock().unlock();
        }
    }

    private void kill() throws Exception {
        serverLock.writeLock().lock();
        try {
            server.close();
            alive.forEach(Life::killed);
            killedLives += alive.size();
            server = new Server(folder, server.brokerPort());
            outputs.connect(server);
            Await.until(
                    "the pipelines are known", Server.LIMIT, () -> server.log().contains("Ctrl-C"));
            restartedNanos = System.nanoTime();
        } finally {
            serverLock.writeLock().unlock();
        }
    }

    /** Fills the plan cache, since Flink's planner is several times as fast in this process, where it has run before. */
    private synchronized void planAhead(Map<String, String> texts) {
        Map<String, String> variables = Map.of("BROKER", server.broker());
        List<ProjectFile> files = new ArrayList<>();
        texts.forEach((path, sql) -> files.add(
                ProjectFile.read(path, () -> new SqlFile(folder.resolve(path).toString(), sql), variables)));
        ProjectCatalog catalog = new ProjectCatalog(files, variables, ProjectCatalog.Options.DEFAULT);
        catalog.pipelines().forEach(new ProjectPlanner(catalog, planner::plan)::plan);
    }

    private void settle(Life life) throws Exception {
        long beganNanos = System.nanoTime();
        AtomicReference<String> wrong = new AtomicReference<>();
        do {
            TimeUnit.MILLISECONDS.sleep(ASK_INTERVAL.toMillis());
            act(() -> wrong.set(life.check(server, this::planAhead)));
        } while (wrong.get() != null
                && System.nanoTime() - Math.max(beganNanos, restartedNanos) < STEP_LIMIT.toNanos());
        assertThat(wrong.get()).isNull();
    }

    private void report(Life life, Throwable failure) throws IOException {
        String said = Files.readAllLines(FolderClaim.journalToWrite(folder)).stream()
                .filter(line -> line.contains("l" + life.seed() + "_"))
                .collect(Collectors.joining("\n"));
        failed.add(life.seed());
        System.out.println("FAILED: " + failure + "\n" + life + "\n" + said);
    }
}
