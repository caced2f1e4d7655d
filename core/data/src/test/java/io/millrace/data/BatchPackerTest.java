package io.millrace.data;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.flink.core.memory.MemorySegmentFactory;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericMapData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.MapData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.data.binary.BinaryArrayData;
import org.apache.flink.table.data.binary.BinaryMapData;
import org.apache.flink.table.data.binary.BinaryRowData;
import org.apache.flink.table.data.binary.NestedRowData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;
import org.apache.flink.types.RowKind;
import org.apache.flink.types.variant.Variant;
import org.junit.jupiter.api.Test;

class BatchPackerTest {
    @Test
    void columnsComeBackWithTheirValuesKindsAndClasses() {
        RowType type = (RowType) LogicalTypeParser.parse(
                "ROW<a BOOLEAN, b INT, c BIGINT, d FLOAT, e DOUBLE, f STRING, g ROW<x STRING, y INT>>",
                getClass().getClassLoader());
        BatchBuilder rows = new BatchBuilder(type);
        rows.append(GenericRowData.of(true, 1, 2L, -0f, 4.5, text("one"), GenericRowData.of(text("é"), null)));
        rows.append(new GenericRowData(RowKind.DELETE, 7));
        rows.append(GenericRowData.of(false, -1, Long.MIN_VALUE, 3f, -0.0, text(""), GenericRowData.of(null, 9)));
        Batch batch = rows.build().gather(new int[] {2, 0, 1, 0}, 4);

        Batch unpacked = roundTrip(batch);

        assertThat(unpacked.size()).isEqualTo(4);
        assertThat(unpacked.rowKinds()).containsExactly(Batch.INSERT, Batch.INSERT, Batch.DELETE, Batch.INSERT);
        for (int i = 0; i < type.getFieldCount(); i++) {
            LogicalType field = type.getTypeAt(i);
            assertThat(unpacked.column(i)).hasSameClassAs(batch.column(i));
            for (int row = 0; row < batch.size(); row++) {
                assertThat(Values.get(unpacked.column(i), field, row))
                        .isEqualTo(Values.get(batch.column(i), field, row));
            }
        }
    }

    @Test
    void objectsComeBackEqualAndInTheirClassesWithoutStayingOnTheHeap() {
        BinaryArrayData binary = BinaryArrayData.fromPrimitiveArray(new int[] {1, 2});
        BinaryRowData binaryRow = new BinaryRowData(1);
        binaryRow.pointTo(MemorySegmentFactory.wrap(new byte[24]), 8, 16);
        binaryRow.setLong(0, 77);
        NestedRowData nestedRow = new NestedRowData(1);
        nestedRow.pointTo(binaryRow.getSegments(), 8, 16);
        Object[] values = {
            DecimalData.fromBigDecimal(new BigDecimal("-123456789012345678901.25"), 38, 2),
            DecimalData.fromUnscaledLong(125, 10, 2),
            TimestampData.fromEpochMillis(-5, 999_999),
            Variant.newBuilder().of("text"),
            GenericRowData.ofKind(RowKind.UPDATE_AFTER, true, (byte) 1, (short) 2, 3, 4L, 5f, 6.0, null, text("x")),
            new GenericArrayData(new Object[] {new byte[] {1}, null, text("y".repeat(5_000))}),
            new GenericArrayData(new Long[] {1L, null}),
            new GenericArrayData(new long[] {1}),
            new GenericArrayData(new int[] {2}),
            new GenericArrayData(new double[] {3}),
            new GenericArrayData(new float[] {4}),
            new GenericArrayData(new short[] {5}),
            new GenericArrayData(new byte[] {6}),
            new GenericArrayData(new boolean[] {true}),
            new GenericArrayData(new int[0]),
            binary,
            BinaryMapData.valueOf(binary, binary),
            binaryRow,
            nestedRow
        };
        Batch batch = Batch.of(values.length, new ObjectColumn(values, values.length));

        ObjectColumn unpacked = (ObjectColumn) roundTrip(batch).column(0);

        for (int row = 0; row < values.length; row++) {
            assertThat(unpacked.get(row)).isEqualTo(values[row]).hasSameClassAs(values[row]);
        }
        assertThat(new BatchPacker(batch).references()).allMatch(Class.class::isInstance);
    }

    @Test
    void aMapKeepsItsOrderAndAnUnknownObjectStaysWhereItIs() {
        Map<Object, Object> entries = new LinkedHashMap<>();
        List.of(3, 1, 2).forEach(key -> entries.put(key, 10 * key));
        UUID unknown = new UUID(1, 2);
        Object[] values = {new GenericMapData(entries), unknown, null};

        ObjectColumn unpacked = (ObjectColumn)
                roundTrip(Batch.of(3, new ObjectColumn(values, 3))).column(0);

        MapData map = (MapData) unpacked.get(0);
        assertThat(((GenericArrayData) map.keyArray()).toObjectArray()).containsExactly(3, 1, 2);
        assertThat(((GenericArrayData) map.valueArray()).toObjectArray()).containsExactly(30, 10, 20);
        assertThat(unpacked.get(1)).isSameAs(unknown);
        assertThat(unpacked.isNull(2)).isTrue();
    }

    private static StringData text(String text) {
        return StringData.fromString(text);
    }

    private static Batch roundTrip(Batch batch) {
        BatchPacker packed = new BatchPacker(batch);
        return BatchUnpacker.unpack(Arrays.copyOf(packed.bytes(), packed.length()), packed.references());
    }
}
