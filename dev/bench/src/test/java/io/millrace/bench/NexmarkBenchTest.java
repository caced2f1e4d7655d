package io.millrace.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.nexmark.EventInput;
import io.millrace.bench.nexmark.NexmarkQuery;
import io.millrace.bench.run.BenchEngine;
import io.millrace.bench.run.NexmarkBench;
import io.millrace.bench.run.NexmarkReport;
import io.millrace.bench.run.NexmarkSettings;
import io.millrace.bench.run.QueryResult;
import io.millrace.bench.run.TasksBench;
import io.millrace.bench.run.TasksResult;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A small run of the real thing: each engine in a process of its own. */
@Tag("slow")
@Tag("extended")
class NexmarkBenchTest {
    private static final long EVENTS = 20_000;

    @Test
    void bothEnginesWriteTheSameFromMemory() throws Exception {
        var unused = check(EventInput.MEMORY, false, List.of(BenchEngine.NATIVE, BenchEngine.FLINK), NexmarkQuery.Q18);
    }

    @Test
    void threeEnginesWriteTheSameExactlyOnceFromKafkaToKafka() throws Exception {
        List<BenchEngine> engines = List.of(BenchEngine.NATIVE, BenchEngine.DEPLOYED, BenchEngine.FLINK);

        assertThat(check(EventInput.KAFKA, true, engines, NexmarkQuery.Q0))
                .contains("CPU time of deployed to native, 1 queries", "CPU time of deployed to flink, 1 queries");
    }

    @Test
    void aDeployedJobIsMeasuredWithSeveralNumbersOfTasks() throws Exception {
        NexmarkSettings settings =
                settings(EventInput.KAFKA, false, List.of(BenchEngine.NATIVE, BenchEngine.DEPLOYED), NexmarkQuery.Q4);
        List<TasksResult> results = new ArrayList<>();

        new TasksBench(settings, List.of(1, 3), 1, line -> {}).run(results::add);

        assertThat(results).extracting(TasksResult::tasks).containsExactly(1, 3);
        assertThat(results).allSatisfy(result -> {
            assertThat(result.deployed().problem()).isNull();
            assertThat(result.deployed().measured().content().rows()).isPositive();
            assertThat(result.deployed().measured().bytesBetweenTasks()).isGreaterThan(EVENTS);
            assertThat(result.text()).contains(" yes ");
            assertThat(result.idle().problem()).isNull();
            assertThat(result.idle().epochsPerSecond()).isPositive();
        });
    }

    private static NexmarkSettings settings(
            EventInput input, boolean isExactlyOnce, List<BenchEngine> engines, NexmarkQuery... queries) {
        return new NexmarkSettings(
                List.of(queries),
                List.of(input),
                engines,
                isExactlyOnce,
                EVENTS,
                0,
                10_000,
                2,
                "1g",
                List.of("-XX:TieredStopAtLevel=1"),
                600,
                false);
    }

    /** Returns the summary. */
    private static String check(
            EventInput input, boolean isExactlyOnce, List<BenchEngine> engines, NexmarkQuery... queries)
            throws Exception {
        NexmarkSettings settings = settings(input, isExactlyOnce, engines, queries);
        List<QueryResult> results = new ArrayList<>();
        NexmarkReport report = new NexmarkReport();

        new NexmarkBench(settings, line -> {}).run(some -> {
            results.addAll(some);
            report.add(some);
        });

        assertThat(results).hasSize(engines.size() * queries.length).allSatisfy(result -> {
            assertThat(result.problem()).isNull();
            assertThat(result.measured().content().rows()).isPositive();
            assertThat(result.eventsPerCpuSecond()).isPositive();
            if (result.query() == NexmarkQuery.Q0) {
                // All bids pass: 46 of 50 events.
                assertThat(result.measured().content().rows()).isEqualTo(EVENTS * 46 / 50);
            }
        });
        assertThat(report.isAllEqual()).isTrue();
        assertThat(report.summary()).contains("From " + input.id() + ", " + queries.length + " queries");
        return report.summary();
    }
}
