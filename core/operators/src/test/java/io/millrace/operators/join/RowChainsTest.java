package io.millrace.operators.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.Batch;
import io.millrace.data.LongColumn;
import io.millrace.state.KeyTable;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import org.apache.flink.table.types.logical.BigIntType;
import org.junit.jupiter.api.Test;

class RowChainsTest {
    private static final int KEYS = 5;

    private ChainHeads newest = withKeys();
    private RowChains chains = new RowChains(newest, 1);

    private static ChainHeads withKeys() {
        KeyTable keys = new KeyTable(List.of(new BigIntType()));
        Batch batch = Batch.of(KEYS, new LongColumn(new long[] {0, 1, 2, 3, 4}, null, KEYS));
        keys.findOrInsert(batch, new int[] {0}, new int[KEYS]);
        ChainHeads rows = new ChainHeads(2);
        rows.addKeys(keys);
        return rows;
    }

    private List<Integer> rowsOf(int key) {
        List<Integer> rows = new ArrayList<>();
        for (int row = chains.newest(key); row != ChainHeads.NONE; row = chains.older(row)) {
            rows.add(row);
        }
        return rows;
    }

    @Test
    void keepsTheRowsOfEachKeyNewestFirstWhateverIsTakenOut() throws IOException {
        Random random = new Random(7);
        List<Deque<Integer>> expected = new ArrayList<>();
        for (int key = 0; key < KEYS; key++) {
            expected.add(new ArrayDeque<>());
        }
        for (int row = 0; row < 20_000; row++) {
            int key = random.nextInt(KEYS);
            chains.add(key, row);
            expected.get(key).addFirst(row);
            if (row > 1_000 && random.nextInt(3) > 0) {
                removeAny(random, expected);
            }
            if (row % 5_000 == 4_999) {
                restore(row + 1);
            }
        }
        for (int key = 0; key < KEYS; key++) {
            assertThat(rowsOf(key)).containsExactlyElementsOf(expected.get(key));
            assertThat(newest.get(key, 0)).as("the other side").isEqualTo(ChainHeads.NONE);
        }
    }

    private void removeAny(Random random, List<Deque<Integer>> expected) {
        int key = random.nextInt(KEYS);
        List<Integer> rows = List.copyOf(expected.get(key));
        if (!rows.isEmpty()) {
            Integer row = rows.get(random.nextInt(rows.size()));
            chains.remove(key, row);
            expected.get(key).remove(row);
        }
    }

    private void restore(int rowLimit) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        newest.snapshot(KEYS, new DataOutputStream(bytes));
        chains.snapshot(rowLimit, new DataOutputStream(bytes));
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()));
        newest = withKeys();
        chains = new RowChains(newest, 1);
        newest.restore(KEYS, in);
        chains.restore(rowLimit, in);
    }
}
