package io.millrace.flink.cluster;

import java.util.List;
import java.util.regex.Pattern;

/** The one line that matters of a stack trace that a cluster gives as text. */
public final class ClusterFailure {
    private static final String CAUSE = "Caused by: ";

    /** {@code java.io.IOException: } before a message. */
    private static final Pattern TYPE = Pattern.compile("^(?:[\\w$]+\\.)+[\\w$]+(?:: |$)");

    private ClusterFailure() {}

    /** The message of the innermost cause; its type where it has none. */
    public static String reason(String stackTrace) {
        List<String> lines = stackTrace
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("at ") && !line.startsWith("... "))
                .toList();
        String found = lines.isEmpty() ? "" : lines.get(0);
        for (String line : lines) {
            if (line.startsWith(CAUSE)) {
                found = line.substring(CAUSE.length());
            }
        }
        String message = found;
        while (TYPE.matcher(message).find()) {
            String shorter = TYPE.matcher(message).replaceFirst("");
            if (shorter.isEmpty()) {
                break;
            }
            message = shorter;
        }
        return message;
    }
}
