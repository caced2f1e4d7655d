package io.millrace.engine.recovery;

import io.millrace.base.DamagedFileException;
import io.millrace.base.FrameFormat;
import io.millrace.base.FrameReader;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.InputDigest;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.epoch.SplitName;
import io.millrace.state.StateInput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads what {@link EpochLog} wrote. The last entry of a file may be half there; nothing of its epoch has left the engine. */
final class EpochLogReader {
    private final StateFolder folder;
    private final List<String> nodes;
    private final List<EpochRecord> epochs = new ArrayList<>();
    private final List<SplitName> splits = new ArrayList<>();
    private long firstEpoch;
    /** The file that was read last, and how many of its bytes are done with. */
    private long fileNumber = -1;

    private long doneBytes;
    private long next;
    private long arrived;

    /**
     * What the log says.
     *
     * @param epochs the records from the epoch asked for on, without those that were lost
     * @param next the first epoch without a record
     * @param arrived all epochs up to this one have arrived at all destinations
     */
    record Contents(List<EpochRecord> epochs, long next, long arrived) {}

    EpochLogReader(StateFolder folder, List<String> nodes, long firstEpoch) {
        this.folder = folder;
        this.nodes = nodes;
        this.firstEpoch = firstEpoch;
        this.next = firstEpoch;
    }

    /** @param firstEpoch the first epoch whose record is wanted; those after it follow */
    static Contents read(StateFolder folder, List<String> nodes, long firstEpoch) throws IOException {
        EpochLogReader reader = new EpochLogReader(folder, nodes, firstEpoch);
        reader.readOn();
        return new Contents(List.copyOf(reader.epochs), reader.next, reader.arrived);
    }

    /** While another process writes the log: the epochs that have arrived everywhere since the last call. */
    List<EpochRecord> takeArrived() throws IOException {
        readOn();
        if (next != firstEpoch + epochs.size()) {
            throw new IOException("epochs from " + firstEpoch + " on were lost");
        }
        List<EpochRecord> there = epochs.subList(0, (int) Math.max(0, Math.min(arrived + 1, next) - firstEpoch));
        List<EpochRecord> taken = List.copyOf(there);
        there.clear();
        firstEpoch += taken.size();
        return taken;
    }

    private void readOn() throws IOException {
        List<Long> files = folder.epochFiles();
        for (int i = 0; i < files.size(); i++) {
            long number = files.get(i);
            if (number >= fileNumber && (i + 1 == files.size() || files.get(i + 1) > firstEpoch)) {
                if (number > fileNumber) {
                    fileNumber = number;
                    doneBytes = 0;
                    splits.clear();
                }
                read(StateFolder.epochs(number));
            }
        }
    }

    private void read(String name) throws IOException {
        Path file = folder.path(name);
        try (FrameReader frames = new FrameReader(folder.files(), name, FrameFormat.PLAIN, doneBytes)) {
            if (doneBytes == 0 && !hasEntries(frames, name)) {
                return;
            }
            for (ByteBuffer frame = frames.nextInLog(); frame != null; frame = frames.nextInLog()) {
                StateInput entry =
                        new StateInput(new ByteArrayInputStream(frame.array(), frame.arrayOffset(), frame.limit()));
                byte kind = entry.readByte();
                switch (kind) {
                    case EpochLog.EPOCH, EpochLog.EPOCH_WITH_WATERMARKS, EpochLog.EPOCH_WITH_DIGESTS -> {
                        add(record(entry, kind), file);
                        doneBytes = frames.position(); // a file without an epoch may be begun again
                    }
                    case EpochLog.ARRIVED -> arrived = Math.max(arrived, entry.readLong());
                    case EpochLog.GOES_ON -> goOn(entry.readLong(), entry.readLong(), file);
                    default -> throw damaged(file, "it has an entry of a kind that this release does not know", null);
                }
            }
        } catch (DamagedFileException e) {
            throw damaged(folder, e);
        }
    }

    /** Reads the start of a file. A power failure may leave a file's length and not its bytes. */
    private static boolean hasEntries(FrameReader frames, String name) throws IOException {
        long magic = frames.readMagic();
        if (magic != 0 && magic != EpochLog.MAGIC) {
            throw new DamagedFileException(name, "it has an invalid header");
        }
        return magic != 0;
    }

    /**
     * The end of one file.
     *
     * @param epoch the last epoch that it has used up; 0 if there is none
     * @param clockMillis the clock of its last record of an epoch; {@link Long#MIN_VALUE} if it has none
     */
    record Last(long epoch, long clockMillis) {}

    /** Needs no plan, because every entry starts with its kind and an epoch, and the record of an epoch continues with its clock. */
    static Last lastIn(StateFolder folder, long file) throws IOException {
        String name = StateFolder.epochs(file);
        long last = 0;
        long clockMillis = Long.MIN_VALUE;
        try (FrameReader frames = new FrameReader(folder.files(), name, FrameFormat.PLAIN, 0)) {
            ByteBuffer entry = hasEntries(frames, name) ? frames.nextInLog() : null;
            for (; entry != null; entry = frames.nextInLog()) {
                byte kind = entry.get();
                long epoch = entry.getLong();
                if (kind == EpochLog.GOES_ON) {
                    epoch = entry.getLong() - 1;
                } else if (kind != EpochLog.ARRIVED) {
                    clockMillis = entry.getLong();
                }
                last = Math.max(last, epoch);
            }
        }
        return new Last(last, clockMillis);
    }

    /** The clock of the last epoch that has a record; {@link Long#MIN_VALUE} if none has. */
    static long lastClockMillis(StateFolder folder) throws IOException {
        List<Long> files = folder.epochFiles();
        long clockMillis = Long.MIN_VALUE;
        for (int i = files.size() - 1; i >= 0 && clockMillis == Long.MIN_VALUE; i--) {
            clockMillis = lastIn(folder, files.get(i)).clockMillis();
        }
        return clockMillis;
    }

    private void add(EpochRecord record, Path file) {
        if (record.epoch() < firstEpoch) {
            return;
        } else if (record.epoch() != next) {
            throw damaged(file, "it continues with epoch " + record.epoch() + ", not " + next, null);
        }
        epochs.add(record);
        next++;
    }

    private void goOn(long last, long newNext, Path file) {
        if (newNext <= firstEpoch) {
            return;
        } else if (last < firstEpoch - 1) {
            throw damaged(file, "the epochs that have led to the snapshot were lost", null);
        }
        epochs.removeIf(record -> record.epoch() > last);
        next = newNext;
    }

    private EpochRecord record(StateInput entry, byte kind) throws IOException {
        long epoch = entry.readLong();
        long clock = entry.readLong();
        List<EpochRecord.Opened> opened = new ArrayList<>();
        for (int left = entry.readInt(); left > 0; left--) {
            opened.add(new EpochRecord.Opened(split(entry), entry.readLong()));
        }
        List<EpochRecord.Range> ranges = new ArrayList<>();
        for (int left = entry.readInt(); left > 0; left--) {
            ranges.add(new EpochRecord.Range(
                    split(entry),
                    entry.readLong(),
                    entry.readLong(),
                    kind == EpochLog.EPOCH_WITH_DIGESTS ? digest(entry) : null));
        }
        List<SplitName> finished = new ArrayList<>();
        for (int left = entry.readInt(); left > 0; left--) {
            finished.add(split(entry));
        }
        List<Integer> endedSources = new ArrayList<>();
        for (int left = entry.readInt(); left > 0; left--) {
            endedSources.add(node(entry.readUTF()));
        }
        List<EpochRecord.Answers> answers = new ArrayList<>();
        for (int left = entry.readInt(); left > 0; left--) {
            int node = node(entry.readUTF());
            int shard = entry.readInt();
            SplitName split = shard < 0 ? split(entry) : null;
            byte[] bytes = new byte[entry.readInt()];
            entry.readFully(bytes);
            answers.add(new EpochRecord.Answers(node, split, shard, bytes));
        }
        List<EpochRecord.SourceWatermark> watermarks = new ArrayList<>();
        for (int left = kind != EpochLog.EPOCH ? entry.readInt() : 0; left > 0; left--) {
            watermarks.add(new EpochRecord.SourceWatermark(node(entry.readUTF()), entry.readLong()));
        }
        ByteBuffer rest = ByteBuffer.wrap(entry.readRest());
        int flags = rest.hasRemaining() ? rest.get() : 0;
        return new EpochRecord(
                epoch,
                clock,
                opened,
                ranges,
                finished,
                endedSources,
                answers,
                watermarks,
                (flags & EpochLog.WAKES_IDLE_SPLITS) != 0,
                (flags & EpochLog.VIEW_CLOCK) != 0 ? rest.getLong() : clock,
                output(flags));
    }

    private static EpochRecord.Output output(int flags) {
        if ((flags & EpochLog.WITHHELD) != 0) {
            return EpochRecord.Output.WITHHELD;
        }
        return (flags & EpochLog.PARTIAL) != 0 ? EpochRecord.Output.PARTIAL : EpochRecord.Output.COMPLETE;
    }

    private static @Nullable InputDigest digest(StateInput entry) throws IOException {
        int events = entry.readInt();
        return switch (events) {
            case EpochLog.NO_DIGEST -> null;
            case 0 -> InputDigest.EMPTY;
            default -> new InputDigest(events, entry.readLong(), entry.readLong(), entry.readLong());
        };
    }

    private SplitName split(StateInput entry) throws IOException {
        int number = entry.readInt();
        if (number == splits.size()) {
            splits.add(new SplitName(node(entry.readUTF()), entry.readUTF()));
        }
        return splits.get(number);
    }

    private int node(String key) {
        int node = nodes.indexOf(key);
        if (node < 0) {
            throw new MillraceException(
                            ErrorCode.DATA,
                            "the pipeline's state is that of another query: it reads '" + key + "'",
                            null,
                            null)
                    .with("path", folder.path());
        }
        return node;
    }

    static MillraceException damaged(StateFolder folder, DamagedFileException damage) {
        return damaged(folder.path(damage.file()), damage.reason(), damage);
    }

    static MillraceException damaged(Path file, String reason, @Nullable Throwable cause) {
        return new MillraceException(
                        ErrorCode.DATA,
                        "the pipeline's state is damaged: " + reason,
                        "Restore the folder from a backup.",
                        cause)
                .with("path", file);
    }
}
