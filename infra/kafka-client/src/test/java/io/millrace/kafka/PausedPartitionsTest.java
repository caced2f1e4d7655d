package io.millrace.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PausedPartitionsTest {
    private static final TopicPartition PARTITION = new TopicPartition("totals", 0);

    private final MockConsumer<byte[], byte[]> consumer = new MockConsumer<>("earliest");
    private final Map<TopicPartition, Long> positions = new HashMap<>(Map.of(PARTITION, 10L));
    private long unneeded;
    private long nowNanos;
    private final PausedPartitions paused =
            new PausedPartitions(consumer, positions, partition -> unneeded, () -> nowNanos);

    @BeforeEach
    void fetchTenOfTwentyRecords() {
        consumer.assign(List.of(PARTITION));
        consumer.seek(PARTITION, 10);
        consumer.updateEndOffsets(Map.of(PARTITION, 20L));
    }

    @Test
    void keepsFetchingWhatTheSinkLacks() {
        unneeded = 15;
        paused.afterFetch(PARTITION, false);
        assertThat(consumer.position(PARTITION)).isEqualTo(15);
        assertThat(consumer.paused()).isEmpty();
    }

    @Test
    void pausesWhileTheSinkAdvances() {
        unneeded = 25;
        paused.afterFetch(PARTITION, false);
        assertThat(consumer.position(PARTITION)).isEqualTo(20);

        unneeded = 30;
        nowNanos += PausedPartitions.MAX_STANDSTILL_NANOS;
        paused.review();
        assertThat(consumer.paused()).containsExactly(PARTITION);

        consumer.updateEndOffsets(Map.of(PARTITION, 32L));
        nowNanos += PausedPartitions.MAX_STANDSTILL_NANOS;
        paused.review();
        assertThat(consumer.paused()).isEmpty();
        assertThat(consumer.position(PARTITION)).isEqualTo(30);
        assertThat(positions).containsEntry(PARTITION, 30L);
    }

    @Test
    void pausesIfTheSinkHadEveryRecordOfAnExport() {
        positions.put(PARTITION, 20L);
        consumer.seek(PARTITION, 20);
        unneeded = 20;
        paused.afterFetch(PARTITION, false);
        assertThat(consumer.paused()).containsExactly(PARTITION);
    }

    @Test
    void doesNotPauseWhatACallerWaitsFor() {
        unneeded = 25;
        paused.afterFetch(PARTITION, true);
        assertThat(consumer.paused()).isEmpty();
    }

    @Test
    void resumesAtTheEndOfAPartitionThatIsBehindTheSink() {
        unneeded = 25;
        paused.afterFetch(PARTITION, false);
        paused.resume(Map.of(PARTITION, 22L));
        assertThat(consumer.paused()).isEmpty();
        assertThat(consumer.position(PARTITION)).isEqualTo(22);
    }
}
