package io.millrace.connect.kafka;

import io.millrace.kafka.EpochHeaders;
import org.jspecify.annotations.Nullable;

/**
 * A table that is written in transactions, alone or with others.
 *
 * @param name for messages
 * @param writer who writes it: the key of its markers, and the transactional id if it is the first of those that are written together
 * @param markers where the numbers of its epochs are kept; null if they are not
 * @param refusals gets the rows that were left out
 * @param deletesRefusedKeys whether a refused event is replaced by a tombstone
 * @param servedTopic its topic if it is a served table, whose rows get {@link EpochHeaders}; else null
 * @param sharedPrefix the prefix of transactional ids if it may use a {@link SharedProducer}; else null
 * @param sendsBatches whether it may use a {@link BatchProducer}
 */
record TransactionalTable(
        String name,
        String writer,
        @Nullable EpochMarkers markers,
        Refusals refusals,
        boolean deletesRefusedKeys,
        @Nullable String servedTopic,
        @Nullable String sharedPrefix,
        boolean sendsBatches) {

    TransactionalTable(String name, String writer, @Nullable EpochMarkers markers, Refusals refusals) {
        this(name, writer, markers, refusals, false, null, null, false);
    }
}
