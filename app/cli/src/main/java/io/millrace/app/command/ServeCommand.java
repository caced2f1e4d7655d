package io.millrace.app.command;

import io.millrace.app.control.BrokerLoginOption;
import io.millrace.app.control.FolderOption;
import io.millrace.app.pipeline.Serving;
import io.millrace.app.pipeline.SqlService;
import io.millrace.app.pipeline.Terminal;
import io.millrace.app.service.Publisher;
import io.millrace.serve.ServeOptions;
import io.millrace.serve.http.HttpAddress;
import io.millrace.serve.pipeline.PipelineControl;
import io.millrace.serve.table.RowPolicies;
import io.millrace.server.project.StandardPorts;
import io.millrace.server.replica.Replica;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace serve}: tables for readers, apart from the pipelines that fill them. */
@Command(
        name = "serve",
        description = {
            "Run a read replica: serve the tables that other processes write to a broker, without running pipelines.",
            "You can run any number of replicas. Each holds all rows, and keeps serving while the pipelines are down."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class ServeCommand implements Callable<Integer> {
    private static final long LOOK_MILLIS = 200;

    @Mixin
    private FolderOption project = new FolderOption.OrArgument();

    @Option(
            names = "--broker",
            paramLabel = "HOST:PORT",
            description =
                    "Kafka brokers. Default: those of the running millrace up, or localhost:9092 outside a project.")
    private @Nullable String bootstrapServers;

    @Mixin
    private BrokerLoginOption login = new BrokerLoginOption();

    @Option(
            names = "--registry",
            paramLabel = "URL",
            description = "A schema registry, for the page to show its schemas and decode events.")
    private @Nullable URI registry;

    @Option(
            names = "--state",
            paramLabel = "FOLDER",
            description =
                    "Where tables keep checkpoints and the rows that do not stay in memory. Default: .millrace, if it exists.")
    private @Nullable Path state;

    @Mixin
    private PageOptions page = new PageOptions();

    @Mixin
    private SqlPortOptions sqlPort = new SqlPortOptions();

    private @Nullable Path tableFolder() {
        Path folder = state != null ? state : project.orCurrent().resolve(".millrace");
        return state != null || Files.isDirectory(folder) ? folder.resolve("tables") : null;
    }

    @Override
    public Integer call() throws Exception {
        Terminal terminal = new Terminal();
        HttpAddress address = page.address(project.orCurrent());
        String brokers = login.brokers(bootstrapServers).orElseGet(() -> StandardPorts.broker(project.orCurrent()));
        AtomicReference<@Nullable Replica> loaded = new AtomicReference<>();
        try (Publisher publisher = new Publisher(brokers, null, () -> null, () -> RowPolicies.NONE);
                Serving serving = Serving.prepare(
                        ServeOptions.of(brokers).withAddress(address).withTableFolder(tableFolder()),
                        List::of,
                        PipelineControl.ofReplica(
                                () -> Optional.ofNullable(loaded.get())
                                        .map(Replica::problem)
                                        .orElse(null),
                                () -> Optional.ofNullable(loaded.get())
                                        .map(Replica::refusal)
                                        .orElse(null)));
                Replica replica = new Replica(brokers, serving.tables(), serving.followCatalog())) {
            // Before the port opens: a reader must not be told that a table does not exist.
            replica.load();
            loaded.set(replica);
            if (registry != null) {
                serving.showSchemas(registry.toString());
            }
            serving.listen(address, terminal);
            try (SqlService sql = sqlPort.openReadOnly(address, serving, replica.relations(), terminal);
                    ShutdownGuard guard = ShutdownGuard.closing(List.of(sql, replica, serving, publisher))) {
                terminal.say("Broker: " + brokers + "   Page and API: " + serving.url() + "   SQL: " + sql.url()
                        + "   Tables: " + serving.tables().names().size() + "   Ctrl-C stops.");
                page.forOthers(project.orCurrent(), serving.url())
                        .ifPresent(url -> terminal.say("Other machines can reach " + url + "."));
                while (!guard.awaitStopped(LOOK_MILLIS)) {
                    guard.requireAlive();
                    replica.update();
                }
            }
        }
        return 0;
    }
}
