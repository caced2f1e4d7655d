package io.millrace.connect.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class SharedTailTest {
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    @Test
    void aFollowerWaitsAfterANewLeaderHasDroppedTheChunks() {
        SharedTail tail = SharedTail.join(this, "first", List.of(), null);
        SharedTail.join(this, "second", List.of(), null);
        try {
            tail.roleOf("first", Map.of(PARTITION, 0L));
            tail.append("first", List.of(), Map.of(PARTITION, new SharedTail.Part(0, 1, Events.NONE, null)), false);
            tail.resign("first");
            assertThat(tail.roleOf("second", Map.of(PARTITION, 2L))).isEqualTo(SharedTail.Role.LEADER);

            // Only a wait notices the interrupt.
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> tail.after(0, 60_000)).isInstanceOf(InterruptedException.class);
        } finally {
            Thread.interrupted();
            tail.leave("first");
            tail.leave("second");
        }
    }
}
