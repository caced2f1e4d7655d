package io.millrace.engine.run;

import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.BytesColumn;
import io.millrace.data.Column;
import io.millrace.data.Limits;
import io.millrace.data.RowColumn;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Rows on their way to one receiver, in order: small pieces are put together to batches that are worth their overhead. Where these end
 * depends only on the rows, never on where their values lie in memory, which {@linkplain BatchStore spilling} changes.
 */
final class Parcel {
    /** So many rows are worth a batch of their own, if that spares copies of their strings. */
    private static final int MIN_ROWS_TO_PASS = 128;

    private static final int[] ALL_ROWS = IntStream.range(0, MIN_ROWS_TO_PASS).toArray();

    private @Nullable BatchBuilder collecting;

    /** Whether it has been given no rows since it was last finished. */
    private boolean isFresh = true;

    /** Adds a batch that may be handed on as it is. */
    void add(Batch batch, Consumer<Batch> receiver) {
        if (batch.size() >= MIN_ROWS_TO_PASS || isFresh) {
            finish(receiver);
            isFresh = false;
            receiver.accept(batch);
        } else {
            add(batch, ALL_ROWS, 0, batch.size(), receiver);
        }
    }

    /** Adds the rows {@code rows[start..end)} of a batch. */
    void add(Batch batch, int[] rows, int start, int end, Consumer<Batch> receiver) {
        isFresh = false;
        BatchBuilder builder = collecting == null ? BatchBuilder.like(batch) : collecting;
        collecting = builder;
        if (builder.size() >= MIN_ROWS_TO_PASS && hasStrings(batch.columns())) {
            receiver.accept(builder.build());
        }
        builder.appendAll(batch, rows, start, end);
        if (builder.size() >= Limits.BATCH_ROWS) {
            receiver.accept(builder.build());
        }
    }

    private static boolean hasStrings(Column[] columns) {
        for (Column column : columns) {
            if (column instanceof BytesColumn strings
                    ? strings.valueBytes() > 0
                    : column instanceof RowColumn nested && hasStrings(nested.fields())) {
                return true;
            }
        }
        return false;
    }

    /** Hands over the rows that it has collected. */
    void finish(Consumer<Batch> receiver) {
        isFresh = true;
        if (collecting != null && !collecting.isEmpty()) {
            receiver.accept(collecting.build());
        }
    }
}
