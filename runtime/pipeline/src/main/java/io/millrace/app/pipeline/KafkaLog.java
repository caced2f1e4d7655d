package io.millrace.app.pipeline;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.Outside;
import io.millrace.connect.commits.CommitLog;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The log that a pipeline works on: a broker that is there already, or one in this process. */
public final class KafkaLog implements AutoCloseable {

    private final String bootstrapServers;
    private final @Nullable EmbeddedBroker broker;
    private final @Nullable CommitLog commits;
    private final @Nullable Path dataDirectory;

    private KafkaLog(
            String bootstrapServers,
            @Nullable EmbeddedBroker broker,
            @Nullable CommitLog commits,
            @Nullable Path dataDirectory) {
        this.commits = commits;
        this.bootstrapServers = bootstrapServers;
        this.broker = broker;
        this.dataDirectory = dataDirectory;
    }

    /** A broker that somebody else runs. */
    public static KafkaLog external(String bootstrapServers) {
        return new KafkaLog(bootstrapServers, null, null, null);
    }

    /** A broker in this process that other machines cannot reach. */
    public static KafkaLog embedded(@Nullable Path dataDirectory, int port, Terminal terminal) {
        return embedded(dataDirectory, port, null, terminal);
    }

    /**
     * A broker in this process.
     *
     * @param dataDirectory where it keeps its log; null: in a temporary directory that goes with it
     * @param port preferred port; any free one if it is taken
     * @param outside where other machines reach it; null: nowhere
     */
    public static KafkaLog embedded(
            @Nullable Path dataDirectory, int port, @Nullable Outside outside, Terminal terminal) {
        BrokerOptions options = BrokerOptions.defaults().withPort(port).withAutoCreateTopics(true);
        if (dataDirectory != null) {
            options = options.withDataDirectory(dataDirectory);
        }
        if (outside != null) {
            options = options.withOutside(outside);
        }
        TableCompaction compaction = new TableCompaction(dataDirectory);
        EmbeddedBroker broker = EmbeddedBroker.start(
                options.withOnFailure(failure -> terminal.say("error: the broker has failed: " + failure.getMessage())),
                compaction);
        compaction.brokerStarted(broker.bootstrapServers());
        CommitLog commits;
        try {
            commits = CommitLog.open(broker.shareLog());
        } catch (RuntimeException e) {
            broker.close();
            throw e;
        }
        if (broker.isOnOtherPort()) {
            terminal.say(
                    "Port " + port + " is taken; the broker listens on " + broker.bootstrapServers() + " instead.");
        }
        return new KafkaLog(broker.bootstrapServers(), broker, commits, dataDirectory);
    }

    public String bootstrapServers() {
        return bootstrapServers;
    }

    /** What clients on other machines are told; empty if they cannot reach it, or it is somebody else's. */
    public Optional<String> outsideServers() {
        return broker == null ? Optional.empty() : broker.outsideServers();
    }

    /** Whether a broker in this process did not get the port that it was to have. */
    public boolean isOnOtherPort() {
        return broker != null && broker.isOnOtherPort();
    }

    /** Whether the broker is in this process. */
    public boolean isOwn() {
        return broker != null;
    }

    /** Where a broker in this process keeps its log; null for other brokers, and for one that keeps nothing. */
    public @Nullable Path dataDirectory() {
        return dataDirectory;
    }

    /** Whether a broker in this process has failed for good, which it has said. */
    public boolean hasFailed() {
        return broker != null && broker.failure().isPresent();
    }

    @Override
    public void close() {
        if (commits != null) {
            commits.close();
        }
        if (broker != null) {
            broker.close();
        }
    }
}
