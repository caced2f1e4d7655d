package io.millrace.app.command;

import io.millrace.app.pipeline.KafkaLog;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.SchemaRegistry;
import io.millrace.app.pipeline.Terminal;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.result.PlannedScript;
import java.util.Collections;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The Kafka log that plans work on, and the schema registry beside it. They are looked for when the first plan needs them, and
 * start in this process if none listens; whoever reads files never waits for Kafka.
 */
final class LogWhenNeeded implements AutoCloseable {
    private final LogOptions options;
    private final Terminal terminal;
    private @Nullable KafkaLog opened;
    private @Nullable SchemaRegistry registry;

    LogWhenNeeded(LogOptions options, Terminal terminal) {
        this.options = options;
        this.terminal = terminal;
    }

    /** Sees to it that what the plan needs is there, if its tables name the addresses that the options have chosen. */
    synchronized void openFor(PlannedScript script, PipelineRuntime runtime) {
        openLogFor(runtime.brokers(script));
        if (registry == null
                && !options.isRegistryGiven()
                && SchemaRegistry.isAskedBy(script, SchemaRegistry.urlOf(options.registryPort()))) {
            registry = SchemaRegistry.localOrEmbedded(options.address(), options.registryPort());
        }
    }

    private void openLogFor(Set<String> brokers) {
        if (opened != null || options.isGiven()) {
            return;
        }
        int port = options.brokerPort();
        if (Collections.disjoint(brokers, Set.of("localhost:" + port, "127.0.0.1:" + port))) {
            return;
        }
        KafkaLog log = options.open(terminal);
        opened = log;
        if (log.isOnOtherPort()) {
            throw new MillraceException(
                    ErrorCode.IN_USE,
                    "Port " + port + " is taken, and not by a Kafka broker",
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
