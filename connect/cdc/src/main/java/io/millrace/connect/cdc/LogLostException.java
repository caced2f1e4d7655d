package io.millrace.connect.cdc;

import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A stream cannot resume where it was. It starts over from the present, and copies its tables again. */
final class LogLostException extends Exception {
    private static final long serialVersionUID = 1;

    static final String DIVERGED =
            "the database's log is not the continuation of the one that was read, as after a restore or a failover";

    /** Parts of the messages of Debezium and the servers, with what they mean. */
    private static final Map<Pattern, String> SIGNS = Map.of(
            Pattern.compile(
                    "no longer available on the server|Could not find first log file|impossible position|position > file size"
                            + "|purged binary logs|Could not find GTID state|not in the master's binlog"),
            "the binary log that it needed has been deleted",
            Pattern.compile("whose schema isn't known|internal schema size|db history topic is missing"),
            "Debezium's record of the tables' definitions was incomplete",
            Pattern.compile("publication \".*\" does not exist"),
            "its publication was dropped");

    /** @param reason a clause about a table, for the user */
    LogLostException(String reason) {
        super(reason);
    }

    /** Null if a failure of Debezium means something else. */
    static @Nullable LogLostException from(Exception failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            for (Map.Entry<Pattern, String> sign : SIGNS.entrySet()) {
                if (sign.getKey().matcher(String.valueOf(cause.getMessage())).find()) {
                    return new LogLostException(sign.getValue());
                }
            }
        }
        return null;
    }

    String reason() {
        return String.valueOf(getMessage());
    }
}
