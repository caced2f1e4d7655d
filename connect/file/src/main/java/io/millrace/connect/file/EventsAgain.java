package io.millrace.connect.file;

import io.millrace.connect.format.DecodeException;
import io.millrace.data.BatchBuilder;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.SourceBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Finds the records that rows were made of, by reading their file once more. Batches are asked for in their order, so a file
 * stays open where the last one ended: it is read again once, not once a batch.
 */
final class EventsAgain implements AutoCloseable {
    /** As many as are read at the same time. */
    private static final int MAX_OPEN = 4;

    private final FileSource.Settings settings;
    private final LinkedHashMap<String, Records> open = new LinkedHashMap<>(MAX_OPEN * 2, 0.75f, true);
    private boolean closed;

    EventsAgain(FileSource.Settings settings) {
        this.settings = settings;
    }

    /** Dead letters with the records that rows of a batch were made of, by row. */
    synchronized Map<Integer, DeadLetter> of(SourceBatch batch, SortedMap<Integer, String> reasons) throws IOException {
        if (closed || reasons.isEmpty()) {
            return Map.of();
        }
        Records records = before(batch);
        while (records.count() < batch.from() && records.next()) {
            // only the number of the record counts
        }
        Map<Integer, DeadLetter> letters = new TreeMap<>();
        BatchBuilder rows = new BatchBuilder(settings.type());
        while (rows.size() <= reasons.lastKey() && records.count() < batch.to() && records.next()) {
            int first = rows.size();
            try {
                records.decode(rows);
            } catch (DecodeException e) {
                continue; // it was a dead letter before, and gave no row
            }
            reasons.subMap(first, rows.size()).forEach((row, reason) -> letters.put(row, records.letter(reason)));
        }
        return letters;
    }

    /** The records of the file of a batch, opened again if they are behind its beginning. */
    private Records before(SourceBatch batch) throws IOException {
        String split = batch.split();
        Records records = open.get(split);
        if (records != null && records.count() <= batch.from()) {
            return records;
        }
        Records again = Records.of(FileSplit.parse(split).file(), settings);
        Records behind = open.put(split, again);
        if (behind != null) {
            behind.close();
        } else if (open.size() > MAX_OPEN) {
            String eldest = open.keySet().iterator().next();
            open.remove(eldest).close();
        }
        return again;
    }

    @Override
    public synchronized void close() {
        closed = true;
        try {
            for (Records records : open.values()) {
                records.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        open.clear();
    }
}
