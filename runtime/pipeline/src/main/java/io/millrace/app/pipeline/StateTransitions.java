package io.millrace.app.pipeline;

import io.millrace.base.FileTrees;
import io.millrace.connect.kafka.ServedOptions;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Steps;
import io.millrace.engine.change.RefillPlan;
import io.millrace.engine.change.StateMapping;
import io.millrace.engine.change.StateMigration;
import io.millrace.engine.delivery.DeliveredFolder;
import io.millrace.engine.delivery.DeliveryRecord;
import io.millrace.engine.delivery.Destination;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.OptionMeaning;
import io.millrace.engine.journal.JournalLayout;
import io.millrace.engine.journal.RowJournal;
import io.millrace.engine.recovery.InputProgress;
import io.millrace.engine.recovery.RestoreBudget;
import io.millrace.engine.recovery.RestorePoints;
import io.millrace.engine.recovery.SourceMove;
import io.millrace.engine.recovery.StateFiles;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.recovery.StateKeeper;
import io.millrace.engine.recovery.StateLinks;
import io.millrace.engine.recovery.StoredProgress;
import io.millrace.engine.recovery.Transition;
import io.millrace.engine.run.DeliveryCheck;
import io.millrace.engine.run.Outputs;
import io.millrace.plan.OnLostRows;
import io.millrace.plan.RewindOptions;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the stored state of a pipeline from one version to another. Each public method that changes something does so in one durable step,
 * and {@link PipelineStates#atomically} joins several. One thread at a time may call this for a pipeline.
 */
public final class StateTransitions {
    /** Keeps only the snapshots that the state has anyway. A view of shared tables is computed again for an earlier time. */
    private static final Duration SHARING_RETENTION = Duration.ofMillis(1);

    static final String DELIVERED = "delivered";
    static final String POINTS = "points";

    private static final Logger LOG = LoggerFactory.getLogger(StateTransitions.class);

    private final PipelineStates states;
    private final RestoreBudget restoreBudget = new RestoreBudget();
    private final TableTraits traits;

    public StateTransitions(PipelineStates states, TableTraits traits) {
        this.states = states;
        this.traits = traits;
    }

    /** Works on the folder of a pipeline. */
    @FunctionalInterface
    private interface Work<T> {
        T run() throws IOException;
    }

    private <T> T call(String pipeline, Work<T> work) {
        try {
            return work.run();
        } catch (IOException e) {
            throw PipelineStates.failure(states.folder(pipeline, ""), e);
        }
    }

    private void change(String pipeline, StateKeeper.Step step) {
        states.of(pipeline).change(step);
    }

    /** The tables of a script that a change of version has to take care of. The others take the same rows again without harm. */
    public List<Destination> destinations(PlannedScript script) {
        List<Destination> destinations = new ArrayList<>();
        for (PlannedTable table : script.sinks()) {
            Map<String, String> place = new TreeMap<>(OptionMeaning.of(table.options()));
            place.replaceAll((option, value) -> states.addresses().named(value));
            if (table.isServed()) {
                place.put("topic", ServedOptions.topic(table.name(), table.options()));
            }
            if (!traits.isIdempotent(table)) {
                destinations.add(new Destination(table.name(), Destination.Kind.LOG, place, List.of()));
            } else if (!table.primaryKey().isEmpty() && !traits.discardsRows(table) && hasOneRowType(script, table)) {
                destinations.add(new Destination(
                        table.name(),
                        table.isServed() ? Destination.Kind.SERVED : Destination.Kind.KEYED,
                        place,
                        table.primaryKey().stream().sorted().toList()));
            }
        }
        return destinations;
    }

    /** Several INSERTs may each write other metadata. */
    private static boolean hasOneRowType(PlannedScript script, PlannedTable table) {
        return table.columns().stream().noneMatch(column -> column.kind() == PlannedTable.Kind.METADATA)
                || script.inserts().stream()
                                .filter(insert ->
                                        insert.target().replace("`", "").endsWith(table.name()))
                                .count()
                        < 2;
    }

    private DeliveredFolder delivered(String pipeline) {
        return states.of(pipeline).delivered();
    }

    /** The logs of a script that an earlier version has written: the current one, or one that has left a record. */
    public Set<String> continuedLogs(String pipeline, PlannedScript script) {
        List<Destination> logs = destinations(script).stream()
                .filter(destination -> destination.kind() == Destination.Kind.LOG)
                .toList();
        Set<String> tables = new TreeSet<>(
                call(pipeline, () -> delivered(pipeline).find(logs)).keySet());
        tables.addAll(sharedWithCurrent(pipeline, logs));
        return tables;
    }

    /** The logs of a script that an earlier version has written, but the current one does not: they lack what it has read. */
    public Set<String> returningLogs(String pipeline, PlannedScript script) {
        Set<String> tables = continuedLogs(pipeline, script);
        tables.removeAll(sharedWithCurrent(pipeline, destinations(script)));
        return tables;
    }

    private Set<String> sharedWithCurrent(String pipeline, List<Destination> destinations) {
        List<Destination> current =
                destinationsOf(pipeline, states.versions(pipeline).current());
        return destinations.stream()
                .filter(destination -> current.stream().anyMatch(destination::continues))
                .map(Destination::table)
                .collect(Collectors.toSet());
    }

    private List<Destination> destinationsOf(String pipeline, String id) {
        PlannedScript script = id.isEmpty() ? null : states.runnable(pipeline, id);
        return script == null ? List.of() : destinations(script);
    }

    /** What the engine has to know about the sinks of a version that starts. */
    Outputs outputs(String pipeline, PlannedScript script, boolean isWarmUp, Graph graph) {
        List<Destination> destinations = destinations(script);
        Outputs.WarmUp warmUp = null;
        if (isWarmUp) {
            Set<String> logs = sharedWithCurrent(
                    pipeline,
                    destinations.stream()
                            .filter(destination -> destination.kind() == Destination.Kind.LOG)
                            .toList());
            // Rows that a sink has gathered are safe only when a snapshot counts.
            boolean gathers =
                    graph.sinks().stream().anyMatch(sink -> sink.sink().gathers());
            Path predecessor = states.folderOf(pipeline).orElseThrow();
            warmUp = new Outputs.WarmUp(
                    logs,
                    () -> {
                        InputProgress progress = progress(pipeline, predecessor);
                        return progress.through(gathers ? progress.epoch() : progress.arrived());
                    },
                    false);
        }
        Duration retention = Configuration.fromMap(script.configuration())
                .getOptional(RewindOptions.RETENTION)
                .orElse(graph.sharesTables() ? SHARING_RETENTION : RewindOptions.RETENTION.defaultValue());
        boolean resumes = RestartPolicy.of(script, traits).resumes();
        String id = states.id(script);
        return new Outputs(
                destinations,
                delivered(pipeline),
                warmUp,
                () -> addPoint(pipeline, id, resumes ? retention : Duration.ZERO),
                Configuration.fromMap(script.configuration()).get(OnLostRows.OPTION));
    }

    private void addPoint(String pipeline, String id, Duration retention) {
        try {
            if (states.versions(pipeline).current().equals(id)) {
                new RestorePoints(states.folder(pipeline, POINTS))
                        .add(
                                states.stateFolder(pipeline, id),
                                id,
                                System.currentTimeMillis(),
                                retention,
                                restoreBudget);
            }
        } catch (IOException | MillraceException e) {
            LOG.warn("A snapshot of {} cannot be kept for a rewind: {}", pipeline, e.toString());
        }
    }

    /** Brings the records of a version's logs up to date, with a graph that is only made if there are any. */
    void checkDeliveries(String pipeline, PlannedScript script, Function<PlannedScript, Graph> graphs) {
        try {
            for (Map.Entry<String, DeliveryRecord> found :
                    delivered(pipeline).find(destinations(script)).entrySet()) {
                InputProgress progress = found.getValue().progress();
                if (progress != null) {
                    Graph graph = graphs.apply(script);
                    try {
                        InputProgress checked = DeliveryCheck.check(graph, pipeline, found.getKey(), progress);
                        if (!checked.equals(progress)) {
                            delivered(pipeline).update(found.getValue().withProgress(checked));
                        }
                    } finally {
                        graph.close();
                    }
                }
            }
        } catch (IOException e) {
            throw PipelineStates.failure(states.folder(pipeline, DELIVERED), e);
        }
    }

    /** How far the state in a folder has come; it must have a snapshot. */
    public InputProgress progress(String pipeline, Path folder) {
        return call(pipeline, () -> StoredProgress.read(folder));
    }

    /** The folder of a version, whether or not it exists. */
    public Path folderOf(String pipeline, PlannedScript script) {
        return states.stateFolder(pipeline, states.id(script));
    }

    /** Whether the state in a folder knows every row that a keyed table has. */
    public boolean hasJournal(String pipeline, Path folder, String table, JournalLayout layout) {
        return call(pipeline, () -> new RowJournal(StateFiles.of(folder), table, layout).isComplete());
    }

    /** Records what the current version has delivered, and any that was abandoned on its way. None of them may be running. */
    public void retire(String pipeline) {
        change(pipeline, () -> {
            retireAbandoned(pipeline, "");
            retire(pipeline, states.versions(pipeline).current(), destination -> true);
        });
    }

    private void retire(String pipeline, String id, Predicate<Destination> isWanted) {
        Path folder = states.stateFolder(pipeline, id);
        List<Destination> destinations = destinationsOf(pipeline, id).stream()
                .filter(destination -> destination.kind() != Destination.Kind.SERVED && isWanted.test(destination))
                .toList();
        if (!destinations.isEmpty() && StateFolder.hasSnapshot(folder)) {
            Set<String> gathering = Objects.requireNonNull(states.runnable(pipeline, id)).sinks().stream()
                    .filter(traits::gathersRows)
                    .map(PlannedTable::name)
                    .collect(Collectors.toSet());
            change(
                    pipeline,
                    () -> delivered(pipeline).retire(folder, StoredProgress.read(folder), destinations, gathering));
            Steps.done("version retired");
        }
    }

    /** A warm-up writes to the logs that only it has. */
    private void retireAbandoned(String pipeline, String except) {
        PipelineVersions known = states.versions(pipeline);
        List<Destination> current = destinationsOf(pipeline, known.current());
        for (String id : new TreeSet<>(List.of(known.next(), known.undone()))) {
            if (!id.equals(except) && !id.equals(known.current())) {
                retire(
                        pipeline,
                        id,
                        log -> log.kind() == Destination.Kind.LOG
                                && current.stream().noneMatch(log::continues));
            }
        }
    }

    /** A version is about to start beside the current one. */
    public void prepareBeside(String pipeline, PlannedScript script) {
        change(pipeline, () -> retireAbandoned(pipeline, states.id(script)));
    }

    /** A version is about to become the current one, or to start again without its state. No other one may be running. */
    public void prepareAlone(String pipeline, PlannedScript script) {
        String id = states.id(script);
        String current = states.versions(pipeline).current();
        boolean resumes = RestartPolicy.of(script, traits).resumes();
        if (id.equals(current) && resumes) {
            return;
        }
        change(pipeline, () -> {
            retireAbandoned(pipeline, id);
            retire(pipeline, current, destination -> true);
            if (id.equals(current)) {
                resend(pipeline, script); // running it again is how a lost table is refilled
            } else if (resumes && StateFolder.hasSnapshot(states.stateFolder(pipeline, id))) {
                delivered(pipeline).expectEmpty(destinations(script));
            }
        });
    }

    /** A version that has run beside the current one becomes the current one. No other one may be running. */
    public void takeOver(String pipeline, PlannedScript script) {
        change(pipeline, () -> {
            prepareAlone(pipeline, script);
            states.tookOver(pipeline, script);
        });
    }

    /** Has the next start send every table all its rows, whatever it has. */
    public void resend(String pipeline, PlannedScript script) {
        change(pipeline, () -> delivered(pipeline).resend(destinations(script)));
    }

    /** The same for some logs. */
    public void restartLogs(String pipeline, PlannedScript script, Predicate<String> tables) {
        List<Destination> logs = destinations(script).stream()
                .filter(each -> each.kind() == Destination.Kind.LOG && tables.test(each.table()))
                .toList();
        change(pipeline, () -> delivered(pipeline).resend(logs));
    }

    /** Makes a script the current version, with the state and the lineage of the one that was. That must not run. */
    public void carry(String pipeline, PlannedScript script, StateMapping mapping) {
        carry(pipeline, script, mapping, List.of());
    }

    /** The same for a version that reads copies of some logs. It may be the current one. */
    public void carry(String pipeline, PlannedScript script, StateMapping mapping, List<SourceMove> moves) {
        PipelineVersions known = states.versions(pipeline);
        String id = states.id(script);
        if (id.equals(known.current()) && moves.isEmpty()) {
            return;
        }
        List<Destination> wanted = destinations(script);
        Set<String> continued = new TreeSet<>(sharedWithCurrent(pipeline, wanted));
        wanted.stream().map(Destination::table).filter(mapping::isUnchanged).forEach(continued::add);
        change(pipeline, () -> {
            retireAbandoned(pipeline, "");
            retire(pipeline, known.current(), old -> wanted.stream().noneMatch(old::continues));
            // A table that comes back starts from now on, and keeps the rows that it has.
            for (Map.Entry<String, DeliveryRecord> found :
                    delivered(pipeline).find(wanted).entrySet()) {
                if (!continued.contains(found.getKey()) && found.getValue().progress() == null) {
                    delivered(pipeline).remove(found.getValue());
                }
            }
            Path from = states.stateFolder(pipeline, known.current());
            states.of(pipeline).replaceState(id, target -> {
                try (StateFolder source = PipelineStates.open(from, pipeline)) {
                    StateMigration.run(mapping, source, target, continued, moves);
                }
                states.savePlan(target, script);
            });
            Steps.done("state carried");
            states.begin(pipeline, known.running(id));
        });
    }

    /** Gives a version that is not the current one a fork of the current state, in place of any that it has. */
    public void fork(String pipeline, PlannedScript script, RefillPlan refill, List<SourceMove> moves) {
        change(pipeline, () -> {
            retireAbandoned(pipeline, "");
            replaceState(
                    pipeline, script, states.folderOf(pipeline).orElseThrow(), refill, states.skips(pipeline), moves);
        });
        Steps.done("state forked");
    }

    private void fork(
            String pipeline,
            Path from,
            Path to,
            PlannedScript script,
            RefillPlan refill,
            List<Transition.Skip> skips,
            List<SourceMove> moves)
            throws IOException {
        Path links = to.resolveSibling("source-" + to.getFileName());
        try {
            StateLinks.linkNewest(from, links);
            try (StateFolder source = PipelineStates.open(links, pipeline);
                    StateFolder target = PipelineStates.open(to, pipeline)) {
                StateMigration.fork(refill, source, target, destinations(script), skips, moves);
            }
            states.savePlan(to, script);
        } finally {
            FileTrees.delete(links);
        }
    }

    /**
     * Gives a pipeline that has no current version a fork of the state in another folder, for its next start.
     *
     * @param from null to start without state; only the events that its own expired state has skipped are skipped again
     * @param refill null to start without state
     */
    public void inherit(
            String pipeline,
            PlannedScript script,
            @Nullable Path from,
            @Nullable RefillPlan refill,
            List<SourceMove> moves) {
        String id = states.id(script);
        change(pipeline, () -> {
            if (from == null) {
                Path last =
                        states.stateFolder(pipeline, states.versions(pipeline).before());
                boolean hasExpired = Files.isDirectory(last) && !StateFolder.hasSnapshot(last);
                List<Transition.Skip> skips =
                        hasExpired ? Transition.read(StateFiles.of(last)).skips() : List.of();
                replaceState(pipeline, script, last, null, skips, moves);
            } else {
                Path source = states.latest(from); // an earlier attempt may have replaced it
                replaceState(
                        pipeline,
                        script,
                        source,
                        refill,
                        Transition.read(StateFiles.of(source)).skips(),
                        moves);
            }
            states.begin(pipeline, states.versions(pipeline).following(id));
        });
        Steps.done("state inherited");
    }

    /** Gives a pipeline the records of destinations that another one has written, and no longer does. */
    public void copyDeliveries(
            String from, String to, PlannedScript script, List<Destination> destinations, PipelineRuntime runtime) {
        checkDeliveries(from, script, runtime::link); // a destination remembers epochs under the name of their writer
        change(to, () -> delivered(to).copyFrom(delivered(from), destinations));
    }

    /**
     * Records that a table has what another one has received, because it got a copy of its rows. The writer of that one must not run.
     *
     * @param from may be the same pipeline
     */
    public void copyDeliveryOfRenamed(
            String from,
            PlannedScript old,
            String oldTable,
            String to,
            PlannedScript script,
            String table,
            PipelineRuntime runtime) {
        if (destination(script, table).kind() == Destination.Kind.LOG) {
            retire(from);
            checkDeliveries(from, old, runtime::link);
            change(
                    to,
                    () -> delivered(to)
                            .copyLog(delivered(from), destination(old, oldTable), destination(script, table)));
        }
    }

    /** Has the logs of a version continue in the copies of renamed tables. Can be repeated. */
    public void moveDeliveries(String pipeline, PlannedScript script, List<SourceMove> moves) {
        for (SourceMove move : moves) {
            change(pipeline, () -> {
                for (DeliveryRecord record :
                        delivered(pipeline).find(destinations(script)).values()) {
                    InputProgress progress = record.progress();
                    if (progress != null) {
                        delivered(pipeline).update(record.withProgress(progress.moved(move)));
                    }
                }
            });
        }
    }

    private Destination destination(PlannedScript script, String table) {
        return destinations(script).stream()
                .filter(each -> each.table().equals(table))
                .findFirst()
                .orElseThrow();
    }

    /** For each log of a script that an earlier version has written: the input up to which it has its rows. */
    public List<InputProgress> deliveredToLogs(String pipeline, PlannedScript script) {
        return call(pipeline, () -> delivered(pipeline).find(destinations(script))).values().stream()
                .map(DeliveryRecord::progress)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Whether the current version has yet to reach the input at which an earlier one stopped writing one of its logs. */
    public boolean isCatchingUp(String pipeline, PlannedScript current) {
        return deliveredToLogs(pipeline, current).stream()
                .anyMatch(reached -> reached.last()
                        .isAheadOf(
                                progress(pipeline, folderOf(pipeline, current)).last()));
    }

    /** Gives a version a new folder, with a fork of the state in another one, or with no state if there is no refill. */
    private void replaceState(
            String pipeline,
            PlannedScript script,
            Path from,
            @Nullable RefillPlan refill,
            List<Transition.Skip> skips,
            List<SourceMove> moves) {
        states.of(pipeline).replaceState(states.id(script), target -> {
            if (refill == null) {
                states.savePlan(target, script);
                Transition.NONE.withSkips(skips).write(StateFiles.of(target));
            } else {
                fork(pipeline, from, target, script, refill, skips, moves);
            }
        });
    }

    /** Whether the state of a version has copies of tables that the version shares, as after an upgrade. */
    public boolean hasCopies(String pipeline, PlannedScript script, PipelineRuntime runtime) {
        return runtime.hasCopiesOfSharedTables(folderOf(pipeline, script), script);
    }

    /** The same as {@link #discard} if that state {@linkplain #hasCopies has copies}. */
    public void discardCopies(String pipeline, PlannedScript script, PipelineRuntime runtime) {
        if (!states.id(script).equals(states.versions(pipeline).current()) && hasCopies(pipeline, script, runtime)) {
            discard(pipeline, script);
        }
    }

    /** Has a version that is not the current one start without state. */
    public void discard(String pipeline, PlannedScript script) {
        String id = states.id(script);
        if (!id.equals(states.versions(pipeline).current())) {
            change(pipeline, () -> {
                retireAbandoned(pipeline, "");
                states.of(pipeline).dropState(id);
            });
        }
    }

    /**
     * Forgets the state of all versions, but not their plans, the points, or what they have delivered. None may be running.
     *
     * @return false if the state was too damaged to tell what it has delivered
     */
    public boolean reset(String pipeline) {
        AtomicBoolean isReadable = new AtomicBoolean(true);
        change(pipeline, () -> {
            try {
                retire(pipeline);
            } catch (MillraceException e) {
                if (isReadable(pipeline)) {
                    throw e; // such as a full disk, which is no reason to forget what the sinks have
                }
                states.delete(pipeline);
                isReadable.set(false);
                return;
            }
            PipelineVersions known = states.versions(pipeline);
            known.all().forEach(states.of(pipeline)::dropState);
            states.begin(pipeline, known.reset());
            states.setKnownLineages(pipeline, KnownLineages.ANY);
        });
        return isReadable.get();
    }

    /** Whether all that {@link #retire} reads is intact. */
    private boolean isReadable(String pipeline) {
        try {
            PipelineVersions known = states.versions(pipeline);
            for (String id : List.of(known.current(), known.next(), known.undone())) {
                var unused = delivered(pipeline).find(destinationsOf(pipeline, id));
                if (StateFolder.hasSnapshot(states.stateFolder(pipeline, id))) {
                    var unusedToo = StoredProgress.read(states.stateFolder(pipeline, id));
                }
            }
            return true;
        } catch (IOException | MillraceException e) {
            LOG.debug("The state of {} cannot be read.", pipeline, e);
            return false;
        }
    }

    /** The oldest first. */
    public List<RestorePoints.Point> points(String pipeline) {
        return call(pipeline, () -> new RestorePoints(states.folder(pipeline, POINTS)).list());
    }

    /** What computed the state of a point. */
    public PlannedScript scriptOf(String pipeline, RestorePoints.Point point) {
        return call(
                pipeline,
                () -> new StoredPlan.Loader()
                        .load(point.folder(), states.addresses())
                        .orElseThrow(
                                () -> new NoSuchFileException(point.folder().toString()))
                        .script());
    }

    /** The events that were left out when a point was taken. */
    public List<Transition.Skip> skipsOf(String pipeline, RestorePoints.Point point) {
        return call(
                pipeline, () -> Transition.read(StateFiles.of(point.folder())).skips());
    }

    /**
     * Makes a script the current version, with a fork of an earlier state. No version may be running.
     *
     * @param refill null to start without state
     */
    public void rewind(
            String pipeline,
            PlannedScript script,
            RestorePoints.Point point,
            @Nullable RefillPlan refill,
            List<Transition.Skip> skips) {
        String id = states.id(script);
        change(pipeline, () -> {
            retire(pipeline);
            delivered(pipeline).expectEmpty(destinations(script));
            replaceState(pipeline, script, point.folder(), refill, skips, List.of());
            Steps.done("state rewound");
            PipelineVersions now = states.versions(pipeline).running(id).following(id);
            states.begin(pipeline, now);
            // They have seen the events that are skipped now.
            now.all().stream().filter(other -> !other.equals(id)).forEach(states.of(pipeline)::dropState);
        });
    }
}
