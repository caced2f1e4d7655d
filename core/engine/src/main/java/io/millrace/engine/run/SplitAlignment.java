package io.millrace.engine.run;

import io.millrace.engine.epoch.SplitName;
import io.millrace.engine.epoch.Watermarks;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.WatermarkAlignment;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Which splits are too far ahead of their group in event time. Keeps operators that wait for the slowest input, such as
 * joins, from having to hold what the faster ones bring meanwhile.
 *
 * <p>Follows Flink's {@code SourceCoordinator}: a group is where its slowest source is, a source where its slowest split that
 * is not idle is. Sources without a watermark yet, or with idle splits only, hold nobody up.
 */
public final class SplitAlignment {
    private final Map<Integer, WatermarkAlignment> bySource = new TreeMap<>();

    public SplitAlignment(Graph graph) {
        for (GraphNode.SourceNode source : graph.sources()) {
            if (source.alignment() != null) {
                bySource.put(source.index(), source.alignment());
            }
        }
    }

    /** Whether any source is aligned. */
    public boolean isAsked() {
        return !bySource.isEmpty();
    }

    /** @param splits all splits, as they are after an epoch */
    public Set<SplitName> splitsAhead(List<SplitCounters> splits) {
        Map<String, Long> slowest = new HashMap<>();
        bySource.forEach((source, alignment) -> {
            Watermarks ofSource = new Watermarks();
            splits.stream()
                    .filter(split -> split.source() == source)
                    .forEach(split -> ofSource.add(split.watermarkMillis(), split.isIdle()));
            long watermark = ofSource.combined(Watermarks.UNKNOWN);
            if (watermark != Watermarks.UNKNOWN) {
                slowest.merge(alignment.group(), watermark, Math::min);
            }
        });
        Set<SplitName> ahead = new HashSet<>();
        for (SplitCounters split : splits) {
            WatermarkAlignment alignment = bySource.get(split.source());
            Long groupMillis = alignment == null ? null : slowest.get(alignment.group());
            long millis = split.watermarkMillis();
            if (groupMillis != null
                    && millis != Watermarks.END_OF_INPUT
                    && millis > groupMillis
                    && millis - groupMillis > alignment.maxDriftMillis()) {
                ahead.add(new SplitName(split.source(), split.split()));
            }
        }
        return ahead;
    }
}
