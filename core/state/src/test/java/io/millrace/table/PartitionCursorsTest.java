package io.millrace.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.IntColumn;
import io.millrace.data.Limits;
import io.millrace.data.LongColumn;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartitionCursorsTest {
    private static final RowType TYPE =
            RowType.of(new LogicalType[] {new BigIntType(false), new IntType()}, new String[] {"id", "parent"});
    private static final BitSet ALL = BitSet.valueOf(new long[] {0b11});
    private static final IndexKey BY_PARENT = new IndexKey(List.of("parent"), null);
    private static final int PARTITIONS = 3;
    private static final int PARENTS = 4;

    /** Each parent has more than a batch of them. */
    private static final int ROWS = 5 * Limits.BATCH_ROWS;

    private final List<SharedTable> tables = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void close() {
        tables.forEach(SharedTable::close);
    }

    @Test
    void matchesComeInTheOrderOfTheProbesAndThenOfThePartitions() {
        PartitionCursors cursors = new PartitionCursors(TYPE, ALL);
        cursors.requireIndex(BY_PARENT);
        for (int partition : new int[] {2, 0, 1}) {
            fill(cursors.of("split-" + partition), idsOf(partition).toArray());
        }
        int[] parents = {3, PARENTS, 0, 3};
        List<String> found = new ArrayList<>();

        Probes probes = new Probes(new Column[] {new IntColumn(parents, null, parents.length)}, parents.length, null);
        cursors.find(BY_PARENT, probes, TableCursor.Moment.AFTER, ALL, new RejectedRows(), () -> {}, matches -> {
            for (int i = 0; i < matches.count(); i++) {
                found.add(
                        matches.probes()[i] + " " + ((LongColumn) matches.rows().column(0)).get(matches.matched()[i]));
            }
        });

        List<String> expected = IntStream.range(0, parents.length)
                .boxed()
                .flatMap(probe -> LongStream.range(0, PARTITIONS)
                        .flatMap(PartitionCursorsTest::idsOf)
                        .filter(id -> id % PARENTS == parents[probe])
                        .mapToObj(id -> probe + " " + id))
                .toList();
        assertThat(found).isEqualTo(expected);
        assertThat(cursors.rows(TableCursor.Moment.AFTER)).isEqualTo(ROWS);
    }

    private static LongStream idsOf(long partition) {
        return LongStream.range(0, ROWS).filter(id -> id % PARTITIONS == partition);
    }

    /** The ids are also the offsets. */
    private void fill(TableCursor cursor, long[] ids) {
        SharedTable table = new SharedTable(TYPE, new int[] {0}, folder, () -> {});
        tables.add(table);
        int[] parents = LongStream.of(ids).mapToInt(id -> (int) (id % PARENTS)).toArray();
        Batch rows =
                Batch.of(ids.length, new LongColumn(ids, null, ids.length), new IntColumn(parents, null, ids.length));
        table.append(new TableChange(rows, ids, ids, TableChange.Defect.NONE, null));
        table.advanceTo(ROWS);
        assertThat(cursor.tryAttach(table, "log")).isTrue();
        while (table.maintain()) {}
        cursor.advanceTo(ROWS);
    }
}
