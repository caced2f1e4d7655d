package io.millrace.app.command;

import io.millrace.app.control.BrokerLoginOption;
import io.millrace.app.pipeline.KafkaLog;
import io.millrace.app.pipeline.Terminal;
import io.millrace.server.project.FolderClaim;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Which Kafka log a script works on. */
final class LogOptions {
    /** The SQL variable with the broker's address. */
    static final String VARIABLE = "BROKER";

    /** The SQL variable with the address of the schema registry. */
    static final String REGISTRY_VARIABLE = "REGISTRY";

    @Option(
            names = "--broker",
            paramLabel = "HOST:PORT",
            description =
                    "Kafka brokers; the SQL sees them as $${BROKER}. Default: the broker on localhost:9092 if there is one, else the embedded broker.")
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
                    "Schema registry; the SQL sees it as $${REGISTRY}. Default: the one on localhost:8081 if there is one, else an embedded one.")
    private @Nullable String registry;

    private Path folder = Path.of("");

    /** Takes the broker of the {@code millrace up} that runs in this folder, if one does and none is given. */
    void lookIn(Path project) {
        folder = project;
    }

    /** Whether somebody has said where the brokers are. */
    boolean isGiven() {
        return login.brokers(bootstrapServers).isPresent();
    }

    /** The brokers given, that of the {@code millrace up} of this folder, or where one is looked for first. */
    String address() {
        return login.brokers(bootstrapServers).orElseGet(() -> FolderClaim.broker(folder));
    }

    /** Whether somebody has said where the schema registry is. */
    boolean isRegistryGiven() {
        return registry != null;
    }

    /** The registry given, that of the {@code millrace up} of this folder, or where one is looked for first. */
    String registry() {
        return registry != null ? registry : FolderClaim.registry(folder);
    }

    /** What the SQL knows of both. */
    Map<String, String> variables() {
        return Map.of(VARIABLE, address(), REGISTRY_VARIABLE, registry());
    }

    /** The brokers given, or one on this machine, which is started if there is none. */
    KafkaLog open(Terminal terminal) {
        return isGiven()
                ? KafkaLog.external(address())
                : KafkaLog.localOrEmbedded(
                        dataDirectory == null ? BrokerFolder.of(folder) : dataDirectory, null, terminal);
    }
}
