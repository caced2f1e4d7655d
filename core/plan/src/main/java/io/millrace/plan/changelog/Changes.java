package io.millrace.plan.changelog;

import java.util.Set;
import org.apache.flink.types.RowKind;

/**
 * The kinds of changes that a node puts out.
 *
 * @param updates whether rows take the place of others
 * @param deletes whether rows go without another in their place
 * @param updateBefore whether the row that an update replaces comes before it; true where there are no updates
 */
public record Changes(boolean updates, boolean deletes, boolean updateBefore) {
    static final Changes INSERTS = new Changes(false, false, true);

    static Changes of(Set<RowKind> kinds) {
        boolean updates = kinds.contains(RowKind.UPDATE_AFTER);
        return new Changes(updates, kinds.contains(RowKind.DELETE), !updates || kinds.contains(RowKind.UPDATE_BEFORE));
    }

    /** What a node puts out that hands on what comes in by several inputs. */
    Changes and(Changes other) {
        return new Changes(updates || other.updates, deletes || other.deletes, updateBefore && other.updateBefore);
    }

    /** Any change, updates with the row before. */
    static Changes all(boolean updateBefore) {
        return new Changes(true, true, updateBefore);
    }

    Changes withoutUpdateBefore() {
        return new Changes(updates, deletes, !updates);
    }

    /** Whether the changes are inserts alone. */
    public boolean isInsertOnly() {
        return !updates && !deletes;
    }
}
