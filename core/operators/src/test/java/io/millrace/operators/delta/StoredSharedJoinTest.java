package io.millrace.operators.delta;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.dataflow.Operator;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.plan.expression.InputColumns;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;

/** The state of an inner join of shared tables, as 81dc30826 writes it. */
class StoredSharedJoinTest {
    private static final RowType TABLE = RowType.of(new BigIntType(false));

    /** Version 1, and inputs of 3 and 256 rows. */
    private static final String SAMPLE = "01" + "0000000000000003" + "0000000000000100";

    @Test
    void itKeepsTheSizesOfItsInputs() throws IOException {
        ExpressionCompiler compiler =
                new ExpressionCompiler(new Configuration(), getClass().getClassLoader());
        JoinGraph graph = new JoinGraph(
                List.of(
                        new TableRelation(1, TABLE, List.of(0), compiler, Map.of()),
                        new TableRelation(2, TABLE, List.of(0), compiler, Map.of())),
                List.of(new JoinGraph.Equality(0, 0, 1, 0)));
        var columns = InputColumns.all(TABLE);
        InnerJoinRelation relation = new InnerJoinRelation(graph, columns, null, TABLE, compiler);
        ByteArrayOutputStream written = new ByteArrayOutputStream();

        try (Operator join = InnerJoinOperator.factory(
                        relation, List.of(TABLE, TABLE), List.of(columns, columns), compiler)
                .create()) {
            join.restore(
                    new DataInputStream(new ByteArrayInputStream(HexFormat.of().parseHex(SAMPLE))));
            join.snapshot(new DataOutputStream(written));
        }

        assertThat(HexFormat.of().formatHex(written.toByteArray())).isEqualTo(SAMPLE);
    }
}
