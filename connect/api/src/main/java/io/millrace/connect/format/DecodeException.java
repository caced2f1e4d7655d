package io.millrace.connect.format;

import org.jspecify.annotations.Nullable;

/**
 * An event that is not what its format promises. The message says what is wrong, in a part that is the same for all events of
 * which the same is wrong, and behind a colon what this one has. Without a stack trace: a flood of bad events must not cost
 * more than a flood of good ones.
 */
public final class DecodeException extends Exception {
    private final @Nullable String field;
    private final String reason;
    private final boolean isTruncation;

    public DecodeException(String reason) {
        this(null, reason, false);
    }

    private DecodeException(@Nullable String field, String reason, boolean isTruncation) {
        super(null, null, false, false);
        this.isTruncation = isTruncation;
        this.field = field;
        this.reason = reason;
    }

    /** A value that its column does not take; for the field, see {@link #within}. */
    public static DecodeException ofValue(String reason) {
        return new DecodeException("", reason, false);
    }

    /** An event that deletes all rows of its table without naming them. It is an error unless the reader has these rows. */
    public static DecodeException ofTruncation() {
        return new DecodeException(
                null,
                "the table was truncated, but its rows stay: that needs a PRIMARY KEY, a topic with one partition, and"
                        + " 'millrace.changelog.normalize'; otherwise use DELETE in the database",
                true);
    }

    public boolean isTruncation() {
        return isTruncation;
    }

    /** The same, if it is about a value, with the name of a field that the value stands in. */
    public DecodeException within(String name) {
        return field == null ? this : new DecodeException(field.isEmpty() ? name : name + "." + field, reason, false);
    }

    @Override
    public String getMessage() {
        return field == null || field.isEmpty() ? reason : "'" + field + "' " + reason;
    }
}
