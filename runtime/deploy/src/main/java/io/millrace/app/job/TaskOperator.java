package io.millrace.app.job;

import io.millrace.engine.job.BlobStore;
import io.millrace.engine.job.Frames;
import io.millrace.engine.job.JobPlan;
import io.millrace.engine.job.JobTask;
import io.millrace.engine.job.Stage;
import io.millrace.engine.job.Tail;
import io.millrace.engine.job.WriterTask;
import io.millrace.engine.run.Lanes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.flink.configuration.TaskManagerOptions;
import org.apache.flink.metrics.Counter;
import org.apache.flink.runtime.checkpoint.CheckpointOptions;
import org.apache.flink.runtime.execution.Environment;
import org.apache.flink.runtime.metrics.groups.TaskIOMetricGroup;
import org.apache.flink.runtime.state.CheckpointStreamFactory;
import org.apache.flink.runtime.state.KeyGroupRange;
import org.apache.flink.runtime.state.KeyGroupRangeAssignment;
import org.apache.flink.runtime.state.StateInitializationContext;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.api.operators.OperatorSnapshotFutures;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.jspecify.annotations.Nullable;

/**
 * Hosts a {@link JobTask}: one task of a stage or of the writers, or the tail. Its input is not keyed, so Flink gives it no keyed state backend, and
 * {@link CheckpointFiles} takes that place. Lane k is key group k.
 */
final class TaskOperator extends AbstractStreamOperator<Frame> implements OneInputStreamOperator<Frame, Frame> {
    private static final long serialVersionUID = 1;

    private final Submission submission;
    private final int stage;

    private transient @Nullable BlobStore store;
    private transient @Nullable CheckpointFiles files;
    private transient @Nullable JobTask task;
    private transient long preparedCheckpoint;

    TaskOperator(Submission submission, int stage) {
        this.submission = submission;
        this.stage = stage;
    }

    @Override
    public void initializeState(StateInitializationContext context) throws Exception {
        JobPlan plan = submission.plan();
        if (stage == plan.tailStage()) {
            task = new Tail(
                    plan,
                    restore(plan.lanes().only(0), context),
                    submission.openLog(),
                    submission::deleteInitialState,
                    submission.exchange());
            return;
        }
        Environment flink = getContainingTask().getEnvironment();
        int index = flink.getTaskInfo().getIndexOfThisSubtask();
        int slots = flink.getTaskManagerInfo().getConfiguration().get(TaskManagerOptions.NUM_TASK_SLOTS);
        Lanes lanes = lanesOfTasks(plan, flink.getTaskInfo().getNumberOfParallelSubtasks())
                .get(index);
        Frames frames =
                new Frames(this::emit, lanesOfTasks(plan, flink.getWriter(0).getNumberOfSubpartitions()));
        if (stage == plan.stageCount()) {
            task = new WriterTask(plan, lanes, restore(lanes, context), frames, submission.exchange());
            return;
        }
        task = new Stage(
                plan,
                stage,
                lanes,
                restore(lanes, context),
                Submission.budgetOfSlot(index, slots),
                frames,
                submission.exchange());
    }

    private static List<Lanes> lanesOfTasks(JobPlan plan, int tasks) {
        int total = plan.lanes().total();
        return IntStream.range(0, tasks)
                .mapToObj(index -> KeyGroupRangeAssignment.computeKeyGroupRangeForOperatorIndex(total, tasks, index))
                .map(range -> new Lanes(range.getStartKeyGroup(), range.getEndKeyGroup(), total))
                .toList();
    }

    private BlobStore restore(Lanes lanes, StateInitializationContext context) throws IOException {
        BlobStore own = new BlobStore(lanes);
        store = own;
        files = new CheckpointFiles(own, new KeyGroupRange(lanes.first(), lanes.last()));
        files.restore(getContainingTask()
                .getEnvironment()
                .getTaskStateManager()
                .prioritizedOperatorState(getOperatorID())
                .getJobManagerManagedKeyedState());
        if (!context.isRestored()) {
            submission.readCarried(stage, own);
        }
        return own;
    }

    private void emit(ByteBuffer frame) {
        output.collect(new StreamRecord<>(new Frame(frame)));
        countRows(taskMetrics().getNumRecordsOutCounter(), frame);
    }

    /** Flink has counted the frame as one record. Its page is to show rows. */
    private static void countRows(Counter records, ByteBuffer frame) {
        records.inc(Frames.rowsOf(frame) - 1L);
    }

    private TaskIOMetricGroup taskMetrics() {
        return getContainingTask().getEnvironment().getMetricGroup().getIOMetricGroup();
    }

    private JobTask task() {
        return Objects.requireNonNull(task);
    }

    @Override
    public void processElement(StreamRecord<Frame> frame) throws Exception {
        countRows(taskMetrics().getNumRecordsInCounter(), frame.getValue().bytes());
        task().receive(frame.getValue().bytes());
    }

    @Override
    public void prepareSnapshotPreBarrier(long checkpoint) throws Exception {
        task().beforeCheckpoint();
        preparedCheckpoint = checkpoint;
    }

    @Override
    public OperatorSnapshotFutures snapshotState(
            long checkpoint, long timestamp, CheckpointOptions options, CheckpointStreamFactory storage)
            throws Exception {
        if (preparedCheckpoint != checkpoint) {
            throw new IllegalStateException("Flink has not announced checkpoint " + checkpoint);
        }
        task().checkpoint(checkpoint);
        OperatorSnapshotFutures futures = new OperatorSnapshotFutures();
        futures.setKeyedStateManagedFuture(Objects.requireNonNull(files)
                .snapshot(checkpoint, options.getCheckpointType().getSharingFilesStrategy(), storage)
                .toAsyncSnapshotFutureTask(getContainingTask().getCancelables()));
        return futures;
    }

    @Override
    public void notifyCheckpointComplete(long checkpoint) throws Exception {
        super.notifyCheckpointComplete(checkpoint);
        Objects.requireNonNull(files).completed(checkpoint);
        task().checkpointCompleted(checkpoint);
    }

    @Override
    public void close() throws Exception {
        try {
            Optional.ofNullable(task).ifPresent(JobTask::close);
        } finally {
            Optional.ofNullable(store).ifPresent(BlobStore::close);
            super.close();
        }
    }
}
