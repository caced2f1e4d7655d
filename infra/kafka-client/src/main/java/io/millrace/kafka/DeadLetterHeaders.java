package io.millrace.kafka;

/** The names of the headers of a record in {@link InternalTopics#DEAD_LETTERS}. Each value is text in UTF-8. */
public final class DeadLetterHeaders {
    /** Where the original came from, such as a topic or a file. */
    public static final String TOPIC = "topic";

    /** The original's partition; absent if it has none. */
    public static final String PARTITION = "partition";

    /** The original's offset; absent if it has none. */
    public static final String OFFSET = "offset";

    /** When the original was written, in milliseconds since 1970; absent if that is not known. */
    public static final String TIMESTAMP = "timestamp";

    /** Why the original could not be decoded or delivered. */
    public static final String REASON = "reason";

    /** The name of the pipeline that gave up on it. */
    public static final String PIPELINE = "pipeline";

    /** Present if the pipeline remembers that this event has failed, and so takes it again when it is {@link #RESENT}. */
    public static final String REMEMBERED = "remembered";

    /** On an event that was sent again to its partition, and not on its dead letter: the offset of the original. */
    public static final String RESENT = "millrace.resent";

    private DeadLetterHeaders() {}
}
