package io.millrace.engine.job;

import io.millrace.data.BatchCodec;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.journal.JournalCodec;
import io.millrace.engine.journal.RowJournal;
import io.millrace.engine.journal.TemporaryFiles;
import io.millrace.engine.recovery.StateFiles;
import io.millrace.engine.run.SinkJournals;
import io.millrace.spill.ScratchFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The {@linkplain JobPlan#journaledTables journals} of one pipeline in the tail, or those of one writer's keys. They are worked on in temporary files, and
 * copied to a lane's blobs. They have exactly the output that is no longer pending.
 *
 * <p>The {@link DeliveryThread} appends. The task's thread calls the other methods while that is idle.
 */
final class JobJournals implements AutoCloseable {
    private final JobPlan plan;
    private final int pipeline;
    private final Blobs blobs;
    private final BatchCodec batches;
    private final TemporaryFiles files;
    private final Map<String, Journal> journals = new TreeMap<>();

    /** In place of the journals of a candidate's tables without a key. */
    private final Map<String, RowSpool> spools = new TreeMap<>();

    private record Journal(RowJournal rows, JournalCodec codec) {}

    /** @param hasRun whether the job has restored any epoch */
    JobJournals(JobPlan plan, int pipeline, List<String> tables, Blobs blobs, boolean hasRun) throws IOException {
        this.plan = plan;
        this.pipeline = pipeline;
        this.blobs = blobs;
        this.batches = plan.newCodec();
        this.files = load(blobs, BlobNames.journals(pipeline));
        JobPipeline own = plan.pipeline(pipeline);
        boolean isNew = !hasRun && (own.isCandidate() || own.position().epoch() == 0);
        for (String table : tables) {
            if (plan.isAppendOnly(pipeline, table)) {
                RowSpool spool = new RowSpool(files, table);
                if (isNew) {
                    spool.begin();
                }
                spools.put(table, spool);
                continue;
            }
            JournalCodec codec = SinkJournals.codec(plan.graph(pipeline), table);
            RowJournal rows = new RowJournal(files, table, codec.layout());
            if (isNew) {
                rows.begin(own.position().epoch(), () -> null);
            }
            if (rows.isComplete()) {
                journals.put(table, new Journal(rows, codec));
            }
        }
        for (String name : files.names()) {
            boolean isUsed = RowSpool.isFile(name)
                    ? own.isCandidate()
                    : journals.keySet().stream().map(RowJournal::prefix).anyMatch(name::startsWith);
            if (!isUsed) {
                files.delete(name);
            }
        }
    }

    /** The blobs with a prefix, as files without it. */
    static TemporaryFiles load(Blobs blobs, String prefix) throws IOException {
        TemporaryFiles files = new TemporaryFiles();
        for (String name : blobs.names(prefix)) {
            try (StateFiles.Growing file = files.create(name.substring(prefix.length()))) {
                for (ScratchFile.Block block : blobs.blocks(name)) {
                    file.write(block.read());
                }
            }
        }
        return files;
    }

    /** The tables whose rows are all known. */
    Set<String> tables() {
        return journals.keySet();
    }

    /** Adds the rows of a checkpoint that ends with an epoch of the job. */
    void append(List<PendingOutput.Entry> entries, long epoch) throws IOException {
        long firstEpoch = plan.pipeline(pipeline).position().epoch();
        for (PendingOutput.Entry entry : entries) {
            if (entry.pipeline() == pipeline && entry.sink() != PendingOutput.DEAD_LETTERS) {
                var sink = (GraphNode.SinkNode) plan.graph(pipeline).nodes().get(entry.sink());
                Journal journal = journals.get(sink.table());
                RowSpool spool = spools.get(sink.table());
                if (spool != null) {
                    spool.append(entry.content());
                } else if (journal != null) {
                    journal.rows()
                            .append(
                                    firstEpoch + entry.epoch(),
                                    List.of(batches.decode(entry.content())),
                                    journal.codec());
                }
            }
        }
        for (Journal journal : journals.values()) {
            if (journal.rows().needsCompaction()) {
                journal.rows().compact(firstEpoch + epoch, Thread.currentThread()::isInterrupted);
            }
        }
    }

    /** Brings the blobs up to date. Files only grow, and no name is used twice. */
    void save() throws IOException {
        String prefix = BlobNames.journals(pipeline);
        Set<String> current = new HashSet<>();
        for (String name : files.names()) {
            String blob = prefix + name;
            current.add(blob);
            long saved = blobs.size(blob);
            if (files.size(name) > saved) {
                try (InputStream in = files.read(name);
                        OutputStream out =
                                StateChunk.divide((bytes, index) -> blobs.append(blob, bytes, bytes.length))) {
                    in.skipNBytes(saved);
                    in.transferTo(out);
                }
            }
        }
        blobs.names(prefix).stream().filter(blob -> !current.contains(blob)).forEach(blobs::remove);
    }

    @Override
    public void close() {
        try {
            files.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
