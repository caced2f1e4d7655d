package io.millrace.serve.table;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Whether readers of a table see its newest rows.
 *
 * @param sinceMillis since when it is so
 * @param pipeline what fills the table anew; null unless {@link Word#CATCHING_UP}
 * @param problem why it holds no rows; null unless {@link Word#TOO_LARGE}
 */
public record TableState(
        Word word,
        long sinceMillis,
        @Nullable String pipeline,
        @Nullable String problem) {

    /** The state in a word. */
    public enum Word {
        /** It is read from its topic, for the first time since this process started. */
        LOADING,
        CURRENT,
        /** Its pipeline has started again and works through old events: the rows are those from before the start. */
        CATCHING_UP,
        /** It outgrew the memory that tables have, and was let go. */
        TOO_LARGE;

        @com.fasterxml.jackson.annotation.JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}
