package io.millrace.engine.align;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The common clock of a project's pipelines.
 *
 * <p>A <em>tick</em> holds an offset for every partition that several pipelines read. A pipeline that has read beyond the newest tick appends one,
 * so no pipeline waits for a slower one. Each pipeline ends its epochs at ticks and publishes a {@link Point} when an epoch is committed.
 * A pipeline that reads tables takes them up to points whose frontiers agree.
 *
 * <p>Results are right because frontiers are compared; ticks only make sure that agreeing points come up. So nothing here is stored: after
 * a restart, pipelines meet again at the next tick.
 *
 * <p>Thread-safe. Its monitor also guards all members and reads.
 */
public final class Timeline {
    private static final int MAX_TICKS = 4_096;

    private final InstantSource clock;

    /** The offsets of the ticks up to {@link #head}. */
    private final RecentList<Map<String, Long>> ticks = new RecentList<>();

    private final Map<String, String> writers = new HashMap<>();
    private final Map<String, Set<String>> reads = new HashMap<>();

    /** Tables whose writer cannot tell where its epochs end. They are read like any other topic. */
    private final Set<String> untracked = new HashSet<>();

    private final Map<String, History> histories = new HashMap<>();
    private final List<Member> members = new ArrayList<>();

    // Indexes, so that the work for one epoch does not grow with the number of pipelines.
    private final Map<String, Set<String>> writtenBy = new HashMap<>();
    private final Map<String, List<Member>> versions = new HashMap<>();
    private final Map<String, List<Member>> readers = new HashMap<>();
    private final Map<String, Set<String>> behind = new HashMap<>();

    private final List<Read> pendingReads = new ArrayList<>();

    /** Those that wait for acknowledged events to reach their tables. */
    private final List<Read> freshReads = new ArrayList<>();

    private Set<String> sharedKeys = Set.of();
    private long head;
    private long lastId;
    private volatile Predicate<String> isTableBehind = topic -> false;

    public Timeline(InstantSource clock) {
        this.clock = clock;
        ticks.add(Map.of());
    }

    /**
     * Says which tables a pipeline writes and reads, by topic, in place of what was said before. Readers of a table wait for its writer's
     * first point.
     */
    public synchronized void declare(String pipeline, Set<String> written, Set<String> read) {
        writers.values().removeIf(pipeline::equals);
        written.forEach(topic -> writers.put(topic, pipeline));
        reads.put(pipeline, Set.copyOf(read));
        writtenBy.put(pipeline, Set.copyOf(written));
        behind.clear();
        if (written.isEmpty()) {
            histories.remove(pipeline);
        } else {
            history(pipeline); // it counts as stopped from now on, until it has run
        }
        members.forEach(Member::wake);
    }

    /** The tables of a stopped pipeline are about to be emptied, so they are at none of its points any more. */
    public synchronized void forgetPoints(String pipeline) {
        histories.computeIfPresent(pipeline, (same, before) -> new History(nowMillis()));
    }

    /**
     * Makes pipelines wait for their own tables.
     *
     * @param isBehind whether the table of a topic has long had committed rows left to apply; asked before each epoch, so it must be cheap
     */
    public void holdWritersWhile(Predicate<String> isBehind) {
        isTableBehind = isBehind;
    }

    /** See {@link #holdWritersWhile}. */
    public boolean isTableBehind(String topic) {
        return isTableBehind.test(topic);
    }

    /** Adds a running version of a pipeline. It is to be closed when that ends. */
    public synchronized Member join(Member.Setup setup) {
        Member member = new Member(this, setup);
        members.add(member);
        versions.computeIfAbsent(setup.pipeline(), added -> new ArrayList<>()).add(member);
        return member;
    }

    /** The pipeline that writes a table; null if the table is read like any other topic. */
    public synchronized @Nullable String writerOf(String topic) {
        return untracked.contains(topic) ? null : writers.get(topic);
    }

    /** The pipelines that a table depends on, its writer included. */
    public synchronized Set<String> pipelinesBehind(String topic) {
        return behind.computeIfAbsent(topic, added -> {
            Set<String> found = new HashSet<>();
            addPipelinesBehind(topic, found);
            return Collections.unmodifiableSet(found);
        });
    }

    /** The pipelines whose tables a pipeline reads, except those that depend on it in turn. */
    public synchronized List<String> writersReadBy(String pipeline) {
        List<String> found = new ArrayList<>();
        for (String topic : reads.getOrDefault(pipeline, Set.of())) {
            String writer = writers.get(topic);
            if (writer != null && !pipelinesBehind(topic).contains(pipeline)) {
                found.add(writer);
            }
        }
        return found;
    }

    /** Whether one of the pipelines that a table depends on reads another table. */
    public synchronized boolean isReadBehind(String other, String topic) {
        return pipelinesBehind(topic).stream()
                .anyMatch(pipeline -> reads.getOrDefault(pipeline, Set.of()).contains(other));
    }

    private void addPipelinesBehind(String topic, Set<String> found) {
        String writer = writers.get(topic);
        if (writer != null && found.add(writer)) {
            reads.getOrDefault(writer, Set.of()).forEach(input -> addPipelinesBehind(input, found));
        }
    }

    /** The pipelines behind a table that do not run, each with the time since when. */
    public synchronized Map<String, Long> stoppedBehind(String topic) {
        Map<String, Long> stopped = new TreeMap<>();
        for (String pipeline : pipelinesBehind(topic)) {
            if (isTracked(pipeline) && !history(pipeline).isCurrent()) {
                stopped.put(pipeline, history(pipeline).stoppedMillis());
            }
        }
        return stopped;
    }

    /** See {@link io.millrace.dataflow.Source#caveats}. */
    public List<String> caveatsOf(String pipeline) {
        List<DatabaseInput> inputs;
        synchronized (this) {
            Member member = isTracked(pipeline) ? history(pipeline).publisher() : null;
            inputs = member == null ? List.of() : member.databases();
        }
        return inputs.isEmpty()
                ? List.of()
                : inputs.stream()
                        .flatMap(input -> input.caveats().stream())
                        .distinct()
                        .toList();
    }

    /** The writer of a table, if it has never published a point; else null. */
    public synchronized @Nullable String writerWithoutPoint(String topic) {
        String writer = writerOf(topic);
        return writer != null && history(writer).last() == null ? writer : null;
    }

    /** Whether the rows of a table are those of an unfinished first load. */
    public synchronized boolean isLoading(String topic) {
        String writer = writerOf(topic);
        Member member = writer == null ? null : history(writer).publisher();
        Point last = writer == null ? null : history(writer).last();
        return member != null && last != null && member.isLoadingAt(last);
    }

    /** Whether rows of a pipeline fail at present. */
    public synchronized boolean isFailing(String pipeline) {
        return isTracked(pipeline) && history(pipeline).failure() != null;
    }

    /** Why they do; null if that is not known, or none does. */
    public synchronized @Nullable String failureOf(String pipeline) {
        History.Failure failure = isTracked(pipeline) ? history(pipeline).failure() : null;
        return failure == null ? null : failure.reason();
    }

    /** The last point of a table; null if it has none. */
    public synchronized @Nullable TablePoint lastPoint(String topic) {
        String writer = writerOf(topic);
        return writer == null ? null : TablePoint.of(history(writer).last(), topic);
    }

    /** Whether an append-only table is taking more input than one epoch can hold, so that its rows belong to no point. */
    public synchronized boolean isBetweenPoints(String topic) {
        String writer = writers.get(topic);
        return writer != null && versionsOf(writer).stream().anyMatch(Member::showsPartialResults);
    }

    /** Whether a table combines rows of a job with others that come from another point of the same source. */
    public synchronized boolean mixesPoints(String topic) {
        String writer = writerOf(topic);
        Point last = writer == null ? null : history(writer).last();
        return last != null && last.isMixed();
    }

    /** Starts to read tables at one point; see {@link Read}. */
    public Read read(Set<String> topics) {
        return new Read(this, topics);
    }

    /**
     * Brings pipelines to a point at which each has taken all that the others have written. Those that write tables stay there until they
     * are closed.
     *
     * @return false if that takes too long; they all continue then
     */
    public synchronized boolean drain(Set<String> pipelines, Duration timeout) throws InterruptedException {
        Set<String> topics = new HashSet<>();
        pipelines.forEach(pipeline -> topics.addAll(writtenBy.getOrDefault(pipeline, Set.of())));
        boolean isDrained = false;
        try {
            isDrained = read(topics).freeze(pipelines, timeout);
            return isDrained;
        } finally {
            if (!isDrained) {
                resume(pipelines);
            }
        }
    }

    private void resume(Set<String> pipelines) {
        pipelines.forEach(pipeline -> versionsOf(pipeline).forEach(member -> member.setFrozen(false)));
        wakeAll(pipelines);
    }

    /** The writer of a table as one reader sees it; null also if the table depends on that reader, which could then never advance. */
    @Nullable
    String upstreamOf(String reader, String topic) {
        return pipelinesBehind(topic).contains(reader) ? null : writerOf(topic);
    }

    boolean isTracked(String pipeline) {
        return writtenBy.getOrDefault(pipeline, Set.of()).stream().anyMatch(topic -> pipeline.equals(writerOf(topic)));
    }

    /** Says whether the writer of a table can tell where its epochs end. */
    public synchronized void track(String topic, boolean isTracked) {
        if (isTracked ? untracked.remove(topic) : untracked.add(topic)) {
            members.forEach(Member::wake);
        }
    }

    long nowMillis() {
        return clock.millis();
    }

    long nextId() {
        return ++lastId;
    }

    History history(String pipeline) {
        return histories.computeIfAbsent(pipeline, added -> new History(nowMillis()));
    }

    /** Those that run. */
    List<Member> versionsOf(String pipeline) {
        return versions.getOrDefault(pipeline, List.of());
    }

    long head() {
        return head;
    }

    long oldest() {
        return head + 1 - ticks.size();
    }

    Map<String, Long> offsets(long tick) {
        return tick < oldest() || tick > head ? Map.of() : ticks.get((int) (tick - oldest()));
    }

    /** Appends a tick with these offsets in place of the newest tick's. */
    long append(Map<String, Long> changed) {
        Map<String, Long> offsets = offsets(head());
        if (!changed.isEmpty()) {
            offsets = new HashMap<>(offsets);
            offsets.putAll(changed);
            offsets.keySet().retainAll(sharedKeys);
        }
        ticks.add(offsets);
        head++;
        if (ticks.size() > MAX_TICKS) {
            ticks.removeOldest();
        }
        return head();
    }

    /** A partition does not have the events that ticks name, since its log was truncated. */
    void forget(String key) {
        for (int index = 0; index < ticks.size(); index++) {
            Map<String, Long> others = new HashMap<>(ticks.get(index));
            others.remove(key);
            ticks.set(index, others);
        }
        members.forEach(Member::wake);
    }

    boolean isShared(String key) {
        return sharedKeys.contains(key);
    }

    /** To be called when the partitions of a member have changed. Two versions of one pipeline need not agree. */
    void updateSharedKeys() {
        Map<String, String> firstReader = new HashMap<>();
        Set<String> shared = new HashSet<>();
        for (Member member : members) {
            for (String key : member.keys()) {
                if (!member.pipeline().equals(firstReader.computeIfAbsent(key, added -> member.pipeline()))) {
                    shared.add(key);
                }
            }
        }
        if (!shared.equals(sharedKeys)) {
            sharedKeys = shared;
            members.forEach(Member::wake);
        }
    }

    void publish(Member member, Point point) {
        history(member.pipeline()).add(member, point);
        readers.getOrDefault(member.pipeline(), List.of()).forEach(Member::wake);
    }

    /** The upstream pipelines of a member have changed. */
    void follow(Member member, List<String> before, List<String> now) {
        before.forEach(pipeline -> remove(readers, pipeline, member));
        now.forEach(pipeline ->
                readers.computeIfAbsent(pipeline, added -> new ArrayList<>()).add(member));
    }

    private static void remove(Map<String, List<Member>> index, String pipeline, Member member) {
        index.computeIfPresent(pipeline, (same, listed) -> listed.remove(member) && listed.isEmpty() ? null : listed);
    }

    void leave(Member member, boolean hasEnded) {
        members.remove(member);
        remove(versions, member.pipeline(), member);
        follow(member, member.upstream(), List.of());
        history(member.pipeline()).leave(member, hasEnded, nowMillis());
        updateSharedKeys();
        members.forEach(Member::wake);
        serveReads();
    }

    void begin(Read read) {
        pendingReads.add(read);
        serveReads();
        wakeAll(read.awaited());
    }

    void end(Read read) {
        if (pendingReads.remove(read)) {
            wakeAll(read.awaited());
        }
    }

    void beginFresh(Read read) {
        freshReads.add(read);
        wakeAll(read.pipelines());
    }

    void endFresh(Read read) {
        freshReads.remove(read);
    }

    private void wakeAll(Set<String> pipelines) {
        pipelines.forEach(pipeline -> versionsOf(pipeline).forEach(Member::wake));
    }

    boolean isHeld(Member member) {
        return !pendingReads.isEmpty() && pendingReads.stream().anyMatch(read -> read.holds(member));
    }

    boolean needsNewestEvents(Member member) {
        return !freshReads.isEmpty() && freshReads.stream().anyMatch(read -> read.dependsOn(member));
    }

    boolean isAwaitedDownstream(String pipeline) {
        return isAwaitedDownstream(pipeline, new HashSet<>());
    }

    private boolean isAwaitedDownstream(String pipeline, Set<String> visited) {
        return visited.add(pipeline)
                && readers.getOrDefault(pipeline, List.of()).stream()
                        .anyMatch(reader -> reader.isWaiting() || isAwaitedDownstream(reader.pipeline(), visited));
    }

    /** To be called when a member has committed an epoch. */
    void serveReads() {
        pendingReads.forEach(Read::advance);
        notifyAll();
    }

    /** The last tick that a member may cut for: it must not skip one at which its tables are being read. */
    long lastAllowedTick(Member member) {
        long last = head();
        for (Read read : pendingReads) {
            if (read.holds(member)) {
                last = Math.min(last, read.tick());
            }
        }
        return last;
    }
}
