package io.millrace.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.LongColumn;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cursor's state as 81dc30826 writes it, and after a move. */
class StoredCursorTest {
    private static final RowType TYPE = RowType.of(new BigIntType(false), new BigIntType());

    /** Version 1, the log {@code log}, base 0, position 5, 2 rows, and the sum of the fingerprints of the events at 2 and 3. */
    private static final String SAMPLE =
            "01" + "00036c6f67" + "0000000000000000" + "0000000000000005" + "0000000000000002" + "0000000000001100";

    /** The same in version 2, which says that the log is a copy. */
    private static final String MOVED = "02" + SAMPLE.substring(2);

    @TempDir
    private Path directory;

    @Test
    void itFindsTheRowsAtItsPosition() throws IOException {
        TableCursor cursor = restored(SAMPLE);
        try (SharedTable table = table(0x1000)) {
            assertThat(cursor.belongsTo("another log")).isFalse();
            assertThat(cursor.tryAttach(table, "log")).isTrue();
            assertThat(cursor.verify()).isTrue();

            List<String> rows = new ArrayList<>();
            cursor.readRows(batch -> {
                for (int row = 0; row < batch.size(); row++) {
                    rows.add(((LongColumn) batch.column(0)).get(row) + "=" + ((LongColumn) batch.column(1)).get(row));
                }
            });
            assertThat(rows).containsExactly("3=30", "1=11");
            assertThat(snapshot(cursor)).isEqualTo(SAMPLE);
        }
    }

    @Test
    void itDoesNotTakeOtherRowsForThem() throws IOException {
        TableCursor cursor = restored(SAMPLE);
        try (SharedTable table = table(0x2000)) {
            assertThat(cursor.tryAttach(table, "log")).isTrue();
            assertThat(cursor.verify()).isFalse();
        }
    }

    @Test
    void inACopyOfItsLogItTakesTheNewChecksum() throws IOException {
        TableCursor moved = restored(SAMPLE);
        moved.move(position -> position);
        assertThat(snapshot(moved)).isEqualTo(MOVED);

        TableCursor cursor = restored(MOVED);
        try (SharedTable table = table(0x2000)) {
            assertThat(cursor.belongsTo("new")).isTrue();
            assertThat(cursor.tryAttach(table, "new")).isTrue();
            assertThat(cursor.verify()).isTrue();
            assertThat(snapshot(cursor))
                    .isEqualTo(SAMPLE.replace("6c6f67", "6e6577").replace("1100", "2100"));
        }
    }

    @Test
    void aLateStarterMovesByItsPositionAlone() throws IOException {
        TableCursor cursor = restored(SAMPLE.replace("67" + "0000000000000000", "67" + "0000000000000004"));
        cursor.move(position -> {
            assertThat(position)
                    .as("the only offset that is located in the copy")
                    .isEqualTo(5);
            return position;
        });
        try (SharedTable table = table(0x2000)) {
            assertThat(cursor.tryAttach(table, "new")).isTrue();
            assertThat(cursor.verify()).isTrue();
        }
    }

    @Test
    void inACopyItStillNeedsAsManyRows() throws IOException {
        TableCursor cursor = restored(SAMPLE);
        cursor.move(position -> Math.min(position, 1));
        try (SharedTable table = table(0x1000)) {
            assertThat(cursor.tryAttach(table, "new")).isTrue();
            assertThat(cursor.verify()).isFalse();
        }
    }

    @Test
    void aLaterVersionIsRefused() {
        assertThatThrownBy(() -> restored("03" + SAMPLE.substring(2))).hasMessageContaining("version 3");
    }

    private static String snapshot(TableCursor cursor) throws IOException {
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        cursor.snapshot(new DataOutputStream(written));
        return HexFormat.of().formatHex(written.toByteArray());
    }

    private static TableCursor restored(String hex) throws IOException {
        TableCursor cursor = new TableCursor(TYPE, BitSet.valueOf(new long[] {0b11}));
        cursor.restore(
                new DataInputStream(new ByteArrayInputStream(HexFormat.of().parseHex(hex))));
        return cursor;
    }

    /** Three insertions, an update and a deletion; and one more update, which is after the position. */
    private SharedTable table(long fingerprintOfUpdate) {
        SharedTable table = new SharedTable(TYPE, new int[] {0}, directory, () -> {});
        Column[] columns = {
            new LongColumn(new long[] {1, 2, 3, 1, 2, 3}, null, 6),
            new LongColumn(new long[] {10, 20, 30, 11, 0, 31}, null, 6)
        };
        byte upsert = Batch.UPDATE_AFTER;
        table.append(new TableChange(
                new Batch(columns, new byte[] {upsert, upsert, upsert, upsert, Batch.DELETE, upsert}, 6),
                new long[] {0, 1, 2, 3, 4, 5},
                new long[] {0x1, 0x10, 0x100, fingerprintOfUpdate, 0x10000, 0x100000},
                TableChange.Defect.NONE,
                null));
        table.advanceTo(6);
        return table;
    }
}
