package io.millrace.serve.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.kafka.TopicFollower;
import io.millrace.serve.store.Checkpoint;
import io.millrace.serve.store.Checkpoint.LastRecord;
import io.millrace.serve.store.RowTable;
import io.millrace.serve.store.UnreadableRowsException;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableCommit;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.spill.MemoryBudget;
import io.millrace.testkit.Await;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tables that restart from their checkpoints, over a real broker. */
@Tag("slow")
class CheckpointTest {
    private static final List<TableColumn> COLUMNS =
            List.of(new TableColumn("k", "INT"), new TableColumn("v", "STRING"));
    private static final Duration ONLY_AT_STOP = Duration.ofHours(1);
    private static EmbeddedBroker broker;
    private static KafkaLogClients clients;
    private static Producer<byte[], byte[]> producer;

    private final String topic = "t" + UUID.randomUUID();
    private final TableDescriptor keyed = TableDescriptor.keyed("t", COLUMNS, List.of("k"), topic);
    private final TableDescriptor appendOnly = TableDescriptor.appendOnly("t", COLUMNS, topic);

    private MemoryBudget budget = new MemoryBudget(1 << 30);

    @TempDir
    private Path folder;

    @BeforeAll
    static void startBroker() {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort().withAutoCreateTopics(false));
        clients = new KafkaLogClients(broker.bootstrapServers(), Map.of(), 1 << 20);
        producer = clients.producer();
    }

    @AfterAll
    static void stopBroker() {
        producer.close();
        clients.close();
        broker.close();
    }

    /** One process that serves one table. */
    private final class Server implements AutoCloseable {
        final TopicFollower follower = clients.newFollower();
        final FollowedTables followed;
        final ServedTables tables;

        Server(TableDescriptor table, Duration interval) {
            followed = new FollowedTables(follower, clients, new Alerts(), budget, folder, interval);
            tables = new ServedTables(followed);
            follower.start();
            assertThat(tables.register(table).awaitSettled(Await.LIMIT)).isTrue();
        }

        ServedTable table() {
            return tables.find("t").orElseThrow();
        }

        List<String> rows() {
            assertThat(tables.awaitCurrent(Await.LIMIT)).isTrue();
            return texts(table().moment());
        }

        /** How many records it has applied itself. */
        long applied() {
            return table().counts().changes();
        }

        @Override
        public void close() {
            followed.close();
            follower.close();
        }
    }

    private static List<String> texts(TableMoment moment) {
        return moment.rows().stream().map(row -> new String(row.json(), UTF_8)).toList();
    }

    private void create(Map<String, String> config) throws Exception {
        clients.admin()
                .createTopics(List.of(new NewTopic(topic, 2, (short) 1).configs(config)))
                .all()
                .get();
    }

    private void recreate() throws Exception {
        clients.admin().deleteTopics(List.of(topic)).all().get();
        create(Map.of());
    }

    /** @param value null deletes */
    private void write(int from, int to, @Nullable String value) throws Exception {
        for (int k = from; k < to; k++) {
            Future<?> sent = producer.send(new ProducerRecord<>(
                    topic,
                    k % 2,
                    ("{\"k\":" + k + "}").getBytes(UTF_8),
                    value == null ? null : row(k, value).getBytes(UTF_8)));
            if (k < from + 2) {
                sent.get(); // a partition that was just created may refuse a batch and accept the next
            }
        }
        producer.flush();
    }

    private static String row(int k, String value) {
        return "{\"k\":" + k + ",\"v\":\"" + value + "\"}";
    }

    private void checkpoint(TableDescriptor table) throws Exception {
        try (Server server = new Server(table, Duration.ofMillis(100))) {
            Await.until("a checkpoint is written", () -> !files("manifest").isEmpty());
            assertThat(server.applied()).isPositive();
        }
    }

    private List<Path> files(String ending) {
        return files(folder.toFile(), ending).toList();
    }

    private static Stream<Path> files(File file, String ending) {
        File[] children = file.listFiles();
        return children != null
                ? Stream.of(children).flatMap(child -> files(child, ending))
                : Stream.of(file.toPath()).filter(path -> path.toString().endsWith(ending));
    }

    @Test
    void aRestartReadsOnlyTheTail() throws Exception {
        create(Map.of("cleanup.policy", "compact"));
        write(0, 100, "old");
        try (Server first = new Server(keyed, ONLY_AT_STOP)) {
            assertThat(first.rows()).hasSize(100);
        }
        Await.until("the stop writes a checkpoint", () -> !files("manifest").isEmpty());
        write(0, 3, "new");
        write(2, 99, null);
        try (Server second = new Server(keyed, ONLY_AT_STOP)) {
            assertThat(second.rows()).containsExactlyInAnyOrder(row(0, "new"), row(1, "new"), row(99, "old"));
            assertThat(second.applied()).isEqualTo(100);
            CompletableFuture<TableMoment> between = second.table().momentAt(Map.of(0, 102L, 1, 99L));
            write(0, 1, "between");
            write(0, 2, "after");
            assertThat(second.rows()).contains(row(0, "after"), row(1, "after"));
            assertThat(texts(between.get()))
                    .containsExactlyInAnyOrder(row(0, "between"), row(1, "new"), row(99, "old"));
        }
    }

    @Test
    void aDamagedCheckpointOrOneOfOtherColumnsIsRebuilt() throws Exception {
        create(Map.of());
        write(0, 10, "a");
        checkpoint(keyed);
        Files.write(files(".segment").get(0), new byte[500]);
        for (TableDescriptor table :
                List.of(keyed, TableDescriptor.keyed("t", COLUMNS.subList(0, 1), List.of("k"), topic))) {
            try (Server server = new Server(table, ONLY_AT_STOP)) {
                assertThat(server.rows()).hasSize(10);
                assertThat(server.applied()).isEqualTo(10);
            }
        }
    }

    @Test
    void aCheckpointOfADeletedTopicIsNotUsed() throws Exception {
        create(Map.of());
        write(0, 4, "old");
        checkpoint(keyed);
        recreate();
        write(10, 20, "new");
        try (Server server = new Server(keyed, ONLY_AT_STOP)) {
            assertThat(server.rows()).hasSize(10).allMatch(row -> row.contains("new"));
        }
    }

    @Test
    void aCheckpointMustFitTheLog() throws Exception {
        create(Map.of("cleanup.policy", "compact,delete", "delete.retention.ms", "10000"));
        write(0, 10, "a");
        Checkpoint valid;
        try (Server server = new Server(keyed, ONLY_AT_STOP)) {
            valid = server.table()
                    .contents(clients.topicIds(List.of(topic)).get(topic), 0, Map.of())
                    .checkpoint();
        }
        validate(valid, 1_000_000); // nothing was written since, so its age does not matter
        write(0, 1, null);
        validate(valid, 4_000);
        assertThatThrownBy(() -> validate(valid, 6_000)).hasMessageContaining("deletions");
        LastRecord last = valid.lastRecords().get(0);
        assertThatThrownBy(() -> validate(endingWith(valid, new LastRecord(6, 0, 0, 0)), 0))
                .hasMessageContaining("shorter");
        assertThatThrownBy(() -> validate(
                        endingWith(valid, new LastRecord(last.offset(), last.timestampMillis(), last.keyChecksum(), 0)),
                        0))
                .hasMessageContaining("no longer has");
        clients.admin()
                .deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(6)))
                .all()
                .get();
        assertThatThrownBy(() -> validate(valid, 0)).hasMessageContaining("dropped");
    }

    private void validate(Checkpoint checkpoint, long nowMillis) throws IOException {
        new CheckpointValidator(clients, topic, nowMillis).validate(checkpoint);
    }

    private static Checkpoint endingWith(Checkpoint checkpoint, LastRecord last) {
        return new Checkpoint(checkpoint.topicId(), Map.of(0, last), 0, Map.of(), 0, 0, null);
    }

    @Test
    void rowsOfARecreatedTopicAreNeverShownWithTheOldOnes() throws Exception {
        create(Map.of());
        write(0, 1, "old"); // the other partition is empty, so its offsets do not go back
        try (Server server = new Server(appendOnly, ONLY_AT_STOP)) {
            ServedTable old = server.table();
            recreate();
            write(1, 2, "new");
            write(2, 8, "new");
            Await.until("the new rows are shown", () -> server.table().counts().rows() == 7);
            assertThat(server.rows()).allMatch(row -> row.contains("new"));
            assertThat(texts(old.moment())).containsExactly(row(0, "old"));
            assertThat(old.hasEnded()).isTrue();
        }
    }

    @Test
    void anAppendOnlyTableKeepsAllRowsOnDiskAndRepairsThem() throws Exception {
        int count = 4 * RowTable.SEGMENT_ROWS + 10;
        create(Map.of());
        write(0, count, "x".repeat(50));
        checkpoint(appendOnly);
        try (Server server = new Server(appendOnly, ONLY_AT_STOP)) {
            assertThat(server.rows()).hasSize(count);
            assertThat(server.applied()).isZero();
            assertThat(server.table().counts().heapBytes()).isLessThan(20_000);

            ServedTable damaged = server.table();
            for (Path file : files(".segment")) {
                Files.write(file, new byte[100]);
            }
            assertThatThrownBy(() -> texts(damaged.moment())).isInstanceOf(UnreadableRowsException.class);
            Await.until(
                    "it is rebuilt",
                    () -> damaged.hasEnded() && server.table().counts().rows() == count);
            // One sealed segment stays, and the open one, whose size depends on which of its columns are constant.
            long twoSegments = server.table().counts().bytes() / 2;
            Await.until(
                    "its rows leave the memory", () -> server.table().counts().heapBytes() < twoSegments);
            clients.admin()
                    .deleteRecords(Map.of(new TopicPartition(topic, 1), RecordsToDelete.beforeOffset(20_000)))
                    .all()
                    .get();
            assertThat(server.rows()).hasSize(count - 20_000);
        }
    }

    @Test
    void aKeyedTableLargerThanTheBudgetRestartsAndIsRepaired() throws Exception {
        budget = new MemoryBudget(200_000);
        String old = "x".repeat(100);
        create(Map.of("cleanup.policy", "compact"));
        write(0, 8_000, old);
        checkpoint(keyed);
        write(0, 2_000, "new");
        write(1_000, 3_000, null);
        try (Server server = new Server(keyed, ONLY_AT_STOP)) {
            List<String> expected = IntStream.range(0, 8_000)
                    .filter(k -> k < 1_000 || k >= 3_000)
                    .mapToObj(k -> row(k, k < 1_000 ? "new" : old))
                    .sorted()
                    .toList();
            assertThat(server.rows().stream().sorted().toList()).isEqualTo(expected);
            assertThat(server.applied()).isEqualTo(4_000);
            Await.until("it fits", () -> server.table().counts().heapBytes() <= budget.limitBytes());

            ServedTable damaged = server.table();
            for (Path file : files(".keys")) {
                Files.write(file, new byte[100]);
            }
            write(4_000, 4_002, old);
            Await.until("it is rebuilt", damaged::hasEnded);
            assertThatThrownBy(() -> texts(damaged.moment())).isInstanceOf(UnreadableRowsException.class);
            // Its successor is followed only after it has ended.
            Await.until(
                    "its successor has all rows",
                    () -> server.rows().stream().sorted().toList().equals(expected));
        }
        assertThat(budget.usage()).isEmpty();
    }

    @Test
    void aSecondProcessHasFilesOfItsOwn() throws Exception {
        create(Map.of());
        write(0, 10, "a");
        try (Server active = new Server(keyed, Duration.ofMillis(100))) {
            Await.until("a checkpoint is written", () -> files("manifest").size() == 1);
            List<Path> before = files(".segment");
            try (Server standby = new Server(keyed, Duration.ofMillis(100))) {
                Await.until(
                        "the standby writes its own", () -> files("manifest").size() == 2);
                assertThat(standby.rows()).hasSameElementsAs(active.rows());
            }
            assertThat(files(".segment")).containsAll(before).hasSize(2);
        }
    }

    @Test
    void aCommitThatIsNotReadInTimeCountsAsLagUntilItIs() throws Exception {
        create(Map.of("cleanup.policy", "compact"));
        write(0, 2, "old");
        try (Server server = new Server(keyed, ONLY_AT_STOP)) {
            assertThat(server.rows()).hasSize(2);
            String id = clients.topicIds(List.of(topic)).get(topic);

            server.followed
                    .readUpTo(List.of(new TableCommit.Topic(topic, id, new long[] {2, 1})), Duration.ofMillis(1))
                    .get();

            assertThat(server.table().lag()).isPositive();
            write(0, 1, "new");
            Await.until("the lag ends", () -> server.table().lag().isZero());
        }
    }
}
