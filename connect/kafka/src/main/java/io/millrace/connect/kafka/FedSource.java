package io.millrace.connect.kafka;

import io.millrace.connect.format.DecodingSource;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.ChangedInputException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.InitialRead;
import io.millrace.dataflow.LastEvent;
import io.millrace.dataflow.LogEnds;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceProblem;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SplitOutput;
import io.millrace.dataflow.TableLog;
import io.millrace.dataflow.TransactionLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the topic of a feed, and keeps the feed running meanwhile. Only the broker knows which topic that is, so it is looked up when
 * the pipeline starts, and not when the source is created.
 */
final class FedSource implements DecodingSource {
    private final Lookup lookup;
    private final boolean isStreamed;
    private final boolean hasSubstreams;
    private volatile TableLog.@Nullable Reading shared;
    private volatile DecodingSource topic;
    private @Nullable String recalled;
    private @Nullable Found found;
    private boolean isRegistered;
    private boolean tracksTransactions;
    private boolean holdsVersions;
    private boolean tagsSubstreams;
    private @Nullable Boolean leavesFeed;
    private @Nullable Predicate<String> restriction;
    private volatile @Nullable TransactionLog transactions;
    private final Map<Part, RunningFeed> running = new LinkedHashMap<>();

    /** What a feed can do; see {@link Source#trackTransactions} and {@link Source#tagSubstreams}. */
    record Traits(boolean isStreamed, boolean hasSubstreams) {}

    /** A table's feeds, and the source that reads their topics. */
    record Found(String bootstrapServers, DecodingSource topic, List<Part> parts) implements Source.Ingestion {
        @Override
        public boolean isReadable() throws Exception {
            boolean areAll = true;
            for (Part part : parts) {
                areAll &= part.subscription().isReadable();
            }
            return areAll;
        }

        @Override
        public void delivered(Map<String, Long> positions) {
            parts.forEach(part -> part.subscription().delivered(positions));
        }
    }

    /** @param writer see {@link FeedDirectory.Entry#writer} */
    record Part(String writer, FeedSubscription subscription, FeedPresence presence, ColumnDemand columns) {}

    interface Lookup {
        /**
         * @param registers whether to record a feed that is new; a standby changes nothing
         * @param isNative whether the native engine reads the source
         * @param holdsVersions see {@link FedSource#markAsVersions}
         */
        Found find(boolean registers, boolean isNative, boolean holdsVersions, boolean tagsSubstreams)
                throws InterruptedException;
    }

    /** @param unconnected decodes the table's events, and is never read */
    FedSource(DecodingSource unconnected, Traits traits, Lookup lookup) {
        this.hasSubstreams = traits.hasSubstreams;
        this.isStreamed = traits.isStreamed;
        this.topic = unconnected;
        this.lookup = lookup;
    }

    private Found find(boolean registers) throws InterruptedException {
        Found known = found;
        if (known != null && (isRegistered || !registers)) {
            return known;
        }
        Found next = lookup.find(registers, tracksTransactions, holdsVersions, tagsSubstreams);
        if (restriction != null) {
            next.topic().restrictTo(restriction);
        }
        TableLog.Reading reading = shared;
        if (reading != null) {
            next.topic().share(reading);
        }
        if (recalled != null) {
            next.topic().recall(recalled);
        }
        topic.close();
        topic = next.topic();
        isRegistered = registers;
        synchronized (this) {
            found = next;
        }
        return next;
    }

    @Override
    public List<SourceReader> createReaders(Map<String, Long> positions) throws Exception {
        if (leavesFeedToAnother()) {
            if (restriction == null) {
                awaitColumns(() -> {});
            }
            String outdated = restriction == null ? whyOutdated() : null;
            if (outdated != null) {
                throw new MillraceException(ErrorCode.NOT_FOUND, outdated);
            }
            return find(false).topic().createReaders(positions);
        }
        Found own = find(true);
        requireSameTopic(own, positions);
        List<SourceReader> readers = new ArrayList<>(own.topic().createReaders(positions));
        startFeed(own, positions);
        own.parts().forEach(part -> readers.add(new Watch(part.subscription())));
        return readers;
    }

    @Override
    public boolean isShareable() {
        return topic.isShareable();
    }

    @Override
    public void share(TableLog.Reading reading) {
        shared = reading;
        topic.share(reading);
    }

    @Override
    public boolean hasAllCurrentRows() {
        return isShareable();
    }

    @Override
    public Ingestion ingest(Map<String, Long> positions) throws Exception {
        Found own = find(true);
        requireSameTopic(own, positions);
        startFeed(own, positions);
        return own;
    }

    private void startFeed(Found own, Map<String, Long> positions) throws Exception {
        for (Part part : own.parts()) {
            if (own.parts().size() > 1
                    && FeedPresence.isGuest()
                    && part.presence().runsElsewhere()) {
                part.subscription().admit();
                continue;
            }
            part.presence().announce();
            RunningFeed taken =
                    RunningFeed.take(RunningFeed.place(own.bootstrapServers(), part.writer()), part.subscription());
            if (tracksTransactions) {
                transactions = taken.boundaries();
                part.subscription().trackCopies(taken.boundaries(), positions);
            }
            synchronized (this) {
                running.put(part, taken);
            }
        }
    }

    /** Whether another process runs the feed: this is a part of a job, or a query's source. Asked once. */
    private boolean leavesFeedToAnother() throws InterruptedException {
        if (leavesFeed == null) {
            leavesFeed = restriction != null || (FeedPresence.isGuest() && runsElsewhere(find(false)));
        }
        return leavesFeed;
    }

    private static boolean runsElsewhere(Found own) throws InterruptedException {
        for (Part part : own.parts()) {
            if (!part.presence().runsElsewhere()) {
                return false;
            }
        }
        return true;
    }

    /** A position in a topic that the table no longer reads cannot be continued. */
    private static void requireSameTopic(Found own, Map<String, Long> positions) {
        for (String split : positions.keySet()) {
            String read = split.substring(0, split.lastIndexOf('-'));
            if (own.parts().stream()
                    .noneMatch(part -> part.subscription().topic().name().equals(read))) {
                throw new ChangedInputException(
                        "table " + own.parts().get(0).subscription().table().name() + " had read " + split
                                + ", which has the events of another source");
            }
        }
    }

    @Override
    public void awaitColumns(Runnable checkCanceled) throws InterruptedException {
        for (Part part : isStreamed ? find(false).parts() : List.<Part>of()) {
            part.columns().await(checkCanceled);
        }
    }

    @Override
    public @Nullable String whyOutdated() throws InterruptedException {
        for (Part part : isStreamed ? find(false).parts() : List.<Part>of()) {
            List<String> columns = part.columns().stored().lacking();
            if (!columns.isEmpty()) {
                return "The copy of table " + part.subscription().table().name() + " lacks the current values of "
                        + String.join(", ", columns)
                        + ". A column that has changed in the database is copied when a materialized view reads it.";
            }
        }
        return null;
    }

    @Override
    public boolean isDivisible() {
        return true;
    }

    @Override
    public void restrictTo(Predicate<String> splits) {
        restriction = splits;
    }

    @Override
    public List<LogEnds> logEnds() throws Exception {
        return find(false).topic().logEnds();
    }

    @Override
    public boolean trackTransactions() {
        try {
            tracksTransactions =
                    isStreamed && !leavesFeedToAnother(); // only the process that runs a stream knows its boundaries
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MillraceException(ErrorCode.UNAVAILABLE, "the start was interrupted", null, e);
        }
        return tracksTransactions;
    }

    @Override
    public void markAsVersions() {
        holdsVersions = isStreamed;
    }

    @Override
    public void tagSubstreams() {
        tagsSubstreams = hasSubstreams;
    }

    @Override
    public boolean tagsSubstreams() {
        return tagsSubstreams;
    }

    @Override
    public boolean deletesUndecodableRows() {
        return isStreamed;
    }

    @Override
    public boolean holdsVersions() {
        return holdsVersions;
    }

    @Override
    public synchronized List<String> caveats() {
        return running.keySet().stream()
                .flatMap(part -> part.subscription().caveats().stream())
                .toList();
    }

    @Override
    public @Nullable TransactionLog transactionLog() {
        return transactions;
    }

    @Override
    public List<SourceBatch> decode(List<Event> events) {
        return topic.decode(events);
    }

    /** The feed is the other process's to run. */
    @Override
    public Optional<List<SourceReader>> follow(Map<String, Long> positions) throws Exception {
        return find(false).topic().follow(positions);
    }

    /** Has no splits; fails when the feed does. The engine takes no rows before every reader has opened its splits. */
    private record Watch(FeedSubscription subscription) implements SourceReader {
        @Override
        public void run(SplitOutput output) throws Exception {
            subscription.awaitAdmission();
            output.open(List.of());
            subscription.awaitFailure();
        }
    }

    @Override
    public String notes(Map<String, Long> positions) {
        return topic.notes(positions);
    }

    @Override
    public void recall(String notes) {
        recalled = notes;
        topic.recall(notes);
    }

    @Override
    public Map<String, Long> ends(Collection<String> splits) throws Exception {
        return find(false).topic().ends(splits);
    }

    @Override
    public Set<String> replaced(Map<String, LastEvent> lastEvents) throws Exception {
        return find(false).topic().replaced(lastEvents);
    }

    @Override
    public void commit(Map<String, Long> positions) throws Exception {
        topic.commit(positions);
        Found own;
        synchronized (this) {
            own = found;
        }
        if (own != null && restriction == null) {
            own.delivered(positions);
        }
    }

    @Override
    public Map<Integer, DeadLetter> deadLetters(SourceBatch batch, SortedMap<Integer, String> reasons)
            throws Exception {
        return topic.deadLetters(batch, reasons);
    }

    @Override
    public @Nullable String logId(String split) {
        return topic.logId(split);
    }

    @Override
    public void sync(String split, long position) throws IOException {
        topic.sync(split, position);
    }

    @Override
    public Map<String, Long> latest() throws Exception {
        return topic.latest();
    }

    @Override
    public InitialRead initialRead() {
        return topic.initialRead();
    }

    @Override
    public OptionalLong includesEventsSinceMillis() {
        return topic.includesEventsSinceMillis();
    }

    @Override
    public Map<String, Long> lag() {
        return topic.lag();
    }

    @Override
    public synchronized long behindSinceMillis() {
        return running.keySet().stream()
                .mapToLong(part -> part.subscription().behindSinceMillis())
                .reduce(Long.MAX_VALUE, Math::min);
    }

    @Override
    public synchronized @Nullable String waitingFor() {
        return running.values().stream()
                .map(RunningFeed::waitingFor)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(topic.waitingFor());
    }

    @Override
    public synchronized @Nullable SourceProblem problem() {
        return running.entrySet().stream()
                .map(feed -> feed.getValue().problem(feed.getKey().subscription()))
                .filter(Objects::nonNull)
                .min(Comparator.comparing(SourceProblem::isStarting))
                .orElse(null);
    }

    @Override
    public void close() {
        topic.close();
        Map<Part, RunningFeed> taken;
        Found own;
        synchronized (this) {
            own = found;
            taken = new LinkedHashMap<>(running);
            running.clear();
        }
        taken.forEach((part, feed) -> {
            feed.leave(part.subscription());
            part.presence().close();
            if (isStreamed && own != null) {
                ProjectFeeds.stopped(
                        own.bootstrapServers(),
                        part.writer(),
                        part.subscription().setup());
            }
        });
    }
}
