package io.millrace.engine.recovery;

/** Where the events of a source are now, after they were copied to another log in their order. */
public interface SourceMove {
    /** The name of the source's table in the version that has read the old log. */
    String table();

    /** Whether a split belongs to the old log. */
    boolean hasSplit(String split);

    /** The split of the new log that has the events of an old one. */
    String split(String split);

    /** The position in the new split before which are the events that were before this position. */
    long position(String split, long position);

    /** See {@link io.millrace.dataflow.Source#notes}. */
    String notes(String notes);
}
