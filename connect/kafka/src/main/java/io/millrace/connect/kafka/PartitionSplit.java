package io.millrace.connect.kafka;

import io.millrace.connect.format.DecodeException;
import io.millrace.data.BatchBuilder;
import io.millrace.data.ErrorCode;
import io.millrace.data.Limits;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.EventFingerprints;
import io.millrace.dataflow.LastEvent;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SplitOutput;
import io.millrace.kafka.DeadLetterHeaders;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One partition while it is read: where it is, where it ends, and its events cut into batches. Each batch begins where the
 * last one ended, also where the log has no events any more.
 *
 * <p>While epochs of before a restart are run again, batches end where theirs did. What is fetched waits here until it reaches
 * that far. Events that the log has lost since then are missing in them, which the engine sees from their fingerprints.
 */
final class PartitionSplit {
    private static final byte[] RESENT = DeadLetterHeaders.RESENT.getBytes(StandardCharsets.UTF_8);
    private static final Logger LOG = LoggerFactory.getLogger(PartitionSplit.class);

    private final TopicPartition partition;
    private final String name;
    private final long end;
    private final long rowLimit;

    private long start;
    private boolean hasBegun;

    /** Where the next batch begins; written by the reader alone. */
    private volatile long position;

    private long rows;

    /** Whether batches may have to end where earlier ones did; once there are none left, there are no more. */
    private boolean repeats = true;

    /** From here on the log has what was not read before the restart, whatever the position says. */
    private long knownEnd = Long.MAX_VALUE;

    private boolean keepsRowPositions;
    private boolean isLossTold;
    private boolean isFollowing;

    /** Null until an event was read. */
    private @Nullable LastEvent lastEvent;

    /** The newest leader that is known to continue the log that was read. */
    private int verifiedLeaderEpoch = -1;

    /** The newest leader whose events were fetched. */
    private int seenLeaderEpoch = -1;
    /** Whether it has given all that the followed process has taken so far. */
    private boolean isLevel;

    private Events waiting = Events.NONE;

    /** Gets the events that are handed over for the first time. */
    private Consumer<Events> onNewEvents = events -> {};

    /** Stand for events that cannot be read; they go with the next batch. */
    private List<DeadLetter> damaged = List.of();

    /** Written by the reader alone. */
    private volatile PartitionCoverage coverage;

    private volatile boolean hasLostEvents;

    /**
     * @param start position of the first event
     * @param end position behind the last event; Long.MAX_VALUE if there is no end
     * @param rowLimit rows to read at most
     */
    PartitionSplit(TopicPartition partition, long start, long end, long rowLimit) {
        this.partition = partition;
        this.name = nameOf(partition);
        this.start = start;
        this.position = start;
        this.end = end;
        this.rowLimit = rowLimit;
        this.coverage = PartitionCoverage.startingAt(start, System.currentTimeMillis());
    }

    /** As the engine knows a partition: {@code orders-0}. */
    static String nameOf(TopicPartition partition) {
        return partition.topic() + "-" + partition.partition();
    }

    /** The reverse of {@link #nameOf}. */
    static TopicPartition partitionOf(String split) {
        int dash = split.lastIndexOf('-');
        return new TopicPartition(split.substring(0, dash), Integer.parseInt(split.substring(dash + 1)));
    }

    PartitionCoverage coverage() {
        return coverage;
    }

    void onNewEvents(Consumer<Events> listener) {
        onNewEvents = listener;
    }

    /** Sets what was read before a restart. */
    void resume(PartitionCoverage before) {
        coverage = before;
    }

    /** Whether events that were read are gone, because the topic was recreated or the log was truncated. */
    boolean hasLostEvents() {
        return hasLostEvents;
    }

    TopicPartition partition() {
        return partition;
    }

    String name() {
        return name;
    }

    long start() {
        return start;
    }

    long end() {
        return end;
    }

    long position() {
        return position;
    }

    /** The first offset that no epoch has read: the position, or the end of the epochs that are still to be replayed. */
    long firstUnread(SplitOutput output) {
        long first = position;
        for (long next = output.endOfBatch(name, first);
                next < SplitOutput.NOT_YET;
                next = output.endOfBatch(name, first)) {
            first = next;
        }
        return first;
    }

    /** Whether what the log has before the position is what was read. */
    boolean hasBegun() {
        return hasBegun;
    }

    /** Goes on in the log of before a restart, which ends at {@code logEnd} now: usually not before the position. */
    void goOnIn(long logEnd) {
        hasBegun = true;
        knownEnd = logEnd;
        coverage = coverage.truncatedAt(logEnd); // the reader may have been ahead of the state
    }

    /** Null if it is not known. */
    @Nullable
    LastEvent lastEvent() {
        LastEvent last = lastEvent;
        return last == null ? null : new LastEvent(last.position(), last.fingerprint(), Math.min(position, knownEnd));
    }

    void setLastEvent(LastEvent event) {
        lastEvent = event;
        verifiedLeaderEpoch = Math.max(verifiedLeaderEpoch, Fingerprints.leaderEpoch(event.fingerprint()));
    }

    /**
     * Whether these fetched events may be used. If a new leader wrote them, it may have lost events that were read and reused their offsets;
     * the split then {@link #needsVerification}. Kafka's consumer checks that too, but not after a seek.
     */
    boolean accepts(Events events) {
        if (lastEvent != null && !events.isEmpty() && waiting.isEmpty()) {
            int telling = events.offset(0) < position ? events.size() - 1 : 0;
            seenLeaderEpoch = Math.max(seenLeaderEpoch, events.leaderEpoch(telling));
        }
        return !needsVerification();
    }

    boolean needsVerification() {
        return lastEvent != null && seenLeaderEpoch > verifiedLeaderEpoch;
    }

    void verified() {
        verifiedLeaderEpoch = Math.max(verifiedLeaderEpoch, seenLeaderEpoch);
    }

    /** Gives only the batches of another process, which goes on reading. */
    void follow() {
        isFollowing = true;
        if (isLossTold) {
            failIfFollowing();
        }
        knownEnd = Long.MAX_VALUE;
    }

    private void failIfFollowing() {
        if (isFollowing) {
            throw new MillraceException(
                    ErrorCode.DATA, name + " no longer has the events from offset " + position + " on");
        }
    }

    /** Whether so much waits for the followed process that no more is to be fetched. */
    boolean isFarAhead() {
        return isLevel && waiting.size() >= Limits.BATCH_ROWS;
    }

    /** Whether a batch may be due before the next event comes. */
    boolean isDueSoon() {
        return isDue() && !(isLevel && waiting.isEmpty());
    }

    /** The topic was made anew: whatever was read before is not in it, and the next event is its first. */
    void beginAnew(long beginning) {
        failIfFollowing();
        hasBegun = false;
        start = beginning;
        hasLostEvents |= coverage.events() > 0;
        restartCoverage(beginning);
        goBack(beginning);
    }

    /** The log goes on at {@code next}: events before it are gone, or are others than those that were read. */
    void moveTo(long next) {
        failIfFollowing();
        if (coverage.events() == 0) {
            restartCoverage(next);
        }
        if (next < position) {
            goBack(next);
        } else {
            waiting = Events.NONE;
        }
    }

    private void restartCoverage(long offset) {
        coverage = hasLostEvents
                ? coverage.restartedAt(offset)
                : PartitionCoverage.startingAt(offset, System.currentTimeMillis());
    }

    private void goBack(long next) {
        lastEvent = null;
        verifiedLeaderEpoch = -1;
        seenLeaderEpoch = -1;
        waiting = Events.NONE;
        isLossTold = true;
        knownEnd = next;
        if (!repeats) {
            leaveKnown();
        }
    }

    /** Where the consumer has to be for the next batch; what was fetched for it before is forgotten. */
    long fetchPosition() {
        waiting = Events.NONE;
        return Math.min(position, knownEnd);
    }

    /** Leaves out events that cannot be read, for which the dead letter stands. */
    void skip(DeadLetter letter) {
        damaged = new ArrayList<>(damaged);
        damaged.add(letter);
    }

    boolean hasEnd() {
        return end != Long.MAX_VALUE || rowLimit != Long.MAX_VALUE;
    }

    /** Whether nothing is left to read, the consumer being at {@code consumerPosition}. */
    boolean isAtEnd(long consumerPosition) {
        return consumerPosition >= end || rows >= rowLimit;
    }

    /** Whether there may be a batch to hand over although no event was fetched. */
    boolean isDue() {
        return repeats || !damaged.isEmpty();
    }

    /**
     * Decodes fetched events into batches; those behind the end are left out.
     *
     * @param fetchedTo where the consumer is: the log has no events before it but those that it has given
     * @param output says where batches have to end
     */
    void consume(
            Events fetched,
            long fetchedTo,
            SplitOutput output,
            EventDecoder decoder,
            BatchBuilder builder,
            List<SourceBatch> batches) {
        Events events = waiting.followedBy(fetched);
        keepsRowPositions = output.wantsRowPositions();
        int index = 0;
        while (isDue() || index < events.size()) {
            long batchEnd = repeats ? output.endOfBatch(name, position) : Long.MAX_VALUE;
            repeats = batchEnd != Long.MAX_VALUE;
            isLevel = batchEnd == SplitOutput.NOT_YET;
            if (repeats) {
                if (isLevel || fetchedTo < Math.min(batchEnd, knownEnd)) {
                    break;
                }
            } else {
                leaveKnown();
                boolean isOver = index == events.size() || isAtEnd(events.offset(index));
                if (isOver && damaged.isEmpty()) {
                    index = events.size();
                    break;
                }
            }
            index = consumeBatch(events, index, fetchedTo, batchEnd, decoder, builder, batches);
        }
        if (keepsRowPositions && !repeats && !hasEnd() && index == events.size() && fetchedTo > position) {
            batches.add(new SourceBatch(
                    name,
                    position,
                    fetchedTo,
                    null,
                    List.of(),
                    Long.MIN_VALUE,
                    Long.MIN_VALUE,
                    null,
                    EventFingerprints.EMPTY));
            position = fetchedTo;
        }
        waiting = events.slice(index, events.size());
    }

    /** Whether it simply reads on, so that batches which another reader has made will do. */
    boolean canShare() {
        return !isDue() && waiting.isEmpty() && knownEnd == Long.MAX_VALUE && !hasEnd() && !isFollowing;
    }

    /** The batches of the events from its position on, which stays where it is. */
    List<SourceBatch> decodeAhead(Events events, long fetchedTo, EventDecoder decoder, BatchBuilder builder) {
        PartitionSplit ahead = new PartitionSplit(partition, position, Long.MAX_VALUE, Long.MAX_VALUE);
        ahead.repeats = false;
        ahead.keepsRowPositions = true;
        List<SourceBatch> batches = new ArrayList<>();
        int index = 0;
        do {
            index = ahead.consumeBatch(events, index, fetchedTo, Long.MAX_VALUE, decoder, builder, batches);
        } while (index < events.size());
        return batches;
    }

    /** The batches of these events, up to {@code next}, were handed over. */
    void skipTo(long next, Events events) {
        if (!events.isEmpty()) {
            int last = events.size() - 1;
            setLastEvent(new LastEvent(events.offset(last), Fingerprints.of(events, last), next));
            coverage = coverage.with(events);
            if (!repeats) {
                onNewEvents.accept(events);
            }
        }
        position = next;
        hasBegun = true;
    }

    /** All is run again that was read before: the next event is the first that is new. */
    private void leaveKnown() {
        if (position > knownEnd) {
            if (!isLossTold) {
                LOG.warn(
                        "{} was read up to offset {}, and its log ends at {}: the last events are lost. Their results remain; reading continues at {}.",
                        partition,
                        position,
                        knownEnd,
                        knownEnd);
            }
            hasLostEvents |= coverage.events() > 0;
            coverage = coverage.truncatedAt(knownEnd);
            position = knownEnd;
            lastEvent = null;
        }
        knownEnd = Long.MAX_VALUE;
        isLossTold = false;
    }

    /**
     * Adds one batch of the events from {@code first}; returns the index behind the last one in it.
     *
     * @param batchEnd where it has to end; Long.MAX_VALUE: when it is large enough
     */
    private int consumeBatch(
            Events events,
            int first,
            long fetchedTo,
            long batchEnd,
            EventDecoder decoder,
            BatchBuilder builder,
            List<SourceBatch> batches) {
        List<DeadLetter> deadLetters = damaged;
        damaged = List.of();
        long lastOffset = Math.min(end, Math.min(batchEnd, knownEnd));
        long bytes = 0;
        int index = first;
        List<SourceBatch.Resent> resent = new ArrayList<>(0);
        long[] offsets = new long[keepsRowPositions ? Math.min(events.size() - first, Limits.BATCH_ROWS) : 0];
        while (index < events.size()
                && events.offset(index) < lastOffset
                && (repeats || (builder.size() < Limits.BATCH_ROWS && bytes < Limits.BATCH_BYTES))
                && rows + builder.size() < rowLimit) {
            int row = builder.size();
            try {
                decoder.decode(events, index, builder);
            } catch (DecodeException e) {
                if (deadLetters.isEmpty()) {
                    deadLetters = new ArrayList<>();
                }
                deadLetters.add(deadLetter(events, index, e.getMessage()));
            }
            if (keepsRowPositions) {
                offsets = builder.size() <= offsets.length ? offsets : Arrays.copyOf(offsets, 2 * builder.size());
                Arrays.fill(offsets, row, builder.size(), events.offset(index));
            }
            ByteBuffer original = events.header(index, RESENT);
            if (original != null) {
                addResent(events.offset(index), original, resent);
            }
            bytes += Math.max(0, events.valueSize(index));
            index++;
        }
        decoder.release();
        if (rows + builder.size() > rowLimit) {
            builder.truncate((int) (rowLimit - rows)); // an event can hold several rows
        }
        rows += builder.size();
        // Behind the last event there may be others that the log has lost, and markers of transactions.
        long read = index < events.size() ? events.offset(index) : fetchedTo;
        long next = repeats ? batchEnd : Math.min(end, read);
        long[] rowPositions = null;
        if (keepsRowPositions) {
            rowPositions = offsets.length == builder.size() ? offsets : Arrays.copyOf(offsets, builder.size());
        }
        batches.add(new SourceBatch(
                name,
                position,
                next,
                builder.isEmpty() ? null : builder.build(),
                deadLetters,
                index == first ? Long.MIN_VALUE : timestamp(events, first),
                index == first ? Long.MIN_VALUE : timestamp(events, index - 1),
                rowPositions,
                fingerprints(events.slice(first, index)),
                resent));
        skipTo(next, events.slice(first, index));
        return index;
    }

    /** A header that names no earlier offset was copied from another topic, and means nothing here. */
    private static void addResent(long offset, ByteBuffer header, List<SourceBatch.Resent> resent) {
        String text = StandardCharsets.US_ASCII.decode(header).toString();
        if (text.matches("[0-9]{1,18}") && Long.parseLong(text) < offset) {
            resent.add(new SourceBatch.Resent(offset, Long.parseLong(text)));
        }
    }

    private static EventFingerprints fingerprints(Events events) {
        long[] offsets = new long[events.size()];
        long[] fingerprints = new long[offsets.length];
        for (int i = 0; i < offsets.length; i++) {
            offsets[i] = events.offset(i);
            fingerprints[i] = Fingerprints.of(events, i);
        }
        return new EventFingerprints(offsets, fingerprints, offsets.length);
    }

    static DeadLetter deadLetter(Events events, int event, @Nullable String reason) {
        byte[] value = events.copyOfValue(event);
        return new DeadLetter(
                events.copyOfKey(event),
                value == null ? new byte[0] : value,
                events.partition().topic(),
                events.partition().partition(),
                events.offset(event),
                timestamp(events, event),
                String.valueOf(reason));
    }

    private static long timestamp(Events events, int event) {
        long millis = events.timestamp(event);
        return millis == ConsumerRecord.NO_TIMESTAMP ? Long.MIN_VALUE : millis;
    }
}
