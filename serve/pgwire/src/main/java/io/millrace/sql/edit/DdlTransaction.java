package io.millrace.sql.edit;

import io.millrace.sql.table.ProjectRelations;
import java.util.List;

/**
 * The DDL of one transaction, and the project as that transaction sees it. Nothing else sees a change before {@link #commit}. Methods throw
 * {@code SqlFailure}. For the thread of a session.
 */
public interface DdlTransaction extends AutoCloseable {
    /** Runs {@code CREATE}, {@code DROP} or {@code ALTER}. The offset of a failure counts code points of the text. */
    ProjectEdits.Defined define(String text, ProjectEdits.DdlClient client);

    /** Restarts the sequences that a table owns. */
    void restartSequences(String table);

    /** Returns what discards all later statements. That does not fail. */
    Runnable savepoint();

    /** See {@link ProjectEdits#table}. */
    ProjectEdits.EditableTable table(String name);

    /** See {@link ProjectEdits#referencing}. */
    List<String> referencing(String table);

    Sequences sequences();

    /** One version, as {@link ProjectRelations#pinned} returns it. */
    ProjectRelations relations();

    /** Commits the definitions if and only if the transaction's rows commit, and returns when both are in effect. */
    void commit(List<ProjectEdits.TableChanges> rows, RowCommit rowCommit, Runnable checkCanceled);

    /** After the commit, waits for new pipelines and indexes. Returns the warnings. */
    List<String> awaitReadable();

    /** Discards what was not committed. */
    @Override
    void close();

    /** Commits rows to the tables as they are defined before the transaction. */
    @FunctionalInterface
    interface RowCommit {
        /**
         * Validates the transaction, and returns when its rows are durable.
         *
         * @param rows may be empty
         * @param decide runs after the validation and before the write, while no other commit does
         */
        void commit(List<ProjectEdits.TableChanges> rows, Runnable decide);
    }
}
