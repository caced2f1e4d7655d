package io.millrace.bench.stack;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.FileTrees;
import io.millrace.bench.stack.DatabaseResult.Cost;
import io.millrace.bench.stack.DatabaseResult.Footprint;
import io.millrace.bench.stack.DatabaseResult.Purchase;
import io.millrace.bench.stack.DatabaseResult.Steady;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Imports a {@link DatabaseWorkload}, keeps its views current through transactions and a restart, and compares them with PostgreSQL's. */
public final class DatabaseBench {
    private static final String PROCESS = "server";
    private static final int SETTLING_SECONDS = 5;

    private final Settings settings;
    private final Consumer<String> progress;
    private final SourceDatabase database;
    private final MillraceServer server;
    private final ViewWatcher watcher;
    private final Path folder;
    private final List<String> differences = new ArrayList<>();

    /**
     * @param rate transactions a second
     * @param seconds for how long they are measured
     * @param timeout how long the views may take to become current
     * @param postgres the folder with PostgreSQL's programs; null to look for it
     */
    public record Settings(
            DatabaseWorkload workload,
            int rate,
            int seconds,
            Duration timeout,
            @Nullable Path postgres,
            ServerSettings server) {}

    /** The clock, and the CPU time that a server has used. */
    private record Reading(long nanos, long cpuMillis) {
        static Reading of(ProcessHandle server) {
            return new Reading(
                    System.nanoTime(),
                    new ProcessTrees(Map.of(PROCESS, server)).cpuMillis().getOrDefault(PROCESS, 0L));
        }

        Cost since(Reading before) {
            return new Cost((nanos - before.nanos) / 1e9, (cpuMillis - before.cpuMillis) / 1e3);
        }
    }

    private DatabaseBench(
            Settings settings, Consumer<String> progress, SourceDatabase database, MillraceServer server, Path folder)
            throws SQLException {
        this.settings = settings;
        this.progress = progress;
        this.database = database;
        this.server = server;
        this.watcher = new ViewWatcher(server, database.views(), settings.timeout());
        this.folder = folder;
    }

    /** @param progress gets a line for each step */
    public static DatabaseResult run(Settings settings, Consumer<String> progress)
            throws IOException, SQLException, InterruptedException {
        Path programs = LocalPostgres.find(settings.postgres());
        Path folder = Files.createTempDirectory("millrace-bench");
        try (LocalPostgres postgres = new LocalPostgres(programs);
                MillraceServer server = new MillraceServer(settings.server(), folder.resolve("project"))) {
            // Without workers that come and go, all of its CPU time is in processes that can be asked for it.
            postgres.start(
                    "wal_level=logical",
                    "max_parallel_workers_per_gather=0",
                    "autovacuum=off",
                    "jit=off",
                    "work_mem=32MB",
                    "timezone=UTC",
                    "log_timezone=UTC");
            try (Connection connection = postgres.connect()) {
                progress.accept("PostgreSQL: creating " + settings.workload().name() + " ...");
                SourceDatabase database = switch (settings.workload()) {
                    case DatabaseWorkload.Shop(int orders) -> new ShopDatabase(connection, orders);
                    case DatabaseWorkload.Tpch(double scale) -> new TpchDatabase(connection, scale);
                };
                database.create();
                return new DatabaseBench(settings, progress, database, server, folder).measure(postgres);
            }
        } finally {
            FileTrees.delete(folder);
        }
    }

    private DatabaseResult measure(LocalPostgres postgres) throws IOException, SQLException, InterruptedException {
        long databaseBytes = database.bytes();
        progress.accept("PostgreSQL: COPY and CREATE MATERIALIZED VIEW ...");
        Reading idle = Reading.of(postgres.process());
        database.copy();
        Reading copied = Reading.of(postgres.process());
        database.materialize();
        Reading materialized = Reading.of(postgres.process());
        Cost reference = materialized.since(idle);

        progress.accept("Millrace: import and first load ...");
        server.importFrom(postgres);
        Reading launched = launch();
        watcher.awaitListed();
        Reading started = Reading.of(server.process());
        Cost untilCurrent = whenCurrent().since(started);
        watcher.awaitSnapshots();
        Cost firstLoad = Reading.of(server.process()).since(started);

        progress.accept("Millrace: transactions ...");
        commitSteadily(); // warms up the code for updates
        Steady steady = commitSteadily();
        Purchase purchase = purchase(1e3 * materialized.since(copied).cpuSeconds());
        Footprint footprint = footprint(); // before the comparison loads DuckDB
        compare("before the restart");

        progress.accept("Millrace: restart ...");
        server.stop();
        Reading relaunched = launch();
        Cost restart = whenCurrent().since(relaunched);
        database.commitNext(); // only further changes show whether the restored state is right
        database.commitNext();
        watcher.awaitCurrent();
        long rows = compare("after the restart");
        return new DatabaseResult(
                settings.workload().name(),
                database.orders(),
                databaseBytes,
                reference,
                started.since(launched),
                untilCurrent,
                firstLoad,
                footprint,
                steady,
                purchase,
                restart,
                reads(postgres),
                rows,
                List.copyOf(differences));
    }

    private List<DatabaseResult.Read> reads(LocalPostgres postgres) throws SQLException {
        if (!(settings.workload() instanceof DatabaseWorkload.Shop(int orders))) {
            return List.of();
        }
        progress.accept("Reads ...");
        try (Connection ours = server.connect();
                Connection theirs = postgres.connect()) {
            return new ShopReads(orders, settings.seconds())
                    .measure(
                            new ShopReads.Server(
                                    ours, () -> Reading.of(server.process()).cpuMillis()),
                            new ShopReads.Server(
                                    theirs, () -> Reading.of(postgres.process()).cpuMillis()),
                            differences);
        }
    }

    private Reading launch() throws IOException, InterruptedException {
        Reading before = new Reading(System.nanoTime(), 0);
        server.start(List.of(
                "-XX:+ExitOnOutOfMemoryError",
                "-Dmillrace.spill-directory=" + Files.createDirectories(folder.resolve("spill"))));
        return before;
    }

    private Reading whenCurrent() throws IOException, InterruptedException {
        watcher.awaitCurrent();
        return Reading.of(server.process());
    }

    private Steady commitSteadily() throws IOException, SQLException, InterruptedException {
        long count = (long) settings.rate() * settings.seconds();
        Reading before = Reading.of(server.process());
        for (long i = 1; i <= count; i++) {
            TimeUnit.NANOSECONDS.sleep(
                    before.nanos() + TimeUnit.SECONDS.toNanos(i) / settings.rate() - System.nanoTime());
            database.commitNext();
        }
        double seconds = (System.nanoTime() - before.nanos()) / 1e9;
        Cost all = whenCurrent().since(before);
        return new Steady(count, count / seconds, 1e3 * all.cpuSeconds() / count, all.seconds() - seconds);
    }

    /** Each waits for the one before, so that no two share an epoch. That takes a read of each view, whose cost is measured apart. */
    private Purchase purchase(double postgresRefreshCpuMillis) throws IOException, SQLException, InterruptedException {
        int count = 2 * settings.seconds();
        Reading before = Reading.of(server.process());
        for (int i = 0; i < count; i++) {
            database.commitPurchase();
            watcher.awaitCurrent();
        }
        Reading changed = Reading.of(server.process());
        TimeUnit.SECONDS.sleep(SETTLING_SECONDS); // so that the export and the compiler do not count for the reads
        Reading settled = Reading.of(server.process());
        for (int i = 0; i < count; i++) {
            watcher.awaitCurrent();
        }
        return new Purchase(
                1e3 * changed.since(before).cpuSeconds() / count,
                1e3 * Reading.of(server.process()).since(settled).cpuSeconds() / count,
                postgresRefreshCpuMillis);
    }

    private Footprint footprint() throws IOException, InterruptedException {
        JsonNode memory = watcher.memory();
        return new Footprint(
                memory.path("memoryBytes").asLong(),
                memory.path("budgetBytes").asLong(),
                new ProcessTrees(Map.of(PROCESS, server.process()))
                        .memoryBytes()
                        .getOrDefault(PROCESS, 0L),
                diskBytes() + unnamedBytes(memory));
    }

    /** The page files of shared tables have no name in the file system. */
    private static long unnamedBytes(JsonNode memory) {
        return memory.path("owners")
                .valueStream()
                .filter(owner -> owner.path("part").asText().equals("shared rows"))
                .mapToLong(owner -> owner.path("diskBytes").asLong())
                .sum();
    }

    /** Java cannot tell how many blocks a file has, and Kafka's indexes are large sparse files. */
    private long diskBytes() throws IOException, InterruptedException {
        // Its exit code only says that the server has deleted a file meanwhile.
        Process du = new ProcessBuilder("du", "-sk", folder.toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (Scanner output = new Scanner(du.getInputStream(), StandardCharsets.UTF_8)) {
            du.waitFor();
            return 1_024 * output.nextLong();
        }
    }

    /** Returns how many rows PostgreSQL's views have. */
    private long compare(String when) throws SQLException {
        progress.accept("Comparing all rows " + when + " ...");
        long rows = 0;
        try (Connection connection = server.connect()) {
            for (String view : database.views()) {
                RowDigest expected = database.rowsOf(view);
                RowDigest found = RowDigest.of(connection, view);
                if (!found.equals(expected)) {
                    differences.add(
                            view + " " + when + " (" + found.rows() + " rows, PostgreSQL has " + expected.rows() + ")");
                }
                rows += expected.rows();
            }
        }
        return rows;
    }
}
