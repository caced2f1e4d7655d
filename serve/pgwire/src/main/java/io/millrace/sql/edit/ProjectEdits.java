package io.millrace.sql.edit;

import io.millrace.base.SearchPath;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.table.ProjectRelations;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What clients can change in the project that this process runs. Methods throw {@code SqlFailure}. Thread-safe. */
public interface ProjectEdits {
    /** The editable table of a name, whatever its case. Fails with the reason if there is none. */
    EditableTable table(String name);

    /**
     * Commits changes to editable tables atomically, and returns when readers see them.
     *
     * @param validate runs first, while no other commit does
     */
    void commit(List<TableChanges> tables, Runnable validate, Runnable checkCanceled);

    /** Returns when no power failure takes the commits so far. Concurrent calls share one flush. */
    default void sync() {}

    /** Runs {@code CREATE}, {@code DROP} or {@code ALTER … RENAME}. The offset of a failure counts code points of the text. */
    Defined define(String text, DdlClient client);

    default ProjectRelations relations() {
        return ProjectRelations.NONE;
    }

    /** Whether clients that have not logged in may call {@link #define}. */
    boolean allowsAnonymousDdl();

    /** @param undo the statement that removes what was created; null for any other change */
    record Defined(
            String name, List<String> warnings, @Nullable String undo) {}

    /** The session that has sent DDL. */
    interface DdlClient {
        /** Called while the statement waits; throws if the client no longer does. */
        void checkCanceled();

        default SearchPath searchPath() {
            return SearchPath.DEFAULT;
        }

        /** Called before a table gets a new name, and with it another topic. */
        void copyRights(String fromTopic, String toTopic);
    }

    /** A table that clients write. */
    interface EditableTable {
        TableDescriptor descriptor();

        /** The table with all that was committed. Fails if it cannot be written now. */
        TableMoment present();
    }

    /** @param descriptor the definition that the changes were computed for */
    record TableChanges(TableDescriptor descriptor, Collection<Change> changes) {}

    /**
     * A record for a table's topic.
     *
     * @param row null deletes the key
     */
    record Change(String key, @Nullable String row) {}
}
