package io.millrace.app.command;

import io.millrace.app.pipeline.KafkaLog;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.SchemaRegistry;
import io.millrace.app.pipeline.Terminal;
import io.millrace.backbone.BrokerOptions;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.result.PlannedScript;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The Kafka log that plans work on, and the schema registry beside it. They are looked for when the first plan needs them, and
 * start in this process if none listens; whoever reads files never waits for Kafka.
 */
final class LogWhenNeeded implements AutoCloseable {
    private static final Set<String> STANDARD_ADDRESSES =
            Set.of("localhost:" + BrokerOptions.KAFKA_PORT, "127.0.0.1:" + BrokerOptions.KAFKA_PORT);

    private final LogOptions options;
    private final Terminal terminal;
    private @Nullable KafkaLog opened;
    private @Nullable SchemaRegistry registry;

    LogWhenNeeded(LogOptions options, Terminal terminal) {
        this.options = options;
        this.terminal = terminal;
    }

    /** Sees to it that what the plan needs is there, if its tables name the standard addresses of this machine. */
    synchronized void openFor(PlannedScript script, PipelineRuntime runtime) {
        openLogFor(runtime.brokers(script));
        if (registry == null
                && !options.isRegistryGiven()
                && SchemaRegistry.isAskedBy(script, SchemaRegistry.STANDARD_URL)) {
            registry = SchemaRegistry.localOrEmbedded(options.address());
        }
    }

    private void openLogFor(Set<String> brokers) {
        boolean isOurs = !options.isGiven() && brokers.stream().anyMatch(STANDARD_ADDRESSES::contains);
        if (opened != null || !isOurs) {
            return;
        }
        KafkaLog log = options.open(terminal);
        opened = log;
        if (log.isOnOtherPort()) {
            throw new MillraceException(
                    ErrorCode.IN_USE,
                    "Port " + BrokerOptions.KAFKA_PORT + " is taken, and not by a Kafka broker",
                    "Free the port, or name a broker with --broker HOST:PORT.",
                    null);
        }
    }

    @Override
    public synchronized void close() {
        if (registry != null) {
            registry.close();
        }
        if (opened != null) {
            opened.close();
        }
    }
}
