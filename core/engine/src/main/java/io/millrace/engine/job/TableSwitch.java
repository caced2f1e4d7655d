package io.millrace.engine.job;

import io.millrace.base.Futures;
import io.millrace.base.Json;
import io.millrace.data.BatchCodec;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.DeadLetters;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.MaintainedSink;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.dataflow.Steps;
import io.millrace.dataflow.VersionedSink;
import io.millrace.engine.epoch.Watermarks;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.journal.Entries;
import io.millrace.engine.journal.JournalCodec;
import io.millrace.engine.journal.JournalEntry;
import io.millrace.engine.journal.RowDifference;
import io.millrace.engine.journal.RowImage;
import io.millrace.engine.journal.RowJournal;
import io.millrace.engine.journal.TemporaryFiles;
import io.millrace.engine.run.SinkJournals;
import io.millrace.engine.run.TableCalls;
import java.io.IOException;
import java.io.InputStream;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Gives the tables of a pipeline the rows that it has computed as a candidate in the previous job. Only the differences are written: to the
 * rows of a served table, and to the previous version's journal of any other. A table without a key, or with another one, gets an empty
 * topic and all rows. It can be repeated until the pipeline runs.
 */
final class TableSwitch {
    /** The same in every attempt, so that a destination which remembers its epochs can skip those that it has. */
    private static final long COMMIT_BYTES = 16L << 20;

    private final JobPlan plan;
    private final int index;
    private final JobPipeline pipeline;
    private final Graph graph;
    private final TemporaryFiles next;
    private final TemporaryFiles previous;
    private final boolean replacesTable;

    /** Copies what it needs, on the task's thread. */
    TableSwitch(JobPlan plan, int index, Blobs blobs) throws IOException {
        this.plan = plan;
        this.index = index;
        this.pipeline = plan.pipeline(index);
        this.graph = plan.graph(index);
        this.next = JobJournals.load(blobs, BlobNames.journals(index));
        this.previous = JobJournals.load(blobs, BlobNames.previousJournals(index));
        try (InputStream json = blobs.open(BlobNames.switching(index))) {
            this.replacesTable = Json.mapper().readValue(json, Boolean.class);
        }
    }

    /** The tail's blobs that say that a pipeline's switch may be unfinished, or that only the switch needs. */
    static List<String> blobsOf(int pipeline, Blobs blobs) {
        return blobs.names(BlobNames.switching(pipeline));
    }

    /** Once, from any thread. */
    void run() throws IOException {
        try (next;
                previous;
                DeadLetters letters = pipeline.deadLetters().get()) {
            for (String table : graph.sinks().stream()
                    .map(GraphNode.SinkNode::table)
                    .distinct()
                    .toList()) {
                var unused = TableCalls.write(table, () -> {
                    if (plan.isAppendOnly(index, table)) {
                        refill(table, letters);
                    } else {
                        write(table, letters);
                    }
                    return true;
                });
                Steps.done("table switched");
            }
        }
    }

    private void requireRows(boolean areThere, String table) {
        if (!areThere) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    "The state of " + pipeline.name() + " lacks the new rows of " + table,
                    "Compute them again with 'millrace deploy --begin-anew'.",
                    null);
        }
    }

    /** The commits of a switch are numbered under a name of their own, apart from the pipeline's epochs. */
    private long resume(Sink sink) throws Exception {
        return sink.resume(new Lineage(
                        pipeline.name() + "@switch", pipeline.lineage().id()))
                .orElse(0);
    }

    /** Each attempt begins with an empty topic. */
    private void refill(String table, DeadLetters letters) throws Exception {
        RowSpool rows = new RowSpool(next, table);
        requireRows(rows.exists(), table);
        try (MaintainedSink sink =
                (MaintainedSink) plan.createSink(graph.sinksOf(table).get(0))) {
            sink.recreate();
            sink.open();
            AtomicLong number = new AtomicLong(resume(sink));
            if (!sink.isEmpty()) {
                throw new IOException("an earlier attempt of the job was still writing to it");
            }
            BatchCodec codec = plan.newCodec();
            AtomicLong bytes = new AtomicLong();
            try (SinkWriter writer = sink.createWriter()) {
                rows.read(batch -> {
                    boolean isFull = bytes.addAndGet(batch.remaining()) > COMMIT_BYTES;
                    writer.write(codec.decode(batch));
                    if (isFull) {
                        bytes.set(0);
                        commit(sink, number.incrementAndGet(), writer.stage(), letters);
                    }
                });
                commit(sink, number.incrementAndGet(), writer.stage(), letters);
            }
        }
    }

    private void write(String table, DeadLetters letters) throws Exception {
        JournalCodec codec = SinkJournals.codec(graph, table);
        RowJournal journal = new RowJournal(next, table, codec.layout());
        requireRows(journal.isComplete(), table);
        try (Sink sink = plan.createSink(graph.sinksOf(table).get(0));
                Entries rows = journal.read(RowJournal.ALL, RowJournal.ALL)) {
            if (sink instanceof VersionedSink served) {
                replace(served, rows, codec, letters);
            } else {
                sink.open();
                RowJournal delivered = new RowJournal(previous, table, codec.layout());
                try (Entries before = delivered.read(RowJournal.ALL, RowJournal.ALL)) {
                    correct(sink, new RowDifference(before, rows), codec, letters);
                }
            }
        }
    }

    /** One commit has the difference, and makes the pipeline the table's owner. */
    private void replace(VersionedSink sink, Entries rows, JournalCodec codec, DeadLetters letters) throws Exception {
        if (pipeline.lineage().id().equals(sink.owner(pipeline.lineage()))) {
            return;
        }
        if (sink instanceof MaintainedSink table && replacesTable) {
            table.recreate();
        }
        sink.open();
        sink.hide();
        var unused = sink.resume(pipeline.lineage().ofInsert(1));
        try (RowImage shown = new RowImage(next, "shown");
                RowImage wanted = new RowImage(next, "wanted");
                VersionedSink.Reader reader = sink.read()) {
            reader.readToEnd(shown);
            rows.forEachGroup(group -> sink.encode(codec.decode(group), wanted));
            try (VersionedSink.Difference difference = sink.newDifference();
                    Entries before = shown.read();
                    RowDifference changes = new RowDifference(before, wanted.read())) {
                for (RowDifference.Change change = changes.next(); change != null; change = changes.next()) {
                    difference.add(change.correction().key(), content(change.before()), content(change.after()));
                }
                commit(sink, pipeline.position().epoch(), difference.stage(), letters);
            }
        }
        sink.show();
    }

    private static byte @Nullable [] content(@Nullable JournalEntry entry) {
        return entry == null ? null : entry.row();
    }

    private void correct(Sink sink, RowDifference changes, JournalCodec codec, DeadLetters letters) throws Exception {
        long remembered = resume(sink);
        for (long number = 1; ; number++) {
            List<JournalEntry> rows = changes.nextCorrections(COMMIT_BYTES, sink.needsOldRows());
            if (rows.isEmpty()) {
                return;
            } else if (number > remembered) {
                // A row that moves to another key must not meet itself in a unique index.
                rows.sort(Comparator.comparing(row -> row.kind() != JournalEntry.Kind.DELETED));
                try (SinkWriter writer = sink.createWriter()) {
                    Entries.of(rows).forEachGroup(group -> writer.write(codec.decode(group)));
                    commit(sink, number, writer.stage(), letters);
                }
            }
        }
    }

    private void commit(Sink sink, long epoch, @Nullable StagedOutput staged, DeadLetters letters) throws Exception {
        CompletableFuture<Void> done = staged == null ? Sink.DELIVERED : sink.commit(epoch, List.of(staged));
        sink.advanceTime(Watermarks.UNKNOWN, pipeline.position().clockMillis());
        Futures.get(done);
        List<DeadLetter> refused = sink.takeRefused();
        if (!refused.isEmpty()) {
            letters.accept(refused);
        }
    }
}
