package io.millrace.engine.recovery;

import io.millrace.base.FileAppend;
import io.millrace.base.FrameFormat;
import io.millrace.dataflow.InputDigest;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.epoch.SplitName;
import io.millrace.state.StateOutput;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes the record of every epoch before anything of it leaves the engine, and which epochs have arrived everywhere. What is
 * written here outlives the process; for a power failure, see {@link #sync} and {@link #takeUnsynced}.
 *
 * <p>A file begins with {@link #MAGIC}; then come entries, each in a {@linkplain FrameFormat#PLAIN frame}. Splits are
 * named once a file and have numbers from then on. Used by one thread, but for {@link #newFileFrom} and {@link #close}.
 */
final class EpochLog implements AutoCloseable {
    /** With the version of the format. */
    static final long MAGIC = 0x4d52_4550_4f43_0001L;

    static final byte EPOCH = 1;
    static final byte ARRIVED = 2;
    static final byte GOES_ON = 3;

    /** An {@link #EPOCH} that ends with the watermarks of sources. */
    static final byte EPOCH_WITH_WATERMARKS = 4;

    /** An {@link #EPOCH_WITH_WATERMARKS} in which each range is followed by its digest. */
    static final byte EPOCH_WITH_DIGESTS = 5;

    // The bits of a further byte at the end of an epoch of any kind, which is left out if none is set.
    static final int WAKES_IDLE_SPLITS = 1;
    static final int WITHHELD = 2;
    static final int PARTIAL = 4;
    /** The view clock differs from the epoch's, and follows as a long. */
    static final int VIEW_CLOCK = 8;

    /** In place of the number of events, for a range without a digest. */
    static final int NO_DIGEST = -1;

    /** More than this is synced, not copied. */
    private static final int MAX_UNSYNCED_BYTES = 1 << 20;

    private final StateFolder folder;
    private final List<String> nodes;
    private final Map<SplitName, Integer> splits = new HashMap<>();

    /** How many of them are named in the file. An entry that could not be written has named none. */
    private int named;

    private StateFiles.@Nullable Growing file;

    /** The end of the file since it was last synced or taken. Null if the file has to be synced: it is new, or that end is too long. */
    private @Nullable ByteArrayOutputStream unsynced;

    private boolean isClosed;
    private long firstOfFile;
    private long nextEpoch;
    private long arrived;
    private volatile long firstOfNextFile;

    /**
     * @param nodes names of the graph's nodes, by which sources are called in the files
     * @param firstEpoch the first one that will be appended
     */
    EpochLog(StateFolder folder, List<String> nodes, long firstEpoch) {
        this.folder = folder;
        this.nodes = nodes;
        this.nextEpoch = firstEpoch;
        this.firstOfNextFile = firstEpoch;
    }

    /**
     * Notes for good that a pipeline has lost epochs, and where it goes on. Whatever happens next, they will not be run again.
     *
     * @param last the last epoch that counts
     * @param next the next one; greater by two at least than any that there has been
     */
    static void goOn(StateFolder folder, long last, long next) throws IOException {
        try (EpochLog log = new EpochLog(folder, List.of(), next - 1)) {
            log.openFile(next - 1);
            StateOutput entry = new StateOutput();
            entry.writeByte(GOES_ON);
            entry.writeLong(last);
            entry.writeLong(next);
            log.write(entry);
        }
    }

    /** All epochs up to this one had arrived before the restart. It is said again in the next file, which may take the place of that. */
    synchronized void hadArrived(long epoch) {
        arrived = epoch;
    }

    /** This epoch and those after it go to another file, so that the ones before can be deleted. From any thread. */
    void newFileFrom(long epoch) {
        firstOfNextFile = epoch;
    }

    synchronized void append(EpochRecord record) throws IOException {
        if (file == null || (record.epoch() >= firstOfNextFile && firstOfFile < firstOfNextFile)) {
            openFile(record.epoch());
        }
        splits.values().removeIf(number -> number >= named);
        StateOutput entry = new StateOutput();
        byte kind = kindOf(record);
        entry.writeByte(kind);
        entry.writeLong(record.epoch());
        entry.writeLong(record.processingTimeMillis());
        entry.writeInt(record.opened().size());
        for (EpochRecord.Opened opened : record.opened()) {
            writeSplit(opened.split(), entry);
            entry.writeLong(opened.position());
        }
        entry.writeInt(record.ranges().size());
        for (EpochRecord.Range range : record.ranges()) {
            writeSplit(range.split(), entry);
            entry.writeLong(range.from());
            entry.writeLong(range.to());
            if (kind == EPOCH_WITH_DIGESTS) {
                writeDigest(range.digest(), entry);
            }
        }
        entry.writeInt(record.finished().size());
        for (SplitName split : record.finished()) {
            writeSplit(split, entry);
        }
        entry.writeInt(record.endedSources().size());
        for (int source : record.endedSources()) {
            entry.writeUTF(nodes.get(source));
        }
        entry.writeInt(record.answers().size());
        for (EpochRecord.Answers answers : record.answers()) {
            entry.writeUTF(nodes.get(answers.node()));
            entry.writeInt(answers.shard());
            if (answers.split() != null) {
                writeSplit(answers.split(), entry);
            }
            entry.writeInt(answers.bytes().length);
            entry.write(answers.bytes());
        }
        if (kind != EPOCH) {
            entry.writeInt(record.watermarks().size());
            for (EpochRecord.SourceWatermark watermark : record.watermarks()) {
                entry.writeUTF(nodes.get(watermark.source()));
                entry.writeLong(watermark.millis());
            }
        }
        writeFlags(record, entry);
        write(entry);
        nextEpoch = record.epoch() + 1;
    }

    private static void writeFlags(EpochRecord record, StateOutput entry) throws IOException {
        boolean hasViewClock = record.viewClockMillis() != record.processingTimeMillis();
        int flags = (record.wakesIdleSplits() ? WAKES_IDLE_SPLITS : 0)
                | (record.output() == EpochRecord.Output.WITHHELD ? WITHHELD : 0)
                | (record.output() == EpochRecord.Output.PARTIAL ? PARTIAL : 0)
                | (hasViewClock ? VIEW_CLOCK : 0);
        if (flags != 0) {
            entry.writeByte(flags);
        }
        if (hasViewClock) {
            entry.writeLong(record.viewClockMillis());
        }
    }

    private static byte kindOf(EpochRecord record) {
        for (EpochRecord.Range range : record.ranges()) {
            if (range.digest() != null) {
                return EPOCH_WITH_DIGESTS;
            }
        }
        return record.watermarks().isEmpty() ? EPOCH : EPOCH_WITH_WATERMARKS;
    }

    private static void writeDigest(@Nullable InputDigest digest, StateOutput entry) throws IOException {
        entry.writeInt(digest == null ? NO_DIGEST : digest.events());
        if (digest != null && digest.events() > 0) {
            entry.writeLong(digest.checksum());
            entry.writeLong(digest.lastPosition());
            entry.writeLong(digest.lastFingerprint());
        }
    }

    /** When this returns, no power failure takes the records so far. */
    synchronized void sync() throws IOException {
        if (file != null) {
            file.sync();
            unsynced = new ByteArrayOutputStream();
        }
    }

    /** What was written since the last call, for a write-ahead log; null if the disk has it. */
    synchronized @Nullable FileAppend takeUnsynced() throws IOException {
        if (file == null || unsynced == null) {
            sync();
            return null;
        }
        byte[] bytes = unsynced.toByteArray();
        unsynced.reset();
        return bytes.length == 0
                ? null
                : new FileAppend(folder.path(StateFolder.epochs(firstOfFile)), file.size() - bytes.length, bytes);
    }

    /** All epochs up to this one have arrived at all destinations. */
    synchronized void arrived(long epoch) throws IOException {
        if (file == null) {
            openFile(nextEpoch); // a file is called by the first epoch that is in it, also when that is still to come
        }
        arrived = epoch;
        writeArrived();
    }

    private void writeArrived() throws IOException {
        StateOutput entry = new StateOutput();
        entry.writeByte(ARRIVED);
        entry.writeLong(arrived);
        write(entry);
    }

    private void writeSplit(SplitName split, StateOutput entry) throws IOException {
        Integer number = splits.get(split);
        if (number != null) {
            entry.writeInt(number);
            return;
        }
        entry.writeInt(splits.size());
        entry.writeUTF(nodes.get(split.source()));
        entry.writeUTF(split.split());
        splits.put(split, splits.size());
    }

    private void write(StateOutput entry) throws IOException {
        StateFiles.Growing to = file;
        if (to == null) {
            throw new IllegalStateException("no file is open");
        }
        int start = to.size() == 0 ? Long.BYTES : 0;
        int body = start + FrameFormat.HEADER_BYTES;
        int length = Math.toIntExact(entry.size());
        ByteBuffer bytes = ByteBuffer.allocate(body + length);
        if (start > 0) {
            bytes.putLong(MAGIC);
        }
        bytes.position(body);
        entry.chunks().forEach(chunk -> bytes.put(chunk.bytes(), 0, chunk.length()));
        bytes.put(start, FrameFormat.PLAIN.header(bytes.array(), body, length));
        to.write(bytes.array());
        named = splits.size();
        if (unsynced != null && bytes.capacity() <= MAX_UNSYNCED_BYTES - unsynced.size()) {
            unsynced.writeBytes(bytes.array());
        } else {
            unsynced = null;
        }
    }

    private void openFile(long firstEpoch) throws IOException {
        if (isClosed) {
            throw new IOException("the pipeline has stopped"); // the folder may be somebody else's by now
        }
        closeFile();
        splits.clear();
        named = 0;
        unsynced = null;
        file = folder.files().create(StateFolder.epochs(firstEpoch));
        firstOfFile = firstEpoch;
        if (arrived > 0) {
            writeArrived();
        }
    }

    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        closeFile();
    }

    private void closeFile() throws IOException {
        if (file != null) {
            file.sync();
            file.close();
            file = null;
        }
    }
}
