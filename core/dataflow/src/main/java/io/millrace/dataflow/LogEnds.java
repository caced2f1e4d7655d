package io.millrace.dataflow;

import java.util.HashMap;
import java.util.Map;

/**
 * Where the rows that a sink has written end in a log.
 *
 * @param logId as {@link Source#logId} gives it to the log's readers
 * @param positions by split, for all splits of the log: a position behind the last row, and not behind any later row
 */
public record LogEnds(String logId, Map<String, Long> positions) {
    public LogEnds {
        positions = Map.copyOf(positions);
    }

    /** The ends of the rows of two writers of one log. */
    public LogEnds max(LogEnds other) {
        Map<String, Long> both = new HashMap<>(positions);
        other.positions.forEach((split, position) -> both.merge(split, position, Math::max));
        return new LogEnds(logId, both);
    }
}
