package io.millrace.app.command;

import io.millrace.app.control.BrokerLoginOption;
import io.millrace.app.pipeline.KafkaLog;
import io.millrace.app.pipeline.SchemaRegistry;
import io.millrace.app.pipeline.Terminal;
import io.millrace.backbone.BrokerOptions;
import io.millrace.plan.spec.KafkaDefaults;
import io.millrace.registry.http.RegistryOptions;
import io.millrace.server.project.FolderClaim;
import io.millrace.server.project.StandardPorts;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Which Kafka log a script works on. */
final class LogOptions {
    /** The SQL variable with the broker's address. */
    static final String VARIABLE = KafkaDefaults.BROKER_VARIABLE;

    /** The SQL variable with the address of the schema registry. */
    static final String REGISTRY_VARIABLE = "REGISTRY";

    @Option(
            names = "--broker",
            paramLabel = "HOST:PORT",
            description =
                    "Kafka brokers; the SQL sees them as $${BROKER}. Default: those of the running millrace up, else the embedded broker."
                            + " Outside a project, one on localhost:9092 is used if there is one.")
    private @Nullable String bootstrapServers;

    @Mixin
    private BrokerLoginOption login = new BrokerLoginOption();

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "The folder for the embedded broker's log. Default: .millrace/broker.")
    private @Nullable Path dataDirectory;

    @Option(
            names = "--registry",
            paramLabel = "URL",
            description =
                    "Schema registry; the SQL sees it as $${REGISTRY}. Default: that of the running millrace up, else an embedded one."
                            + " Outside a project, one on localhost:8081 is used if there is one.")
    private @Nullable String registry;

    private Path folder = Path.of("");

    // Plans name the addresses, so they are chosen before anything starts.
    private @Nullable Integer brokerPort;
    private @Nullable Integer registryPort;

    /** Takes the broker of the {@code millrace up} that runs in this folder, if one does and none is given. */
    void lookIn(Path project) {
        folder = project;
    }

    /** Whether somebody has said where the brokers are. */
    boolean isGiven() {
        return login.brokers(bootstrapServers).isPresent();
    }

    /** The brokers given, that of the {@code millrace up} of this folder, or where {@link #open} starts one. */
    String address() {
        return login.brokers(bootstrapServers)
                .orElseGet(() -> brokerPort() == BrokerOptions.KAFKA_PORT
                        ? FolderClaim.broker(folder)
                        : "localhost:" + brokerPort());
    }

    /** The port for a broker in this process. */
    synchronized int brokerPort() {
        if (brokerPort == null) {
            brokerPort = ownPort(BrokerOptions.KAFKA_PORT);
        }
        return brokerPort;
    }

    /** The port for a registry in this process. */
    synchronized int registryPort() {
        if (registryPort == null) {
            registryPort = ownPort(RegistryOptions.PORT);
        }
        return registryPort;
    }

    private int ownPort(int standard) {
        return StandardPorts.isForeign(standard, folder) ? StandardPorts.freePort() : standard;
    }

    /** Whether somebody has said where the schema registry is. */
    boolean isRegistryGiven() {
        return registry != null;
    }

    /** The registry given, that of the {@code millrace up} of this folder, or where one is looked for first. */
    String registry() {
        if (registry != null) {
            return registry;
        }
        return registryPort() == RegistryOptions.PORT
                ? FolderClaim.registry(folder)
                : SchemaRegistry.urlOf(registryPort());
    }

    /** What the SQL knows of both. */
    Map<String, String> variables() {
        return Map.of(VARIABLE, address(), REGISTRY_VARIABLE, registry());
    }

    /** Starts a broker in this process on {@link #brokerPort}, unless one that may be used listens there. */
    KafkaLog open(Terminal terminal) {
        StandardPorts.requireNotForeign(brokerPort(), folder, "--broker localhost:" + brokerPort());
        if (StandardPorts.isTaken(brokerPort())) {
            return KafkaLog.external(address());
        }
        Path project = StandardPorts.stoppedProject(folder).orElse(folder);
        if (dataDirectory == null) {
            BrokerFolder.requireRowsHere(project, project);
        }
        Path data = dataDirectory == null ? BrokerFolder.of(project) : dataDirectory;
        KafkaLog log = KafkaLog.embedded(data, brokerPort(), terminal);
        terminal.say("Started the embedded broker on " + log.bootstrapServers() + ", with its data in " + data + ".");
        return log;
    }
}
