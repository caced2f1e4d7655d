package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.spill.MemoryBudget;
import io.millrace.testkit.Await;
import io.millrace.testkit.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * {@code millrace up} is killed while events come, again and again, and started again. In the end every table and topic has what
 * it would have had without: nothing is missing and nothing is there twice.
 *
 * <p>{@code -Dkills=N -Dkills.seed=M} kills N times, in another way for each M.
 */
@Tag("slow")
@Tag("isolated")
class KillTest {
    private static final int KILLS = Integer.getInteger("kills", 4);
    private static final long SEED = Long.getLong("kills.seed", 1);
    /** Of one folder; then all is compared, and another one begins. */
    private static final int KILLS_OF_A_FOLDER = 10;

    private static final Duration RESULT_LIMIT = Duration.ofMinutes(5);
    private static final Duration POLL = Duration.ofMillis(100);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private final ObjectMapper json = new ObjectMapper();
    private final List<String> said = new ArrayList<>();

    /**
     * A folder's life.
     *
     * @param isBrokerKilled whether the broker is in the process that is killed
     */
    record Life(long seed, boolean isBrokerKilled, int kills) {}

    static Stream<Life> lives() {
        int lives = Math.max(2, (KILLS + KILLS_OF_A_FOLDER - 1) / KILLS_OF_A_FOLDER);
        return IntStream.range(0, lives)
                .mapToObj(i -> new Life(SEED * 1_000 + i, i % 2 == 0, (KILLS + lives - 1 - i) / lives));
    }

    @ParameterizedTest
    @MethodSource("lives")
    void nothingIsMissingOrThereTwice(Life life) throws Exception {
        if (life.isBrokerKilled()) {
            int port = ServerProcess.freePort();
            live(life, "127.0.0.1:" + port, "--broker-port", String.valueOf(port));
        } else {
            BrokerOptions options = BrokerOptions.onAnyPort().withDataDirectory(folder.resolve("broker"));
            try (EmbeddedBroker broker = EmbeddedBroker.start(options)) {
                live(life, broker.bootstrapServers(), "--broker", broker.bootstrapServers());
            }
        }
    }

    private void live(Life life, String broker, String... options) throws Exception {
        Random random = new Random(life.seed());
        Files.createDirectories(folder.resolve("shop"));
        long orders;
        CommandProcess last = null;
        try (OrderSender sender = new OrderSender(broker, random.nextLong())) {
            for (int kill = 0; kill < life.kills(); kill++) {
                // One of the two kinds of life evicts all state after every epoch; its last start has memory again.
                List<String> budget = life.isBrokerKilled() ? List.of() : List.of("-D" + MemoryBudget.PROPERTY + "=1");
                try (CommandProcess process = KilledAtStep.start(folder, random, budget, arguments(options))) {
                    if (kill == 0) {
                        awaitStarted(process);
                        open(broker);
                        sender.start();
                    } else if (random.nextInt(4) > 0) {
                        awaitStarted(process);
                    }
                    // A step may have ended it before.
                    boolean isOver = process.process().waitFor(random.nextInt(2_500), TimeUnit.MILLISECONDS);
                    assertThat(process.process().destroyForcibly().waitFor())
                            .as("the exit code of a killed server, which said:%n%s", process.err())
                            .isEqualTo(137);
                    said.add((isOver ? "Ended at a step." : "Killed.") + "\n" + process.err());
                }
            }
            last = CommandProcess.start(folder, arguments(options));
            awaitStarted(last);
            orders = sender.finish();
            compare(broker, urlIn(last.err()), orders);
        } finally {
            if (last != null) {
                said.add(last.err());
                last.close();
                last.process().waitFor();
            }
        }
    }

    private static String[] arguments(String... options) {
        return Stream.concat(Stream.of("up", "shop", "--port", "0"), Stream.of(options))
                .toArray(String[]::new);
    }

    private static void awaitStarted(CommandProcess process) throws Exception {
        Await.until(
                "the pipelines are started",
                () -> process.err().contains("Ctrl-C stops.")
                        || !process.process().isAlive());
    }

    /** The topics come before the SQL that reads them, which would have them made with one partition. */
    private void open(String broker) throws IOException {
        try (Topics topics = new Topics(broker, Await.LIMIT)) {
            for (String input : BusyShop.INPUTS) {
                topics.create(TopicSpec.of(input).withPartitions(BusyShop.PARTITIONS));
            }
            for (String output : BusyShop.writtenTopics()) {
                topics.create(TopicSpec.of(output));
            }
        }
        BusyShop.writeSql(folder.resolve("shop"));
    }

    private void compare(String broker, String url, long orders) throws Exception {
        Map<String, RowCounts> expected = BusyShop.results(orders);
        long deadline = System.nanoTime() + RESULT_LIMIT.toNanos();
        List<String> differences;
        do {
            differences = new ArrayList<>();
            for (Map.Entry<String, RowCounts> result : expected.entrySet()) {
                String difference = read(broker, url, result.getKey()).differenceFrom(result.getValue());
                if (!difference.isEmpty()) {
                    differences.add(result.getKey() + ": " + difference);
                }
            }
        } while (!differences.isEmpty() && System.nanoTime() < deadline);
        assertThat(differences)
                .as("after %s orders; what is left is in %s; it said:\n%s", orders, folder, String.join("\n", said))
                .isEmpty();
    }

    private RowCounts read(String broker, String url, String result) throws Exception {
        RowCounts rows = new RowCounts();
        if (BusyShop.isServed(result)) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(url + "/api/tables/" + result + "?limit=10000"))
                    .timeout(Await.LIMIT)
                    .build();
            String answer = HttpClient.newHttpClient()
                    .send(request, HttpResponse.BodyHandlers.ofString())
                    .body();
            json.readTree(answer).path("rows").forEach(rows::add);
            return rows;
        }
        Map<String, Object> settings = Map.of("bootstrap.servers", broker, "isolation.level", "read_committed");
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            TopicPartition partition = new TopicPartition(result, 0);
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            while (consumer.position(partition) < end) {
                for (ConsumerRecord<byte[], byte[]> event : consumer.poll(POLL)) {
                    rows.add(json.readTree(event.value()));
                }
            }
        }
        return rows;
    }

    private static String urlIn(String text) {
        Matcher url = Pattern.compile("http://[\\w.]+:\\d+").matcher(text);
        assertThat(url.find()).as(text).isTrue();
        return url.group();
    }
}
