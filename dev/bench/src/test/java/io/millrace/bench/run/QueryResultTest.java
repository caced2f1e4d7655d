package io.millrace.bench.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.checksum.Checksum;
import io.millrace.bench.nexmark.EventInput;
import io.millrace.bench.nexmark.NexmarkQuery;
import org.junit.jupiter.api.Test;

class QueryResultTest {
    @Test
    void ofTwoRunsTheMeanOfTimesAndThePeakOfMemoryCount() {
        QueryResult mean = result(1000, 300, 7).mean(result(3000, 200, 7));

        assertThat(mean.problem()).isNull();
        assertThat(mean.eventsPerCpuSecond()).isEqualTo(50);
        assertThat(mean.secondHalfEventsPerCpuSecond()).isEqualTo(100);
        assertThat(mean.wallMillis()).isEqualTo(2000);
        assertThat(mean.measured().peakMemoryBytes()).isEqualTo(300);
    }

    @Test
    void twoTablesOfOneQueryAreAFailure() {
        assertThat(result(1000, 300, 7).mean(result(1000, 300, 8)).problem())
                .isEqualTo("wrote another table when run again");
    }

    @Test
    void aFailureOfEitherRunCounts() {
        QueryResult failed =
                new QueryResult(NexmarkQuery.Q0, EventInput.MEMORY, BenchEngine.NATIVE, 100, "out of memory", null);

        assertThat(result(1000, 300, 7).mean(failed).problem()).isEqualTo("out of memory");
        assertThat(failed.mean(result(1000, 300, 7)).problem()).isEqualTo("out of memory");
    }

    private static QueryResult result(long millis, long memory, long sum) {
        QueryResult.Measured measured = new QueryResult.Measured(
                millis,
                millis,
                millis,
                new QueryResult.SecondHalf(0.5, millis / 4, millis / 4),
                memory,
                memory,
                0,
                new Checksum(1, sum, 1),
                null);
        return new QueryResult(NexmarkQuery.Q0, EventInput.MEMORY, BenchEngine.NATIVE, 100, null, measured);
    }
}
