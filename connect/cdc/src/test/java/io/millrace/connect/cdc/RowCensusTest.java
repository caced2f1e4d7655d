package io.millrace.connect.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.feed.FeedEvent;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RowCensusTest {
    private static final int ROWS = 4;

    @Test
    void countsAreExactWhereverTheScansFallBetweenTheChanges() throws Exception {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            long[] table = random.longs(ROWS, 0, 3).toArray();
            try (RowCensus census = new RowCensus("t")) {
                do {
                    if (random.nextInt(4) == 0) {
                        scan(census, Arrays.copyOf(table, random.nextInt(ROWS))); // interrupted
                    }
                    change(census, table, random);
                    scan(census, table);
                    change(census, table, random);
                } while (!census.endRound());
                long[] counted = new long[ROWS];
                census.forEach((row, copies) -> counted[row.key()[0]] = copies);
                assertThat(counted).as("seed %d", seed).isEqualTo(table);
            }
        }
    }

    private static void scan(RowCensus census, long[] table) {
        census.beginScan();
        for (int row = 0; row < table.length; row++) {
            for (long copy = 0; copy < table[row]; copy++) {
                census.see(event(row));
            }
        }
    }

    private static void change(RowCensus census, long[] table, Random random) {
        for (int i = random.nextInt(5); i > 0; i--) {
            int row = random.nextInt(ROWS);
            long copies = Math.max(-table[row], random.nextInt(5) - 2);
            table[row] += copies;
            census.change(event(row), copies);
        }
    }

    private static FeedEvent event(int row) {
        return new FeedEvent(new byte[] {(byte) row}, new byte[0], 0, Map.of());
    }
}
