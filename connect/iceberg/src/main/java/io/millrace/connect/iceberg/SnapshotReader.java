package io.millrace.connect.iceberg;

import io.millrace.connect.InitialScans;
import io.millrace.connect.Patience;
import io.millrace.connect.format.DecodeException;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.ErrorCode;
import io.millrace.data.Limits;
import io.millrace.data.LongColumnBuilder;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.InitialRead;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.SplitOutput;
import io.millrace.dataflow.Substream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.iceberg.DataOperations;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.Table;
import org.apache.iceberg.expressions.Expression;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.SnapshotUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads one snapshot after the other, file by file. The rows of a snapshot have no order, so all but its last hold the watermark. */
final class SnapshotReader implements SourceReader {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotReader.class);

    /** Columns take about so many times the room that they have in a file. */
    private static final int COMPRESSION = 4;

    private final Table table;
    private final SourceRequest request;
    private final ScanOptions options;
    private final ReadHistory history;
    private final Patience patience;
    private final String split;
    private final SnapshotPosition start;
    private final StructColumns columns;
    private final Schema schema;
    private final BatchBuilder rows;
    private final List<DeadLetter> deadLetters = new ArrayList<>();
    private final InitialScans initialScans = new InitialScans();

    /** Behind the last row that was handed over, and behind the last that was read. */
    private long handedOver;

    private long position;
    private long end;
    private long count;

    /** Whether the last row still lacks its end, which waits until it is known whether its snapshot has another. */
    private boolean isRowOpen;

    /** Whether this reader continues from a stored position, and has not caught up yet. */
    private boolean isResuming;

    /** @param stored null at the first start */
    SnapshotReader(
            Table table,
            SourceRequest request,
            ScanOptions options,
            ReadHistory history,
            Patience patience,
            String split,
            @Nullable Long stored) {
        this.table = table;
        this.request = request;
        this.options = options;
        this.history = history;
        this.patience = patience;
        this.split = split;
        this.start = SnapshotPosition.of(split);
        this.schema = table.schema();
        this.columns = new StructColumns(schema, request);
        this.rows = new BatchBuilder(request.producedType());
        this.isResuming = stored != null;
        this.position = stored == null ? 0 : stored;
        this.handedOver = position;
    }

    @Override
    public void run(SplitOutput output) throws InterruptedException {
        history.requireAccepted(request.table().name(), options.skipped());
        output.open(Map.of(split, position));
        end = output.endOfBatch(split, handedOver);
        try {
            if (start.sequenceAt(position) == start.sequence()) {
                readAll(output);
            }
            Duration interval = options.monitorInterval();
            boolean isFirstScan = true; // it counts the first snapshot too, during which others may have been added
            while (interval != null) {
                List<Snapshot> unread = unread(output);
                for (Snapshot next : unread) {
                    read(next, output);
                }
                isResuming = false;
                if (!initialScans.scanned(unread.size() + (isFirstScan ? 1 : 0))) {
                    TimeUnit.MILLISECONDS.sleep(interval.toMillis());
                }
                isFirstScan = false;
                refresh();
            }
        } catch (IOException | RuntimeException e) {
            throw IcebergErrors.explained(
                    e, "the scan of table " + request.table().name());
        }
        output.finish(split);
    }

    /** Without a monitor interval, it is incomplete until the source ends. From any thread. */
    InitialRead initialRead() {
        return initialScans.state();
    }

    private void refresh() throws InterruptedException {
        while (true) {
            try {
                table.refresh();
                patience.answered();
                return;
            } catch (RuntimeException e) {
                if (!IcebergErrors.isPassing(e)) {
                    throw e;
                }
                IcebergErrors.awaitRetry(patience, e);
            }
        }
    }

    /** What the first snapshot has. */
    private void readAll(SplitOutput output) throws IOException, InterruptedException {
        if (start.snapshot() < 0) {
            position = start.begin(start.sequence() + 1);
            return;
        } else if (table.snapshot(start.snapshot()) == null) {
            lost(output);
        } else {
            Expression filter = filter(SnapshotUtil.schemaFor(table, start.snapshot()));
            read(table.newScan().useSnapshot(start.snapshot()).filter(filter).planFiles(), start.sequence(), output);
        }
        finished(start.sequence(), start.snapshot(), output);
    }

    /** The conditions on the columns that a scan's schema has under their declared names. */
    private Expression filter(Schema scanned) {
        List<Types.NestedField> same = schema.columns().stream()
                .filter(column -> column.equals(scanned.findField(column.fieldId())))
                .toList();
        return FilterExpressions.of(new Schema(same), request.filters());
    }

    /** What a later one has added. */
    private void read(Snapshot snapshot, SplitOutput output) throws IOException, InterruptedException {
        switch (snapshot.operation()) {
            case DataOperations.APPEND ->
                read(
                        table.newIncrementalAppendScan()
                                .fromSnapshotInclusive(snapshot.snapshotId())
                                .toSnapshot(snapshot.snapshotId())
                                .filter(filter(table.schema()))
                                .planFiles(),
                        snapshot.sequenceNumber(),
                        output);
            case DataOperations.REPLACE -> {} // the same rows in other files
            case DataOperations.DELETE -> missed(DataOperations.DELETE, snapshot);
            default -> missed(DataOperations.OVERWRITE, snapshot);
        }
        finished(snapshot.sequenceNumber(), snapshot.snapshotId(), output);
    }

    private void missed(String operation, Snapshot snapshot) {
        if (!options.skipped().contains(operation)) {
            throw ReadHistory.refusal(request.table().name(), operation, snapshot.snapshotId());
        }
        history.missed(operation, snapshot.snapshotId(), System.currentTimeMillis());
    }

    /** The snapshots from the position on, in order. The last one that was finished need not be there any more. */
    private List<Snapshot> unread(SplitOutput output) {
        long next = start.sequenceAt(position);
        Long last = history.idOf(next - 1);
        Deque<Snapshot> found = new ArrayDeque<>();
        for (Snapshot snapshot : SnapshotUtil.currentAncestors(table)) {
            if (snapshot.sequenceNumber() < next) {
                if (last != null && snapshot.snapshotId() != last) { // the table was rolled back
                    missed(DataOperations.DELETE, snapshot);
                }
                return List.copyOf(found);
            }
            found.push(snapshot);
        }
        Snapshot oldest = found.peek();
        if (oldest != null && oldest.parentId() == null) {
            if (last != null) { // the table was replaced
                missed(DataOperations.OVERWRITE, oldest);
            }
        } else if (oldest != null
                && oldest.sequenceNumber() != next
                && !oldest.parentId().equals(last)) {
            lost(output);
        }
        return List.copyOf(found);
    }

    /** Only the engine knows what a loss means for a pipeline with state, and it decides that at a start. */
    private void lost(SplitOutput output) {
        String reason = "snapshots of the Iceberg table " + request.table().name() + " expired before they were read";
        if (!isResuming || output.downtimeMillis() == 0) { // Flink also resumes, but ignores a loss
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    reason,
                    "Keep them for longer with the table's property 'history.expire.max-snapshot-age-ms'.",
                    null);
        }
        output.lost(split, reason);
        LOG.warn("Reading continues, although {}.", reason);
    }

    private void finished(long sequence, long snapshot, SplitOutput output) throws InterruptedException {
        endRow(Substream.NONE);
        history.finished(sequence, snapshot);
        position = start.begin(sequence + 1);
        handOver(output, 0);
    }

    /** Files come in any order; positions need the same one again. */
    private void read(CloseableIterable<FileScanTask> planned, long sequence, SplitOutput output)
            throws IOException, InterruptedException {
        List<FileScanTask> files = new ArrayList<>();
        try (planned) {
            planned.forEach(files::add);
        }
        files.sort(Comparator.comparingLong((FileScanTask file) -> sequenceOf(file))
                .thenComparing(file -> file.file().location()));
        long at = start.begin(sequence);
        long skipped = position > at ? SnapshotPosition.rowsAt(position) : 0;
        position = Math.max(position, at);
        for (FileScanTask file : files) {
            if (file.deletes().isEmpty() && file.file().recordCount() <= skipped) {
                skipped -= file.file().recordCount();
                continue;
            }
            int batchRows = batchRows(file);
            try (CloseableIterable<StructLike> live = LiveRows.of(table, file, columns.schema())) {
                for (StructLike row : live) {
                    if (skipped > 0) {
                        skipped--;
                    } else if (count == request.limit()) {
                        break;
                    } else {
                        add(row, file, batchRows, output);
                    }
                }
            }
        }
    }

    private static long sequenceOf(FileScanTask file) {
        Long sequence = file.file().dataSequenceNumber();
        return sequence == null ? 0 : sequence;
    }

    private static int batchRows(FileScanTask file) {
        long rowBytes = COMPRESSION
                * file.file().fileSizeInBytes()
                / Math.max(1, file.file().recordCount());
        return (int) Math.max(1, Math.min(Limits.BATCH_ROWS, Limits.BATCH_BYTES / Math.max(1, rowBytes)));
    }

    private void add(StructLike row, FileScanTask file, int batchRows, SplitOutput output) throws InterruptedException {
        endRow(Substream.holding(Substream.NONE));
        handOver(output, batchRows); // only now, so that the last rows of a snapshot leave with the position after it
        try {
            columns.append(row, rows);
            isRowOpen = true;
            count++;
        } catch (DecodeException e) {
            rows.truncate(rows.size());
            deadLetters.add(new DeadLetter(
                    columns.text(row).getBytes(StandardCharsets.UTF_8),
                    file.file().location(),
                    -1,
                    position,
                    Long.MIN_VALUE,
                    String.valueOf(e.getMessage())));
        }
        position++;
    }

    private void endRow(long tag) {
        if (isRowOpen) {
            if (!request.metadataKeys().isEmpty()) { // tags are the only metadata
                ((LongColumnBuilder) rows.column(request.physicalColumnCount())).append(tag);
            }
            rows.endRow(Batch.INSERT);
            isRowOpen = false;
        }
    }

    /** Ends the batches that a replay prescribes up to the position, and then the current one if it has enough rows. */
    private void handOver(SplitOutput output, int enoughRows) throws InterruptedException {
        while (handedOver < position
                && (end == Long.MAX_VALUE ? rows.size() + deadLetters.size() >= enoughRows : end <= position)) {
            long to = Math.min(end, position);
            Batch batch = rows.isEmpty() ? null : rows.build();
            output.emit(new SourceBatch(
                    split, handedOver, to, batch, List.copyOf(deadLetters), Long.MIN_VALUE, Long.MIN_VALUE));
            deadLetters.clear();
            handedOver = to;
            end = output.endOfBatch(split, handedOver);
        }
    }
}
