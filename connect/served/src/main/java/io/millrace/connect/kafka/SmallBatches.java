package io.millrace.connect.kafka;

import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Joins the small batches that the shards of a small epoch give, since each costs a frame of the log and a pass over its table. */
final class SmallBatches {
    private static final int SMALL_BATCH_ROWS = 256;
    private static final int[] ALL_ROWS = IntStream.range(0, SMALL_BATCH_ROWS).toArray();

    private SmallBatches() {}

    /** The same rows in the same order. */
    static List<Batch> join(List<? extends Iterable<Batch>> staged) {
        List<Batch> joined = new ArrayList<>();
        List<Batch> small = new ArrayList<>();
        long smallBytes = 0;
        int smallRows = 0;
        for (Iterable<Batch> rows : staged) {
            for (Batch batch : rows) {
                smallRows += batch.size();
                smallBytes += batch.sizeBytes();
                if (batch.size() >= SMALL_BATCH_ROWS
                        || smallRows > Limits.BATCH_ROWS
                        || smallBytes > Limits.BATCH_BYTES) {
                    join(small, joined);
                    joined.add(batch);
                    smallRows = 0;
                    smallBytes = 0;
                } else {
                    small.add(batch);
                }
            }
        }
        join(small, joined);
        return joined;
    }

    /** Moves batches to a list as one. */
    private static void join(List<Batch> batches, List<Batch> joined) {
        if (batches.size() == 1) {
            joined.add(batches.get(0));
        } else if (!batches.isEmpty()) {
            BatchBuilder all = BatchBuilder.like(batches.get(0));
            batches.forEach(batch -> all.appendAll(batch, ALL_ROWS, 0, batch.size()));
            joined.add(all.build());
        }
        batches.clear();
    }
}
