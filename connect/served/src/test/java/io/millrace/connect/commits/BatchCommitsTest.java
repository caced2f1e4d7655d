package io.millrace.connect.commits;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.records.RecordBatchWriter;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.LocalLog;
import io.millrace.kafka.OverlayWriter;
import io.millrace.testkit.Await;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** In each of three transactions, a stream writes two rows of {@code orders}, one of {@code lines}, and its position. The last deletes that. */
class BatchCommitsTest {
    private static final String FILE = LocalLog.OVERLAY_FILE_PREFIX + 1;
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition LINES = new TopicPartition("lines", 1);

    private static final List<String> AFTER_EACH_TRANSACTION = List.of(
            "[] [] []",
            "[0 a=1, 1 b=null] [0 c=1] [0 position=1]",
            "[0 a=1, 1 b=null, 2 a=2, 3 b=null] [0 c=1, 1 c=2] [0 position=2]",
            "[0 a=1, 1 b=null, 2 a=2, 3 b=null, 4 a=3, 5 b=null] [0 c=1, 1 c=2, 2 c=3] [0 position=null]");

    @TempDir
    Path temporary;

    private MemoryLog newLog() throws IOException {
        return new MemoryLog(
                Files.createTempDirectory(temporary, "log"),
                Map.of(InternalTopics.EPOCHS, 1, InternalTopics.FEEDS, 1, "orders", 1, "lines", 2));
    }

    private static Map<TopicPartition, Long> commit(OverlayWriter writer, int transaction) throws Exception {
        byte[] value = Integer.toString(transaction).getBytes(UTF_8);
        var unusedOrders = writer.add("orders");
        var unusedLines = writer.add("lines");
        return writer.commit(
                Map.of(ORDERS, List.of(batch(value, "a", "b")), LINES, List.of(batch(value, "c"))),
                List.of(new ProducerRecord<>(
                        InternalTopics.FEEDS, 0, "position".getBytes(UTF_8), transaction == 3 ? null : value)));
    }

    /** All keys but the first are deleted. */
    private static byte[] batch(byte[] value, String... keys) {
        RecordBatchWriter batch = new RecordBatchWriter(Integer.MAX_VALUE);
        for (int i = 0; i < keys.length; i++) {
            assertThat(batch.tryAdd(i, 0, keys[i].getBytes(UTF_8), i == 0 ? value : null, RecordBatchWriter.headers()))
                    .isTrue();
        }
        return batch.toByteArray();
    }

    private static String contents(MemoryLog memory) {
        List<String> topics = new ArrayList<>();
        for (TopicPartition partition : List.of(ORDERS, LINES, new TopicPartition(InternalTopics.FEEDS, 0))) {
            topics.add(memory.rows(partition.topic(), partition.partition()).stream()
                    .map(row -> row.offset() + " " + row.key() + "=" + row.value())
                    .toList()
                    .toString());
        }
        return String.join(" ", topics);
    }

    private String recovered(byte[] file) throws IOException {
        MemoryLog memory = newLog();
        Files.write(memory.folder().resolve(FILE), file);
        CommitLog.open(memory).close();
        return contents(memory);
    }

    @Test
    void aTornFileGivesWholeTransactionsWithTheirPosition() throws Exception {
        MemoryLog memory = newLog();
        byte[] file;
        try (CommitLog log = CommitLog.open(memory);
                OverlayWriter writer = log.newWriter("stream")) {
            for (int transaction = 1; transaction <= 3; transaction++) {
                assertThat(commit(writer, transaction))
                        .isEqualTo(Map.of(ORDERS, 2L * transaction, LINES, (long) transaction));
            }
            file = Files.readAllBytes(memory.folder().resolve(FILE));
        }

        Set<String> outcomes = new HashSet<>();
        for (int size = file.length; size >= 0; size -= 23) {
            outcomes.add(recovered(Arrays.copyOf(file, size)));
        }
        assertThat(outcomes).containsExactlyInAnyOrderElementsOf(AFTER_EACH_TRANSACTION);
    }

    @Test
    void recoversTheStoredSampleOfVersion4() throws Exception {
        try (InputStream sample = getClass().getResourceAsStream("/commit-log-4")) {
            assertThat(recovered(sample.readAllBytes())).isEqualTo(AFTER_EACH_TRANSACTION.get(3));
        }
    }

    @Test
    void aSuccessorFindsAllCommitsInTheTopicsAndStopsTheWriter() throws Exception {
        MemoryLog memory = newLog();
        try (CommitLog log = CommitLog.open(memory);
                OverlayWriter writer = log.newWriter("stream")) {
            assertThat(commit(writer, 1)).isNotNull();

            log.beforeFencing("stream");

            assertThat(contents(memory)).isEqualTo(AFTER_EACH_TRANSACTION.get(1));
            assertThat(commit(writer, 2)).isNull();
        }
        assertThat(contents(memory)).isEqualTo(AFTER_EACH_TRANSACTION.get(1));
    }

    @Test
    void theFirstFetchOfAConsumerStartsTheExport() throws Exception {
        MemoryLog memory = newLog();
        try (CommitLog log = CommitLog.open(memory);
                OverlayWriter writer = log.newWriter("stream")) {
            assertThat(commit(writer, 1)).isNotNull();
            Thread.sleep(Duration.ofNanos(2 * ExportSchedule.MIN_TICK_NANOS).toMillis());
            assertThat(memory.rows("orders", 0)).isEmpty();

            log.beforeFetch("orders", "another program");

            Await.until(
                    "the topic has the rows",
                    Duration.ofNanos(ExportSchedule.MAX_UNREAD_NANOS / 2),
                    () -> memory.rows("orders", 0).size() == 2);
        }
    }
}
