package io.millrace.engine.recovery;

import io.millrace.dataflow.SourceCoverage;
import io.millrace.engine.graph.Graph;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The {@linkplain Frontier frontiers} of all sources of a lineage, over a range of epochs. Sources are named by their keys in the graph.
 *
 * @param epoch the epoch after which the sources were at {@code sources}
 * @param arrived the last epoch that has arrived at all sinks that do not gather rows
 * @param steps what each later epoch has changed
 */
public record InputProgress(String lineage, long epoch, Map<String, Frontier> sources, long arrived, List<Step> steps) {
    /**
     * One epoch.
     *
     * @param ranges by source, what it has read; records of release c78e0081 have none
     */
    public record Step(long epoch, Map<String, Frontier> changes, Map<String, List<SourceCoverage.Range>> ranges) {
        public Step {
            ranges = Objects.requireNonNullElse(ranges, Map.of());
        }
    }

    /** For each scan of these tables, the input that it has read through the last step. */
    public List<SourceCoverage> coverage(List<String> tables) {
        Set<String> keys = new TreeSet<>(sources.keySet());
        steps.forEach(step -> keys.addAll(step.changes().keySet()));
        keys.removeIf(key -> tables.stream().noneMatch(table -> Graph.isKeyOfSource(key, table)));
        return keys.stream().map(this::coverageOf).toList();
    }

    private SourceCoverage coverageOf(String key) {
        Frontier at = sources.getOrDefault(key, Frontier.UNREAD);
        List<SourceCoverage.Range> later = steps.stream()
                .flatMap(step -> step.ranges().getOrDefault(key, List.of()).stream())
                .toList();
        return new SourceCoverage(at.notes(), at.positions(), later);
    }

    /** Where the scans of a table were after {@link #epoch}. */
    public List<Frontier> scansOf(String table) {
        return sources.entrySet().stream()
                .filter(source -> Graph.isKeyOfSource(source.getKey(), table))
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Whether all sources that have read anything are scans of these tables. */
    public boolean hasReadOnly(List<String> tables) {
        return last().sources.entrySet().stream()
                .filter(source -> !source.getValue().positions().isEmpty())
                .allMatch(source -> tables.stream().anyMatch(table -> Graph.isKeyOfSource(source.getKey(), table)));
    }

    /** Whether every recorded epoch has arrived. */
    public boolean hasDeliveredAll() {
        return steps.isEmpty() || steps.get(steps.size() - 1).epoch() <= arrived;
    }

    /** The progress after an epoch, without later ones. */
    public InputProgress through(long last) {
        Map<String, Frontier> reached = new TreeMap<>(sources);
        for (Step step : steps) {
            if (step.epoch() <= last) {
                step.changes().forEach((source, change) -> reached.merge(source, change, Frontier::then));
            }
        }
        long end = Math.max(epoch, last);
        return new InputProgress(lineage, end, reached, end, List.of());
    }

    /** After the last recorded epoch. */
    public InputProgress last() {
        return through(steps.isEmpty() ? epoch : steps.get(steps.size() - 1).epoch());
    }

    /** Whether it has read further than another in a split that both know. Later steps do not count. */
    public boolean isAheadOf(InputProgress other) {
        return sources.entrySet().stream()
                .anyMatch(source -> source.getValue().positions().entrySet().stream()
                        .anyMatch(split -> other.readerOf(source.getKey(), split.getKey())
                                .filter(its -> its.positions().getOrDefault(split.getKey(), 0L) < split.getValue())
                                .isPresent()));
    }

    /** The lowest position of a split among the sources that read it. */
    public Optional<Long> position(String split) {
        return sources.values().stream()
                .flatMap(source -> Stream.ofNullable(source.positions().get(split)))
                .min(Long::compare);
    }

    /** The same progress in the copy of one source's log, whose splits have other names. A second call changes nothing. */
    public InputProgress moved(SourceMove move) {
        List<Step> movedSteps = new ArrayList<>();
        for (Step step : steps) {
            Map<String, List<SourceCoverage.Range>> ranges = new TreeMap<>(step.ranges());
            ranges.replaceAll((source, read) ->
                    read.stream().map(range -> moved(range, move)).toList());
            movedSteps.add(new Step(step.epoch(), moved(step.changes(), move), ranges));
        }
        return new InputProgress(lineage, epoch, moved(sources, move), arrived, movedSteps);
    }

    private static Map<String, Frontier> moved(Map<String, Frontier> frontiers, SourceMove move) {
        Map<String, Frontier> moved = new TreeMap<>(frontiers);
        moved.replaceAll(
                (source, at) -> at.positions().keySet().stream().anyMatch(move::hasSplit) ? at.moved(move) : at);
        return moved;
    }

    private static SourceCoverage.Range moved(SourceCoverage.Range range, SourceMove move) {
        String split = range.split();
        return move.hasSplit(split)
                ? new SourceCoverage.Range(
                        move.split(split),
                        move.position(split, range.from()),
                        move.position(split, range.to()),
                        range.events())
                : range;
    }

    public InputProgress withSources(Map<String, Frontier> others) {
        return new InputProgress(lineage, epoch, others, arrived, steps);
    }

    /** The sources that have read a split, preferring the one with this key, since a table may have been renamed. */
    public Optional<Frontier> readerOf(String source, String split) {
        Frontier same = sources.get(source);
        return same != null && same.positions().containsKey(split)
                ? Optional.of(same)
                : sources.values().stream()
                        .filter(other -> other.positions().containsKey(split))
                        .max(Comparator.comparingLong(other -> other.positions().getOrDefault(split, 0L)));
    }
}
