package io.millrace.connect.kafka;

import io.millrace.connect.commits.EncodedRows;
import io.millrace.connect.commits.LogWriter;
import io.millrace.connect.commits.LoggedTable;
import io.millrace.connect.commits.TableLayout;
import io.millrace.dataflow.CommitPath;
import io.millrace.dataflow.EpochInputs;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.LogEnds;
import io.millrace.dataflow.StagedOutput;
import io.millrace.kafka.ServedFormat.EpochHeader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Commits a served table to the commit log, in one append with the other tables of its pipeline. */
final class LogBackend implements TableBackend {
    private static final CommitPath PATH = new CommitPath("commit log", "the broker runs in this process");

    private final TableSink.Target table;
    private final PipelineCommits pipeline;
    private final LogWriter writer;
    private volatile @Nullable Reserved reserved;
    private volatile boolean tracksEnds;

    /** Ascending; the last one stays. Guarded by itself. */
    private final ArrayDeque<EpochEnds> ends = new ArrayDeque<>();

    /** @param records the same topic, for rows that are encoded already; null if there will be none */
    private record Reserved(
            LoggedTable columns, @Nullable LoggedTable records, Lineage lineage, EpochMarkers markers) {}

    private record EpochEnds(long epoch, LogEnds ends) {}

    LogBackend(TableSink.Target table, PipelineCommits pipeline, LogWriter writer) {
        this.table = table;
        this.pipeline = pipeline;
        this.writer = writer;
    }

    @Override
    public OptionalLong resume(Lineage lineage, @Nullable StagedEvents announcement) throws InterruptedException {
        String id = table.kafka().writer(lineage);
        BrokerRetries retries = table.retries();
        try (TopicDirectory topics = new TopicDirectory(table.properties(), retries)) {
            topics.create(EpochMarkers.topic());
        }
        EpochMarkers markers = new EpochMarkers(table.properties(), retries, id);
        writer.fenceOthers(id);
        EpochMarkers.Marker last = markers.lastAfterFencing((marker, other) ->
                !marker.process().startsWith(EpochHeader.LOG_WRITER_PREFIX) && !writer.hasClaimed(other));
        writer.claim(id);
        LoggedTable columns = writer.add(table.topic(), Objects.requireNonNull(table.layout()), table.exportInterval());
        if (columns == null) {
            return OptionalLong.empty();
        }
        LoggedTable records =
                announcement == null ? writer.add(table.topic(), TableLayout.RECORDS, table.exportInterval()) : null;
        reserved = new Reserved(columns, records, lineage, markers);
        long epoch = last != null && last.lineage().equals(lineage.id()) ? last.epoch() : 0;
        // The announcement tells a process that was fenced who has taken over.
        boolean isTaken = announcement == null
                || pipeline.append(writer, epoch, List.of(), markers(epoch, List.of(announcement))) != null;
        return isTaken ? OptionalLong.of(epoch) : OptionalLong.empty();
    }

    private Reserved reserved() {
        return Objects.requireNonNull(reserved);
    }

    @Override
    public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) throws InterruptedException {
        return pipeline.add(this, epoch, staged);
    }

    @Override
    public void endEpoch() throws InterruptedException {
        pipeline.endEpoch();
    }

    /** The marker of an epoch, and those that were staged with it. */
    List<LogWriter.Marker> markers(long epoch, List<StagedOutput> staged) {
        List<LogWriter.Marker> markers = new ArrayList<>(1);
        markers.add(LogWriter.Marker.of(
                reserved().markers().event(reserved().lineage().id(), epoch, writer.id())));
        for (StagedOutput output : staged) {
            if (output instanceof StagedEvents events) {
                events.markers().forEach(event -> markers.add(LogWriter.Marker.of(event)));
            }
        }
        return markers;
    }

    /** Adds what the writers have staged to a commit. */
    void addParts(List<StagedOutput> staged, List<LogWriter.Part> parts) {
        Reserved own = reserved();
        List<StagedRows> all = new ArrayList<>();
        for (StagedOutput output : staged) {
            if (output instanceof StagedEvents difference) { // it comes before the rows of its epoch
                parts.add(
                        new LogWriter.Part(Objects.requireNonNull(own.records()), new EncodedRows(difference), false));
            } else {
                all.add((StagedRows) output);
            }
        }
        if (all.stream().allMatch(StagedRows::fitsInMemory)) {
            parts.add(new LogWriter.Part(own.columns(), SmallBatches.join(all), true));
        } else {
            all.forEach(rows -> parts.add(new LogWriter.Part(own.columns(), rows, false)));
        }
    }

    /** The log has what the writers have staged. */
    void release(List<StagedOutput> staged) {
        for (StagedOutput output : staged) {
            table.refusals()
                    .add(output instanceof StagedEvents events ? events.refused() : ((StagedRows) output).refused());
            TableSink.discard(output);
        }
    }

    @Override
    public boolean trackEnds() {
        tracksEnds = true;
        noteEnds(Long.MIN_VALUE);
        return true;
    }

    /** Called after each commit of the pipeline. */
    void noteEnds(long epoch) {
        if (!tracksEnds) {
            return;
        }
        LoggedTable logged = reserved().columns();
        long[] offsets = logged.endOffsets();
        Map<String, Long> positions = new HashMap<>();
        for (int partition = 0; partition < offsets.length; partition++) {
            positions.put(PartitionSplit.nameOf(new TopicPartition(table.topic(), partition)), offsets[partition]);
        }
        synchronized (ends) {
            ends.add(new EpochEnds(epoch, new LogEnds(logged.topicId(), positions)));
        }
    }

    @Override
    public @Nullable LogEnds endsAfter(long epoch) {
        synchronized (ends) {
            EpochEnds found = ends.poll();
            if (found == null) {
                return null;
            }
            while (!ends.isEmpty() && ends.element().epoch() <= epoch) {
                found = ends.remove();
            }
            ends.addFirst(found);
            return found.ends();
        }
    }

    @Override
    public int maxBatchBytes() {
        return reserved().columns().maxBatchBytes();
    }

    @Override
    public boolean protect(EpochInputs inputs) {
        pipeline.protect(inputs);
        return true;
    }

    @Override
    public CommitPath path() {
        return PATH;
    }

    @Override
    public void finish() throws InterruptedException {
        writer.export();
    }
}
