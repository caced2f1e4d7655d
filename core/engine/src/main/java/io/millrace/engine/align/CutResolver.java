package io.millrace.engine.align;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Works out what a pipeline would take if it cut its next epoch for a given tick. One instance serves one decision. */
final class CutResolver {
    /** In a frontier, for a bounded source that was read completely. */
    static final long ENDED = Long.MAX_VALUE;

    private final Timeline timeline;
    private final Member member;
    private final List<SplitState> splits;
    private final Set<Integer> endedSources;

    /** The upstream pipeline of each source that reads a table. */
    private final Map<Integer, String> writers = new TreeMap<>();

    /** Those further downstream first, since their points say which points of the others they have taken. */
    private final List<String> upstream;

    private @Nullable String obstacle;

    CutResolver(Timeline timeline, Member member, List<SplitState> splits, Set<Integer> endedSources) {
        this.timeline = timeline;
        this.member = member;
        this.splits = splits;
        this.endedSources = endedSources;
        member.tableSources().forEach((source, topic) -> {
            String writer = timeline.upstreamOf(member.pipeline(), topic);
            if (writer != null) {
                writers.put(source, writer);
            }
        });
        this.upstream = new ArrayList<>(new TreeSet<>(writers.values()));
        if (upstream.size() > 1) {
            sortUpstream();
        }
    }

    private void sortUpstream() {
        upstream.sort(Comparator.comparing(name -> {
            Point last = timeline.history(name).last();
            return last == null ? 0 : -last.frontier().size();
        }));
    }

    List<String> upstream() {
        return upstream;
    }

    /** The name of a split in ticks and frontiers; null if it belongs to an upstream table, to a database, or to no log. */
    @Nullable
    String keyOf(SplitState split) {
        return isOfTable(split) ? null : split.key();
    }

    private boolean isOfTable(SplitState split) {
        int source = split.name().source();
        for (DatabaseInput input : member.databases()) {
            if (input.has(source)) {
                return true;
            }
        }
        return writers.containsKey(source);
    }

    /** Why the last tick that was tried has no cut, for people; null if no table is at fault. */
    @Nullable
    String obstacle() {
        return obstacle;
    }

    /**
     * @param followsTicks whether shared partitions are taken up to the tick's offsets
     * @return null if the inputs do not agree at that tick
     */
    @Nullable
    Cut at(long tick, boolean followsTicks) {
        obstacle = null;
        Cut cut = new Cut(tick);
        Map<String, Point> points = new HashMap<>();
        for (String pipeline : upstream) {
            History history = timeline.history(pipeline);
            Long taken = cut.frontier.get(Point.keyOf(pipeline));
            Point point = taken == null ? history.at(tick) : history.withId(taken);
            if (point == null || !member.mayTake(pipeline, point)) {
                return blocked(
                        taken == null
                                ? "pipeline " + pipeline
                                        + (history.failure() == null ? " to run" : ", in which rows fail")
                                : disagreement());
            }
            if (!Point.merge(point.frontier(), cut.frontier)) {
                return blocked(disagreement());
            }
            points.put(pipeline, point);
            cut.upstream.put(pipeline, point.id());
            cut.advances |= !member.hasTaken(pipeline, point);
        }
        return takeTables(points, cut)
                        && takeBounded(cut)
                        && takeDatabases(followsTicks, cut)
                        && takePartitions(followsTicks, cut)
                ? cut
                : null;
    }

    private boolean takeTables(Map<String, Point> points, Cut cut) {
        for (Map.Entry<Integer, String> input : writers.entrySet()) {
            int source = input.getKey();
            String topic = member.tableSources().getOrDefault(source, "");
            Point point = points.get(input.getValue());
            Point.Table table = point == null ? null : point.tables().get(topic);
            if (point == null || table == null || !member.canRead(topic, point)) {
                obstacle = "the new version of pipeline " + input.getValue();
                return false;
            }
            cut.tableSources.add(source);
            cut.watermarks.put(source, table.watermarkMillis());
            int partitions = 0;
            for (SplitState split : splits) {
                Long end = table.ends().positions().get(split.name().split());
                if (split.name().source() == source
                        && end != null
                        && table.ends().logId().equals(split.logId())) {
                    partitions++;
                    cut.limit(split, end);
                }
            }
            if (partitions < table.ends().positions().size()) {
                obstacle = "all partitions of topic '" + topic + "'";
                return false;
            }
        }
        return true;
    }

    /** A bounded source has one point that all its readers agree on: its end. */
    private boolean takeBounded(Cut cut) {
        for (Map.Entry<Integer, String> source : member.boundedSources().entrySet()) {
            Long upstreamHas = cut.frontier.get(source.getValue());
            if (upstreamHas != null && upstreamHas != ENDED) {
                obstacle = disagreement();
                return false;
            } else if (upstreamHas != null && !endedSources.contains(source.getKey())) {
                cut.wholeSources.add(source.getKey());
                cut.advances = true;
            }
        }
        return true;
    }

    private boolean takeDatabases(boolean followsTicks, Cut cut) {
        for (DatabaseInput input : member.databases()) {
            Long upstreamHas = cut.frontier.get(input.key());
            if (upstreamHas != null) {
                if (!input.takeUpTo(upstreamHas, cut)) {
                    obstacle = disagreement();
                    return false;
                }
                continue;
            }
            long id = followsTicks && timeline.isShared(input.key())
                    ? timeline.offsets(cut.tick).getOrDefault(input.key(), -1L)
                    : input.proposed();
            if (!input.takeUpTo(id, cut)) {
                if (id < input.proposed()) {
                    return false; // a later tick has a boundary that will do
                }
                input.stay(cut); // a table is being copied; other sources need not wait for that
            }
        }
        return true;
    }

    private boolean takePartitions(boolean followsTicks, Cut cut) {
        Map<String, Long> offsets = timeline.offsets(cut.tick);
        for (SplitState split : splits) {
            if (isOfTable(split)) {
                continue;
            }
            String key = split.key();
            Long end = key == null || split.hasGoneBack() ? null : cut.frontier.get(key);
            if (end != null && end < split.position()) {
                obstacle = disagreement();
                return false;
            }
            Long observed = key == null || split.hasGoneBack() ? null : cut.frontier.get(Point.observedKeyOf(key));
            if (end == null && observed != null) {
                end = Math.max(observed, split.position());
            }
            if (end == null && key != null && !split.hasGoneBack() && followsTicks && timeline.isShared(key)) {
                end = offsets.get(key);
                if (end == null || end < split.position()) {
                    return false;
                }
            }
            if (end == null) {
                cut.hasUnlimitedInput |= split.hasInput();
            } else {
                cut.limit(split, end);
            }
        }
        return true;
    }

    private @Nullable Cut blocked(String reason) {
        obstacle = reason;
        return null;
    }

    private String disagreement() {
        return upstream.stream()
                        .sorted()
                        .collect(Collectors.joining(" and ", upstream.size() == 1 ? "pipeline " : "pipelines ", ""))
                + " to reach the same point of the sources as its other inputs";
    }
}
