package io.millrace.dataflow;

import io.millrace.data.Batch;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Where rows come from. A source is a set of <em>splits</em> (partitions of a topic, files), each a sequence of events
 * with ascending positions that can be read again from any of them.
 *
 * <p>The engine asks for readers once and gives each a thread, unless it is a {@link PolledReader}; readers run ahead of the epochs and are
 * held back by the bound of the queue behind {@link SplitOutput}. Which rows belong to which epoch is decided afterwards,
 * by the coordinator, and recorded as ranges of positions.
 *
 * <p>Rows have exactly the physical columns that the source was made for. A column that the plan does not read may be left
 * out of decoding, but not out of the batch: it is then a column of nulls.
 */
public interface Source extends AutoCloseable {
    /**
     * Readers that share the splits among them.
     *
     * @param positions where to start, by split, as recorded by the last committed epoch; a split that is not named starts
     *     where the table's options say
     */
    List<SourceReader> createReaders(Map<String, Long> positions) throws Exception;

    /** Whether it is a keyed table with a {@link TableLog}, which always has all its current rows. Asking touches nothing outside. */
    default boolean isShareable() {
        return false;
    }

    /** Has a {@linkplain #isShareable shareable} source leave its events to a shared table. Called before its readers are created. */
    default void share(TableLog.Reading reading) {
        throw new IllegalStateException("this source is not shareable");
    }

    /** Whether several processes can each read some of its splits; see {@link #restrictTo}. */
    default boolean isDivisible() {
        return false;
    }

    /**
     * Has a {@linkplain #isDivisible divisible} source read only some splits, now and when it finds new ones. Called before {@link #recall}.
     *
     * <p>The {@link #notes} of such a part consist of lines. The distinct lines of several parts are the notes of these together, and a
     * part ignores the lines of other splits. If a process has to copy the source's events into a log, the part leaves that to the server.
     */
    default void restrictTo(Predicate<String> splits) {
        throw new IllegalStateException("this source is not divisible");
    }

    /**
     * In place of {@link #createReaders}, for a standby: readers that give the batches which another process has read, and no others
     * ({@link SplitOutput#NOT_YET}). They change nothing outside, and fail rather than leave an event out.
     *
     * @return empty if this source cannot be read twice at a time
     */
    default Optional<List<SourceReader>> follow(Map<String, Long> positions) throws Exception {
        return Optional.empty();
    }

    /**
     * What this source has to be told to go on at these positions after a restart, besides them: which topic of that name it was,
     * what a file looked like. Kept with the state; empty if there is nothing to tell.
     */
    default String notes(Map<String, Long> positions) {
        return "";
    }

    /**
     * Tells what {@link #notes} said before the restart; called before {@link #createReaders}.
     *
     * @throws ChangedInputException when reading cannot go on where it was, with what has changed
     */
    default void recall(String notes) {}

    /** The same for a reader that resumes at these splits, of which some may have been opened after the notes were taken. */
    default void recall(String notes, Set<String> splits) {
        recall(notes);
    }

    /**
     * Where splits end at present, as far as that can be told; asked after {@link #recall}, before {@link #createReaders}. What a
     * pipeline had read behind such an end is lost: a power failure takes what was not on the disk yet.
     */
    default Map<String, Long> ends(Collection<String> splits) throws Exception {
        return Map.of();
    }

    /**
     * The splits that have lost these events and have given their positions to other ones. An event that has merely expired or was
     * compacted away does not count. Asked after {@link #ends}, of sources whose batches have {@link SourceBatch#fingerprints}.
     */
    default Set<String> replaced(Map<String, LastEvent> lastEvents) throws Exception {
        return Set.of();
    }

    /**
     * Whether a split has ended for good, and the source needs its position no longer: it will not read the split again, even after a
     * restart with the {@link #notes} that it gives from now on. Asked before each snapshot, which then leaves the split out.
     */
    default boolean hasForgotten(String split) {
        return false;
    }

    /**
     * What this source reads, if the table's options need not say so, as with a topic that is named after the table; otherwise empty.
     * State is never passed between sources with different locations. Also asked after {@link #close}.
     */
    default String location() {
        return "";
    }

    /** Whether the source is a table by key, all of whose current rows a pipeline would get if it restarted from scratch now. */
    default boolean hasAllCurrentRows() throws Exception {
        return false;
    }

    /**
     * All events before these positions are accounted for in committed output. Called on the commit thread; whoever
     * remembers positions outside (a consumer group) does it here.
     */
    default void commit(Map<String, Long> positions) throws Exception {}

    /** Returns when no power failure of this machine takes the events of a split before a position. From any thread, also after {@link #close}. */
    default void sync(String split, long position) throws IOException {}

    /**
     * The events that some rows of a batch came from, as dead letters: they could be decoded, but not computed. Nobody keeps
     * an event that long, so they are read once more. Called on the commit thread.
     *
     * @param batch what a reader of this source has handed over
     * @param reasons what is wrong, by row of the batch
     * @return dead letters by row; rows whose event cannot be read again are left out
     */
    default Map<Integer, DeadLetter> deadLetters(SourceBatch batch, SortedMap<Integer, String> reasons)
            throws Exception {
        return Map.of();
    }

    /**
     * Identifies the log that a split is a partition of, if every reader of that log finds the same events at the same positions under the
     * same split name, and reads on without an end. The pipelines of a project then end their epochs at common positions. Null otherwise.
     * From any thread.
     */
    default @Nullable String logId(String split) {
        return null;
    }

    /**
     * Asks the source for a {@link #transactionLog}; called before {@link #createReaders}.
     *
     * @return false if it will have none
     */
    default boolean trackTransactions() {
        return false;
    }

    /**
     * Says, before {@link #createReaders}, that the rows are the versions of a table in an event-time temporal join. A source with a
     * {@link #transactionLog} then gives the rows that existed before it a version that is valid from the beginning.
     */
    default void markAsVersions() {}

    /** Says, before {@link #createReaders}, that its batches may have rows of kind {@link io.millrace.data.Batch#TRUNCATE}. */
    default void allowTruncations() {}

    /** Says, before {@link #createReaders}, that watermarks are derived from its rows, so that it should tag its {@link Substream}s if it has any. */
    default void tagSubstreams() {}

    /**
     * Whether an event whose row cannot be decoded gives the deletion of its key besides the dead letter, unless the key cannot be decoded
     * either. Also asked after {@link #close}.
     */
    default boolean deletesUndecodableRows() {
        return false;
    }

    /** Whether the last column of its batches has such tags. Also asked after {@link #close}. */
    default boolean tagsSubstreams() {
        return false;
    }

    /**
     * Says, before {@link #createReaders}, which partitions of a table with {@code PARTITIONED BY} are needed. The source may read the others too.
     *
     * @param isNeeded gets one row of the produced type, of which it reads only those columns; from any thread
     */
    default void prunePartitions(Predicate<Batch> isNeeded) {}

    /** Whether it has been {@linkplain #markAsVersions marked}, and its watermark may follow the clock of its {@link #transactionLog}. */
    default boolean holdsVersions() {
        return false;
    }

    /** Where the transactions end whose changes the splits hold. Null before {@link #createReaders}, and for most sources. */
    default @Nullable TransactionLog transactionLog() {
        return null;
    }

    /** Where the splits with a {@link #logId} end now, including every event that a writer was told is safe. From any thread. */
    default Map<String, Long> latest() throws Exception {
        return Map.of();
    }

    /** The process that copies a source's events into a log, as the server runs it for a job. */
    interface Ingestion {
        /** Whether the log may be read yet. Throws what the copying has failed with. */
        boolean isReadable() throws Exception;

        /** The job's sinks have all events before these positions. */
        void delivered(Map<String, Long> positions);
    }

    /**
     * In place of {@link #createReaders}: starts what the {@linkplain #restrictTo parts} of this source leave to the server, until this is
     * closed. Null if they leave nothing.
     */
    default @Nullable Ingestion ingest(Map<String, Long> positions) throws Exception {
        return null;
    }

    /** The same for a source that has no readers, with an element for each log. Empty if its splits have no {@link #logId}. */
    default List<LogEnds> logEnds() throws Exception {
        return List.of();
    }

    /** The {@link #notes} of a state that includes all events before these {@link #logEnds}, although it got them in another way. */
    default String notesAt(List<LogEnds> ends) {
        return "";
    }

    /**
     * Whether the readers have handed over everything that the source had when they started. Until then, a new version does not take over,
     * sinks get no corrections, and a processing-time temporal join holds its events back. A source that ends need never answer {@link
     * InitialRead#COMPLETE}. Asked often, from any thread, once all readers have opened their splits; it must not block.
     */
    default InitialRead initialRead() {
        return InitialRead.UNKNOWN;
    }

    /**
     * The time from which the pipeline has every event of this source, if it has missed earlier ones, as when they had expired at its first
     * start. Empty if it has read from the beginning, or that is not known. From any thread.
     */
    default OptionalLong includesEventsSinceMillis() {
        return OptionalLong.empty();
    }

    /** Events that are in the splits but have not been read yet, by split, as last seen; empty if not known. */
    default Map<String, Long> lag() {
        return Map.of();
    }

    /**
     * Since when the system that this source copies has had events which its splits lack, as during the copy of a table; Long.MAX_VALUE if it
     * is not known to have any. From any thread.
     */
    default long behindSinceMillis() {
        return Long.MAX_VALUE;
    }

    /** Events that {@link #lag} leaves out because they cannot be read yet, as behind an open transaction; by split. From any thread. */
    default Map<String, Long> blockedEvents() {
        return Map.of();
    }

    /** What those events wait for, for people; null if there are none. Unlike {@link #waitingFor}, it does not make the pipeline unhealthy. */
    default @Nullable String blockedBy() {
        return null;
    }

    /** What reading waits for outside, and since when, for people; null while it waits for nothing. From any thread. */
    default @Nullable String waitingFor() {
        return null;
    }

    /** Why the rows of this source may be stale or wrong although it runs; null if they are not. From any thread. */
    default @Nullable SourceProblem problem() {
        return null;
    }

    /** Stops what readers wait for and releases everything; safe to call twice, and from any thread. */
    @Override
    void close();

    /** How results over this source can differ from those of its database, in whole sentences. Called from any thread. */
    default List<String> caveats() {
        return List.of();
    }

    /**
     * Waits until a reader that only {@linkplain #follow follows} gets all its columns, for a source that stores them on demand.
     *
     * @param checkCanceled is called now and then, and throws to end the wait
     */
    default void awaitColumns(Runnable checkCanceled) throws InterruptedException {}

    /** Why a reader that only {@linkplain #follow follows} would get wrong values, in whole sentences; null if it would not. */
    default @Nullable String whyOutdated() throws InterruptedException {
        return null;
    }
}
