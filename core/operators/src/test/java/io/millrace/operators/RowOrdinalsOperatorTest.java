package io.millrace.operators;

import static io.millrace.testkit.TestRow.delete;
import static io.millrace.testkit.TestRow.insert;
import static io.millrace.testkit.TestRow.row;
import static io.millrace.testkit.TestRow.updateAfter;
import static io.millrace.testkit.TestRow.updateBefore;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.Batch;
import io.millrace.data.Limits;
import io.millrace.data.ObjectColumn;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.plan.RowOrdinals;
import io.millrace.testkit.OperatorHarness;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.binary.BinaryArrayData;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;

class RowOrdinalsOperatorTest {
    private static final RowType INPUT = TestRows.rowType("name STRING");
    private static final RowType OUTPUT = TestRows.rowType("name STRING, n BIGINT NOT NULL");
    private static final OperatorFactory FACTORY =
            RowOrdinalsOperator.factory(new RowOrdinals(Nodes.header(OUTPUT), List.of(0)), INPUT);

    /** Two copies of "a", in format version 1. */
    private static final String SNAPSHOT = """
            AQEAAAABAAAAAAAAAAEAAAAAAWEAAABAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAEAAAAAAAAAAAAAAAAAAAAAAAAAAAAA
            AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA
            AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA
            AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAADVe18cAAAAAAAAAAg==
            """;

    @Test
    void equalRowsAreNumberedAndTheLastCopyLeavesFirst() {
        String none = null;
        OperatorHarness.of(FACTORY, OUTPUT, INPUT)
                .rows(insert("a"), insert(none), insert("a"), insert("a"))
                .emits(insert("a", 1L), insert(null, 1L), insert("a", 2L), insert("a", 3L))
                .rows(updateBefore("a"), updateAfter("b"), delete(none), insert("c"))
                .emits(delete("a", 3L), insert("b", 1L), delete(null, 1L), insert("c", 1L))
                .table(row("a", 1L), row("a", 2L), row("b", 1L), row("c", 1L))
                .verify();
    }

    @Test
    void moreCopiesThanABatchHolds() {
        int copies = Limits.BATCH_ROWS + 2;
        OperatorHarness.of(FACTORY, OUTPUT, INPUT)
                .seeds(1)
                .rows(0, Collections.nCopies(copies, insert("a")))
                .processingTime(2_000_000)
                .rows(0, Collections.nCopies(copies - 1, delete("a")))
                .table(row("a", 1L))
                .verify();
    }

    @Test
    void equalArraysOfDifferentClassesAreOneRow() {
        RowType arrays = TestRows.rowType("numbers ARRAY<INT>");
        Operator operator = RowOrdinalsOperator.factory(new RowOrdinals(Nodes.header(arrays), List.of(0)), arrays)
                .create();
        Object[] equal = {new GenericArrayData(new int[] {1, 2}), BinaryArrayData.fromPrimitiveArray(new int[] {1, 2})};

        operator.process(0, Batch.of(2, new ObjectColumn(equal, 2)), batch -> {});

        assertThat(operator.stateRows()).isEqualTo(1);
    }

    @Test
    void aStoredSnapshotIsRestored() throws IOException {
        Operator operator = FACTORY.create();
        operator.restore(new DataInputStream(
                new ByteArrayInputStream(Base64.getMimeDecoder().decode(SNAPSHOT))));
        List<TestRow> emitted = new ArrayList<>();
        Output output = batch -> emitted.addAll(TestRows.rows(OUTPUT, batch));
        operator.process(0, TestRows.batch(INPUT, insert("a")), output);
        operator.endEpoch(output);

        assertThat(emitted).containsExactly(insert("a", 3L));
    }
}
