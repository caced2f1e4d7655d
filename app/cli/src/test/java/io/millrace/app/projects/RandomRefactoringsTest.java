package io.millrace.app.projects;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.base.FileTrees;
import io.millrace.base.Threads;
import io.millrace.server.project.FolderClaim;
import io.millrace.testkit.Await;
import io.millrace.testkit.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Changes the text of random projects as a user does, on the real server, several {@linkplain TextLife lives} at a time. After each step,
 * every table {@linkplain TextChecks equals DuckDB's answer} over all input ever, or visibly waits for a decision; and a step that is safe
 * does not wait. {@link Ingredient} lists the kinds of sources and steps.
 *
 * <p>A seed gives the same life only with the same {@code oracle.kinds} and {@code oracle.steps}.
 */
@Tag("slow")
@Tag("programs")
@Tag("gate")
class RandomRefactoringsTest {
    private static final long FIRST_SEED = Long.getLong("oracle.from", 0);
    private static final int SEEDS = Integer.getInteger("oracle.seeds", 8);
    private static final int AT_A_TIME = Integer.getInteger("oracle.batch", 12);
    private static final int STEPS = Integer.getInteger("oracle.steps", 5);
    private static final int SEEDS_PER_SERVER = Integer.getInteger("oracle.seedsPerServer", 100);
    private static final Set<Ingredient> KINDS = Ingredient.parse(System.getProperty("oracle.kinds", "default"));

    private final Set<Long> failed = new ConcurrentSkipListSet<>();
    private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();

    @TempDir
    private Path root;

    @Test
    void tablesEqualTheirQueriesOrWaitAndSafeStepsDoNotWait() throws Exception {
        try (PostgresServer database = KINDS.contains(Ingredient.SLOW_JDBC) ? PostgresServer.start() : null;
                Connection duck = DriverManager.getConnection("jdbc:duckdb:")) {
            String url = database == null ? null : database.jdbcUrl();
            if (url != null) {
                TextSources.prepare(url);
            }
            Reference.prepare(duck);
            for (long first = FIRST_SEED; first < FIRST_SEED + SEEDS; first += SEEDS_PER_SERVER) {
                long end = Math.min(FIRST_SEED + SEEDS, first + SEEDS_PER_SERVER);
                Path folder = root.resolve("from" + first);
                try (SharedServer server = new SharedServer(folder, duck, url)) {
                    server.run(first, end);
                }
                FileTrees.delete(folder);
                System.out.printf("Up to seed %d: %s, failed: %s%n", end - 1, counts, failed);
            }
        }
        assertThat(failed).as("the seeds that failed; see the output").isEmpty();
    }

    /** One broker and one JVM for many lives. It stops only when every life is waiting for that, so that no life disturbs another. */
    private final class SharedServer implements TextLife.Host, AutoCloseable {
        private final Path project;
        private final Path inboxes;
        private final Connection duck;
        private final @Nullable String databaseUrl;
        private final LifeOutputs outputs = new LifeOutputs();
        private final Queue<TextLife.Action> whileStopped = new ConcurrentLinkedQueue<>();
        private final Queue<String> ended = new ConcurrentLinkedQueue<>();
        private volatile Server server;
        private volatile @Nullable Throwable restartFailure;

        private final Phaser threads = new Phaser(AT_A_TIME) {
            @Override
            protected boolean onAdvance(int phase, int parties) {
                if (parties > 0) {
                    restart();
                }
                return parties == 0;
            }
        };

        SharedServer(Path folder, Connection duck, @Nullable String databaseUrl) throws Exception {
            this.project = Files.createDirectories(folder.resolve("project"));
            this.inboxes = folder.resolve("inboxes");
            this.duck = duck;
            this.databaseUrl = databaseUrl;
            this.server = new Server(project, 0);
            outputs.connect(server);
        }

        void run(long first, long end) throws Exception {
            AtomicLong seeds = new AtomicLong(first);
            Callable<Boolean> lives = () -> {
                try {
                    for (long seed = seeds.getAndIncrement(); seed < end; seed = seeds.getAndIncrement()) {
                        live(seed);
                    }
                    return true;
                } finally {
                    threads.arriveAndDeregister();
                }
            };
            ExecutorService executor = Executors.newFixedThreadPool(AT_A_TIME, Threads.daemonFactory("life"));
            try {
                for (Future<Boolean> thread : executor.invokeAll(Collections.nCopies(AT_A_TIME, lives))) {
                    thread.get();
                }
            } catch (ExecutionException e) {
                throw new AssertionError("among the seeds from " + first + "; the server said:\n" + server.log(), e);
            } finally {
                executor.shutdownNow();
            }
        }

        private void live(long seed) throws Exception {
            String prefix = "r" + seed + "_";
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            TextLife life = new TextLife(
                    this, KINDS, new TextSources(prefix, random, KINDS, inboxes, duck, databaseUrl), random);
            try {
                life.live(STEPS);
                assertThat(ExportCheck.difference(server, prefix)).isNull();
            } catch (AssertionError e) {
                failed.add(seed);
                System.out.println("FAILED seed " + seed + ": " + e.getMessage() + "\n" + life + "The server said:\n"
                        + said(prefix) + "\nEnd of seed " + seed);
            } finally {
                life.end();
            }
            ended.add(prefix);
            deleteOldTopics();
        }

        private String said(String prefix) throws IOException {
            return Files.readAllLines(FolderClaim.journalToWrite(project)).stream()
                    .filter(line -> line.contains(prefix))
                    .collect(Collectors.joining("\n"));
        }

        /** Listing topics, which every start of a pipeline does, would get slower with each life. The newest may still be stopping. */
        private void deleteOldTopics() throws Exception {
            String prefix = ended.size() > AT_A_TIME ? ended.poll() : null;
            if (prefix != null) {
                List<String> topics = server.admin().listTopics().names().get().stream()
                        .filter(topic -> topic.contains(prefix))
                        .toList();
                server.admin().deleteTopics(topics).all().get();
            }
        }

        @Override
        public void whileStopped(TextLife.Action action) {
            whileStopped.add(action);
            count(Ingredient.STOPPED.name());
            threads.arriveAndAwaitAdvance();
            if (restartFailure != null) {
                throw new IllegalStateException("the server could not be restarted", restartFailure);
            }
        }

        private void restart() {
            try {
                server.stop();
                server.close();
                for (TextLife.Action action = whileStopped.poll(); action != null; action = whileStopped.poll()) {
                    action.run();
                }
                server = new Server(project, server.brokerPort());
                outputs.connect(server);
                Await.until(
                        "the pipelines are known",
                        Server.LIMIT,
                        () -> server.log().contains("Ctrl-C"));
            } catch (Exception | AssertionError e) {
                restartFailure = e;
            }
        }

        @Override
        public Server server() {
            return server;
        }

        @Override
        public Path folder() {
            return project;
        }

        @Override
        public LifeOutputs outputs() {
            return outputs;
        }

        @Override
        public void count(String what) {
            counts.merge(what, 1, Integer::sum);
        }

        @Override
        public void close() throws SQLException {
            outputs.close();
            server.close();
        }
    }
}
