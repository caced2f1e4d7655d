package io.millrace.operators.aggregate;

import io.millrace.data.BytesColumn;
import io.millrace.data.Column;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.Values;
import io.millrace.spill.BlockCompression;
import io.millrace.spill.LengthPrefixed;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.BytesStateColumn;
import io.millrace.state.ColumnSerializer;
import io.millrace.state.HeapSize;
import io.millrace.state.RowCodec;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ValueBag} of each group. As objects, a small bag takes several times the bytes of its values. So while there are many, the small ones are
 * packed between epochs, as the records that they would be spilled as, of which the longer ones are compressed. Like an eviction, that changes no result.
 */
final class ValueBags {
    /** A change unpacks all values of its bag, so larger bags stay objects. */
    private static final int MAX_PACKED_VALUES = 32;

    /** So many small bags may stay objects, so that frequently used ones are rarely unpacked. */
    private static final int MAX_OPEN_BAGS = 1024;

    /** From this size on, a record has enough that repeats, such as the names in JSON objects. */
    private static final int MIN_COMPRESSED_BYTES = 192;

    private static final int ASSUMED_BAG_BYTES = 128;

    /** What a bag needs to hold a value: between a reference and the node of a tree. */
    private static final int ASSUMED_ENTRY_BYTES = 32;

    // In a snapshot, in place of the number of values.
    private static final int NO_BAG = -1;
    private static final int PACKED = -2;

    private final LogicalType valueType;
    private final Supplier<ValueBag> newBag;
    private final RowCodec codec;
    private final HeapSize valueSizes = new HeapSize();

    private final BlockCompression compression = new BlockCompression(MIN_COMPRESSED_BYTES);
    private final RecordWriter compressed = new RecordWriter();
    private @Nullable ValueBag[] open = {};
    private int openCount;
    private long openValues;

    /** Null until a bag is packed. A slot whose bag is open or absent has no bytes. */
    private @Nullable BytesStateColumn packed;

    /** The bags that were opened since the last packing. */
    private final BitSet recent = new BitSet(0);

    private int recentCount;

    ValueBags(LogicalType valueType, Supplier<ValueBag> newBag) {
        this.valueType = valueType;
        this.newBag = newBag;
        this.codec = new RowCodec(List.of(valueType));
    }

    void resize(int capacity) {
        open = Arrays.copyOf(open, capacity);
        if (packed != null) {
            packed.ensureCapacity(capacity);
        }
    }

    void remove(int slot) {
        ValueBag bag = open[slot];
        if (bag != null) {
            openValues -= bag.size();
            openCount--;
            open[slot] = null;
        } else if (isPacked(slot)) {
            packed().setNull(slot);
        }
    }

    @Nullable
    ValueBag find(int slot) {
        return open[slot] == null && !isPacked(slot) ? null : get(slot);
    }

    /** Creates the bag if there is none. Its values may only be changed through this class. */
    ValueBag get(int slot) {
        ValueBag bag = open[slot];
        if (bag == null) {
            bag = newBag.get();
            open[slot] = bag;
            openCount++;
            recent.set(slot);
            recentCount++;
            if (isPacked(slot)) {
                ByteBuffer record = unpack(slot);
                decode(new RecordReader(record.array(), record.arrayOffset() + record.position()), bag);
                packed().setNull(slot);
            }
        }
        return bag;
    }

    void change(ValueBag bag, @Nullable Object value, boolean isRetraction) {
        int before = bag.size();
        if (isRetraction) {
            bag.retract(value);
        } else {
            bag.add(value);
            valueSizes.sample(value);
        }
        openValues += bag.size() - before;
    }

    @SuppressWarnings("NullAway") // it cannot see in a class file that the elements of the list are nullable
    void addAll(ValueBag bag, List<@Nullable Object> values, List<Long> occurrences) {
        int before = bag.size();
        bag.addAll(values, occurrences);
        openValues += bag.size() - before;
        values.forEach(valueSizes::sample);
    }

    void packIfMany() {
        if (recentCount <= MAX_OPEN_BAGS) {
            return;
        }
        RecordWriter record = new RecordWriter();
        for (int slot = recent.nextSetBit(0); slot >= 0; slot = recent.nextSetBit(slot + 1)) {
            ValueBag bag = open[slot];
            if (bag != null && bag.size() <= MAX_PACKED_VALUES) {
                encode(bag, record.clear());
                remove(slot);
                pack(slot, record.buffer(), record.size());
            }
        }
        recent.clear();
        recentCount = 0;
    }

    private void pack(int slot, byte[] record, int length) {
        compression.compress(record, length, compressed.clear());
        packed().set(slot, compressed.buffer(), 0, compressed.size());
    }

    /** The result is valid until the next bag is packed or unpacked. */
    private ByteBuffer unpack(int slot) {
        int start = packed().start(slot);
        return compression.decompress(packed().bytes(slot), start, start + packed().length(slot));
    }

    private boolean isPacked(int slot) {
        return packed != null && packed.length(slot) > 0;
    }

    private BytesStateColumn packed() {
        BytesStateColumn known = packed;
        if (known == null) {
            known = new BytesStateColumn();
            known.ensureCapacity(open.length);
            packed = known;
        }
        return known;
    }

    /** Bytes: the delimiter, the number of values, these, and the occurrences of each. */
    @SuppressWarnings("NullAway") // it cannot see in a class file that the elements of the list are nullable
    private void encode(ValueBag bag, RecordWriter out) {
        List<@Nullable Object> values = new ArrayList<>(bag.size());
        List<Long> occurrences = new ArrayList<>(bag.size());
        bag.listTo(values, occurrences);
        out.writeBytes(bag.delimiter.getBytes(StandardCharsets.UTF_8)).writeCount(values.size());
        for (Object value : values) {
            codec.writeValue(value, out);
        }
        for (long each : occurrences) {
            out.writeNumber(each);
        }
    }

    private void decode(RecordReader in, ValueBag bag) {
        bag.delimiter = new String(in.readBytes(), StandardCharsets.UTF_8);
        int size = in.readSize();
        List<@Nullable Object> values = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            values.add(codec.readValue(in));
        }
        List<Long> occurrences = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            occurrences.add(in.readNumber());
        }
        addAll(bag, values, occurrences);
    }

    private List<@Nullable Object> valuesOf(Column column) {
        List<@Nullable Object> values = new ArrayList<>(column.size());
        for (int row = 0; row < column.size(); row++) {
            values.add(value(column, valueType, row));
        }
        return values;
    }

    /** A value that does not hold on to the bytes of its batch. */
    static @Nullable Object value(Column column, LogicalType type, int row) {
        return column instanceof BytesColumn bytes && !bytes.isNull(row)
                ? Values.fromBytes(bytes.copy(row), type)
                : Values.get(column, type, row);
    }

    long sizeBytes() {
        return (long) open.length * Integer.BYTES
                + (long) openCount * ASSUMED_BAG_BYTES
                + openValues * (ASSUMED_ENTRY_BYTES + valueSizes.meanBytes())
                + (packed == null ? 0 : packed.sizeBytes());
    }

    /** A record has whether there is a bag, and then its {@linkplain #encode bytes}. */
    void write(int[] slots, int count, RecordWriter[] records) {
        for (int i = 0; i < count; i++) {
            records[i].writeBoolean(open[slots[i]] != null || isPacked(slots[i]));
            write(slots[i], records[i]);
        }
    }

    private void write(int slot, RecordWriter out) {
        ValueBag bag = open[slot];
        if (bag != null) {
            encode(bag, out);
        } else if (isPacked(slot)) {
            ByteBuffer record = unpack(slot);
            out.write(record.array(), record.arrayOffset() + record.position(), record.remaining());
        }
    }

    void read(int slot, RecordReader in) {
        if (!in.readBoolean()) {
            return;
        }
        int start = in.position();
        RecordReader ahead = new RecordReader(in.bytes(), start);
        ahead.skip(ahead.readSize());
        int size = ahead.readSize();
        if (size > MAX_PACKED_VALUES) {
            decode(in, get(slot));
            return;
        }
        for (int i = 0; i < size; i++) {
            codec.skip(ahead);
        }
        for (int i = 0; i < size; i++) {
            ahead.readNumber();
        }
        in.skip(ahead.position() - start);
        pack(slot, Arrays.copyOfRange(in.bytes(), start, in.position()), in.position() - start);
    }

    /**
     * Bytes for each slot: {@link #NO_BAG}; or {@link #PACKED} and its bytes behind their length (ints); or the number of its values, the delimiter,
     * the values as a column, and their occurrences (longs).
     */
    void snapshot(int slotLimit, DataOutput out) throws IOException {
        RecordWriter record = new RecordWriter();
        for (int slot = 0; slot < slotLimit; slot++) {
            ValueBag bag = open[slot];
            if (bag == null && !isPacked(slot)) {
                out.writeInt(NO_BAG);
            } else if (bag == null || bag.size() <= MAX_PACKED_VALUES) {
                write(slot, record.clear());
                out.writeInt(PACKED);
                out.writeInt(record.size());
                out.write(record.buffer(), 0, record.size());
            } else {
                snapshot(bag, out);
            }
        }
    }

    @SuppressWarnings("NullAway") // it cannot see in a class file that the elements of the list are nullable
    private void snapshot(ValueBag bag, DataOutput out) throws IOException {
        List<@Nullable Object> values = new ArrayList<>();
        List<Long> occurrences = new ArrayList<>();
        bag.listTo(values, occurrences);
        out.writeInt(values.size());
        out.writeUTF(bag.delimiter);
        ColumnBuilder builder = ColumnBuilder.of(valueType);
        values.forEach(builder::appendInternal);
        ColumnSerializer.write(builder.build(), valueType, out);
        for (long each : occurrences) {
            out.writeLong(each);
        }
    }

    void restore(int slotLimit, DataInput in) throws IOException {
        for (int slot = 0; slot < slotLimit; slot++) {
            int size = in.readInt();
            if (size == PACKED) {
                byte[] bytes = LengthPrefixed.read(in);
                pack(slot, bytes, bytes.length);
            } else if (size != NO_BAG) {
                ValueBag bag = get(slot);
                bag.delimiter = in.readUTF();
                List<@Nullable Object> values = valuesOf(ColumnSerializer.read(valueType, in));
                List<Long> occurrences = new ArrayList<>(size);
                for (int i = 0; i < size; i++) {
                    occurrences.add(in.readLong());
                }
                addAll(bag, values, occurrences);
                packIfMany();
            }
        }
    }
}
