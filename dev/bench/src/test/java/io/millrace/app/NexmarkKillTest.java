package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.bench.event.EventBlock;
import io.millrace.bench.event.EventJson;
import io.millrace.bench.event.EventSettings;
import io.millrace.bench.event.EventStream;
import io.millrace.bench.nexmark.NexmarkQuery;
import io.millrace.connect.format.ByteSink;
import io.millrace.testkit.Await;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Queries of Nexmark with joins, windows, sessions, top-N, deduplication and changes that are taken back, from Kafka to Kafka in one
 * {@code millrace run --state}, which is killed again and again while events come. In the end every topic says the same as that of a
 * run that was left alone. Each life has some of the queries, as a start costs more than what is killed.
 *
 * <p>{@code -Dnexmark.kills=N -Dkills.seed=M} kills N times, in another way for each M.
 */
@Tag("slow")
@Tag("extended")
@Tag("isolated")
class NexmarkKillTest {
    private static final List<NexmarkQuery> QUERIES = List.of(
            NexmarkQuery.Q3,
            NexmarkQuery.Q4,
            NexmarkQuery.Q5,
            NexmarkQuery.Q7,
            NexmarkQuery.Q8,
            NexmarkQuery.Q9,
            NexmarkQuery.Q11,
            NexmarkQuery.Q17,
            NexmarkQuery.Q18,
            NexmarkQuery.Q19,
            NexmarkQuery.Q20);

    private static final int KILLS = Integer.getInteger("nexmark.kills", 3);
    private static final long SEED = Long.getLong("kills.seed", 1);

    /** Then all is compared, and new topics are begun. */
    private static final int KILLS_OF_A_LIFE = 50;

    private static final int QUERIES_OF_A_LIFE = 3;

    private static final int PARTITIONS = 2;
    private static final int EVENTS_AT_ONCE = 40;

    /** There before the first start: enough for windows to close. */
    private static final int FIRST_EVENTS = 6_000;

    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration RESULT_LIMIT = Duration.ofMinutes(5);

    /** The same for all lives, since what is planned has the broker's address in it; 0 before the first. */
    private static int port = Integer.getInteger("kills.port", 0);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private final ObjectMapper json = new ObjectMapper();

    /**
     * What is killed.
     *
     * @param queries that run in it
     * @param isTogether whether their results are written in one transaction, not each in its own
     */
    record Life(long seed, int kills, List<NexmarkQuery> queries, boolean isTogether) {}

    static Stream<Life> lives() {
        int lives = (KILLS + KILLS_OF_A_LIFE - 1) / KILLS_OF_A_LIFE;
        int shares = (QUERIES.size() + QUERIES_OF_A_LIFE - 1) / QUERIES_OF_A_LIFE;
        return IntStream.range(0, lives).mapToObj(i -> {
            long number = SEED + i;
            int first = (int) (number % shares) * QUERIES_OF_A_LIFE;
            List<NexmarkQuery> queries = QUERIES.subList(first, Math.min(QUERIES.size(), first + QUERIES_OF_A_LIFE));
            return new Life(number, (KILLS + lives - 1 - i) / lives, queries, number / shares % 2 == 0);
        });
    }

    @ParameterizedTest
    @MethodSource("lives")
    void everyQueryGivesWhatItGivesUndisturbed(Life life) throws Exception {
        BrokerOptions options = BrokerOptions.onAnyPort().withPort(port).withDataDirectory(folder.resolve("broker"));
        try (EmbeddedBroker broker = EmbeddedBroker.start(options);
                Topics topics = new Topics(broker.bootstrapServers(), Await.LIMIT)) {
            String address = broker.bootstrapServers();
            port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
            topics.create(TopicSpec.of("events").withPartitions(PARTITIONS));
            for (NexmarkQuery query : life.queries()) {
                topics.create(TopicSpec.of("killed-" + query.id()));
                topics.create(TopicSpec.of("calm-" + query.id()));
            }
            Kills kills = new Kills(folder, new Random(life.seed()), "killed ");
            String[] killed = arguments("killed", life, address);
            long sent;
            try (Sender sender = new Sender(address)) {
                for (int kill = 0; kill < life.kills(); kill++) {
                    kills.next(isBusy -> sender.isPaused = !isBusy, killed);
                }
                sent = sender.finish();
            }
            try (CommandProcess last = kills.start(killed);
                    CommandProcess calm = CommandProcess.start(
                            folder.resolve("calm"),
                            Main.class,
                            List.of("-Dmillrace.interactive=true"), // it says all the time how far it is
                            arguments("calm", life, address))) {
                Await.until(
                        "all is read",
                        RESULT_LIMIT,
                        () -> calm.err().contains(String.format(Locale.ROOT, "%,d rows in", sent))
                                || !calm.process().isAlive());
                compare(life, address, () -> kills.said() + last.err() + calm.err());
            }
            System.out.printf("%s: %s%n", life, kills);
        }
    }

    private String[] arguments(String name, Life life, String broker) throws IOException {
        Path script = folder.resolve(name + ".sql");
        Files.writeString(script, script(name, life));
        Path state = Files.createDirectories(folder.resolve(name)).resolve("state");
        return new String[] {
            "run", script.toString(), "--dialect=flink", "--state", state.toString(), "--broker", broker
        };
    }

    private static String script(String name, Life life) throws IOException {
        StringBuilder script = new StringBuilder("SET 'execution.checkpointing.interval' = '300 ms';\n");
        script.append(resource("events-kafka").replace("'scan.bounded.mode' = 'latest-offset',", ""));
        script.append(resource("views"));
        for (NexmarkQuery query : life.queries()) {
            script.append(resource(query.id()).replace("${SINK}", """
                    'connector' = 'kafka', 'topic' = '%1$s-%2$s', 'properties.bootstrap.servers' = '${BROKER}',
                      'sink.delivery-guarantee' = 'exactly-once', 'sink.transactional-id-prefix' = '%3$s',
                      'format' = 'debezium-json'""".formatted(
                            name, query.id(), life.isTogether() ? name : name + "-" + query.id())));
        }
        return script.toString()
                .replace("${KEY}", "")
                .replace("${TOPIC}", "events")
                .replace("${BOOTSTRAP_SERVERS}", "${BROKER}");
    }

    private static String resource(String name) throws IOException {
        try (InputStream file = NexmarkQuery.class.getResourceAsStream("/nexmark/" + name + ".sql")) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** @param said what the processes have said */
    private void compare(Life life, String broker, Callable<String> said) throws Exception {
        long deadline = System.nanoTime() + RESULT_LIMIT.toNanos();
        List<String> differences;
        do {
            Thread.sleep(500);
            differences = new ArrayList<>();
            for (NexmarkQuery query : life.queries()) {
                Map<String, Integer> wanted = read(broker, "calm-" + query.id());
                Map<String, Integer> found = read(broker, "killed-" + query.id());
                if (wanted.isEmpty() || !found.equals(wanted)) {
                    differences.add(query.id() + ": " + difference(found, wanted));
                }
            }
        } while (!differences.isEmpty() && System.nanoTime() < deadline);
        assertThat(differences)
                .as("what is left is in %s; it said:\n%s", folder, said.call())
                .isEmpty();
    }

    private static KafkaConsumer<byte[], byte[]> consumer(String broker) {
        return new KafkaConsumer<>(
                Map.of("bootstrap.servers", broker, "isolation.level", "read_committed"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
    }

    /** The rows that a topic of changes leads to, with how often each is there. */
    private Map<String, Integer> read(String broker, String topic) throws IOException {
        Map<String, Integer> rows = new TreeMap<>();
        try (KafkaConsumer<byte[], byte[]> consumer = consumer(broker)) {
            TopicPartition partition = new TopicPartition(topic, 0);
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            while (consumer.position(partition) < end) {
                for (ConsumerRecord<byte[], byte[]> event : consumer.poll(POLL)) {
                    JsonNode change = json.readTree(event.value());
                    boolean isNew = change.path("op").asText().equals("c");
                    rows.merge(change.path(isNew ? "after" : "before").toString(), isNew ? 1 : -1, Integer::sum);
                }
            }
        }
        rows.values().removeIf(count -> count == 0);
        return rows;
    }

    private static String difference(Map<String, Integer> found, Map<String, Integer> wanted) {
        List<String> missing = new ArrayList<>();
        Map<String, Integer> more = new TreeMap<>(found);
        wanted.forEach((row, count) -> {
            if (!count.equals(more.remove(row))) {
                missing.add(row + " " + count + " times, not " + found.getOrDefault(row, 0));
            }
        });
        return missing.size() + " rows should be there, such as "
                + missing.stream().findFirst().orElse("none") + "; " + more.size() + " others should not, such as "
                + more.keySet().stream().findFirst().orElse("none");
    }

    /** Sends the events of the benchmark, a few at a time. */
    private static final class Sender implements AutoCloseable {
        private final KafkaProducer<byte[], byte[]> producer;
        private final Thread thread = new Thread(this::run, "events");
        private volatile boolean isOver;
        private volatile boolean isPaused = true;

        /** Of the thread, until it has ended. */
        private long sent;

        Sender(String broker) {
            producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", broker, "enable.idempotence", true, "acks", "all"),
                    new ByteArraySerializer(),
                    new ByteArraySerializer());
            thread.setDaemon(true);
            thread.start();
        }

        private void run() {
            EventSettings settings = EventSettings.defaults().withEventsPerSecond(100);
            List<EventStream> streams = new ArrayList<>();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                streams.add(new EventStream(settings, partition, PARTITIONS, 0, Integer.MAX_VALUE, EVENTS_AT_ONCE));
            }
            EventJson text = new EventJson();
            ByteSink bytes = new ByteSink();
            try {
                while (!isOver) {
                    for (int partition = 0; partition < PARTITIONS; partition++) {
                        EventBlock block = streams.get(partition).next();
                        for (int row = 0; block != null && row < block.size(); row++) {
                            bytes.clear();
                            text.write(block, row, bytes);
                            sent++;
                            var unused =
                                    producer.send(new ProducerRecord<>("events", partition, null, bytes.toByteArray()));
                        }
                    }
                    while (isPaused && !isOver && sent >= FIRST_EVENTS) {
                        Thread.sleep(5);
                    }
                    Thread.sleep(sent < FIRST_EVENTS ? 0 : 50);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        /** Gives the number of events. */
        long finish() throws InterruptedException {
            isOver = true;
            thread.join();
            producer.flush();
            return sent;
        }

        @Override
        public void close() {
            isOver = true;
            producer.close(Duration.ZERO);
        }
    }
}
