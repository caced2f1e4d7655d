package io.millrace.app;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/** Sends orders and their payments all the while, each exactly once, whether the broker is there just now or not. */
final class OrderSender implements AutoCloseable {
    private static final int MOST_AT_ONCE = 60;
    private static final int LONGEST_PAUSE_MILLIS = 20;

    private final KafkaProducer<String, String> producer;
    private final Random random;
    private final Thread thread = new Thread(this::run, "orders");
    private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
    private volatile boolean isOver;

    /** Of the thread, until it has ended. */
    private long orders;

    OrderSender(String broker, long seed) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", broker);
        settings.put("acks", "all");
        settings.put("enable.idempotence", "true");
        settings.put("max.block.ms", "600000"); // no broker runs while the class archive is created between two starts
        settings.put("request.timeout.ms", "5000");
        settings.put("delivery.timeout.ms", "600000");
        settings.put("reconnect.backoff.max.ms", "100");
        settings.put("retry.backoff.max.ms", "100");
        this.producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        this.random = new Random(seed);
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    private void run() {
        try {
            while (!isOver) {
                for (int left = random.nextInt(MOST_AT_ONCE); left > 0; left--) {
                    sendNext(false);
                }
                Thread.sleep(random.nextInt(LONGEST_PAUSE_MILLIS));
            }
        } catch (Exception e) {
            failure.compareAndSet(null, e);
        }
    }

    private void sendNext(boolean isClosing) {
        long n = orders++;
        send("orders", n, BusyShop.order(n, isClosing));
        send("payments", n / BusyShop.PARTITIONS, BusyShop.payment(n));
    }

    private void send(String topic, long n, String event) {
        var unused = producer.send(
                new ProducerRecord<>(topic, (int) (n % BusyShop.PARTITIONS), null, event),
                (metadata, problem) -> failure.compareAndSet(null, problem));
    }

    /** Sends what closes the windows, and waits until all has arrived; gives the number of orders. */
    long finish() throws Exception {
        isOver = true;
        thread.join();
        for (int i = 0; i < BusyShop.CLOSING_ORDERS; i++) {
            sendNext(true);
        }
        producer.flush();
        if (failure.get() != null) {
            throw new IllegalStateException("orders could not be sent", failure.get());
        }
        return orders;
    }

    @Override
    public void close() {
        isOver = true;
        producer.close(Duration.ZERO);
    }
}
