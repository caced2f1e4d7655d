package io.millrace.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.spill.PageFile;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.LongStream;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RowSumTest {
    private static final int ROWS = 8 * RowSum.STEP_ROWS;

    @TempDir
    private Path folder;

    @Test
    void theSumsOfTheLogGiveTheSameAsEachRow() {
        Random random = new Random(0);
        RowType type = RowType.of(new BigIntType(false));
        try (PageFile file = new PageFile(folder)) {
            RowLog log = new RowLog(type, new int[] {0}, new Defects(), file);
            BatchBuilder rows = new BatchBuilder(type);
            for (int row = 0; row < ROWS; row++) {
                rows.column(0).appendInternal(random.nextLong(ROWS / 4));
                rows.endRow(random.nextInt(5) == 0 ? Batch.DELETE : Batch.UPDATE_AFTER);
            }
            log.append(new TableChange(
                    rows.build(),
                    LongStream.range(0, ROWS).toArray(),
                    random.longs(ROWS).toArray(),
                    TableChange.Defect.NONE,
                    null));

            for (int trial = 0; trial < 500; trial++) {
                int from = random.nextBoolean() ? 0 : random.nextInt(ROWS);
                int to = random.nextInt(from, ROWS + 1);
                int base = random.nextInt(ROWS + 1);
                assertThat(RowSum.EMPTY.after(log, from, to, base))
                        .as("from %d to %d with base %d", from, to, base)
                        .isEqualTo(RowSum.EMPTY.afterEach(log, from, to, base));
            }
        }
    }
}
