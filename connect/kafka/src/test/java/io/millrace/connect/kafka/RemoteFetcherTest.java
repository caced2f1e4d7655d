package io.millrace.connect.kafka;

import static io.millrace.connect.kafka.KafkaFixture.sendValues;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.access.Access;
import io.millrace.access.AccessFolder;
import io.millrace.access.Role;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.Outside;
import io.millrace.backbone.TopicSpec;
import io.millrace.connect.kafka.KafkaFixture.Run;
import io.millrace.kafka.ConsumerProfile;
import io.millrace.kafka.KafkaClients;
import io.millrace.testkit.AllGranted;
import io.millrace.testkit.Await;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What fetching record batches from a cluster adds to the comparison with a consumer in {@link LogFetcherTest}. */
class RemoteFetcherTest extends KafkaSourceCase {
    private static final Duration SHORT = Duration.ofMillis(20);
    private static final Map<String, String> SMALL_FETCHES = Map.of("max.partition.fetch.bytes", "100000");

    @Test
    void randomSeeksPausesAndReleasesLoseAndOverwriteNothing() {
        int count = 40_000;
        List<TopicPartition> partitions = List.of(filled(count), filled(count), filled(count));
        Map<TopicPartition, Long> next = new HashMap<>();
        List<Events> retained = new ArrayList<>();
        Random random = new Random(Long.getLong("oracle.from", 0));
        try (RemoteFetcher fetcher = open(broker, SMALL_FETCHES, partitions)) {
            for (int step = 0; step < 600; step++) {
                TopicPartition chosen = partitions.get(random.nextInt(partitions.size()));
                if (random.nextInt(15) == 0 || next.getOrDefault(chosen, 0L) == count) {
                    long offset = random.nextInt(count);
                    next.put(chosen, offset);
                    fetcher.seek(chosen, offset);
                }
                Set<TopicPartition> paused = random.nextInt(4) == 0 ? Set.of(chosen) : Set.of();
                fetcher.pauseOnly(paused);
                Map<TopicPartition, Events> polled = fetcher.poll(SHORT);
                polled.forEach((partition, events) -> {
                    assertThat(paused).doesNotContain(partition);
                    next.put(partition, assertIntact(events, next.getOrDefault(partition, 0L)));
                    assertThat(fetcher.currentLag(partition)).hasValue(count - fetcher.position(partition, SHORT));
                });
                if (random.nextInt(15) == 0) {
                    retained.addAll(polled.values());
                } else {
                    fetcher.release();
                }
            }
            assertThat(fetcher.usesConsumer()).isFalse();
        }
        assertThat(retained).isNotEmpty().allSatisfy(events -> assertIntact(events, events.offset(0)));
    }

    @Test
    void releasedArraysAreUsedAgain() {
        TopicPartition partition = filled(60_000); // more than 25 fetches
        Set<byte[]> arrays = Collections.newSetFromMap(new IdentityHashMap<>());
        try (RemoteFetcher fetcher = open(broker, SMALL_FETCHES, List.of(partition))) {
            while (fetcher.position(partition, SHORT) < 60_000) {
                fetcher.poll(SHORT).values().forEach(events -> arrays.add(events.valueArray(0)));
                fetcher.release();
            }
        }
        assertThat(arrays).hasSizeLessThan(8);
    }

    @Test
    void eventsThatWaitForTheEndOfAReplayedBatchAreNotOverwritten() throws Exception {
        int count = 20_000;
        TopicPartition partition = filled(count);
        var table = events(partition.topic(), "properties.max.partition.fetch.bytes", "100000");
        try (Run run = new Run(
                KafkaConnector.ofEvents().createSource(KafkaFixture.all(table)),
                TYPE,
                Map.of(),
                Set.of(),
                Map.of(PartitionSplit.nameOf(partition), List.of(12_000L)))) {
            assertThat(run.awaitRows(count).rows())
                    .isEqualTo(IntStream.range(0, count)
                            .mapToObj(id -> "+I(" + id + ", " + partition.topic() + ")")
                            .toList());
        }
    }

    @Test
    void aConsumerContinuesAtThePositionAndHandsBack() {
        int count = (int) RemoteFetcher.EVENTS_PER_CHANGE + 10_000;
        TopicPartition partition = filled(count);
        try (RemoteFetcher fetcher = open(broker, Map.of(), List.of(partition))) {
            readTo(fetcher, partition, 1);
            assertThat(fetcher.usesConsumer()).isFalse();
            fetcher.wakeup();
            assertThatThrownBy(() -> fetcher.poll(SHORT)).isInstanceOf(WakeupException.class);
            long position = fetcher.position(partition, SHORT);

            assertThat(fetcher.endOffsets(Set.of(partition), Await.LIMIT)).containsValue((long) count);
            assertThat(fetcher.usesConsumer()).isTrue();
            assertThat(fetcher.position(partition, SHORT)).isEqualTo(position);

            readTo(fetcher, partition, count);
            assertThat(fetcher.usesConsumer()).isFalse();
        }
    }

    @Test
    void aTopicThatIsAssignedLaterIsFetchedAndARecreatedOneComesWithNewMetadata() {
        TopicPartition first = filled(1);
        TopicPartition second = filled(1);
        try (RemoteFetcher fetcher = open(broker, Map.of(), List.of(first))) {
            readTo(fetcher, first, 1);
            fetcher.assign(List.of(first, second));
            fetcher.seek(second, 0);
            readTo(fetcher, second, 1);
            assertThat(fetcher.usesConsumer()).isFalse();
            fetcher.forgetNewMetadata();
            assertThat(fetcher.hasNewMetadata()).isFalse();

            topics.delete(first.topic());
            topics.create(TopicSpec.of(first.topic()));
            send(broker, first, 0, 3);

            readTo(fetcher, first, 3);
            assertThat(fetcher.hasNewMetadata()).isTrue();
        }
    }

    @Test
    void largeFetchesAreParsedInParts() {
        TopicPartition partition = filled(150_000);
        try (RemoteFetcher fetcher = open(broker, Map.of("max.partition.fetch.bytes", "3000000"), List.of(partition))) {
            long next = 0;
            while (next < 150_000) {
                next = assertIntact(fetcher.poll(SHORT).getOrDefault(partition, Events.NONE), next);
                assertThat(fetcher.position(partition, SHORT)).isEqualTo(next);
                fetcher.release();
            }
            assertThat(fetcher.usesConsumer()).isFalse();
        }
    }

    @Test
    void aSettingThatOnlyAConsumerFollowsIsFollowed() {
        TopicPartition partition = filled(5);
        try (RemoteFetcher fetcher = open(broker, Map.of("max.poll.records", "2"), List.of(partition))) {
            readTo(fetcher, partition, 1);
            assertThat(fetcher.position(partition, SHORT)).isEqualTo(2);
        }
    }

    @Test
    @Tag("extended")
    void aThrottledFetchIsRepeated() throws Exception {
        try (Admin admin = KafkaClients.of(broker.bootstrapServers(), "test").admin()) {
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                            new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "throttled")),
                            List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", 100_000.0)))))
                    .all()
                    .get();
        }
        TopicPartition partition = filled(30_000); // more than the quota's window of 11 seconds allows
        try (RemoteFetcher fetcher = open(broker, Map.of("client.id", "throttled"), List.of(partition))) {
            readTo(fetcher, partition, 30_000);
            assertThat(fetcher.answers()).as("two fetches would do").isGreaterThan(3);
            assertThat(fetcher.usesConsumer()).isFalse();
        }
    }

    @Test
    @Tag("extended")
    void readingContinuesWithANewLeader(@TempDir Path folder) {
        BrokerOptions options = BrokerOptions.onAnyPort().withDataDirectory(folder);
        TopicPartition partition = new TopicPartition("orders", 0);
        int count = 2 * (int) RemoteFetcher.EVENTS_PER_CHANGE;
        EmbeddedBroker first = startBroker(options);
        try (RemoteFetcher fetcher = open(first, SMALL_FETCHES, List.of(partition))) {
            send(first, partition, 0, 20_000);
            int epoch = readTo(fetcher, partition, 1).leaderEpoch(0);
            first.close();
            try (EmbeddedBroker second = startBroker(options.withExactPort(first.port()))) {
                send(second, partition, 20_000, count);
                readTo(fetcher, partition, 20_000);
                assertThat(fetcher.usesConsumer()).isTrue();
                assertThat(readTo(fetcher, partition, count).leaderEpoch(0)).isGreaterThan(epoch);
                assertThat(fetcher.usesConsumer()).isFalse();
            }
        } finally {
            first.close();
        }
    }

    @Test
    @Tag("extended")
    void tlsAndSaslWorkAndFailAsInAConsumer(@TempDir Path folder) throws Exception {
        AccessFolder access = new AccessFolder(folder);
        assertThat(access.certify(List.of("localhost"), Instant.now())).isTrue();
        String password = access.addUser("ann", Role.READ, "localhost");
        Access.open(folder).enforce(() -> AllGranted.PRIVILEGES);
        Properties file = new Properties();
        try (Reader text = Files.newBufferedReader(access.clientFile("ann"))) {
            file.load(text);
        }
        Map<String, String> login = new HashMap<>(SMALL_FETCHES);
        file.stringPropertyNames().forEach(name -> login.put(name, file.getProperty(name)));
        TopicPartition partition = new TopicPartition("orders", 0);
        try (EmbeddedBroker secure =
                startBroker(BrokerOptions.onAnyPort().withOutside(new Outside("127.0.0.1", 0, "localhost", folder)))) {
            send(secure, partition, 0, 20_000);
            login.put("bootstrap.servers", secure.outsideServers().orElseThrow());
            try (RemoteFetcher fetcher = open(secure, login, List.of(partition))) {
                readTo(fetcher, partition, 20_000);
                assertThat(fetcher.usesConsumer()).isFalse();
            }
            login.replaceAll((name, value) -> value.replace(password, "wrong"));
            try (RemoteFetcher fetcher = open(secure, login, List.of(partition))) {
                assertThatThrownBy(() -> fetcher.poll(Await.LIMIT)).isInstanceOf(SaslAuthenticationException.class);
            }
            login.keySet().removeIf(name -> name.startsWith("ssl.truststore."));
            try (RemoteFetcher fetcher = open(secure, login, List.of(partition))) {
                assertThatThrownBy(() -> fetcher.poll(Await.LIMIT)).isInstanceOf(SslAuthenticationException.class);
            }
        }
    }

    private static RemoteFetcher open(EmbeddedBroker at, Map<String, String> given, List<TopicPartition> partitions) {
        Map<String, String> all = new HashMap<>(given);
        all.putIfAbsent("bootstrap.servers", at.bootstrapServers());
        RemoteFetcher fetcher = new RemoteFetcher(ClientProperties.of(all, "test"), ConsumerProfile.SCAN);
        fetcher.assign(partitions);
        partitions.forEach(partition -> fetcher.seek(partition, 0));
        return fetcher;
    }

    private static TopicPartition filled(int count) {
        TopicPartition partition = new TopicPartition(newTopic(1), 0);
        send(broker, partition, 0, count);
        return partition;
    }

    private static void send(EmbeddedBroker to, TopicPartition partition, int from, int end) {
        sendValues(
                to,
                partition.topic(),
                IntStream.range(from, end).mapToObj(id -> value(partition, id)).toArray(String[]::new));
    }

    private static String value(TopicPartition partition, long offset) {
        return "{\"id\": " + offset + ", \"name\": \"" + partition.topic() + "\"}";
    }

    /** Reads at least to an offset, and returns the events of the last poll. */
    private static Events readTo(Fetcher fetcher, TopicPartition partition, long end) {
        Events events = Events.NONE;
        for (long next = fetcher.position(partition, Await.LIMIT); next < end; next = assertIntact(events, next)) {
            fetcher.release();
            events = fetcher.poll(Await.LIMIT).getOrDefault(partition, Events.NONE);
            assertThat(events.size()).isPositive();
        }
        return events;
    }

    /** Returns the offset after them. */
    private static long assertIntact(Events events, long first) {
        for (int i = 0; i < events.size(); i++) {
            String value =
                    new String(events.valueArray(i), events.valueStart(i), events.valueSize(i), StandardCharsets.UTF_8);
            if (events.offset(i) != first + i || !value.equals(value(events.partition(), first + i))) {
                throw new AssertionError("expected offset " + (first + i) + ": " + value + " at " + events.offset(i));
            }
        }
        return first + events.size();
    }
}
