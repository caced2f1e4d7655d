package io.millrace.dataflow;

/**
 * Where a keyed sink says that its destination may have lost rows. The engine then writes all rows again, from its journal. What it is told
 * is on the disk when a call returns. From any thread.
 */
public interface DestinationWatch {
    /**
     * Rows count as lost if this part had another identity before, also in an earlier run.
     *
     * @param part a server or an index, for people
     */
    void identify(String part, String identity);

    /** @param reason a clause for the log */
    void lost(String reason);

    /** The same for a loss that may be intended. The user decides whether the rows are written again. */
    void lostPerhapsOnPurpose(String reason);

    /** Whether the journal has a row that the destination must have by now. Only within {@link Sink#watch}; it can read the whole journal. */
    boolean expectsRows();
}
