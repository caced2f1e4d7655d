package io.millrace.app.pipeline;

import io.millrace.engine.run.Resumed;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Where a pipeline goes on, in a sentence. */
public final class ResumedText {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss");
    private static final DateTimeFormatter DAY_AND_TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss");

    private ResumedText() {}

    /** Such as {@code counts resumes at epoch 48,213 from 10:14:02, with 1.2 GB of state.} */
    public static String of(String pipeline, Resumed resumed) {
        ZoneId zone = ZoneId.systemDefault();
        return of(pipeline, resumed, zone, LocalDate.now(zone));
    }

    /** @param today of which times need no date */
    static String of(String pipeline, Resumed resumed, ZoneId zone, LocalDate today) {
        ZonedDateTime at = Instant.ofEpochMilli(resumed.atMillis()).atZone(zone);
        return String.format(
                Locale.ROOT,
                "%s resumes at epoch %,d from %s, with %s of state%s.",
                pipeline,
                resumed.epoch(),
                (at.toLocalDate().equals(today) ? TIME : DAY_AND_TIME).format(at),
                size(resumed.stateBytes()),
                resumed.wasFollowed() ? " that this process has followed" : "");
    }

    /** Such as {@code 1.2 GB}. */
    public static String size(long bytes) {
        if (bytes < 1024) {
            return bytes + " bytes";
        }
        String[] units = {"KB", "MB", "GB", "TB"};
        double value = bytes / 1024.0;
        int unit = 0;
        while (value >= 1023.95 && unit + 1 < units.length) {
            value /= 1024;
            unit++;
        }
        return String.format(Locale.ROOT, value < 10 ? "%.1f %s" : "%.0f %s", value, units[unit]);
    }
}
