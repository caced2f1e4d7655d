package io.millrace.bench.stack;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.base.FileTrees;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Measures the server's CPU time for changes that each concern one subscriber, with few and with many change streams open. */
public final class SubscribersBench {
    private static final String TOPIC = "moves";
    private static final String SQL = """
            CREATE TABLE moves (id INT, customer INT) WITH ('connector' = 'kafka', 'topic' = 'moves', 'format' = 'json',
              'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset');
            CREATE MATERIALIZED VIEW parcels AS SELECT id, MAX(customer) AS customer, COUNT(*) AS n, '#' AS mark FROM moves GROUP BY id;
            """;
    private static final List<Integer> SUBSCRIBERS = List.of(100, 5_000);
    private static final int CHANGES_AT_ONCE = 100;
    private static final long LIMIT_MILLIS = 60_000;

    private final ServerSettings settings;
    private final int changes;

    /** @param cpuMicros of the whole server for each change, from the event to the stream */
    public record Result(int subscribers, double cpuMicros, long threads) {}

    public SubscribersBench(ServerSettings settings, int changes) {
        this.settings = settings;
        this.changes = changes;
    }

    /** Alternates between the numbers of subscribers, after a warm-up with each. */
    public List<Result> run(int pairs) throws IOException, SQLException, InterruptedException {
        Path folder = Files.createTempDirectory("millrace-bench");
        Path project = Files.createDirectory(folder.resolve("project"));
        Files.writeString(project.resolve("parcels.sql"), SQL);
        try (MillraceServer server = new MillraceServer(settings, project)) {
            server.start(List.of());
            try (Topics topics = new Topics(server.bootstrapServers(), Duration.ofMinutes(1));
                    Producer<byte[], byte[]> producer = KafkaClients.of(server.bootstrapServers(), "millrace-bench")
                            .producer(ProducerProfile.BULK)) {
                topics.create(TopicSpec.of(TOPIC));
                send(producer, 0, Collections.max(SUBSCRIBERS));
                ProjectRun.awaitTotals(server, List.of("SELECT COUNT(*) FROM parcels"), Collections.max(SUBSCRIBERS));
                List<Result> results = new ArrayList<>();
                for (int pair = 0; pair <= pairs; pair++) {
                    for (int subscribers : SUBSCRIBERS) {
                        results.add(measure(server, producer, subscribers));
                    }
                }
                return results.subList(SUBSCRIBERS.size(), results.size());
            }
        } finally {
            FileTrees.delete(folder);
        }
    }

    private Result measure(MillraceServer server, Producer<byte[], byte[]> producer, int subscribers)
            throws IOException, InterruptedException {
        ProcessTrees process = new ProcessTrees(Map.of("Millrace", server.process()));
        List<SocketChannel> clients = new ArrayList<>();
        try (Selector selector = Selector.open()) {
            while (clients.size() < subscribers) {
                SocketChannel client =
                        SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.httpPort()));
                client.setOption(StandardSocketOptions.SO_LINGER, 0);
                client.write(UTF_8.encode("GET /api/tables/parcels/changes?snapshot=true&customer=" + clients.size()
                        + " HTTP/1.1\r\nHost: localhost\r\n\r\n"));
                clients.add(client);
                client.configureBlocking(false).register(selector, SelectionKey.OP_READ);
            }
            awaitRows(selector, subscribers);
            long beforeMillis = StackResult.sum(process.cpuMillis());
            int sent = 0;
            for (; sent < changes; sent += CHANGES_AT_ONCE) {
                send(producer, sent % subscribers, CHANGES_AT_ONCE);
                awaitRows(selector, CHANGES_AT_ONCE);
            }
            return new Result(
                    subscribers, (StackResult.sum(process.cpuMillis()) - beforeMillis) * 1e3 / sent, process.threads());
        } finally {
            for (SocketChannel client : clients) {
                client.close();
            }
            send(producer, 0, subscribers); // the server notices that a client has left when it writes to it
            TimeUnit.SECONDS.sleep(3);
        }
    }

    private static void send(Producer<byte[], byte[]> producer, int first, int count) {
        for (int id = first; id < first + count; id++) {
            var unused = producer.send(
                    new ProducerRecord<>(TOPIC, ("{\"id\":" + id + ",\"customer\":" + id + "}").getBytes(UTF_8)));
        }
        producer.flush();
    }

    /** Each row has one {@code #}. */
    private static void awaitRows(Selector selector, int expected) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(4096);
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LIMIT_MILLIS);
        int rows = 0;
        while (rows < expected && System.nanoTime() - deadline < 0) {
            selector.select(LIMIT_MILLIS);
            for (SelectionKey key : selector.selectedKeys()) {
                for (int i = ((SocketChannel) key.channel()).read(buffer.clear()) - 1; i >= 0; i--) {
                    rows += buffer.get(i) == '#' ? 1 : 0;
                }
            }
            selector.selectedKeys().clear();
        }
        if (rows != expected) {
            throw new MillraceException(
                    ErrorCode.INTERNAL, "The subscribers got " + rows + " rows instead of " + expected);
        }
    }
}
