package io.millrace.engine.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.dataflow.Lineage;
import io.millrace.engine.TestGraphs;
import io.millrace.engine.run.DataflowPosition;
import io.millrace.testkit.Await;
import io.millrace.testkit.MemoryConnectors;
import io.millrace.testkit.MemorySource;
import io.millrace.testkit.TestRow;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InitialInputTest {
    private final MemoryJobLog log = new MemoryJobLog();
    private final AtomicLong checkpoints = new AtomicLong();

    /** Each epoch is delivered, so also the one that has the source's last rows, but not yet its end. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aJobCatchesUpWithTheEndOfItsBoundedSource(int workers) throws Exception {
        SimulatedJob.Spec spec = new SimulatedJob.Spec(plan(), log, null, List.of(), () -> {});
        try (SimulatedJob job = new SimulatedJob(spec, workers, null, null, new Random(0))) {
            Await.until("the job has caught up", () -> {
                JobStatus.Point point = deliverNextRound(job);
                return point != null && point.hasCaughtUp();
            });
        }
        assertThat(point()).returns(true, JobStatus.Point::hasEnded);
    }

    private JobStatus.@Nullable Point deliverNextRound(SimulatedJob job) throws Exception {
        assertThat(job.step()).isTrue();
        SimulatedJob.Checkpoint taken = job.checkpoint(checkpoints.incrementAndGet());
        job.notifyCompleted(taken.id());
        long epoch = taken.state().epoch();
        Await.until("the checkpoint is delivered", () -> {
            JobStatus.Point point = point();
            return epoch == 0 || (point != null && point.epoch() == epoch);
        });
        return point();
    }

    private JobStatus.@Nullable Point point() {
        JobStatus status = log.lastStatus();
        return status == null ? null : status.point();
    }

    private JobPlan plan() {
        SimulatedCounts counts = new SimulatedCounts(true);
        MemoryConnectors connectors = new MemoryConnectors()
                .sink(SimulatedJobLife.TABLE, any -> counts.newSink())
                .source(
                        "words",
                        any -> MemorySource.bounded(TestGraphs.WORDS, TestRow.insert("a", 1L)),
                        Set.of(RowKind.INSERT));
        JobPipeline pipeline = new JobPipeline(
                new Lineage("words", "v1"),
                given -> SimulatedJobLife.graph(given, "words", 1),
                DataflowPosition.initial(),
                List.of(),
                0,
                new JobPipeline.Tables(Map.of(), Map.of(), Set.of(), Set.of(), Set.of(), Set.of()),
                () -> letters -> {},
                false,
                1,
                null);
        return new JobPlan(List.of(pipeline), connectors, getClass().getClassLoader());
    }
}
