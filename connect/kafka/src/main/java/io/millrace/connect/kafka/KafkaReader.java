package io.millrace.connect.kafka;

import io.millrace.data.BatchBuilder;
import io.millrace.dataflow.PolledReader;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SplitOutput;
import io.millrace.kafka.TopicAdmin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Reads some partitions of a table with a {@link Fetcher}. Partitions are assigned, not subscribed to: the epochs keep
 * the positions, so there is no group to balance. It reads in rounds, which wait for events if it has a thread. Usually
 * the engine polls it instead, when the log has grown.
 */
final class KafkaReader implements PolledReader {
    private static final Duration POLL = Duration.ofMillis(200);

    /** While there is something else to do soon: a poll does not learn that a partition is wanted again. */
    private static final Duration SHORT_POLL = Duration.ofMillis(5);

    static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long LAG_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final KafkaSource source;
    private final List<PartitionSplit> initialSplits;
    private final Discovery discovery;
    private final BrokerRetries retries;
    private final InitialEnds initialEnds;
    private final SplitMoves moves;

    // Run state. Only the reader's thread changes it.
    private final Map<TopicPartition, PartitionSplit> splits = new ConcurrentHashMap<>();
    private volatile @Nullable Fetcher consumer;
    private volatile @Nullable String missingTopic;
    private volatile @Nullable EventDecoder ownDecoder;
    private volatile @Nullable SharedReading sharing;

    /** Whether the splits have moved without the consumer, which was idle while the reader followed another one. */
    private boolean hasFollowed;

    /** Whether the engine was told to expect further batches. */
    private boolean isMoreToCome;

    /** Null unless the engine polls. */
    private volatile @Nullable Polling polling;

    private @Nullable Session polledSession;

    /** Whether the last poll of the engine left nothing unread. */
    private boolean isAtEnd;

    private long lastEventNanos;
    private long lastLagNanos;

    private record Polling(Output output, PolledFetcher log) {}

    /** What the rounds use, from the first to the last. */
    private final class Session implements AutoCloseable {
        private final Fetcher own;
        private final SplitOutput output;
        private final EventDecoder decoder = source.newDecoder();
        private final BatchBuilder builder = new BatchBuilder(source.request().producedType());
        private final TopicRenewal renewal;
        private final SharedReading shared;
        private final ExpiredTombstones tombstones;

        Session(Fetcher own, SplitOutput output, @Nullable Runnable wake) {
            this.own = own;
            this.output = output;
            this.renewal = new TopicRenewal(source, retries, own);
            this.shared = new SharedReading(source, splits, output, decoder, builder, wake);
            this.tombstones = new ExpiredTombstones(source, retries, output);
        }

        @Override
        public void close() {
            shared.close();
            renewal.close();
        }
    }

    KafkaReader(KafkaSource source, List<PartitionSplit> splits, Discovery discovery) {
        this.source = source;
        this.initialSplits = splits;
        this.initialEnds = new InitialEnds(splits);
        this.discovery = discovery;
        this.retries = BrokerRetries.whileReading(
                source.scan().properties(), source.request().table().name());
        this.moves = new SplitMoves(source, this.splits, retries);
    }

    @Override
    public void run(SplitOutput output) throws InterruptedException {
        Fetcher own = source.openFetcher(retries);
        consumer = own;
        try (Session session = new Session(own, output, null)) {
            begin(session);
            while (hasMore()) {
                if (splits.isEmpty()) {
                    TimeUnit.MILLISECONDS.sleep(POLL.toMillis()); // a consumer without partitions refuses to poll
                }
                long unused = round(session);
            }
        } catch (KafkaException e) {
            throw retries.translate(e);
        } finally {
            consumer = null;
            own.close();
        }
    }

    @Override
    public boolean canBePolled() {
        ClientProperties properties = source.scan().properties();
        return Fetcher.isLocal(properties)
                || (!properties.hasInterceptors() && source.scan().range().isEndless(source.request()));
    }

    @Override
    public long poll(Output output) throws InterruptedException {
        try {
            Session session = polledSession;
            if (session == null) {
                ClientProperties properties = source.scan().properties();
                PolledFetcher log = Fetcher.isLocal(properties)
                        ? new LogFetcher(properties.bootstrapServers(), properties.isolation(), output::wake)
                        : new ClusterFetcher(properties, source.topicIds(), output::wake);
                polling = new Polling(output, log);
                consumer = log;
                session = new Session(log, output, output::wake);
                polledSession = session;
                begin(session);
            }
            if (isAtEnd && !session.own.isRemote()) { // a cluster continues while this machine sleeps
                session.tombstones.wasAtEnd();
            }
            isAtEnd = false;
            long millis = hasMore() ? round(session) : 0;
            return hasMore() ? Math.min(millis, discovery.millisUntilDue()) : ENDED;
        } catch (KafkaException e) {
            throw retries.translate(e);
        }
    }

    @Override
    public void endPolling() {
        Polling polled = polling;
        consumer = null;
        if (polled != null) {
            polled.log().close();
        }
        if (polledSession != null) {
            polledSession.close();
        }
    }

    private void begin(Session session) throws InterruptedException {
        ownDecoder = session.decoder;
        sharing = session.shared;
        addSplits(session.own, initialSplits, session.output);
        lastEventNanos = System.nanoTime();
    }

    private boolean hasMore() {
        return !splits.isEmpty() || discovery.isEnabled();
    }

    private void addSplits(Fetcher own, List<PartitionSplit> added, SplitOutput output) throws InterruptedException {
        Map<String, Long> starts = new LinkedHashMap<>();
        for (PartitionSplit split : added) {
            splits.put(split.partition(), split);
            starts.put(split.name(), split.position());
        }
        output.open(starts);
        own.assign(splits.keySet());
        Polling polled = polling;
        for (PartitionSplit split : added) {
            own.seek(split.partition(), split.fetchPosition());
            if (polled != null) {
                source.trackLag(split.name(), polled.log().lagOf(split.partition()));
            }
        }
    }

    /** Fetches or follows once; returns when the next round is due for a reader that is polled. */
    private long round(Session session) throws InterruptedException {
        source.requireReadable();
        List<PartitionSplit> found = discovery.find(session.own, retries);
        if (!found.isEmpty()) {
            addSplits(session.own, found, session.output);
        }
        if (splits.isEmpty()) {
            return IDLE;
        }
        Polling polled = polling;
        if (polled != null && !polled.output().hasRoom()) {
            polled.log().mute(true);
            var unused = session.shared.role(false); // others must not wait for this pipeline
            return IDLE;
        }
        session.tombstones.check(splits.values());
        if (moves.verifyNewLeaders(session.own)) {
            session.shared.leave();
        }
        boolean isAnyPaused = pauseHeldBack(session.own, session.output.heldBack());
        SharedTail.Role role = session.shared.role(!isAnyPaused && source.traces() == null && waitingFor() == null);
        if (polled != null) {
            polled.log().mute(role == SharedTail.Role.FOLLOWER);
        }
        if (role == SharedTail.Role.FOLLOWER) {
            follow(session, polled);
            return IDLE;
        } else if (hasFollowed) {
            hasFollowed = false;
            splits.keySet().forEach(partition -> seekBack(session.own, partition));
        }
        boolean isHurried = role == SharedTail.Role.LEADER && session.shared.takeHurry();
        if (polled != null && !isHurried && !isAnyPaused && defers(polled)) {
            return IDLE;
        } else if (!fetch(session, role, isAnyPaused)) {
            return 0;
        }
        return polled == null ? 0 : idleMillis(polled.log(), isAnyPaused);
    }

    private void follow(Session session, @Nullable Polling polled) throws InterruptedException {
        SharedReading shared = session.shared;
        List<SourceBatch> batches = shared.follow();
        boolean hasBacklog = shared.hasBacklog();
        emit(batches, hasBacklog, session.output);
        initialEnds.afterFollowing(session.own, splits, hasBacklog, retries);
        if (polled != null) {
            splits.keySet().forEach(partition -> seekBack(session.own, partition));
            polled.log().follow(!hasBacklog);
            isAtEnd = !hasBacklog;
            if (polled.output().isAwaited()) {
                shared.hurryLeader();
            }
        }
        hasFollowed = true;
    }

    private boolean defers(Polling polled) {
        if (!polled.output().isPaced() || isMoreToCome || !initialEnds.areReached() || isAnyDue()) {
            return false;
        }
        long unread = polled.log().unreadEvents();
        boolean defers = unread > 0 && polled.output().defers(unread);
        if (defers) {
            polled.log().reportOnlyBursts();
        }
        return defers;
    }

    /** False if the consumer had to be moved. */
    private boolean fetch(Session session, SharedTail.Role role, boolean isAnyPaused) throws InterruptedException {
        Fetcher own = session.own;
        SplitOutput output = session.output;
        Map<TopicPartition, Events> events = pollFetcher(own, isAnyPaused, session.renewal, output);
        if (events == null) {
            session.shared.leave(); // positions or topics are other ones now
            emit(List.of(), false, output);
            return false;
        }
        boolean hasBacklog = !isAnyPaused && hasBacklog(own, events);
        emit(
                role == SharedTail.Role.LEADER
                        ? lead(own, events, hasBacklog, session.shared)
                        : decode(own, events, output, session.decoder, session.builder),
                hasBacklog,
                output);
        finishEnded(own, output);
        initialEnds.afterPoll(own, splits);
        updateLag(own, System.nanoTime());
        return true;
    }

    private long idleMillis(PolledFetcher log, boolean isAnyPaused) {
        long millis = log.idleMillis();
        if (isAnyDue()) {
            return Math.min(millis, SHORT_POLL.toMillis());
        } else if (isAnyPaused || log.hasNewMetadata() || waitingFor() != null) {
            return Math.min(millis, POLL.toMillis());
        }
        isAtEnd = millis == IDLE;
        return millis;
    }

    private void emit(List<SourceBatch> batches, boolean hasBacklog, SplitOutput output) throws InterruptedException {
        boolean wasMoreToCome = isMoreToCome;
        isMoreToCome = hasBacklog && !batches.isEmpty();
        if (isMoreToCome) {
            output.emitWithMoreToCome(batches);
        } else if (wasMoreToCome || !batches.isEmpty()) {
            output.emit(batches);
        }
    }

    /** Whether the fetch that brought these events has shown that there are more; it takes no request. */
    private static boolean hasBacklog(Fetcher own, Map<TopicPartition, Events> events) {
        for (TopicPartition partition : events.keySet()) {
            if (own.currentLag(partition).orElse(0) > 0) {
                return true;
            }
        }
        return false;
    }

    /** Null if the consumer had to be moved. */
    private @Nullable Map<TopicPartition, Events> pollFetcher(
            Fetcher own, boolean isAnyPaused, TopicRenewal renewal, SplitOutput output) throws InterruptedException {
        Map<TopicPartition, Events> events;
        try {
            events = own.poll(
                    polling != null && !own.isRemote() ? Duration.ZERO : isAnyPaused || isAnyDue() ? SHORT_POLL : POLL);
        } catch (OffsetOutOfRangeException e) {
            if (!restartRenewed(own, renewal, output)) {
                moves.goOnAfter(own, e, output);
            }
            return null;
        } catch (KafkaException e) {
            if (!DamagedEvents.mayBeMeant(e) || !moves.skipDamaged(own, output)) {
                throw e;
            }
            return null;
        }
        if (renewal.mayBeDue(!events.isEmpty()) && restartRenewed(own, renewal, output)) {
            return null; // what was fetched is from the middle of a new topic
        } else if (events.keySet().stream().anyMatch(partition -> renewal.isMissing(partition.topic()))) {
            // A consumer may know a new topic before the broker describes it: which one it is has to be known first.
            events.keySet().forEach(partition -> seekBack(own, partition));
            return null;
        }
        if (!areAccepted(events)) {
            events.keySet().forEach(partition -> seekBack(own, partition));
            return null;
        }
        long now = System.nanoTime();
        if (!events.isEmpty()) {
            lastEventNanos = now;
            retries.answered();
        } else if (now - lastEventNanos >= IDLE_NANOS) {
            probe(own, renewal);
        }
        return events;
    }

    private boolean areAccepted(Map<TopicPartition, Events> events) {
        boolean areAccepted = true;
        for (PartitionSplit split : splits.values()) {
            areAccepted &= split.accepts(events.getOrDefault(split.partition(), Events.NONE));
        }
        return areAccepted;
    }

    private List<SourceBatch> decode(
            Fetcher own,
            Map<TopicPartition, Events> events,
            SplitOutput output,
            EventDecoder decoder,
            BatchBuilder builder) {
        List<SourceBatch> batches = new ArrayList<>();
        for (PartitionSplit split : splits.values()) {
            Events fetched = events.getOrDefault(split.partition(), Events.NONE);
            if (!fetched.isEmpty() || split.isDue() || (output.wantsRowPositions() && hasMoved(own, split))) {
                EventTraces traces = source.traces();
                if (traces != null) {
                    traces.begin(split.name(), fetched);
                }
                long fetchedTo = own.position(split.partition(), PROBE_TIMEOUT);
                split.consume(fetched, fetchedTo, output, decoder, builder, batches);
            }
        }
        return batches;
    }

    private List<SourceBatch> lead(
            Fetcher own, Map<TopicPartition, Events> events, boolean hasBacklog, SharedReading shared) {
        shared.prepareDecoder();
        Map<TopicPartition, SharedTail.Part> parts = new HashMap<>();
        for (PartitionSplit split : splits.values()) {
            Events fetched = events.getOrDefault(split.partition(), Events.NONE);
            if (!fetched.isEmpty() || hasMoved(own, split)) {
                parts.put(
                        split.partition(),
                        shared.decode(split, fetched, own.position(split.partition(), PROBE_TIMEOUT)));
            }
        }
        return shared.lead(parts, hasBacklog);
    }

    /** Whether the consumer has passed offsets without events, such as the markers of transactions. */
    private static boolean hasMoved(Fetcher own, PartitionSplit split) {
        return position(own, split) > split.position();
    }

    /** -1 while it is being validated, as after a leader has changed. */
    private static long position(Fetcher own, PartitionSplit split) {
        try {
            return own.position(split.partition(), Duration.ZERO);
        } catch (TimeoutException e) {
            return -1;
        }
    }

    private boolean isAnyDue() {
        for (PartitionSplit split : splits.values()) {
            if (split.isDueSoon()) {
                return true;
            }
        }
        return false;
    }

    /** Has what was fetched of a partition, and not used, fetched again. */
    private void seekBack(Fetcher own, TopicPartition partition) {
        PartitionSplit split = splits.get(partition);
        if (split != null) {
            own.seek(partition, split.fetchPosition());
        }
    }

    /**
     * Reads topics that were made anew from their beginning.
     *
     * @return whether there are any
     */
    private boolean restartRenewed(Fetcher own, TopicRenewal renewal, SplitOutput output) throws InterruptedException {
        Set<String> topics = new HashSet<>();
        splits.keySet().forEach(partition -> topics.add(partition.topic()));
        Map<String, TopicDescription> renewed = renewal.find(topics);
        missingTopic = renewal.missing();
        if (renewed.isEmpty()) {
            return false;
        }
        List<TopicPartition> there = TopicAdmin.partitions(renewed.values());
        List<PartitionSplit> gone = moves.restart(own, renewed.keySet(), there, output);
        finish(own, gone, output);
        discovery.offer(there);
        return true;
    }

    /** From any thread. */
    boolean hasReachedInitialEnds() {
        return initialEnds.areReached();
    }

    /** The splits that it has not finished; none while it waits for a deleted topic. From any thread. */
    Stream<PartitionSplit> activeSplits() {
        return missingTopic == null ? splits.values().stream() : Stream.empty();
    }

    /** What is waited for; null if nothing is. From any thread. */
    @Nullable
    String waitingFor() {
        String missing = missingTopic;
        if (missing != null) {
            return "topic '" + missing + "', which was deleted";
        }
        EventDecoder decoder = ownDecoder;
        String ofDecoder = decoder == null ? null : decoder.waitingFor();
        SharedReading shared = sharing;
        ofDecoder = ofDecoder == null && shared != null ? shared.waitingFor() : ofDecoder;
        return ofDecoder == null ? retries.waitingFor() : ofDecoder;
    }

    /** Has the consumer leave out partitions that are ahead of others; says whether there are any. */
    private boolean pauseHeldBack(Fetcher own, Set<String> heldBack) {
        Set<TopicPartition> ahead = new HashSet<>();
        splits.forEach((partition, split) -> {
            if (heldBack.contains(split.name()) || split.isFarAhead()) {
                ahead.add(partition);
            }
        });
        own.pauseOnly(ahead);
        return !ahead.isEmpty();
    }

    /** A consumer waits for a broker for ever without a word, so a silent one is asked something it has to answer. */
    private void probe(Fetcher own, TopicRenewal renewal) {
        List<TopicPartition> existing = splits.keySet().stream()
                .filter(partition -> !renewal.isMissing(partition.topic()))
                .toList();
        try {
            Map<TopicPartition, Long> ends = own.endOffsets(existing, PROBE_TIMEOUT);
            retries.answered();
            lastEventNanos = System.nanoTime();
            ends.forEach((partition, end) -> {
                PartitionSplit split = splits.get(partition);
                if (split != null) {
                    source.updateLag(split.name(), Math.max(0, end - own.position(partition, PROBE_TIMEOUT)));
                }
            });
        } catch (RetriableException e) {
            retries.noAnswer(e);
        }
    }

    /** The consumer's position counts, not the last event: markers of transactions may lie between it and the end. */
    private void finishEnded(Fetcher own, SplitOutput output) throws InterruptedException {
        List<PartitionSplit> ended = new ArrayList<>();
        for (PartitionSplit split : splits.values()) {
            if (split.hasEnd() && !split.isDue() && split.isAtEnd(own.position(split.partition(), PROBE_TIMEOUT))) {
                ended.add(split);
            }
        }
        finish(own, ended, output);
    }

    private void finish(Fetcher own, List<PartitionSplit> ended, SplitOutput output) throws InterruptedException {
        if (ended.isEmpty()) {
            return;
        }
        for (PartitionSplit split : ended) {
            splits.remove(split.partition());
            source.finishLag(split.name());
            output.finish(split.name());
        }
        own.assign(splits.keySet());
    }

    private void updateLag(Fetcher own, long now) {
        if (now - lastLagNanos < LAG_INTERVAL_NANOS) {
            return;
        }
        lastLagNanos = now;
        for (PartitionSplit split : splits.values()) {
            OptionalLong events = own.currentLag(split.partition());
            if (events.isPresent()) {
                source.updateLag(split.name(), events.getAsLong());
            }
        }
    }

    /** From any thread. */
    void pollSoon() {
        Polling polled = polling;
        if (polled != null) {
            polled.output().wake();
        }
    }

    /** Ends a poll that waits; from any thread. */
    void wakeUp() {
        Fetcher own = consumer;
        if (own != null) {
            own.wakeup();
        }
    }
}
