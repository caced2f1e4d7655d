package io.millrace.app.job;

import io.millrace.engine.job.BlobStore;
import io.millrace.engine.job.Frames;
import io.millrace.engine.job.JobPlan;
import io.millrace.engine.job.JobTask;
import io.millrace.engine.job.Stage;
import io.millrace.engine.job.Tail;
import io.millrace.engine.run.Lanes;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.StreamSupport;
import org.apache.flink.api.common.TaskInfo;
import org.apache.flink.api.common.state.MapState;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.typeinfo.PrimitiveArrayTypeInfo;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.configuration.TaskManagerOptions;
import org.apache.flink.metrics.Counter;
import org.apache.flink.runtime.metrics.groups.TaskIOMetricGroup;
import org.apache.flink.runtime.state.KeyGroupRange;
import org.apache.flink.runtime.state.KeyGroupRangeAssignment;
import org.apache.flink.runtime.state.StateInitializationContext;
import org.apache.flink.runtime.state.StateSnapshotContext;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.jspecify.annotations.Nullable;

/** Hosts a {@link JobTask}: one task of a stage, or the tail. */
final class TaskOperator extends AbstractStreamOperator<byte[]> implements OneInputStreamOperator<byte[], byte[]> {
    private static final long serialVersionUID = 1;

    private final Submission submission;
    private final int stage;

    private transient @Nullable JobTask task;
    private transient long preparedCheckpoint;

    TaskOperator(Submission submission, int stage) {
        this.submission = submission;
        this.stage = stage;
    }

    /** The blobs in Flink's keyed state. */
    private final class KeyedBlobs implements BlobStore {
        private final MapState<String, byte[]> blobs;
        private final LaneKeys keys;

        KeyedBlobs(MapState<String, byte[]> blobs, LaneKeys keys) {
            this.keys = keys;
            this.blobs = blobs;
        }

        private <T> T inLane(int lane, Callable<T> access) throws IOException {
            setCurrentKey(keys.of(lane));
            try {
                return access.call();
            } catch (Exception e) {
                throw new IOException("Flink's state backend has failed: " + e, e);
            }
        }

        @Override
        public List<String> keys(int lane) throws IOException {
            return inLane(lane, () -> StreamSupport.stream(blobs.keys().spliterator(), false)
                    .toList());
        }

        @Override
        public byte[] get(int lane, String key) throws IOException {
            return inLane(lane, () -> blobs.get(key));
        }

        @Override
        public void put(int lane, String key, byte[] value) throws IOException {
            var unused = inLane(lane, () -> {
                blobs.put(key, value);
                return key;
            });
        }

        @Override
        public void remove(int lane, String key) throws IOException {
            var unused = inLane(lane, () -> {
                blobs.remove(key);
                return key;
            });
        }
    }

    @Override
    public void initializeState(StateInitializationContext context) throws Exception {
        JobPlan plan = submission.plan();
        BlobStore store = new KeyedBlobs(
                context.getKeyedStateStore()
                        .getMapState(new MapStateDescriptor<>(
                                "blobs", Types.STRING, PrimitiveArrayTypeInfo.BYTE_PRIMITIVE_ARRAY_TYPE_INFO)),
                new LaneKeys(stage == plan.stageCount() ? 1 : plan.lanes().total()));

        if (stage == plan.stageCount()) {
            task = new Tail(plan, store, submission.openLog());
            return;
        }
        TaskInfo info = getRuntimeContext().getTaskInfo();
        KeyGroupRange range = KeyGroupRangeAssignment.computeKeyGroupRangeForOperatorIndex(
                plan.lanes().total(), info.getNumberOfParallelSubtasks(), info.getIndexOfThisSubtask());
        int slots = getContainingTask()
                .getEnvironment()
                .getTaskManagerInfo()
                .getConfiguration()
                .get(TaskManagerOptions.NUM_TASK_SLOTS);
        task = new Stage(
                plan,
                stage,
                new Lanes(
                        range.getStartKeyGroup(),
                        range.getEndKeyGroup(),
                        plan.lanes().total()),
                store,
                Submission.budgetOfSlot(info.getIndexOfThisSubtask(), slots),
                this::emit);
    }

    private void emit(byte[] frame) {
        output.collect(new StreamRecord<>(frame));
        countRows(taskMetrics().getNumRecordsOutCounter(), frame);
    }

    /** Flink has counted the frame as one record. Its page is to show rows. */
    private static void countRows(Counter records, byte[] frame) {
        records.inc(Frames.rowsOf(frame) - 1L);
    }

    private TaskIOMetricGroup taskMetrics() {
        return getContainingTask().getEnvironment().getMetricGroup().getIOMetricGroup();
    }

    private JobTask task() {
        return Objects.requireNonNull(task);
    }

    @Override
    public void processElement(StreamRecord<byte[]> frame) throws Exception {
        countRows(taskMetrics().getNumRecordsInCounter(), frame.getValue());
        task().receive(frame.getValue());
    }

    @Override
    public void prepareSnapshotPreBarrier(long checkpoint) throws Exception {
        task().beforeCheckpoint();
        preparedCheckpoint = checkpoint;
    }

    @Override
    public void snapshotState(StateSnapshotContext context) throws Exception {
        if (preparedCheckpoint != context.getCheckpointId()) {
            throw new IllegalStateException("Flink has not announced checkpoint " + context.getCheckpointId());
        }
        task().checkpoint(context.getCheckpointId());
    }

    @Override
    public void notifyCheckpointComplete(long checkpoint) throws Exception {
        super.notifyCheckpointComplete(checkpoint);
        task().checkpointCompleted(checkpoint);
    }

    @Override
    public void close() throws Exception {
        try {
            Optional.ofNullable(task).ifPresent(JobTask::close);
        } finally {
            super.close();
        }
    }
}
