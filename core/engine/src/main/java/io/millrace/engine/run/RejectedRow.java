package io.millrace.engine.run;

import io.millrace.data.Batch;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A row that an operator could not compute.
 *
 * @param reason what is wrong with it
 * @param text the row as JSON
 * @param origin null if it was made of more than one event, or sent by another instance
 */
record RejectedRow(
        String reason, Supplier<String> text, @Nullable Origin origin) {
    /**
     * Where a row has entered.
     *
     * @param source index of the source
     * @param batch the rows that its reader has handed over
     * @param row the row's number in the batch
     */
    record Origin(int source, Batch batch, int row) {}
}
