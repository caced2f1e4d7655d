package io.millrace.bench.stack;

import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.base.Threads;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.jspecify.annotations.Nullable;

/** The clients of one process that runs an {@link OrderProject}. Their own CPU time is not counted. */
final class ProjectRun implements AutoCloseable {
    private static final String UNREAD = "unread";
    private static final long CHECK_MILLIS = 500;
    private static final Duration LIMIT = Duration.ofMinutes(15);

    /** While a project starts, a table may be missing, or appear in the middle of a statement. */
    static final Set<String> NOT_YET = Set.of("42P01", "40001", "55000");

    private final MillraceServer server;
    private final OrderProject project;
    private final Orders orders;
    private final ProcessTrees process;
    private final Producer<byte[], byte[]> steady;
    private final Producer<byte[], byte[]> probes;

    /** @param behindSeconds from the last event until the views have it */
    record Load(double cores, double behindSeconds) {}

    /** @param orders all that the project has got, in earlier runs too */
    ProjectRun(MillraceServer server, OrderProject project, Orders orders) {
        this.server = server;
        this.project = project;
        this.orders = orders;
        this.process = new ProcessTrees(Map.of("Millrace", server.process()));
        KafkaClients clients = KafkaClients.of(server.bootstrapServers(), "millrace-bench");
        this.steady = clients.producer(ProducerProfile.BULK);
        this.probes = clients.named("millrace-bench-probes")
                .with(ProducerConfig.LINGER_MS_CONFIG, 0)
                .producer(ProducerProfile.BULK);
    }

    /** Returns when new events have passed through all views. */
    void awaitStart() throws SQLException, InterruptedException {
        createTopic(Orders.TOPIC);
        orders.sendRandom(steady, 20);
        orders.flush(steady);
        awaitTotals();
    }

    private void createTopic(String name) {
        try (Topics topics = new Topics(server.bootstrapServers(), Duration.ofMinutes(1))) {
            topics.create(TopicSpec.of(name));
        }
    }

    /** What the process takes until the views have all events. */
    Load load(int rate, Duration duration) throws SQLException, InterruptedException {
        double before = cpuSeconds();
        long startNanos = System.nanoTime();
        orders.sendSteadily(steady, rate, duration);
        long sentNanos = System.nanoTime();
        awaitTotals();
        return new Load((cpuSeconds() - before) / secondsSince(startNanos), secondsSince(sentNanos));
    }

    /** The cores that the process takes for such events in a topic that nobody reads. */
    double brokerCores(int rate, Duration duration) throws InterruptedException {
        createTopic(UNREAD);
        double before = cpuSeconds();
        long startNanos = System.nanoTime();
        new Orders(UNREAD).sendSteadily(steady, rate, duration);
        return (cpuSeconds() - before) / secondsSince(startNanos);
    }

    /** The delays of single probes while other events come at this rate. */
    Delays delays(int rate, Duration duration) throws Exception {
        FutureTask<Boolean> sender = new FutureTask<>(() -> {
            orders.sendSteadily(steady, rate, duration);
            return true;
        });
        try (Arrivals arrivals = new Subscription(server.connect(), project.probes())) {
            arrivals.await(orders.sendProbe(probes)); // connects the producer, and reads the snapshot
            Threads.startDaemon("orders", sender);
            Delays delays = Delays.measure(() -> orders.sendProbe(probes), arrivals, duration, Delays.PAUSE_MILLIS);
            sender.get();
            awaitTotals();
            return delays;
        } finally {
            sender.cancel(true);
        }
    }

    private void awaitTotals() throws SQLException, InterruptedException {
        awaitTotals(server, project.totals(), orders.cents());
    }

    /** Returns when each query has given this number. */
    static void awaitTotals(MillraceServer server, List<String> queries, long cents)
            throws SQLException, InterruptedException {
        ProcessTrees process = new ProcessTrees(Map.of("Millrace", server.process()));
        long startNanos = System.nanoTime();
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement()) {
            for (String query : queries) {
                for (Long total = total(statement, query);
                        total == null || total != cents;
                        total = total(statement, query)) {
                    process.checkAlive();
                    if (secondsSince(startNanos) > LIMIT.toSeconds()) {
                        throw new MillraceException(
                                ErrorCode.UNAVAILABLE,
                                "After " + LIMIT.toMinutes() + " minutes, " + query + " gives " + total + " and not "
                                        + cents);
                    }
                    TimeUnit.MILLISECONDS.sleep(CHECK_MILLIS);
                }
            }
        }
    }

    /** Null while the table or its row is missing. */
    static @Nullable Long total(Statement statement, String query) throws SQLException {
        try (ResultSet result = statement.executeQuery(query)) {
            return result.next() ? result.getLong(1) : null;
        } catch (SQLException e) {
            if (NOT_YET.contains(String.valueOf(e.getSQLState()))) {
                return null;
            }
            throw e;
        }
    }

    /** Since the start of the process. */
    double cpuSeconds() {
        return StackResult.sum(process.cpuMillis()) / 1e3;
    }

    ProjectBench.Resources resources() {
        return new ProjectBench.Resources(
                process.threads(), process.openFiles(), StackResult.sum(process.memoryBytes()));
    }

    static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    @Override
    public void close() {
        steady.close(Duration.ZERO); // after a failure, the broker may be gone
        probes.close(Duration.ZERO);
    }
}
