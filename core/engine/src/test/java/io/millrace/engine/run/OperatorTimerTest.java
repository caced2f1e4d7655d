package io.millrace.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OperatorTimerTest {
    private long wallNanos;
    private long cpuNanos = 7_000_000;
    private int cpuReadings;

    @Test
    void timeWithoutAProcessorDoesNotCount() {
        OperatorTimer timer = new OperatorTimer(() -> wallNanos, () -> {
            cpuReadings++;
            return cpuNanos;
        });

        wallNanos += 2_000;
        cpuNanos += 2_000;
        assertThat(timer.lap()).isEqualTo(2_000);
        assertThat(cpuReadings).isOne();

        wallNanos += 50_000_000;
        cpuNanos += 3_000_000;
        assertThat(timer.lap()).isEqualTo(3_000_000);
    }
}
