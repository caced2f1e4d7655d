package io.millrace.connect.file;

import io.millrace.connect.format.DecodeException;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.Limits;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SplitOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

/** Reads one file, record by record, into batches. */
final class FileReader implements AutoCloseable {
    private final Path file;
    private final String split;
    private final FileNotes notes;

    /** The file as it was when it was read last, if it was. */
    private final FileNote before;

    private final FileNote now;
    private final long limit;
    private final Records records;
    private final UnaryOperator<Batch> folderValues;
    private final BatchBuilder builder;
    private List<DeadLetter> deadLetters = new ArrayList<>();

    FileReader(Path file, String split, FileSource.Settings settings, FileNotes notes) throws IOException {
        this.file = file;
        this.split = split;
        this.notes = notes;
        this.now = FileNote.of(file);
        this.before = Objects.requireNonNullElse(notes.of(split), now);
        this.limit = settings.limit();
        this.folderValues = settings.folders().filler(file);
        this.builder = new BatchBuilder(settings.type());
        this.records = Records.of(file, settings);
    }

    /**
     * Reads from the record with that number to the end, or to the limit of rows.
     *
     * @param toEnd whether to go on behind what was read before a restart
     * @return the number of the next record
     */
    long read(long from, SplitOutput output, boolean toEnd) throws IOException, InterruptedException {
        long rows = skipTo(from);
        long position = from;
        while (true) {
            long end = output.endOfBatch(split, position);
            boolean isAgain = end < Long.MAX_VALUE;
            if (!isAgain && !toEnd) {
                return position;
            }
            if (isAgain && before.bytes() == 0 && !before.isUntouched(file)) {
                throw FileNotes.changed(file, "it was modified");
            }
            int bytes = 0;
            while (rows < limit && !isFull(end, bytes) && next(isAgain)) {
                rows += take();
                bytes += records.size();
            }
            notes.put(split, records.noted(now));
            long to = isAgain ? end : Math.max(position, records.count());
            if (to == position) {
                return position;
            }
            emit(position, to, output);
            position = to;
        }
    }

    /** Steps over the records before that number. Returns how many rows they gave, if these are limited. */
    private long skipTo(long from) throws IOException {
        long rows = 0;
        while (records.count() < from && next(true)) {
            if (limit < Long.MAX_VALUE) {
                rows += take();
                builder.truncate(0);
                deadLetters.clear();
            }
        }
        return rows;
    }

    /**
     * Steps to the next record.
     *
     * @param isAgain whether it was read before
     */
    private boolean next(boolean isAgain) throws IOException {
        boolean found = records.next();
        if (found && isAgain && records.count() == before.records() && records.textEnd() != before.textEnd()) {
            throw FileNotes.changed(file, "the last line was read before it was completely written");
        }
        return found;
    }

    private boolean isFull(long end, int bytes) {
        return end == Long.MAX_VALUE
                ? builder.size() >= Limits.BATCH_ROWS || bytes >= Limits.BATCH_BYTES
                : records.count() >= end;
    }

    /** Returns how many rows the record gives. */
    private int take() {
        int before = builder.size();
        try {
            records.decode(builder);
        } catch (DecodeException e) {
            deadLetters.add(records.letter(e.getMessage()));
        }
        return builder.size() - before;
    }

    private void emit(long from, long to, SplitOutput output) throws InterruptedException {
        output.emit(new SourceBatch(
                split,
                from,
                to,
                builder.isEmpty() ? null : folderValues.apply(builder.build()),
                deadLetters,
                Long.MIN_VALUE,
                Long.MIN_VALUE));
        deadLetters = new ArrayList<>();
    }

    @Override
    public void close() throws IOException {
        records.close();
    }
}
