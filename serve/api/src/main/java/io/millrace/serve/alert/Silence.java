package io.millrace.serve.alert;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * For a time, nobody is told of alerts that match.
 *
 * @param source a table, or the source of objectives; null for all
 * @param labels values that an alert has to have, all of them
 */
public record Silence(
        String id, @Nullable String source, Map<String, String> labels, long untilMillis, Signature made) {
    boolean covers(Alert alert, long nowMillis) {
        return nowMillis < untilMillis
                && (source == null || source.equals(alert.source().name()))
                && alert.problem().labels().entrySet().containsAll(labels.entrySet());
    }
}
