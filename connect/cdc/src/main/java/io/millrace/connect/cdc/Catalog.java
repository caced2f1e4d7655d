package io.millrace.connect.cdc;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.connect.feed.FeedStream;
import io.millrace.connect.feed.SchemaSource;
import io.millrace.dataflow.TableDefinition;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * A stream's own connection to its database, beside Debezium's. Nothing is created in the database before {@link #publish}. Used by the
 * stream's thread.
 */
interface Catalog extends AutoCloseable {
    /**
     * What the catalog says about the tables of one topic.
     *
     * @param findings what keeps them from being read
     * @param gap why the log lacks their changes until {@link #publish} is called; null if it does not
     * @param hasNumericIntervals whether intervals are written as microseconds
     */
    record Inspection(
            List<SourceTable> tables,
            List<Finding> findings,
            @Nullable String gap,
            boolean hasNumericIntervals) {}

    /** The result of {@link #complete}. */
    enum Completion {
        EXACT,
        /** The row may have changed since, so the values may be newer than the change. */
        NEWER,
        ROW_IS_GONE
    }

    /**
     * Names what a stream keeps outside its topics, such as its replication slot, and {@linkplain #use uses} these names.
     *
     * @param before the names so far, if the stream starts over
     * @return settings of Debezium
     */
    Map<String, String> chooseNames(FeedStream stream, List<Selection> selections, @Nullable Map<String, String> before)
            throws SQLException;

    void use(Map<String, String> names);

    /** What the stream keeps in the database while it does not run, for people; null if nothing. */
    @Nullable
    String resources();

    /** Reloads the state of the server, for the calls that follow; returns what keeps any table from being read. */
    List<Finding> refresh() throws SQLException;

    Inspection inspect(Selection selection) throws SQLException;

    /** Why the log cannot keep a table right as it is declared, apart from the types of its columns. */
    List<Finding> checkDeclaration(TableDefinition declaration, Inspection inspection) throws SQLException;

    /** What needs an operator's attention, and changes no row. */
    List<Finding> warnings();

    /** Checks what only matters when a table joins; it changes nothing. */
    List<Finding> checkJoin(Selection selection, Inspection inspection) throws SQLException;

    /** Waits until no other connection reads the stream's log; a finding if one still does. */
    List<Finding> awaitRelease() throws SQLException, InterruptedException;

    /** Fails if the database's commits would wait for a reader of its log. Called before the log is read, and every second while it is. */
    default void requireAsynchronous() throws SQLException {}

    /** Waits until queries see the changes among these records. A copy that started earlier would have older rows than the log. */
    default void awaitVisible(List<SourceRecord> records) throws SQLException, InterruptedException {}

    /** Why the changes after one of Debezium's offsets are lost; null if they are not, or if Debezium notices that itself. */
    @Nullable
    String whyLost(Map<String, Object> offset);

    /**
     * Why the log is not the continuation of the one that an offset is from, as after a restore; null if it is. Called before the log is
     * read, while no other connection reads it.
     */
    @Nullable
    String whyDiverged(Map<String, Object> offset) throws SQLException;

    /** Why the server leaves changes out of its log at present, without a trace; null if it does not. {@link #refresh} has a finding then. */
    @Nullable
    String whyUnlogged();

    /** Whether writing to a table can change others, through a view or a trigger. Only asked about statements in a binary log. */
    boolean writesIndirectly(String table) throws SQLException;

    /** Lets go of the log that a stream without an offset would read first. */
    void discardLog(boolean isObsolete) throws SQLException;

    /** Makes the log carry the changes of the tables, unless they are locked at present. */
    void publish(List<Selection> selections) throws SQLException;

    /** Whether a reader of the log can go on skipping a table that was published while it ran; see {@link StreamTable#mayBeSkipped}. */
    boolean remembersUnpublished();

    /** Stops the log from carrying the changes of tables that none of the other selections has. */
    void unpublish(Selection selection, List<Selection> others) throws SQLException;

    /** Removes the {@link #resources}. False if another stream has taken them over, as after the database's address was edited. */
    boolean removeResources() throws SQLException, InterruptedException;

    /** Settings of Debezium that depend on the database, and on the tables that it copies. */
    Map<String, String> settings(List<SourceTable> copied);

    /** Ids of the open transactions whose changes of these tables may be missing from the log. */
    Set<String> writers(List<SourceTable> tables) throws SQLException;

    LogCursor cursor(@Nullable Map<String, Object> offset) throws SQLException;

    /**
     * A position behind every transaction that has committed, which a {@link LogCursor} will reach even if the database stays quiet.
     *
     * @param reached a position that may be returned if it will do
     */
    long markLog(long reached) throws SQLException;

    /** Where the log ends. Unlike {@link #markLog}, it writes nothing, so a cursor may never reach it; see {@link #sentPosition}. */
    long logEnd() throws SQLException;

    /** How far the server has sent its log, including the parts that it leaves out; 0 if it leaves none out, or does not say. */
    long sentPosition() throws SQLException;

    /** The database's time, less a margin: changes that are committed from now on have a later one. */
    long clockMillis() throws SQLException;

    /** Called with each inspection while changes are read, to let the database discard the log that was read. */
    void releaseLog() throws SQLException;

    /** Estimates the size of a table with its partitions, without waiting for its locks where the database allows that. */
    SchemaSource.Size size(String schema, String table) throws SQLException;

    /** Whether a partition is known to have no rows. */
    boolean isEmpty(String sqlName) throws SQLException;

    /** Whether the log leaves out large values that an update does not change. */
    boolean omitsValues();

    /** Fills in values that the log left out of a change, from the row as it is now. */
    Completion complete(Struct source, ObjectNode key, ObjectNode row, List<String> columns)
            throws SQLException, InterruptedException;

    /** For queries that are not about the catalog. */
    CatalogConnection connection();

    @Override
    void close() throws SQLException;
}
