package io.millrace.dataflow;

/** Writes a served table that may be defined by a query. Such a table keeps all its rows, unless it has a retention. */
public interface MaintainedSink extends Sink {
    /** Creates the storage for such a table if there is none. Called before {@link #open}. */
    void create() throws Exception;

    /** The same in place of any that there is, which its readers notice. */
    void recreate() throws Exception;

    /** Whether nothing was ever written to the table. */
    boolean isEmpty() throws Exception;
}
