package io.millrace.dataflow;

import io.millrace.data.Batch;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The batches of an epoch, for sinks that write rows themselves. Batches do not change, so that they can wait as they are. */
public record StagedBatches(List<Batch> batches) implements StagedOutput {
    public StagedBatches {
        batches = List.copyOf(batches);
    }

    @Override
    public long rows() {
        return batches.stream().mapToLong(Batch::size).sum();
    }

    /** All batches of an epoch, in the order of its writers. */
    public static List<Batch> of(List<StagedOutput> staged) {
        return staged.stream()
                .flatMap(output -> ((StagedBatches) output).batches().stream())
                .toList();
    }

    /** What gathers them. */
    public static SinkWriter writer() {
        return new Writer();
    }

    private static final class Writer implements SinkWriter {
        private final List<Batch> batches = new ArrayList<>();

        @Override
        public void write(Batch batch) {
            batches.add(batch);
        }

        @Override
        public @Nullable StagedOutput stage() {
            if (batches.isEmpty()) {
                return null;
            }
            StagedBatches staged = new StagedBatches(batches);
            batches.clear();
            return staged;
        }
    }
}
