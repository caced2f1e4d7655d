package io.millrace.app.flink;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class KafkaReadersTest {
    private static List<TopicPartition> partitions(String topic, int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
    }

    @Test
    void eachReaderHasAPartition() {
        assertThat(KafkaReaders.count(partitions("tides", 1), 8)).isEqualTo(1);
        assertThat(KafkaReaders.count(partitions("tides", 3), 8)).isEqualTo(3);
        assertThat(KafkaReaders.count(partitions("tides", 12), 8)).isEqualTo(8);
    }

    /** "Aa" and "BB" have one hash code, so that Flink gives the only partition of both to one reader. */
    @Test
    void topicsMayShareAReader() {
        List<TopicPartition> both = Stream.concat(partitions("Aa", 1).stream(), partitions("BB", 1).stream())
                .toList();
        assertThat(KafkaReaders.count(both, 2)).isEqualTo(1);
    }
}
