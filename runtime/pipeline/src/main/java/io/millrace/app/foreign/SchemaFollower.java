package io.millrace.app.foreign;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.rules.Protection;
import io.millrace.app.rules.Withheld;
import io.millrace.base.AtomicFile;
import io.millrace.base.Threads;
import io.millrace.connect.feed.ForeignAccess;
import io.millrace.connect.feed.ForeignSchema;
import io.millrace.connect.feed.SchemaSource;
import io.millrace.data.MillraceException;
import io.millrace.data.Secrets;
import io.millrace.planner.catalog.ProjectCatalog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the stored schemas of a running project equal to its databases. It only writes their files, so a migration is an edit like any other. Of
 * imported views and functions, it reports the {@link Drift}, and withholds what the database has restricted.
 */
public final class SchemaFollower implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SchemaFollower.class);

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long LONGEST_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A large catalog is read less often, so that this takes a small share of the database's time. */
    private static final int PAUSE_PER_READ = 20;

    private static final int MAX_SHOWN_CHANGES = 20;
    private static final ForeignSchema.Views NO_VIEWS = new ForeignSchema.Views(List.of(), List.of(), "");

    private final Path folder;
    private final PipelineRuntime runtime;
    private final Consumer<String> notices;
    private final Map<String, Watch> watches = new ConcurrentHashMap<>();
    private final KnownDrift drift;
    private final Consumer<UnaryOperator<Protection>> protection;
    private volatile @Nullable ProjectCatalog newest;
    private volatile boolean isClosed;
    private boolean knowsServers;

    /** @param protection applies a change, from any thread */
    public SchemaFollower(
            Path folder,
            PipelineRuntime runtime,
            KnownDrift drift,
            Consumer<UnaryOperator<Protection>> protection,
            Consumer<String> notices) {
        this.protection = protection;
        this.drift = drift;
        this.folder = folder;
        this.runtime = runtime;
        this.notices = notices;
    }

    /** Follows the servers of this catalog from now on. While a file cannot be read, its imports and names are not known, so none are taken up. */
    public void follow(ProjectCatalog catalog) {
        boolean isIncomplete = catalog.files().stream().anyMatch(file -> file.error() != null && !file.isInSubfolder());
        newest = catalog;
        List<ForeignServer> servers = ForeignServer.of(catalog);
        if (!isIncomplete) {
            List<String> names = servers.stream().map(ForeignServer::name).toList();
            List<Watch> before = List.copyOf(watches.values());
            boolean hasRemoved = watches.keySet().retainAll(names);
            before.stream()
                    .filter(watch -> !names.contains(watch.wanted.name()))
                    .forEach(Watch::wake);
            if (hasRemoved || !knowsServers) {
                protection.accept(now -> now.withholding(Map.of(), earlier -> !names.contains(earlier.server())));
            }
            knowsServers = true;
        }
        withholdUnrecorded(catalog);
        for (ForeignServer server : servers) {
            Watch watch = new Watch(server);
            Watch running = watches.putIfAbsent(server.name(), watch);
            if (running == null) {
                Threads.startDaemon("schema of " + server.name(), watch::run);
            } else if (!isIncomplete) {
                running.wanted = server;
                running.wake();
            }
        }
    }

    /** Closes the views whose rights cannot be compared with the database's. */
    public void withholdUnrecorded(ProjectCatalog catalog) {
        for (ForeignServer server : ForeignServer.of(catalog)) {
            Map<String, Withheld> found = Restrictions.unrecorded(catalog, server);
            if (!found.isEmpty()) {
                protection.accept(now -> now.withholding(found, earlier -> false));
            }
        }
    }

    /** Writes the schemas that have no file yet, so that their readers can start, and returns their paths. {@link #follow} reports a failure. */
    public Set<String> importMissing(ProjectCatalog catalog) {
        Set<String> written = new TreeSet<>();
        if (catalog.files().stream().anyMatch(file -> file.error() != null && !file.isInSubfolder())) {
            return written;
        }
        for (ForeignServer server : ForeignServer.of(catalog)) {
            if (SchemaFile.stored(folder, server).isEmpty()) {
                try (SchemaSource.Inspector database = server.connect(runtime)) {
                    store(server, "", SchemaFile.text(server, server.describe(database), runtime.plannerOptions()));
                    written.add(server.file());
                } catch (IOException | RuntimeException e) {
                    LOG.debug("{} cannot be imported yet.", server.file(), e);
                }
            }
        }
        return written;
    }

    private void store(ForeignServer server, String stored, String text) throws IOException {
        AtomicFile.write(folder.resolve(server.file()), text);
        List<String> changes = SchemaFile.changes(stored, text);
        notices.accept(server.file() + " was updated from the database."
                + changes.stream()
                        .limit(MAX_SHOWN_CHANGES)
                        .map(change -> "\n  " + change)
                        .collect(Collectors.joining())
                + (changes.size() > MAX_SHOWN_CHANGES
                        ? "\n  and " + (changes.size() - MAX_SHOWN_CHANGES) + " more"
                        : ""));
    }

    @Override
    public void close() {
        isClosed = true;
        watches.values().forEach(Watch::wake);
    }

    /** Each server has a thread, since one may not answer. */
    private final class Watch {
        private final Semaphore wakeups = new Semaphore(0);
        private volatile ForeignServer wanted;
        private ForeignServer server;
        private SchemaSource.@Nullable Inspector database;
        private @Nullable ForeignSchema schema;
        private String text = "";
        private List<Object> compared = List.of();
        private Map<String, Withheld> withheld = Map.of();

        /** The project and the version of the database at the last complete read; empty if that is not known. */
        private List<Object> read = List.of();

        private boolean hasFailed;
        private long dueNanos = System.nanoTime();

        Watch(ForeignServer server) {
            this.wanted = server;
            this.server = server;
        }

        void wake() {
            wakeups.release();
        }

        private boolean isWanted() {
            return !isClosed && equals(watches.get(server.name()));
        }

        void run() {
            try {
                while (isWanted()) {
                    if (!wanted.equals(server)) {
                        server = wanted;
                        schema = null;
                        disconnect();
                        attempt();
                    } else if (System.nanoTime() - dueNanos >= 0) {
                        attempt();
                    }
                    var unused = wakeups.tryAcquire(dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                disconnect();
                drift.set(server.name(), List.of());
            }
        }

        private void attempt() {
            try {
                update();
                hasFailed = false;
            } catch (IOException | RuntimeException e) {
                disconnect();
                dueNanos = System.nanoTime() + INTERVAL_NANOS;
                if (!hasFailed) {
                    notices.accept("warning: " + server.file() + " cannot be kept up to date for now: "
                            + Secrets.hide(
                                    e instanceof MillraceException ? String.valueOf(e.getMessage()) : e.toString()));
                }
                hasFailed = true;
            }
        }

        private void update() throws IOException {
            database = database == null ? server.connect(runtime) : database;
            long startNanos = System.nanoTime();
            ProjectCatalog catalog = Objects.requireNonNull(newest);
            List<Object> versions = database.version()
                    .map(version -> List.<Object>of(catalog, version))
                    .orElse(List.of());
            if (versions.isEmpty() || !versions.equals(read)) {
                findDrift(database, catalog);
                ForeignSchema now = server.describe(database);
                if (!now.equals(schema)) {
                    text = SchemaFile.text(server, now, runtime.plannerOptions());
                    schema = now;
                }
                read = versions;
            }
            dueNanos = startNanos
                    + Math.max(
                            INTERVAL_NANOS,
                            Math.min(LONGEST_INTERVAL_NANOS, PAUSE_PER_READ * (System.nanoTime() - startNanos)));
            String stored = SchemaFile.stored(folder, server);
            if (!stored.replace("\r\n", "\n").equals(text.replace("\r\n", "\n")) && isWanted()) {
                store(server, stored, text);
            }
        }

        private void findDrift(SchemaSource.Inspector inspector, ProjectCatalog catalog) {
            boolean isFollowed = Drift.canOccur(catalog, server);
            ForeignSchema.Views views = isFollowed ? inspector.definitions() : NO_VIEWS;
            ForeignAccess access = isFollowed ? inspector.access() : ForeignAccess.NONE;
            if (compared.equals(List.of(catalog, views, access))) {
                return;
            }
            DatabaseDefinitions definitions = new DatabaseDefinitions(views, access);
            List<Drift> all = Drift.find(catalog, server, definitions);
            Map<String, Withheld> found = Restrictions.find(catalog, server, definitions, all);
            if (!isWanted() || !catalog.equals(newest)) {
                return;
            }
            // The view of a file that cannot be read keeps running, and its stamp is not known.
            boolean hasAllStamps = catalog.files().stream()
                    .noneMatch(
                            file -> file.error() != null && file.source().text().isEmpty());
            protection.accept(now -> now.withholding(
                    found, earlier -> hasAllStamps && earlier.server().equals(server.name())));
            List<Drift> reported = all.stream()
                    .filter(each -> each.change() != Drift.Change.RIGHTS || found.containsKey(each.name()))
                    .toList();
            drift.set(server.name(), reported)
                    .forEach(each -> notices.accept("warning: " + each.fact() + ".\nhint: " + each.advice()));
            found.forEach((view, restriction) -> {
                if (!restriction.equals(withheld.get(view))) {
                    notices.accept("warning: view " + view + " is closed to "
                            + (restriction.isFromAll() ? "all but operators" : String.join(", ", restriction.roles()))
                            + " until 'millrace import' takes over what the database has changed.");
                }
            });
            withheld = found;
            compared = List.of(catalog, views, access);
        }

        private void disconnect() {
            Optional.ofNullable(database).ifPresent(SchemaSource.Inspector::close);
            database = null;
            read = List.of();
        }
    }
}
