package io.millrace.bench.stack;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/** Sends the events of an {@link OrderProject}, and keeps the sum that its views must reach. Probes may come from a second thread. */
final class Orders {
    static final String TOPIC = "orders";
    static final String SOURCE = """
            CREATE TABLE orders (id BIGINT, customer BIGINT, product INT, shop INT, cents BIGINT)
            WITH ('connector' = 'kafka', 'topic' = 'orders', 'properties.bootstrap.servers' = '${BROKER}',
              'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
            """;

    /** Random orders never have this shop. */
    static final int PROBE_SHOP = 999;

    private static final long STEP_MILLIS = 10;

    private final String topic;
    private final SplittableRandom random = new SplittableRandom(1);
    private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
    private long sent;
    private long cents;
    private long probes;

    Orders(String topic) {
        this.topic = topic;
    }

    /** Sends at a fixed rate, in steps of 10 ms, and waits until the broker has all. */
    void sendSteadily(Producer<byte[], byte[]> producer, int rate, Duration duration) throws InterruptedException {
        long before = sent;
        long startNanos = System.nanoTime();
        for (long millis = STEP_MILLIS; millis <= duration.toMillis(); millis += STEP_MILLIS) {
            TimeUnit.NANOSECONDS.sleep(startNanos + TimeUnit.MILLISECONDS.toNanos(millis) - System.nanoTime());
            sendRandom(producer, before + millis * rate / 1000 - sent);
        }
        flush(producer);
    }

    void sendRandom(Producer<byte[], byte[]> producer, long events) {
        for (long i = 0; i < events; i++) {
            int amount = 1 + random.nextInt(9998);
            cents += amount;
            send(producer, ++sent, random.nextInt(100_000), random.nextInt(1000), random.nextInt(50), amount);
        }
    }

    /** Returns how many probes have been sent. They add nothing to the sum. */
    long sendProbe(Producer<byte[], byte[]> producer) {
        send(producer, 0, -1, -1, PROBE_SHOP, 0);
        return ++probes;
    }

    private void send(Producer<byte[], byte[]> producer, long id, int customer, int product, int shop, int amount) {
        String json = "{\"id\":" + id + ",\"customer\":" + customer + ",\"product\":" + product + ",\"shop\":" + shop
                + ",\"cents\":" + amount + "}";
        var unused = producer.send(
                new ProducerRecord<>(topic, 0, null, json.getBytes(StandardCharsets.UTF_8)), (metadata, cause) -> {
                    if (cause != null) {
                        failure.compareAndSet(null, cause);
                    }
                });
    }

    /** Waits until the broker has all events. */
    void flush(Producer<byte[], byte[]> producer) {
        producer.flush();
        Exception cause = failure.get();
        if (cause != null) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE, "Events could not be written: " + cause.getMessage(), null, cause);
        }
    }

    long cents() {
        return cents;
    }
}
