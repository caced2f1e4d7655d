package io.millrace.serve.pipeline;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Plans, applies and takes back changes of a project. A method that names a pipeline returns null if there is none of that name, and throws
 * {@link io.millrace.data.MillraceException} if it refuses.
 */
public interface ChangeControl {
    /** It includes all commands that have returned, and all files that have been read. */
    long revision();

    /** Reads the project's files at once, and returns a revision that includes them. */
    long readFiles();

    /** Waits until each pipeline runs the version of a revision, has failed, or needs a decision. Returns the names of the others when the time is up. */
    List<String> awaitRevision(long revision, Duration timeout);

    /**
     * What the project's files would change. Nothing is changed by asking.
     *
     * @param draft the name of a folder in {@code .millrace/drafts} with files to use in their place; null for none
     * @param comparesRows whether to find the rows that would differ, by running the new versions
     */
    ChangePlan plan(@Nullable String draft, boolean comparesRows);

    /** Starts a version that only waits to be applied. */
    @Nullable
    PipelineStatus applySafe(String name);

    /** @param version the id of one in the {@link #history}, or its beginning */
    @Nullable
    PipelineStatus rollBackTo(String name, String version);

    /** Why a reset would discard rows that cannot be computed again; null if it would not. It throws if the reset would be refused anyway. */
    @Nullable
    String lossOfReset(String name, boolean resends);

    /** Resets a pipeline, and has it send every row again. */
    @Nullable
    PipelineStatus resetAndResend(String name);

    @Nullable
    Rewound rewind(String name, Rewind request);

    @Nullable
    History history(String name);

    /** The pipelines that the project no longer defines, by name. */
    List<Removed> removed();

    /**
     * @param toMillis the state returns to the last point at or before this time
     * @param resends whether append-only sinks get the results after the point again
     * @param keepsAppended whether append-only tables may keep the rows that they have
     */
    record Rewind(long toMillis, List<Skip> skips, boolean resends, boolean keepsAppended) {}

    /** The offsets from {@code first} to {@code last}, both included. */
    record Skip(String topic, int partition, long first, long last) {
        private static final Pattern TEXT = Pattern.compile("([\\w.-]+):(\\d{1,9}):(\\d{1,18})(?:-(\\d{1,18}))?");

        /** @throws MillraceException unless it is {@code TOPIC:PARTITION:OFFSET} or {@code TOPIC:PARTITION:FIRST-LAST} */
        public static Skip parse(String text) {
            Matcher parts = TEXT.matcher(text);
            if (parts.matches()) {
                long first = Long.parseLong(parts.group(3));
                long last = parts.group(4) == null ? first : Long.parseLong(parts.group(4));
                if (first <= last) {
                    return new Skip(parts.group(1), Integer.parseInt(parts.group(2)), first, last);
                }
            }
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "'" + text + "' is not a valid range of offsets",
                    "Write TOPIC:PARTITION:OFFSET or TOPIC:PARTITION:FIRST-LAST, such as orders:0:100-120.",
                    null);
        }
    }

    /** @param notes what the user has to know about the result */
    record Rewound(PipelineStatus status, long pointMillis, List<String> notes) {}

    /**
     * Both lists begin with the newest.
     *
     * @param removed null unless the pipeline was removed
     */
    record History(
            List<Version> versions,
            List<Point> points,
            @Nullable Removed removed) {}

    /**
     * @param summary the tables that its last version wrote and read
     * @param expiresMillis its state is kept at least until then
     */
    record Removed(String name, String summary, long removedMillis, long expiresMillis, boolean stateDeleted) {}

    /**
     * @param sinceMillis when it was first started
     * @param summary the tables that it writes and reads
     */
    record Version(String id, long sinceMillis, boolean current, String summary) {}

    /** @param version the id of the one that computed the state */
    record Point(long millis, String version) {}
}
