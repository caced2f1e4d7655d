package io.millrace.connect.iceberg;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a reader knows beyond its position: the ids of the snapshots that it has finished, and the changes that it could not follow. From
 * any thread.
 *
 * <p>Stored as the notes of the source: {@code 1 SEQUENCE ID}, then {@code OPERATION SNAPSHOT MILLIS} for each kind of change. An id
 * that is not known is {@code -}.
 */
final class ReadHistory {
    private static final String VERSION = "1";

    /** Notes are asked for at positions that the reader has passed, but by no more than its queue holds. */
    private static final int MAX_FINISHED = 10_000;

    private record Missed(long snapshot, long sinceMillis) {}

    private final TreeMap<Long, Long> finished = new TreeMap<>();
    private final Map<String, Missed> missed = new TreeMap<>();

    synchronized void finished(long sequence, long snapshot) {
        finished.put(sequence, snapshot);
        if (finished.size() > MAX_FINISHED) {
            finished.pollFirstEntry();
        }
    }

    synchronized @Nullable Long idOf(long sequence) {
        return finished.get(sequence);
    }

    synchronized void missed(String operation, long snapshot, long nowMillis) {
        missed.putIfAbsent(operation, new Missed(snapshot, nowMillis));
    }

    synchronized boolean hasMissedChanges() {
        return !missed.isEmpty();
    }

    /** @param accepted the operations that the user has chosen to skip */
    synchronized void requireAccepted(String table, Set<String> accepted) {
        missed.forEach((operation, first) -> {
            if (!accepted.contains(operation)) {
                throw refusal(table, operation, first.snapshot());
            }
        });
    }

    static MillraceException refusal(String table, String operation, long snapshot) {
        return new MillraceException(
                ErrorCode.DATA,
                "rows of the Iceberg table " + table + " were deleted or replaced (snapshot " + snapshot
                        + "), and a streaming read follows only appends",
                "Reset the pipeline to read the table as it is now, or accept the difference with '"
                        + ScanOptions.skipOption(operation).key() + "' = 'true'.",
                null);
    }

    /** @param sequence of the last snapshot that is finished at the stored position */
    synchronized String notes(long sequence) {
        Long id = finished.get(sequence);
        StringBuilder notes = new StringBuilder(VERSION + " " + sequence + " " + (id == null ? "-" : id));
        missed.forEach((operation, first) ->
                notes.append(" " + operation + " " + first.snapshot() + " " + first.sinceMillis()));
        return notes.toString();
    }

    /** Earlier releases have stored no notes. */
    synchronized void recall(String notes) {
        if (notes.isEmpty()) {
            return;
        }
        String[] words = notes.split(" ", -1);
        if (!words[0].equals(VERSION)) {
            throw new IllegalArgumentException("the notes of an Iceberg table have the unknown version " + words[0]);
        }
        if (!words[2].equals("-")) {
            finished.put(Long.parseLong(words[1]), Long.parseLong(words[2]));
        }
        for (int i = 3; i < words.length; i += 3) {
            missed.put(words[i], new Missed(Long.parseLong(words[i + 1]), Long.parseLong(words[i + 2])));
        }
    }
}
