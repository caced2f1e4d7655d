package io.millrace.engine.recovery;

import io.millrace.base.FrameFormat;
import io.millrace.spill.BlockCompression;
import io.millrace.spill.RecordWriter;
import io.millrace.state.StateOutput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Writes the parts of a snapshot to a file; of those that the snapshot before had too, only {@link PartChanges what is new}. After
 * some snapshots, one builds on the last whole one, so that restore points share that. When the changes have become half of the state, one is whole again.
 *
 * <p>The file begins with {@link #MAGIC} and the number of the snapshot that it builds on, or {@link #NOTHING} (long). A part has the
 * number of the part whose changes it has, or {@link #WHOLE} (int), then {@linkplain BlockCompression compressed} chunks, each in a {@linkplain FrameFormat#PLAIN frame},
 * then a length of 0. After the last part come {@link #END} (int) and the bytes of all state (long).
 */
final class SnapshotWriter implements AutoCloseable {
    /** With the version of the format. */
    static final long MAGIC = 0x4d52_534e_4150_0003L;

    static final long NOTHING = -1;
    static final int END = -1;
    static final int WHOLE = -2;

    /** A restart reads them all. */
    private static final int MAX_IN_A_ROW = 10;

    private final long firstEpoch;
    private final int minBytesToCompare;
    private final StateFiles.Growing file;
    private final @Nullable Written before;
    private final @Nullable SnapshotReader beforeParts;
    private final Map<String, Integer> parts = new HashMap<>();
    private final SpilledFiles spilled;
    private final Set<String> spilledNames = new TreeSet<>();
    private final BlockCompression compression = new BlockCompression();
    private final RecordWriter stored = new RecordWriter();
    private int count;
    private long plainBytes;
    private long stateBytes;

    /**
     * What a snapshot has, so that the next one can build on it.
     *
     * @param parts by name of a part its number
     * @param inARow how many snapshots build on one another, up to this one
     * @param changedBytes those of the files since the last whole one, before compression
     * @param whole the first of these snapshots; null if it is this one
     */
    record Written(
            long firstEpoch,
            Map<String, Integer> parts,
            int inARow,
            long stateBytes,
            long fileBytes,
            long changedBytes,
            @Nullable Written whole) {
        /** What the next snapshot builds on; null if it is whole. */
        private @Nullable Written nextBase() {
            return changedBytes >= stateBytes / 2 ? null : inARow < MAX_IN_A_ROW ? this : whole;
        }
    }

    /** @param newest the snapshot that was written last; null if nothing is known of it */
    SnapshotWriter(StateFolder folder, long firstEpoch, @Nullable Written newest) throws IOException {
        this.firstEpoch = firstEpoch;
        this.spilled = folder.spilledFiles();
        this.minBytesToCompare = folder.minBytesToCompare();
        this.before = newest == null ? null : newest.nextBase();
        this.beforeParts =
                before == null ? null : new SnapshotReader(folder, StateFolder.snapshot(before.firstEpoch()));
        try {
            this.file = folder.files().create(StateFolder.newSnapshot(firstEpoch));
            file.write(ByteBuffer.allocate(2 * Long.BYTES)
                    .putLong(MAGIC)
                    .putLong(before == null ? NOTHING : before.firstEpoch())
                    .array());
        } catch (IOException | RuntimeException e) {
            closeBefore();
            throw e;
        }
    }

    void write(StateOutput part) throws IOException {
        spilled.add(part.files());
        part.files().forEach(each -> spilledNames.add(each.name()));
        int builtOn = numberBefore(part);
        InputStream there = builtOn == WHOLE || beforeParts == null ? null : beforeParts.part(builtOn);
        StateOutput changes = there == null ? null : PartChanges.between(there, part);
        writeInt(changes == null ? WHOLE : builtOn);
        for (StateOutput.Chunk chunk : (changes == null ? part : changes).chunks()) {
            compression.compress(chunk.bytes(), chunk.length(), stored.clear());
            file.write(FrameFormat.PLAIN.header(stored.buffer(), 0, stored.size()));
            file.write(stored.buffer(), 0, stored.size());
            plainBytes += chunk.length();
        }
        writeInt(0);
        if (changes != null) {
            changes.release();
        }
        parts.put(part.name(), count);
        count++;
        stateBytes += part.size();
    }

    /** The number that a part had in the snapshot before; {@link #WHOLE} if it is written as it is. */
    private int numberBefore(StateOutput part) {
        if (before == null || beforeParts == null || part.name().isEmpty() || part.size() < minBytesToCompare) {
            return WHOLE;
        }
        int number = before.parts().getOrDefault(part.name(), WHOLE);
        return number < beforeParts.count() ? WHOLE : number; // it is read from its beginning to its end
    }

    /** Nothing more comes; all is on the disk when this returns. */
    Written finish() throws IOException {
        file.write(ByteBuffer.allocate(Integer.BYTES + Long.BYTES)
                .putInt(END)
                .putLong(stateBytes)
                .array());
        file.sync();
        spilled.writeList(firstEpoch, spilledNames);
        return new Written(
                firstEpoch,
                parts,
                before == null ? 1 : before.inARow() + 1,
                stateBytes,
                file.size(),
                before == null ? 0 : before.changedBytes() + plainBytes,
                before == null ? null : Objects.requireNonNullElse(before.whole(), before));
    }

    private void writeInt(int value) throws IOException {
        file.write(ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
    }

    private void closeBefore() throws IOException {
        if (beforeParts != null) {
            beforeParts.close();
        }
    }

    @Override
    public void close() throws IOException {
        try {
            file.close();
        } finally {
            closeBefore();
        }
    }
}
