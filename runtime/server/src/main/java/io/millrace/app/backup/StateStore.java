package io.millrace.app.backup;

import io.millrace.app.pipeline.ProjectFormat;
import io.millrace.app.pipeline.ProjectUpgrade;
import io.millrace.base.FileTrees;
import io.millrace.base.Liveness;
import io.millrace.base.ProcessGauges;
import io.millrace.base.Threads;
import io.millrace.base.WorkFolder;
import io.millrace.connect.file.FileLocation;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.recovery.StateMirror;
import io.millrace.kafka.LeaderGate;
import io.millrace.server.catalog.storage.CatalogKey;
import io.millrace.server.catalog.storage.JobRecords;
import io.millrace.server.project.Notices;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the state of pipelines in a second place, a bucket or a folder, from which another machine can resume. Each pipeline has a
 * {@link PipelineMirror} there, in {@code pipelines/NAME}.
 */
public final class StateStore implements StateMirror, AutoCloseable {
    static final String MARKER = "millrace-state-store";

    private static final long TICK_MILLIS = 1_000;
    private static final long RENEWAL_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long CLOSE_MILLIS = 2_000;

    private final Liveness.Watch liveness = new Liveness.Watch("writes the state store");
    private final String location;
    private final Path root;
    private final Path states;
    private final String writer;
    private final LeaderGate gate;
    private final Notices notices;
    private final Map<String, PipelineMirror> mirrors = new ConcurrentHashMap<>();
    private final Map<String, String> problems = new ConcurrentHashMap<>();
    private final Thread thread = Threads.daemon("state-store", liveness.vital(this::run));
    private final CountDownLatch closed = new CountDownLatch(1);
    private ProcessGauges.@Nullable Registration gauge;
    private int storedFormat;
    private long renewalDueNanos = System.nanoTime() + RENEWAL_INTERVAL_NANOS;

    private StateStore(String location, Path root, Path states, String writer, LeaderGate gate, Notices notices) {
        this.location = location;
        this.root = root;
        this.states = states;
        this.writer = writer;
        this.gate = gate;
        this.notices = notices;
    }

    /**
     * Fetches the state that this machine lacks, or that another machine has continued. No pipeline may run yet.
     *
     * @param states the local folder with a folder for each pipeline
     */
    public static StateStore open(String location, Path states, LeaderGate gate, Notices notices) {
        Path local = states.toAbsolutePath().normalize();
        Path home = Objects.requireNonNull(local.getParent());
        Path root = root(location, home);
        try {
            int storedFormat = new ProjectFormat(root.resolve(ProjectFormat.FILE)).read();
            Storage.write(root.resolve(MARKER), new byte[0]); // also shows now whether the store is writable
            StateStore store =
                    new StateStore(location, root, local, Identity.of(home).copy(), gate, notices);
            Set<String> stored = Storage.list(root.resolve("pipelines")).keySet();
            ProjectFormat format = ProjectFormat.beside(local);
            if (!stored.isEmpty() && (!Files.exists(local) || storedFormat < format.read())) {
                format.write(storedFormat); // first, so that what is fetched is migrated even after a crash
            }
            store.storedFormat = storedFormat;
            if (stored.isEmpty() && store.localFormat() > storedFormat) {
                store.storeFormat(
                        store.localFormat()); // before any state, which would else count as an earlier release's
            }
            for (String pipeline : stored) {
                String outcome =
                        store.mirror(pipeline).fetch(home.resolve("replaced").resolve(pipeline));
                if (outcome != null) {
                    notices.say(pipeline, "The state of " + pipeline + " was fetched from " + location + "." + outcome);
                }
            }
            store.gauge = ProcessGauges.register(store::gauges);
            store.thread.start();
            return store;
        } catch (IOException e) {
            throw unusable(location, e);
        }
    }

    /** The format of the state in a store; the current one if it has none. */
    public static int formatAt(String location) {
        Path root = Storage.at(location);
        try {
            return new ProjectFormat(root.resolve(ProjectFormat.FILE))
                    .read(!Storage.list(root.resolve("pipelines")).isEmpty());
        } catch (IOException e) {
            throw unusable(location, e);
        }
    }

    /** Each reader gets a temporary copy of the manifests and the plans of a store. Nothing there changes. */
    public static ProjectUpgrade.Plans plansAt(String location) {
        return reader -> {
            try {
                Path copy = Files.createTempDirectory(WorkFolder.get(), "plans");
                try {
                    for (Map.Entry<String, Path> pipeline : Storage.list(
                                    Storage.at(location).resolve("pipelines"))
                            .entrySet()) {
                        PipelineMirror.copyPlans(pipeline.getValue(), copy.resolve(pipeline.getKey()));
                    }
                    return reader.apply(copy);
                } finally {
                    FileTrees.delete(copy);
                }
            } catch (IOException e) {
                throw unusable(location, e);
            }
        };
    }

    private static MillraceException unusable(String location, IOException e) {
        return new MillraceException(
                ErrorCode.IO,
                "The state store " + location + " cannot be used: " + Storage.reason(e),
                "Check the location and its permissions; a bucket has to exist. If a lifecycle rule has archived or deleted"
                        + " a part, restore that object, or delete the pipeline's folder there to start without its state.",
                e);
    }

    static Path root(String location, Path home) {
        Path root = Storage.at(location);
        if (FileLocation.isHere(root) && (root.startsWith(home) || home.startsWith(root))) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "The state store " + location + " overlaps with the project's own state",
                    "Give it a folder on another disk, or s3://BUCKET/PREFIX.",
                    null);
        }
        return root;
    }

    /** Where the jars of deployed jobs are kept. */
    public JobRecords.Jars jars() {
        return new StoredJars(root);
    }

    private PipelineMirror mirror(String pipeline) {
        return mirrors.computeIfAbsent(
                pipeline,
                name -> new PipelineMirror(
                        Objects.requireNonNull(states.toAbsolutePath().getParent()),
                        states.resolve(name),
                        root.resolve("pipelines").resolve(name),
                        writer,
                        gate));
    }

    @Override
    public void store(Path folder, boolean isFirst) throws IOException {
        String pipeline =
                String.valueOf(Objects.requireNonNull(folder.getParent()).getFileName());
        try {
            if (isFirst) {
                mirror(pipeline).writeBase();
            } else {
                mirror(pipeline).writeTail(String.valueOf(folder.getFileName()));
                // A successor fetches after it has taken the lead, so it gets every epoch that passes here.
                mirror(pipeline).confirmLead(Duration.ZERO);
            }
        } catch (IOException e) {
            throw new IOException("the state store " + location + " cannot be written: " + Storage.reason(e), e);
        }
    }

    private void run() {
        try {
            boolean isLast = false;
            while (!isLast) {
                isLast = closed.await(TICK_MILLIS, TimeUnit.MILLISECONDS);
                refresh();
            }
        } catch (InterruptedException e) {
            // Closing took too long; the store has all that was delivered.
        }
    }

    private void refresh() {
        int format = localFormat(); // before the copies, which then have at least this format
        try {
            Storage.list(states).keySet().forEach(this::mirror);
        } catch (IOException e) {
            // The pipelines report a state folder that cannot be read.
        }
        boolean renews = System.nanoTime() - renewalDueNanos >= 0;
        if (renews) {
            renewalDueNanos = System.nanoTime() + RENEWAL_INTERVAL_NANOS;
            renewKey();
        }
        mirrors.forEach((pipeline, mirror) -> {
            try {
                mirror.refresh();
                if (renews || problems.containsKey(pipeline)) {
                    mirror.renew();
                }
                problems.remove(pipeline);
            } catch (IOException | RuntimeException e) {
                if (problems.put(pipeline, Storage.reason(e)) == null) {
                    notices.say(
                            pipeline,
                            "error: the state of " + pipeline + " cannot be written to " + location + ": "
                                    + Storage.reason(e));
                }
            }
        });
        if (problems.isEmpty() && (renews || format > storedFormat)) {
            storeFormat(format);
        }
    }

    private int localFormat() {
        try {
            return ProjectFormat.beside(states).read();
        } catch (MillraceException e) {
            return storedFormat; // the next start reports it
        }
    }

    private void storeFormat(int format) {
        try {
            Storage.write(root.resolve(ProjectFormat.FILE), (format + "\n").getBytes(StandardCharsets.UTF_8));
            storedFormat = format;
        } catch (IOException | RuntimeException e) {
            // A lower number only repeats migrations, and the pipelines report a store that cannot be written.
        }
    }

    private void renewKey() {
        Path shared = root.resolve(CatalogKey.FILE);
        try {
            if (!Files.exists(shared) || !Storage.isFresh(shared)) {
                Storage.write(shared, Files.readAllBytes(states.resolveSibling(CatalogKey.FILE)));
            }
        } catch (IOException | RuntimeException e) {
            notices.say(
                    null, "error: " + CatalogKey.FILE + " cannot be renewed in " + location + ": " + Storage.reason(e));
        }
    }

    private List<ProcessGauges.Gauge> gauges() {
        return List.of(new ProcessGauges.Gauge(
                "millrace.state.store.failing",
                "Pipelines whose state cannot be written to the state store",
                Map.of(),
                problems.size()));
    }

    /** Stores the last snapshots, if that takes little time. */
    @Override
    public void close() {
        liveness.close();
        if (gauge != null) {
            gauge.close();
        }
        closed.countDown();
        Threads.join(thread, CLOSE_MILLIS);
        thread.interrupt();
    }
}
