package io.millrace.connect;

import io.millrace.dataflow.LookupRequest;
import io.millrace.dataflow.Lookups;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceCoverage;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import java.util.Map;
import java.util.Set;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/**
 * One kind of table ({@code 'connector' = '...'}), with the option names and meanings of the Flink connector of that name.
 *
 * <p>Creating a source or a sink reads every option through {@link TableOptions} and ends with
 * {@link TableOptions#checkAllRead}, touches nothing outside, and refuses what the engine does not do by
 * {@link io.millrace.data.NotNativeException}. One instance serves all tables of a process, from any thread.
 *
 * <p>Connectors are found in the jars: a file {@code META-INF/services/io.millrace.connect.Connector} names them.
 */
public interface Connector {
    /** The value of the option {@code connector}. */
    String identifier();

    /** The clauses for sources and sinks that it keeps on the native engine. */
    default Contract contract() {
        return Contract.NONE;
    }

    default Source createSource(SourceRequest request) {
        throw TableOptions.wrong(
                "connector '" + identifier() + "' cannot be read from",
                "Use the table as a target of INSERT INTO only.",
                request.table());
    }

    default Sink createSink(SinkRequest request) {
        throw TableOptions.wrong(
                "connector '" + identifier() + "' cannot be written to",
                "Use the table as a source only.",
                request.table());
    }

    /** How rows of this table are looked up for a join, many keys at once; null if they are not. See {@link LookupCaches}, too. */
    default @Nullable Lookups createLookups(LookupRequest request) {
        return null;
    }

    /** Whether rows are looked up in tables of this connector, but none can be read from its beginning to its end. */
    default boolean isOnlyLookedUp() {
        return false;
    }

    /**
     * The connector to use where users have put jars into {@code lib/}, for connectors that need classes from there, such as drivers.
     *
     * @param userClasses sees those jars
     */
    default Connector with(ClassLoader userClasses) {
        return this;
    }

    /** The kinds of rows that a source of this table gives. */
    default Set<RowKind> sourceRowKinds(TableDefinition table) {
        return Set.of(RowKind.INSERT);
    }

    /** Whether a source of this table ends by itself. */
    default boolean isBounded(TableDefinition table) {
        return false;
    }

    /**
     * Whether a restarted pipeline may read this table again from the beginning, and so pick up edits, instead of resuming. It does
     * so only if this holds for all its sources and all its sinks are {@linkplain #isIdempotent idempotent}. Never true for an
     * unbounded table.
     */
    default boolean isRereadOnRestart(TableDefinition table) {
        return false;
    }

    /**
     * Whether a new reader of this table would get all the input that a state includes. Asked before state is dropped or computed again;
     * unless the answer is {@link Reread#COMPLETE}, that waits for the user's decision. It may connect to the table's system, and changes
     * nothing there.
     *
     * @param table as the new reader declares it; input that its options no longer select, such as another folder, does not count
     * @param coverage from a source of this connector that {@linkplain #sharesInput shares input} with the table. Null if there is no record:
     *     it then includes everything that the table has ever had
     * @param needsVersions whether the query needs earlier versions of rows, as a temporal join does, and not only the current ones
     */
    default Reread reread(TableDefinition table, @Nullable SourceCoverage coverage, boolean needsVersions) {
        return isRereadOnRestart(table) || (coverage != null && coverage.isEmpty()) ? Reread.COMPLETE : Reread.UNKNOWN;
    }

    /**
     * Whether one state has, or will have once it has caught up, all the input that another includes. Asked when a query is about to read a
     * source through another table, and the source cannot give that input again. False unless it is known.
     */
    default boolean includes(SourceCoverage one, SourceCoverage other) {
        return false;
    }

    /** Whether two tables of this connector may read some of the same events. Tables with equal options are assumed to, without asking. */
    default boolean sharesInput(TableDefinition one, TableDefinition other) {
        return one.name().equals(other.name());
    }

    /**
     * Whether writing the same rows to this table a second time changes nothing, as with upserts by primary key. If not, a pipeline
     * keeps its state even after its input has ended, so that a restart does not repeat rows.
     */
    default boolean isIdempotent(TableDefinition table) {
        return false;
    }

    /** Whether its sinks of {@linkplain #isIdempotent idempotent} tables {@linkplain Sink#gathers gather} rows before they deliver them. */
    default boolean gathersKeyedRows() {
        return false;
    }

    /**
     * The table that has the rows which a keyed sink of this one has written, for {@code millrace verify}: a bounded source of it reads them
     * all, with the same columns. Null if they cannot be read back.
     */
    default @Nullable TableDefinition readBack(TableDefinition table) {
        return null;
    }

    /** That source. A connector whose tables cannot be read in SQL overrides this. */
    default Source createReadBack(SourceRequest request) {
        return createSource(request);
    }

    /**
     * The columns of a {@link #readBack} table that its system stores as another kind of value, such as a string in a column of intervals,
     * so that they may come back in another form. It may connect to that system.
     */
    default Set<String> convertedColumns(TableDefinition table) throws InterruptedException {
        return Set.of();
    }

    /** Whether a table may have files in a bucket that none of its options names. A deployed job then brings the client for S3. */
    default boolean mayUseBuckets() {
        return false;
    }

    /** Whether rows that are written go nowhere, so that two versions of a pipeline can write them at the same time. */
    default boolean discardsRows() {
        return false;
    }

    /**
     * A well-formed value for an option, if it has a form of its own; null otherwise. {@code millrace check} and {@code millrace
     * test} plan with it where the option is a variable or a secret that is not set. Nothing connects to it.
     */
    default @Nullable String placeholder(String option) {
        return null;
    }

    /** What a source can tell about its events, for columns that are declared with {@code METADATA}. */
    default Map<String, LogicalType> readableMetadata(TableDefinition table) {
        return Map.of();
    }

    /**
     * What a sink writes besides the columns, for columns that are declared with {@code METADATA}. Not for connectors that take
     * partitions.
     */
    default Map<String, LogicalType> writableMetadata(TableDefinition table) {
        return Map.of();
    }

    /** Whether a source can leave out rows by {@link SourceRequest#filters}. */
    default boolean takesFilters() {
        return false;
    }

    /** Whether tables may be declared with {@code PARTITIONED BY}. */
    default boolean takesPartitions() {
        return false;
    }

    /**
     * The kinds of rows that a sink of this table wants of those that there are: without {@link RowKind#UPDATE_BEFORE}, rows come as
     * upserts by the primary key; without {@link RowKind#DELETE} or updates, a query that has them is refused when it is planned.
     */
    default Set<RowKind> sinkRowKinds(TableDefinition table, Set<RowKind> given) {
        return given;
    }
}
