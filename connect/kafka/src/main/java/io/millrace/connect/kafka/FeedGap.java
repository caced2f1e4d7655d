package io.millrace.connect.kafka;

import io.millrace.connect.feed.FeedReader;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.TableDefinition;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;

/** The last time that a feed's source had lost unread events. It is stored beside the feed's position, as the time, a space and the reason. */
record FeedGap(Instant noticed, String reason) {
    static String key(String topic) {
        return topic + " gap";
    }

    static FeedGap parse(String text) {
        String[] parts = text.split(" ", 2);
        return new FeedGap(Instant.parse(parts[0]), parts[1]);
    }

    String text() {
        return noticed + " " + reason;
    }

    void stop(FeedReader reader) {
        MillraceException refusal = refusal(reader.table());
        if (refusal != null) {
            reader.refuse(refusal);
        }
    }

    /** Null if the table accepts it. */
    @Nullable
    MillraceException refusal(TableDefinition table) {
        String option = FedOptions.ACCEPTED_GAP.key();
        return isAccepted(table.options().get(option))
                ? null
                : new MillraceException(
                        ErrorCode.DATA,
                        "Table " + table.name() + " may lack events: " + reason,
                        "Send them again if you can, and have the source keep events longer. Then add '" + option
                                + "' = '" + noticed + "' to the table.",
                        null);
    }

    /** A table can have several feeds, so a time also accepts earlier gaps. */
    private boolean isAccepted(@Nullable String time) {
        try {
            return time != null && !noticed.isAfter(Instant.parse(time));
        } catch (DateTimeParseException e) {
            return false;
        }
    }
}
