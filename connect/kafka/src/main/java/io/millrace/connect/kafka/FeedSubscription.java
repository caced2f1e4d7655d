package io.millrace.connect.kafka;

import io.millrace.base.Futures;
import io.millrace.connect.feed.Feed;
import io.millrace.connect.feed.FeedReader;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.SourceProblem;
import io.millrace.dataflow.TableDefinition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.NewTopic;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One source's share in a {@link RunningFeed}, and how to run the feed with that table's options. Used from any thread. */
final class FeedSubscription implements FeedReader {
    private static final Logger LOG = LoggerFactory.getLogger(FeedSubscription.class);
    private static final long LAG_RESOLUTION_MILLIS = 2_000;

    private final TableDefinition table;
    private final TableDefinition tableAsRead;
    private final TableDefinition tableOfFeed;
    private final NewTopic topic;
    private final Setup setup;
    private final BooleanSupplier lacksColumns;
    private final long sinceMillis = System.currentTimeMillis();
    private final CountDownLatch admission = new CountDownLatch(1);

    /** Like {@link #admission}, but only after the feed has checked this reader. */
    private final CountDownLatch check = new CountDownLatch(1);

    private volatile boolean yields;
    private volatile @Nullable Boolean needsCheck;
    private final CompletableFuture<Void> failure = new CompletableFuture<>();
    private volatile @Nullable SourceProblem warning;
    private volatile @Nullable SourceProblem progress;
    private volatile @Nullable CopyDelivery copies;
    private volatile List<String> caveats = List.of();
    private volatile long laggingSinceMillis = Long.MAX_VALUE;

    /**
     * How to run the feed.
     *
     * @param options equal for tables that would run it in the same way
     * @param classes what the feed's thread sees
     */
    record Setup(Map<String, String> options, ClassLoader classes, Supplier<Feed> feeds, Supplier<FeedLog> logs) {}

    /** @param lacksColumns see {@link ColumnDemand#isUnmet} */
    FeedSubscription(
            TableDefinition table,
            TableDefinition tableAsRead,
            TableDefinition tableOfFeed,
            NewTopic topic,
            Setup setup,
            BooleanSupplier lacksColumns) {
        this.table = table;
        this.tableAsRead = tableAsRead;
        this.tableOfFeed = tableOfFeed;
        this.topic = topic;
        this.setup = setup;
        this.lacksColumns = lacksColumns;
    }

    /** For a subscription that only keeps the feed running: its options count last. */
    void yieldToPipelines() {
        yields = true;
    }

    boolean yields() {
        return yields;
    }

    Setup setup() {
        return setup;
    }

    @Override
    public TableDefinition table() {
        return table;
    }

    @Override
    public TableDefinition tableOfFeed() {
        return tableOfFeed;
    }

    @Override
    public TableDefinition tableAsRead() {
        return tableAsRead;
    }

    @Override
    public void setCaveats(List<String> sentences) {
        caveats = sentences;
    }

    List<String> caveats() {
        return caveats;
    }

    NewTopic topic() {
        return topic;
    }

    @Override
    public void reportProgress(@Nullable String text) {
        SourceProblem before = progress;
        progress = text == null
                ? null
                : new SourceProblem(
                        text, null, before == null ? System.currentTimeMillis() : before.sinceMillis(), true);
        CopyDelivery tracked = copies;
        if (tracked != null && isAdmitted()) {
            tracked.onProgress(progress);
        }
    }

    @Override
    public void reportLag(long millis) {
        long since = millis == 0 ? Long.MAX_VALUE : System.currentTimeMillis() - millis;
        // The lag is measured once a second. Streams would repeat their warning if its time moved back and forth.
        if (Math.abs(since - laggingSinceMillis) > LAG_RESOLUTION_MILLIS) {
            laggingSinceMillis = since;
        }
    }

    /** See {@link io.millrace.dataflow.Source#behindSinceMillis}. */
    long behindSinceMillis() {
        SourceProblem copy = unfinishedCopy();
        return Math.min(laggingSinceMillis, copy == null ? Long.MAX_VALUE : copy.sinceMillis());
    }

    /** Has later copies of the table count as a problem until they are {@linkplain #delivered delivered}. */
    void trackCopies(StreamBoundaries boundaries, Map<String, Long> positions) {
        copies = new CopyDelivery(() -> boundaries.lastEnds(topic.name()), positions);
    }

    void delivered(Map<String, Long> positions) {
        CopyDelivery tracked = copies;
        if (tracked != null) {
            tracked.onCommit(positions);
        }
    }

    @Override
    public void admit() {
        check.countDown();
        admission.countDown();
    }

    /** Lets the pipeline read what the topic has, unless that lacks its columns: the table would then seem empty. */
    void admitUnchecked() {
        admission.countDown();
    }

    /** May ask the broker, so it is not called under a lock. */
    private boolean awaitsCheck() {
        if (check.getCount() > 0 && needsCheck == null) {
            needsCheck = lacksColumns.getAsBoolean();
        }
        return isHeldBack();
    }

    private boolean isHeldBack() {
        return check.getCount() > 0 && Boolean.TRUE.equals(needsCheck);
    }

    @Override
    public void refuse(MillraceException reason) {
        fail(reason);
    }

    @Override
    public void warn(@Nullable MillraceException reason) {
        SourceProblem before = warning;
        if (reason == null) {
            warning = null;
        } else if (before == null || !before.message().equals(reason.getMessage())) {
            warning = new SourceProblem(reason.getMessage(), reason.hint(), System.currentTimeMillis(), false);
            LOG.warn("{}. {}", reason.getMessage(), reason.hint() == null ? "" : reason.hint());
        }
    }

    void fail(Throwable reason) {
        failure.completeExceptionally(reason);
        check.countDown();
        admission.countDown();
    }

    boolean hasFailed() {
        return failure.isDone();
    }

    @Override
    public boolean isAdmitted() {
        return admission.getCount() == 0 && !isHeldBack();
    }

    /** Why the table is not up to date although its feed has not failed; null if it is. */
    @Nullable
    SourceProblem problem(boolean isConnected) {
        SourceProblem known = hasFailed() ? null : warning != null ? warning : unfinishedCopy();
        return known != null || (isConnected && isAdmitted() && !hasFailed())
                ? known
                : new SourceProblem("The feed of table " + table.name() + " is starting.", null, sinceMillis, true);
    }

    private @Nullable SourceProblem unfinishedCopy() {
        SourceProblem reported = progress;
        CopyDelivery tracked = copies;
        return reported != null || tracked == null ? reported : tracked.problem();
    }

    boolean isReadable() throws Exception {
        if (hasFailed()) {
            awaitFailure();
        }
        return isAdmitted() && !awaitsCheck();
    }

    /** Waits until the topic may be read; throws if the table is refused instead. */
    void awaitAdmission() throws Exception {
        admission.await();
        if (awaitsCheck()) {
            check.await();
        }
        if (hasFailed()) {
            awaitFailure();
        }
    }

    /** Waits until the feed fails permanently for this table, and throws the reason. */
    void awaitFailure() throws Exception {
        Futures.get(failure);
    }
}
