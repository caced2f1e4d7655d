package io.millrace.server.image;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.serve.table.ServedTable;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** How long leaders and replicas wait for a read, and what they say if that is in vain. */
public final class ReadRules {
    public static final Duration POINT_TIMEOUT = Duration.ofSeconds(3);
    public static final Duration ACKNOWLEDGED_TIMEOUT = Duration.ofSeconds(10);

    /** How long the start of a transaction waits for acknowledged events in tables that it may never read. */
    public static final Duration UNREAD_TIMEOUT = Duration.ofMillis(500);

    /** Why tables usually have no common point. */
    public static final String PIPELINE_BEHIND = "a pipeline is behind or does not run";

    private ReadRules() {}

    public static MillraceException notAcknowledged(List<ServedTable> tables, Duration limit, List<String> warnings) {
        return new MillraceException(
                ErrorCode.UNAVAILABLE,
                names(tables) + " did not include all acknowledged events within " + limit.toSeconds() + " seconds. "
                        + String.join(" ", warnings),
                "See 'millrace status', or read without waiting.",
                null);
    }

    public static String notAwaited(ServedTable table) {
        return names(List.of(table))
                + " may lack events that were acknowledged before this transaction. To wait for them, read it in the first statement.";
    }

    static MillraceException disagreeing(List<ServedTable> tables, String reason) {
        return new MillraceException(
                ErrorCode.UNAVAILABLE,
                names(tables) + " could not be read at the same point of their sources, because " + reason + ".",
                "Try again, or read them in separate statements. See 'millrace status'.",
                null);
    }

    public static MillraceException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new MillraceException(ErrorCode.UNAVAILABLE, "The read was interrupted", null, cause);
    }

    public static String names(List<ServedTable> tables) {
        return tables.stream()
                .map(table -> table.descriptor().name())
                .collect(Collectors.joining(", ", tables.size() == 1 ? "Table " : "Tables ", ""));
    }
}
