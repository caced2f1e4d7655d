package io.millrace.engine.run;

import io.millrace.data.Batch;
import io.millrace.engine.graph.GraphNode;
import io.millrace.spill.MemoryBudget;
import io.millrace.spill.MemoryPool;
import io.millrace.spill.SpillFolder;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Folds the changes of many epochs into those that matter after the last one, for a job, which delivers them together. */
@NullMarked
public final class NetOutput {
    private NetOutput() {}

    /** What does not fit into memory waits in temporary files. */
    public static void fold(GraphNode.SinkRows rows, Stream<Batch> changes, Consumer<Batch> receiver) {
        MemoryPool pool = MemoryBudget.ofProcess().waitingRows();
        try (SpillFolder folder = new SpillFolder()) {
            BatchStore scratch = new BatchStore(folder, pool);
            try (WithheldRows waiting = new WithheldRows(rows, scratch, () -> new BatchStore(folder, pool))) {
                changes.forEachOrdered(waiting::add);
                waiting.drain(receiver);
            } finally {
                scratch.close();
            }
        }
    }
}
