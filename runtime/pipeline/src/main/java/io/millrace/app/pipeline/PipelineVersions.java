package io.millrace.app.pipeline;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.codec.digest.DigestUtils;

/**
 * Which versions of a pipeline there are, by the ids of their plans; empty where there is none.
 *
 * @param current the version that runs
 * @param next the one that is to take over from it
 * @param before the one before it
 * @param undone what is in the SQL file and was rolled back: it does not run until the file changes
 * @param older the earlier versions, the newest first; only their plans are kept
 */
record PipelineVersions(String current, String next, String before, String undone, List<String> older) {
    static final PipelineVersions NONE = new PipelineVersions("", "", "", "", List.of());
    private static final int MAX_OLDER = 9;

    static final int ID_LENGTH = 16;

    static final String ID = "[0-9a-f]{" + ID_LENGTH + "}";

    private static final Pattern ID_PATTERN = Pattern.compile(ID);

    PipelineVersions {
        Stream.of(current, next, before, undone).forEach(Objects::requireNonNull);
        older = List.copyOf(older);
    }

    /** A digest of a text in the form of an id. */
    static String idOf(String text) {
        return DigestUtils.sha256Hex(text).substring(0, ID_LENGTH);
    }

    static boolean isId(String text) {
        return ID_PATTERN.matcher(text).matches();
    }

    /** All whose state is of use. */
    Set<String> all() {
        Set<String> all = new LinkedHashSet<>(Set.of(current));
        all.add(next);
        all.add(before);
        all.add(undone);
        all.remove("");
        return all;
    }

    /** This one runs now, whether the one before has ended for it or not. */
    PipelineVersions running(String id) {
        if (id.equals(current)) {
            return this;
        }
        return after(
                id,
                history().stream().filter(last -> !last.equals(id)).findFirst().orElse(""),
                undone);
    }

    private PipelineVersions after(String newCurrent, String newBefore, String newUndone) {
        List<String> earlier = Stream.concat(Stream.of(before), older.stream())
                .filter(id -> !id.isEmpty() && !id.equals(newCurrent) && !id.equals(newBefore))
                .distinct()
                .limit(MAX_OLDER)
                .toList();
        return new PipelineVersions(newCurrent, "", newBefore, newUndone, earlier);
    }

    /** The versions that have run, the newest first. */
    List<String> history() {
        return Stream.concat(Stream.of(current, before), older.stream())
                .filter(id -> !id.isEmpty())
                .distinct()
                .toList();
    }

    /** Has a version of the {@link #history} run in place of what is in the file. */
    PipelineVersions rolledBackTo(String id, String ofFile) {
        return new PipelineVersions(
                current, id.equals(current) ? "" : id, before, id.equals(ofFile) ? "" : ofFile, older);
    }

    /** None runs any more; the last one may go on where it was if the same SQL comes back. A rollback holds for that SQL, too. */
    PipelineVersions ended() {
        return current.isEmpty() ? this : after("", current, next.isEmpty() ? undone : "");
    }

    /** All state is dropped. A rollback still holds, so the version that it went to starts again. */
    PipelineVersions reset() {
        return undone.isEmpty() ? ended() : running(wanted(undone));
    }

    /** This one is to take over. */
    PipelineVersions following(String id) {
        return new PipelineVersions(current, id.equals(current) ? "" : id, before, undone, older);
    }

    /** What runs or is to run while the file has this SQL. */
    String wanted(String ofFile) {
        if (!ofFile.equals(undone)) {
            return ofFile;
        }
        return current.isEmpty() ? before : next.isEmpty() ? current : next;
    }

    /** The file has this SQL now: what was rolled back is forgotten if it is another. */
    PipelineVersions saved(String ofFile) {
        return ofFile.equals(undone) ? this : new PipelineVersions(current, next, before, "", older);
    }

    /**
     * Goes back: from a version that is on its way to the one that runs, from that to the one before, and from there forward to
     * what is in the file.
     */
    PipelineVersions rolledBack(String pipeline, String ofFile) {
        if (ofFile.equals(undone)) {
            return new PipelineVersions(current, ofFile.equals(current) ? "" : ofFile, before, "", older);
        } else if (!ofFile.equals(current) && !current.isEmpty()) {
            return new PipelineVersions(current, "", before, ofFile, older);
        } else if (before.isEmpty() || current.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.NOT_FOUND,
                    "There is no version of " + pipeline + " before the one that runs",
                    "One is kept when " + pipeline + ".sql is saved with SQL that computes something else.",
                    null);
        }
        return new PipelineVersions(current, before, before, ofFile, older);
    }
}
