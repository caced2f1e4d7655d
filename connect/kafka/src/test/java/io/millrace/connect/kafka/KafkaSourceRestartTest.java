package io.millrace.connect.kafka;

import static io.millrace.connect.kafka.KafkaFixture.all;
import static io.millrace.connect.kafka.KafkaFixture.await;
import static io.millrace.connect.kafka.KafkaFixture.send;
import static io.millrace.connect.kafka.KafkaFixture.sendValues;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.TopicSpec;
import io.millrace.connect.kafka.KafkaFixture.Run;
import io.millrace.dataflow.InitialRead;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SplitOutput;
import io.millrace.dataflow.TableDefinition;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** A source that goes on after a restart, while epochs of before are run again. */
class KafkaSourceRestartTest extends KafkaSourceCase {
    private static void sendIds(String topic, int from, int to) {
        sendValues(
                broker,
                topic,
                IntStream.range(from, to).mapToObj(id -> "{\"id\":" + id + "}").toArray(String[]::new));
    }

    /** What a source says that has read a table as far as it goes. */
    private static String notesOf(TableDefinition table) throws Exception {
        try (Run run = run(table)) {
            await(() -> !run.opened().isEmpty());
            return run.source().notes(run.positions());
        }
    }

    private static Run again(
            TableDefinition table, String notes, Map<String, Long> positions, Map<String, List<Long>> ends)
            throws Exception {
        Source source = KafkaConnector.ofEvents().createSource(all(table));
        source.recall(notes);
        return new Run(source, TYPE, positions, Set.of(), ends);
    }

    /** Batches as {@code from-to:rows}. */
    private static List<String> cuts(Run run) {
        return run.batches().stream()
                .map(batch -> batch.from() + "-" + batch.to() + ":" + batch.rowCount())
                .toList();
    }

    @Test
    void theInitialReadIsCompleteWhenEveryPartitionHasBeenHandedOverToItsEnd() throws Exception {
        String topic = newTopic(2);
        for (int partition = 0; partition < 2; partition++) {
            KafkaFixture.send(broker, topic, partition, Collections.nCopies(3, new String[] {null, "{\"id\":1}"}));
        }
        Source source = KafkaConnector.ofEvents().createSource(all(events(topic)));
        try (Run run = new Run(source, TYPE, Map.of(), Set.of(topic + "-1"))) {
            run.awaitRows(3);
            assertThat(source.initialRead()).isEqualTo(InitialRead.INCOMPLETE);

            run.holdBackNothing();
            await(() -> source.initialRead() == InitialRead.COMPLETE);
            assertThat(run.rows()).hasSize(6);
        }
    }

    @Test
    void batchesEndWhereTheyDidBefore() throws Exception {
        String topic = newTopic(1);
        sendIds(topic, 0, 5_000);
        String notes = notesOf(events(topic));
        try (Run run =
                again(events(topic), notes, Map.of(topic + "-0", 2L), Map.of(topic + "-0", List.of(3L, 4_500L)))) {
            run.awaitRows(4_998);
            assertThat(cuts(run)).startsWith("2-3:1", "3-4500:4497").endsWith("4500-5000:500");
        }
    }

    @Test
    void aBatchMayEndWhereMarkersOfTransactionsAre() throws Exception {
        String topic = newTopic(1);
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.bootstrapServers(), "transactional.id", topic),
                new StringSerializer(),
                new StringSerializer())) {
            producer.initTransactions();
            for (int id = 0; id < 3; id++) {
                producer.beginTransaction();
                var unused = producer.send(new ProducerRecord<>(topic, "{\"id\":" + id + "}"));
                producer.commitTransaction();
            }
        }
        String notes = notesOf(events(topic));
        try (Run run =
                again(events(topic), notes, Map.of(topic + "-0", 1L), Map.of(topic + "-0", List.of(2L, 3L, 4L, 6L)))) {
            await(() -> cuts(run).size() == 4);
            assertThat(cuts(run)).containsExactly("1-2:0", "2-3:1", "3-4:0", "4-6:1");
            sendIds(topic, 7, 8);
            run.awaitRows(3);
            assertThat(cuts(run)).endsWith("6-7:1");
        }
    }

    @Test
    void eventsThatRetentionHasTakenAreMissingInTheBatchesThatHadThem() throws Exception {
        String topic = newTopic(1);
        sendIds(topic, 0, 10);
        String notes = notesOf(events(topic));
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
            admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(4)))
                    .all()
                    .get();
        }
        try (Run run = again(events(topic), notes, Map.of(topic + "-0", 1L), Map.of(topic + "-0", List.of(3L, 6L)))) {
            run.awaitRows(6);
            assertThat(cuts(run)).containsExactly("1-3:0", "3-6:2", "6-10:4");
            assertThat(run.losses()).isEmpty();
        }
        try (Run run = again(events(topic), notes, Map.of(topic + "-0", 1L), Map.of(topic + "-0", List.of(2L)))) {
            assertThat(run.awaitRows(6).losses())
                    .singleElement()
                    .asString()
                    .startsWith("offsets 2 to 3 of " + topic + "-0 were deleted before");
        }
        TableDefinition ofGroup = events(
                topic,
                "scan.startup.mode",
                "group-offsets",
                "properties.group.id",
                topic,
                "properties.auto.offset.reset",
                "latest");
        try (Run run = again(ofGroup, notes, Map.of(topic + "-0", 1L), Map.of())) {
            assertThat(run.awaitRows(6).losses())
                    .as("the option is for the first start")
                    .hasSize(1);
        }
    }

    @Test
    void aLogThatHasLostItsEndIsReadOnFromThere() throws Exception {
        String topic = newTopic(1);
        sendIds(topic, 0, 5);
        String notes = notesOf(events(topic));
        try (Run run = again(events(topic), notes, Map.of(topic + "-0", 3L), Map.of(topic + "-0", List.of(8L, 9L)))) {
            await(() -> cuts(run).size() == 2);
            sendIds(topic, 100, 102);
            run.awaitRows(4);
            assertThat(cuts(run)).containsExactly("3-8:2", "8-9:0", "5-7:2");
            assertThat(run.rows()).endsWith("+I(100, null)", "+I(101, null)");
        }
    }

    @Test
    void aTopicMadeAnewWhileAwayIsReadFromItsBeginning() throws Exception {
        String topic = newTopic(2);
        sendIds(topic, 0, 5);
        String notes = notesOf(events(topic));
        topics.delete(topic);
        topics.create(TopicSpec.of(topic));
        sendIds(topic, 100, 103);
        try (Run run = again(
                events(topic),
                notes,
                Map.of(topic + "-0", 1L, topic + "-1", 1L),
                Map.of(topic + "-0", List.of(2L), topic + "-1", List.of(3L)))) {
            run.awaitRows(3);
            await(() -> run.finished().contains(topic + "-1"));
            assertThat(cuts(run)).containsExactlyInAnyOrder("1-2:0", "1-3:0", "0-3:3");
            assertThat(run.rows()).containsExactly("+I(100, null)", "+I(101, null)", "+I(102, null)");
        }
    }

    @Test
    void aPartitionAddedWhileAwayIsReadFromItsBeginningAndAnUnusedOneFromWhereItWas() throws Exception {
        String topic = newTopic(1);
        sendIds(topic, 0, 5);
        TableDefinition table = events(topic, "scan.startup.mode", "latest-offset");
        String notes = notesOf(table);
        sendIds(topic, 5, 6);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
            admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2)))
                    .all()
                    .get();
        }
        send(broker, topic, 1, List.<String[]>of(new String[] {null, "{\"id\":6}"}));
        try (Run run = again(table, notes, Map.of(), Map.of())) {
            run.awaitRows(2);
            assertThat(run.rows()).containsExactlyInAnyOrder("+I(5, null)", "+I(6, null)");
        }
    }

    @Test
    void eventsBeforeTheFirstStartStayUnreadAfterARestart() throws Exception {
        String topic = newTopic(1);
        sendIds(topic, 0, 5);
        TableDefinition table = events(topic, "scan.startup.mode", "latest-offset");
        String notes;
        try (Run run = run(table)) {
            await(() -> !run.opened().isEmpty());
            assertThat(run.starts()).isEqualTo(Map.of(topic + "-0", 5L));
            notes = run.source().notes(run.starts());
        }
        sendIds(topic, 5, 6);
        try (Run fromOlderState = again(table, notes, Map.of(topic + "-0", 0L), Map.of())) {
            assertThat(fromOlderState.awaitRows(1).rows()).containsExactly("+I(5, null)");
        }
    }

    @Test
    void aFollowerGivesTheBatchesOfTheOtherProcessAndNoOthers() throws Exception {
        String topic = newTopic(1);
        sendIds(topic, 0, 5);
        String notes = notesOf(events(topic));
        List<Long> ends = new CopyOnWriteArrayList<>(List.of(3L, SplitOutput.NOT_YET));
        try (Run run = again(events(topic), notes, Map.of(topic + "-0", 1L), Map.of(topic + "-0", ends))) {
            run.awaitRows(2);
            sendIds(topic, 5, 20_000);
            ends.addAll(1, List.of(9L, 19_000L));
            run.awaitRows(18_999);
            assertThat(cuts(run)).containsExactly("1-3:2", "3-9:6", "9-19000:18991");
        }
    }

    @Test
    void aFollowerFailsRatherThanLeaveEventsOut() throws Exception {
        String topic = newTopic(1);
        sendIds(topic, 0, 10);
        String notes = notesOf(events(topic));
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
            admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(4)))
                    .all()
                    .get();
        }
        try (Run run = again(
                events(topic),
                notes,
                Map.of(topic + "-0", 1L),
                Map.of(topic + "-0", List.of(6L, SplitOutput.NOT_YET)))) {
            assertThat(run.awaitFailure()).hasMessageContaining("no longer has the events from offset 1 on");
            assertThat(cuts(run)).isEmpty();
        }
    }

    @Test
    void aBoundedTableEndsWhereItWasToEnd() throws Exception {
        String topic = newTopic(1);
        sendIds(topic, 0, 5);
        TableDefinition table = events(topic, "scan.bounded.mode", "latest-offset");
        String notes = notesOf(table);
        sendIds(topic, 5, 6);
        try (Run run = again(table, notes, Map.of(topic + "-0", 2L), Map.of(topic + "-0", List.of(3L)))) {
            run.awaitEnd();
            assertThat(cuts(run)).containsExactly("2-3:1", "3-5:2");
        }
    }

    @Test
    void lagGrowsWhileTheReaderIsBlocked() throws Exception {
        String topic = newTopic(1);
        sendIds(topic, 0, 2);
        try (Run run = run(events(topic))) {
            run.awaitRows(2);
            await(() -> run.source().lag().getOrDefault(topic + "-0", 1L) == 0);
            synchronized (run) { // the reader needs this lock
                sendIds(topic, 2, 3);
                sendIds(topic, 3, 10);
                await(() -> run.source().lag().getOrDefault(topic + "-0", 0L) >= 7);
            }
        }
    }
}
