package io.millrace.connect.file;

import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.RowFile;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.dataflow.DeadLetter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * The rows of a file that is no text. Nobody adds to such a file, so one that has been written to is another one: its note has
 * a checksum that no file has.
 */
final class RowRecords implements Records {
    private static final int NOTED_BYTES = 1;

    private final Path file;
    private final RowFile rows;
    private final FileColumns.Values metadata;

    /** Takes the rows that nobody decodes. */
    private final BatchBuilder passed;

    private long count;

    /** Whether the row at hand has not been decoded. */
    private boolean isAhead;

    private boolean ended;

    RowRecords(Path file, RowFile rows, FileSource.Settings settings) throws IOException {
        this.file = file;
        this.rows = rows;
        this.metadata = settings.metadata().of(file);
        this.passed = new BatchBuilder(settings.type());
    }

    @Override
    public boolean next() throws IOException {
        if (isAhead) {
            try {
                rows.append(passed);
            } catch (DecodeException e) {
                // It was a dead letter before.
            }
            passed.truncate(0);
        }
        ended = !rows.hasNext();
        isAhead = !ended;
        count += ended ? 0 : 1;
        return !ended;
    }

    @Override
    public long count() {
        return count;
    }

    @Override
    public long textEnd() {
        return count;
    }

    @Override
    public FileNote noted(FileNote before) {
        return before.read(NOTED_BYTES, 0, count, count, ended);
    }

    @Override
    public int size() {
        return rows.rowBytes();
    }

    @Override
    public void decode(BatchBuilder into) throws DecodeException {
        int before = into.size();
        isAhead = false;
        try {
            rows.append(into);
        } catch (DecodeException e) {
            into.truncate(before);
            throw e;
        }
        metadata.append(into);
        into.endRow(Batch.INSERT);
    }

    @Override
    public DeadLetter letter(String reason) {
        byte[] place = ("row " + count).getBytes(StandardCharsets.UTF_8);
        return new DeadLetter(place, file.toString(), -1, count, metadata.modifiedMillis(), reason);
    }

    @Override
    public void close() throws IOException {
        rows.close();
    }
}
