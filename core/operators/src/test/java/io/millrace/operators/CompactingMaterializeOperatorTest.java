package io.millrace.operators;

import static io.millrace.testkit.TestRow.delete;
import static io.millrace.testkit.TestRow.insert;
import static io.millrace.testkit.TestRow.row;
import static io.millrace.testkit.TestRow.updateAfter;
import static io.millrace.testkit.TestRow.updateBefore;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.data.NotNativeException;
import io.millrace.plan.Sink;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.spec.SinkTable;
import io.millrace.testkit.OperatorHarness;
import io.millrace.testkit.TestRows;
import java.util.List;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CompactingMaterializeOperatorTest {
    private static final RowType TYPE = TestRows.rowType("k BIGINT, u STRING, v INT");

    private static Sink sink(String conflict, @Nullable List<Integer> upsertKey) {
        return new Sink(
                Nodes.header(TYPE),
                new SinkTable(new CatalogTable(null, null), List.of(), List.of()),
                ChangelogMode.all(),
                true,
                null,
                upsertKey,
                conflict);
    }

    private static OperatorHarness harness(String conflict, @Nullable List<Integer> upsertKey) {
        return OperatorHarness.of(
                        CompactingMaterializeOperator.factory(sink(conflict, upsertKey), TYPE, new int[] {0}),
                        TYPE,
                        TYPE)
                .keepInputOrder()
                .upsertKey(0);
    }

    @Test
    void changesWaitForTheWatermarkAndCancelEachOther() {
        harness("ERROR", null)
                .rows(insert(1L, "a", 1), insert(2L, "b", 1))
                .emits()
                .watermark(1)
                .emits(insert(1L, "a", 1), insert(2L, "b", 1))
                // The new row comes before the old one is taken back; an equal one changes nothing; another goes.
                .rows(updateAfter(1L, "c", 2), updateBefore(1L, "a", 1))
                .rows(updateBefore(2L, "b", 1), updateAfter(2L, "b", 1), insert(3L, "x", 1), delete(3L, "x", 1))
                .watermark(2)
                .emits(updateAfter(1L, "c", 2))
                .rows(delete(1L, "c", 2), insert(3L, "y", 4))
                .endOfInput()
                .emits(delete(1L, "c", 2), insert(3L, "y", 4))
                .table(row(2L, "b", 1), row(3L, "y", 4))
                .verify();
    }

    @Test
    void theFirstRowStaysWhenNothingIsToBeDone() {
        harness("NOTHING", null)
                .rows(insert(1L, "a", 1), insert(1L, "b", 2))
                .watermark(1)
                .emits(insert(1L, "a", 1))
                .rows(insert(1L, "c", 3))
                .watermark(2)
                .emits()
                .rows(delete(1L, "a", 1))
                .watermark(3)
                .emits(delete(1L, "a", 1))
                .verify();
    }

    @Test
    void aRowReplacesThatOfTheSameUpsertKey() {
        harness("ERROR", List.of(1))
                .rows(insert(1L, "a", 1), updateAfter(1L, "a", 2))
                .watermark(1)
                .emits(insert(1L, "a", 2))
                .rows(updateAfter(1L, "a", 3))
                .watermark(2)
                .emits(updateAfter(1L, "a", 3))
                .verify();
    }

    @Test
    void aConflictIsAnErrorThatNamesTheKey() {
        assertThatThrownBy(() -> harness("ERROR", null)
                        .rows(insert(7L, "a", 1), insert(7L, "b", 2))
                        .watermark(1)
                        .emits()
                        .verify())
                .hasStackTraceContaining(
                        "Primary key constraint violation: multiple distinct records with the same primary"
                                + " key detected. Conflicting key: [k=7]. Use ON CONFLICT DO NOTHING to keep the first record.");
    }

    @Test
    void aTimeToLiveIsNotNative() {
        Sink node = sink("NOTHING", null);
        Sink expiring = new Sink(
                Nodes.headerWithTtl(TYPE, 1_000),
                node.sink(),
                node.inputChangelogMode(),
                true,
                null,
                null,
                node.conflictBehavior());
        assertThatThrownBy(() -> CompactingMaterializeOperator.factory(expiring, TYPE, new int[] {0}))
                .isInstanceOf(NotNativeException.class)
                .hasMessageContaining("ON CONFLICT DO NOTHING with a state time-to-live");
    }
}
