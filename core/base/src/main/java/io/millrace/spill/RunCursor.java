package io.millrace.spill;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** Walks over the entries of a run that were not taken out. */
final class RunCursor {
    private static final int RETAINED_BYTES = 1 << 16;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final RunFile file;
    private final BitSet taken;
    private final int entryCount;
    private final int readAheadBytes;
    /** Null if values are used as they are in the file. */
    private final @Nullable RowProjection projection;

    private byte[] buffer = {};
    private long bufferPosition;
    private int bufferLength;

    private byte[] entries = {};

    /** Where the next entry is in {@link #entries}, and where its block ends. */
    private int next;

    private int blockEnd;
    private long blockPosition = -1;

    private int ordinal = -1;
    private byte[] key = new byte[32];
    private int keyLength;
    private int valueStart;
    private int valueLength;
    private long expiresAtMillis;

    RunCursor(RunFile file, BitSet taken, int entryCount, int readAheadBytes, @Nullable RowProjection projection) {
        this.projection = projection;
        this.file = file;
        this.taken = taken;
        this.entryCount = entryCount;
        this.readAheadBytes = readAheadBytes;
    }

    /** Moves to the entry with a key, whether it was taken or not; returns whether there is one. */
    boolean find(byte[] wanted) {
        return seekInBlock(wanted) == 0;
    }

    /** Moves to the first entry from a key on; returns whether there is one. */
    boolean seek(byte[] from) {
        return (seekInBlock(from) >= 0 && !taken.get(ordinal)) || next();
    }

    /** Stops at the first entry that is not below the key, or at the last one of its block; returns how that compares to the key. */
    private int seekInBlock(byte[] wanted) {
        IndexPage page = file.page(file.root().partOfKey(wanted));
        int block = page.partOfKey(wanted);
        int order = page.position(block) == blockPosition ? compareTo(wanted) : 1;
        if (order > 0) {
            load(page, block);
            order = -1;
        }
        while (order < 0 && next < blockEnd) {
            decode();
            order = compareTo(wanted);
        }
        return order;
    }

    /** Blocks of which every entry was taken are not read. */
    boolean next() {
        int target = taken.nextClearBit(ordinal + 1);
        if (target >= entryCount) {
            return false;
        }
        while (ordinal < target && next < blockEnd) {
            decode();
        }
        if (ordinal < target) {
            IndexPage page = file.page(file.root().partOfOrdinal(target));
            load(page, page.partOfOrdinal(target));
            while (ordinal < target) {
                decode();
            }
        }
        return true;
    }

    private void load(IndexPage page, int block) {
        long position = page.position(block);
        int length = page.length(block);
        if (position < bufferPosition || position + length > bufferPosition + bufferLength) {
            int wanted = Math.max(length, readAheadBytes);
            if (wanted > buffer.length || (buffer.length > RETAINED_BYTES && wanted < buffer.length / 4)) {
                buffer = new byte[wanted + wanted / 4];
            }
            bufferLength = file.readUnchecked(position, buffer, wanted);
            bufferPosition = position;
        }
        ByteBuffer plain = file.entriesOf(buffer, (int) (position - bufferPosition), length, position);
        next = plain.arrayOffset() + plain.position();
        entries = plain.array();
        blockEnd = next + plain.remaining();
        blockPosition = position;
        ordinal = page.firstOrdinal(block) - 1;
    }

    private void decode() {
        int shared = (int) count();
        int unshared = (int) count();
        valueLength = (int) count();
        expiresAtMillis = ColdStore.NEVER - count();
        keyLength = shared + unshared;
        if (keyLength > key.length) {
            key = Arrays.copyOf(key, 2 * keyLength);
        }
        System.arraycopy(entries, next, key, shared, unshared);
        valueStart = next + unshared;
        next = valueStart + valueLength;
        ordinal++;
    }

    private long count() {
        long value = entries[next++];
        if (value >= 0) {
            return value;
        }
        value &= 0x7F;
        for (int shift = 7; ; shift += 7) {
            int more = entries[next++];
            value |= (long) (more & 0x7F) << shift;
            if (more >= 0) {
                return value;
            }
        }
    }

    int compareTo(byte[] other) {
        return Arrays.compareUnsigned(key, 0, keyLength, other, 0, other.length);
    }

    /** The first eight bytes of the key, padded with zeros. Keys whose prefixes differ are in the unsigned order of these. */
    long keyPrefix() {
        long word = (long) LONGS.get(key, 0);
        return keyLength >= Long.BYTES ? word : word & ~(-1L >>> (Byte.SIZE * keyLength));
    }

    int compareTo(RunCursor other) {
        return Arrays.compareUnsigned(key, 0, keyLength, other.key, 0, other.keyLength);
    }

    int ordinal() {
        return ordinal;
    }

    long expiresAtMillis() {
        return expiresAtMillis;
    }

    byte[] key() {
        return Arrays.copyOf(key, keyLength);
    }

    byte[] value() {
        byte[] value = Arrays.copyOfRange(entries, valueStart, valueStart + valueLength);
        return projection == null ? value : projection.rowOf(value);
    }

    ColdStore.Entry entry() {
        return new ColdStore.Entry(key(), value(), expiresAtMillis);
    }

    /** Returns whether the writer took the entry. */
    boolean copyTo(RunWriter writer) throws IOException {
        if (projection != null) {
            byte[] value = value();
            return writer.add(key, keyLength, value, 0, value.length, expiresAtMillis);
        }
        return writer.add(key, keyLength, entries, valueStart, valueLength, expiresAtMillis);
    }
}
