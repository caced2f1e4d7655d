package io.millrace.app.pipeline;

import io.millrace.base.FileTrees;
import io.millrace.data.Batch;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SplitOutput;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.journal.Entries;
import io.millrace.engine.journal.JournalCodec;
import io.millrace.engine.journal.JournalEntry;
import io.millrace.engine.journal.RowDifference;
import io.millrace.engine.journal.RowJournal;
import io.millrace.engine.recovery.InputProgress;
import io.millrace.engine.recovery.StateFiles;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.recovery.StateLinks;
import io.millrace.engine.recovery.StoredProgress;
import io.millrace.engine.run.Alignment;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.verify.Differences;
import io.millrace.verify.RowMatcher;
import io.millrace.verify.RowPace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Compares a keyed sink with the journal of the rows that were delivered to it, while its pipeline runs. A row is in the journal before it
 * is sent, so the journal after the read names every key that may have changed during it. Those keys are skipped.
 * A job on a cluster keeps no journal, so its sink is compared with a {@link Recomputation}.
 */
public final class SinkComparison {
    private final TableTraits traits;
    private final PipelineStates states;
    private final String pipeline;
    private final PlannedTable table;
    private final JournalCodec codec;
    private final JsonRows keys;
    private final JsonRows values;
    private final boolean isInsertOnly;
    private final boolean gathers;

    /** @param table a sink of the script that {@linkplain TableTraits#canReadBack can be read back} */
    public SinkComparison(
            PipelineRuntime runtime, PipelineStates states, String pipeline, PlannedScript script, PlannedTable table) {
        this.traits = runtime.traits();
        this.states = states;
        this.pipeline = pipeline;
        this.table = table;
        Graph graph = runtime.link(script);
        graph.close();
        GraphNode.SinkRows rows = graph.sinksOf(table.name()).get(0).rows();
        this.isInsertOnly = rows.isInsertOnly();
        this.gathers = graph.sinksOf(table.name()).get(0).sink().gathers();
        this.codec = new JournalCodec(rows.type(), rows.identity());
        this.keys = new JsonRows(rows.type(), rows.key());
        this.values = new JsonRows(rows.type(), rows.type().getFieldNames());
    }

    /** @param converted the columns whose conversion by the sink's system can explain all differences; empty if none can */
    public record Result(Differences rows, Set<String> converted) {
        /** Why the differences need not be errors; null if they are. */
        public @Nullable String doubt() {
            return converted.isEmpty()
                    ? null
                    : "the database converts the strings in " + String.join(", ", converted) + " to its own form";
        }
    }

    /** Null if no journal has all rows that were delivered. */
    public @Nullable Result compare(RowPace pace) throws Exception {
        Path live = states.folderOf(pipeline).filter(StateFolder::hasSnapshot).orElse(null);
        if (live == null) {
            return null;
        }
        Path folder = states.folder(pipeline, "verify" + StateFolder.NEW);
        Path before = folder.resolve("before");
        Path after = folder.resolve("after");
        try (RowMatcher rows = new RowMatcher(table.name(), codec.type().getFieldNames(), Set.of())) {
            StateLinks.linkNewest(live, before);
            if (!journal(before).isComplete()) {
                return null;
            }
            InputProgress progress = StoredProgress.read(before);
            long delivered = gathers ? progress.epoch() : progress.arrived();
            readTable(rows, pace);
            if (!states.folderOf(pipeline).filter(live::equals).isPresent()
                    || !StateFolder.haveSameLineage(before, live)) {
                throw new MillraceException(ErrorCode.UNAVAILABLE, "its pipeline was changed during the comparison");
            }
            StateLinks.linkNewest(live, after);
            readJournals(journal(before), journal(after), delivered, rows);
            return result(rows);
        } finally {
            FileTrees.deleteQuietly(folder);
        }
    }

    /**
     * Compares the sink of a job.
     *
     * @param points is called after the read, and gives all that the sink may have been at during it, in their order
     * @param approximate the columns with floating-point results
     */
    public Result compare(
            Recomputation query,
            Callable<List<InputProgress>> points,
            @Nullable Alignment alignment,
            Set<String> approximate,
            RowPace pace)
            throws Exception {
        try (RowMatcher rows = new RowMatcher(table.name(), codec.type().getFieldNames(), approximate)) {
            readTable(rows, pace);
            query.expect(points.call(), alignment, isInsertOnly, pace, rows);
            return result(rows);
        }
    }

    private Result result(RowMatcher rows) throws InterruptedException {
        Differences all = rows.result();
        Set<String> converted = all.count() == 0 ? Set.of() : new TreeSet<>(traits.convertedColumns(table));
        if (converted.isEmpty() || !Collections.disjoint(converted, table.primaryKey())) {
            return new Result(all, converted);
        }
        rows.ignore(converted);
        Differences certain = rows.result();
        return certain.count() > 0 ? new Result(certain, Set.of()) : new Result(all, converted);
    }

    private RowJournal journal(Path folder) {
        return new RowJournal(StateFiles.of(folder), table.name(), codec.layout());
    }

    private void readJournals(RowJournal before, RowJournal after, long delivered, RowMatcher rows) throws IOException {
        try (Entries entries = before.read(delivered, RowJournal.ALL)) {
            for (JournalEntry entry = entries.next(); entry != null; entry = entries.next()) {
                Batch row = codec.decode(List.of(entry));
                if (entry.kind() == JournalEntry.Kind.UNCERTAIN) {
                    rows.skip(keys.of(row, 0));
                } else if (entry.kind() == JournalEntry.Kind.ROW) {
                    rows.expect(keys.of(row, 0), values.of(row, 0));
                }
            }
        }
        try (RowDifference later =
                new RowDifference(after.read(RowJournal.ALL, delivered), before.read(delivered, RowJournal.ALL))) {
            for (RowDifference.Change change = later.next(); change != null; change = later.next()) {
                rows.skip(keys.of(codec.decode(List.of(change.correction())), 0));
            }
        }
    }

    private void readTable(RowMatcher rows, RowPace pace) throws Exception {
        SplitOutput output = new SplitOutput() {
            @Override
            public void open(Collection<String> splits) {}

            @Override
            public void emit(SourceBatch batch) throws InterruptedException {
                if (!batch.deadLetters().isEmpty()) {
                    throw new MillraceException(
                            ErrorCode.DATA,
                            "one of its rows cannot be read: "
                                    + batch.deadLetters().get(0).reason());
                }
                Batch read = batch.rows();
                for (int row = 0; read != null && row < read.size(); row++) {
                    rows.scanned(keys.of(read, row), values.of(read, row));
                }
                pace.throttle(batch.rowCount());
            }

            @Override
            public void finish(String split) {}
        };
        try (Source source = traits.readBack(table, codec.type())) {
            for (SourceReader reader : source.createReaders(Map.of())) {
                try (reader) {
                    reader.run(output);
                }
            }
        }
    }
}
