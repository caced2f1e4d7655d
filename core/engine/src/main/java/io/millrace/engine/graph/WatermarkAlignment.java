package io.millrace.engine.graph;

import io.millrace.plan.TableSourceScan;
import io.millrace.plan.spec.Ability;
import org.jspecify.annotations.Nullable;

/**
 * How far the splits of a source may run ahead, in event time, of the slowest source of a group: Flink's {@code
 * scan.watermark.alignment.*}. How often Flink looks ({@code update-interval}) has no meaning here: watermarks move from epoch
 * to epoch, and each is looked at.
 *
 * @param group sources that name the same one wait for each other
 */
public record WatermarkAlignment(String group, long maxDriftMillis) {
    /** What a scan says of it; null for no alignment. */
    static @Nullable WatermarkAlignment of(TableSourceScan scan) {
        for (Ability ability : scan.source().abilities()) {
            if (ability instanceof Ability.WatermarkPushDown pushed && pushed.parameters() != null) {
                String group = pushed.parameters().alignGroupName();
                return group == null
                        ? null
                        : new WatermarkAlignment(
                                group, pushed.parameters().alignMaxDrift().toMillis());
            }
        }
        return null;
    }
}
