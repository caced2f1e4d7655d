package io.millrace.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.BatchRow;
import io.millrace.data.BytesColumn;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.DoubleType;
import org.apache.flink.table.types.logical.FloatType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.VarCharType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

class RowTableTest {
    private static final List<LogicalType> TYPES = List.of(
            new BigIntType(),
            new IntType(),
            new DoubleType(),
            new FloatType(),
            new BooleanType(),
            VarCharType.STRING_TYPE);
    private static final List<LogicalType> STRINGS = List.of(VarCharType.STRING_TYPE);

    /** More rows than a page has slots, of which some are freed and their slots used again; nulls come and go. */
    @Test
    void keepsRowsOverPagesAndThroughSnapshots() throws IOException {
        Random random = new Random(7);
        RowTable table = new RowTable(TYPES);
        List<@Nullable RowData> expected = new ArrayList<>();
        for (int round = 0; round < 30; round++) {
            for (int slot = 0; slot < expected.size(); slot++) {
                if (expected.get(slot) != null && random.nextInt(20) == 0) {
                    table.free(slot);
                    expected.set(slot, null);
                }
            }
            add(table, random, expected);
            if (round % 10 == 9) {
                byte[] snapshot = snapshot(table);
                table = new RowTable(TYPES);
                table.restore(new DataInputStream(new ByteArrayInputStream(snapshot)));
                assertThat(snapshot(table)).isEqualTo(snapshot);
            }
        }
        assertThat(table.slotLimit()).isGreaterThan(IntPages.PAGE_SLOTS);
        check(table, expected);
    }

    /** A string column can hold more bytes than an array, so a restore must not read it into one. */
    @Test
    void restoresStringsWithoutAnArrayForTheWholeColumn() throws IOException {
        RowTable table = new RowTable(STRINGS);
        byte[] value = new byte[50_000];
        for (int row = 0; row < 200; row++) {
            Arrays.fill(value, (byte) row);
            int slot = table.allocate();
            ((BytesStateColumn) table.column(0)).set(slot, value, 0, value.length - row);
        }
        byte[] snapshot = snapshot(table);

        RowTable restored = new RowTable(STRINGS);
        restored.restore(new DataInputStream(new ByteArrayInputStream(snapshot) {
            @Override
            public synchronized int read(byte[] into, int offset, int length) {
                assertThat(into.length).isLessThan(1 << 20);
                return super.read(into, offset, length);
            }
        }));

        assertThat(snapshot(restored)).isEqualTo(snapshot);
    }

    /** Runs on demand, in a heap of 3 GiB or more. */
    @Test
    @EnabledIfSystemProperty(named = "state.large", matches = "true")
    void restoresMoreThanTwoGibibytesOfStrings(@TempDir Path directory) throws IOException {
        int rows = 36_000;
        byte[] value = new byte[64 << 10];
        RowTable table = new RowTable(STRINGS);
        for (int row = 0; row < rows; row++) {
            Arrays.fill(value, (byte) row);
            int slot = table.allocate();
            ((BytesStateColumn) table.column(0)).set(slot, value, 0, value.length);
        }
        Path file = directory.resolve("snapshot");
        try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
            table.snapshot(out);
        }
        assertThat(Files.size(file)).isGreaterThan(Integer.MAX_VALUE);

        table = new RowTable(STRINGS);
        try (InputStream in = Files.newInputStream(file)) {
            table.restore(new StateInput(in));
        }

        assertThat(table.size()).isEqualTo(rows);
        for (int row = 0; row < rows; row++) {
            Arrays.fill(value, (byte) row);
            BytesColumn restored = (BytesColumn) table.column(0).gather(new int[] {row}, 1);
            assertThat(restored.bytes()).isEqualTo(value);
        }
    }

    private static void add(RowTable table, Random random, List<@Nullable RowData> expected) {
        int count = 1_000;
        BatchBuilder builder = new BatchBuilder(TYPES);
        List<RowData> rows = new ArrayList<>();
        int[] batchRows = new int[count];
        for (int i = 0; i < count; i++) {
            rows.add(randomRow(random));
            builder.append(rows.get(i));
            batchRows[i] = i;
        }
        int[] slots = new int[count];
        table.allocate(slots, count);
        table.set(slots, builder.build(), batchRows, count);
        for (int i = 0; i < count; i++) {
            while (expected.size() <= slots[i]) {
                expected.add(null);
            }
            expected.set(slots[i], rows.get(i));
        }
    }

    private static RowData randomRow(Random random) {
        Object[] values = {
            random.nextLong(),
            random.nextInt(),
            random.nextDouble(),
            random.nextFloat(),
            random.nextBoolean(),
            StringData.fromString("v".repeat(random.nextInt(30)))
        };
        if (random.nextInt(3) == 0) {
            values[random.nextInt(values.length)] = null;
        }
        return GenericRowData.of(values);
    }

    private static void check(RowTable table, List<@Nullable RowData> expected) {
        int[] slots = new int[table.slotLimit()];
        int count = 0;
        List<RowData> rows = new ArrayList<>();
        for (int slot = 0; slot < expected.size(); slot++) {
            if (expected.get(slot) != null) {
                slots[count++] = slot;
                rows.add(expected.get(slot));
            }
        }
        assertThat(table.size()).isEqualTo(count);
        Batch batch = new Batch(table.gather(slots, count), null, count);
        BatchRow view = new BatchRow(batch);
        for (int i = 0; i < count; i++) {
            view.at(i);
            for (int field = 0; field < TYPES.size(); field++) {
                RowData.FieldGetter getter = RowData.createFieldGetter(TYPES.get(field), field);
                assertThat(getter.getFieldOrNull(view)).isEqualTo(getter.getFieldOrNull(rows.get(i)));
            }
        }
    }

    private static byte[] snapshot(RowTable table) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        table.snapshot(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }
}
