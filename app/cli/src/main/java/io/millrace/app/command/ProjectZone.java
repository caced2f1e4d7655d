package io.millrace.app.command;

import io.millrace.app.backup.ProjectLayout;
import io.millrace.base.AtomicFile;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.Optional;
import java.util.TimeZone;
import org.jspecify.annotations.Nullable;

/** The time zone of a project's views, queries and tests, which does not depend on the machine. It is stored beside the state. */
final class ProjectZone {
    private static final ZoneId UTC = ZoneId.of("UTC");

    private ProjectZone() {}

    /**
     * The setting, else the stored zone, else UTC.
     *
     * @param machine the zone in which releases that stored none have computed their state
     */
    static ZoneId of(@Nullable ZoneId setting, ProjectLayout layout, ZoneId machine) {
        Optional<ZoneId> stored = stored(layout);
        if (stored.isPresent() || !layout.hasState()) {
            return setting != null ? setting : stored.orElse(UTC);
        } else if (setting != null && !setting.getRules().equals(machine.getRules())) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "The time zone is set to " + setting + ", but the project's state was computed in the machine's, "
                            + machine,
                    "Start 'millrace up' once without the setting, which stores that zone. After that, changing it is an edit.",
                    null);
        }
        return setting != null ? setting : machine;
    }

    private static Optional<ZoneId> stored(ProjectLayout layout) {
        try {
            return Files.exists(layout.timeZone())
                    ? Optional.of(ZoneId.of(Files.readString(layout.timeZone()).strip()))
                    : Optional.empty();
        } catch (IOException | DateTimeException e) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    "The project's time zone cannot be read from " + layout.timeZone() + ": " + e.getMessage(),
                    "Write its name into that file, such as Europe/Berlin.",
                    e);
        }
    }

    /** Called before any pipeline has state. */
    static void store(ZoneId zone, ProjectLayout layout) {
        try {
            if (!stored(layout).equals(Optional.of(zone))) {
                Files.createDirectories(layout.timeZone().getParent());
                AtomicFile.write(layout.timeZone(), zone + "\n");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Makes it the default of this process. Flink's planner and functions, and the connectors, use that default wherever the SQL sets no zone, so
     * plans and their fingerprints need not name it.
     */
    static void adopt(ZoneId zone) {
        if (!zone.equals(ZoneId.systemDefault())) {
            TimeZone.setDefault(TimeZone.getTimeZone(zone));
        }
    }
}
