package io.millrace.planner.text;

import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Something in a script that runs, but probably not as its author expects.
 *
 * @param message what is surprising, without a full stop
 * @param hint what to do about it, in whole sentences
 * @param table the one whose rows it concerns; null if that is not known
 */
public record SqlWarning(
        @JsonFormat(with = JsonFormat.Feature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE)
        Kind kind,

        SqlPosition position,
        String message,
        String hint,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String table) {
    public SqlWarning(Kind kind, SqlPosition position, String message, String hint) {
        this(kind, position, message, hint, null);
    }

    /** What a warning is about. */
    public enum Kind {
        /** A condition on {@code PROCTIME()}, which looks like a temporal filter. */
        ARRIVAL_TIME,
        /** {@code AVG} or a variance over integers, which truncates. */
        INTEGER_AVERAGE,
        /** {@code DECIMAL} alone, which has no fraction. */
        DECIMAL_WITHOUT_SCALE,
        /** {@code YYYY} or {@code DD} where the year or the day of the month is meant. */
        DATE_PATTERN,
        /** A column of a served table that readers do not see, because its name starts with {@code $}. */
        HIDDEN_COLUMN,
        /** A changelog whose repeated events count twice although it has a key. */
        REPEATED_EVENTS,
        /** A clause that has no effect where it stands. */
        IGNORED_CLAUSE,
        /** Any other kind that a stored plan names. */
        @JsonEnumDefaultValue
        OTHER,
        /** State that grows with the input and has no time to live. */
        UNBOUNDED_STATE;

        /** Whether it is about the rows that a query gives, and so is printed whenever a pipeline starts. */
        public boolean concernsResults() {
            return this != UNBOUNDED_STATE;
        }
    }

    /** The warnings that are printed when a pipeline starts. */
    public static List<SqlWarning> aboutResults(List<SqlWarning> warnings) {
        return warnings.stream()
                .filter(warning -> warning.kind().concernsResults())
                .toList();
    }

    /** One line: {@code file:line:column: warning: message. Hint.} */
    public String render() {
        return position + ": warning: " + message + ". " + hint;
    }
}
