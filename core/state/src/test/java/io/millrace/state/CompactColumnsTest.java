package io.millrace.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.Column;
import io.millrace.data.LongColumn;
import io.millrace.data.Values;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.TimestampType;
import org.apache.flink.table.types.logical.VarCharType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CompactColumnsTest {
    private static final List<LogicalType> TYPES = List.of(VarCharType.STRING_TYPE, new TimestampType(9));
    private static final String ID = "01234567-89ab-cdef-fedc-ba9876543210";
    private static final int[] ALL = {0, 1};

    private static Batch row(@Nullable String text, long time) {
        BatchBuilder rows = new BatchBuilder(TYPES);
        rows.column(0).appendInternal(StringData.fromString(text));
        rows.column(1)
                .appendInternal(
                        time % 7 == 0 ? null : TimestampData.fromEpochMillis(time, Math.floorMod(time, 1_000_000)));
        rows.endRow(Batch.INSERT);
        return rows.build();
    }

    private static RowTable restored(byte[] snapshot) throws IOException {
        RowTable table = new RowTable(TYPES);
        table.restore(new DataInputStream(new ByteArrayInputStream(snapshot)));
        return table;
    }

    private static byte[] snapshot(RowTable table) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        table.snapshot(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    private static void assertHas(RowTable table, int slot, Batch row) {
        assertThat(table.rowEquals(slot, row, ALL, 0)).isTrue();
        Column[] gathered = table.gather(new int[] {slot, slot}, 2);
        for (int i : ALL) {
            assertThat(Values.get(gathered[i], TYPES.get(i), 1)).isEqualTo(Values.get(row.column(i), TYPES.get(i), 0));
        }
    }

    @Test
    void rowsAreSmallAndSurviveSnapshotsAndOtherText() throws IOException {
        Random random = new Random(1);
        RowTable table = new RowTable(TYPES);
        Map<Integer, Batch> expected = new TreeMap<>();
        for (int i = 0; i < 16_000; i++) {
            Batch row = row(
                    i % 50 == 0 ? null : i % 51 == 0 ? "" : new UUID(random.nextLong(), random.nextLong()).toString(),
                    random.nextLong());
            int slot = table.allocate();
            table.set(slot, row, 0);
            expected.put(slot, row);
            int freed = random.nextInt(100_000);
            if (expected.remove(freed) != null) {
                table.free(freed);
            }
        }
        assertThat(table.sizeBytes()).isLessThan(16_384 * 30);
        RowTable copy = restored(snapshot(table));
        expected.forEach((slot, row) -> assertHas(copy, slot, row));
        copy.set(copy.allocate(), row("text", 1), 0);
        expected.forEach((slot, row) -> assertHas(copy, slot, row));
    }

    @Test
    void textThatIsNearlyAUuidStaysAsItIs() {
        for (int at = 0; at < ID.length(); at++) {
            for (char other = 0; other < 128; other++) {
                Batch near = row(ID.substring(0, at) + other + ID.substring(at + 1), 1);
                RowTable table = new RowTable(TYPES);
                table.set(table.allocate(), row(ID, 1), 0);
                assertThat(table.rowEquals(0, near, ALL, 0)).isEqualTo(other == ID.charAt(at));
                table.set(table.allocate(), near, 0);
                assertHas(table, 0, row(ID, 1));
                assertHas(table, 1, near);
            }
        }
    }

    @Test
    void aStoredUuidOpens() throws IOException {
        String header = "01" + "00000001" + "00000000";
        String uuid = "00000001" + "00" + "ffffffff" + "0000000101" + "f7e6d5c4b3a29180" + "08192a3b4c5d6e7f";
        String time = "00000001" + "00" + "0000000c" + "0000000000000005" + "00000005";
        assertHas(restored(HexFormat.of().parseHex(header + uuid + time)), 0, row(ID, 5));
    }

    @Test
    void longsTakeFourBytesUntilOneNeedsMore() throws IOException {
        int[] slots = IntStream.range(0, 16_384).toArray();
        long[] values = new Random(79).ints(slots.length).asLongStream().toArray();
        RowTable table = new RowTable(List.of(new BigIntType()));
        table.allocate(slots, slots.length);
        table.set(slots, Batch.of(slots.length, new LongColumn(values, null, slots.length)), slots, slots.length);
        assertThat(table.sizeBytes()).isLessThan(5L * slots.length);
        byte[] narrow = snapshot(table);

        LongStateColumn column = (LongStateColumn) table.column(0);
        column.set(slots, new LongColumn(new long[] {values[0], 1L << 31}, null, 2), slots, 2);
        assertThat(column.get(1)).isEqualTo(1L << 31);
        column.set(1, values[1]);

        assertThat(column.gather(slots, slots.length).values()).isEqualTo(values);
        assertThat(snapshot(table)).isEqualTo(narrow);
    }
}
