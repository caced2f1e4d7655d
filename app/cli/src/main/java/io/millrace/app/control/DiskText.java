package io.millrace.app.control;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.pipeline.ResumedText;

/** The answer of {@code /api/disk} as text for people. */
final class DiskText {
    private DiskText() {}

    static String of(JsonNode disk) {
        return "Disk: " + size(disk, "freeBytes") + " of " + size(disk, "totalBytes") + " free. " + forecast(disk)
                + "\n";
    }

    private static String forecast(JsonNode disk) {
        long seconds = disk.path("fullInSeconds").asLong(-1);
        if (seconds == 0) {
            return "It is full, so new events are refused.";
        } else if (!disk.hasNonNull("growthBytesPerDay")) {
            return "Its growth is being measured.";
        }
        return seconds < 0
                ? "It is not filling up."
                : "At " + size(disk, "growthBytesPerDay") + " a day, it will be full in "
                        + StatusText.duration(seconds * 1000) + ".";
    }

    private static String size(JsonNode disk, String field) {
        return ResumedText.size(disk.path(field).asLong());
    }
}
