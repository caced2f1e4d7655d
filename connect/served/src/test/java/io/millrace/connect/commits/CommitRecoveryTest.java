package io.millrace.connect.commits;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.base.FileAppend;
import io.millrace.base.FrameFormat;
import io.millrace.connect.format.ByteSink;
import io.millrace.connect.records.RecordBatchWriter;
import io.millrace.dataflow.EpochInputs;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.LocalLog;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In each of three epochs, {@code paid} reads one event of {@code sales}, {@code total} one row of {@code paid}, and a client edits a table. */
class CommitRecoveryTest {
    private static final String FILE = LocalLog.OVERLAY_FILE_PREFIX + 1;
    private static final String EPOCH_LOG = "epochs-1";
    private static final List<String> TABLES = List.of("paid", "total", "edits");

    @TempDir
    Path temporary;

    private MemoryLog newLog() throws IOException {
        return new MemoryLog(
                Files.createTempDirectory(temporary, "log"),
                Map.of(InternalTopics.EPOCHS, 1, "sales", 1, "paid", 1, "total", 1, "edits", 1));
    }

    private byte[] writeFile() throws Exception {
        return writeFile(epoch -> new byte[] {(byte) epoch});
    }

    private byte[] writeFile(IntFunction<byte[]> records) throws Exception {
        MemoryLog memory = newLog();
        try (CommitLog log = CommitLog.open(memory)) {
            List<LogWriter> writers = List.of(log.newWriter(), log.newWriter(), log.newWriter());
            for (int epoch = 1; epoch <= 3; epoch++) {
                FileAppend record = new FileAppend(memory.folder().resolve(EPOCH_LOG), epoch - 1, records.apply(epoch));
                List<EpochInputs.Unsynced> inputs = List.of(
                        new EpochInputs.Unsynced(position(memory, "sales", epoch), record),
                        new EpochInputs.Unsynced(position(memory, "paid", epoch), null),
                        EpochInputs.Unsynced.NONE);
                for (int i = 0; i < writers.size(); i++) {
                    LoggedTable table = writers.get(i).add(TABLES.get(i), TableLayout.RECORDS, Duration.ofDays(1));
                    byte[] row = ("{\"k\":" + epoch + "}").getBytes(UTF_8);
                    var part = new LogWriter.Part(
                            table, new EncodedRows(List.of(new ProducerRecord<>("", row, row))), true);
                    writers.get(i)
                            .commit(epoch, List.of(part), List.of(), inputs.get(i))
                            .get();
                }
                log.syncEdits();
            }
            return Files.readAllBytes(memory.folder().resolve(FILE));
        }
    }

    private static List<EpochInputs.Position> position(MemoryLog log, String topic, long end) {
        return List.of(new EpochInputs.Position(log.topicId(topic).toString(), topic + "-0", end));
    }

    /** The tables' topics and the epoch log have lost everything. */
    private MemoryLog crashed(byte[] file, int events) throws IOException {
        MemoryLog memory = newLog();
        Files.write(memory.folder().resolve(FILE), file);
        Files.createFile(memory.folder().resolve(EPOCH_LOG));
        for (int i = 0; i < events; i++) {
            RecordBatchWriter batch = new RecordBatchWriter(Integer.MAX_VALUE);
            batch.use(0, 0);
            batch.add(0, new ByteSink(), new ByteSink(), RecordBatchWriter.headers());
            memory.appender(new TopicPartition("sales", 0)).produce(batch.batches());
        }
        return memory;
    }

    private static List<Integer> recoveredRows(MemoryLog memory) {
        CommitLog.open(memory).close();
        return TABLES.stream().map(table -> memory.rows(table, 0).size()).toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void keepsTheCommitsWhoseInputSurvivedAndRestoresTheirRecords(int events) throws Exception {
        MemoryLog memory = crashed(writeFile(), events);

        assertThat(recoveredRows(memory)).containsExactly(events, events, 3);
        assertThat(memory.folder().resolve(EPOCH_LOG)).hasBinaryContent(Arrays.copyOf(new byte[] {1, 2, 3}, events));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/commit-log-2", "/commit-log-2-inverted"})
    void recoversTheStoredSamplesOfVersion2(String name) throws Exception {

        try (InputStream sample = getClass().getResourceAsStream(name)) {
            MemoryLog memory = crashed(sample.readAllBytes(), 2);

            assertThat(recoveredRows(memory)).containsExactly(2, 2, 3);
            assertThat(memory.folder().resolve(EPOCH_LOG)).hasBinaryContent(new byte[] {1, 2});
        }
    }

    @Test
    void leavesAnEpochLogWithOtherRecordsAlone() throws Exception {
        MemoryLog memory = crashed(writeFile(), 3);
        Path other = Files.write(memory.folder().resolve(EPOCH_LOG), new byte[] {7, 8, 9});

        assertThat(recoveredRows(memory)).containsExactly(3, 3, 3);
        assertThat(other).hasBinaryContent(new byte[] {7, 8, 9});
    }

    @Test
    void aFlippedBitIsDamage() throws Exception {
        byte[] file = writeFile();
        for (int position = 3; position < file.length; position += 17) {
            byte[] damaged = file.clone();
            damaged[position] ^= 2;
            assertRefused(crashed(damaged, 3));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 512})
    void zerosInPlaceOfASyncedBlockAreDamage(int block) throws Exception {
        byte[] file = writeFile();
        Arrays.fill(file, block, block + 512, (byte) 0);

        assertRefused(crashed(file, 3));
    }

    @Test
    void anIncompleteCommitIsDamageOnlyIfItWasExported() throws Exception {
        byte[] file = writeFile();
        byte[] torn = Arrays.copyOf(file, file.length - 1);
        assertThat(recoveredRows(crashed(torn, 3))).containsExactly(3, 3, 2);

        MemoryLog exported = crashed(file, 3);
        assertThat(recoveredRows(exported)).containsExactly(3, 3, 3);
        Files.write(exported.folder().resolve(FILE), torn);
        assertRefused(exported);
    }

    @Test
    void theFramesOfAnEpochLogWithinATornCommitAreNoSignOfDamage() throws Exception {
        byte[] frameAndMore = Arrays.copyOf(FrameFormat.PLAIN.header(new byte[1], 0, 1), 32);
        byte[] file = writeFile(epoch -> frameAndMore);
        for (int size = 0; size < file.length; size += 17) {
            assertThat(recoveredRows(crashed(Arrays.copyOf(file, size), 3)))
                    .isSortedAccordingTo(Comparator.reverseOrder());
        }
    }

    private static void assertRefused(MemoryLog memory) throws IOException {
        Path file = memory.folder().resolve(FILE);
        byte[] before = Files.readAllBytes(file);
        assertThatThrownBy(() -> CommitLog.open(memory).close()).hasMessageContaining(file + " is damaged");
        assertThat(file).hasBinaryContent(before);
    }
}
