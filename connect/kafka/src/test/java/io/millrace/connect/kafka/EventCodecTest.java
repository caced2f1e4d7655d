package io.millrace.connect.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.Test;

class EventCodecTest {
    @Test
    void keepsEveryPartOfAnEventAndTellsNullFromEmpty() {
        List<ProducerRecord<byte[], byte[]>> events = List.of(
                new ProducerRecord<>("plain", null, null),
                new ProducerRecord<>("empty", 0, 0L, new byte[0], new byte[0]),
                new ProducerRecord<>(
                        "full",
                        300,
                        1_700_000_000_000L,
                        new byte[] {1},
                        new byte[] {2, 3},
                        List.of(new RecordHeader("größe", new byte[] {4}), new RecordHeader("none", null))));
        EventCodec codec = new EventCodec();

        assertThat(codec.decode(codec.encode(events)))
                .usingRecursiveComparison()
                .isEqualTo(events);
    }
}
