package io.millrace.app.pipeline;

import org.jspecify.annotations.Nullable;

/**
 * What a rollback has rejected, as the manifest records it. The id of the rejected plan is not enough: a file gets another plan when
 * something that it uses changes, and other text without getting another plan. The record {@linkplain #followedTo follows} such changes.
 *
 * @param inFile the file as it was last seen
 * @param sql the {@link Digests#sql} with which it last meant the rejected version
 * @param isOwnEdit whether the rejected edit was in the pipeline's own file. If not, the next change elsewhere is a new version
 */
record Rollback(Digests inFile, String sql, boolean isOwnEdit) {
    /**
     * The digests of a planned file.
     *
     * @param plan the id of its version
     * @param file of the tokens of the file itself
     * @param sql of all statements that the plan needs, without the {@link InputDeclarations}
     */
    record Digests(String plan, String file, String sql) {}

    /** @param held the version that runs in place of the rejected one; null if its plan is gone */
    static Rollback of(Digests rejected, @Nullable Digests held) {
        return new Rollback(rejected, rejected.sql(), false).inFavorOf(held);
    }

    /** The same rejection with another version running in its place. */
    Rollback inFavorOf(@Nullable Digests held) {
        return new Rollback(inFile, sql, held != null && !held.file().equals(inFile.file()));
    }

    /** Whether views or sources that the file takes from other files have changed its plan since. */
    boolean hasOtherDefinitions() {
        return !inFile.sql().equals(sql);
    }

    /**
     * Null if the rollback ends with this content of the file.
     *
     * @param undone the id of the rejected version
     */
    @Nullable
    Rollback followedTo(Digests now, String undone) {
        boolean hasSamePlan = now.plan().equals(inFile.plan());
        if (now.plan().equals(undone) || now.sql().equals(sql) || (hasSamePlan && !hasOtherDefinitions())) {
            return new Rollback(now, now.sql(), isOwnEdit);
        }
        boolean hasSameEdit = isOwnEdit && now.file().equals(inFile.file());
        return hasSamePlan || hasSameEdit ? new Rollback(now, sql, isOwnEdit) : null;
    }
}
