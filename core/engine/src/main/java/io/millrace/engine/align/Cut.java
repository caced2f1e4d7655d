package io.millrace.engine.align;

import io.millrace.engine.epoch.SplitName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Where a pipeline's next point is. Splits without a limit contribute whatever they have. */
public final class Cut {
    final Map<SplitName, Long> limits = new HashMap<>();
    final Set<Integer> wholeSources = new HashSet<>();
    final Set<Integer> tableSources = new HashSet<>();
    final Map<Integer, Long> watermarks = new TreeMap<>();

    /** The merged frontiers of the upstream points; later also what the pipeline has taken itself. */
    final Map<String, Long> frontier = new HashMap<>();

    /** The id of the point that is taken, by upstream pipeline. */
    final Map<String, Long> upstream = new HashMap<>();

    /** The id of the boundary that is taken, by {@link DatabaseInput#key}. */
    final Map<String, Long> boundaries = new HashMap<>();

    final long tick;
    long id;
    long rows;

    /** The number of the epoch that completes it. */
    volatile long epoch;

    /** Whether a limit or an upstream point is further than the last cut's. */
    boolean advances;

    /** Whether a split without a limit has something. */
    boolean hasUnlimitedInput;

    /** Whether it is too large for one epoch. */
    boolean isPartial;

    boolean isNewest;

    /** When time alone next changes the results at this cut. */
    long nextChangeMillis = Long.MAX_VALUE;

    Cut(long tick) {
        this.tick = tick;
    }

    /** One that belongs to no timeline; see {@link #limits} and {@link #tableSources}. */
    public static Cut of(Map<SplitName, Long> limits, Set<Integer> tableSources) {
        Cut cut = new Cut(0);
        cut.limits.putAll(limits);
        cut.tableSources.addAll(tableSources);
        return cut;
    }

    void limit(SplitState split, long end) {
        limits.put(split.name(), end);
        rows += Math.max(0, end - split.position());
        advances |= end > split.position();
    }

    /** Called before that epoch is committed. */
    public void setEpoch(long number) {
        epoch = number;
    }

    public long nextChangeMillis() {
        return nextChangeMillis;
    }

    /** Called before the epoch that completes it is committed. */
    public void setNextChange(long millis) {
        nextChangeMillis = millis;
    }

    /** Whether it takes all that the newest tick does, so that no further cut is possible until the pipeline is woken. */
    public boolean isNewest() {
        return isNewest;
    }

    /** The position up to which each of these splits is taken, neither less nor more. */
    public Map<SplitName, Long> limits() {
        return limits;
    }

    /** Bounded sources that are taken to their end. */
    public Set<Integer> wholeSources() {
        return wholeSources;
    }

    /** Sources that read a table of another pipeline or of a database; a split of theirs without a limit is not taken. */
    public Set<Integer> tableSources() {
        return tableSources;
    }

    /** The watermarks of the upstream tables, by source. */
    public Map<Integer, Long> watermarks() {
        return watermarks;
    }

    /** Whether it lies at a boundary of each database; not so while one of them is being copied for the first time. */
    public boolean isAtBoundaries() {
        return boundaries.values().stream().allMatch(id -> id >= 0);
    }
}
