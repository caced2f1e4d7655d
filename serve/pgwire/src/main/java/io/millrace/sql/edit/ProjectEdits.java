package io.millrace.sql.edit;

import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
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

    /**
     * Runs {@code CREATE} or {@code DROP MATERIALIZED VIEW}. The offset of a failure counts code points of the text.
     *
     * @param checkCanceled called while it waits; throws if the client no longer does
     */
    Defined define(String text, Runnable checkCanceled);

    /** Whether clients that have not logged in may call {@link #define}. */
    boolean allowsAnonymousDdl();

    record Defined(String name, List<String> warnings) {}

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
