package io.millrace.expression;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.Batch;
import io.millrace.data.BooleanColumn;
import io.millrace.data.LongColumn;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;

class RowTextTest {
    @Test
    void omitsTheColumnsThatAJoinConditionDoesNotRead() {
        ClassLoader loader = getClass().getClassLoader();
        RowType type = RowType.of(new BigIntType(), new BigIntType());
        RowText text = new RowText(type, new ExpressionCompiler(new Configuration(), loader));
        Batch candidates = Batch.of(1, BooleanColumn.blank(1), new LongColumn(new long[] {7}, null, 1));

        assertThat(text.of(candidates, 0).get()).isEqualTo("{\"f1\":7}");
    }
}
