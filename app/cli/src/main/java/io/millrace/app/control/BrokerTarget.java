package io.millrace.app.control;

import io.millrace.backbone.BrokerException;
import io.millrace.backbone.Topics;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import io.millrace.server.project.FolderClaim;
import io.millrace.server.project.StandardPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The Kafka broker whose topics a command is about. */
final class BrokerTarget {
    private static final Duration ANSWER = Duration.ofSeconds(10);

    @Option(
            names = "--broker",
            paramLabel = "HOST:PORT",
            description =
                    "Kafka brokers. Default: those of the running millrace up, or localhost:9092 outside a project.")
    private @Nullable String bootstrapServers;

    @Mixin
    private BrokerLoginOption login = new BrokerLoginOption();

    @Mixin
    private FolderOption folder = new FolderOption();

    String address() {
        return login.brokers(bootstrapServers).orElseGet(() -> StandardPorts.broker(folder.path()));
    }

    /** Whether it was named, or a running server has one. */
    boolean isKnown() {
        return bootstrapServers != null || FolderClaim.find(folder.path()).isPresent();
    }

    Path folder() {
        return folder.path();
    }

    Topics topics() {
        return new Topics(address(), ANSWER);
    }

    /** @throws MillraceException if there is no such topic, naming the nearest */
    void requireTopic(String name) {
        try (Topics topics = topics()) {
            List<String> existing = topics.list();
            // Kafka's own are not among those that it lists.
            if (!existing.contains(name) && !name.startsWith("__")) {
                throw new MillraceException(
                        ErrorCode.NOT_FOUND,
                        "There is no topic " + name + " on " + address() + "." + NearestName.sentence(name, existing),
                        "'millrace topics' lists the topics. On the broker of millrace up, tables create the topics that they"
                                + " name.",
                        null);
            }
        } catch (BrokerException e) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "No broker answers at " + address(),
                    "Start one with 'millrace up', or specify one with --broker or --folder.",
                    e);
        }
    }
}
