package io.millrace;

import io.millrace.app.pipeline.KafkaLog;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.SchemaRegistry;
import io.millrace.app.pipeline.Terminal;
import io.millrace.app.sql.ProjectScripts;
import io.millrace.app.sql.ResultFormat;
import io.millrace.app.sql.StatementRunner;
import io.millrace.base.PublicApi;
import io.millrace.connect.kafka.DefaultBroker;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlFile;
import io.millrace.registry.http.RegistryOptions;
import io.millrace.server.project.StandardPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * SQL files and queries from Java, in this process: for tests and small programs.
 *
 * <pre>{@code
 * try (Millrace millrace = Millrace.start()) {
 *     millrace.run(Path.of("src/main/sql/totals.sql"));
 *     List<Map<String, Object>> rows = millrace.query("SELECT country, total FROM totals ORDER BY country");
 * }
 * }</pre>
 *
 * <p>What one call defines, the next one knows. Tables of the connector {@code served}, and those whose broker is
 * {@code ${BROKER}}, are in a Kafka broker of this object's own, which starts when it is needed and leaves nothing behind. Beside it
 * is a schema registry, {@code ${REGISTRY}}.
 *
 * <p>For one thread.
 */
@PublicApi
public final class Millrace implements AutoCloseable {
    private static final String BROKER = "BROKER";
    private static final String DATA = "DATA";
    private static final String REGISTRY = "REGISTRY";

    private final Terminal terminal = new Terminal(false);
    private final int port;
    private final int registryPort;
    private final Map<String, String> variables;
    private final PipelineRuntime runtime;
    private final StatementRunner runner;
    private @Nullable KafkaLog broker;
    private @Nullable SchemaRegistry registry;

    private Millrace(Map<String, String> given) {
        port = StandardPorts.freePort();
        registryPort = StandardPorts.freePort();
        variables = new HashMap<>(Map.of(BROKER, address(), REGISTRY, "http://localhost:" + registryPort));
        variables.putAll(SqlDialect.DEFAULT.asVariables());
        variables.putAll(given);
        try (var _ = DefaultBroker.useInThread(address())) {
            runtime = PipelineRuntime.create(address(), terminal);
        }
        runner = new StatementRunner(
                runtime,
                this::openFor,
                ProjectScripts.none(),
                new StatementRunner.Options(1, ResultFormat.TABLE, variables, false),
                System.out,
                terminal);
    }

    public static Millrace start() {
        return start(Map.of());
    }

    /** @param variables values of {@code ${NAME}} in the SQL. With {@code table.sql-dialect} as {@code flink}, it is in Flink's dialect */
    public static Millrace start(Map<String, String> variables) {
        return new Millrace(variables);
    }

    /**
     * Runs a SQL file until its input ends; {@code ${DATA}} in it is its folder, unless it was given.
     *
     * @throws MillraceException where the SQL is wrong, with the place; where it fails; where nothing could be read
     */
    public void run(Path file) throws InterruptedException {
        Map<String, String> all = new HashMap<>(variables);
        Path folder = file.toAbsolutePath().normalize().getParent();
        if (folder != null) {
            all.putIfAbsent(DATA, folder.toString());
        }
        try (var _ = DefaultBroker.useInThread(address())) {
            runner.runTogether(Script.read(List.of(new SqlFile(file.toString(), Files.readString(file))), all));
        } catch (IOException e) {
            throw new MillraceException(ErrorCode.NOT_FOUND, "File " + file + " cannot be read: " + e, null, e);
        }
    }

    /** Runs statements, separated by semicolons, until their input ends. */
    public void execute(String sql) throws InterruptedException {
        try (var _ = DefaultBroker.useInThread(address())) {
            runner.runTogether(Script.read(List.of(new SqlFile("statement", sql)), variables));
        }
    }

    /**
     * The rows that a query leaves when its input has ended, by the names of its columns; values are what Flink gives for a
     * type: {@code STRING} a String, {@code BIGINT} a Long, {@code DECIMAL} a BigDecimal, {@code TIMESTAMP} a LocalDateTime.
     *
     * @throws MillraceException where the query is wrong or fails, or reads what never ends
     */
    public List<Map<String, @Nullable Object>> query(String sql) throws InterruptedException {
        try (var _ = DefaultBroker.useInThread(address())) {
            return runner.rows(sql);
        }
    }

    /** The address of the broker, for Kafka's clients; starts it. */
    public synchronized String broker() {
        if (broker == null) {
            KafkaLog started = KafkaLog.embedded(null, port, terminal);
            broker = started;
            registry = SchemaRegistry.embedded(RegistryOptions.over(address()).withPort(registryPort), terminal);
            if (started.isOnOtherPort()) {
                throw new MillraceException(
                        ErrorCode.IN_USE, "Another process has just taken port " + port + "", "Try again.", null);
            }
        }
        return address();
    }

    /** The address of the schema registry, for its clients; starts it. */
    public synchronized String registry() {
        broker();
        return variables.get(REGISTRY);
    }

    private void openFor(PlannedScript script) {
        if (runtime.brokers(script).contains(address())) {
            broker();
        }
    }

    private String address() {
        return "localhost:" + port;
    }

    @Override
    public void close() {
        runner.close();
        runtime.close();
        if (registry != null) {
            registry.close();
        }
        if (broker != null) {
            broker.close();
        }
    }
}
