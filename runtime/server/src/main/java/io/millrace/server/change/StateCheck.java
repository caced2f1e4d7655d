package io.millrace.server.change;

import io.millrace.app.pipeline.KnownLineages;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.RestartPolicy;
import io.millrace.backbone.BrokerException;
import io.millrace.backbone.Topics;
import io.millrace.base.FileTrees;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.recovery.StoredProgress;
import io.millrace.engine.recovery.StoredProgress.LastEpoch;
import io.millrace.plan.OnChange;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.server.catalog.CatalogStore;
import io.millrace.server.catalog.PipelineOrders.Flag;
import io.millrace.server.project.Project;
import io.millrace.server.project.ProjectGraph;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a pipeline from starting when its state is missing, or older than what its sinks have, until the user has decided. Thread-safe; the
 * calls for one pipeline come from its supervisor.
 *
 * <p>It compares the {@linkplain DeliveredEpochs markers} in the log with the pipeline's folder. A marker of a lineage that the folder has
 * never {@linkplain KnownLineages known} means that state is missing. A marker beyond the last recorded epoch means that the state is old,
 * unless a power failure explains it: the folder is no copy, and only a short time is affected.
 */
public final class StateCheck {
    private static final Logger LOG = LoggerFactory.getLogger(StateCheck.class);

    /** Linux writes a file back within about 35 seconds. */
    private static final long POWER_FAILURE_MILLIS = TimeUnit.MINUTES.toMillis(2);

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final PipelineRuntime runtime;
    private final Project project;
    private final Path root;
    private final MarkerReader markerReader;

    /** By pipeline: why it must not start. */
    private final Map<String, Doubt> doubts = new ConcurrentHashMap<>();

    /** By pipeline: the script whose markers could not be read. */
    private final Map<String, PlannedScript> unchecked = new ConcurrentHashMap<>();

    private final CatalogStore catalog;

    private record Doubt(boolean canKeepState, MillraceException reason) {}

    public StateCheck(PipelineRuntime runtime, Project project, CatalogStore catalog) {
        this.catalog = catalog;
        this.runtime = runtime;
        this.project = project;
        this.markerReader = new MarkerReader(project.bootstrapServers());
        this.root = project.states().tableFolder().resolveSibling("pipelines");
    }

    /**
     * Why a pipeline has to wait for a decision; null if it does not, or if the broker does not answer now.
     *
     * @param script the version that ran last if that is known, and else the one that is to run
     */
    public @Nullable MillraceException examine(String name, PlannedScript script) {
        try {
            return check(name, script);
        } catch (KafkaException | BrokerException e) {
            LOG.debug("The markers of {} are read when it starts.", name, e);
            return null;
        }
    }

    /** What {@link #examine} would say, without recording anything. */
    public @Nullable MillraceException predict(String name, PlannedScript script) {
        try {
            Doubt doubt = applies(script)
                    ? doubt(
                            name,
                            DeliveredEpochs.of(markerReader.of(name), name, sinks(script)),
                            project.states().knownLineages(name),
                            states(name))
                    : null;
            return doubt != null ? doubt.reason() : null;
        } catch (IOException e) {
            throw failure(name, e);
        }
    }

    /** Fails if the pipeline has to wait. */
    public void beforeStart(String name) {
        PlannedScript script = unchecked.get(name);
        try {
            if (script != null) {
                var unused = check(name, script);
            }
        } catch (AuthenticationException e) {
            return; // the start fails too, and explains it
        } catch (KafkaException e) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "the broker at " + project.bootstrapServers() + " does not answer: " + e.getMessage(),
                    "Check that it runs and can be reached from here.",
                    e);
        }
        Doubt doubt = doubts.get(name);
        if (doubt != null) {
            throw doubt.reason();
        }
    }

    /** Notes the state that a pipeline has started with. */
    public void started(String name, PlannedScript script) {
        catalog.set(name, Flag.KEEPS_OLD_STATE, false);
        try {
            KnownLineages known = project.states().knownLineages(name);
            Set<String> lineages = new TreeSet<>(known == null ? Set.of() : known.lineages());
            Map<String, String> stamps = new TreeMap<>();
            Map<Path, LastEpoch> states = states(name);
            for (Map.Entry<Path, LastEpoch> state : states.entrySet()) {
                lineages.add(state.getValue().lineage());
                stamps.put(id(state.getKey()), String.valueOf(KnownLineages.stamp(state.getKey())));
            }
            LastEpoch current = project.states().folderOf(name).map(states::get).orElse(null);
            boolean isChecked = current != null && applies(script);
            project.states().setKnownLineages(name, new KnownLineages(lineages, !isChecked, stamps));
            if (current != null
                    && isChecked
                    && project.states().has(name, script)
                    && sinks(script).stream().noneMatch(this::leavesMarkers)) {
                DeliveredEpochs.writeStart(project.bootstrapServers(), name, sinks(script), current);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException e) {
            LOG.warn(
                    "The start of {} could not be recorded; a loss of its state may go unnoticed: {}",
                    name,
                    e.toString());
        }
    }

    /**
     * Takes the user's choice, if the pipeline waits for one because of its state. It does not run then.
     *
     * @return whether that settles the choice. A rebuild also concerns the tables that it replaces
     */
    public boolean choose(String name, OnChange choice) {
        Doubt doubt = doubts.get(name);
        if (doubt != null && choice == OnChange.REBUILD) {
            project.states().delete(name);
            dropped(name);
        } else if (doubt != null && doubt.canKeepState()) {
            catalog.set(name, Flag.KEEPS_OLD_STATE, true);
        }
        return doubt != null && choice != OnChange.REBUILD;
    }

    /** The pipeline's state was just dropped on purpose. */
    public void dropped(String name) {
        doubts.remove(name);
        project.states().setKnownLineages(name, KnownLineages.ANY);
    }

    private boolean applies(PlannedScript script) {
        return RestartPolicy.of(script, runtime.traits()).resumes()
                && !sinks(script).isEmpty()
                && runtime.brokers(script).contains(project.bootstrapServers());
    }

    private List<PlannedTable> sinks(PlannedScript script) {
        return script.sinks().stream()
                .filter(sink -> !runtime.traits().discardsRows(sink))
                .toList();
    }

    private boolean leavesMarkers(PlannedTable sink) {
        return sink.isServed()
                || (project.bootstrapServers().equals(sink.options().get("properties.bootstrap.servers"))
                        && sink.options()
                                .getOrDefault("sink.delivery-guarantee", "exactly-once")
                                .equals("exactly-once"));
    }

    private @Nullable MillraceException check(String name, PlannedScript script) {
        doubts.remove(name);
        unchecked.remove(name);
        if (!applies(script)) {
            return null;
        }
        unchecked.put(name, script);
        // The markers first: a pipeline that runs is then never behind them.
        DeliveredEpochs delivered = DeliveredEpochs.of(markerReader.of(name), name, sinks(script));
        try {
            KnownLineages known = project.states().knownLineages(name);
            Map<Path, LastEpoch> states = states(name);
            Doubt doubt = doubt(name, delivered, known, states);

            unchecked.remove(name);
            if (doubt != null) {
                doubts.put(name, doubt);
                return doubt.reason();
            }
            Set<String> lineages = new TreeSet<>(delivered.lineages());
            states.values().forEach(state -> lineages.add(state.lineage()));
            project.states()
                    .setKnownLineages(
                            name, new KnownLineages(lineages, false, known == null ? Map.of() : known.stamps()));
            return null;
        } catch (IOException e) {
            throw failure(name, e);
        }
    }

    private @Nullable Doubt doubt(
            String name, DeliveredEpochs delivered, @Nullable KnownLineages known, Map<Path, LastEpoch> states)
            throws IOException {
        Path current = project.states().folderOf(name).orElse(null);
        // A version that has no state yet has a folder too, with its plan.
        boolean isGone = current == null
                ? known == null && states.isEmpty()
                : FileTrees.list(current).isEmpty();
        Doubt old = null;
        for (Map.Entry<PlannedTable, List<DeliveredEpochs.Marker>> sink :
                delivered.bySink().entrySet()) {
            List<DeliveredEpochs.Marker> markers = sink.getValue();
            DeliveredEpochs.Marker last = markers.get(markers.size() - 1);
            Map.Entry<Path, LastEpoch> own = states.entrySet().stream()
                    .filter(state -> state.getValue().lineage().equals(last.lineage()))
                    .max(Comparator.comparingLong(state -> state.getValue().epoch()))
                    .orElse(null);
            boolean isUnknown =
                    known != null && !known.acceptsAny() && !known.lineages().contains(last.lineage());
            boolean isBehind = own != null && last.epoch() > own.getValue().epoch();
            if (((isGone && (own == null || isBehind)) || (own == null && isUnknown)) && hasRows(sink.getKey())) {
                return missing(name, sink.getKey(), isGone);
            } else if (own != null
                    && isBehind
                    && !catalog.has(name, Flag.KEEPS_OLD_STATE)
                    && !isPowerFailure(own.getKey(), own.getValue(), markers, known)) {
                old = old(name, sink.getKey(), own.getValue().epoch(), last.epoch());
            }
        }
        return old;
    }

    private static boolean isPowerFailure(
            Path folder, LastEpoch state, List<DeliveredEpochs.Marker> markers, @Nullable KnownLineages known)
            throws IOException {
        String stamp = KnownLineages.stamp(folder);
        boolean isOriginal = stamp != null
                && (known == null
                        || known.stamps().getOrDefault(id(folder), stamp).equals(stamp));
        return isOriginal && lostMillis(state.epoch(), lastWrittenMillis(folder), markers) <= POWER_FAILURE_MILLIS;
    }

    /**
     * For how long at most a sink was given results that a state lacks.
     *
     * <p>Compaction removes the oldest markers first. So the markers show the whole time only if one remains that the state includes, or
     * that of the next epoch. Otherwise the time counts from when the state was last written.
     *
     * @param markers oldest first; the last is beyond the state
     */
    static long lostMillis(long lastEpoch, long writtenMillis, List<DeliveredEpochs.Marker> markers) {
        LongSummaryStatistics lost = markers.stream()
                .filter(marker -> marker.epoch() > lastEpoch)
                .mapToLong(DeliveredEpochs.Marker::atMillis)
                .summaryStatistics();
        boolean areComplete = markers.get(0).epoch() <= lastEpoch + 1;
        return lost.getMax() - (areComplete ? lost.getMin() : Math.min(lost.getMin(), writtenMillis));
    }

    /** A snapshot of a volume keeps the times of its files. */
    private static long lastWrittenMillis(Path stateFolder) throws IOException {
        long newest = 0;
        for (Path file : FileTrees.list(stateFolder)) {
            try {
                if (!file.endsWith("lock")) {
                    newest = Math.max(newest, Files.getLastModifiedTime(file).toMillis());
                }
            } catch (NoSuchFileException e) {
                // A newer file has replaced it.
            }
        }
        return newest;
    }

    /** The marker of a served table outlasts its topic. */
    private boolean hasRows(PlannedTable sink) {
        if (!sink.isServed()) {
            return true;
        }
        try (Topics topics = new Topics(project.bootstrapServers(), TIMEOUT)) {
            String topic = ProjectGraph.topic(sink);
            return topics.list().contains(topic) && topics.describe(topic).retainedOffsets() > 0;
        }
    }

    private Map<Path, LastEpoch> states(String name) throws IOException {
        Map<Path, LastEpoch> states = new TreeMap<>();
        for (Path folder : project.states().stateFolders(name)) {
            LastEpoch progress = progress(folder);
            if (progress != null) {
                states.put(folder, progress);
            }
        }
        return states;
    }

    private static @Nullable LastEpoch progress(Path folder) throws IOException {
        try {
            return StoredProgress.lastEpoch(folder);
        } catch (MillraceException e) {
            return null; // an unknown format, which the start reports
        }
    }

    private static String id(Path stateFolder) {
        return String.valueOf(stateFolder.getFileName());
    }

    private Doubt missing(String name, PlannedTable sink, boolean isGone) {
        String what = isGone
                ? "its state is missing from " + root.resolve(name) + ", although it has written to " + sink.name()
                : sink.name() + " was written from a later state than the one in " + root.resolve(name);
        return new Doubt(false, reason(name, what, "is not possible without that state"));
    }

    private Doubt old(String name, PlannedTable sink, long recorded, long delivered) {
        String what = String.format(
                Locale.ROOT,
                "its state in %s is older than what it has delivered: it ends at epoch %,d, and %s has epoch %,d",
                root.resolve(name),
                recorded,
                sink.name(),
                delivered);
        return new Doubt(
                true,
                reason(
                        name,
                        what,
                        "resumes from this state; append-only sinks get the later rows again, and tables with a key"
                                + " can keep rows that the later epochs wrote"));
    }

    private static MillraceException reason(String name, String what, String keepingState) {
        return new MillraceException(
                ErrorCode.DATA,
                name + " waits for a decision, because " + what,
                """
                Put the newest state back and run 'millrace start %1$s', or choose:
                millrace apply %1$s --keep-state   %2$s
                millrace apply %1$s --rebuild      starts again from the input that is left; totals can fall, and append-only sinks get that input again
                millrace reset %1$s                also starts again, and empties its served tables first""".formatted(name, keepingState),
                null);
    }

    private MillraceException failure(String name, IOException cause) {
        return new MillraceException(
                        ErrorCode.IO,
                        "the folder for the pipeline's state cannot be used: " + cause,
                        "Check its permissions and the free space.",
                        cause)
                .with("path", root.resolve(name));
    }
}
