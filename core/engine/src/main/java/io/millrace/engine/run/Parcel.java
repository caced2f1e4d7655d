package io.millrace.engine.run;

import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Rows on their way to one receiver, in order: small pieces are put together to batches that are worth their overhead. */
final class Parcel {
    /** So many rows are worth a batch of their own, if that spares copies of their strings. */
    private static final int MIN_ROWS_TO_PASS = 128;

    private static final int[] ALL_ROWS = IntStream.range(0, MIN_ROWS_TO_PASS).toArray();

    private final List<Batch> batches = new ArrayList<>();
    private @Nullable BatchBuilder collecting;

    boolean isEmpty() {
        return batches.isEmpty() && (collecting == null || collecting.isEmpty());
    }

    long rows() {
        long rows = collecting == null ? 0 : collecting.size();
        for (Batch batch : batches) {
            rows += batch.size();
        }
        return rows;
    }

    /** Adds a batch that may be handed on as it is. */
    void add(Batch batch) {
        if (batch.size() >= MIN_ROWS_TO_PASS || isEmpty()) {
            finishCollecting();
            batches.add(batch);
            return;
        }
        add(batch, ALL_ROWS, 0, batch.size());
    }

    /** Adds the rows {@code rows[start..end)} of a batch. */
    void add(Batch batch, int[] rows, int start, int end) {
        BatchBuilder builder = builder(batch);
        if (builder.size() >= MIN_ROWS_TO_PASS && !builder.shares(batch)) {
            batches.add(builder.build());
        }
        builder.appendAll(batch, rows, start, end);
        finishIfFull(builder);
    }

    private BatchBuilder builder(Batch batch) {
        BatchBuilder builder = collecting;
        if (builder == null) {
            builder = BatchBuilder.like(batch);
            collecting = builder;
        }
        return builder;
    }

    private void finishIfFull(BatchBuilder builder) {
        if (builder.size() >= Limits.BATCH_ROWS) {
            batches.add(builder.build());
        }
    }

    private void finishCollecting() {
        if (collecting != null && !collecting.isEmpty()) {
            batches.add(collecting.build());
        }
    }

    /** Hands everything over and is empty. */
    void drain(Consumer<Batch> receiver) {
        finishCollecting();
        batches.forEach(receiver);
        batches.clear();
    }
}
