package io.millrace.app.job;

import io.millrace.base.Json;
import io.millrace.engine.job.Conductor;
import io.millrace.engine.job.JobLog;
import io.millrace.engine.job.JobPlan;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.connector.source.Boundedness;
import org.apache.flink.api.connector.source.ReaderOutput;
import org.apache.flink.api.connector.source.Source;
import org.apache.flink.api.connector.source.SourceReader;
import org.apache.flink.api.connector.source.SourceReaderContext;
import org.apache.flink.api.connector.source.SourceSplit;
import org.apache.flink.api.connector.source.SplitEnumerator;
import org.apache.flink.api.connector.source.SplitEnumeratorContext;
import org.apache.flink.core.io.InputStatus;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.jspecify.annotations.Nullable;

/** Hosts the {@link Conductor}. Its state is the only split of the only reader, so the enumerator has nothing to do. */
final class ConductorSource implements Source<Frame, ConductorSource.Split, ConductorSource.Split> {
    private static final long serialVersionUID = 1;

    private final Submission submission;

    record Split(Conductor.State state) implements SourceSplit {
        @Override
        public String splitId() {
            return "epochs";
        }
    }

    ConductorSource(Submission submission) {
        this.submission = submission;
    }

    @Override
    public Boundedness getBoundedness() {
        return Boundedness.CONTINUOUS_UNBOUNDED;
    }

    @Override
    public SourceReader<Frame, Split> createReader(SourceReaderContext context) throws IOException {
        return new Reader(
                submission.plan(), submission.openLog(), submission.exportTopic() != null, submission.awaitsCancel());
    }

    @Override
    public SplitEnumerator<Split, Split> createEnumerator(SplitEnumeratorContext<Split> context) {
        return new Enumerator();
    }

    @Override
    public SplitEnumerator<Split, Split> restoreEnumerator(SplitEnumeratorContext<Split> context, Split state) {
        return new Enumerator();
    }

    @Override
    public SimpleVersionedSerializer<Split> getSplitSerializer() {
        return new Serializer();
    }

    @Override
    public SimpleVersionedSerializer<Split> getEnumeratorCheckpointSerializer() {
        return new Serializer();
    }

    private static final class Reader implements SourceReader<Frame, Split> {
        private final JobPlan plan;
        private final JobLog log;
        private final boolean exports;
        private final boolean awaitsCancel;
        private Conductor.State restored;
        private @Nullable Conductor conductor;
        private volatile CompletableFuture<Void> available = CompletableFuture.completedFuture(null);

        Reader(JobPlan plan, JobLog log, boolean exports, boolean awaitsCancel) {
            this.awaitsCancel = awaitsCancel;
            this.plan = plan;
            this.log = log;
            this.exports = exports;
            this.restored = Conductor.State.initial(plan);
        }

        @Override
        public void addSplits(List<Split> splits) {
            restored = splits.get(0).state();
        }

        @Override
        public void start() {
            conductor = new Conductor(plan, log, restored, exports, () -> available.complete(null));
        }

        @Override
        public InputStatus pollNext(ReaderOutput<Frame> out) {
            // Before the poll, so that no wake-up during it is lost.
            CompletableFuture<Void> next = new CompletableFuture<>();
            available = next;
            long nanos = Objects.requireNonNull(conductor).poll(frame -> out.collect(new Frame(frame)));
            if (nanos == Conductor.ENDED) {
                return awaitsCancel ? InputStatus.NOTHING_AVAILABLE : InputStatus.END_OF_INPUT;
            } else if (nanos == 0) {
                next.complete(null);
                return InputStatus.MORE_AVAILABLE;
            } else if (nanos != Conductor.IDLE) {
                var unused = next.completeOnTimeout(null, nanos, TimeUnit.NANOSECONDS);
            }
            return InputStatus.NOTHING_AVAILABLE;
        }

        @Override
        public CompletableFuture<Void> isAvailable() {
            return available;
        }

        @Override
        public List<Split> snapshotState(long checkpoint) {
            return List.of(new Split(conductor == null ? restored : conductor.state()));
        }

        @Override
        public void notifyNoMoreSplits() {}

        @Override
        public void close() {
            if (conductor == null) {
                log.close();
            } else {
                conductor.close();
            }
        }
    }

    private static final class Enumerator implements SplitEnumerator<Split, Split> {
        @Override
        public void start() {}

        @Override
        public void handleSplitRequest(int task, @Nullable String host) {}

        @Override
        public void addSplitsBack(List<Split> splits, int task) {}

        @Override
        public void addReader(int task) {}

        @Override
        public Split snapshotState(long checkpoint) {
            return new Split(new Conductor.State(0, 0, 0));
        }

        @Override
        public void close() {}
    }

    private static final class Serializer implements SimpleVersionedSerializer<Split> {
        @Override
        public int getVersion() {
            return 1;
        }

        @Override
        public byte[] serialize(Split split) throws IOException {
            return Json.mapper().writeValueAsBytes(split.state());
        }

        @Override
        public Split deserialize(int version, byte[] bytes) throws IOException {
            return new Split(Json.mapper().readValue(bytes, Conductor.State.class));
        }
    }
}
