package io.millrace.connect.kafka;

import static io.millrace.connect.kafka.KafkaFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The same tests without a consumer, and those of readers that are polled. */
@Tag(KafkaSourceCase.IN_PROCESS)
class InProcessSharedReadingTest extends SharedReadingTest {
    @Test
    void deferredEventsCountAsLagAndComeInOneBatch() throws Exception {
        try (Reader reader = new Reader(true, true)) {
            send(1, reader);
            reader.awaitInitialRead();
            reader.polls.defers = true;

            send(2);
            send(3);
            await(() -> reader.polls.deferrals.get() > 0);
            assertThat(reader.position()).isEqualTo(1);
            assertThat(reader.source.lag()).isEqualTo(Map.of(topic + "-0", 5L));

            reader.polls.defers = false;
            reader.polls.wake();
            await(() -> reader.position() == 6);
            assertThat(reader.last().rowCount()).isEqualTo(5);
        }
    }

    @Test
    void aReaderThatIsAwaitedDoesNotWaitForTheTurnOfItsLeader() throws Exception {
        try (Reader first = new Reader(true, true);
                Reader second = new Reader(true, true)) {
            // One of the two leads.
            for (List<Reader> pair : List.of(List.of(first, second), List.of(second, first))) {
                sendUntilShared(first, second);
                pair.get(0).polls.defers = true;
                send(1);

                pair.get(1).polls.isAwaited = true;
                pair.get(1).polls.wake();
                await(() -> first.position() == sent && second.position() == sent);
                pair.get(0).polls.defers = false;
                pair.get(1).polls.isAwaited = false;
            }
        }
    }
}
