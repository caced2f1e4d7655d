package io.millrace.engine.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.dataflow.InputDigest;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.epoch.SplitName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EpochLogTest {
    private static final List<String> NODES = List.of("Source orders", "Source rates");

    @TempDir
    private Path temp;

    private StateFolder folder;

    @BeforeEach
    void open() {
        folder = StateFolder.open(temp, "shop");
    }

    @AfterEach
    void close() {
        folder.close();
    }

    @Test
    void givesBackWhatWasWritten() throws IOException {
        EpochRecord first = new EpochRecord(
                1,
                1_000,
                List.of(new EpochRecord.Opened(new SplitName(1, "rates-0"), 17)),
                List.of(
                        new EpochRecord.Range(new SplitName(1, "rates-0"), 17, 20),
                        new EpochRecord.Range(new SplitName(0, "orders-3"), 0, 1L << 40)),
                List.of(new SplitName(0, "orders-3")),
                List.of(0),
                List.of());
        try (EpochLog log = new EpochLog(folder, NODES, 1)) {
            log.append(first);
            log.append(epoch(2));
            log.arrived(1);
        }
        EpochLogReader.Contents read = EpochLogReader.read(folder, NODES, 1);
        assertThat(read.epochs()).containsExactly(first, epoch(2));
        assertThat(read.arrived()).isEqualTo(1);
    }

    @Test
    void readsAndWritesTheStoredFormOfUpstreamWatermarks() throws IOException {
        EpochRecord record = new EpochRecord(
                1,
                1_000,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(new EpochRecord.SourceWatermark(1, 77)),
                false);
        try (EpochLog log = new EpochLog(folder, NODES, 1)) {
            log.append(record);
        }
        assertThat(HexFormat.of().formatHex(Files.readAllBytes(folder.path(StateFolder.epochs(1)))))
                .isEqualTo("4d5245504f4300010000003fc601d43c04000000000000000100000000000003e80000000000000000"
                        + "00000000000000000000000000000001000c536f75726365207261746573000000000000004d");
        assertThat(EpochLogReader.read(folder, NODES, 1).epochs()).containsExactly(record);
    }

    @Test
    void anEpochThatWakesIdleSplitsEndsWithOneMoreByte() throws IOException {
        EpochRecord record = new EpochRecord(
                1,
                1_000,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(new EpochRecord.SourceWatermark(1, 77)),
                true);
        try (EpochLog log = new EpochLog(folder, NODES, 1)) {
            log.append(record);
        }

        assertThat(Files.readAllBytes(folder.path(StateFolder.epochs(1)))).endsWith(77, 1);
        assertThat(EpochLogReader.read(folder, NODES, 1).epochs()).containsExactly(record);
    }

    @Test
    void thatByteAlsoMarksWithheldResultsAndAViewClock() throws IOException {
        EpochRecord withheld = new EpochRecord(
                1,
                1_000,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                false,
                0x0123,
                EpochRecord.Output.WITHHELD);
        EpochRecord partial = new EpochRecord(2, 1_000, List.of(), List.of(), List.of(), List.of(), List.of())
                .with(List.of(), EpochRecord.Output.PARTIAL);
        try (EpochLog log = new EpochLog(folder, NODES, 1)) {
            log.append(withheld);
            assertThat(Files.readAllBytes(folder.path(StateFolder.epochs(1))))
                    .endsWith(0, 10, 0, 0, 0, 0, 0, 0, 0x01, 0x23);
            log.append(partial);
            assertThat(Files.readAllBytes(folder.path(StateFolder.epochs(1)))).endsWith(0, 4);
        }

        assertThat(EpochLogReader.read(folder, NODES, 1).epochs()).containsExactly(withheld, partial);
    }

    @Test
    void readsAndWritesTheStoredFormOfDigests() throws IOException {
        SplitName split = new SplitName(1, "r");
        EpochRecord record = new EpochRecord(
                1,
                1_000,
                List.of(),
                List.of(
                        new EpochRecord.Range(split, 0, 3, new InputDigest(2, 77, 1, 33)),
                        new EpochRecord.Range(split, 3, 4, InputDigest.EMPTY),
                        new EpochRecord.Range(split, 4, 5)),
                List.of(),
                List.of(),
                List.of());
        try (EpochLog log = new EpochLog(folder, NODES, 1)) {
            log.append(record);
        }

        assertThat(HexFormat.of().formatHex(Files.readAllBytes(folder.path(StateFolder.epochs(1)))))
                .isEqualTo("4d5245504f4300010000009a99e6d8ce05000000000000000100000000000003e800000000000000030000"
                        + "0000000c536f75726365207261746573000172000000000000000000000000000000030000000200000000"
                        + "0000004d000000000000000100000000000000210000000000000000000000030000000000000004000000"
                        + "000000000000000000000000040000000000000005ffffffff00000000000000000000000000000000");
        assertThat(EpochLogReader.read(folder, NODES, 1).epochs()).containsExactly(record);
    }

    /** What arrives late after a restart is noted before the first new epoch, when a snapshot may already have begun a new file. */
    @Test
    void findsItsWayThroughFilesOfSeveralRuns() throws IOException {
        try (EpochLog log = new EpochLog(folder, NODES, 4)) {
            log.newFileFrom(9);
            log.arrived(3);
            log.append(epoch(4));
            log.append(epoch(5));
        }
        try (EpochLog log = new EpochLog(folder, NODES, 6)) {
            for (long epoch = 6; epoch < 12; epoch++) {
                log.newFileFrom(epoch < 9 ? 9 : 11);
                log.append(epoch(epoch));
            }
        }
        assertThat(EpochLogReader.read(folder, NODES, 4).epochs())
                .extracting(EpochRecord::epoch)
                .containsExactly(4L, 5L, 6L, 7L, 8L, 9L, 10L, 11L);
        assertThat(EpochLogReader.read(folder, NODES, 10).epochs()).hasSize(2);
    }

    @Test
    void anEntryThatIsHalfThereHasNotBeen() throws IOException {
        try (EpochLog log = new EpochLog(folder, NODES, 1)) {
            log.append(epoch(1));
            log.append(epoch(2));
        }
        byte[] whole = Files.readAllBytes(temp.resolve("epochs-1"));
        for (int missing = 1; missing < 30; missing += 7) {
            Files.write(temp.resolve("epochs-1"), Arrays.copyOf(whole, whole.length - missing));
            assertThat(EpochLogReader.read(folder, NODES, 1).epochs()).containsExactly(epoch(1));
        }
    }

    @Test
    void aChangedBitIsNotTakenForAPowerFailure() throws IOException {
        try (EpochLog log = new EpochLog(folder, NODES, 1)) {
            for (int epoch = 1; epoch <= 10; epoch++) {
                log.append(epoch(epoch));
                log.arrived(epoch);
            }
        }
        assertThat(StoredProgress.lastEpoch(temp)).extracting("epoch").isEqualTo(10L);
        byte[] bytes = Files.readAllBytes(temp.resolve("epochs-1"));
        bytes[bytes.length / 2] ^= 1;
        Files.write(temp.resolve("epochs-1"), bytes);

        assertThatThrownBy(() -> EpochLogReader.read(folder, NODES, 1))
                .hasMessageContaining("the pipeline's state is damaged")
                .hasMessageContaining("epochs-1");
        assertThat(StoredProgress.lastEpoch(temp)).extracting("epoch").isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aMissingEpochIsSaid() throws IOException {
        try (EpochLog log = new EpochLog(folder, NODES, 1)) {
            log.append(epoch(1));
            log.append(epoch(3));
        }
        assertThatThrownBy(() -> EpochLogReader.read(folder, NODES, 1))
                .hasMessageContaining("continues with epoch 3, not 2");
    }

    private static EpochRecord epoch(long epoch) {
        SplitName split = new SplitName(0, "orders-0");
        return new EpochRecord(
                epoch,
                epoch * 10,
                List.of(),
                List.of(new EpochRecord.Range(split, epoch, epoch + 1)),
                List.of(),
                List.of(),
                List.of());
    }
}
