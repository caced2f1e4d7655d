package io.millrace.engine.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.base.DamagedFileException;
import io.millrace.base.FrameFormat;
import io.millrace.base.FrameReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FrameReaderTest {
    private static final int BLOCK_BYTES = 512;

    private final Random random = new Random(1);

    /** Where each frame of the log ends. */
    private final List<Integer> ends = new ArrayList<>();

    @TempDir
    private Path folder;

    /** Like real ones, the bodies have many zeros. */
    private byte[] log(FrameFormat format, int... bodySizes) {
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        ends.clear();
        for (int size : bodySizes) {
            byte[] body = new byte[size];
            for (int i = 0; i < size; i += 4) {
                body[i] = (byte) (1 + random.nextInt(255));
            }
            log.writeBytes(format.header(body, 0, size));
            log.writeBytes(body);
            ends.add(log.size());
        }
        return log.toByteArray();
    }

    private int countFrames(FrameFormat format, byte[] log) throws IOException {
        Files.write(folder.resolve("log"), log);
        try (FrameReader reader = new FrameReader(StateFiles.of(folder), "log", format, 0)) {
            int count = 0;
            while (reader.nextInLog() != null) {
                count++;
            }
            assertThat(reader.nextInLog()).isNull();
            return count;
        }
    }

    private int framesBefore(int offset) {
        return (int) ends.stream().filter(end -> end <= offset).count();
    }

    /** The third frame starts two bytes before the end of a block, so that this part of the block has only zeros. */
    @ParameterizedTest
    @EnumSource
    void aChangedByteIsDamageWhereverItIs(FrameFormat format) {
        byte[] log = log(format, 200, 294, 30, 9, 41);
        for (int offset = 0; offset < log.length; offset++) {
            if (offset >= ends.get(1) && offset < ends.get(1) + Integer.BYTES) {
                continue; // a wrong length there is what the loss of that block leaves
            }
            byte[] changed = log.clone();
            changed[offset] ^= (byte) (1 << (offset % 8));
            int frame = framesBefore(offset);

            assertThatThrownBy(() -> countFrames(format, changed), "offset %d", offset)
                    .isInstanceOf(DamagedFileException.class)
                    .hasMessageStartingWith("log is damaged")
                    .hasMessageEndingWith("offset " + (frame == 0 ? 0 : ends.get(frame - 1)));
        }
    }

    @ParameterizedTest
    @EnumSource
    void anOverwrittenHeaderIsDamageIfAFrameFollows(FrameFormat format) {
        for (byte value : new byte[] {0x55, (byte) 0xAA, 0}) {
            byte[] log = log(format, 40, 40, 5_000);
            Arrays.fill(log, ends.get(0), ends.get(0) + 12, value);

            assertThatThrownBy(() -> countFrames(format, log)).isInstanceOf(DamagedFileException.class);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLogMayEndAnywhere(FrameFormat format) throws IOException {
        byte[] log = log(format, 100, 9, 30, 41);
        for (int size = 0; size <= log.length; size++) {
            assertThat(countFrames(format, Arrays.copyOf(log, size))).isEqualTo(framesBefore(size));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aPowerFailureMayLoseAnyBlocksThatWereNotSynced(FrameFormat format) throws IOException {
        for (int round = 0; round < 1_000; round++) {
            byte[] log = log(format, random.ints(12, 9, 700).toArray());
            int syncedFrames = random.nextInt(ends.size());
            byte[] left = log.clone();
            // The disk may have an older version of each block, from when the file ended with an earlier frame.
            for (int block = 0; block < log.length; block += BLOCK_BYTES) {
                int oldEnd = ends.get(syncedFrames + random.nextInt(ends.size() - syncedFrames));
                int blockEnd = Math.min(log.length, block + BLOCK_BYTES);
                if (oldEnd < blockEnd && random.nextInt(3) == 0) {
                    Arrays.fill(left, Math.max(block, oldEnd), blockEnd, (byte) 0);
                }
            }
            int synced = ends.get(syncedFrames);
            left = Arrays.copyOf(left, random.nextBoolean() ? log.length : random.nextInt(synced, log.length + 1));
            int firstLost = Arrays.mismatch(log, left);

            assertThat(countFrames(format, left))
                    .as("round %d", round)
                    .isEqualTo(firstLost < 0 ? ends.size() : framesBefore(firstLost));
        }
    }
}
