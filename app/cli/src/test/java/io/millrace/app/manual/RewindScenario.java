package io.millrace.app.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Rewinds the tutorial's first layer. The times are replaced, because the project is only minutes old. */
final class RewindScenario {
    private static final int FIRST_SKIPPED = 1200;
    private static final int LAST_SKIPPED = 1250;

    private RewindScenario() {}

    static void run(ScenarioRun run) throws Exception {
        run.millrace("restart", "paid_orders"); // takes a snapshot
        String now = LocalDateTime.now(ZoneId.systemDefault()).toString();
        assertThat(run.shell(run.next().replace("2026-01-31T08:00", now))).contains("continues from its state of");

        sendOrders(run.session().place().broker());
        run.awaitRows("revenue", "FI|1|5.00", "NO|2|49.90", "SE|1|12.50", "DK|53|53.00");

        run.shell(run.next().replace("10m", "0m"));
        run.awaitRows("revenue", "FI|1|5.00", "NO|2|49.90", "SE|1|12.50", "DK|2|2.00");
    }

    /** Paid orders at the skipped offsets and at one more on each side, after unpaid ones. */
    private static void sendOrders(String broker) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker), new StringSerializer(), new StringSerializer())) {
            long next = producer.send(order(0, "open")).get().offset() + 1;
            for (long offset = next; offset <= LAST_SKIPPED + 1; offset++) {
                var unused = producer.send(order(offset, offset < FIRST_SKIPPED - 1 ? "open" : "paid"));
            }
        }
    }

    private static ProducerRecord<String, String> order(long id, String status) {
        String event = "{\"id\": %d, \"country\": \"dk\", \"amount\": 1, \"status\": \"%s\"}".formatted(id, status);
        return new ProducerRecord<>("orders", 0, null, event);
    }
}
