package io.millrace.engine.recovery;

/** The first byte of each part of a snapshot. {@code StateParts} describes the parts of the dataflow, and {@link SavedState} the others. */
public final class PartKinds {
    public static final byte DATAFLOW = 1;
    public static final byte EXCHANGE = 2;
    public static final byte INSTANCE = 3;
    /** The same with its {@linkplain io.millrace.spill.ColdStore#snapshot cold store} before the state of its operator. */
    public static final byte SPILLED_INSTANCE = 4;

    /** An {@link #INSTANCE} that leaves rows out because of errors. Its header is followed by a length (int) and {@code LeftOutRows}. */
    public static final byte COUNTING_INSTANCE = 5;
    /** The same for a {@link #SPILLED_INSTANCE}. */
    public static final byte COUNTING_SPILLED_INSTANCE = 6;

    /** The first part. */
    static final byte SOURCES = 101;
    /** The last part. */
    static final byte END = 102;
    /** In place of {@link #SOURCES}: the positions of each source are followed by the last events of its splits. */
    static final byte SOURCES_WITH_LAST_EVENTS = 103;

    private PartKinds() {}

    public static byte ofInstance(boolean isSpilled, boolean isCounting) {
        if (isCounting) {
            return isSpilled ? COUNTING_SPILLED_INSTANCE : COUNTING_INSTANCE;
        }
        return isSpilled ? SPILLED_INSTANCE : INSTANCE;
    }

    public static boolean isSpilled(byte kind) {
        return kind == SPILLED_INSTANCE || kind == COUNTING_SPILLED_INSTANCE;
    }

    public static boolean isCounting(byte kind) {
        return kind == COUNTING_INSTANCE || kind == COUNTING_SPILLED_INSTANCE;
    }
}
