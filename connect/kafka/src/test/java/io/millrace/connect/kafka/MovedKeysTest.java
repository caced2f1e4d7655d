package io.millrace.connect.kafka;

import static io.millrace.connect.kafka.KafkaFixture.all;
import static io.millrace.connect.kafka.KafkaFixture.await;
import static io.millrace.connect.kafka.KafkaFixture.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.kafka.KafkaFixture.Run;
import io.millrace.dataflow.InitialRead;
import io.millrace.dataflow.Source;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;

/** A key whose changes are in two partitions of an upsert topic. */
class MovedKeysTest extends KafkaSourceCase {
    private static void upsert(String topic, int partition, int id) {
        String key = "{\"id\":" + id + "}";
        send(broker, topic, partition, List.<String[]>of(new String[] {key, key}));
    }

    @Test
    void onlyAReaderThatCatchesUpStopsAtIt() throws Exception {
        String topic = newTopic(2);
        upsert(topic, 1, 1);
        upsert(topic, 1, 1);
        upsert(topic, 0, 2);
        try (Run early = run(upserts(topic)).awaitRows(3)) {
            await(() -> early.source().initialRead() == InitialRead.COMPLETE);
            upsert(topic, 0, 1);
            early.awaitRows(4);
        }

        try (Run late = run(upserts(topic))) {
            assertThat(late.awaitFailure())
                    .hasStackTraceContaining("topic " + topic + " has changes of one key in several partitions");
        }
        try (Run accepting = run(upserts(topic, "properties.millrace.check-key-partitions", "false"))) {
            accepting.awaitRows(4);
        }
    }

    @Test
    void aReplayKeepsTheRecordedOrderAndDoesNotReportIt() throws Exception {
        String topic = newTopic(2);
        upsert(topic, 1, 1);
        upsert(topic, 0, 1);
        Source source = KafkaConnector.ofUpserts().createSource(all(upserts(topic)));
        Map<String, List<Long>> ends = Map.of(topic + "-0", List.of(1L), topic + "-1", List.of(1L));

        try (Run replay = new Run(source, TYPE, Map.of(), Set.of(), ends).awaitRows(2)) {
            assertThat(replay.rows()).hasSize(2);
        }
    }

    @Test
    void itIsStoredWithTheState() throws Exception {
        String stored = "users-0 3Fh1aXgsQ0WJb5b7q2Jc7g 0 read=0,0,0,\n~users\n";
        try (Source source = KafkaConnector.ofUpserts().createSource(all(upserts("users")))) {
            assertThatThrownBy(() -> source.recall(stored)).hasMessageContaining("topic users");
            assertThat(source.notes(Map.of())).endsWith("~users\n");
            assertThat(SplitNotes.read(stored)).containsOnlyKeys("users-0");
        }
    }

    @Test
    void manyKeysAreSampled() {
        int count = 4 * MovedKeys.MAX_KEYS;
        MovedKeys keys = new MovedKeys();
        keys.add(keys("a", 0, 0, count));
        keys.add(keys("a", 1, count, 2 * count));
        keys.add(keys("b", 1, 0, 1_000));
        assertThat(keys.topics()).isEmpty();

        keys.add(keys("a", 1, 0, 1_000));
        assertThat(keys.topics()).containsExactly("a");
    }

    private static Events keys(String topic, int partition, int from, int to) {
        Events.Builder events = new Events.Builder(new TopicPartition(topic, partition), to - from);
        for (int id = from; id < to; id++) {
            byte[] key = ("key-" + id).getBytes(StandardCharsets.UTF_8);
            events.add(id, 0, TimestampType.CREATE_TIME, 0);
            events.setKey(key, 0, key.length);
            events.setValue(key, 0, key.length);
        }
        return events.build();
    }
}
