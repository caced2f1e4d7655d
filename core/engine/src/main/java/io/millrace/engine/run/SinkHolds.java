package io.millrace.engine.run;

import io.millrace.engine.delivery.DeliveryRecord;
import io.millrace.engine.delivery.Destination;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.recovery.Transition;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/** Which sinks get nothing of which epochs, because another version has delivered their results or still does. */
final class SinkHolds {
    private static final long ALL = Long.MAX_VALUE;

    private final Graph graph;
    private final StateFolder folder;
    private final @Nullable Outputs outputs;

    /** By table: the records that this version has yet to catch up with. */
    private final Map<String, DeliveryRecord> pending = new ConcurrentSkipListMap<>();

    /** The tables that a warm-up does not connect to. */
    private final Set<String> muted = new TreeSet<>();

    /** By node. */
    private final AtomicLongArray heldThrough;

    private Transition transition;
    private HiddenTables hidden = HiddenTables.NONE;

    SinkHolds(Graph graph, StateFolder folder, @Nullable Outputs outputs) throws IOException {
        this.graph = graph;
        this.folder = folder;
        this.outputs = outputs;
        this.transition = Transition.read(folder.files());
        this.heldThrough = new AtomicLongArray(graph.nodes().size());
        if (outputs != null) {
            findPending(outputs);
        }
        for (GraphNode.SinkNode sink : graph.sinks()) {
            boolean isHeld = pending.containsKey(sink.table()) || muted.contains(sink.table());
            heldThrough.set(sink.index(), isHeld ? ALL : transition.heldThrough(sink.table()));
        }
    }

    private void findPending(Outputs known) throws IOException {
        for (Map.Entry<String, DeliveryRecord> found :
                known.delivered().find(known.destinations()).entrySet()) {
            if (found.getValue().isOf(folder.lineage().id())) {
                known.delivered().remove(found.getValue());
            } else {
                pending.put(found.getKey(), found.getValue());
            }
        }
        Outputs.WarmUp warmUp = known.warmUp();
        if (warmUp != null) {
            muted.addAll(warmUp.logs());
            muted.addAll(pending.keySet());
            known.destinations().stream()
                    .filter(destination -> destination.kind() == Destination.Kind.KEYED)
                    .forEach(destination -> muted.add(destination.table()));
            if (warmUp.isTrial()) {
                graph.sinks().forEach(sink -> muted.add(sink.table()));
            }
        }
    }

    /** The graph as it is to run; the sinks that it lacks are closed. */
    Graph runnable() {
        return muted.isEmpty()
                ? graph
                : graph.withSinks(node -> {
                    if (!muted.contains(node.table())) {
                        return node.sink();
                    }
                    node.sink().close();
                    return new MutedSink(node.sink());
                });
    }

    /** Holds back the versioned tables if readers see another version there. Called when the sinks are open. */
    void findHidden(Graph running, StateSettings state) throws IOException {
        hidden = HiddenTables.find(running, state, transition);
        hidden.tables().forEach(table -> table.nodes().forEach(sink -> heldThrough.set(sink.index(), ALL)));
    }

    /** Those that were hidden at the start. */
    HiddenTables hidden() {
        return hidden;
    }

    /** Lets the epochs after this one through to the hidden tables. The records of the epochs so far have to be on the disk. */
    void releaseHidden(long epoch) throws IOException {
        replace(transition.withHeld(hidden.names(), epoch));
        open(hidden.names(), epoch);
    }

    Transition transition() {
        return transition;
    }

    void replace(Transition other) throws IOException {
        other.write(folder.files());
        transition = other;
    }

    /** From any thread. */
    boolean isHeld(int sink, long epoch) {
        return epoch <= heldThrough.get(sink);
    }

    boolean areAllHeld(long epoch) {
        return graph.sinks().stream().allMatch(sink -> isHeld(sink.index(), epoch));
    }

    /** From any thread. */
    boolean isAnyPending() {
        return !pending.isEmpty();
    }

    /** By table. */
    Map<String, DeliveryRecord> pending(Destination.Kind kind) {
        Map<String, DeliveryRecord> records = new TreeMap<>(pending);
        records.values().removeIf(record -> record.destination().kind() != kind);
        return records;
    }

    /** What sinks remember, as recovery has to see it: an epoch that is held back counts as delivered. */
    Map<Integer, Long> forRecovery(Map<Integer, Long> remembered) {
        Map<Integer, Long> seen = new TreeMap<>(remembered);
        seen.replaceAll((sink, epoch) -> Math.max(epoch, heldThrough.get(sink)));
        seen.values().removeIf(epoch -> epoch == ALL);
        seen.putAll(hidden.restoredEpochs());
        return seen;
    }

    /** Lets the epochs after this one through, until the next restart. */
    void open(Set<String> tables, long epoch) {
        tables.forEach(table -> graph.sinksOf(table).forEach(sink -> heldThrough.set(sink.index(), epoch)));
        invalidateMirror();
    }

    /** The records of deliveries have changed. */
    void invalidateMirror() {
        folder.invalidateMirror();
    }

    /** The same for good. The records of the epochs so far have to be on the disk. */
    void release(Set<String> tables, long epoch) throws IOException {
        replace(transition.withHeld(tables, epoch));
        for (String table : tables) {
            Objects.requireNonNull(outputs).delivered().remove(Objects.requireNonNull(pending.get(table)));
            pending.remove(table);
        }
        open(tables, epoch);
    }
}
