package io.millrace.sql.edit;

import io.millrace.base.SearchPath;
import io.millrace.plan.OnChange;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What clients can change in the project that this process runs. Methods throw {@code SqlFailure}. Thread-safe. */
public interface ProjectEdits {
    /** The editable table of a name, whatever its case. Fails with the reason if there is none. */
    EditableTable table(String name);

    /**
     * Commits changes to editable tables atomically, and returns when readers see them.
     *
     * @param validate runs first, while no other commit does. There need be no changes
     */
    void commit(List<TableChanges> tables, Runnable validate, Runnable checkCanceled);

    /** The editable tables with an enforced foreign key to one. */
    default List<String> referencing(String table) {
        return List.of();
    }

    /** Returns when no power failure takes the commits so far. Concurrent calls share one flush. */
    default void sync() {}

    /** Called when a transaction first changes a definition. */
    default DdlTransaction beginDdl() {
        throw SqlFailure.readOnly("DDL");
    }

    default Sequences sequences() {
        throw new SqlFailure(SqlState.NOT_SUPPORTED, "this server has no sequences");
    }

    default ProjectRelations relations() {
        return ProjectRelations.NONE;
    }

    /** Whether some tables of the project may not be served yet. */
    default boolean isStarting() {
        return false;
    }

    /** Whether DDL can write to the project's folder. */
    default boolean canChangeFiles() {
        return false;
    }

    /** Whether clients that have not logged in may call {@link DdlTransaction#define}. */
    boolean allowsAnonymousDdl();

    /** Whether an operator may create Python functions. */
    default boolean allowsPython() {
        return false;
    }

    /** @param newKeys the names of the foreign keys that the table of that name has got, which its rows have to meet */
    record Defined(String name, List<String> warnings, Set<String> newKeys) {
        public Defined(String name, List<String> warnings) {
            this(name, warnings, Set.of());
        }
    }

    /** The session that has sent DDL. */
    interface DdlClient {
        /** @throws SqlFailure unless the client may run its own code on the server */
        void requirePython();

        /** Called while the statement waits; throws if the client no longer does. */
        void checkCanceled();

        default SearchPath searchPath() {
            return SearchPath.DEFAULT;
        }

        /** What becomes of a replaced query that would lose or repeat history. */
        default OnChange onChange() {
            return OnChange.WAIT;
        }

        /** The relations that the client is replacing one by one, each after those that it reads. They need not fit their inputs meanwhile. */
        default Set<String> redefining() {
            return Set.of();
        }

        /** Called before a table gets a new name, and with it another topic. */
        void copyRights(String fromTopic, String toTopic);

        /** Locks a table against the writes of other transactions, unless one has written it. Returns whether it has the lock. */
        boolean tryLock(String table);

        /** Waits for that lock. */
        void lock(String table);

        /** What the transaction has written to a table. */
        Collection<Change> writesTo(String table);

        /** The statement has converted or dropped those rows. */
        void forgetWrites(String table);

        /** For the defaults of added columns. */
        RowExpression.Environment environment();
    }

    /** A table that clients write. */
    interface EditableTable {
        TableRules rules();

        default TableDescriptor descriptor() {
            return rules().descriptor();
        }

        /** The table with all that was committed. Fails if it cannot be written now. */
        TableMoment present();
    }

    /** @param rules the definition that the changes were computed for */
    record TableChanges(TableRules rules, Collection<Change> changes) {
        public TableDescriptor descriptor() {
            return rules.descriptor();
        }
    }

    /**
     * A record for a table's topic.
     *
     * @param row null deletes the key
     */
    record Change(String key, @Nullable String row) {}
}
