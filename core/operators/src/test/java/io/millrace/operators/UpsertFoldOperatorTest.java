package io.millrace.operators;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.dataflow.Operator;
import io.millrace.dataflow.Output;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;

class UpsertFoldOperatorTest {
    private static final RowType TYPE = TestRows.rowType("k INT, v INT");

    private final Random random = new Random(79);
    private final Map<Integer, Integer> result = new TreeMap<>();

    /** Some changes of the result, of which many are undone again, in any order. */
    private List<TestRow> epoch() {
        List<TestRow> changes = new ArrayList<>();
        for (int i = random.nextInt(12); i > 0; i--) {
            int key = random.nextInt(5);
            Integer old = result.remove(key);
            if (old != null) {
                changes.add(random.nextBoolean() ? TestRow.delete(key, old) : TestRow.updateBefore(key, old));
            }
            if (random.nextInt(3) > 0) {
                result.put(key, random.nextInt(3));
                changes.add(TestRow.insert(key, result.get(key)));
            }
        }
        Collections.shuffle(changes, random);
        return changes;
    }

    @Test
    void eachChangedKeyGetsOneUpsert() {
        try (Operator fold = UpsertFoldOperator.factory(TYPE, new int[] {0}).create()) {
            for (int epoch = 0; epoch < 2_000; epoch++) {
                Map<Integer, Integer> before = Map.copyOf(result);
                List<TestRow> emitted = new ArrayList<>();
                Output output = batch -> emitted.addAll(TestRows.rows(TYPE, batch));
                epoch().forEach(row -> fold.process(0, TestRows.batch(TYPE, List.of(row)), output));
                fold.endEpoch(output);
                assertThat(emitted)
                        .containsExactlyInAnyOrderElementsOf(IntStream.range(0, 5)
                                .filter(key -> !Objects.equals(before.get(key), result.get(key)))
                                .mapToObj(key -> !result.containsKey(key)
                                        ? TestRow.delete(key, before.get(key))
                                        : before.containsKey(key)
                                                ? TestRow.updateAfter(key, result.get(key))
                                                : TestRow.insert(key, result.get(key)))
                                .toList());
            }
        }
    }

    @Test
    void twoRowsForOneKeyFail() {
        try (Operator fold = UpsertFoldOperator.factory(TYPE, new int[] {0}).create()) {
            fold.process(
                    0, TestRows.batch(TYPE, List.of(TestRow.insert(1, 1), TestRow.updateAfter(1, 2))), batch -> {});

            assertThatThrownBy(() -> fold.endEpoch(batch -> {})).hasMessageContaining("two rows for one key");
        }
    }
}
