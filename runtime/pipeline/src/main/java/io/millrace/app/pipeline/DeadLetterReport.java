package io.millrace.app.pipeline;

import io.millrace.connect.kafka.DeadLetterTopic;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.DeadLetters;
import io.millrace.kafka.InternalTopics;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a run had to leave out, for whoever waits for its end: how many events for which reason, and where the first of each
 * kind is. The letters go on to where they are kept, if they are kept.
 *
 * <p>Thread-safe.
 */
public final class DeadLetterReport implements DeadLetters {
    private static final int SHOWN_KINDS = 8;
    private static final int MAX_REASON_LENGTH = 300;

    private final @Nullable DeadLetters keeper;
    private final Map<String, Kind> unread = new LinkedHashMap<>();
    private final Map<String, Kind> uncomputed = new LinkedHashMap<>();
    private final Map<String, Kind> refused = new LinkedHashMap<>();

    private boolean lacksRowOfTable;

    /** Letters whose reasons begin alike. */
    private record Kind(DeadLetter first, long count) {}

    /** @param keeper where letters are kept; null: they are only counted */
    public DeadLetterReport(@Nullable DeadLetters keeper) {
        this.keeper = keeper;
    }

    @Override
    public void accept(List<DeadLetter> letters) throws Exception {
        if (keeper != null) {
            keeper.accept(letters);
        }
        synchronized (this) {
            for (DeadLetter letter : letters) {
                Map<String, Kind> kinds = letter.isUncomputed() ? uncomputed : isRefused(letter) ? refused : unread;
                lacksRowOfTable |= letter.isUncomputed()
                        ? isFile(letter) || letter.origin().startsWith(InternalTopics.SERVED_PREFIX)
                        : isFile(letter) && !isRefused(letter);
                kinds.merge(
                        letter.kind(),
                        new Kind(letter, 1),
                        (known, added) -> new Kind(known.first(), known.count() + 1));
            }
        }
    }

    /** A row that its destination refused has no offset; an event that could not be read has one. */
    private static boolean isRefused(DeadLetter letter) {
        return letter.offset() < 0;
    }

    /**
     * Says what was left out, when a run has ended.
     *
     * @param rowsRead the rows that were read
     * @throws MillraceException where there were events and none of them could be read
     */
    public synchronized void tell(long rowsRead, Terminal terminal) {
        String text = text(rowsRead);
        if (text.isEmpty()) {
            return;
        }
        if (rowsRead == 0 && !unread.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    text,
                    "Compare the columns and the format of the table with the data at that position.",
                    null);
        }
        terminal.say(text);
        if (keeper != null) {
            terminal.say("They are kept in the Kafka topic " + DeadLetterTopic.DEFAULT_TOPIC + ".");
        }
    }

    /** Fails if a line of a file or a row of a table was left out. Unlike an event of a topic, these can be corrected. */
    public synchronized void requireWholeTables(long rowsRead) {
        if (lacksRowOfTable) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    text(rowsRead),
                    unread.isEmpty()
                            ? "Exclude such rows with WHERE or CASE."
                            : "Correct the file or the types of the table. The format's option ignore-parse-errors skips what is malformed.",
                    null);
        }
    }

    private static long count(Map<String, Kind> kinds) {
        return kinds.values().stream().mapToLong(Kind::count).sum();
    }

    /**
     * What was left out, such as {@code 2 of 20,000 lines could not be read; sales.csv line 1: 'amount' is no DECIMAL}, a line
     * for each reason if there are several; empty if nothing was.
     *
     * @param rowsRead the rows that were read
     */
    synchronized String text(long rowsRead) {
        List<String> sentences = new ArrayList<>();
        if (!unread.isEmpty()) {
            boolean isFiles = unread.values().stream().allMatch(kind -> isFile(kind.first()));
            String what = isFiles ? "line" : "event";
            long count = count(unread);
            long total = rowsRead + count;
            String subject = rowsRead == 0
                    ? (total == 1 ? "The only " + what : String.format(Locale.ROOT, "None of the %,d %ss", total, what))
                    : String.format(Locale.ROOT, "%,d of %,d %ss", count, total, what);
            sentences.add(
                    sentence(subject + (rowsRead == 0 && total > 1 ? " could" : " could not") + " be read", unread));
        }
        if (!uncomputed.isEmpty()) {
            long count = count(uncomputed);
            sentences.add(sentence(
                    String.format(Locale.ROOT, "%,d %s left out", count, count == 1 ? "row was" : "rows were"),
                    uncomputed));
        }
        if (!refused.isEmpty()) {
            long count = count(refused);
            sentences.add(sentence(
                    String.format(Locale.ROOT, "%,d %s refused", count, count == 1 ? "row was" : "rows were"),
                    refused));
        }
        return String.join("\n", sentences);
    }

    private static String sentence(String head, Map<String, Kind> kinds) {
        if (kinds.size() == 1) {
            DeadLetter only = kinds.values().iterator().next().first();
            return head + "; " + place(only) + ": " + shortened(only.reason());
        }
        StringBuilder text = new StringBuilder(head).append(':');
        kinds.values().stream()
                .sorted((one, other) -> Long.compare(other.count(), one.count()))
                .limit(SHOWN_KINDS)
                .forEach(kind -> text.append(String.format(
                        Locale.ROOT,
                        "%n  %,d, %s %s: %s",
                        kind.count(),
                        kind.count() == 1 ? "at" : "first at",
                        place(kind.first()),
                        shortened(kind.first().reason()))));
        if (kinds.size() > SHOWN_KINDS) {
            text.append(String.format(Locale.ROOT, "%n  and %,d other reasons", kinds.size() - SHOWN_KINDS));
        }
        return text.toString();
    }

    private static boolean isFile(DeadLetter letter) {
        return letter.partition() < 0;
    }

    private static String place(DeadLetter letter) {
        if (letter.offset() < 0) {
            return letter.origin();
        } else if (isFile(letter)) {
            return Path.of(letter.origin()).getFileName() + " line " + letter.offset();
        }
        return letter.origin() + " partition " + letter.partition() + " offset " + letter.offset();
    }

    private static String shortened(String reason) {
        return reason.length() <= MAX_REASON_LENGTH ? reason : reason.substring(0, MAX_REASON_LENGTH) + "...";
    }

    @Override
    public void close() {
        if (keeper != null) {
            keeper.close();
        }
    }
}
