package io.millrace.app.pipeline;

import io.millrace.connect.Connector;
import io.millrace.connect.ConnectorRegistry;
import io.millrace.connect.builtin.PrintConnector;
import io.millrace.connect.format.FormatFinder;
import io.millrace.connect.host.HostedConnectors;
import io.millrace.connect.host.HostedFormats;
import io.millrace.connect.kafka.DeadLetterTopic;
import io.millrace.connect.kafka.KafkaConnector;
import io.millrace.connect.kafka.ServedConnector;
import io.millrace.connect.kafka.ServedOptions;
import io.millrace.dataflow.Connectors;
import io.millrace.dataflow.DeadLetters;
import io.millrace.planner.result.PlannedTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** All connectors that this program has: those that need something of it are made here, the others are found in its jars. */
final class ConnectorSet {
    private ConnectorSet() {}

    /**
     * For each start of a pipeline.
     *
     * @param userClasses sees the jars in {@code lib/}, with further connectors, and formats for Kafka's tables
     */
    static Supplier<Connectors> create(ClassLoader userClasses) {
        AtomicReference<List<ServiceLoader.Provider<Connector>>> known = new AtomicReference<>();
        return () -> registry(
                userClasses,
                Objects.requireNonNull(known.updateAndGet(found -> found == null ? find(userClasses) : found)));
    }

    /** Searches all jars, which takes longer than compiling a small plan. */
    private static List<ServiceLoader.Provider<Connector>> find(ClassLoader userClasses) {
        return ServiceLoader.load(Connector.class, userClasses).stream().toList();
    }

    static ConnectorRegistry registry(ClassLoader userClasses) {
        return registry(userClasses, find(userClasses));
    }

    private static ConnectorRegistry registry(ClassLoader userClasses, List<ServiceLoader.Provider<Connector>> found) {
        FormatFinder hosted = new HostedFormats(userClasses);
        List<Connector> all = new ArrayList<>(List.of(
                KafkaConnector.ofEvents(hosted),
                KafkaConnector.ofUpserts(hosted),
                new ServedConnector(),
                new PrintConnector(System.out, System.err),
                new CollectConnector()));
        found.forEach(provider -> all.add(provider.get().with(userClasses)));
        return new ConnectorRegistry(all, new HostedConnectors(userClasses));
    }

    /** The topic behind a served table. */
    static String topicOf(PlannedTable table) {
        return ServedOptions.topic(table.name(), table.options());
    }

    static DeadLetters deadLetters(String bootstrapServers, String pipeline) {
        return new DeadLetterTopic(bootstrapServers, pipeline);
    }
}
