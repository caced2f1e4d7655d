package io.millrace.operators.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.state.LongPages;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KdTreeTest {
    private final Random random = new Random(81);

    private static LongPages[] coordinates(int dimensions, int slots) {
        LongPages[] coordinates = new LongPages[dimensions];
        Arrays.setAll(coordinates, dimension -> new LongPages(0));
        Arrays.stream(coordinates).forEach(each -> each.ensureCapacity(slots));
        return coordinates;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4})
    void findsWhatAScanFinds(int dimensions) {
        LongPages[] coordinates = coordinates(dimensions, 600);
        KdTree tree = new KdTree(coordinates, new int[0]);
        BitSet present = new BitSet();
        for (int step = 0; step < 12_000; step++) {
            int slot = random.nextInt(600);
            boolean isGrowing = step / 3_000 % 2 == 0;
            if (present.get(slot)) {
                tree.remove(slot);
                present.clear(slot);
            }
            if (isGrowing) {
                Arrays.stream(coordinates).forEach(each -> each.set(slot, random.nextInt(20)));
                tree.add(slot);
                present.set(slot);
            }
            long[] minima = random.longs(dimensions, 0, 21).toArray();
            List<Integer> found = new ArrayList<>();
            tree.find(from(minima), found::add);
            Collections.sort(found);

            assertThat(found)
                    .isEqualTo(present.stream()
                            .filter(each ->
                                    IntStream.range(0, dimensions).allMatch(i -> coordinates[i].get(each) >= minima[i]))
                            .boxed()
                            .toList());
        }
    }

    @Test
    void aSearchInAHundredTimesTheBoxesVisitsFewMoreNodes() {
        assertThat(visitsInGrid(200)).isLessThan(3 * visitsInGrid(20));
    }

    /** The boxes arrive in order, which is the worst for the balance. */
    private int visitsInGrid(int side) {
        LongPages[] coordinates = coordinates(4, side * side);
        KdTree tree = new KdTree(coordinates, new int[0]);
        for (int box = 0; box < side * side; box++) {
            long[] corner = {10L * (box / side), 10L * (box % side)};
            for (int axis = 0; axis < 2; axis++) {
                coordinates[2 * axis].set(box, ~corner[axis]);
                coordinates[2 * axis + 1].set(box, corner[axis] + 9);
            }
            tree.add(box);
        }
        int visits = 0;
        for (int search = 0; search < 200; search++) {
            int x = random.nextInt(10 * side);
            int y = random.nextInt(10 * side);
            List<Integer> found = new ArrayList<>();
            visits += tree.find(from(~x, x, ~y, y), found::add);
            assertThat(found).containsExactly(x / 10 * side + y / 10);
        }
        return visits;
    }

    private static Box from(long... minima) {
        return new Box(minima, LongStream.of(minima).map(any -> Long.MAX_VALUE).toArray());
    }
}
