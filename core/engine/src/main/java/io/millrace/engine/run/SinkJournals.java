package io.millrace.engine.run;

import io.millrace.base.Threads;
import io.millrace.data.Batch;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.dataflow.VersionedSink;
import io.millrace.engine.delivery.Destination;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.ResultsInState;
import io.millrace.engine.journal.Entries;
import io.millrace.engine.journal.JournalCodec;
import io.millrace.engine.journal.RowJournal;
import io.millrace.engine.recovery.StateFolder;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The journals of a pipeline's keyed tables, and their compaction in the background. */
public final class SinkJournals implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(SinkJournals.class);

    private final Graph graph;
    private final StateFolder folder;
    private final Map<String, RowJournal> journals = new ConcurrentSkipListMap<>();

    /** The tables that have a journal only while they are hidden. */
    private final Set<String> temporary = new TreeSet<>();

    /** The commit thread's. */
    private final Map<String, JournalCodec> encoders = new TreeMap<>();

    private @Nullable Thread compaction;
    private volatile boolean isPaused;

    /** @param hidden the served tables whose rows are held back */
    SinkJournals(Graph graph, StateFolder folder, List<Destination> destinations, Set<String> hidden) {
        this.graph = graph;
        this.folder = folder;
        temporary.addAll(hidden);
        for (Destination destination : destinations) {
            String table = destination.table();
            if (destination.kind() == Destination.Kind.KEYED
                    || (destination.kind() == Destination.Kind.SERVED && !isRestorable(table))) {
                temporary.remove(table);
                add(table);
            }
        }
        temporary.forEach(this::add);
    }

    /** A served table is not worth a third copy if the state or shared tables can fill it again, and its records have all that is written. */
    private boolean isRestorable(String table) {
        return (graph.sharesTables() || ResultsInState.hold(graph, table))
                && !(graph.sinksOf(table).get(0).sink() instanceof VersionedSink sink && sink.writesMetadata());
    }

    private void add(String table) {
        JournalCodec codec = codec(table);
        encoders.put(table, codec);
        journals.put(table, new RowJournal(folder.files(), table, codec.layout()));
    }

    /** A view, which follows {@link #dropTemporary}. */
    Set<String> tables() {
        return journals.keySet();
    }

    /** A new one. */
    JournalCodec codec(String table) {
        return codec(graph, table);
    }

    /** For the columns that all INSERTs into a table have. They can differ in their metadata, which comes last. */
    public static JournalCodec codec(Graph graph, String table) {
        List<GraphNode.SinkNode> sinks = graph.sinksOf(table);
        GraphNode.SinkRows rows = sinks.get(0).rows();
        List<String> names = rows.type().getFieldNames();
        int common = names.size();
        for (GraphNode.SinkNode other : sinks) {
            int first = Arrays.mismatch(
                    names.toArray(), other.rows().type().getFieldNames().toArray());
            common = first < 0 ? common : Math.min(common, first);
        }
        return new JournalCodec(
                new RowType(rows.type().isNullable(), rows.type().getFields().subList(0, common)), rows.identity());
    }

    RowJournal journal(String table) {
        return Objects.requireNonNull(journals.get(table));
    }

    /** The hidden tables are shown now. No compaction may be running. */
    void dropTemporary() throws IOException {
        for (String table : temporary) {
            Objects.requireNonNull(journals.remove(table)).delete();
        }
        temporary.clear();
    }

    /** Deletes the journals that came with the state and are not continued, so that nobody takes them for current. */
    void dropOthers() throws IOException {
        List<String> own = journals.keySet().stream().map(RowJournal::prefix).toList();
        for (String name : folder.files().names()) {
            if (name.startsWith(RowJournal.PREFIX) && own.stream().noneMatch(name::startsWith)) {
                folder.files().delete(name);
            }
        }
    }

    /** The pipeline starts without state. */
    void begin() throws IOException {
        for (RowJournal journal : journals.values()) {
            journal.begin(0, () -> null);
        }
    }

    /** Called on the commit thread, before the rows are delivered. */
    void append(long epoch, List<Dataflow.Staged> staged) throws IOException {
        for (Dataflow.Staged each : staged) {
            RowJournal journal = journals.get(each.sink().table());
            if (journal != null && !each.rows().isEmpty()) {
                journal.append(
                        epoch,
                        each.rows(),
                        Objects.requireNonNull(encoders.get(each.sink().table())));
            }
        }
    }

    /** The rows of a table after an epoch; no compaction may be running. */
    Entries read(String table, long epoch) throws IOException {
        return new RowJournal(folder.files(), table, codec(table).layout()).read(epoch, RowJournal.ALL);
    }

    /** The one that gets a table's corrections. */
    Sink sinkOf(String table) {
        return graph.sinksOf(table).get(0).sink();
    }

    /** Tells the sinks of a table, if they ask for it, which rows it had after an epoch; no compaction may be running. */
    void recall(String table, long epoch) throws IOException {
        List<Sink> sinks = graph.sinksOf(table).stream()
                .map(GraphNode.SinkNode::sink)
                .filter(Sink::recallsRows)
                .toList();
        if (!sinks.isEmpty()) {
            JournalCodec codec = codec(table);
            try (Entries entries = read(table, Math.max(epoch, journal(table).newestBase()))) {
                entries.forEachGroup(group -> {
                    Batch rows = codec.decode(group);
                    sinks.forEach(sink -> sink.recall(rows));
                });
            }
        }
    }

    /** Encodes rows for a table as its writers would; null if there are none. */
    Dataflow.@Nullable Staged stage(String table, Entries entries) throws IOException {
        GraphNode.SinkNode sink = graph.sinksOf(table).get(0);
        JournalCodec codec = codec(table);
        try (SinkWriter writer = sink.sink().createWriter()) {
            entries.forEachGroup(group -> writer.write(codec.decode(group)));
            StagedOutput output = writer.stage();
            return output == null ? null : new Dataflow.Staged(sink, List.of(output), List.of());
        }
    }

    void sync() throws IOException {
        for (RowJournal journal : journals.values()) {
            journal.sync();
        }
    }

    /** Starts compacting the journals that need it, unless that is under way. */
    synchronized void compact(long settled) throws IOException {
        if (isPaused || (compaction != null && compaction.isAlive())) {
            return;
        }
        List<RowJournal> due = new ArrayList<>();
        for (RowJournal journal : journals.values()) {
            if (journal.needsCompaction()) {
                due.add(journal);
            }
        }
        if (!due.isEmpty()) {
            compaction = Threads.startDaemon(folder.lineage().pipeline() + "-compact", () -> compact(due, settled));
        }
    }

    private void compact(List<RowJournal> due, long settled) {
        try {
            for (RowJournal journal : due) {
                journal.compact(settled, () -> isPaused);
            }
        } catch (IOException e) {
            if (!isPaused) {
                LOG.warn("A journal in {} cannot be compacted, and keeps growing: {}", folder.path(), e.toString());
            }
        }
    }

    /** Cancels the compaction, and waits for its end. */
    synchronized void pause() throws InterruptedIOException {
        isPaused = true;
        try {
            if (compaction != null) {
                compaction.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while a compaction was ending");
        }
    }

    void resume() {
        isPaused = false;
    }

    @Override
    public void close() throws IOException {
        try {
            pause();
        } finally {
            for (RowJournal journal : journals.values()) {
                journal.close();
            }
        }
    }
}
