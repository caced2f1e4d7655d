package io.millrace.backbone;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class WritePauseTest {
    /** Nothing ends these pauses but a write that has waited for as long as it may. */
    @Test
    void onlyWritesToItsBrokerWait(@TempDir Path elsewhere) throws Exception {
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
                KafkaProducer<String, String> producer = Clients.producer(broker.bootstrapServers());
                Topics topics = Topics.of(broker)) {
            Clients.send(producer, "orders", "before");
            try (WritePause pause = WritePause.begin(broker.dataDirectory());
                    WritePause other = WritePause.begin(elsewhere)) {
                assertThat(topics.describe("orders").retainedOffsets()).isEqualTo(1);
                assertThat(pause.hasEnded()).isFalse();

                Clients.send(producer, "orders", "delayed");
                assertThat(pause.hasEnded()).isTrue();
                assertThat(other.hasEnded()).isFalse();
            }
        }
    }
}
