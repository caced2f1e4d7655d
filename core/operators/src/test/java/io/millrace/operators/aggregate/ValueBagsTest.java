package io.millrace.operators.aggregate;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.Values;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.RowCodec;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;

class ValueBagsTest {
    private static final int SLOTS = 3_000;

    private static ValueBags maxima() {
        ValueBags bags = new ValueBags(new IntType(), () -> new ExtremumBag(true));
        bags.resize(SLOTS);
        return bags;
    }

    private static ValueBags restored(int slots, byte[] snapshot) throws IOException {
        ValueBags bags = maxima();
        bags.restore(slots, new DataInputStream(new ByteArrayInputStream(snapshot)));
        return bags;
    }

    private static ValueBags throughSnapshotAndRecords(ValueBags bags) throws IOException {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        bags.snapshot(SLOTS, new DataOutputStream(snapshot));
        RecordWriter[] records = new RecordWriter[SLOTS];
        Arrays.fill(records, new RecordWriter());
        restored(SLOTS, snapshot.toByteArray()).write(IntStream.range(0, SLOTS).toArray(), SLOTS, records);
        RecordReader in = new RecordReader(records[0].finish());
        ValueBags read = maxima();
        IntStream.range(0, SLOTS).forEach(slot -> read.read(slot, in));
        return read;
    }

    @Test
    void packedBagsAreSmallAndKeepTheirValues() throws IOException {
        Random random = new Random(79);
        ValueBags bags = maxima();
        Map<Integer, TreeSet<Integer>> expected = new TreeMap<>();
        for (int epoch = 0; epoch < 8; epoch++) {
            for (int i = 0; i < SLOTS; i++) {
                int slot = random.nextInt(i % 2 == 0 ? SLOTS : 10);
                int value = random.nextInt(70);
                TreeSet<Integer> values = expected.computeIfAbsent(slot, first -> new TreeSet<>());
                bags.change(bags.get(slot), value, !values.add(value) && values.remove(value));
                assertThat(bags.get(slot).result()).isEqualTo(values.floor(Integer.MAX_VALUE));
                assertThat(bags.get(slot).size()).isEqualTo(values.size());
                if (value == 0) {
                    int removed = random.nextInt(SLOTS);
                    bags.remove(removed);
                    expected.remove(removed);
                }
            }
            long openBytes = bags.sizeBytes();
            bags.packIfMany();
            assertThat(bags.sizeBytes()).isLessThan(openBytes / 2);
            bags = epoch % 2 == 0 ? bags : throughSnapshotAndRecords(bags);
        }
    }

    @Test
    void aStoredPackedBagOpens() throws IOException {
        ValueBags bags = restored(
                2, HexFormat.of().parseHex("ffffffff" + "fffffffe00000009" + "012c" + "02" + "0206020e" + "0202"));
        assertThat(bags.find(0)).isNull();
        assertThat(bags.get(1).result()).isEqualTo(7);
    }

    @Test
    void singleValuesHaveTheBytesOfColumns() {
        RowType type = TestRows.rowType(
                "a BOOLEAN, b TINYINT, c INT, d BIGINT, e FLOAT, f DOUBLE, g STRING, h BYTES, i DECIMAL(9, 2), j DECIMAL(30, 2), k TIMESTAMP(3), l TIMESTAMP(6)");
        BigDecimal amount = new BigDecimal("-1.25");
        LocalDateTime time = LocalDateTime.of(1969, 1, 2, 3, 4);
        Batch rows = TestRows.batch(
                type,
                List.of(
                        TestRow.insert(
                                true,
                                (byte) -1,
                                -2,
                                Long.MIN_VALUE,
                                -0.5f,
                                -0.0,
                                "é",
                                new byte[2],
                                amount,
                                amount,
                                time,
                                time),
                        TestRow.insert(new Object[12])));
        for (int column = 0; column < rows.columnCount(); column++) {
            RowCodec codec = new RowCodec(List.of(type.getTypeAt(column)));
            for (int row = 0; row < rows.size(); row++) {
                Object value = Values.get(rows.column(column), type.getTypeAt(column), row);
                RecordWriter out = new RecordWriter();
                codec.write(new Column[] {rows.column(column)}, row, out);
                byte[] ofColumn = out.finish();
                codec.writeValue(value, out);

                assertThat(out.finish()).isEqualTo(ofColumn);
                assertThat(codec.readValue(new RecordReader(ofColumn))).isEqualTo(value);
            }
        }
    }
}
