package io.millrace.data;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.flink.table.types.logical.BigIntType;
import org.junit.jupiter.api.Test;

class OmittedColumnsTest {
    private final BatchBuilder builder = new BatchBuilder(List.of(new BigIntType()));

    @Test
    void aColumnIsOmittedForOneBatch() {
        addOmitted();
        builder.column(0).appendNull();
        builder.endRow(Batch.DELETE);
        Column column = builder.build().column(0);
        assertThat(column.size()).isEqualTo(2);
        assertThat(column.isNull(0) && column.isNull(1)).isTrue();
        assertKeepsValues();
    }

    @Test
    void takingBackAllRowsEndsTheOmission() {
        addOmitted();
        builder.truncate(0);
        assertKeepsValues();
    }

    private void addOmitted() {
        builder.omit(0);
        builder.endRow(Batch.INSERT);
    }

    private void assertKeepsValues() {
        builder.column(0).appendInternal(7L);
        builder.endRow(Batch.INSERT);
        assertThat(((LongColumn) builder.build().column(0)).get(0)).isEqualTo(7);
    }
}
