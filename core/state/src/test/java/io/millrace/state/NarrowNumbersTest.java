package io.millrace.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.IntColumn;
import io.millrace.data.LongColumn;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NarrowNumbersTest {
    private static final List<LogicalType> TYPES = List.of(new IntType(), new BigIntType());
    private static final int ROWS = 2 * IntPages.PAGE_SLOTS;

    private final int[] slots = IntStream.range(0, ROWS).toArray();
    private final long[] values =
            new Random(1).longs(ROWS, Short.MIN_VALUE, Short.MAX_VALUE + 1L).toArray();

    @ParameterizedTest
    @ValueSource(longs = {32_768, -32_769, 65_536, Integer.MIN_VALUE, 1L << 31, 1L << 32, Long.MIN_VALUE})
    void aLargeValueWidensAColumnAndKeepsTheOthers(long large) throws IOException {
        for (boolean isAlone : new boolean[] {true, false}) {
            values[77] = 0;
            RowTable table = new RowTable(TYPES);
            table.allocate(slots, ROWS);
            table.set(slots, batch(), slots, ROWS);
            assertThat(table.sizeBytes()).isLessThan(5L * ROWS);
            assertHasValues(table);

            values[77] = large;
            if (isAlone) {
                table.set(slots[77], batch(), 77);
            } else {
                table.set(new int[] {slots[76], slots[77], slots[78]}, batch(), new int[] {76, 77, 78}, 3);
            }
            assertHasValues(table);
        }
    }

    private Batch batch() {
        return new Batch(
                new Column[] {new IntColumn(ints(), null, ROWS), new LongColumn(values, null, ROWS)}, null, ROWS);
    }

    private int[] ints() {
        return Arrays.stream(values).mapToInt(value -> (int) value).toArray();
    }

    private void assertHasValues(RowTable table) throws IOException {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        table.snapshot(new DataOutputStream(snapshot));
        RowTable restored = new RowTable(TYPES);
        restored.restore(new DataInputStream(new ByteArrayInputStream(snapshot.toByteArray())));
        for (RowTable each : List.of(table, restored)) {
            Column[] columns = each.gather(slots, ROWS);
            assertThat(((IntColumn) columns[0]).values()).isEqualTo(ints());
            assertThat(((LongColumn) columns[1]).values()).isEqualTo(values);
        }
    }
}
