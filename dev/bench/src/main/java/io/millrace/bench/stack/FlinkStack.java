package io.millrace.bench.stack;

import io.millrace.base.Json;
import io.millrace.bench.run.ChildJvm;
import io.millrace.bench.run.FilledBroker;
import io.millrace.bench.run.NativeJob;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A Kafka broker, Flink and PostgreSQL. Flink's JobManager and TaskManager share a process. Its checkpoints and idempotent upserts
 * count each event once, which costs less than XA transactions would.
 */
final class FlinkStack implements Stack {
    /** Half-empty pages let PostgreSQL update a row without touching the index. */
    private static final String TABLE =
            "CREATE TABLE totals (account bigint PRIMARY KEY, payments bigint, total bigint) WITH (fillfactor = 50)";

    private static final String SINK = """
            CREATE TABLE totals (account BIGINT, payments BIGINT, total BIGINT, PRIMARY KEY (account) NOT ENFORCED)
            WITH ('connector' = 'jdbc', 'url' = '%s?reWriteBatchedInserts=true', 'table-name' = 'totals',
                  'username' = '%s', 'password' = '%s',
                  'sink.buffer-flush.max-rows' = '%d', 'sink.buffer-flush.interval' = '%d ms');
            """;

    private final StackSettings settings;
    private final boolean gathersRows;
    private final Path folder;
    private final LocalPostgres postgres;
    private @Nullable FilledBroker broker;
    private @Nullable Process flink;

    /** @param gathersRows false for the lowest latency: no mini-batches, and no buffers in the network stack or the sink */
    FlinkStack(StackSettings settings, Path postgresPrograms, Path folder, boolean gathersRows) {
        this.gathersRows = gathersRows;
        this.settings = settings;
        this.folder = folder;
        this.postgres = new LocalPostgres(postgresPrograms);
    }

    @Override
    public String name() {
        return "Kafka + Flink + PostgreSQL";
    }

    @Override
    public void start() throws IOException, InterruptedException, SQLException {
        postgres.start();
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            statement.execute(TABLE);
        }
        broker = FilledBroker.start(0, 1, 1);
        Payments.createTopic(bootstrapServers(), settings.workers());
        String sql = SINK.formatted(
                        postgres.url(),
                        LocalPostgres.USER,
                        postgres.password(),
                        gathersRows ? 1_000_000 : 1,
                        settings.flinkBatchMillis())
                + Payments.source(bootstrapServers())
                + "INSERT INTO totals " + Payments.QUERY + ";\n";
        Path job = Files.writeString(folder.resolve("job.sql"), sql);
        List<String> options = new ArrayList<>(List.of("-Xmx" + settings.heap(), "-Djava.io.tmpdir=" + folder));
        options.addAll(settings.jvmOptions());
        List<String> arguments = List.of(
                job.toString(),
                String.valueOf(settings.workers()),
                Json.mapper().writeValueAsString(configuration()));
        flink = ChildJvm.start(FlinkProcess.class, options, arguments, ProcessBuilder.Redirect.DISCARD);
    }

    private Map<String, String> configuration() {
        Map<String, String> options = new HashMap<>(
                gathersRows ? settings.miniBatchOptions() : Map.of("execution.buffer-timeout.interval", "0 ms"));
        options.put("execution.checkpointing.mode", "EXACTLY_ONCE");
        options.put("execution.checkpointing.interval", NativeJob.SNAPSHOT_MILLIS + " ms");
        return options;
    }

    @Override
    public String bootstrapServers() {
        return Objects.requireNonNull(broker).bootstrapServers();
    }

    @Override
    public Connection connect() throws SQLException {
        return postgres.connect();
    }

    @Override
    public Arrivals arrivals() throws SQLException {
        return new Notifications(connect());
    }

    @Override
    public Map<String, ProcessHandle> processes() {
        Map<String, ProcessHandle> processes = new LinkedHashMap<>();
        processes.put("Kafka", Objects.requireNonNull(broker).process());
        processes.put("Flink", Objects.requireNonNull(flink).toHandle());
        processes.put("PostgreSQL", postgres.process());
        return processes;
    }

    @Override
    public void close() throws IOException {
        if (flink != null) {
            Servers.kill(flink);
        }
        if (broker != null) {
            broker.close();
        }
        postgres.close();
    }
}
