package io.millrace.engine.align;

import io.millrace.dataflow.LogEnds;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One running version of a pipeline on the {@link Timeline}: it is told where to end its epochs, and reports their commits. */
public final class Member {
    /** How long an input that is not needed for agreement may be late before the pipeline continues without it. */
    static final long PATIENCE_MILLIS = 2_000;

    /** A pipeline that is more epochs behind the newest tick reads at its own pace, so that its sources advance evenly. */
    private static final int MAX_EPOCHS_BEHIND = 16;

    private final Timeline timeline;
    private final Setup setup;

    /** Used only by the thread that calls {@link #next}. */
    private int maxEpochRows;

    // Guarded by the timeline.
    private final ArrayDeque<Cut> pending = new ArrayDeque<>();

    /** By upstream pipeline: the id of the point that the last cut took; negative if that cut was abandoned. */
    private final Map<String, Long> taken = new HashMap<>();

    /** By upstream pipeline: points with smaller ids may lie before what an earlier run has taken. */
    private final Map<String, Long> earliest = new HashMap<>();

    private final Map<String, Object> readableSchemas = new HashMap<>();
    private Set<String> keys = Set.of();
    private List<String> upstream = List.of();
    private List<DatabaseInput> databases = List.of();
    private long tick = -1;
    private long lastCutId;

    /** Points with smaller ids lack input that was there at its start; {@code Long.MAX_VALUE} while it is catching up. */
    private long caughtUpCutId;

    private boolean isFarBehind;
    private boolean isImpatient;
    private boolean isFirstLoad;
    private boolean isVisible;
    private boolean isClosed;
    private boolean isFrozen;
    private long waitingSinceMillis = Long.MAX_VALUE;
    private @Nullable String obstacle;

    /**
     * @param tableSources the topic of each source that reads a served table
     * @param boundedSources for each bounded source, a name that is the same in all pipelines that read the same data
     * @param schema the shape of the tables that it writes, for the {@link SchemaCheck} of its readers
     * @param wake has the pipeline ask for its {@link #next} cut soon; it must not block
     * @param latestOffsets where the partitions that it reads end now, by {@link SplitState#keyOf key}
     */
    public record Setup(
            String pipeline,
            Map<Integer, String> tableSources,
            Map<Integer, String> boundedSources,
            Object schema,
            SchemaCheck check,
            int maxEpochRows,
            Runnable wake,
            Supplier<Map<String, Long>> latestOffsets) {}

    /** Whether a pipeline can read a table that is written with a schema. */
    @FunctionalInterface
    public interface SchemaCheck {
        /**
         * @return false if it has to wait for another version of the writer
         * @throws io.millrace.data.MillraceException if waiting will not help
         */
        boolean canRead(String topic, Object schema);
    }

    Member(Timeline timeline, Setup setup) {
        this.timeline = timeline;
        this.setup = setup;
        this.maxEpochRows = setup.maxEpochRows();
    }

    /** Replaces the size of epochs that it has joined with. */
    public void setMaxEpochRows(int rows) {
        maxEpochRows = rows;
    }

    /** Names the sources that are cut only where transactions end; called before the first {@link #next}. */
    public void readDatabases(List<DatabaseInput> inputs) {
        synchronized (timeline) {
            databases = List.copyOf(inputs);
        }
    }

    /**
     * Decides where the next point is. A cut that is returned must be {@link #completed} or {@link #abandon abandoned} before this is
     * called again.
     *
     * @param isDue whether an epoch is wanted even without input, as for a timer
     * @return null if there is nothing to do, or the pipeline has to wait
     */
    public @Nullable Cut next(List<SplitState> splits, Set<Integer> endedSources, boolean isDue) {
        synchronized (timeline) {
            if (isFrozen) {
                return null;
            }
            CutResolver resolver = new CutResolver(timeline, this, splits, endedSources);
            boolean isFirst = lastCutId == 0;
            if (tick < 0) {
                tick = timeline.head();
            }
            follow(resolver.upstream());
            extendTimeline(splits, resolver);
            Cut cut = choose(resolver, isDue || isFirst);
            if (cut != null) {
                cut.id = timeline.nextId();
                lastCutId = cut.id;
                tick = cut.tick;
                taken.putAll(cut.upstream);
                databases.forEach(input -> input.begin(cut));
                pending.add(cut);
                waitingSinceMillis = Long.MAX_VALUE;
                obstacle = null;
            }
            return cut;
        }
    }

    private void follow(List<String> pipelines) {
        if (!pipelines.equals(upstream)) {
            timeline.follow(this, upstream, pipelines);
            upstream = pipelines;
        }
        taken.keySet().retainAll(pipelines);
        earliest.keySet().retainAll(pipelines);
        for (String pipeline : pipelines) {
            History history = timeline.history(pipeline);
            history.expire(timeline.nowMillis());
            Member writer = history.publisher();
            Point last = history.last();
            earliest.putIfAbsent(pipeline, writer != null ? writer.lastCutId : last != null ? last.id() : 0);
        }
    }

    /** Appends a tick if this pipeline has read further than the newest one. */
    private void extendTimeline(List<SplitState> splits, CutResolver resolver) {
        Set<String> current = new HashSet<>();
        for (SplitState split : splits) {
            String key = resolver.keyOf(split);
            if (key != null) {
                current.add(key);
            }
        }
        databases.forEach(input -> current.add(input.key()));
        if (!current.equals(keys)) {
            keys = current;
            timeline.updateSharedKeys();
        }
        Map<String, Long> further = new HashMap<>();
        long behind = 0;
        for (SplitState split : splits) {
            String key = resolver.keyOf(split);
            if (key != null && timeline.isShared(key) && split.hasGoneBack()) {
                timeline.forget(key);
            } else if (key != null && timeline.isShared(key)) {
                long newest = timeline.offsets(timeline.head()).getOrDefault(key, -1L);
                behind += Math.max(0, newest - split.position());
                if (split.proposed() > newest) {
                    further.merge(key, split.proposed(), Math::max);
                }
            }
        }
        for (DatabaseInput input : databases) {
            input.propose(splits, maxEpochRows);
            if (timeline.isShared(input.key())
                    && input.proposed() > timeline.offsets(timeline.head()).getOrDefault(input.key(), -1L)) {
                further.put(input.key(), input.proposed());
            }
        }
        isFarBehind = behind > (long) MAX_EPOCHS_BEHIND * maxEpochRows;
        if (!further.isEmpty()) {
            timeline.append(further);
        }
    }

    private @Nullable Cut choose(CutResolver resolver, boolean isDue) {
        Cut now = resolver.at(timeline.head(), !isFarBehind);
        obstacle = resolver.obstacle();
        boolean isWanted = now == null || now.advances || now.hasUnlimitedInput || isDue;
        if (!isWanted) {
            waitingSinceMillis = Long.MAX_VALUE;
            return null;
        }
        if (now != null && tick == timeline.head()) {
            timeline.append(Map.of());
        }
        Cut cut = best(resolver, isDue, true);
        if (cut != null) {
            isImpatient = false;
            cut.isNewest = now != null
                    && databases.stream().allMatch(input -> input.isNewest(cut))
                    && now.upstream.equals(cut.upstream)
                    && now.limits.equals(cut.limits);
            return cut;
        }
        waitingSinceMillis = Math.min(waitingSinceMillis, timeline.nowMillis());
        isImpatient |= timeline.nowMillis() - waitingSinceMillis >= PATIENCE_MILLIS;
        return isImpatient || isFarBehind ? best(resolver, isDue, false) : null;
    }

    /**
     * Of the ticks in reach, the one that is divisible by the highest power of two. Pipelines that take steps of different sizes then
     * still have regular points in common, and none has to run an epoch for every tick.
     *
     * @param waitsForUpstream whether a tick counts only when all upstream pipelines have caught up with it
     */
    private @Nullable Cut best(CutResolver resolver, boolean isDue, boolean waitsForUpstream) {
        Cut best = null;
        long first = Math.max(tick + 1, timeline.oldest());
        for (long candidate = timeline.lastAllowedTick(this); candidate >= first; candidate = before(candidate, best)) {
            Cut cut = waitsForUpstream && !isUpstreamAt(candidate) ? null : resolver.at(candidate, !isFarBehind);
            if (cut == null) {
                continue;
            }
            if (!cut.advances) {
                return best == null && (isDue || cut.hasUnlimitedInput) ? cut : best;
            }
            boolean isBetter = best == null
                    || (best.rows > maxEpochRows && cut.rows < best.rows)
                    || Long.numberOfTrailingZeros(candidate) > Long.numberOfTrailingZeros(best.tick);
            best = isBetter ? cut : best;
        }
        return best;
    }

    /** The next tick that can be better. Other pipelines append ticks too, so visiting all would cost more the more pipelines there are. */
    private long before(long candidate, @Nullable Cut best) {
        if (best == null || best.rows > maxEpochRows) {
            return candidate - 1;
        }
        return (candidate - 1) & -(2 * Long.lowestOneBit(best.tick));
    }

    private boolean isUpstreamAt(long wanted) {
        for (String pipeline : upstream) {
            Member writer = timeline.history(pipeline).publisher();
            if (writer != null && !writer.isFarBehind && !writer.isImpatient && !writer.isAt(wanted)) {
                return false;
            }
        }
        return true;
    }

    /** Whether the committed point that this pipeline has for a tick includes all that the tick does. */
    private boolean isAt(long wanted) {
        Point point = timeline.history(pipeline()).at(wanted);
        if (point == null || (!pending.isEmpty() && pending.getFirst().tick <= wanted)) {
            return false;
        }
        Map<String, Long> offsets = timeline.offsets(wanted);
        for (String key : keys) {
            Long offset = offsets.get(key);
            if (offset != null
                    && timeline.isShared(key)
                    && !offset.equals(point.frontier().get(key))) {
                return false;
            }
        }
        for (String pipeline : upstream) {
            Point input = timeline.history(pipeline).at(wanted);
            if (input != null && input.id() != point.frontier().getOrDefault(Point.keyOf(pipeline), 0L)) {
                return false;
            }
        }
        return isUpstreamAt(wanted);
    }

    /** Whether its tables are as they will be for a tick that it may not pass. */
    boolean restsAt(long wanted) {
        return pending.isEmpty() && (tick >= wanted || isAt(wanted) || obstacle() != null);
    }

    /** Keeps later input out of a tick at which it rests. Otherwise its readers could take different points for that tick. */
    void seal(long reached) {
        if (tick >= 0 && tick < reached && reached <= timeline.lastAllowedTick(this) && isAt(reached)) {
            tick = reached;
        }
    }

    /** Its epochs so far include only a part of the cut, so its tables are not at a point. */
    public void beginPartial(Cut cut) {
        synchronized (timeline) {
            cut.isPartial = true;
        }
    }

    /**
     * All of the cut has been taken.
     *
     * @param splits with their new positions
     */
    public void completed(Cut cut, List<SplitState> splits, Set<Integer> endedSources) {
        synchronized (timeline) {
            Map<String, Long> own = new HashMap<>();
            Map<String, Set<String>> partitions = new HashMap<>();
            for (SplitState split : splits) {
                String key = split.key();
                if (key != null && !cut.tableSources.contains(split.name().source())) {
                    // Two scans of one partition at different offsets agree with no other pipeline.
                    own.merge(key, split.position(), (a, b) -> a.equals(b) ? a : -Math.min(Math.abs(a), b));
                    partitions
                            .computeIfAbsent(split.logId() + " partitions", added -> new HashSet<>())
                            .add(key);
                }
            }
            // A reader that has not discovered a new partition yet must not agree with one that has.
            partitions.forEach((log, known) -> own.put(log, (long) known.size()));
            setup.boundedSources()
                    .forEach((source, name) ->
                            own.merge(name, endedSources.contains(source) ? CutResolver.ENDED : -cut.id, Math::min));
            databases.forEach(input -> input.addTo(own, cut));
            cut.frontier.putAll(own);
        }
    }

    /** The cut cannot be reached, because these partitions end before their limits. */
    public void abandon(Cut cut, Set<String> partitionKeys) {
        synchronized (timeline) {
            pending.remove(cut);
            taken.replaceAll((pipeline, id) -> -Math.abs(id));
            databases.forEach(DatabaseInput::abandon);
            partitionKeys.forEach(timeline::forget);
            timeline.serveReads();
        }
    }

    /**
     * The epoch that completed a cut is committed. May be repeated for the last cut when more tables have become visible.
     *
     * @param tables by topic, those that readers see
     */
    public void committed(Cut cut, Map<String, LogEnds> tables, Map<String, Long> watermarks) {
        synchronized (timeline) {
            boolean isRepeated = !pending.remove(cut);
            if (isClosed || (isRepeated && !pending.isEmpty())) {
                return;
            }
            if (!tables.isEmpty()) {
                long id = isRepeated ? timeline.nextId() : cut.id;
                Map<String, Point.Table> published = new HashMap<>();
                tables.forEach((topic, ends) ->
                        published.put(topic, new Point.Table(ends, watermarks.getOrDefault(topic, Long.MIN_VALUE))));
                isVisible = true;
                timeline.publish(this, point(id, cut, published));
            }
            timeline.serveReads();
        }
    }

    private Point point(long id, Cut cut, Map<String, Point.Table> tables) {
        Map<String, Long> frontier = new HashMap<>(cut.frontier);
        frontier.put(Point.keyOf(pipeline()), id);
        if (cut.nextChangeMillis != Long.MAX_VALUE) {
            frontier.put(Point.nextChangeKeyOf(pipeline()), cut.nextChangeMillis);
        }
        return new Point(id, cut.epoch, cut.tick, frontier, tables, setup.schema(), timeline.nowMillis());
    }

    /** In place of {@link #committed}: the results at a cut are not the query's answer yet, so the tables stay at their last point. */
    public void withheld(Cut cut) {
        synchronized (timeline) {
            pending.remove(cut);
            timeline.serveReads();
        }
    }

    /**
     * The same because rows fail, which lasts until the next point.
     *
     * @param reason null if it is not known
     */
    public void failed(Cut cut, @Nullable String reason) {
        synchronized (timeline) {
            if (!isClosed && timeline.isTracked(pipeline())) {
                timeline.history(pipeline()).fail(new History.Failure(this, point(cut.id, cut, Map.of()), reason));
            }
            withheld(cut);
        }
    }

    /**
     * Asks the sources what they have acknowledged, and waits until the upstream tables include what theirs have. From any thread, after the
     * first cut.
     *
     * @return null if one of them does not answer in time
     */
    public @Nullable AcknowledgedInput acknowledgedInput(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        List<DatabaseInput> inputs;
        Set<String> topics = new HashSet<>(tableSources().values());
        synchronized (timeline) {
            inputs = databases;
            topics.removeIf(topic -> timeline.upstreamOf(pipeline(), topic) == null);
        }
        Map<String, Long> offsets = latestOffsets(new HashMap<>());
        inputs.forEach(input -> offsets.remove(input.key()));
        Map<String, Long> boundaries = DatabaseInput.sync(inputs, deadline);
        if (boundaries == null
                || !timeline.read(topics).awaitAcknowledged(Duration.ofNanos(deadline - System.nanoTime()))) {
            return null;
        }
        Map<String, Long> points = new HashMap<>();
        synchronized (timeline) {
            for (String writer : upstream) {
                Point last = timeline.history(writer).last();
                points.put(writer, last == null ? 0 : last.id());
            }
        }
        return new AcknowledgedInput(offsets, boundaries, points);
    }

    /** What has kept the pipeline from cutting for a while, for people; null if nothing has. */
    public @Nullable String obstacle() {
        synchronized (timeline) {
            return timeline.nowMillis() - PATIENCE_MILLIS >= waitingSinceMillis ? obstacle : null;
        }
    }

    /** Its points are partial results until {@link #endCatchUp}; called before the first {@link #next}. */
    public void beginCatchUp() {
        synchronized (timeline) {
            caughtUpCutId = Long.MAX_VALUE;
        }
    }

    /** Its tables have never had all their rows, and will not until it has caught up. */
    public void beginFirstLoad() {
        synchronized (timeline) {
            isFirstLoad = true;
        }
    }

    boolean isLoadingAt(Point point) {
        return isFirstLoad && point.id() < caughtUpCutId;
    }

    /** Its last cut includes all input that was there at its start. Only the first call counts. */
    public void endCatchUp() {
        synchronized (timeline) {
            caughtUpCutId = Math.min(caughtUpCutId, lastCutId);
            timeline.serveReads();
        }
    }

    /**
     * Whether its last cut has taken each upstream table as it was when its writer had caught up, or later. The end of a topic does not show that,
     * since a reader can keep up with a table that is being filled.
     */
    public boolean hasTakenCaughtUpTables() {
        synchronized (timeline) {
            for (String topic : tableSources().values()) {
                String writer = timeline.upstreamOf(pipeline(), topic);
                if (writer != null && !hasTakenCaughtUp(writer)) {
                    return false;
                }
            }
            return true;
        }
    }

    private boolean hasTakenCaughtUp(String pipeline) {
        History history = timeline.history(pipeline);
        Member writer = history.publisher();
        if (writer != null) {
            return taken.getOrDefault(pipeline, 0L) >= writer.caughtUpCutId;
        }
        Point last = history.last();
        return timeline.versionsOf(pipeline).isEmpty() && (last == null || hasTaken(pipeline, last));
    }

    /** Whether the pipeline has something to do, and waits for others. */
    public boolean isWaiting() {
        synchronized (timeline) {
            return waitingSinceMillis != Long.MAX_VALUE;
        }
    }

    /** Whether a statement waits for this pipeline, so that it must not delay its epochs. */
    public boolean isAwaitedByRead() {
        synchronized (timeline) {
            return timeline.isHeld(this) || timeline.needsNewestEvents(this);
        }
    }

    /** Whether a statement waits until this pipeline has read all that its sources have. */
    public boolean needsNewestEvents() {
        synchronized (timeline) {
            return timeline.needsNewestEvents(this);
        }
    }

    /** Whether a pipeline that depends on this one has something to do, and waits for others. */
    public boolean isAwaitedDownstream() {
        synchronized (timeline) {
            return timeline.isAwaitedDownstream(pipeline());
        }
    }

    /** @param hasEnded whether all its input has ended and is committed */
    public void close(boolean hasEnded) {
        synchronized (timeline) {
            isClosed = true;
            timeline.leave(this, hasEnded);
        }
    }

    /** While it is frozen, it gets no further cut. */
    void setFrozen(boolean newIsFrozen) {
        isFrozen = newIsFrozen;
    }

    /** Whether it has committed the last point of each of these pipelines that it reads. */
    boolean hasTakenLastPoints(Set<String> pipelines) {
        return upstream.stream().filter(pipelines::contains).allMatch(name -> {
            Point last = timeline.history(name).last();
            return last != null
                    && hasTaken(name, last)
                    && pending.stream().allMatch(cut -> Objects.equals(cut.upstream.get(name), last.id()));
        });
    }

    boolean isRemote() {
        return tick == Long.MAX_VALUE;
    }

    /** Publishes a point of a pipeline that runs elsewhere. Such a member never cuts, and nobody waits for it to reach a tick. */
    void publishRemote(Point point, Set<String> partitionKeys) {
        tick = Long.MAX_VALUE;
        isImpatient = true;
        lastCutId = point.id();
        keys = partitionKeys;
        timeline.publish(this, point);
    }

    String pipeline() {
        return setup.pipeline();
    }

    Map<Integer, String> tableSources() {
        return setup.tableSources();
    }

    Map<Integer, String> boundedSources() {
        return setup.boundedSources();
    }

    List<DatabaseInput> databases() {
        return databases;
    }

    Set<String> keys() {
        return keys;
    }

    /** @param known where partitions end, as far as other members were asked; gets those of this one */
    public Map<String, Long> latestOffsets(Map<String, Long> known) {
        Set<String> own;
        Map<String, Long> boundaries = new HashMap<>();
        synchronized (timeline) {
            own = new HashSet<>(keys);
            databases.forEach(input -> boundaries.put(input.key(), input.latest()));
        }
        own.removeAll(boundaries.keySet());
        if (!known.keySet().containsAll(own)) {
            setup.latestOffsets().get().forEach(known::putIfAbsent);
        }
        Map<String, Long> latest = new HashMap<>(known);
        latest.keySet().retainAll(own);
        latest.putAll(boundaries);
        return latest;
    }

    void wake() {
        setup.wake().run();
    }

    List<String> upstream() {
        return upstream;
    }

    boolean showsPartialResults() {
        return pending.stream().anyMatch(cut -> cut.isPartial)
                && (isVisible || timeline.history(pipeline()).publisher() == null);
    }

    boolean mayTake(String pipeline, Point point) {
        return point.id() >= Math.max(earliest.getOrDefault(pipeline, 0L), Math.abs(taken.getOrDefault(pipeline, 0L)));
    }

    boolean hasTaken(String pipeline, Point point) {
        return point.id() == taken.getOrDefault(pipeline, 0L);
    }

    boolean canRead(String topic, Point point) {
        boolean canRead = point.schema().equals(readableSchemas.get(topic))
                || setup.check().canRead(topic, point.schema());
        if (canRead) {
            readableSchemas.put(topic, point.schema());
        }
        return canRead;
    }
}
