package io.millrace.engine.job;

import io.millrace.engine.align.Cut;
import io.millrace.engine.align.SplitState;
import io.millrace.engine.epoch.SplitName;
import io.millrace.engine.run.SliceInput;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Decides what the slices of one task of stage 0 take in an epoch. Gated sources are taken up to the tick's cut. The readers of a partition
 * are kept at the same offset, so that the tables of different pipelines agree.
 */
final class StageInput {
    /** How long an epoch waits for readers that are behind. It then takes what is there, and the next one continues. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A candidate reads a partition at its own pace until it is within so many offsets of the other readers. */
    private static final long NEAR_OFFSETS = 1 << 16;

    private final Semaphore changes = new Semaphore(0);

    /** What one slice is to take. */
    private record Goal(HostedSlice slice, SliceInput input, Cut cut, List<InputCut.SourceCut> gated) {}

    /** A reader has handed something over. From any thread. */
    void signal() {
        changes.release();
    }

    Report.Input probe(Collection<HostedSlice> slices) {
        boolean isReady =
                slices.stream().map(HostedSlice::input).allMatch(input -> input == null || input.ahead() != null);
        return new Report.Input(isReady, true, true, true, 0);
    }

    /** Gives each slice its rows. */
    Report.Input feed(Collection<HostedSlice> slices, Tick tick) throws InterruptedException {
        List<Goal> goals =
                goals(slices.stream().filter(slice -> !slice.isFilling(tick)).toList(), tick.sourceCuts());
        boolean isAnyFilling = goals.size() < slices.size();
        boolean haveCandidatesCaughtUp = align(goals) && !isAnyFilling;
        Set<Goal> partial = take(goals);
        boolean isWhole = true;
        long completeMillis = Long.MAX_VALUE;
        long mostRows = isAnyFilling ? Long.MAX_VALUE : 0;
        for (Goal goal : goals) {
            mostRows = Math.max(mostRows, goal.input().feed(goal.slice().slice()));
            boolean isCandidate = goal.slice().isCandidate();
            completeMillis = Math.min(completeMillis, goal.slice().completeMillis());
            haveCandidatesCaughtUp &=
                    !isCandidate || goal.input().unreadSources().isEmpty();
            if (partial.contains(goal)) {
                haveCandidatesCaughtUp &= !isCandidate || goal.gated().isEmpty();
                isWhole &= isCandidate || goal.gated().isEmpty();
                mostRows = Long.MAX_VALUE;
            } else {
                goal.gated()
                        .forEach(source ->
                                goal.slice().slice().advanceWatermark(source.source(), source.watermarkMillis()));
            }
        }
        return new Report.Input(true, isWhole, areAligned(goals), haveCandidatesCaughtUp, mostRows, completeMillis);
    }

    private static List<Goal> goals(Collection<HostedSlice> slices, List<InputCut.SourceCut> cuts) {
        List<Goal> goals = new ArrayList<>();
        for (HostedSlice slice : slices) {
            SliceInput input = Objects.requireNonNull(slice.input());
            List<InputCut.SourceCut> gated = cuts.stream()
                    .filter(source -> source.pipeline() == slice.pipeline())
                    .toList();
            Map<SplitName, Long> limits = new HashMap<>();
            gated.forEach(source ->
                    source.ends().forEach((split, end) -> limits.put(new SplitName(source.source(), split), end)));
            Goal goal = new Goal(
                    slice,
                    input,
                    Cut.of(
                            limits,
                            gated.stream().map(InputCut.SourceCut::source).collect(Collectors.toSet())),
                    gated);
            goals.add(goal);
        }
        return goals;
    }

    /** Gives the readers of each partition the same limit. Returns false if a candidate is too far behind for that. */
    private static boolean align(List<Goal> goals) {
        Map<Goal, List<SplitState>> free = new LinkedHashMap<>();
        Map<String, Long> furthest = new HashMap<>();
        for (Goal goal : goals) {
            List<SplitState> splits = new ArrayList<>(partitions(goal));
            free.put(goal, splits);
            splits.forEach(split -> furthest.merge(keyOf(split), split.position(), Math::max));
        }
        boolean areNear = true;
        for (Map.Entry<Goal, List<SplitState>> each : free.entrySet()) {
            areNear &= !each.getKey().slice().isCandidate()
                    || !each.getValue()
                            .removeIf(
                                    split -> furthest.getOrDefault(keyOf(split), 0L) - split.position() > NEAR_OFFSETS);
        }
        Map<String, List<SplitState>> byPartition = new HashMap<>();
        free.values()
                .forEach(splits -> splits.forEach(split -> byPartition
                        .computeIfAbsent(keyOf(split), first -> new ArrayList<>())
                        .add(split)));
        free.forEach((goal, splits) -> splits.forEach(split -> {
            List<SplitState> readers = Objects.requireNonNull(byPartition.get(keyOf(split)));
            if (readers.size() > 1 && readers.stream().noneMatch(SplitState::hasGoneBack)) {
                LongSummaryStatistics positions =
                        readers.stream().mapToLong(SplitState::position).summaryStatistics();
                long end = positions.getMin() < positions.getMax()
                        ? positions.getMax()
                        : readers.stream().mapToLong(SplitState::proposed).max().orElseThrow();
                goal.cut().limits().put(split.name(), end);
            }
        }));
        return areNear;
    }

    /** The splits that are partitions of a log, and not gated. */
    private static List<SplitState> partitions(Goal goal) {
        return Objects.requireNonNull(goal.input().ahead(), "the splits are open").stream()
                .filter(split -> split.logId() != null
                        && !goal.cut().tableSources().contains(split.name().source()))
                .toList();
    }

    private static String keyOf(SplitState split) {
        return SplitState.keyOf(
                Objects.requireNonNull(split.logId()), split.name().split());
    }

    /** Returns the goals that were not reached. */
    private Set<Goal> take(List<Goal> goals) throws InterruptedException {
        long deadline = System.nanoTime() + PATIENCE_NANOS;
        Set<Goal> partial = new HashSet<>();
        List<Goal> waiting = new ArrayList<>(goals);
        do {
            changes.drainPermits();
            waiting.removeIf(goal -> {
                SliceInput.Outcome outcome = goal.input().take(goal.cut());
                if (outcome == SliceInput.Outcome.PARTIAL) {
                    partial.add(goal);
                }
                return outcome != SliceInput.Outcome.WAITING;
            });
        } while (!waiting.isEmpty()
                && System.nanoTime() - deadline < 0
                && changes.tryAcquire(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
        waiting.forEach(goal -> goal.input().takeAvailable(goal.cut()));
        partial.addAll(waiting);
        return partial;
    }

    /** Whether all sources that read a log have the same partitions of it, at the same offsets. */
    private static boolean areAligned(List<Goal> goals) {
        Map<String, Map<String, Long>> byLog = new HashMap<>();
        for (Goal goal : goals) {
            Map<List<Object>, Map<String, Long>> bySource = new HashMap<>();
            for (SplitState split : goal.slice().isCandidate() ? List.<SplitState>of() : partitions(goal)) {
                bySource.computeIfAbsent(
                                List.of(
                                        Objects.requireNonNull(split.logId()),
                                        split.name().source()),
                                first -> new HashMap<>())
                        .put(split.name().split(), split.position());
            }
            for (Map.Entry<List<Object>, Map<String, Long>> source : bySource.entrySet()) {
                if (!byLog.computeIfAbsent((String) source.getKey().get(0), first -> source.getValue())
                        .equals(source.getValue())) {
                    return false;
                }
            }
        }
        return true;
    }
}
