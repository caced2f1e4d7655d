package io.millrace.dataflow;

import io.millrace.data.Batch;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Where rows go. An epoch is written on worker threads, in parallel, into memory ({@link SinkWriter}); it is delivered as
 * one, on the commit thread, while the next epoch already runs. The "commit thread" is a job of the scheduler: its calls come one at a
 * time and may block, but not always on the same thread.
 *
 * <p>What {@link #commit} returns completes when the epoch's rows are safe at their destination, and only then do the positions
 * of the sources count as committed. A destination that acknowledges later need not keep the commit thread waiting: the next
 * epochs are handed over meanwhile. After a crash, epochs that may not have arrived are run again and delivered with the same
 * rows and numbers; a destination that remembers its last epoch ({@link #resume}) therefore has every row exactly once.
 *
 * <p>Time comes to a sink as it does to an {@link Operator}: first the rows of an epoch, then how far time has come with
 * them ({@link #advanceTime}), on the same thread. What a sink does by time, such as closing a file that is old or saying
 * that an hour is complete, it does by that alone. It reads no clock, so it does the same when an epoch is run again.
 */
public interface Sink extends AutoCloseable {
    /**
     * Offers to share transactions with an earlier sink of the same pipeline. Called before {@link #open}, with one earlier sink after
     * the other until it returns true. Sinks that have joined can rely on this order: all sinks of the pipeline get their {@link #commit}
     * of an epoch before any gets its {@link #advanceTime}, so the first such call says that the epoch is complete.
     *
     * @return whether this sink now writes in the transactions of the other
     */
    default boolean join(Sink earlier) {
        return false;
    }

    /**
     * Whether several processes can each deliver some rows of an epoch, exactly once, under {@linkplain #resume lineages} with names of their
     * own. Readers may then see a part of an epoch.
     */
    default boolean isDivisible() {
        return false;
    }

    /**
     * How many processes can write the destination at once, each all rows of its own keys, under {@linkplain #resume lineages} with names of
     * their own. It may ask the destination, but changes nothing there. Called after {@link #join}, on a sink that is never opened.
     */
    default int maxWriters() throws InterruptedException {
        return 1;
    }

    /**
     * Tells one of {@linkplain #maxWriters several writers} what the others deliver together with its next {@link #commit}. All earlier
     * epochs have been acknowledged.
     *
     * @param writer its own number
     * @param previous an epoch of the last earlier delivery in which any of them had rows; -1 if none is known
     * @param others by number, for each one that has rows, an epoch that it will have reached
     */
    default void expectWriters(int writer, long previous, Map<Integer, Long> others) {}

    /** Connects; a destination that is not there or refuses is an error now and not at the first row. */
    void open() throws Exception;

    /**
     * The epochs that follow belong to this lineage. Called once, after {@link #open} and before the first {@link #commit}, by
     * pipelines whose state outlives their process. From now on the sink makes the rows of an epoch and its number visible in
     * one step, if its destination can.
     *
     * @return the last epoch of the lineage whose rows are at the destination, 0 if there is none; empty if the destination does
     *     not remember. Then the engine does, and what was on its way in a crash arrives twice
     */
    default OptionalLong resume(Lineage lineage) throws Exception {
        return OptionalLong.empty();
    }

    /**
     * All that was in the sources when the pipeline started has arrived. Called once, on the commit thread, after {@link #resume}.
     * What another version of the pipeline has left at the destination, and this lineage has not written again by now, is no result
     * any more: a sink that can tell such rows removes them.
     */
    default void caughtUp() throws Exception {}

    /**
     * Asks the sink to answer {@link #endsAfter} from now on, so that other pipelines can take its epochs whole. Called once, after {@link
     * #resume}.
     *
     * @return false if it cannot
     */
    default boolean trackEnds() throws Exception {
        return false;
    }

    /**
     * Where the rows of an acknowledged epoch, and of all before it, end at the destination. Epochs are asked for in ascending order, from
     * any thread.
     *
     * @return null while readers do not see this sink's rows
     */
    default @Nullable LogEnds endsAfter(long epoch) {
        return null;
    }

    /**
     * Asked before each {@link #commit} of a sink that remembers its epochs. By default, the engine syncs the inputs first.
     *
     * @return true if the sink itself ensures that the rows do not outlast their inputs: it stores these with the rows, or syncs them
     */
    default boolean protect(EpochInputs inputs) {
        return false;
    }

    /** Returns when no power failure takes an acknowledged epoch. Called before a snapshot becomes valid, from any thread. */
    default void sync() throws IOException {}

    /** Of a {@link #commit} that is done when it returns. */
    CompletableFuture<Void> DELIVERED = CompletableFuture.completedFuture(null);

    /** Whether a pipeline that restarts from scratch replaces the destination's rows, so that none is repeated or left over. */
    default boolean isReplacedOnRebuild() {
        return false;
    }

    /**
     * Whether only the rows that it has after an epoch matter, and not the changes that lead to them. Changes that cancel each other are then left out, and
     * an updated row is one change.
     */
    default boolean takesNetChanges() {
        return false;
    }

    /**
     * Whether its writers keep what exceeds the heap in files, so that an epoch can have any number of rows. Other sinks get the result of a
     * very large transaction or first load in several epochs. Always the same, also before {@link #open}.
     */
    default boolean takesLargeEpochs() {
        return false;
    }

    /** Called after {@link #resume} and before the first {@link #commit}, if the engine has a journal of the sink's rows. */
    default void watch(DestinationWatch watch) throws Exception {}

    /** Whether it wants to {@link #recall} rows. */
    default boolean recallsRows() {
        return false;
    }

    /** The destination has got these rows from an earlier run or version. Called while no epoch is being delivered, if there is a journal. */
    default void recall(Batch rows) {}

    /** Whether the place of a row depends on more than its key, so that a correction has to delete the old row before it writes the new one. */
    default boolean needsOldRows() {
        return false;
    }

    /** A new writer. */
    SinkWriter createWriter();

    /**
     * Delivers an epoch. Called for one epoch after the other, each when this has returned for the one before, whether or
     * not that one has been acknowledged.
     *
     * @param epoch its number; ascending, and the same again when an epoch is run again after a crash
     * @param staged what the writers have staged, in the order of shards; rows of one key are in one of them
     * @return completes when all rows are safe, in the order of epochs or not; or with what has gone wrong
     */
    CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) throws Exception;

    /**
     * Whether rows are gathered for longer than an epoch before they are delivered, so that files get large. The pipeline then does not
     * wait for what {@link #commit} returns, but state is kept with which all epochs are run again that have not completed. It takes a
     * destination that remembers: others would be given nothing of these epochs again.
     */
    default boolean gathers() {
        return false;
    }

    /**
     * What has been gathered is to be delivered now, since somebody waits for all epochs to complete. Called on the commit thread, and
     * again until they have.
     */
    default void deliverGathered() throws Exception {}

    /**
     * The rows that the destination has refused for what they are (too large, without a key, of a value that it does not take)
     * since the last call: they are accounted for as dead letters, and the others go on. Called on the commit thread when an
     * epoch is acknowledged, before its positions are committed.
     */
    default List<DeadLetter> takeRefused() {
        return List.of();
    }

    /** What the sink is waiting for outside, and since when, for people; null while it waits for nothing. From any thread. */
    default @Nullable String waitingFor() {
        return null;
    }

    /** For the status; null if the sink has no choice, or has not chosen yet. From any thread. */
    default @Nullable CommitPath commitPath() {
        return null;
    }

    /**
     * Time has come to {@code watermarkMillis} in the rows of all writers (Long.MIN_VALUE: not known yet, Long.MAX_VALUE: the
     * input has ended), and to {@code processingTimeMillis} by the clock of the epoch. Called for every epoch, also for one
     * that has no rows for this sink, when {@link #commit} has returned for those it has.
     */
    default void advanceTime(long watermarkMillis, long processingTimeMillis) throws Exception {}

    /**
     * How long the clock may run, at most, from one {@link #advanceTime} to the next: when no epoch is due by then, one
     * without rows is run. Always the same; Long.MAX_VALUE: there is nothing to do by time alone.
     */
    default long timeIntervalMillis() {
        return Long.MAX_VALUE;
    }

    /** The input has ended: all is committed, finish what needs an end (close a file). */
    default void finish() throws Exception {}

    @Override
    void close();
}
