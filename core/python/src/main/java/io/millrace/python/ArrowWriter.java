package io.millrace.python;

import static java.util.Objects.requireNonNull;

import com.google.flatbuffers.FlatBufferBuilder;
import io.millrace.data.Batch;
import io.millrace.data.BooleanColumn;
import io.millrace.data.BytesColumn;
import io.millrace.data.Column;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.DoubleColumn;
import io.millrace.data.FloatColumn;
import io.millrace.data.IntColumn;
import io.millrace.data.LongColumn;
import io.millrace.data.ObjectColumn;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjIntConsumer;
import org.apache.arrow.flatbuf.Buffer;
import org.apache.arrow.flatbuf.FieldNode;
import org.apache.arrow.flatbuf.Message;
import org.apache.arrow.flatbuf.MessageHeader;
import org.apache.arrow.flatbuf.MetadataVersion;
import org.apache.arrow.flatbuf.RecordBatch;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.MapData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/** Writes columns as one record batch of Arrow's IPC format. The schema is known from {@link ArrowTypes}. */
final class ArrowWriter {
    static final int DECIMAL_BYTES = 16;

    private static final int CONTINUATION = -1;
    private static final int ALIGNMENT = 8;

    private final List<Node> nodes = new ArrayList<>();
    private final List<ByteBuffer> buffers = new ArrayList<>();

    private record Node(int length, int nullCount) {}

    private ArrowWriter() {}

    /**
     * Returns the parts of the message.
     *
     * @param types those of the first columns; the rest is left out
     */
    static List<ByteBuffer> message(Batch batch, List<LogicalType> types) {
        ArrowWriter writer = new ArrowWriter();
        for (int i = 0; i < types.size(); i++) {
            writer.write(batch.column(i), types.get(i));
        }
        ByteBuffer metadata = writer.metadata(batch.size());
        ByteBuffer header = allocate(2 * Integer.BYTES + metadata.remaining());
        header.putInt(CONTINUATION)
                .putInt(header.capacity() - 2 * Integer.BYTES)
                .put(metadata);
        writer.buffers.add(0, header);
        writer.buffers.forEach(ByteBuffer::clear);
        return writer.buffers;
    }

    /** FlatBuffers builds a vector from its end. */
    private ByteBuffer metadata(int rows) {
        FlatBufferBuilder builder = new FlatBufferBuilder();
        RecordBatch.startNodesVector(builder, nodes.size());
        for (int i = nodes.size() - 1; i >= 0; i--) {
            FieldNode.createFieldNode(
                    builder, nodes.get(i).length(), nodes.get(i).nullCount());
        }
        int nodeVector = builder.endVector();
        long bodyBytes = buffers.stream().mapToLong(ByteBuffer::capacity).sum();
        long offset = bodyBytes;
        RecordBatch.startBuffersVector(builder, buffers.size());
        for (int i = buffers.size() - 1; i >= 0; i--) {
            offset -= buffers.get(i).capacity();
            Buffer.createBuffer(builder, offset, buffers.get(i).capacity());
        }
        int batch = RecordBatch.createRecordBatch(builder, rows, nodeVector, builder.endVector(), 0, 0);
        builder.finish(
                Message.createMessage(builder, MetadataVersion.V5, MessageHeader.RecordBatch, batch, bodyBytes, 0));
        return builder.dataBuffer();
    }

    private void write(Column column, LogicalType type) {
        int size = column.size();
        writeNode(size, column.nulls());
        switch (type.getTypeRoot()) {
            case BOOLEAN -> writeBits(((BooleanColumn) column).values(), size, true);
            case TINYINT -> writeEach(column, Byte.BYTES, (out, row) -> out.put((byte) ((IntColumn) column).get(row)));
            case SMALLINT ->
                writeEach(column, Short.BYTES, (out, row) -> out.putShort((short) ((IntColumn) column).get(row)));
            case INTEGER, DATE, TIME_WITHOUT_TIME_ZONE ->
                buffer(size * Integer.BYTES).asIntBuffer().put(((IntColumn) column).values(), 0, size);
            case BIGINT, INTERVAL_DAY_TIME ->
                buffer(size * Long.BYTES).asLongBuffer().put(((LongColumn) column).values(), 0, size);
            case FLOAT -> buffer(size * Float.BYTES).asFloatBuffer().put(((FloatColumn) column).values(), 0, size);
            case DOUBLE -> buffer(size * Double.BYTES).asDoubleBuffer().put(((DoubleColumn) column).values(), 0, size);
            case DECIMAL -> writeEach(column, DECIMAL_BYTES, (out, row) -> putDecimal(out, column, row));
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                writeEach(column, Long.BYTES, (out, row) -> out.putLong(micros(column, row)));
            case CHAR, VARCHAR, BINARY, VARBINARY -> writeBytes((BytesColumn) column);
            case ARRAY, MAP -> writeLists((ObjectColumn) column, type.getChildren());
            case ROW -> {
                List<LogicalType> fields = type.getChildren();
                for (int i = 0; i < fields.size(); i++) {
                    write(((ObjectColumn) column).field(i, fields.get(i)), fields.get(i));
                }
            }
            default -> throw new IllegalArgumentException("no Arrow type for " + type);
        }
    }

    private void writeNode(int size, boolean @Nullable [] nulls) {
        int nullCount = 0;
        for (int row = 0; nulls != null && row < size; row++) {
            nullCount += nulls[row] ? 1 : 0;
        }
        nodes.add(new Node(size, nullCount));
        if (nulls == null) {
            buffers.add(allocate(0));
        } else {
            writeBits(nulls, size, false);
        }
    }

    private void writeBits(boolean[] flags, int size, boolean one) {
        BitSet bits = new BitSet(size);
        for (int row = 0; row < size; row++) {
            bits.set(row, flags[row] == one);
        }
        buffer((size + Byte.SIZE - 1) / Byte.SIZE).put(bits.toByteArray());
    }

    private void writeEach(Column column, int width, ObjIntConsumer<ByteBuffer> value) {
        ByteBuffer out = buffer(column.size() * width);
        for (int row = 0; row < column.size(); row++) {
            if (!column.isNull(row)) {
                value.accept(out.position(row * width), row);
            }
        }
    }

    private static void putDecimal(ByteBuffer out, Column column, int row) {
        if (column instanceof LongColumn longs) {
            out.putLong(longs.get(row)).putLong(longs.get(row) >> (Long.SIZE - 1));
        } else {
            BigInteger unscaled = ((DecimalData) requireNonNull(((ObjectColumn) column).get(row)))
                    .toBigDecimal()
                    .unscaledValue();
            out.putLong(unscaled.longValue())
                    .putLong(unscaled.shiftRight(Long.SIZE).longValue());
        }
    }

    /** It saturates, and Python then refuses the row. */
    private static long micros(Column column, int row) {
        if (column instanceof LongColumn millis) {
            return TimeUnit.MILLISECONDS.toMicros(millis.get(row));
        }
        TimestampData time = (TimestampData) requireNonNull(((ObjectColumn) column).get(row));
        long micros = TimeUnit.MILLISECONDS.toMicros(time.getMillisecond());
        return Math.max(micros, micros + time.getNanoOfMillisecond() / 1_000);
    }

    private void writeBytes(BytesColumn column) {
        ByteBuffer offsets = buffer((column.size() + 1) * Integer.BYTES).putInt(0);
        int length = 0;
        for (int row = 0; row < column.size(); row++) {
            length = Math.addExact(length, column.isNull(row) ? 0 : column.length(row));
            offsets.putInt(length);
        }
        ByteBuffer bytes = buffer(length);
        for (int row = 0; row < column.size(); row++) {
            if (!column.isNull(row)) {
                bytes.put(column.bytes(), column.start(row), column.length(row));
            }
        }
    }

    /** @param parts the type of an array's elements, or those of a map's keys and values */
    private void writeLists(ObjectColumn column, List<LogicalType> parts) {
        ByteBuffer offsets = buffer((column.size() + 1) * Integer.BYTES).putInt(0);
        List<ColumnBuilder> elements = parts.stream().map(ColumnBuilder::of).toList();
        List<ArrayData.ElementGetter> getters =
                parts.stream().map(ArrayData::createElementGetter).toList();
        for (int row = 0; row < column.size(); row++) {
            Object value = column.get(row);
            for (int part = 0; value != null && part < parts.size(); part++) {
                ArrayData array = value instanceof MapData map
                        ? (part == 0 ? map.keyArray() : map.valueArray())
                        : (ArrayData) value;
                for (int i = 0; i < array.size(); i++) {
                    elements.get(part).appendInternal(getters.get(part).getElementOrNull(array, i));
                }
            }
            offsets.putInt(elements.get(0).size());
        }
        if (parts.size() > 1) {
            writeNode(elements.get(0).size(), null);
        }
        for (int part = 0; part < parts.size(); part++) {
            write(elements.get(part).build(), parts.get(part));
        }
    }

    private ByteBuffer buffer(int bytes) {
        ByteBuffer buffer = allocate(bytes);
        buffers.add(buffer);
        return buffer;
    }

    private static ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocate((bytes + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT)
                .order(ByteOrder.LITTLE_ENDIAN);
    }
}
