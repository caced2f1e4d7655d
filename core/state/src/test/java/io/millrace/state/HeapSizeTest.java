package io.millrace.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericMapData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.binary.BinaryStringData;
import org.junit.jupiter.api.Test;

class HeapSizeTest {
    @Test
    void followsTheContentOfNestedValues() {
        BinaryStringData text = BinaryStringData.fromString("x".repeat(100_000));
        List<Object> values = List.of(
                text,
                BinaryStringData.fromBytes(new byte[100_000]),
                GenericRowData.of(1L, null, text),
                new GenericArrayData(new long[12_500]),
                new GenericArrayData(Collections.nCopies(100, new byte[1_000]).toArray()),
                new GenericMapData(Map.of(1, text)));

        assertThat(values).allSatisfy(value -> assertThat(HeapSize.of(value)).isBetween(100_000L, 105_000L));
        assertThat(text.getBinarySection()).isNull();
    }

    @Test
    void aColumnOfObjectsCountsTheirContent() {
        ObjectStateColumn column = new ObjectStateColumn();
        column.ensureCapacity(1_000);
        for (int slot = 0; slot < 500; slot++) {
            column.set(slot, new GenericArrayData(new long[1_000]));
        }
        assertThat(column.sizeBytes()).isBetween(3_500_000L, 4_500_000L);
    }
}
