package io.millrace.connect.commits;

/** A table as one sink writes it to the commit log. Two sinks of a pipeline may share a topic. */
public final class LoggedTable {
    private final ReservedTopic topic;
    private final TableLayout layout;

    /** Tables encode under their lock, so they do not share an encoder with the export. */
    private final RowEncoder forTopic;

    private final RowEncoder forTables;

    LoggedTable(ReservedTopic topic, TableLayout layout) {
        this.topic = topic;
        this.layout = layout;
        this.forTopic = layout.encoder();
        this.forTables = layout.encoder();
    }

    public String topicId() {
        return topic.idText();
    }

    /** By partition, the offset after the last row that was committed. Not to be written to. */
    public long[] endOffsets() {
        return topic.committedEnds();
    }

    /** The size of the largest record batch that the topic takes. */
    public int maxBatchBytes() {
        return topic.maxBatchBytes();
    }

    ReservedTopic topic() {
        return topic;
    }

    TableLayout layout() {
        return layout;
    }

    RowEncoder encoderForTopic() {
        return forTopic;
    }

    RowEncoder encoderForTables() {
        return forTables;
    }
}
