package io.millrace.engine.run;

import io.millrace.data.Batch;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** In the place of a sink while another process or version writes to its destination: counts the rows of an epoch, and drops them. */
final class MutedSink implements Sink {
    private record Dropped(long rows) implements StagedOutput {}

    private final boolean takesLargeEpochs;

    MutedSink(Sink replaced) {
        this.takesLargeEpochs = replaced.takesLargeEpochs();
    }

    @Override
    public boolean takesLargeEpochs() {
        return takesLargeEpochs;
    }

    @Override
    public void open() {}

    @Override
    public SinkWriter createWriter() {
        return new SinkWriter() {
            private long rows;

            @Override
            public void write(Batch batch) {
                rows += batch.size();
            }

            @Override
            public @Nullable StagedOutput stage() {
                StagedOutput staged = rows == 0 ? null : new Dropped(rows);
                rows = 0;
                return staged;
            }
        };
    }

    @Override
    public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) {
        throw new IllegalStateException("a muted sink delivers nothing");
    }

    @Override
    public void close() {}
}
