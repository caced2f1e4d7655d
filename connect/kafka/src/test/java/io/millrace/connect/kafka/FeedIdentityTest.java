package io.millrace.connect.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.base.Json;
import io.millrace.connect.TableOptions;
import io.millrace.connect.feed.Feed;
import io.millrace.connect.feed.FeedEvent;
import io.millrace.connect.feed.FeedIdentity;
import io.millrace.connect.feed.FeedOutput;
import io.millrace.connect.feed.FeedTable;
import io.millrace.connect.kafka.KafkaFixture.Run;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceProblem;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import io.millrace.kafka.TopicAdmin;
import io.millrace.testkit.Await;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Predicate;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Which tables share a feed, and what their pipelines learn about it. */
class FeedIdentityTest extends KafkaSourceCase {
    private static final Map<String, String> FORMAT = Map.of("key.format", "json", "value.format", "json");

    private final Rooms rooms = new Rooms();

    /** A keyed source whose first row is the name of the room; further rows come from a queue. */
    private static final class Rooms extends FedConnector {
        final Map<String, TableDefinition> running = new ConcurrentHashMap<>();
        final BlockingQueue<FeedEvent> changes = new LinkedBlockingQueue<>();
        volatile boolean isAway;

        @Override
        public String identifier() {
            return "rooms";
        }

        @Override
        protected FeedIdentity identity(TableOptions options) {
            return new FeedIdentity("house", FeedIdentity.given(options, "own.room"::equals), "own.session");
        }

        @Override
        protected FeedTable read(TableOptions options) {
            String room = options.allUnder("own.").get("room");
            return new FeedTable(() -> new Room(room, options.table()), true, FORMAT);
        }

        private final class Room implements Feed {
            private final String name;
            private final TableDefinition table;

            Room(String name, TableDefinition table) {
                this.name = name;
                this.table = table;
            }

            @Override
            public void run(@Nullable String position, FeedOutput output) throws Exception {
                if (isAway) {
                    throw new IOException("nobody answers");
                }
                if (position == null) {
                    output.write(List.of(row(1, '"' + name + '"')), "begun");
                }
                running.put(name, table);
                while (true) {
                    output.write(List.of(changes.take()), null);
                }
            }

            @Override
            public boolean isConnected() {
                return running.containsKey(name);
            }

            @Override
            public void close() {
                running.remove(name);
            }
        }
    }

    private static FeedEvent row(int id, String name) {
        return event(id, "{\"id\":" + id + ",\"name\":" + name + "}");
    }

    private static FeedEvent event(int id, String value) {
        return new FeedEvent(("{\"id\":" + id + "}").getBytes(UTF_8), value.getBytes(UTF_8), 1, Map.of());
    }

    private Source source(String name, String room, Map<String, String> more) {
        Map<String, String> options = new HashMap<>(more);
        options.putAll(Map.of(
                "connector", "rooms", "own.room", room, "properties.bootstrap.servers", broker.bootstrapServers()));
        TableDefinition table = new TableDefinition(name, name, TYPE, List.of("id"), List.of(), options);
        return rooms.createSource(new SourceRequest(table, TYPE, List.of(), List.of(true, true), Long.MAX_VALUE));
    }

    private Run run(String name, String room, Map<String, String> more) throws Exception {
        return new Run(source(name, room, more), TYPE, Map.of());
    }

    private static void assertRows(Run run, String... rows) throws Exception {
        run.awaitRows(rows.length);
        assertThat(run.rows()).containsExactly(rows);
    }

    private TableDefinition running(String room) throws Exception {
        Await.until("the feed runs", () -> rooms.running.containsKey(room));
        return rooms.running.get(room);
    }

    @Test
    void tablesOfOneNameGetTheirOwnFeedsAndKeepThemInAnyOrder() throws Exception {
        Map<String, String> session = Map.of("own.session", "s");
        TableDefinition second;
        try (Run hall = run("sensors", "hall", session);
                Run attic = run("sensors", "attic", session)) {
            assertRows(hall, "+U(1, hall)");
            assertRows(attic, "+U(1, attic)");
            assertThat(running("hall").name()).isEqualTo("sensors");
            assertThat(running("hall").options()).containsEntry("own.session", "s");
            second = running("attic");
            assertThat(second.name()).startsWith("sensors_");
            assertThat(second.options().get("own.session")).startsWith("s_");
        }
        try (Run renamed = run("upstairs", "attic", session)) {
            assertRows(renamed, "+U(1, attic)");
            assertThat(running("attic").name()).isEqualTo(second.name());
            assertThat(running("attic").options()).isEqualTo(second.options());
        }
    }

    @Test
    void aTopicThatIsNamedForAnotherSourceIsRefused() throws Exception {
        try (Run first = run("a", "porch", Map.of("log.topic", "named"))) {
            assertRows(first, "+U(1, porch)");
            assertThatThrownBy(() -> run("b", "garden", Map.of("log.topic", "named")))
                    .hasMessageContaining("has the events of another source");
        }
    }

    /** Earlier releases wrote the topic and the position, and no entry. */
    @Test
    void aFeedOfAnEarlierReleaseIsAdoptedAndTakesLargeRows() throws Exception {
        KafkaClients clients = KafkaClients.of(broker.bootstrapServers(), "test");
        try (Admin admin = clients.admin();
                Producer<byte[], byte[]> producer = clients.producer(ProducerProfile.BULK)) {
            TopicAdmin topicAdmin = new TopicAdmin(admin, Await.LIMIT);
            topicAdmin.createIfMissing(CompactedTopic.newTopic("millrace.feed.legacy", Map.of()));
            topicAdmin.createIfMissing(CompactedTopic.newMarkerTopic(InternalTopics.FEEDS));
            FeedEvent old = row(7, "\"old\"");
            producer.send(new ProducerRecord<>("millrace.feed.legacy", old.key(), old.value()))
                    .get();
            producer.send(new ProducerRecord<>(
                            InternalTopics.FEEDS, "millrace.feed.legacy".getBytes(UTF_8), "begun".getBytes(UTF_8)))
                    .get();
        }
        String large = "x".repeat(1_500_000);
        rooms.changes.add(row(8, '"' + large + '"'));
        try (Run run = run("legacy", "cellar", Map.of())) {
            assertRows(run, "+U(7, old)", "+U(8, " + large + ")");
        }
    }

    @Test
    void aStoredEntryKeepsItsMeaning() {
        TableOptions options = new TableOptions(KafkaFixture.table(TYPE, List.of(), "own.room", "hall"));
        FeedDirectory.Entry stored = new FeedDirectory.Entry(
                "millrace.feed.old", "old", "a342fd6b-efcc-3836-8dc3-a9ffd9643a5b", "house", null);
        assertThat(new FeedDirectory("rooms", options, rooms.identity(options), null)
                        .choose(List.of(stored), Set.of(stored.topic())))
                .isEqualTo(stored);
    }

    @Test
    void addedInputsGetAFeedBesideTheOneThatTheTableHad() throws IOException {
        TableOptions options = new TableOptions(KafkaFixture.table(TYPE, List.of(), "own.room", "attic;hall;porch"));
        FeedDirectory directory = new FeedDirectory(
                "rooms",
                options,
                rooms.identity(options),
                new FeedInputs(
                        rooms,
                        options.table(),
                        ConfigOptions.key("own.room").stringType().asList().noDefaultValue()));
        FeedDirectory.Entry hall = new FeedDirectory.Entry(
                FedOptions.topic(options), "old", "a342fd6b-efcc-3836-8dc3-a9ffd9643a5b", "house", null);
        FeedDirectory.Entry stored = Json.mapper().readValue("""
        {"topic":"t","name":"n","source":"s","server":"house","added":["attic","porch"]}""", FeedDirectory.Entry.class);

        assertThat(directory.choose(List.of(hall), Set.of(hall.topic())).added())
                .isEqualTo(stored.added());
        assertThat(directory.tableOfFeed(stored).options()).containsEntry("own.room", "attic;porch");
        assertThat(directory.rest(stored).options()).containsEntry("own.room", "hall");
    }

    @Test
    void editedOptionsTakeEffectWhenTheOldReaderLeaves() throws Exception {
        Run before = run("edited", "study", Map.of("own.timeout", "1"));
        try (Run after = run("edited", "study", Map.of("own.timeout", "2"))) {
            assertThat(running("study").options()).containsEntry("own.timeout", "1");
            before.close();
            assertThat(running("study").options()).containsEntry("own.timeout", "2");
            assertRows(after, "+U(1, study)");
        }
    }

    @Test
    void aRowThatCannotBeReadOrStoredDoesNotKeepItsOldValue() throws Exception {
        rooms.changes.add(event(1, "{\"id\":\"one\"}"));
        rooms.changes.add(row(2, '"' + "x".repeat(17 << 20) + '"'));
        try (Run run = run("broken", "shed", Map.of())) {
            assertRows(run, "+U(1, shed)", "-D(1, null)", "-D(2, null)");
            assertThat(run.deadLetters()).hasSize(1);
        }
    }

    @Test
    void aFeedThatFailsIsAProblemUntilItDeliversAgain() throws Exception {
        rooms.isAway = true;
        Source source = source("away", "garage", Map.of());
        try (Run run = new Run(source, TYPE, Map.of())) {
            assertThat(source.problem()).isNotNull();
            awaitProblem(source, problem -> problem != null && problem.message().contains("nobody answers"));
            rooms.isAway = false;
            awaitProblem(source, problem -> problem == null);
            assertRows(run, "+U(1, garage)");
        }
    }

    private static void awaitProblem(Source source, Predicate<@Nullable SourceProblem> expected) throws Exception {
        Await.until("the source reports its state", () -> expected.test(source.problem()));
    }
}
