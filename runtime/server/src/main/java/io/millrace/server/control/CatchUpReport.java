package io.millrace.server.control;

import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.server.project.Notices;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Shows the progress of copies, first loads and recoveries in the terminal. Used by one thread. */
final class CatchUpReport {
    private static final long MIN_INTERVAL_MILLIS = 10_000;

    /** The interval grows to this fraction of the time so far, so that a long wait does not fill the log. */
    private static final int INTERVAL_DIVISOR = 10;

    private static final int MAX_NAMED = 3;

    private final Notices notices;
    private Map<String, Long> reportedEpochs = Map.of();
    private long nextLookMillis = Long.MIN_VALUE;
    private long nextReportMillis = Long.MIN_VALUE;

    /** @param note what it is doing or waiting for */
    record Loading(String name, long epochs, long uptimeMillis, String note) {
        static List<Loading> of(List<PipelineStatus> statuses) {
            return statuses.stream()
                    .filter(status -> status.isCatchingUp() && status.problem() == null)
                    .map(status -> new Loading(
                            status.name(),
                            status.epochs(),
                            status.uptimeMillis(),
                            Objects.requireNonNullElse(status.note(), "")))
                    .toList();
        }
    }

    CatchUpReport(Notices notices) {
        this.notices = notices;
    }

    void look(Supplier<List<Loading>> pipelines, long nowMillis) {
        if (nowMillis < nextLookMillis) {
            return;
        }
        nextLookMillis = nowMillis + MIN_INTERVAL_MILLIS;
        List<Loading> loading = pipelines.get();
        long longestMillis =
                loading.stream().mapToLong(Loading::uptimeMillis).max().orElse(0);
        if (loading.isEmpty() && !reportedEpochs.isEmpty()) {
            notices.say(null, "No pipeline is catching up any more.");
            reportedEpochs = Map.of();
            nextReportMillis = nowMillis;
        } else if (longestMillis >= MIN_INTERVAL_MILLIS && nowMillis >= nextReportMillis) {
            notices.say(null, describe(loading));
            reportedEpochs = loading.stream().collect(Collectors.toMap(Loading::name, Loading::epochs, Math::max));
            nextReportMillis = nowMillis + longestMillis / INTERVAL_DIVISOR;
        }
    }

    /** It prefers the pipelines that have advanced to those that wait for them. */
    private String describe(List<Loading> loading) {
        return "Pipelines that are catching up: " + loading.size()
                + loading.stream()
                        .filter(each -> !each.note().isEmpty())
                        .sorted(Comparator.comparing(
                                each -> each.epochs() == reportedEpochs.getOrDefault(each.name(), 0L)))
                        .limit(MAX_NAMED)
                        .map(each -> "\n  " + each.name() + ": " + each.note())
                        .collect(Collectors.joining());
    }
}
