package io.millrace.engine.align;

import io.millrace.dataflow.LogEnds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One statement's read of tables that pipelines write. Used by one thread.
 *
 * <p>To find one point, it appends a tick that none of the pipelines behind the tables may skip. Each of them pauses from cutting that
 * epoch until it is committed, which is a few milliseconds; none waits for another's commit or for the reader.
 */
public final class Read {
    private final Timeline timeline;
    private final Set<String> topics;

    /** The pipelines that have not reached the tick yet. */
    private final Set<String> awaited = new HashSet<>();

    private final Map<String, Point> captured = new LinkedHashMap<>();
    private BiConsumer<String, LogEnds> onEnds = (topic, ends) -> {};
    private Set<String> freezing = Set.of();
    private long tick;

    Read(Timeline timeline, Set<String> topics) {
        this.timeline = timeline;
        this.topics = Set.copyOf(topics);
    }

    /** Whether the tables are written by several pipelines that may have a source in common. */
    public boolean needsPoint() {
        synchronized (timeline) {
            List<Map<String, Long>> frontiers = new ArrayList<>();
            Set<String> writers = writers();
            if (writers.size() < 2) {
                return false;
            }
            for (String writer : writers) {
                Point last = timeline.history(writer).last();
                if (last == null) {
                    return true;
                }
                frontiers.add(last.frontier());
            }
            return Frontiers.overlap(frontiers);
        }
    }

    /**
     * Waits until the tables include all events that their source topics have now, and all that their databases have committed.
     *
     * @return false if that takes too long, one of their pipelines does not run, or rows fail in spite of those events
     */
    public boolean awaitAcknowledged(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (awaitRunning(deadline) && awaitDatabases(deadline)) {
            if (!awaitCorrections(deadline)) {
                return false;
            } else if (awaitReceived(deadline)) {
                return true;
            } else if (System.nanoTime() - deadline >= 0) {
                break;
            }
        }
        return false;
    }

    /** The acknowledged events may correct the rows that fail. Returns whether they have. */
    private boolean awaitCorrections(long deadline) throws InterruptedException {
        Set<String> failing;
        synchronized (timeline) {
            failing = failing();
        }
        if (failing.isEmpty()) {
            return true;
        }
        Predicate<Point> isCurrent = inclusion();
        return awaitFresh(
                        () -> failing.stream()
                                .map(name -> timeline.history(name).failure())
                                .allMatch(failure -> failure == null || isCurrent.test(failure.point())),
                        deadline)
                && failing.stream().allMatch(name -> !timeline.isFailing(name));
    }

    /** Guarded by the timeline. */
    private Set<String> failing() {
        return pipelines().stream().filter(timeline::isFailing).collect(Collectors.toSet());
    }

    /** The same for what the databases' streams have delivered so far. */
    public boolean awaitReceived(Duration timeout) throws InterruptedException {
        return awaitReceived(System.nanoTime() + timeout.toNanos());
    }

    private boolean awaitReceived(long deadline) throws InterruptedException {
        BooleanSupplier isIncluded = acknowledged(deadline);
        return isIncluded != null
                && awaitFresh(() -> isIncluded.getAsBoolean() || !failing().isEmpty(), deadline)
                && isIncluded.getAsBoolean();
    }

    private boolean awaitFresh(BooleanSupplier condition, long deadline) throws InterruptedException {
        synchronized (timeline) {
            timeline.beginFresh(this);
            try {
                return await(condition, deadline);
            } finally {
                timeline.endFresh(this);
            }
        }
    }

    /** The readers of a pipeline with failing rows may never have started. */
    private boolean awaitRunning(long deadline) throws InterruptedException {
        synchronized (timeline) {
            return await(() -> areRunning() || !failing().isEmpty(), deadline);
        }
    }

    private boolean areRunning() {
        return pipelines().stream().allMatch(name -> timeline.history(name).isCurrent());
    }

    /** Waits until the pipelines can read all that their databases have committed. A table that is being copied holds that up. */
    private boolean awaitDatabases(long deadline) throws InterruptedException {
        List<DatabaseInput> inputs = databases();
        Map<String, Long> boundaries = DatabaseInput.sync(inputs, deadline);
        synchronized (timeline) {
            return boundaries != null
                    && await(
                            () -> inputs.stream()
                                    .allMatch(input -> input.latest() >= boundaries.getOrDefault(input.key(), 0L)),
                            deadline);
        }
    }

    private List<DatabaseInput> databases() {
        synchronized (timeline) {
            return pipelines().stream()
                    .flatMap(name -> Stream.ofNullable(timeline.history(name).running()))
                    .flatMap(member -> member.databases().stream())
                    .toList();
        }
    }

    /** The condition that {@link #awaitAcknowledged} would wait for without asking the databases; null if one of the pipelines does not run. */
    public @Nullable BooleanSupplier acknowledged() throws InterruptedException {
        return acknowledged(System.nanoTime());
    }

    private @Nullable BooleanSupplier acknowledged(long deadline) throws InterruptedException {
        synchronized (timeline) {
            if (!awaitRunning(deadline) || !areRunning()) {
                return null;
            }
        }
        Predicate<Point> isCurrent = inclusion();
        return () -> {
            synchronized (timeline) {
                return writers().stream()
                        .map(writer -> timeline.history(writer).last())
                        .allMatch(last -> last != null && isCurrent.test(last));
            }
        };
    }

    /** Whether a point of one of the pipelines includes what is acknowledged now, and what time has changed by now. */
    private Predicate<Point> inclusion() {
        List<Member> running = new ArrayList<>();
        Map<String, Long> writes = new HashMap<>();
        long nowMillis = timeline.nowMillis();
        synchronized (timeline) {
            for (String name : pipelines()) {
                Member member = timeline.history(name).running();
                if (member != null) {
                    running.add(member);
                }
                Point last = timeline.history(name).last();
                // Without sources, as for a table that clients write, what is acknowledged is its last point.
                if (member != null
                        && last != null
                        && member.keys().isEmpty()
                        && member.tableSources().isEmpty()) {
                    writes.put(Point.keyOf(name), last.id());
                }
            }
        }
        Map<String, Map<String, Long>> ends = new HashMap<>();
        Map<String, Long> known = new HashMap<>();
        for (Member member : running) {
            ends.put(member.pipeline(), member.latestOffsets(known));
        }
        return point -> includes(point, ends, writes) && point.isValidAt(nowMillis);
    }

    private static boolean includes(
            Point point, Map<String, Map<String, Long>> endsByPipeline, Map<String, Long> writes) {
        for (Map.Entry<String, Long> write : writes.entrySet()) {
            if (point.frontier().getOrDefault(write.getKey(), Long.MAX_VALUE) < write.getValue()) {
                return false;
            }
        }
        for (Map.Entry<String, Map<String, Long>> pipeline : endsByPipeline.entrySet()) {
            if (!point.frontier().containsKey(Point.keyOf(pipeline.getKey()))) {
                continue; // it is not behind this point, or its table is only looked up, or read like any other topic
            }
            for (Map.Entry<String, Long> end : pipeline.getValue().entrySet()) {
                if (Math.abs(point.frontier().getOrDefault(end.getKey(), 0L)) < end.getValue()) {
                    return false;
                }
            }
        }
        return true;
    }

    /**
     * Finds a point that all tables reach.
     *
     * @param ends told where each table's topic ends at that point, before the table can advance; it must not block
     * @return false if that takes too long, or the pipelines cannot agree since one is stopped or far behind
     */
    public boolean awaitPoint(BiConsumer<String, LogEnds> ends, Duration timeout) throws InterruptedException {
        synchronized (timeline) {
            reserve(ends);
            try {
                return awaitReserved(topics, timeout);
            } finally {
                release();
            }
        }
    }

    /** The first half of {@link #awaitPoint}, which does not wait. The pipelines keep to the point until {@link #release}. */
    public void reserve(BiConsumer<String, LogEnds> ends) {
        synchronized (timeline) {
            onEnds = ends;
            captured.clear();
            awaited.addAll(pipelines());
            tick = timeline.append(Map.of());
            timeline.begin(this);
        }
    }

    /** The second half, for some of the tables. */
    public boolean awaitReserved(Set<String> some, Duration timeout) throws InterruptedException {
        synchronized (timeline) {
            Read part = new Read(timeline, some);
            Set<String> behind = part.pipelines();
            return await(() -> Collections.disjoint(awaited, behind), System.nanoTime() + timeout.toNanos())
                    && captured.keySet().containsAll(part.writers())
                    && haveAgreed(part.writers());
        }
    }

    public void release() {
        synchronized (timeline) {
            timeline.end(this);
        }
    }

    private boolean haveAgreed(Set<String> writers) {
        return Frontiers.agree(writers.stream()
                .map(writer -> Objects.requireNonNull(captured.get(writer)).frontier())
                .toList());
    }

    /** After {@link #awaitPoint}: where a table was at that point; null if it did not get there. */
    public @Nullable TablePoint pointOf(String topic) {
        synchronized (timeline) {
            String writer = timeline.writerOf(topic);
            return writer == null ? null : TablePoint.of(captured.get(writer), topic);
        }
    }

    /** One attempt of {@link Timeline#drain}. */
    boolean freeze(Set<String> pipelines, Duration timeout) throws InterruptedException {
        synchronized (timeline) {
            freezing = pipelines;
            // The points need not agree: it is enough that their readers have taken them.
            var unused = awaitPoint((topic, ends) -> {}, timeout);
            return awaited.isEmpty()
                    && await(
                            () -> pipelines.stream()
                                    .flatMap(name -> timeline.versionsOf(name).stream())
                                    .allMatch(member -> member.hasTakenLastPoints(pipelines)),
                            System.nanoTime() + timeout.toNanos());
        }
    }

    private boolean await(BooleanSupplier condition, long deadlineNanos) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            long left = deadlineNanos - System.nanoTime();
            if (left <= 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(timeline, left);
        }
        return true;
    }

    /** Whether one of the tables depends on a pipeline that runs in a job. */
    public boolean hasRemoteWriter() {
        synchronized (timeline) {
            return pipelines().stream()
                    .flatMap(name -> timeline.versionsOf(name).stream())
                    .anyMatch(Member::isRemote);
        }
    }

    /** For a read of one table, after {@link #awaitPoint} has succeeded: the epoch of its writer at that point. */
    public long epoch() {
        synchronized (timeline) {
            return captured.values().iterator().next().epoch();
        }
    }

    long tick() {
        return tick;
    }

    boolean dependsOn(Member member) {
        return topics.stream().anyMatch(topic -> timeline.pipelinesBehind(topic).contains(member.pipeline()))
                && timeline.isTracked(member.pipeline());
    }

    Set<String> awaited() {
        return awaited;
    }

    boolean holds(Member member) {
        return awaited.contains(member.pipeline())
                && member.equals(timeline.history(member.pipeline()).publisher());
    }

    /** Captures the pipelines that are at the tick. */
    void advance() {
        for (String pipeline : List.copyOf(awaited)) {
            History history = timeline.history(pipeline);
            Member member = history.publisher();
            if (member == null || member.restsAt(tick)) {
                awaited.remove(pipeline);
                capture(pipeline, history);
                if (member != null) {
                    member.seal(tick);
                    if (freezing.contains(pipeline)) {
                        member.setFrozen(true);
                    }
                    member.wake();
                }
            }
        }
    }

    private void capture(String pipeline, History history) {
        Point point = history.last();
        if (point != null && writers().contains(pipeline)) {
            captured.put(pipeline, point);
            point.tables().forEach((topic, table) -> {
                if (topics.contains(topic)) {
                    onEnds.accept(topic, table.ends());
                }
            });
        }
    }

    private Set<String> writers() {
        Set<String> writers = new HashSet<>();
        for (String topic : topics) {
            String writer = timeline.writerOf(topic);
            if (writer != null) {
                writers.add(writer);
            }
        }
        return writers;
    }

    Set<String> pipelines() {
        Set<String> pipelines = new HashSet<>();
        topics.forEach(topic -> pipelines.addAll(timeline.pipelinesBehind(topic)));
        pipelines.removeIf(pipeline -> !timeline.isTracked(pipeline));
        return pipelines;
    }
}
