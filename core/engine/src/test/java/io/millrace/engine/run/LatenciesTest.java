package io.millrace.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class LatenciesTest {
    private long nowMillis = 1_000_000;
    private final Latencies latencies = new Latencies(() -> Instant.ofEpochMilli(nowMillis));

    @Test
    void recentLatenciesExpireAndTheTotalKeepsThem() {
        latencies.record(700, 2, nowMillis);
        nowMillis += 5_000;
        latencies.record(3, 60, nowMillis);
        latencies.record(20, 38, nowMillis);
        assertThat(latencies.recent()).isEqualTo(new Latency(3, 700));

        nowMillis += 5_000;
        assertThat(latencies.recent()).isEqualTo(new Latency(3, 20));

        nowMillis += 5_000;
        assertThat(latencies.recent()).isNull();
        assertThat(latencies.total()).isEqualTo(new Latency(3, 700));
    }
}
