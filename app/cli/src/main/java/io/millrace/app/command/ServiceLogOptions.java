package io.millrace.app.command;

import io.millrace.app.control.BrokerLoginOption;
import io.millrace.app.pipeline.KafkaLog;
import io.millrace.app.pipeline.Terminal;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.Outside;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Which Kafka log a service works on, and where its own broker is. */
final class ServiceLogOptions {
    @Option(
            names = "--broker",
            paramLabel = "HOST:PORT",
            description = "Kafka brokers; the SQL sees them as $${BROKER}. Default: the embedded broker.")
    private @Nullable String bootstrapServers;

    @Mixin
    private BrokerLoginOption login = new BrokerLoginOption();

    @Option(
            names = "--broker-port",
            paramLabel = "PORT",
            description = "Port of the embedded broker; a free port is used if it is taken. Default: 9092.")
    private @Nullable Integer port;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "The folder for the embedded broker's log. Default: FOLDER/.millrace/broker.")
    private @Nullable Path dataDirectory;

    @Option(
            names = "--outside-port",
            paramLabel = "PORT",
            defaultValue = "9093",
            description =
                    "With --host: the embedded broker's port for other machines; a free port is used if it is taken."
                            + " Default: ${DEFAULT-VALUE}.")
    private int outsidePort = Outside.PORT;

    /** The brokers of somebody else, if they were named. */
    Optional<String> given() {
        return login.brokers(bootstrapServers);
    }

    @Nullable
    String loginFile() {
        return login.file();
    }

    /** The log that a broker in this process would go on with; null if there is none. */
    @Nullable
    Path existingData(Path project) {
        return given().isEmpty() && Files.exists(data(project)) ? data(project) : null;
    }

    /** Unlike {@link #existingData}, it never falls back to the current folder. */
    Path configuredData(Path project) {
        return dataDirectory == null ? BrokerFolder.in(project) : dataDirectory;
    }

    private Path data(Path project) {
        return dataDirectory == null ? BrokerFolder.of(project) : dataDirectory;
    }

    /** @param page where other machines reach the page and this machine, if they do; then they reach the broker, too */
    KafkaLog open(Path project, PageOptions page, Terminal terminal) {
        Optional<String> external = given();
        if (external.isPresent()) {
            return KafkaLog.external(external.get());
        }
        if (dataDirectory == null && port == null) {
            BrokerFolder.requireRowsHere(project, Path.of(""));
        }
        Outside outside = page.outside(project, outsidePort);
        return KafkaLog.embedded(data(project), port == null ? BrokerOptions.KAFKA_PORT : port, outside, terminal);
    }
}
