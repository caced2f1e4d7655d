package io.millrace.connect.kafka;

import static io.millrace.connect.kafka.KafkaFixture.await;
import static io.millrace.connect.kafka.KafkaFixture.sendValues;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.dataflow.InitialRead;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SourceRequest;
import io.millrace.testkit.RecordedSplits;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Readers of one topic decode it once while they are in step, and each gets what it would get alone. */
class SharedReadingTest extends KafkaSourceCase {
    final String topic = newTopic(1);
    int sent;

    @Test
    void eventsAreDecodedOnceAndDeadLettersDependOnTheColumnsOfEachReader() throws Exception {
        try (Reader both = new Reader(true, true);
                Reader names = new Reader(false, true)) {
            sendUntilShared(both, names);
            assertThat(names.last().rows().column(0).isNull(0)).isTrue();

            sendValues(broker, topic, "{\"id\": \"wrong\", \"name\": \"n\"}");
            sent++;
            sendUntilShared(both, names);
            assertThat(both.deadLetters()).hasSize(1);
            assertThat(both.rows(TYPE)).hasSize(sent - 1);
            assertThat(names.deadLetters()).isEmpty();
            assertThat(names.rows(TYPE)).hasSize(sent);
        }
    }

    @Test
    void aReaderThatIsHeldUpOrEndsDoesNotHoldUpTheOthers() throws Exception {
        try (Reader first = new Reader(true, true);
                Reader second = new Reader(true, true)) {
            // One of the two leads.
            for (List<Reader> pair : List.of(List.of(first, second), List.of(second, first))) {
                sendUntilShared(first, second);
                pair.get(0).holdUp();
                for (int poll = 0; poll < 40; poll++) {
                    send(1, pair.get(1));
                }
                pair.get(0).release();
            }
            sendUntilShared(first, second);
            assertThat(first.rows(TYPE)).hasSize(sent).isEqualTo(second.rows(TYPE));

            first.stop();
            send(3, second);
            assertThat(second.rows(TYPE)).hasSize(sent).doesNotHaveDuplicates();
        }
    }

    @SuppressWarnings("ReferenceEquality") // the very column
    void sendUntilShared(Reader one, Reader other) {
        await(() -> {
            send(2, one, other);
            return one.last().rows().column(1) == other.last().rows().column(1);
        });
    }

    void send(int count, Reader... awaited) {
        sendValues(
                broker,
                topic,
                IntStream.range(sent, sent + count)
                        .mapToObj(id -> "{\"id\": " + id + ", \"name\": \"n\"}")
                        .toArray(String[]::new));
        sent += count;
        for (Reader reader : awaited) {
            await(() -> reader.position() == sent);
        }
    }

    final class Reader extends RecordedSplits implements AutoCloseable {
        final Source source;
        private final Thread thread;
        final Polls polls = new Polls(this);
        private volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);

        Reader(Boolean... needed) throws Exception {
            source = KafkaConnector.ofEvents()
                    .createSource(new SourceRequest(events(topic), TYPE, List.of(), List.of(needed), Long.MAX_VALUE));
            SourceReader reader = source.createReaders(Map.of()).get(0);
            thread = new Thread(() -> {
                try {
                    polls.run(reader);
                } catch (Exception e) {
                    // It was closed; any other failure shows as events that do not arrive.
                }
            });
            thread.start();
        }

        @Override
        public boolean wantsRowPositions() {
            return true;
        }

        @Override
        public void emit(List<SourceBatch> read) {
            gate.join();
            read.forEach(this::emit);
        }

        /** Its pipeline takes nothing more. */
        void holdUp() {
            gate = new CompletableFuture<>();
            polls.hasRoom = false;
        }

        void release() {
            gate.complete(null);
            polls.hasRoom = true;
            polls.wake();
        }

        void awaitInitialRead() {
            await(() -> source.initialRead() == InitialRead.COMPLETE);
        }

        synchronized long position() {
            return positions.getOrDefault(topic + "-0", 0L);
        }

        synchronized SourceBatch last() {
            return batches.get(batches.size() - 1);
        }

        void stop() {
            gate.complete(null);
            source.close();
            thread.interrupt();
            await(() -> !thread.isAlive());
        }

        @Override
        public void close() {
            stop();
        }
    }
}
