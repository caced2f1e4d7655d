package io.millrace.engine.run;

import io.millrace.dataflow.VersionedSink;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.journal.Entries;
import io.millrace.engine.journal.RowImage;
import io.millrace.engine.journal.RowJournal;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.recovery.Transition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The versioned tables of a starting pipeline, if readers must not see its rows yet: either all of them or none. Their rows are in their
 * journals until a {@link TableReplacement}.
 *
 * <p>A version that was shown earlier may have no journal. It then gets one from the rows that its successor has retained for it. If those are
 * missing, recovery treats the table like any destination that has lost its epochs.
 */
final class HiddenTables {
    static final HiddenTables NONE = new HiddenTables(List.of(), Map.of());

    private final List<VersionedTable> tables;

    /** By table, for those without a complete journal. */
    private final Map<String, Origin> origins;

    /**
     * Where the rows for a journal are.
     *
     * @param epoch the last one that they include
     * @param rows null if there are none
     */
    private record Origin(long epoch, VersionedSink.@Nullable Reader rows) {}

    private HiddenTables(List<VersionedTable> tables, Map<String, Origin> origins) {
        this.tables = tables;
        this.origins = origins;
    }

    /** Asks the sinks, which are open but have not resumed. */
    static HiddenTables find(Graph graph, StateSettings state, Transition transition) throws IOException {
        StateFolder folder = state.folder();
        List<VersionedTable> all = VersionedTable.allOf(graph, folder.lineage());
        Set<String> owned = new TreeSet<>();
        boolean isHidden = false;
        for (VersionedTable table : all) {
            if (folder.lineage().id().equals(table.owner())) {
                owned.add(table.name());
                long unshown = transition.unshownThrough(table.name());
                isHidden |=
                        unshown >= 0 && table.lastEpochs(folder.lineage().id()).get(0) <= unshown;
            } else {
                isHidden = isHidden || !isShownAtOnce(table, graph, state);
            }
        }
        if (!isHidden) {
            return NONE;
        }
        Map<String, Origin> origins = new TreeMap<>();
        for (VersionedTable table : all) {
            table.sinks().forEach(VersionedSink::hide);
            if (!journal(table, graph, folder).isComplete()) {
                Origin found = origin(table, folder, owned.contains(table.name()));
                origins.put(
                        table.name(),
                        new Origin(Math.max(found.epoch(), transition.heldThrough(table.name())), found.rows()));
            }
        }
        return new HiddenTables(all, origins);
    }

    /** Readers watch an empty table fill, unless the lineage has rows for it from before. */
    private static boolean isShownAtOnce(VersionedTable table, Graph graph, StateSettings state) throws IOException {
        StateFolder folder = state.folder();
        return !state.isBeside()
                && TableCalls.write(table.name(), table.sink()::isEmpty)
                && (folder.isNew()
                        || (!journal(table, graph, folder).isComplete()
                                && origin(table, folder, false).rows() == null));
    }

    private static RowJournal journal(VersionedTable table, Graph graph, StateFolder folder) {
        return new RowJournal(
                folder.files(),
                table.name(),
                SinkJournals.codec(graph, table.name()).layout());
    }

    private static Origin origin(VersionedTable table, StateFolder folder, boolean isOwned) throws IOException {
        long committed = Collections.max(table.lastEpochs(folder.lineage().id()));
        RowJournal retained = table.retained(folder.files());
        if (isOwned) {
            return new Origin(committed, table.sink().read());
        } else if (retained.isComplete()) {
            return new Origin(Math.max(committed, retained.newestBase()), new RetainedReader(retained));
        }
        long epoch = committed;
        VersionedSink.Reader rows = null;
        int number = 0;
        for (VersionedSink sink : table.sinks()) {
            var writer = folder.lineage().ofInsert(++number);
            VersionedSink.LegacyCopy copy = TableCalls.write(table.name(), () -> sink.legacyCopy(writer));
            if (copy != null) {
                epoch = Math.max(epoch, copy.epoch());
                rows = copy.rows();
            }
        }
        return new Origin(rows == null ? 0 : epoch, rows);
    }

    private record RetainedReader(RowJournal retained) implements VersionedSink.Reader {
        @Override
        public void readToEnd(VersionedSink.Records into) throws IOException {
            try (Entries records = retained.read(RowJournal.ALL, RowJournal.ALL)) {
                records.forEachGroup(group -> group.forEach(entry -> into.put(entry.key(), entry.row())));
            }
        }

        @Override
        public void close() {}
    }

    List<VersionedTable> tables() {
        return tables;
    }

    Set<String> names() {
        Set<String> names = new TreeSet<>();
        tables.forEach(table -> names.add(table.name()));
        return names;
    }

    /** The indexes of the sinks that will remember their epochs once they are shown. */
    List<Integer> rememberingSinks() {
        List<Integer> sinks = new ArrayList<>();
        tables.forEach(table -> sinks.addAll(rememberingSinks(table)));
        return sinks;
    }

    private static List<Integer> rememberingSinks(VersionedTable table) {
        return table.sink().remembersEpochs()
                ? table.nodes().stream().map(GraphNode.SinkNode::index).toList()
                : List.of();
    }

    /** By sink, the last epoch in the rows that its journal is restored from. No snapshot that is ahead of it may be used. */
    Map<Integer, Long> restoredEpochs() {
        Map<Integer, Long> epochs = new TreeMap<>();
        for (VersionedTable table : tables) {
            Origin origin = origins.get(table.name());
            if (origin != null) {
                rememberingSinks(table).forEach(sink -> epochs.put(sink, origin.epoch()));
            }
        }
        return epochs;
    }

    /**
     * Gives a journal to each table that lacks one. Called once a snapshot is known to fit, because the journal then counts as complete.
     *
     * @param arrived the last epoch that had arrived at the destinations that do not remember
     */
    void restoreJournals(SinkJournals journals, StateFolder folder, long arrived) throws IOException {
        for (VersionedTable table : tables) {
            Origin origin = origins.get(table.name());
            if (origin == null) {
                continue;
            }
            try (RowImage image = new RowImage(folder.files(), table.name());
                    VersionedSink.Reader rows = origin.rows()) {
                if (rows != null) {
                    TableCalls.readInto(table.name(), rows, image);
                }
                long epoch = table.sink().remembersEpochs() ? origin.epoch() : Math.max(origin.epoch(), arrived);
                try (Entries records = image.read()) {
                    journals.journal(table.name())
                            .beginDecoded(epoch, records, table.sink()::decode, journals.codec(table.name()));
                }
            }
        }
    }
}
