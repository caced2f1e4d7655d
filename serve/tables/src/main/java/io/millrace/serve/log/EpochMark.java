package io.millrace.serve.log;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The header by which a row says which transaction it is of, as {@code EpochHeaders} of the Kafka connector writes it.
 *
 * @param shares what the transaction has for each served topic of its writer; like the time, only the last row of a topic says it
 */
record EpochMark(String writer, long epoch, long timeMillis, List<Share> shares) {
    static final String HEADER = "millrace.epoch";

    /** @param before the last epoch of the writer that had rows for the topic; -1 if none had */
    record Share(String topic, long before, long rows) {}

    /** Null for a header that Millrace has not written. */
    static @Nullable EpochMark of(byte @Nullable [] header) {
        if (header == null) {
            return null;
        }
        try {
            String[] words = new String(header, StandardCharsets.US_ASCII).split(" ");
            List<Share> shares = new ArrayList<>();
            for (int i = 3; i < words.length; i++) {
                String[] parts = words[i].split(":");
                shares.add(new Share(parts[0], Long.parseLong(parts[1]), Long.parseLong(parts[2])));
            }
            return new EpochMark(
                    words[0], Long.parseLong(words[1]), shares.isEmpty() ? 0 : Long.parseLong(words[2]), shares);
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            return null;
        }
    }
}
