package io.millrace.bench.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class KeyRowsTest {
    private static final int KEYS = 1023;
    private static final int CHANGES = 200_000;

    @Test
    void skewedKeysFollowZipfsLaw() {
        // Ten octaves: the most frequent key is one, and the 31 most frequent are five.
        assertThat(shareOfMostFrequent(true, 1)).isCloseTo(0.1, within(0.01));
        assertThat(shareOfMostFrequent(true, 31)).isCloseTo(0.5, within(0.01));
        assertThat(shareOfMostFrequent(false, 31)).isLessThan(0.04);
    }

    @Test
    void contiguousRangesOfIndexesHaveEveryRowOnceAndAllStartWithTheFirstRows() {
        KeyRows rows = new KeyRows(4, 8, 3, false);

        assertThat(LongStream.range(0, 8).map(rows::rowAt)).containsExactly(0L, 3L, 1L, 4L, 2L, 5L, 6L, 7L);
    }

    private static double shareOfMostFrequent(boolean isSkewed, int keys) {
        KeyRows rows = new KeyRows(KEYS, KEYS + CHANGES, 1, isSkewed);
        int[] counts = new int[KEYS];
        LongStream.range(KEYS, KEYS + CHANGES).forEach(row -> counts[(int) rows.key(row)]++);
        return Arrays.stream(counts).sorted().skip(KEYS - keys).sum() / (double) CHANGES;
    }
}
