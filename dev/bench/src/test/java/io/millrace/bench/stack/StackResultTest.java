package io.millrace.bench.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.base.Json;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StackResultTest {
    @Test
    void theReportAddsUpTheProcessesOfAStack() {
        StackResult ours = result("ours", 1000, Map.of("all", 2000L));
        StackResult theirs = result("theirs", 4000, Map.of("log", 1000L, "engine", 9000L));

        assertThat(StackResult.compare(ours, theirs))
                .containsPattern("flat out: CPU seconds +2\\.0 +10\\.0 +5\\.0 x")
                .containsPattern("flat out: events a second +8,000 +2,000 +4\\.0 x")
                .containsPattern("fixed rate: cores +2\\.00 +2\\.50 +1\\.3 x")
                .containsPattern("engine +9\\.0 +9\\.0 +0");
    }

    @Test
    void rowsThatDifferFromTheEventsAreCounted() throws Exception {
        MockProducer<byte[], byte[]> producer =
                new MockProducer<>(true, null, new ByteArraySerializer(), new ByteArraySerializer());
        Payments payments = new Payments(producer, 1, 1);
        payments.sendRandom(3);
        long total = 0;
        for (var event : producer.history()) {
            total += Json.mapper().readTree(event.value()).get("amount").asLong();
        }
        long[] right = {1, 3, total};

        assertThat(payments.wrongRows(List.of(right))).isZero();
        assertThat(payments.wrongRows(List.of())).isOne();
        assertThat(payments.wrongRows(List.of(right, right))).isOne();
        assertThat(payments.wrongRows(List.of(right, new long[] {Payments.PROBE, 0, 0})))
                .isOne();
        assertThat(payments.wrongRows(List.of(new long[] {1, 4, total}))).isOne();
        assertThat(payments.wrongRows(List.of(new long[] {1, 3, total + 1}))).isOne();
    }

    @Test
    void aMissingPostgresIsNamed(@TempDir Path empty) {
        assertThatThrownBy(() -> LocalPostgres.find(empty)).hasMessageContaining("were not found in " + empty);
    }

    private static StackResult result(String stack, long wallMillis, Map<String, Long> byProcess) {
        StackResult.Phase phase = new StackResult.Phase(8000, wallMillis, byProcess);
        return new StackResult(stack, phase, phase, 1, 2, 3, byProcess, 0);
    }
}
