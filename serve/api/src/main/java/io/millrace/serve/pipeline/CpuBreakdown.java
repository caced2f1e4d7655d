package io.millrace.serve.pipeline;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The CPU time of the whole process, divided without a rest.
 *
 * @param seconds since its start
 * @param cores in use between the last two samples
 */
public record CpuBreakdown(double seconds, double cores, List<Share> parts) {
    /** @param name a {@link CpuMeter.Part}, in lower case */
    public record Share(String name, double seconds, double cores) {}

    /** Null if the process cannot be measured. */
    static @Nullable CpuBreakdown between(
            Map<CpuMeter.Part, Long> before, Map<CpuMeter.Part, Long> after, double intervalSeconds) {
        List<Share> parts = new ArrayList<>();
        new TreeMap<>(after).forEach((part, nanos) -> {
            double recentSeconds = Math.max(0, nanos - before.getOrDefault(part, nanos)) / 1e9;
            parts.add(new Share(
                    part.name().toLowerCase(Locale.ROOT),
                    CpuUse.round(nanos / 1e9),
                    intervalSeconds > 0 ? CpuUse.round(recentSeconds / intervalSeconds) : 0));
        });
        return parts.isEmpty()
                ? null
                : new CpuBreakdown(
                        CpuUse.round(parts.stream().mapToDouble(Share::seconds).sum()),
                        CpuUse.round(parts.stream().mapToDouble(Share::cores).sum()),
                        parts);
    }
}
