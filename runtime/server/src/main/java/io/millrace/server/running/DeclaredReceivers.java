package io.millrace.server.running;

import io.millrace.app.pipeline.TableTraits;
import io.millrace.data.MillraceException;
import io.millrace.data.Secrets;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.SqlStatement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the feed of each declared table whose source keeps no events, such as a webhook, whether or not a pipeline reads it. */
public final class DeclaredReceivers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DeclaredReceivers.class);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(10);

    private final ProjectPipelineFactory factory;

    // By table.
    private final Map<String, Receiver> running = new ConcurrentHashMap<>();
    private final Map<String, String> failures = new HashMap<>();

    private @Nullable ProjectCatalog followed;
    private long retryNanos;
    private volatile boolean isClosed;

    /** @param file the path of the file that declares it */
    private record Receiver(String file, List<String> declaration, Runnable stop) {}

    public DeclaredReceivers(ProjectPipelineFactory factory) {
        this.factory = factory;
    }

    /** Starts and stops feeds to match the project's newest SQL, and retries those that have failed. For the control thread. */
    @SuppressWarnings("ReferenceEquality") // an edit makes a new catalog
    public void follow(ProjectCatalog catalog) {
        if (isClosed || (catalog == followed && (failures.isEmpty() || System.nanoTime() - retryNanos < 0))) {
            return;
        }
        try {
            update(catalog);
            followed = catalog;
            retryNanos = System.nanoTime() + RETRY_PAUSE.toNanos();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (isClosed) {
            close();
        }
    }

    private void update(ProjectCatalog catalog) throws InterruptedException {
        List<String> declared = new ArrayList<>();
        for (var table : catalog.definitions().relations()) {
            if (table.isInUse() && catalog.runs(catalog.fileOf(table)) && receives(table.create())) {
                String name = table.place().name().text();
                declared.add(name);
                update(
                        catalog,
                        name,
                        catalog.fileOf(table).path(),
                        table.statements().stream().map(SqlStatement::words).toList());
            }
        }
        failures.keySet().retainAll(declared);
        for (String name : List.copyOf(running.keySet())) {
            if (!declared.contains(name)
                    && Optional.ofNullable(running.get(name))
                            .filter(receiver -> !hasError(catalog, receiver.file))
                            .isPresent()) {
                stop(name);
            }
        }
    }

    private void stop(String name) {
        Optional.ofNullable(running.remove(name)).ifPresent(receiver -> receiver.stop.run());
    }

    /** A typo must not close a route. */
    private static boolean hasError(ProjectCatalog catalog, String path) {
        return catalog.files().stream().anyMatch(file -> file.path().equals(path) && file.error() != null);
    }

    private boolean receives(SqlStatement create) {
        return create.option("connector")
                .filter(connector -> traits().receivesUnread(
                                connector, key -> create.option(key).isPresent()))
                .isPresent();
    }

    private TableTraits traits() {
        return factory.plans().runtime().traits();
    }

    /** The earlier declaration keeps receiving until the new one does. */
    private void update(ProjectCatalog catalog, String name, String file, List<String> declaration)
            throws InterruptedException {
        Receiver before = running.get(name);
        if (before != null && before.declaration.equals(declaration)) {
            running.put(name, new Receiver(file, declaration, before.stop));
            failures.remove(name);
            return;
        }
        try {
            PlannedTable table = DefinedRelations.plan(factory.plans(), catalog, name)
                    .sources()
                    .get(0);
            running.put(
                    name,
                    new Receiver(
                            file,
                            declaration,
                            traits().receive(table, factory.project().bootstrapServers())));
            failures.remove(name);
            if (before != null) {
                before.stop.run();
            }
        } catch (MillraceException | KafkaException e) {
            String reason = Secrets.hide(String.valueOf(e.getMessage()));
            if (!Thread.currentThread().isInterrupted() && !reason.equals(failures.put(name, reason))) {
                LOG.warn("Table {} cannot receive events as it is declared: {}", name, reason);
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        running.keySet().forEach(this::stop);
    }
}
