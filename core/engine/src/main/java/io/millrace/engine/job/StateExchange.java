package io.millrace.engine.job;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How the state of a task enters its job, and leaves it.
 *
 * @param imports has the {@link ChunkFiles} that the job starts from; null if the log has all its state
 * @param returns is to get those of the state that goes back; null if the log is
 * @param carried what an export leaves for a successor
 */
public record StateExchange(
        CarriedState.@Nullable Folder imports, CarriedState.@Nullable Folder returns, CarriedState.Export carried) {
    /** Takes a chunk towards the log. */
    @FunctionalInterface
    interface Outlet {
        void accept(StateChunk chunk) throws InterruptedException;
    }

    void receive(StateChunk chunk, Blobs lane) {
        for (StateChunk each : ChunkFiles.resolve(chunk, imports)) {
            lane.append(each.blob(), each.bytes(), each.bytes().length);
        }
    }

    /** Hands over all state of a task. Its blobs must have no logs, and its output must be delivered. */
    void leave(JobPlan plan, int stage, Map<Integer, Blobs> lanes, Outlet outlet) throws IOException {
        carried.write(plan, stage, lanes);
        ChunkFiles.Receiver log = chunk -> {
            try {
                outlet.accept(chunk);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the export was interrupted");
            }
        };
        if (returns == null) {
            send(plan, stage, lanes, log);
            return;
        }
        try (ChunkFiles files = new ChunkFiles(returns, log)) {
            send(plan, stage, lanes, files::add);
        }
    }

    private void send(JobPlan plan, int stage, Map<Integer, Blobs> lanes, ChunkFiles.Receiver chunks)
            throws IOException {
        for (Map.Entry<Integer, Blobs> lane : lanes.entrySet()) {
            for (int pipeline = 0; pipeline < plan.size(); pipeline++) {
                for (String name : lane.getValue().names(BlobNames.of(pipeline))) {
                    if (!carried.returns(plan, name)) {
                        continue;
                    }
                    try (OutputStream out = StateChunk.divide((bytes, index) -> {
                        try {
                            chunks.accept(new StateChunk(stage, lane.getKey(), name, index, bytes));
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    })) {
                        lane.getValue().copyTo(name, out);
                    }
                }
            }
        }
    }
}
