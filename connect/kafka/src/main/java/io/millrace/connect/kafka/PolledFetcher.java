package io.millrace.connect.kafka;

import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;

/** A fetcher that reports when its partitions have grown, so that its reader needs no thread. */
interface PolledFetcher extends Fetcher {
    /** So many more events are a burst; see {@link #reportOnlyBursts}. */
    long BURST_EVENTS = 1_024;

    /** While it is muted, changes are not reported. */
    void mute(boolean mutes);

    /** Until the next {@link #mute}, it need not report a few more events. For a caller that will poll later anyway. */
    void reportOnlyBursts();

    /**
     * The reader gets its batches from another one, and has moved the positions behind them.
     *
     * @param isAtEnd whether that one has no backlog
     */
    void follow(boolean isAtEnd);

    /** The events behind the positions now, as far as that is known without a request. */
    long unreadEvents();

    /** Measures the unread events of a partition, from any thread; negative while that is not known. */
    LongSupplier lagOf(TopicPartition partition);

    /** When to poll again if no change is reported, in the terms of {@link io.millrace.dataflow.PolledReader#poll}. */
    long idleMillis();
}
