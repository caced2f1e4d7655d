package io.millrace.backbone;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.kafka.LocalLog;
import io.millrace.kafka.LogOverlay;
import io.millrace.kafka.OverlayWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LogFlusherTest {

    /** Protects the topic {@code own} from its first record on, and {@code taken} from its second. */
    private static final class Overlay implements LogOverlay {
        @Override
        public OverlayWriter newWriter(String transactionalId) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void sync() {}

        @Override
        public long firstOwnOffset(TopicPartition name) {
            return Map.of("own", 0L, "taken", 1L).getOrDefault(name.topic(), Long.MAX_VALUE);
        }

        @Override
        public LocalLog.Partition over(TopicPartition name, LocalLog.Partition stored, Runnable onChange) {
            return stored;
        }

        @Override
        public void beforeOffsets(String topic) {}

        @Override
        public void beforeFetch(String topic, String clientId) {}

        @Override
        public void beforeProduce(String topic, String clientId) {}

        @Override
        public void beforeFencing(String transactionalId) {}
    }

    private static void awaitLines(Path file, String... lines) throws Exception {
        long deadline = System.nanoTime() + Clients.LIMIT.toNanos();
        while (!Files.readAllLines(file).containsAll(List.of(lines))) {
            assertThat(deadline - System.nanoTime()).as(Files.readString(file)).isPositive();
            Thread.sleep(20);
        }
    }

    @Test
    void flushesAllRecordsButThoseThatTheOverlayProtects() throws Exception {
        Map<String, String> settings =
                Map.of("log.flush.offset.checkpoint.interval.ms", "50", "log.initial.task.delay.ms", "0");
        try (EmbeddedBroker broker =
                EmbeddedBroker.start(BrokerOptions.onAnyPort().withBrokerSettings(settings))) {
            LocalLog log = broker.shareLog();
            log.attach(new Overlay());
            Path recoveryPoints = log.folder().resolve("recovery-point-offset-checkpoint");
            for (String topic : List.of("own", "taken", "plain")) {
                Clients.send(broker.bootstrapServers(), topic, "a");
            }
            awaitLines(recoveryPoints, "taken 0 1", "plain 0 1");

            Clients.send(broker.bootstrapServers(), "taken", "b");
            Clients.send(broker.bootstrapServers(), "plain", "b");
            awaitLines(recoveryPoints, "plain 0 2");

            assertThat(Files.readAllLines(recoveryPoints)).contains("own 0 0", "taken 0 1");
        }
    }
}
