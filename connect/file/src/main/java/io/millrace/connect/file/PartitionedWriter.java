package io.millrace.connect.file;

import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.Encoder;
import io.millrace.data.Batch;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Encodes rows as lines, those of each partition together. */
final class PartitionedWriter implements SinkWriter {
    private final Partitioning partitioning;
    private final Encoder encoder;

    /** Lines of this epoch by directory; the arrays of those that had rows in the last one are used again. */
    private final Map<String, ByteSink> lines = new LinkedHashMap<>();

    private long rows;

    /** What a writer has of an epoch: lines by the directory of their partition. */
    record Lines(Map<String, byte[]> byDirectory, long rows) implements StagedOutput {}

    /** What all writers have of an epoch. */
    static SortedMap<String, List<byte[]>> byDirectory(List<StagedOutput> staged) {
        SortedMap<String, List<byte[]>> lines = new TreeMap<>();
        for (StagedOutput output : staged) {
            ((Lines) output).byDirectory().forEach((directory, bytes) -> lines.computeIfAbsent(
                            directory, key -> new ArrayList<>())
                    .add(bytes));
        }
        return lines;
    }

    PartitionedWriter(Partitioning partitioning, Encoder encoder) {
        this.partitioning = partitioning;
        this.encoder = encoder;
    }

    @Override
    public void write(Batch batch) {
        boolean[] changes = partitioning.changes(batch);
        ByteSink into = linesOf(batch, 0);
        for (int row = 0; row < batch.size(); row++) {
            if (changes[row]) {
                into = linesOf(batch, row);
            }
            encoder.encode(batch, row, into);
            into.put((byte) '\n');
        }
        rows += batch.size();
    }

    private ByteSink linesOf(Batch batch, int row) {
        return lines.computeIfAbsent(partitioning.directory(batch, row), directory -> new ByteSink());
    }

    @Override
    public @Nullable StagedOutput stage() {
        if (rows == 0) {
            return null;
        }
        lines.values().removeIf(unused -> unused.size() == 0);
        Map<String, byte[]> byDirectory = new LinkedHashMap<>();
        lines.forEach((directory, written) -> {
            byDirectory.put(directory, written.toByteArray());
            written.clear();
        });
        Lines staged = new Lines(byDirectory, rows);
        rows = 0;
        return staged;
    }
}
