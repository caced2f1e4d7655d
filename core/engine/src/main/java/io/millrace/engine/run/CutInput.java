package io.millrace.engine.run;

import io.millrace.dataflow.SourceBatch;
import io.millrace.engine.align.Cut;
import io.millrace.engine.align.SplitState;
import io.millrace.engine.epoch.EpochCut;
import io.millrace.engine.epoch.SplitName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Takes the input of a {@link Cut} from the queues of a pipeline's sources. Used under the lock of {@link SourceFeeds}. */
final class CutInput {

    private static final long MIN_SPLIT_BYTES = 4L << 20;

    private final SortedMap<Integer, SourceFeed> feeds;
    private final long usualWholeBytes = Long.getLong("millrace.max-step-bytes", StepAdmission.MAX_STEP_BYTES);

    private final StepParts parts = new StepParts(usualWholeBytes);

    /** A step with more input is divided. */
    private long maxWholeBytes = usualWholeBytes;

    /** Less once a step has been divided, since nothing is gained by holding much of it then. */
    private long maxStepBytes = maxWholeBytes;

    private boolean isSmallestFirst;

    /**
     * What has been read ahead.
     *
     * @param hasNews whether splits or sources have been opened or have ended
     */
    record Ahead(List<SplitState> splits, Set<Integer> endedSources, boolean hasNews) {}

    /**
     * One split's queue at a moment.
     *
     * @param next its first batch; null if it is empty
     * @param hasSourceEnded whether an epoch was told so
     */
    record Queue(
            SplitName split, long position, @Nullable SourceBatch next, boolean hasEnded, boolean hasSourceEnded) {}

    private record Split(SplitName name, SourceFeed feed, SplitQueue queue) {}

    CutInput(SortedMap<Integer, SourceFeed> feeds) {
        this.feeds = feeds;
    }

    private List<Split> splits() {
        List<Split> splits = new ArrayList<>();
        feeds.forEach((source, feed) -> feed.queues.forEach((name, queue) -> {
            if (!queue.isEmpty() || !feed.ended.contains(name)) {
                splits.add(new Split(new SplitName(source, name), feed, queue));
            }
        }));
        return splits;
    }

    Ahead ahead(int maxRows, Function<SplitName, @Nullable String> logIds) {
        List<Split> splits = splits();
        int[] counts = batchesToTake(splits, split -> split.queue().rowsToTake(), maxRows);
        List<SplitState> states = new ArrayList<>();
        for (int i = 0; i < counts.length; i++) {
            SplitName name = splits.get(i).name();
            SplitQueue queue = splits.get(i).queue();
            states.add(new SplitState(
                    name,
                    logIds.apply(name),
                    queue.position(),
                    queue.endOf(counts[i]),
                    !queue.isEmpty() && !queue.isHeldBack(),
                    queue.goesBack()));
        }
        Set<Integer> ended = new HashSet<>();
        boolean hasNews = false;
        for (Map.Entry<Integer, SourceFeed> entry : feeds.entrySet()) {
            SourceFeed feed = entry.getValue();
            if (feed.isEndTaken) {
                ended.add(entry.getKey());
            }
            hasNews |= !feed.opened.isEmpty()
                    || !feed.drainedSplits().isEmpty()
                    || (feed.readersRunning == 0 && feed.isDrained() && !feed.isEndTaken);
        }
        return new Ahead(states, ended, hasNews);
    }

    /** Has readers continue until they reach the cut; whether they all have. */
    boolean want(Cut cut) {
        List<Split> splits = splits();
        for (Split split : splits) {
            Long limit = limit(cut, split);
            if (limit != null) {
                split.feed().wanted.put(split.name().split(), limit);
            }
        }
        long wanted = 0;
        for (SourceFeed feed : feeds.values()) {
            wanted += feed.wanted.size();
        }
        boolean isReached = true;
        for (Map.Entry<Integer, SourceFeed> entry : feeds.entrySet()) {
            SourceFeed feed = entry.getValue();
            feed.maxWantedBytes = Math.max(Math.min(MIN_SPLIT_BYTES, maxStepBytes), maxStepBytes / Math.max(1, wanted));
            feed.hasSpareBytes = this::hasSpareBytes;
            isReached &= cut.wholeSources().contains(entry.getKey()) ? feed.readersRunning == 0 : !feed.isAnyShort();
        }
        return isReached;
    }

    private boolean hasSpareBytes() {
        return wantedBytes() < maxStepBytes;
    }

    private long wantedBytes() {
        return feeds.values().stream().mapToLong(SourceFeed::wantedBytes).sum();
    }

    /** The readers of a first load are told that it is incomplete, so it need not be one epoch.  */
    void setFirstLoad(boolean isFirstLoad) {
        maxWholeBytes = isFirstLoad ? parts.firstBytes() : usualWholeBytes;
        maxStepBytes = maxWholeBytes;
    }

    /** What is left of a cut: its positions, and about how many bytes the queues will hold at a time. */
    record Rest(long positions, long bytes) {}

    Rest rest(Cut cut) {
        long positions = 0;
        double bytes = 0;
        for (Split split : splits()) {
            Long limit = limit(cut, split);
            SplitQueue queue = split.queue();
            if (limit != null && limit == Long.MAX_VALUE) {
                bytes += queue.bytes() > MIN_SPLIT_BYTES ? maxStepBytes : queue.bytes();
            } else if (limit != null && limit > queue.position()) {

                positions += limit - queue.position();
                bytes += queue.estimatedBytes(limit - queue.position());
            }
        }
        return new Rest(positions, Math.min(maxStepBytes, (long) bytes));
    }

    void wantNothing() {
        parts.endStep();
        maxStepBytes = maxWholeBytes;
        pause();
    }

    /** The step waits for its turn. */
    void pause() {
        feeds.values().forEach(feed -> feed.wanted.clear());
    }

    /** Whether the cut's input does not fit into memory. */
    boolean overflows() {
        if (splits().stream().noneMatch(CutInput::overflows)) {
            return false;
        }
        Split first = isSmallestFirst ? unfinished().get(0) : null;
        return first == null
                || overflows(first)
                || !first.feed().isShort(first.name().split());
    }

    private static boolean overflows(Split split) {
        return split.feed().overflows(split.name().split());
    }

    /** A divided step takes one split after the other. In a first load, the largest table then finds the others complete, and they find it empty. */
    void takeSmallestFirst() {
        isSmallestFirst = true;
    }

    /** The splits that are not at their wanted positions, the nearest first. */
    private List<Split> unfinished() {
        ToLongFunction<Split> rest =
                split -> split.feed().wanted.getOrDefault(split.name().split(), 0L)
                        - split.queue().position();
        return splits().stream()
                .filter(split -> rest.applyAsLong(split) > 0)
                .sorted(Comparator.comparingLong(rest))
                .toList();
    }

    List<SplitName> shortSplits() {
        return splits().stream()
                .filter(split -> split.feed().isShort(split.name().split()))
                .map(Split::name)
                .toList();
    }

    /** Everything up to the cut's limits, and an epoch's share of the splits that have none. */
    List<SourceFeeds.TakenBatch> takeAll(Cut cut, int maxRows) {
        List<Split> splits = splits();
        int[] counts = batchesToTake(
                splits, split -> isUnlimited(cut, split) ? split.queue().rowsToTake() : new int[0], maxRows);
        for (int i = 0; i < counts.length; i++) {
            counts[i] += batchesWithin(cut, splits.get(i));
        }
        return take(splits, counts);
    }

    /** What is there up to the cut's limits, or a share of about a part if that is more. */
    List<SourceFeeds.TakenBatch> takePart(Cut cut, int maxRows) {
        List<Split> splits = isSmallestFirst ? unfinished().subList(0, 1) : splits();
        Function<Split, int[]> rowsByBatch = split -> split.queue().rowsOf(batchesWithin(cut, split));
        long rows = splits.stream()
                .flatMapToInt(split -> IntStream.of(rowsByBatch.apply(split)))
                .asLongStream()
                .sum();
        long bytes = wantedBytes();
        int partRows =
                bytes <= 2 * parts.nextBytes() ? maxRows : (int) Math.min(maxRows, rows * parts.nextBytes() / bytes);
        List<SourceFeeds.TakenBatch> taken = take(splits, batchesToTake(splits, rowsByBatch, partRows));
        parts.took(bytes - wantedBytes());
        maxStepBytes = parts.nextBytes();
        return taken;
    }

    /** See {@link StepParts#ran}. */
    void ranPart(long inputRows, long revisedRows, boolean hasSpilled) {
        parts.ran(inputRows, revisedRows, hasSpilled);
        maxStepBytes = parts.nextBytes();
    }

    private static int[] batchesToTake(List<Split> splits, Function<Split, int[]> rowsByBatch, int maxRows) {
        int[][] rows = new int[splits.size()][];
        for (int i = 0; i < rows.length; i++) {
            rows[i] = rowsByBatch.apply(splits.get(i));
        }
        return EpochCut.batchesToTake(rows, maxRows);
    }

    boolean isEmpty() {
        for (SourceFeed feed : feeds.values()) {
            if (!feed.isDrained()) {
                return false;
            }
        }
        return true;
    }

    List<Queue> queues() {
        List<Queue> queues = new ArrayList<>();
        feeds.forEach((source, feed) -> feed.queues.forEach((name, queue) -> queues.add(new Queue(
                new SplitName(source, name),
                queue.position(),
                queue.peek(),
                feed.ended.contains(name),
                feed.isEndTaken))));
        return queues;
    }

    /** An epoch's share of what is there before the limits, of the splits that are known to the caller. */
    List<SourceFeeds.TakenBatch> takeWithin(Map<SplitName, Long> limits, int maxRows, List<Queue> known) {
        Set<SplitName> names = known.stream().map(Queue::split).collect(Collectors.toSet());
        List<Split> splits =
                splits().stream().filter(split -> names.contains(split.name())).toList();
        int[][] rows = new int[splits.size()][];
        for (int i = 0; i < rows.length; i++) {
            Split split = splits.get(i);
            Long limit = limits.get(split.name());
            if (limit != null) { // a split that is at its limit must not keep the reader from the others
                split.feed().wanted.put(split.name().split(), limit);
                split.feed().maxWantedBytes = MIN_SPLIT_BYTES;
            }
            rows[i] = split.queue()
                    .rowsOf(limit == null ? Integer.MAX_VALUE : split.queue().cutAt(limit, true));
        }
        return take(splits, EpochCut.batchesToTake(rows, maxRows));
    }

    private static boolean isUnlimited(Cut cut, Split split) {
        return limit(cut, split) == null
                && !cut.tableSources().contains(split.name().source());
    }

    private static int batchesWithin(Cut cut, Split split) {
        Long limit = limit(cut, split);
        // Frontiers compare the offsets of source partitions, but only the points of tables.
        return limit == null
                ? 0
                : split.queue()
                        .cutAt(limit, !cut.tableSources().contains(split.name().source()));
    }

    private static @Nullable Long limit(Cut cut, Split split) {
        return cut.wholeSources().contains(split.name().source())
                ? Long.valueOf(Long.MAX_VALUE)
                : cut.limits().get(split.name());
    }

    private static List<SourceFeeds.TakenBatch> take(List<Split> splits, int[] counts) {
        List<SourceFeeds.TakenBatch> taken = new ArrayList<>();
        for (int i = 0; i < counts.length; i++) {
            Split split = splits.get(i);
            for (int j = 0; j < counts[i]; j++) {
                taken.add(new SourceFeeds.TakenBatch(
                        split.name().source(), split.queue().remove()));
            }
        }
        return taken;
    }
}
