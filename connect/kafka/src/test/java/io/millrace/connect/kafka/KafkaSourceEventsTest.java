package io.millrace.connect.kafka;

import static io.millrace.connect.kafka.KafkaFixture.all;
import static io.millrace.connect.kafka.KafkaFixture.send;
import static io.millrace.connect.kafka.KafkaFixture.sendValues;
import static io.millrace.connect.kafka.KafkaFixture.table;
import static io.millrace.connect.kafka.KafkaFixture.text;
import static io.millrace.connect.kafka.KafkaFixture.with;
import static io.millrace.connect.kafka.KafkaFixture.withMetadata;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.millrace.backbone.TopicSpec;
import io.millrace.connect.host.HostedFormats;
import io.millrace.connect.kafka.KafkaFixture.Run;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LocalZonedTimestampType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** What becomes of single events. */
class KafkaSourceEventsTest extends KafkaSourceCase {
    @Test
    void undecodableEventsAreDeadLettersAndTheRestGoesOn() throws Exception {
        String topic = newTopic(1);
        sendValues(broker, topic, "{\"id\":1}", "{\"id\": not json", "{\"id\":3}");
        try (Run run = run(events(topic, "scan.bounded.mode", "latest-offset"))) {
            run.awaitEnd();
            assertThat(run.rows()).containsExactly("+I(1, null)", "+I(3, null)");
            assertThat(run.deadLetters()).hasSize(1);
            DeadLetter letter = run.deadLetters().get(0);
            assertThat(text(letter.bytes())).isEqualTo("{\"id\": not json");
            assertThat(letter.origin()).isEqualTo(topic);
            assertThat(letter.partition()).isZero();
            assertThat(letter.offset()).isEqualTo(1);
            assertThat(letter.timestampMillis()).isPositive();
            assertThat(letter.reason()).isNotBlank();
        }
    }

    @Test
    void aFormatOfFlinkGivesItsChanges() throws Exception {
        String topic = newTopic(1);
        sendValues(
                broker,
                topic,
                "{\"before\":null,\"after\":{\"id\":1,\"name\":\"a\"},\"op\":\"c\"}",
                "{\"before\":{\"id\":1},\"op\":\"u\"}",
                "{\"before\":{\"id\":1,\"name\":\"a\"},\"after\":{\"id\":1,\"name\":\"b\"},\"op\":\"u\"}",
                "{\"before\":{\"id\":1,\"name\":\"b\"},\"after\":null,\"op\":\"d\"}");
        SourceRequest request = all(events(topic, "scan.bounded.mode", "latest-offset", "format", "debezium-json"));
        KafkaConnector connector =
                KafkaConnector.ofEvents(new HostedFormats(getClass().getClassLoader()));
        try (Run run = new Run(connector.createSource(request), request.producedType(), Map.of())) {
            run.awaitEnd();
            assertThat(run.rows()).containsExactly("+I(1, a)", "-U(1, a)", "+U(1, b)", "-D(1, b)");
            assertThat(run.deadLetters()).hasSize(1);
            assertThat(run.deadLetters().get(0).offset()).isEqualTo(1);
            assertThat(run.deadLetters().get(0).reason()).startsWith("format 'debezium-json': ");
        }
    }

    @Test
    void aTruncationIsADeadLetterInATopicWithSeveralPartitions() throws Exception {
        String topic = newTopic(2);
        sendValues(broker, topic, "{\"op\":\"t\"}");
        SourceRequest request = all(events(topic, "scan.bounded.mode", "latest-offset", "format", "debezium-json"));
        Source source = KafkaConnector.ofEvents(new HostedFormats(getClass().getClassLoader()))
                .createSource(request);
        source.allowTruncations();
        try (Run run = new Run(source, request.producedType(), Map.of())) {
            run.awaitEnd();
            assertThat(run.rows()).isEmpty();
            assertThat(run.deadLetters())
                    .singleElement()
                    .matches(letter -> letter.reason().contains("one partition"));
        }
    }

    @Test
    void keyColumnsAndMetadataAreAppended() throws Exception {
        String topic = newTopic(1);
        send(broker, topic, 0, List.<String[]>of(new String[] {"{\"id\":7}", "{\"name\":\"seven\"}"}));
        TableDefinition table = with(
                table(
                        RowType.of(
                                new LogicalType[] {new BigIntType(), VarCharType.STRING_TYPE},
                                new String[] {"k_id", "name"}),
                        List.of(),
                        "connector",
                        "kafka",
                        "topic",
                        topic,
                        "properties.bootstrap.servers",
                        broker.bootstrapServers()),
                "scan.startup.mode",
                "earliest-offset",
                "scan.bounded.mode",
                "latest-offset",
                "key.format",
                "json",
                "key.fields",
                "k_id",
                "key.fields-prefix",
                "k_",
                "value.format",
                "json",
                "value.fields-include",
                "EXCEPT_KEY");
        SourceRequest request = withMetadata(
                table,
                List.of("topic", "partition", "offset", "timestamp-type", "timestamp"),
                List.of(
                        VarCharType.STRING_TYPE,
                        new IntType(),
                        new BigIntType(),
                        VarCharType.STRING_TYPE,
                        new LocalZonedTimestampType(3)));
        try (Run run = run(request, Map.of())) {
            run.awaitEnd();
            assertThat(run.rows()).hasSize(1);
            assertThat(run.rows().get(0)).startsWith("+I(7, seven, " + topic + ", 0, 0, CreateTime, 20");
        }
    }

    @Test
    void anUndecodableKeyIsADeadLetterAndLeavesNoRowBehind() throws Exception {
        String topic = newTopic(1);
        send(
                broker,
                topic,
                0,
                List.<String[]>of(
                        new String[] {"{\"id\":1}", "{\"name\":\"a\"}"},
                        new String[] {"broken", "{\"name\":\"b\"}"},
                        new String[] {null, "{\"name\":\"c\"}"},
                        new String[] {"{\"id\":4}", "{\"name\":\"d\"}"}));
        TableDefinition table = events(
                topic,
                "scan.bounded.mode",
                "latest-offset",
                "key.format",
                "json",
                "key.fields",
                "id",
                "value.fields-include",
                "EXCEPT_KEY");
        try (Run run = run(table)) {
            run.awaitEnd();
            assertThat(run.rows()).containsExactly("+I(1, a)", "+I(null, c)", "+I(4, d)");
            assertThat(run.deadLetters()).extracting(DeadLetter::offset).containsExactly(1L);
            assertThat(run.deadLetters().get(0).reason()).startsWith("in the key: ");
            assertThat(text(run.deadLetters().get(0).key())).isEqualTo("broken");
        }
    }

    @Test
    void anEventWithoutAKeyNeedsAColumnThatMayBeNull() throws Exception {
        String topic = newTopic(1);
        sendValues(broker, topic, "{\"name\":\"a\"}");
        RowType needsId = RowType.of(
                new LogicalType[] {new BigIntType(false), VarCharType.STRING_TYPE}, new String[] {"id", "name"});
        TableDefinition table = with(
                table(needsId, List.of(), "connector", "kafka", "topic", topic),
                "properties.bootstrap.servers",
                broker.bootstrapServers(),
                "scan.startup.mode",
                "earliest-offset",
                "scan.bounded.mode",
                "latest-offset",
                "key.format",
                "json",
                "key.fields",
                "id",
                "value.format",
                "json",
                "value.fields-include",
                "EXCEPT_KEY");
        try (Run run = run(table)) {
            run.awaitEnd();
            assertThat(run.rows()).isEmpty();
            assertThat(run.deadLetters())
                    .extracting(DeadLetter::reason)
                    .containsExactly("the event has no key, and the column id in it is declared NOT NULL");
        }
    }

    @Test
    void anEventWithoutAValueIsNoRowOfJson() throws Exception {
        String topic = newTopic(1);
        send(broker, topic, 0, List.<String[]>of(new String[] {"k", null}, new String[] {"k", "{\"id\":1}"}));
        try (Run run = run(events(topic, "scan.bounded.mode", "latest-offset"))) {
            run.awaitEnd();
            assertThat(run.rows()).containsExactly("+I(1, null)");
            assertThat(run.deadLetters().get(0).reason()).startsWith("the event has no value");
        }
    }

    @Test
    void anUpsertTableHasUpdatesAndDeletions() throws Exception {
        String topic = newTopic(1);
        send(
                broker,
                topic,
                0,
                List.<String[]>of(
                        new String[] {"{\"id\":1}", "{\"id\":1,\"name\":\"a\"}"},
                        new String[] {"{\"id\":2}", "{\"id\":2,\"name\":\"b\"}"},
                        new String[] {"{\"id\":1}", null}));
        try (Run run = run(upserts(topic, "scan.bounded.mode", "latest-offset"))) {
            run.awaitEnd();
            assertThat(run.rows()).containsExactly("+U(1, a)", "+U(2, b)", "-D(1, null)");
        }
    }

    @Test
    void rowsAreTracedBackToTheirEvents() throws Exception {
        String topic = newTopic(2);
        send(
                broker,
                topic,
                1,
                List.of(
                        new String[] {"a", "{\"id\":1}"},
                        new String[] {"b", "no JSON"},
                        new String[] {null, "{\"id\":3}"},
                        new String[] {"d", "{\"id\":4}"}));
        try (Run run = run(events(topic, "scan.bounded.mode", "latest-offset"))) {
            run.awaitEnd();
            SourceBatch batch = run.batches().get(0);
            Map<Integer, DeadLetter> letters =
                    run.source().deadLetters(batch, new TreeMap<>(Map.of(1, "worst", 2, "worse")));
            assertThat(letters.values())
                    .extracting(DeadLetter::offset, letter -> text(letter.bytes()), DeadLetter::reason)
                    .containsExactly(tuple(2L, "{\"id\":3}", "worst"), tuple(3L, "{\"id\":4}", "worse"));
            assertThat(letters.get(1).key()).isNull();
            assertThat(text(letters.get(2).key())).isEqualTo("d");
            assertThat(letters.get(1).partition()).isEqualTo(1);
            assertThat(letters.get(1).origin()).isEqualTo(topic);
        }
    }

    @Test
    void rowsWhoseEventsAreGoneAreLeftOut() throws Exception {
        String topic = newTopic(1);
        sendValues(broker, topic, "{\"id\":1}", "{\"id\":2}");
        try (Run run = run(events(topic, "scan.bounded.mode", "latest-offset"))) {
            run.awaitEnd();
            topics.delete(topic);
            topics.create(TopicSpec.of(topic));
            assertThat(run.source().deadLetters(run.batches().get(0), new TreeMap<>(Map.of(0, "bad"))))
                    .isEmpty();
        }
    }

    @Test
    void eventsOfTransactionsThatAreOpenOrWereAbortedAreNotRead() throws Exception {
        String topic = newTopic(1);
        sendValues(broker, topic, "{\"id\":1}");
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.bootstrapServers(), "transactional.id", topic),
                new StringSerializer(),
                new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            var unusedAborted = producer.send(new ProducerRecord<>(topic, "{\"id\":2}"));
            producer.flush();
            producer.abortTransaction();
            producer.beginTransaction();
            var unusedOpen = producer.send(new ProducerRecord<>(topic, "{\"id\":3}"));
            producer.flush();
            // One that hangs does not hold up whoever wants what is there.
            try (Run run = run(events(topic, "scan.bounded.mode", "latest-offset"))) {
                assertThat(run.awaitEnd().rows()).containsExactly("+I(1, null)");
            }
            try (Run run = run(events(
                    topic, "scan.bounded.mode", "latest-offset", "properties.isolation.level", "read_uncommitted"))) {
                assertThat(run.awaitEnd().rows()).containsExactly("+I(1, null)", "+I(2, null)", "+I(3, null)");
            }
            producer.commitTransaction();
            // The commit returns before its marker is written.
            KafkaFixture.await(() -> KafkaFixture.readCommitted(broker, topic).size() == 2);
            try (Run run = run(events(topic, "scan.bounded.mode", "latest-offset"))) {
                assertThat(run.awaitEnd().rows()).containsExactly("+I(1, null)", "+I(3, null)");
            }
        }
    }

    @Test
    void eventsBehindAnOpenTransactionAreReportedWithItsName() throws Exception {
        String topic = newTopic(1);
        sendValues(broker, topic, "{\"id\":1}");
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of(
                                "bootstrap.servers",
                                broker.bootstrapServers(),
                                "transactional.id",
                                "dies",
                                "transaction.timeout.ms",
                                900_000),
                        new StringSerializer(),
                        new StringSerializer());
                Run run = run(events(topic))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, "{\"id\":2}")).get();
            sendValues(broker, topic, "{\"id\":3}", "{\"id\":4}");

            KafkaFixture.await(() -> run.source().blockedEvents().equals(Map.of(topic + "-0", 3L)));
            assertThat(run.source().blockedBy())
                    .startsWith("the transaction 'dies', which is open at offset 1 of " + topic + "-0");
            assertThat(run.source().waitingFor()).isNull();

            producer.abortTransaction();
            assertThat(run.awaitRows(3).source().blockedEvents()).isEmpty();
            assertThat(run.source().blockedBy()).isNull();
        }
    }
}
