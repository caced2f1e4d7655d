package io.millrace.app.projects;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.FileTrees;
import io.millrace.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Driver;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows random tables of real databases with the real server, while applications write to them, change their schemas, either
 * side restarts or is killed, the database refuses the stream's login, and it is restored from a snapshot.
 *
 * <ul>
 *   <li>Every state that a pipeline commits is one that the database had at a commit, across tables, and the last is the present.
 *   <li>What the JDBC sink writes into a second set of tables equals the first.
 *   <li>The views over an {@link ImportedSchema} equal the database's after its migrations.
 *   <li>In the end the pipelines are healthy and have no dead letters, and each database has one slot or binary log client.
 * </ul>
 *
 * A seed decides tables and transactions. The number of its batch decides the disturbances, and that of its project the time zones and the settings of the
 * servers and users.
 */
@Tag("slow")
@Tag("programs")
class RandomDatabasesTest {
    private static final long FIRST_SEED = Long.getLong("oracle.from", 0);
    private static final int SEEDS = Integer.getInteger("oracle.seeds", 2);
    private static final List<String> DATABASES = List.of(
            System.getProperty("oracle.databases", "postgres,mariadb,mysql").split(","));

    /** The run of every build has no time for them. */
    private static final boolean RESTORES = System.getProperty("oracle.from") != null;

    private static final int SEEDS_PER_BATCH = Integer.getInteger("oracle.batch", 10);

    /** Topics pile up in a project, so then a new one is started, with new databases. */
    private static final int SEEDS_PER_PROJECT = Math.max(50, 2 * SEEDS_PER_BATCH);

    /** Planner, broker and Debezium together overflow the small code cache that a short-lived JVM gets. A heap that grows is collected in full again and again. */
    private static final List<String> JVM_OPTIONS = List.of(
            "-Duser.timezone=Europe/Berlin", "-Xms1500m", "-Xmn750m", "-Xmx3g", "-XX:ReservedCodeCacheSize=256m");

    private static final Duration ASK_INTERVAL = Duration.ofMillis(50L * Math.max(10, SEEDS_PER_BATCH));
    private static final Duration LIMIT = Duration.ofSeconds(Long.getLong("oracle.limit", 180));

    private enum Disturbance {
        NONE,
        KILL,
        RESTART,
        DATABASE_CRASH,
        DATABASE_RESTART
    }

    private record Disturbances(
            Disturbance inFirstCopy, Disturbance inStream, Disturbance inLaterCopy, boolean restoresUnseen) {}

    private static final List<Disturbances> DISTURBANCES = List.of(
            new Disturbances(Disturbance.NONE, Disturbance.DATABASE_CRASH, Disturbance.KILL, false),
            new Disturbances(Disturbance.DATABASE_CRASH, Disturbance.RESTART, Disturbance.NONE, true),
            new Disturbances(Disturbance.KILL, Disturbance.DATABASE_RESTART, Disturbance.NONE, true),
            new Disturbances(Disturbance.NONE, Disturbance.KILL, Disturbance.DATABASE_CRASH, false));

    private interface Action<T> {
        void on(T each) throws Exception;
    }

    private interface Condition {
        boolean holds(DatabaseBatch batch) throws Exception;
    }

    private interface Step {
        void run() throws Exception;
    }

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<String> failures = new ArrayList<>();
    private final List<SourceDatabase> databases = Collections.synchronizedList(new ArrayList<>());
    private final List<DatabaseBatch> batches = new ArrayList<>();
    private final StringBuilder log = new StringBuilder();
    private int checkedStates;
    private int commits;

    @TempDir
    private Path root;

    private Path folder;
    private Server server;

    @AfterEach
    void stopThreads() {
        threads.shutdownNow();
    }

    @Test
    void everyStateIsOneThatTheDatabaseCommitted() throws Exception {
        long end = FIRST_SEED + SEEDS;
        long beganNanos = System.nanoTime();
        for (long first = FIRST_SEED; first < end; ) {
            folder = Files.createDirectories(root.resolve("from" + first));
            try {
                startProject(first / SEEDS_PER_PROJECT);
                boolean isClean;
                do {
                    long next = Math.min(end, (first / SEEDS_PER_BATCH + 1) * SEEDS_PER_BATCH);
                    isClean = runBatch(first, next);
                    first = next;
                    System.out.printf(
                            "Up to seed %d after %d s: %d commits, %d states checked, %d failures%n",
                            first - 1,
                            Duration.ofNanos(System.nanoTime() - beganNanos).toSeconds(),
                            commits,
                            checkedStates,
                            failures.size());
                } while (isClean && first < end && first % SEEDS_PER_PROJECT != 0);
            } finally {
                closeProject();
            }
        }
        assertThat(failures.stream().map(failure -> failure.lines().findFirst().orElse("")))
                .isEmpty();
        assertThat(checkedStates).isGreaterThan(2 * SEEDS * DATABASES.size());
    }

    private void startProject(long number) throws Exception {
        if (DATABASES.contains("mysql")) {
            Path driver = mysqlDriver();
            Files.copy(driver, Files.createDirectory(folder.resolve("lib")).resolve(driver.getFileName()));
        }
        List<Future<?>> starting = submit(DATABASES, name -> databases.add(SourceDatabase.start(name, number)));
        try {
            server = new Server(folder, 0, JVM_OPTIONS);
        } finally {
            join(starting);
        }
    }

    /** Users bring this driver themselves. Maven has fetched it for the tests of connect/cdc, into the repository that has MariaDB's. */
    private static Path mysqlDriver() throws Exception {
        Driver mariaDb = DriverManager.getDriver("jdbc:mariadb:");
        Path jar = Path.of(mariaDb.getClass()
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        return jar.resolveSibling("../../../../../com/mysql/mysql-connector-j/9.7.0/mysql-connector-j-9.7.0.jar")
                .normalize();
    }

    private void closeProject() throws Exception {
        if (server != null) {
            server.close();
            server = null;
        }
        for (SourceDatabase database : databases) {
            database.close();
        }
        databases.clear();
        FileTrees.delete(folder);
    }

    /** Returns whether nothing failed. */
    private boolean runBatch(long first, long end) throws Exception {
        int failuresBefore = failures.size();
        try {
            for (SourceDatabase database : databases) {
                batches.add(new DatabaseBatch(database, first, end, folder, this::fail));
            }
            live(DISTURBANCES.get((int) (first / SEEDS_PER_BATCH % DISTURBANCES.size())));
        } catch (Exception | AssertionError e) {
            e.printStackTrace(System.out);
            batches.forEach(batch -> batch.fail(e.toString()));
        } finally {
            for (DatabaseBatch batch : batches) {
                if (batch.isAbandoned()) {
                    explain(batch);
                }
                checkedStates += batch.checkedStates();
                commits += batch.seeds.stream()
                        .mapToInt(seed -> seed.commits.size())
                        .sum();
                batch.close();
            }
            batches.clear();
        }
        if (failures.size() > failuresBefore) {
            System.out.println("The server said:\n" + log + server.log());
        }
        log.setLength(0);
        return failures.size() == failuresBefore;
    }

    private void explain(DatabaseBatch batch) {
        try {
            batch.checkDeadLetters(server);
            problems(batch).forEach(System.out::println);
        } catch (Exception e) {
            System.out.println("The server does not answer: " + e);
        }
    }

    private void live(Disturbances disturbances) throws Exception {
        eachSeed(DatabaseSeed::create);
        eachImport(ImportedSchema::create);
        each(DatabaseBatch::startMain);
        copy(disturbances.inFirstCopy());
        eachSeed(seed -> seed.burst(true));
        awaitPresent();
        lockOut();
        checkSinks();

        eachImport(ImportedSchema::migrate);
        eachSeed(DatabaseSeed::changeColumns);
        each(DatabaseBatch::startSecond);
        copy(disturbances.inLaterCopy());
        eachSeed(seed -> seed.burst(false));
        awaitPresent();
        each(batch -> batch.checkDeadLetters(server));
        each(DatabaseBatch::removePipeline);

        eachSeed(DatabaseSeed::replaceRows);
        eachImport(ImportedSchema::migrate);
        eachSeed(seed -> seed.burst(false));
        whileWriting(() -> disturb(disturbances.inStream()));
        eachSeed(seed -> seed.burst(false));
        awaitPresent();
        checkSinks();
        if (Boolean.getBoolean("oracle.verify")) {
            whileWriting(this::verify);
            awaitPresent();
        }
        if (RESTORES) {
            each(batch -> batch.checkDeadLetters(server));
            restore(disturbances.restoresUnseen());
        }
        await(batch -> batch.unhealthy(server).isEmpty(), batch -> batch.fail("not healthy: " + problems(batch)));
        await(
                batch -> batch.database.readers() == 1,
                batch -> batch.fail(batch.database.readers() + " slots or binary log clients"));
        each(batch -> batch.checkDeadLetters(server));
        assertThat(ExportCheck.difference(server, "")).isNull();
        eachImport(ImportedSchema::removeViews);
        each(DatabaseBatch::removePipeline);
        await(
                batch -> server.get("/api/pipelines").findValuesAsText("name").stream()
                        .noneMatch(batch::owns),
                batch -> batch.fail("removed pipelines stay"));
        each(DatabaseBatch::dropTables);
    }

    /**
     * Takes the databases back to a snapshot that lacks commits which the tables show. The sinks are removed first: a pipeline stops if its sink has lost rows.
     *
     * @param isUnseen whether Millrace is stopped until the new logs are longer than the ones that it has read
     */
    private void restore(boolean isUnseen) throws Exception {
        each(DatabaseBatch::replaceMain);
        awaitCopies();
        join(submit(databases, SourceDatabase::takeSnapshot));
        eachSeed(DatabaseSeed::reconnect);
        eachSeed(seed -> seed.burst(false));
        awaitPresent();
        if (isUnseen) {
            server.stop();
        }
        join(submit(databases, SourceDatabase::restoreSnapshot));
        eachSeed(DatabaseSeed::continueAfterRestore);
        for (int i = isUnseen ? 4 : 1; i > 0; i--) {
            eachSeed(seed -> seed.burst(false));
        }
        if (isUnseen) {
            disturb(Disturbance.KILL);
        }
        awaitPresent();
    }

    /** The databases refuse the streams until the pipelines have noticed, and commit meanwhile. The pipelines have to recover by themselves. */
    private void lockOut() throws Exception {
        join(submit(databases, SourceDatabase::lockOutStream));
        eachSeed(seed -> seed.burst(false));
        await(batch -> !batch.unhealthy(server).isEmpty(), batch -> batch.fail("healthy without its database"));
        join(submit(databases, SourceDatabase::admitStream));
        awaitPresent();
    }

    /** Waits for the newest pipelines to show rows. Planning takes long, so writers start only when it is over. */
    private void copy(Disturbance disturbance) throws Exception {
        Set<String> feeds = batches.stream()
                .filter(batch -> !batch.isAbandoned())
                .flatMap(batch -> batch.newTables().stream())
                .map(table -> "millrace.feed." + table)
                .collect(Collectors.toSet());
        Await.until(
                "a feed starts",
                LIMIT,
                () -> feeds.isEmpty() || !existing(feeds).isEmpty());
        whileWriting(() -> {
            if (disturbance != Disturbance.NONE) {
                Await.until("a copy is under way", LIMIT, () -> feeds.isEmpty() || hasEvents(existing(feeds)));
                disturb(disturbance);
            }
            awaitCopies();
        });
    }

    private void awaitCopies() throws Exception {
        await(
                batch -> {
                    boolean hasCopied = batch.newest().hasCopied(server);
                    if (hasCopied) {
                        batch.newest().preventCompaction(server);
                    }
                    return hasCopied;
                },
                batch -> batch.fail("no copy arrives: " + problems(batch)));
    }

    private List<String> existing(Set<String> topics) throws Exception {
        return server.admin().listTopics().names().get().stream()
                .filter(topics::contains)
                .toList();
    }

    /** Committed or not. */
    private boolean hasEvents(List<String> topics) throws Exception {
        Map<TopicPartition, OffsetSpec> ends = topics.stream()
                .collect(Collectors.toMap(topic -> new TopicPartition(topic, 0), topic -> OffsetSpec.latest()));
        return server.admin().listOffsets(ends).all().get().values().stream().anyMatch(end -> end.offset() > 0);
    }

    private void disturb(Disturbance disturbance) throws Exception {
        switch (disturbance) {
            case NONE -> {}
            case DATABASE_CRASH -> join(submit(databases, SourceDatabase::crash));
            case DATABASE_RESTART -> join(submit(databases, SourceDatabase::restart));
            case KILL, RESTART -> {
                if (disturbance == Disturbance.RESTART) {
                    server.stop();
                }
                server.close();
                log.append(server.log()).append("--- ").append(disturbance).append('\n');
                server = new Server(folder, server.brokerPort(), JVM_OPTIONS);
            }
        }
    }

    private void awaitPresent() throws Exception {
        await(batch -> batch.hasCaughtUp(server), batch -> {
            batch.pipelines().forEach(DatabasePipeline::failLaggards);
            batch.fail("the present does not arrive: " + problems(batch));
        });
        eachImport(ImportedSchema::burst);
        await(
                batch -> importDifferences(batch).isEmpty(),
                batch -> batch.fail(batch.imported + ": " + importDifferences(batch)));
    }

    private List<String> importDifferences(DatabaseBatch batch) throws Exception {
        return batch.imported.isEmpty() ? List.of() : batch.imported.get(0).differences(server);
    }

    private void eachImport(Action<ImportedSchema> action) throws Exception {
        each(batch -> join(submit(batch.imported, action)));
    }

    /** The tables are right, so {@code millrace verify} must not find a difference. */
    private void verify() throws Exception {
        server.post("/api/verify");
        Await.until(
                "the verification ends",
                LIMIT.multipliedBy(10),
                () -> server.get("/api/verify").path("run").hasNonNull("finishedMillis"));
        Map<String, Integer> counts = new TreeMap<>();
        for (JsonNode result : server.get("/api/verify").at("/run/results")) {
            String outcome = result.path("outcome").asText();
            counts.merge(
                    result.path("kind").asText() + " " + outcome + " "
                            + result.path("reason").asText(""),
                    1,
                    Integer::sum);
            if (outcome.equals("different")) {
                fail("verify finds a difference: " + result);
            } else if (!result.at("/rows/samples").isEmpty()) {
                System.out.println("Not verifiable: " + result);
            }
        }
        System.out.println("Verified: " + counts);
    }

    private void checkSinks() throws Exception {
        await(
                batch -> batch.newest().sinkDifferences().isEmpty(),
                batch -> batch.newest()
                        .sinkDifferences()
                        .forEach((seed, wrong) ->
                                batch.fail(seed, "the JDBC sink's tables differ:\n  " + String.join("\n  ", wrong))));
    }

    private List<String> problems(DatabaseBatch batch) throws Exception {
        List<String> problems = new ArrayList<>();
        for (JsonNode status : batch.unhealthy(server)) {
            problems.add(
                    status.path("name").asText() + " is " + status.path("state").asText() + " " + status.path("note")
                            + " " + status.findValues("problem") + status.findValues("sourceProblem"));
        }
        return problems;
    }

    /** Waits for a condition in every batch that still runs. */
    private void await(Condition condition, Action<DatabaseBatch> otherwise) throws Exception {
        List<DatabaseBatch> waiting = new ArrayList<>(batches);
        waiting.removeIf(DatabaseBatch::isAbandoned);
        long beganNanos = System.nanoTime();
        long[] askedNanos = {beganNanos - ASK_INTERVAL.toNanos()};
        Await.until("the checks return", LIMIT.multipliedBy(3), () -> {
            if (System.nanoTime() - askedNanos[0] < ASK_INTERVAL.toNanos()) {
                return false;
            }
            for (DatabaseBatch batch : List.copyOf(waiting)) {
                if (condition.holds(batch)) {
                    waiting.remove(batch);
                }
            }
            askedNanos[0] = System.nanoTime();
            return waiting.isEmpty() || askedNanos[0] - beganNanos > LIMIT.toNanos();
        });
        for (DatabaseBatch batch : waiting) {
            otherwise.on(batch);
        }
    }

    private void whileWriting(Step step) throws Exception {
        CountDownLatch stop = new CountDownLatch(1);
        List<Future<?>> writers = submit(seeds(), seed -> seed.write(stop));
        each(batch -> writers.addAll(submit(batch.imported, schema -> schema.write(stop))));
        try {
            step.run();
        } finally {
            stop.countDown();
            join(writers);
        }
    }

    private List<DatabaseSeed> seeds() {
        return batches.stream()
                .filter(batch -> !batch.isAbandoned())
                .flatMap(batch -> batch.seeds.stream())
                .toList();
    }

    private void eachSeed(Action<DatabaseSeed> action) throws Exception {
        join(submit(seeds(), action));
    }

    private void each(Action<DatabaseBatch> action) throws Exception {
        for (DatabaseBatch batch : batches) {
            if (!batch.isAbandoned()) {
                action.on(batch);
            }
        }
    }

    private <T> List<Future<?>> submit(List<T> all, Action<T> action) {
        List<Future<?>> futures = new ArrayList<>();
        for (T each : all) {
            Callable<T> task = () -> {
                action.on(each);
                return each;
            };
            futures.add(threads.submit(task));
        }
        return futures;
    }

    /** Waits for all, and throws what the first threw, which may be the reason to skip the test. */
    private static void join(List<Future<?>> futures) throws Exception {
        Exception first = null;
        for (Future<?> future : futures) {
            try {
                future.get();
            } catch (ExecutionException e) {
                first = first != null ? first : e.getCause() instanceof Exception cause ? cause : e;
            }
        }
        if (first != null) {
            throw first;
        }
    }

    private void fail(String report) {
        failures.add(report);
        System.out.println("FAILED: " + report);
    }
}
