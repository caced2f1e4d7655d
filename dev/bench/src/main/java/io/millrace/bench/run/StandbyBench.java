package io.millrace.bench.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.base.FileTrees;
import io.millrace.base.HttpClients;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** How long readers of a served table see nothing new when one {@code millrace up} takes the place of another, under load. */
public final class StandbyBench {
    private static final String SQL = """
            CREATE TABLE visits (visitor BIGINT) WITH ('connector' = 'kafka', 'topic' = '%s', 'format' = 'json',
              'scan.startup.mode' = 'earliest-offset', 'properties.bootstrap.servers' = '${BROKER}');
            CREATE TABLE counts AS SELECT MOD(visitor, 16) AS part, COUNT(DISTINCT visitor) AS visitors, COUNT(*) AS visits
              FROM visits GROUP BY MOD(visitor, 16);
            """.formatted(BrokerProcess.TOPIC);
    private static final int EVENTS_A_MILLISECOND = 5;
    private static final long LOOK_MILLIS = 10;
    private static final long LIMIT_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Class<?> program;
    private final long keys;
    private final HttpClient http = HttpClients.create(Duration.ofSeconds(5));
    private final ObjectMapper json = Json.mapper();
    private final List<Process> processes = new ArrayList<>();
    private final AtomicLong sent = new AtomicLong();
    private volatile boolean isSending = true;
    private int port;

    /**
     * One change of processes.
     *
     * @param staleMillis the longest time without a new result
     * @param unansweredMillis the longest time without an answer of the API
     */
    public record Result(String how, long staleMillis, long unansweredMillis) {}

    /** @param program the main class of the command line */
    public StandbyBench(Class<?> program, long keys) {
        this.program = program;
        this.keys = keys;
    }

    /** Kills a process and has the next one hand over, so many times; at the end every event has to be counted once. */
    public void run(int rounds, Consumer<Result> results) throws Exception {
        Path folder = Files.createTempDirectory("millrace-bench");
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        try (FilledBroker broker = FilledBroker.start(0, 1, 2)) {
            Files.writeString(folder.resolve("counts.sql"), SQL);
            String brokers = broker.bootstrapServers();
            CompletableFuture<Void> load = CompletableFuture.runAsync(() -> send(brokers));
            Process running = start(folder, brokers, "--standby");
            watch("", () -> count() >= keys);
            for (int round = 0; round < rounds; round++) {
                Process standby = start(folder, brokers, "--standby");
                watch("", () -> hasSaid(folder, "Ready to take over"));
                running.destroyForcibly();
                results.accept(watch("kill -9", () -> hasSaid(folder, "resumes at epoch")));
                running = start(folder, brokers, "--take-over");
                results.accept(watch("--take-over", () -> !standby.isAlive() && hasSaid(folder, "resumes at epoch")));
            }
            isSending = false;
            load.join();
            watch("", () -> count() >= sent.get());
            if (count() != sent.get()) {
                throw new MillraceException(
                        ErrorCode.INTERNAL, sent + " events were sent, and " + count() + " counted");
            }
        } finally {
            isSending = false;
            for (Process process : processes) {
                process.destroyForcibly().waitFor();
            }
            FileTrees.delete(folder);
        }
    }

    private Process start(Path folder, String brokers, String how) throws IOException {
        List<String> arguments =
                List.of("up", folder.toString(), how, "--dialect=flink", "--broker", brokers, "--port=" + port);
        Process started = ChildJvm.command(program, BenchEngine.NATIVE.jvmOptions(), arguments, List.of())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("said-" + processes.size()).toFile())
                .start();
        processes.add(started);
        return started;
    }

    /** Of the newest process. */
    private boolean hasSaid(Path folder, String words) throws IOException {
        int newest = processes.size() - 1;
        String said = Files.readString(folder.resolve("said-" + newest));
        if (!processes.get(newest).isAlive()) {
            throw new MillraceException(ErrorCode.INTERNAL, "A process of the benchmark has ended:\n" + said);
        }
        return said.contains(words);
    }

    /** Every key once, as fast as it goes; then at a steady rate. */
    private void send(String brokers) {
        try (Producer<String, String> producer = KafkaClients.of(brokers, "millrace-bench")
                .producer(ProducerProfile.BULK, new StringSerializer(), new StringSerializer())) {
            while (isSending) {
                long number = sent.getAndIncrement();
                var unused =
                        producer.send(new ProducerRecord<>(BrokerProcess.TOPIC, "{\"visitor\":" + number % keys + "}"));
                if (number >= keys && number % (10 * EVENTS_A_MILLISECOND) == 0) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
                }
            }
        }
    }

    /** Reads the table again and again, until some time after something has come about. */
    private Result watch(String how, Callable<Boolean> isOver) throws Exception {
        long began = System.nanoTime();
        long answered = began;
        long changed = began;

        long sentAtChange = sent.get();
        long stale = 0;
        long unanswered = 0;
        for (long waited = began; changed - waited < SETTLE_NANOS; Thread.sleep(LOOK_MILLIS)) {
            long count = count();
            long now = System.nanoTime();
            if (now - began > LIMIT_NANOS) {
                throw new MillraceException(ErrorCode.INTERNAL, "The benchmark stands still");
            } else if (count >= 0) {
                unanswered = Math.max(unanswered, now - answered);
                answered = now;
            }
            // What the process before had committed may come late: new is what was sent after the last change.
            if (count > sentAtChange || !isSending) {
                stale = Math.max(stale, now - changed);
                changed = now;
                sentAtChange = sent.get();
            }
            waited = isOver.call() ? waited : now;
        }
        return new Result(how, TimeUnit.NANOSECONDS.toMillis(stale), TimeUnit.NANOSECONDS.toMillis(unanswered));
    }

    /** The events that the table has counted; -1 if it is not served. */
    private long count() throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/tables/counts"))
                .build();
        try {
            HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
            return answer.statusCode() == 200
                    ? json.readTree(answer.body()).findValues("visits").stream()
                            .mapToLong(JsonNode::asLong)
                            .sum()
                    : -1;
        } catch (IOException e) {
            return -1;
        }
    }
}
