package io.millrace.dataflow;

import java.util.Set;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/**
 * Gives the engine its sources and sinks. Creating one checks all options and touches nothing outside; what is not there
 * natively is refused by {@link io.millrace.data.NotNativeException}, what is wrong by {@link io.millrace.data.MillraceException}.
 */
public interface Connectors {
    Source createSource(SourceRequest request);

    Sink createSink(SinkRequest request);

    /**
     * How rows of a table are looked up; null if its connector does not do that here. Then Flink's connector of that name is asked, a
     * key at a time.
     */
    default @Nullable Lookups createLookups(LookupRequest request) {
        return null;
    }

    /** Whether a source of this table is known to end by itself. */
    default boolean isBounded(TableDefinition table) {
        return false;
    }

    /** Whether the rows that are written to this table go nowhere. */
    default boolean discardsRows(TableDefinition table) {
        return false;
    }

    /** The kinds of rows that a source of this table gives. */
    Set<RowKind> sourceRowKinds(TableDefinition table);
}
