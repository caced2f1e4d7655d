package io.millrace.connect.kafka;

import static io.millrace.connect.kafka.KafkaFixture.await;
import static io.millrace.connect.kafka.KafkaFixture.sendValues;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.backbone.TopicSpec;
import io.millrace.connect.kafka.KafkaFixture.Run;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Readers at the ends of their topics share one consumer, and still notice what happens to their topics. */
class SharedConsumerTest extends KafkaSourceCase {

    /** The consumers of this process that have not been closed. */
    private static int consumers() {
        try {
            return ManagementFactory.getPlatformMBeanServer()
                    .queryNames(new ObjectName("kafka.consumer:type=consumer-metrics,client-id=millrace-*"), null)
                    .size();
        } catch (MalformedObjectNameException e) {
            throw new AssertionError(e);
        }
    }

    private static String[] ids(int from, int to, String name) {
        return IntStream.range(from, to)
                .mapToObj(id -> "{\"id\":" + id + ",\"name\":\"" + name + "\"}")
                .toArray(String[]::new);
    }

    @Test
    void aReaderWithoutAConsumerNoticesAnEventAndADeletion() throws Exception {
        String growing = newTopic(2);
        String deleted = newTopic(1);
        sendValues(broker, growing, "{\"id\":1}");
        try (Run first = run(events(growing));
                Run second = run(events(growing, "properties.group.id", "other"));
                Run third = run(events(deleted))) {
            await(() -> first.isResting() && second.isResting() && third.isResting() && consumers() == 1);

            sendValues(broker, growing, "{\"id\":2}");
            assertThat(second.awaitRows(2).rows()).containsExactly("+I(1, null)", "+I(2, null)");
            assertThat(first.awaitRows(2).rows()).containsExactly("+I(1, null)", "+I(2, null)");
            assertThat(consumers()).isEqualTo(1);

            topics.delete(deleted);
            await(() -> String.valueOf(third.source().waitingFor()).startsWith("topic '" + deleted + "'"));
            sendValues(broker, growing, "{\"id\":3}");
            assertThat(first.awaitRows(3).rows()).endsWith("+I(3, null)");
        }
    }

    @Test
    void aTopicThatIsRecreatedWithMoreEventsIsReadFromItsBeginning() throws Exception {
        String topic = newTopic(1);
        sendValues(broker, topic, ids(0, 2, "old"));
        try (Run run = run(events(topic))) {
            await(run::isResting);

            topics.delete(topic);
            topics.create(TopicSpec.of(topic));
            sendValues(broker, topic, ids(0, 4, "new"));

            assertThat(run.awaitRows(6).rows())
                    .containsExactly(
                            "+I(0, old)", "+I(1, old)", "+I(0, new)", "+I(1, new)", "+I(2, new)", "+I(3, new)");
        }
    }

    @Test
    void aReaderThatFallsBehindFetchesByItselfAndHoldsUpNoOther() throws Exception {
        String topic = newTopic(1);
        String padding = "x".repeat(1_000);
        int count = 12_000;
        try (Run quick = run(events(topic));
                Run slow = run(events(topic))) {
            await(() -> quick.isResting() && slow.isResting());
            slow.setRoom(false);

            sendValues(broker, topic, ids(0, count, padding));
            List<String> all = quick.awaitRows(count).rows();
            assertThat(slow.rows()).isEmpty();
            slow.setRoom(true);

            assertThat(all).hasSize(count).doesNotHaveDuplicates();
            assertThat(slow.awaitRows(count).rows()).isEqualTo(all);
            await(() -> quick.isResting() && slow.isResting() && consumers() == 1);
        }
    }

    @Test
    @Tag("extended")
    void anOutageIsReportedAndReadingContinuesAfterIt(@TempDir Path folder) throws Exception {
        BrokerOptions options = BrokerOptions.onAnyPort().withDataDirectory(folder);
        EmbeddedBroker first = startBroker(options);
        sendValues(first, "orders", ids(0, 1, "a"));
        try (Run run = run(events("orders", "properties.bootstrap.servers", first.bootstrapServers()))) {
            await(run::isResting);

            first.close();
            await(() -> run.source().waitingFor() != null);
            try (EmbeddedBroker second = startBroker(options.withExactPort(first.port()))) {
                sendValues(second, "orders", ids(1, 2, "b"));
                assertThat(run.awaitRows(2).rows()).containsExactly("+I(0, a)", "+I(1, b)");
                await(() -> run.source().waitingFor() == null && run.isResting());
            }
        } finally {
            first.close();
        }
    }
}
