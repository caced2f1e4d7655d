package io.millrace.serve.browse;

import io.millrace.serve.log.TopicReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The next dead letters of all that are to be sent again, the oldest first.
 *
 * @param after where the next batch begins; null if this is the last
 * @param before where the last batch ends: letters that fail again come behind it, and are not sent in a circle
 */
public record LetterBatch(List<Letter> letters, @Nullable String after, String before) {
    private static final int MOST_LETTERS = 200;
    private static final long MOST_BYTES_READ = 16 << 20;

    public static LetterBatch read(TopicReader reader, TopicSearch.Range range, Predicate<Letter> isWanted) {
        Map<Integer, Long> ends = reader.ends();
        ends.replaceAll((partition, end) -> Math.min(end, range.before().getOrDefault(partition, end)));
        Map<Integer, Long> beginnings = reader.beginnings();
        Map<Integer, Long> reached = new TreeMap<>(ends);
        List<Letter> letters = new ArrayList<>();
        AtomicLong bytes = new AtomicLong();
        ends.forEach((partition, end) -> reader.scan(
                partition,
                Math.max(beginnings.get(partition), range.after().getOrDefault(partition, 0L)),
                end,
                record -> {
                    if (letters.size() == MOST_LETTERS
                            || bytes.getAndAdd(200L + record.serializedValueSize()) > MOST_BYTES_READ) {
                        reached.put(partition, record.offset());
                        return false;
                    }
                    Optional.of(new Letter(record)).filter(isWanted).ifPresent(letters::add);
                    return true;
                }));
        return new LetterBatch(letters, reached.equals(ends) ? null : Cursor.text(reached), Cursor.text(ends));
    }
}
