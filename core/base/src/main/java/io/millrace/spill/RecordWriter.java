package io.millrace.spill;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Builds a key or a value of a {@link ColdStore}, for {@link RecordReader}. */
public final class RecordWriter {
    private static final int RETAINED_BYTES = 1 << 12;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private byte[] bytes = new byte[32];
    private int size;

    public int size() {
        return size;
    }

    /** Starts a new record. */
    public RecordWriter clear() {
        size = 0;
        return this;
    }

    public RecordWriter writeByte(int value) {
        reserve(1);
        bytes[size++] = (byte) value;
        return this;
    }

    public RecordWriter writeBoolean(boolean value) {
        return writeByte(value ? 1 : 0);
    }

    /** A number that is usually small and not negative, in seven bits a byte. */
    public RecordWriter writeCount(long value) {
        reserve(10);
        long rest = value;
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
            bytes[size++] = (byte) (rest | 0x80);
        }
        bytes[size++] = (byte) rest;
        return this;
    }

    /** Any number; those near zero are short. */
    public RecordWriter writeNumber(long value) {
        return writeCount((value << 1) ^ (value >> 63));
    }

    /** Eight bytes that sort like the number. */
    public RecordWriter writeOrdered(long value) {
        return writeLowBytes(value ^ Long.MIN_VALUE, Long.BYTES);
    }

    /** So many of the number's lowest bytes, the highest of them first. */
    public RecordWriter writeLowBytes(long bits, int length) {
        reserve(Long.BYTES);
        LONGS.set(bytes, size, bits << (Long.SIZE - Byte.SIZE * length));
        size += length;
        return this;
    }

    /** Bytes without their length. */
    public RecordWriter write(byte[] from, int start, int length) {
        reserve(length);
        System.arraycopy(from, start, bytes, size, length);
        size += length;
        return this;
    }

    public RecordWriter write(byte[] from) {
        return write(from, 0, from.length);
    }

    /** Bytes behind their length. */
    public RecordWriter writeBytes(byte[] from, int start, int length) {
        return writeCount(length).write(from, start, length);
    }

    public RecordWriter writeBytes(byte[] from) {
        return writeBytes(from, 0, from.length);
    }

    /** The record, after which the writer is empty. */
    public byte[] finish() {
        byte[] record = Arrays.copyOf(bytes, size);
        empty();
        return record;
    }

    private void empty() {
        if (bytes.length > RETAINED_BYTES) {
            bytes = new byte[RETAINED_BYTES];
        }
        size = 0;
    }

    /** The first {@link #size} bytes count. */
    public byte[] buffer() {
        return bytes;
    }

    private void reserve(int more) {
        if (more > bytes.length - size) {
            grow(Math.addExact(size, more));
        }
    }

    private void grow(int needed) {
        bytes = Arrays.copyOf(bytes, Math.max(needed, needed + (needed >> 1)));
    }
}
