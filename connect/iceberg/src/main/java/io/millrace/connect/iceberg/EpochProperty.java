package io.millrace.connect.iceberg;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Lineage;
import java.util.Map;
import java.util.Objects;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.util.SnapshotUtil;
import org.jspecify.annotations.Nullable;

/**
 * The last epoch that a table has of a pipeline: a property of the table, which changes in one step with its rows. Not only one of the
 * snapshot, since snapshots are thrown away.
 */
final class EpochProperty {
    private static final String PREFIX = "millrace.epoch.";
    private static final String WRITER = "millrace.pipeline";

    private final Lineage lineage;
    private final String ofPipeline;
    private final String ofDeclaration;
    private final boolean isShared;
    private long last;
    private @Nullable Runnable onRollback;
    private @Nullable Long reportedSnapshot;

    /**
     * @param declaration the table's name in the SQL
     * @param isShared whether another declaration in the pipeline may be the same table; each then has a property of its own
     */
    EpochProperty(Lineage lineage, Table table, String declaration, boolean isShared) {
        this.lineage = lineage;
        this.ofPipeline = PREFIX + lineage.pipeline();
        this.ofDeclaration = ofPipeline + "/" + declaration;
        this.isShared = isShared;
        this.last = read(table);
    }

    String name() {
        return isShared ? ofDeclaration : ofPipeline;
    }

    String value(long epoch) {
        return epoch + " of " + lineage.id();
    }

    /** An edit may have added or removed the other declaration. */
    private long read(Table table) {
        return Math.max(
                epoch(table.properties().get(ofPipeline)),
                epoch(table.properties().get(ofDeclaration)));
    }

    private long epoch(@Nullable String value) {
        return value != null && value.endsWith(" of " + lineage.id())
                ? Long.parseLong(value.substring(0, value.indexOf(' ')))
                : 0;
    }

    long last() {
        return last;
    }

    /** Runs an action now and before each commit, if the pipeline's newest snapshot has been undone. A rollback leaves the property as it is. */
    void onRollback(Table table, Runnable action) {
        onRollback = action;
        checkRollback(table);
    }

    private void checkRollback(Table table) {
        if (onRollback == null || last == 0) {
            return;
        }
        Snapshot newest = null;
        for (Snapshot snapshot : table.snapshots()) {
            if (snapshot.summary() != null
                    && lineage.pipeline().equals(snapshot.summary().get(WRITER))
                    && (newest == null || snapshot.sequenceNumber() >= newest.sequenceNumber())) {
                newest = snapshot;
            }
        }
        if (newest != null && !Objects.equals(reportedSnapshot, newest.snapshotId()) && isUndone(newest, table)) {
            onRollback.run();
            reportedSnapshot = newest.snapshotId();
        }
    }

    /** False if the ancestors that would tell have expired. */
    private static boolean isUndone(Snapshot written, Table table) {
        for (Snapshot ancestor : SnapshotUtil.currentAncestors(table)) {
            if (ancestor.snapshotId() == written.snapshotId()) {
                return false;
            } else if (ancestor.sequenceNumber() < written.sequenceNumber() || ancestor.parentId() == null) {
                return true;
            }
        }
        return table.currentSnapshot() == null;
    }

    /** Whether the table has this epoch already: a commit of which no answer came. */
    boolean isThere(long epoch, Table table) {
        checkRollback(table);
        long found = read(table);
        if (found != last && found != epoch) {
            throw new MillraceException(
                            ErrorCode.UNAVAILABLE,
                            "another process writes the Iceberg table for the same pipeline",
                            "Stop one of them; pipelines that write to one table need different names.",
                            null)
                    .with("pipeline", lineage.pipeline());
        }
        return found == epoch;
    }

    void written(long epoch) {
        last = epoch;
    }

    /** What the snapshot says for people. */
    Map<String, String> summary(long epoch) {
        return Map.of(WRITER, lineage.pipeline(), "millrace.epoch", String.valueOf(epoch));
    }
}
