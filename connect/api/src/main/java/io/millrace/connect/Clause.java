package io.millrace.connect;

/** A clause of the contracts for sources and sinks. The manual's page of connectors states each in full. */
public enum Clause {
    /** A backfill gives the tables that a live run would. */
    BACKFILL("backfill", true, false),
    /** Input that has expired or was replaced is noticed. */
    GAPS("gaps", true, false),
    /** Files and messages are read whole, with the schema that they were written with. */
    WHOLE_INPUT("whole input", true, false),
    /** The lag includes all events that wait. */
    LAG("lag", true, false),
    /** The destination ends with one row for each key, the newest. */
    ONE_ROW_PER_KEY("one row per key", false, true),
    /** A destination that has lost its rows is noticed. */
    LOST_ROWS("lost rows", false, true),
    /** {@code millrace verify} reads the rows back. */
    READ_BACK("read-back", false, true),
    /** A bad value is a dead letter, requests have deadlines, and memory does not grow with the number of shards. */
    FAULTS("faults", false, false);

    private final String title;
    private final boolean needsSource;
    private final boolean needsKeyedSink;

    Clause(String title, boolean needsSource, boolean needsKeyedSink) {
        this.title = title;
        this.needsSource = needsSource;
        this.needsKeyedSink = needsKeyedSink;
    }

    public String title() {
        return title;
    }

    /** Whether it says anything about a table that is used so. */
    public boolean concerns(boolean isSource, boolean isKeyedSink) {
        return (isSource || !needsSource) && (isKeyedSink || !needsKeyedSink);
    }
}
