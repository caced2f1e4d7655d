package io.millrace.engine.recovery;

import io.millrace.base.FrameFormat;
import io.millrace.spill.SpillFile;
import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/** A disk in memory that does no more than {@link StateFiles} promises: it knows what was synced, tears writes, and can be full. */
public final class SimulatedDisk implements StateFiles {
    /** Of these, all bytes are lost or none. Real ones are larger, as real files are. */
    private static final int BLOCK_BYTES = 16;

    private final Chance chance;
    private final Fault fault;
    private final LongSupplier clock;

    /** By name: how many files of spilled state were seen before it. Their names are random, and must not decide what a seed does. */
    private final Map<String, Integer> spillOrder = new HashMap<>();

    private final Comparator<String> order =
            Comparator.comparingInt(this::spillRank).thenComparing(Comparator.naturalOrder());

    private SortedMap<String, Content> files = new TreeMap<>(order);

    /** What a power failure leaves for certain. */
    private SortedMap<String, Content> safeFiles = new TreeMap<>(order);

    private boolean isFull;
    private boolean isLossSaid;

    /** Faults that are put in on purpose: what a simulation is worth is what it finds. */
    public enum Fault {
        NONE,
        /** The record of an epoch is not written. */
        RECORD_LEFT_OUT,
        /** A snapshot says that it is one epoch newer than it is. */
        SNAPSHOT_TOO_NEW,
        /** Nothing is synced. */
        NO_SYNC
    }

    private static final class Content {
        byte[] bytes = new byte[128];
        int size;
        int safe;
        long modifiedMillis;

        void add(byte[] added, int offset, int length) {
            if (size + length > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, size + length));
            }
            System.arraycopy(added, offset, bytes, size, length);
            size += length;
        }
    }

    public SimulatedDisk(Chance chance, Fault fault, LongSupplier clock) {
        this.clock = clock;
        this.chance = chance;
        this.fault = fault;
    }

    /**
     * Opens the folder for another process.
     *
     * @param settledMillis what a destination had so long ago, no power failure takes
     * @param minBytesToCompare from which size on only what is new of a part of the state is written
     */
    public StateFolder open(String pipeline, int settledMillis, int minBytesToCompare) throws IOException {
        return StateFolder.open(this, pipeline, settledMillis, minBytesToCompare);
    }

    /** Nothing can be written while it is full. */
    public void fill(boolean full) {
        isFull = full;
    }

    public boolean isFull() {
        return isFull;
    }

    /** Whether a pipeline has found, and said, that something of its last moments is lost. */
    public boolean isLossSaid() {
        return isLossSaid;
    }

    /** What was not synced is there, torn, or gone. */
    public void loseWhatIsNotSafe() {
        SortedMap<String, Content> left = new TreeMap<>(order);
        TreeSet<String> names = new TreeSet<>(order);
        names.addAll(files.keySet());
        names.addAll(safeFiles.keySet());
        for (String name : names) {
            Content content = (chance.oneIn(2) ? files : safeFiles).get(name);
            if (content != null && !left.containsValue(content)) {
                left.put(name, content);
                tear(content);
            }
        }
        files = left;
        safeFiles = new TreeMap<>(left);
    }

    private int spillRank(String name) {
        return name.startsWith(SpillFile.PREFIX) ? spillOrder.computeIfAbsent(name, first -> spillOrder.size()) : -1;
    }

    private void tear(Content content) {
        int torn = content.size - content.safe;
        if (torn > 0) {
            int kept = content.safe + chance.below(torn + 1);
            if (chance.oneIn(3)) {
                int block = Math.min((kept + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES, content.size);
                Arrays.fill(content.bytes, block, content.size, (byte) 0);
            } else {
                content.size = kept;
            }
            if (content.size > content.safe && chance.oneIn(3)) { // the disk has written later blocks, but not this one
                int block = (content.safe + chance.below(content.size - content.safe)) / BLOCK_BYTES * BLOCK_BYTES;
                int end = Math.min(block + BLOCK_BYTES, content.size);
                Arrays.fill(content.bytes, Math.max(block, content.safe), end, (byte) 0);
            }
        }
        content.safe = content.size;
    }

    private void checkRoom() throws IOException {
        if (isFull) {
            throw new IOException("No space left on device");
        }
    }

    private Content find(String name) throws IOException {
        Content content = files.get(name);
        if (content == null) {
            throw new FileNotFoundException(name + " among " + files.keySet());
        }
        return content;
    }

    @Override
    public int blockBytes() {
        return BLOCK_BYTES;
    }

    @Override
    public List<String> names() {
        return List.copyOf(files.keySet());
    }

    @Override
    public long size(String name) throws IOException {
        return find(name).size;
    }

    @Override
    public long modifiedMillis(String name) throws IOException {
        return find(name).modifiedMillis;
    }

    @Override
    public InputStream read(String name) throws IOException {
        Content content = find(name);
        return new ByteArrayInputStream(content.bytes, 0, content.size);
    }

    @Override
    public Growing create(String name) throws IOException {
        chance.moment();
        checkRoom();
        Content content = new Content();
        files.put(name, content);
        return new GrowingFile(name, content);
    }

    @Override
    public void sync(String name) throws IOException {
        sync(find(name));
    }

    private void sync(Content content) {
        chance.moment();
        if (fault != Fault.NO_SYNC) {
            content.safe = content.size;
            safeFiles = new TreeMap<>(files);
        }
    }

    @Override
    public void rename(String from, String to) throws IOException {
        boolean endsNow = chance.endsNow();
        if (endsNow && chance.oneIn(2)) {
            throw chance.crash();
        }
        checkRoom();
        Content content = find(from);
        files.remove(from);
        files.put(fault == Fault.SNAPSHOT_TOO_NEW && to.startsWith("snapshot-") ? next(to) : to, content);
        if (endsNow) {
            throw chance.crash();
        }
        safeFiles = new TreeMap<>(files);
    }

    private static String next(String snapshot) {
        int number = snapshot.indexOf('-') + 1;
        return snapshot.substring(0, number) + (Long.parseLong(snapshot.substring(number)) + 1);
    }

    @Override
    public void delete(String name) {
        chance.moment();
        files.remove(name);
    }

    private final class GrowingFile implements Growing {
        private final String name;
        private final Content content;

        GrowingFile(String name, Content content) {
            this.name = name;
            this.content = content;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            int firstEntry = Long.BYTES + FrameFormat.HEADER_BYTES;
            isLossSaid |= name.startsWith("epochs-") && content.size == 0 && bytes[firstEntry] == EpochLog.GOES_ON;
            if (name.startsWith("snapshot-") ? chance.endsNowAmongMany() : chance.endsNow()) {
                content.add(bytes, offset, chance.below(length + 1));
                throw chance.crash();
            }
            checkRoom();
            boolean isLeftOut = fault == Fault.RECORD_LEFT_OUT
                    && name.startsWith("epochs-")
                    && content.size > 0
                    && length > 2 * FrameFormat.HEADER_BYTES + Long.BYTES
                    && chance.oneIn(10);
            content.modifiedMillis = clock.getAsLong();
            if (!isLeftOut) {
                content.add(bytes, offset, length);
            }
        }

        @Override
        public long size() {
            return content.size;
        }

        @Override
        public void sync() throws IOException {
            checkRoom();
            SimulatedDisk.this.sync(content);
        }

        @Override
        public void close() {}
    }
}
