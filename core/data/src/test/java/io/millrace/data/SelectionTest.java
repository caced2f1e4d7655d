package io.millrace.data;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SelectionTest {
    private static final int ROWS = 5000;

    private final Random random = new Random(7);

    /** Ascending rows, each after a gap or, mostly, without one. */
    private int[] rows(int runLength) {
        return IntStream.range(0, ROWS)
                .filter(row -> row / runLength % 2 == 0 && random.nextInt(10 * runLength) > 0)
                .toArray();
    }

    private boolean[] nulls(int oneIn) {
        boolean[] nulls = new boolean[ROWS];
        for (int row = 0; row < ROWS; row++) {
            nulls[row] = random.nextInt(oneIn) == 0;
        }
        return nulls;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7, 8, 50, 3000})
    void givesWhatGatherGives(int runLength) {
        int[] rows = rows(runLength);
        Selection selection = new Selection(rows, rows.length);
        byte[] bytes = "some text to cut from".getBytes(StandardCharsets.US_ASCII);
        int[] starts = random.ints(ROWS, 0, 10).toArray();
        int[] ends = random.ints(ROWS, 10, 20).toArray();
        boolean[] nulls = nulls(20);

        for (Column column : new Column[] {
            new LongColumn(random.longs(ROWS).toArray(), nulls, ROWS),
            new IntColumn(random.ints(ROWS).toArray(), null, ROWS),
            new DoubleColumn(random.doubles(ROWS).toArray(), nulls(3), ROWS),
            BytesColumn.slices(bytes, starts, ends, nulls, ROWS),
            new IntColumn(random.ints(ROWS).toArray(), nulls(5), ROWS)
        }) {
            assertThat(column.select(selection)).usingRecursiveComparison().isEqualTo(column.gather(rows, rows.length));
        }
    }

    @Test
    void hasNoFlagsWhereNoSelectedRowIsNull() {
        boolean[] nulls = new boolean[100];
        nulls[99] = true;
        LongColumn column = new LongColumn(new long[100], nulls, 100);

        assertThat(column.select(new Selection(IntStream.range(0, 100).toArray(), 99))
                        .nulls())
                .isNull();
        assertThat(column.select(new Selection(new int[0], 0)).size()).isZero();
        assertThat(column.select(new Selection(new int[] {3, 99}, 2)).nulls()).containsExactly(false, true);
    }
}
