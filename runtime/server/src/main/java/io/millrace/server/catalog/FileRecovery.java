package io.millrace.server.catalog;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What a start does with a file that DDL has changed. */
enum FileRecovery {
    NOTHING,
    /** The file is the user's own version. */
    ADOPT,
    /** The file is older than the catalog. */
    RESTORE,
    /** The file has changes of its own, and may lack the DDL. */
    CONFLICT;

    /**
     * @param text what the working copy has
     * @param received see {@link WorkingCopy#revision}
     */
    static FileRecovery of(DefinedFile file, @Nullable String text, long received) {
        if (Objects.equals(file.text(), text)) {
            return received == 0 && !file.isAdopted() ? ADOPT : NOTHING;
        } else if (file.revision() <= received) {
            return ADOPT;
        } else if (text == null || file.hasHad(text)) {
            return RESTORE;
        }
        return file.isAdopted() ? ADOPT : CONFLICT;
    }
}
