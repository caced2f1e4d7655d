package io.millrace.connect.file;

import io.millrace.connect.RefusedRows;
import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.Encoder;
import io.millrace.data.Batch;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Encodes rows as lines, those of each partition together. A row that makes no line or no usable directory is refused. */
final class PartitionedWriter implements SinkWriter {
    /** Of a directory's name, on all common file systems. */
    private static final int MAX_NAME_BYTES = 255;

    /** Of the path of a partition in a bucket: the 1,024 of a key in S3, less the name of a file. */
    private static final int MAX_PREFIX_BYTES = 900;

    private final FileSink.Settings settings;
    private final Partitioning partitioning;
    private final Encoder encoder;

    /** Lines of this epoch by directory; the arrays of those that had rows in the last one are used again. */
    private final Map<String, ByteSink> lines = new LinkedHashMap<>();

    private List<DeadLetter> refused = new ArrayList<>();
    private long rows;

    /** What a writer has of an epoch: lines by the directory of their partition. */
    record Lines(Map<String, byte[]> byDirectory, List<DeadLetter> refused, long rows) implements StagedOutput {}

    /** What all writers have of an epoch. */
    static SortedMap<String, List<byte[]>> byDirectory(List<StagedOutput> staged) {
        SortedMap<String, List<byte[]>> lines = new TreeMap<>();
        for (StagedOutput output : staged) {
            ((Lines) output)
                    .byDirectory()
                    .forEach((directory, bytes) -> lines.computeIfAbsent(directory, key -> new ArrayList<>())
                            .add(bytes));
        }
        return lines;
    }

    static List<DeadLetter> refused(List<StagedOutput> staged) {
        return staged.stream()
                .flatMap(output -> ((Lines) output).refused().stream())
                .toList();
    }

    PartitionedWriter(FileSink.Settings settings) {
        this.settings = settings;
        this.partitioning = settings.partitioning();
        this.encoder = settings.encoders().get();
    }

    @Override
    public void write(Batch batch) {
        boolean[] changes = partitioning.changes(batch);
        ByteSink into = null;
        for (int row = 0; row < batch.size(); row++) {
            try {
                if (into == null || changes[row]) {
                    into = lines.computeIfAbsent(partitioning.directory(batch, row), this::newLines);
                }
                encode(batch, row, into);
            } catch (MillraceException e) {
                refused.add(RefusedRows.letter(
                        batch, row, settings.type(), settings.directory().toString(), e));
                into = null;
            }
        }
        rows += batch.size();
    }

    private void encode(Batch batch, int row, ByteSink into) {
        int start = into.size();
        try {
            encoder.encode(batch, row, into);
        } catch (MillraceException e) {
            into.truncate(start);
            throw e;
        }
        into.put((byte) '\n');
    }

    private ByteSink newLines(String directory) {
        if (!directory.isEmpty() && isTooLong(directory)) {
            throw new MillraceException(
                    ErrorCode.DATA, "the name of the row's partition is too long: " + bytes(directory) + " bytes");
        }
        if (settings.commits() != null) {
            settings.commits().check(directory);
        }
        return new ByteSink();
    }

    private boolean isTooLong(String directory) {
        return FileLocation.isHere(settings.directory())
                ? Arrays.stream(directory.split("/")).anyMatch(name -> bytes(name) > MAX_NAME_BYTES)
                : bytes(settings.directory() + directory) > MAX_PREFIX_BYTES;
    }

    private static int bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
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
        Lines staged = new Lines(byDirectory, refused, rows);
        refused = new ArrayList<>();
        rows = 0;
        return staged;
    }
}
