package io.millrace.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class FollowerLagTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

    private final MockConsumer<byte[], byte[]> consumer = new MockConsumer<>("earliest");
    private long nowNanos;
    private final FollowerLag lag = new FollowerLag(() -> nowNanos);

    @Test
    void theLagIsTheAgeOfTheOldestEndThatWasNotReached() {
        consumer.assign(List.of(PARTITION));
        assertThat(lagSeconds(0, 10, 100)).isZero();
        assertThat(lagSeconds(5, 50, 200)).isEqualTo(5);
        assertThat(lagSeconds(20, 99, 300)).isEqualTo(20);
        assertThat(lagSeconds(20, 100, 300)).isEqualTo(15);
        assertThat(lagSeconds(20, 300, 300)).isZero();
        assertThat(lagSeconds(90, 300, 400)).isZero();
        assertThat(lagSeconds(99, 300, 400)).isEqualTo(9);

        consumer.assign(List.of());
        lag.update(consumer);
        assertThat(lag.of("orders")).isZero();
    }

    private long lagSeconds(long seconds, long position, long end) {
        nowNanos = TimeUnit.SECONDS.toNanos(seconds);
        consumer.seek(PARTITION, position);
        consumer.updateEndOffsets(Map.of(PARTITION, end));
        lag.update(consumer);
        return lag.of("orders").toSeconds();
    }
}
