package io.millrace.connect.kafka;

import static io.millrace.connect.kafka.KafkaFixture.all;
import static io.millrace.connect.kafka.KafkaFixture.await;
import static io.millrace.connect.kafka.KafkaFixture.send;
import static io.millrace.connect.kafka.KafkaFixture.sendValues;
import static io.millrace.connect.kafka.KafkaFixture.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.kafka.KafkaFixture.Run;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Where reading starts, goes on and ends. */
class KafkaSourceTest extends KafkaSourceCase {
    @Test
    void readsOnWithoutASplitThatIsHeldBack() throws Exception {
        String topic = newTopic(2);
        send(broker, topic, 0, List.<String[]>of(new String[] {null, "{\"id\":1}"}));
        send(broker, topic, 1, List.<String[]>of(new String[] {null, "{\"id\":2}"}));
        SourceRequest request = all(events(topic));
        try (Run run = new Run(
                KafkaConnector.ofEvents().createSource(request),
                request.producedType(),
                Map.of(),
                Set.of(topic + "-0"))) {
            assertThat(run.awaitRows(1).rows()).containsExactly("+I(2, null)");
            send(broker, topic, 1, List.<String[]>of(new String[] {null, "{\"id\":3}"}));
            assertThat(run.awaitRows(2).rows()).containsExactly("+I(2, null)", "+I(3, null)");
            run.holdBackNothing();
            assertThat(run.awaitRows(3).rows()).endsWith("+I(1, null)");
        }
    }

    @Test
    void aBoundedTableEndsWhereTheTopicEndedAtTheStart() throws Exception {
        String topic = newTopic(2);
        send(broker, topic, 0, List.<String[]>of(new String[] {null, "{\"id\":1,\"name\":\"a\"}"}));
        send(broker, topic, 1, List.<String[]>of(new String[] {null, "{\"id\":2,\"name\":\"b\"}"}, new String[] {
            null, "{\"id\":3}"
        }));
        try (Run run = run(events(topic, "scan.bounded.mode", "latest-offset"))) {
            run.awaitEnd();
            assertThat(run.rows()).containsExactlyInAnyOrder("+I(1, a)", "+I(2, b)", "+I(3, null)");
            assertThat(run.opened()).containsExactlyInAnyOrder(topic + "-0", topic + "-1");
            assertThat(run.finished()).containsExactlyInAnyOrder(topic + "-0", topic + "-1");
            assertThat(run.positions()).containsEntry(topic + "-0", 1L).containsEntry(topic + "-1", 2L);
            assertThat(run.batches())
                    .allSatisfy(
                            batch -> assertThat(batch.firstTimestampMillis()).isPositive());
        }
    }

    @Test
    void anEmptyBoundedTableEndsAtOnce() throws Exception {
        try (Run run = run(events(newTopic(3), "scan.bounded.mode", "latest-offset"))) {
            run.awaitEnd();
            assertThat(run.rows()).isEmpty();
            assertThat(run.opened()).hasSize(3);
            assertThat(run.finished()).hasSize(3);
        }
    }

    @Test
    void anUnboundedTableWaitsForMoreAndKnowsItsLag() throws Exception {
        String topic = newTopic(1);
        sendValues(broker, topic, "{\"id\":1,\"name\":\"a\"}");
        try (Run run = run(events(topic))) {
            run.awaitRows(1);
            sendValues(broker, topic, "{\"id\":2,\"name\":\"b\"}");
            run.awaitRows(2);
            assertThat(run.rows()).containsExactly("+I(1, a)", "+I(2, b)");
            await(() -> run.source().lag().equals(Map.of(topic + "-0", 0L)));
        }
    }

    @Test
    void goesOnAtTheRecordedPositions() throws Exception {
        String topic = newTopic(1);
        sendValues(broker, topic, "{\"id\":1}", "{\"id\":2}", "{\"id\":3}");
        SourceRequest request = all(events(topic, "scan.bounded.mode", "latest-offset"));
        try (Run run = run(request, Map.of(topic + "-0", 2L))) {
            run.awaitEnd();
            assertThat(run.rows()).containsExactly("+I(3, null)");
            assertThat(run.batches().get(0).from()).isEqualTo(2);
        }
    }

    @Test
    void batchesCoverThePositionsWithoutGaps() throws Exception {
        String topic = newTopic(1);
        String[] values = new String[10_000];
        for (int i = 0; i < values.length; i++) {
            values[i] = "{\"id\":" + i + "}";
        }
        sendValues(broker, topic, values);
        try (Run run = run(events(topic, "scan.bounded.mode", "latest-offset"))) {
            run.awaitEnd();
            assertThat(run.rows()).hasSize(values.length);
            long position = 0;
            for (SourceBatch batch : run.batches()) {
                assertThat(batch.from()).isEqualTo(position);
                assertThat(batch.rowCount()).isLessThanOrEqualTo(io.millrace.data.Limits.BATCH_ROWS);
                position = batch.to();
            }
            assertThat(position).isEqualTo(values.length);
        }
    }

    @Test
    void aRowLimitHoldsForEachSplit() throws Exception {
        String topic = newTopic(1);
        sendValues(broker, topic, "{\"id\":0}", "{\"id\":1}", "{\"id\":2}");
        TableDefinition table = events(topic);
        SourceRequest request = new SourceRequest(table, TYPE, List.of(), List.of(true, true), 2);
        try (Run run = run(request, Map.of())) {
            run.awaitEnd();
            assertThat(run.rows()).containsExactly("+I(0, null)", "+I(1, null)");
            assertThat(run.finished()).containsExactly(topic + "-0");
        }
    }

    @Test
    void startsAndEndsWhereTheOptionsSay() throws Exception {
        String topic = newTopic(1);
        sendValues(broker, topic, "{\"id\":0}", "{\"id\":1}", "{\"id\":2}", "{\"id\":3}");
        TableDefinition table = events(
                topic,
                "scan.startup.mode",
                "specific-offsets",
                "scan.startup.specific-offsets",
                "partition:0,offset:1",
                "scan.bounded.mode",
                "specific-offsets",
                "scan.bounded.specific-offsets",
                "partition:0,offset:3");
        try (Run run = run(table)) {
            run.awaitEnd();
            assertThat(run.rows()).containsExactly("+I(1, null)", "+I(2, null)");
        }
        TableDefinition future = events(
                topic,
                "scan.startup.mode",
                "timestamp",
                "scan.startup.timestamp-millis",
                "1",
                "scan.bounded.mode",
                "timestamp",
                "scan.bounded.timestamp-millis",
                "9999999999999");
        try (Run run = run(future)) {
            run.awaitEnd();
            assertThat(run.rows()).hasSize(4);
        }
        try (Run run = run(events(topic, "scan.startup.mode", "latest-offset"))) {
            await(() -> run.opened().size() == 1);
            sendValues(broker, topic, "{\"id\":4}");
            run.awaitRows(1);
            assertThat(run.rows()).containsExactly("+I(4, null)");
        }
    }

    @Test
    void aGroupKeepsThePositionsOfCommittedEpochs() throws Exception {
        String topic = newTopic(1);
        sendValues(broker, topic, "{\"id\":0}", "{\"id\":1}", "{\"id\":2}");
        String[] group = {"properties.group.id", "g-" + topic};
        try (Run run = run(with(events(topic, "scan.bounded.mode", "latest-offset"), group))) {
            run.awaitEnd();
            run.source().commit(Map.of(topic + "-0", 2L));
        }
        TableDefinition rest =
                with(events(topic, "scan.startup.mode", "group-offsets", "scan.bounded.mode", "latest-offset"), group);
        try (Run run = run(rest)) {
            run.awaitEnd();
            assertThat(run.rows()).containsExactly("+I(2, null)");
        }
        TableDefinition upTo = with(events(topic, "scan.bounded.mode", "group-offsets"), group);
        try (Run run = run(upTo)) {
            run.awaitEnd();
            assertThat(run.rows()).containsExactly("+I(0, null)", "+I(1, null)");
        }
    }

    @Test
    void aGroupIsAtTheNewestPositionWhenNoFurtherOneComes() throws Exception {
        String topic = newTopic(1);
        sendValues(broker, topic, "{\"id\":0}", "{\"id\":1}", "{\"id\":2}");
        String group = "quiet-" + topic;
        try (Run run = run(events(topic, "properties.group.id", group));
                Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
            run.awaitRows(3);
            for (long position = 1; position <= 3; position++) {
                run.source().commit(Map.of(topic + "-0", position));
            }
            await(() -> committed(admin, group).equals(Map.of(new TopicPartition(topic, 0), 3L)));
        }
    }

    private static Map<TopicPartition, Long> committed(Admin admin, String group) {
        try {
            Map<TopicPartition, Long> offsets = new HashMap<>();
            admin.listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .forEach((partition, offset) -> offsets.put(partition, offset.offset()));
            return offsets;
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aGroupWithoutAPositionIsAnErrorUnlessAResetIsGiven() throws Exception {
        String topic = newTopic(1);
        sendValues(broker, topic, "{\"id\":0}");
        TableDefinition table = events(
                topic,
                "scan.startup.mode",
                "group-offsets",
                "scan.bounded.mode",
                "latest-offset",
                "properties.group.id",
                "none-" + topic);
        assertThatThrownBy(() -> run(table))
                .isInstanceOf(MillraceException.class)
                .hasMessageContaining("'none-" + topic + "' has no position in " + topic + "-0");
        try (Run run = run(with(table, "properties.auto.offset.reset", "earliest"))) {
            run.awaitEnd();
            assertThat(run.rows()).hasSize(1);
        }
    }
}
