package io.millrace.server.running;

import io.millrace.app.pipeline.TableTraits;
import io.millrace.base.Threads;
import io.millrace.data.MillraceException;
import io.millrace.data.Secrets;
import io.millrace.planner.ClientDdl;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the feed of each declared table whose source keeps no events, such as a webhook, whether or not a pipeline reads it. */
public final class DeclaredReceivers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DeclaredReceivers.class);
    private static final long POLL_MILLIS = 200;
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(10);
    private static final long STOP_MILLIS = 10_000;

    private final ProjectPipelineFactory factory;
    private final Supplier<@Nullable ProjectCatalog> catalogs;
    private final Thread thread = Threads.daemon("declared-receivers", this::run);

    // By table; for the thread alone.
    private final Map<String, Receiver> running = new HashMap<>();
    private final Map<String, String> failures = new HashMap<>();

    /** @param file the path of the file that declares it */
    private record Receiver(String file, List<String> declaration, Runnable stop) {}

    private DeclaredReceivers(ProjectPipelineFactory factory, Supplier<@Nullable ProjectCatalog> catalogs) {
        this.factory = factory;
        this.catalogs = catalogs;
    }

    /** @param catalogs gives the project's newest SQL */
    public static DeclaredReceivers start(ProjectPipelineFactory factory, Supplier<@Nullable ProjectCatalog> catalogs) {
        DeclaredReceivers receivers = new DeclaredReceivers(factory, catalogs);
        receivers.thread.start();
        return receivers;
    }

    @SuppressWarnings("ReferenceEquality") // an edit makes a new catalog
    private void run() {
        ProjectCatalog followed = null;
        long retryNanos = System.nanoTime();
        try {
            while (true) {
                ProjectCatalog catalog = catalogs.get();
                if (catalog != null
                        && (catalog != followed || (!failures.isEmpty() && System.nanoTime() - retryNanos >= 0))) {
                    follow(catalog);
                    followed = catalog;
                    retryNanos = System.nanoTime() + RETRY_PAUSE.toNanos();
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            running.values().forEach(receiver -> receiver.stop.run());
        }
    }

    private void follow(ProjectCatalog catalog) throws InterruptedException {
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
            Optional.ofNullable(running.get(name))
                    .filter(receiver -> !declared.contains(name) && !hasError(catalog, receiver.file))
                    .ifPresent(receiver -> {
                        running.remove(name);
                        receiver.stop.run();
                    });
        }
    }

    /** A typo must not close a route. */
    private static boolean hasError(ProjectCatalog catalog, String path) {
        return catalog.files().stream().anyMatch(file -> file.path().equals(path) && file.error() != null);
    }

    private boolean receives(SqlStatement create) {
        return StatementNames.option(create, "connector")
                .filter(connector -> traits().receivesUnread(connector, key -> StatementNames.option(create, key)
                        .isPresent()))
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
            PlannedTable table = DefinedRelations.planStatement(factory.plans(), catalog, ClientDdl.readerOf(name))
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
        thread.interrupt();
        try {
            thread.join(STOP_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
