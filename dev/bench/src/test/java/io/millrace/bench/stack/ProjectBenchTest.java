package io.millrace.bench.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.base.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;

class ProjectBenchTest {
    private final MockProducer<byte[], byte[]> producer =
            new MockProducer<>(true, null, new ByteArraySerializer(), new ByteArraySerializer());

    @Test
    void ordersComeAtTheirRateAndProbesAddNothingToTheSum() throws Exception {
        Orders orders = new Orders(Orders.TOPIC);
        orders.sendSteadily(producer, 250, Duration.ofMillis(40));
        assertThat(orders.sendProbe(producer)).isOne();

        long cents = 0;
        for (var event : producer.history()) {
            cents += Json.mapper().readTree(event.value()).get("cents").asLong();
        }
        assertThat(producer.history()).hasSize(11);
        assertThat(orders.cents()).isPositive().isEqualTo(cents);
    }

    @Test
    void aDelayEndsWhenItsOwnProbeHasArrived() throws Exception {
        Orders orders = new Orders(Orders.TOPIC);
        orders.sendProbe(producer);
        List<Long> awaited = new ArrayList<>();
        Arrivals arrivals = new Arrivals() {
            @Override
            public void await(long probes) {
                awaited.add(probes);
            }

            @Override
            public void close() {}
        };

        Delays delays = Delays.measure(() -> orders.sendProbe(producer), arrivals, Duration.ZERO, 0);

        assertThat(awaited).containsExactly(2L);
        assertThat(delays.events()).isOne();
    }

    @Test
    void theReportHasALineForEachRate() {
        Delays delays = new Delays(40, 2.5, 9);
        ProjectBench.Result result = new ProjectBench.Result(
                200,
                new ProjectBench.Start(60, 100),
                List.of(new ProjectBench.Steady(10_000, 0.5, 0.25, 1.5, delays)),
                new ProjectBench.Resources(120, 900, 3L << 30),
                new ProjectBench.Start(12, 20));

        assertThat(result.text())
                .contains("200 views, first start: 60.0 s, 100.0 CPU s", "restart: 12.0 s, 20.0 CPU s")
                .containsPattern("10,000 +0\\.50 +0\\.25 +1\\.5 +p50 2\\.5 ms, p99 9\\.0 ms \\(40 events\\)")
                .contains("120 threads, 900 open files, 3,072 MB");
    }
}
