package io.millrace.connect.host;

import io.millrace.data.BatchBuilder;
import io.millrace.data.Limits;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.SplitOutput;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.flink.api.common.eventtime.Watermark;
import org.apache.flink.api.connector.source.ReaderOutput;
import org.apache.flink.api.connector.source.SourceOutput;
import org.apache.flink.table.data.RowData;
import org.jspecify.annotations.Nullable;

/**
 * Collects the rows of a reader by split and hands them on in batches. Watermarks are the engine's to make, so those of the source are left.
 * Used by the reader's thread.
 */
final class SplitRows implements ReaderOutput<RowData> {
    /** Of readers that do not say which split a row is of. */
    private static final String ALL = "all";

    private final SplitOutput output;
    private final ColumnPicker columns;
    private final SourceRequest request;
    private final Map<String, Long> from;
    private final Map<String, Long> wanted;
    private final Map<String, Split> splits = new HashMap<>();
    private final Split main;
    private @Nullable InterruptedException interruption;

    /**
     * @param from rows that had come from each split in the state at which the source goes on
     * @param wanted the first rows that are wanted: those before are left out
     */
    SplitRows(
            SplitOutput output,
            ColumnPicker columns,
            SourceRequest request,
            Map<String, Long> from,
            Map<String, Long> wanted) {
        this.output = output;
        this.columns = columns;
        this.request = request;
        this.from = from;
        this.wanted = wanted;
        this.main = new Split(ALL);
    }

    /**
     * Opens the splits of which something has come before, and ends those of them that were read to their end.
     *
     * @param left ids of the splits that the source still has
     */
    void openKnown(Collection<String> left) throws InterruptedException {
        Map<String, Long> begins = new TreeMap<>(from);
        begins.putAll(wanted);
        output.open(begins);
        Set<String> goOn = new HashSet<>(Set.of(main.name));
        left.forEach(id -> goOn.add(nameOf(id)));
        for (String known : from.keySet()) {
            if (!goOn.contains(known)) {
                output.finish(known);
            }
        }
        open(left);
    }

    /** The source has these splits from now on: none of them can be missing when the first row decides on the watermark. */
    void open(Collection<String> ids) {
        List<String> names = new ArrayList<>();
        for (String id : ids) {
            Split split = splits.computeIfAbsent(id, Split::new);
            if (!split.isOpen) {
                names.add(split.name);
                split.isOpen = true;
            }
        }
        if (!names.isEmpty()) {
            try {
                output.open(names);
            } catch (InterruptedException e) {
                interruption = e;
            }
        }
    }

    private String nameOf(String id) {
        return request.table().name() + "-" + id;
    }

    /** Rows of one split. */
    private final class Split implements SourceOutput<RowData> {
        private final String name;
        private final BatchBuilder rows = new BatchBuilder(request.producedType());
        private final long firstWanted;
        private long position;
        private boolean isOpen;
        private long endOfBatch;

        Split(String id) {
            name = nameOf(id);
            position = from.getOrDefault(name, 0L);
            firstWanted = Math.max(position, wanted.getOrDefault(name, 0L));
            isOpen = from.containsKey(name) || wanted.containsKey(name);
        }

        @Override
        public void collect(RowData row) {
            if (position >= firstWanted && position < request.limit()) {
                if (rows.isEmpty()) {
                    begin();
                }
                columns.append(row, rows);
            }
            position++;
            if (!rows.isEmpty() && (position == endOfBatch || isFull())) {
                emit();
            }
        }

        private void begin() {
            try {
                if (!isOpen) {
                    output.open(List.of(name));
                    isOpen = true;
                }
            } catch (InterruptedException e) {
                interruption = e;
            }
            endOfBatch = output.endOfBatch(name, position);
        }

        private boolean isFull() {
            return endOfBatch == Long.MAX_VALUE && rows.size() >= Limits.BATCH_ROWS;
        }

        /** What is there, unless it has to wait for more: then the batch was cut there before a crash. */
        void emitNow() {
            if (!rows.isEmpty() && endOfBatch == Long.MAX_VALUE) {
                emit();
            }
        }

        private void emit() {
            long size = rows.size();
            try {
                output.emit(SourceBatch.of(name, position - size, position, rows.build()));
            } catch (InterruptedException e) {
                interruption = e; // cannot leave through the source, which might swallow it
            }
        }

        void finish() throws InterruptedException {
            if (!rows.isEmpty()) {
                emit();
            }
            if (isOpen) {
                output.finish(name);
                isOpen = false;
            }
        }

        @Override
        public void collect(RowData row, long timestamp) {
            collect(row);
        }

        @Override
        public void emitWatermark(Watermark watermark) {}

        @Override
        public void markIdle() {}

        @Override
        public void markActive() {}
    }

    /** Ends reading if the engine has, in the meantime, asked for it. */
    void throwFailure() throws InterruptedException {
        InterruptedException asked = interruption;
        if (asked != null) {
            throw asked;
        }
    }

    void emitAll() throws InterruptedException {
        main.emitNow();
        splits.values().forEach(Split::emitNow);
        throwFailure();
    }

    /** Rows that have come from each split so far. */
    Map<String, Long> positions() {
        Map<String, Long> positions = new TreeMap<>(from);
        splits.values().stream()
                .filter(split -> split.position > 0)
                .forEach(split -> positions.put(split.name, split.position));
        if (main.position > 0) {
            positions.put(main.name, main.position);
        }
        return positions;
    }

    void finish() throws InterruptedException {
        main.finish();
        for (Split split : splits.values()) {
            split.finish();
        }
        throwFailure();
    }

    @Override
    public void collect(RowData row) {
        main.collect(row);
    }

    @Override
    public void collect(RowData row, long timestamp) {
        main.collect(row);
    }

    @Override
    public void emitWatermark(Watermark watermark) {}

    @Override
    public void markIdle() {}

    @Override
    public void markActive() {}

    @Override
    public SourceOutput<RowData> createOutputForSplit(String splitId) {
        return splits.computeIfAbsent(splitId, Split::new);
    }

    /** The split has ended. */
    @Override
    public void releaseOutputForSplit(String splitId) {
        Split split = splits.get(splitId);
        if (split != null) {
            try {
                split.finish();
            } catch (InterruptedException e) {
                interruption = e;
            }
        }
    }
}
