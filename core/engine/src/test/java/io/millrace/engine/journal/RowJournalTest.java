package io.millrace.engine.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.ExternalValues;
import io.millrace.engine.recovery.StateFiles;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.Row;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RowJournalTest {
    private static final RowType TYPE =
            type(DataTypes.FIELD("k", DataTypes.INT()), DataTypes.FIELD("v", DataTypes.STRING()));

    /** Small enough that logs are rolled, and rows are sorted through files. */
    private static final int BUFFER_BYTES = 2_000;

    private final JournalCodec codec = new JournalCodec(TYPE, List.of("k"));

    @TempDir
    private Path folder;

    private static RowType type(DataTypes.Field... fields) {
        return (RowType) DataTypes.ROW(fields).getLogicalType();
    }

    private RowJournal open(JournalCodec its) {
        return new RowJournal(StateFiles.of(folder), "t", its.layout(), BUFFER_BYTES);
    }

    /** A null value deletes its key. */
    private static Batch batch(Map<Integer, String> changes) {
        BatchBuilder rows = new BatchBuilder(TYPE);
        changes.forEach((key, value) -> rows.append(
                GenericRowData.of(key, value == null ? null : StringData.fromString(value)),
                value == null ? Batch.DELETE : Batch.UPDATE_AFTER));
        return rows.build();
    }

    private static List<String> text(Entries entries, JournalCodec its) throws IOException {
        List<String> rows = new ArrayList<>();
        try (entries) {
            for (JournalEntry entry = entries.next(); entry != null; entry = entries.next()) {
                Row row = ExternalValues.row(its.decode(List.of(entry)), 0, its.type());
                rows.add(entry.kind().code() + row.toString().substring(2));
            }
        }
        return rows;
    }

    @Test
    void itHasTheRowsOfEveryEpochThroughReplaysAndCompactions() throws IOException {
        Random random = new Random(1);
        List<Map<Integer, String>> epochs = new ArrayList<>();
        RowJournal journal = open(codec);
        journal.begin(0, () -> null);
        int settled = 0;
        for (int epoch = 1; epoch <= 120; epoch++) {
            Map<Integer, String> changes = new TreeMap<>();
            random.ints(12, -40, 40)
                    .forEach(key -> changes.put(key, random.nextInt(4) == 0 ? null : "v".repeat(random.nextInt(200))));
            epochs.add(changes);
            journal.append(epoch, List.of(batch(changes)), codec);
            if (random.nextInt(8) == 0) { // a crash, and a replay that a second crash may cut short
                journal.close();
                journal = open(codec);
                for (int again = settled + 1, last = epoch - random.nextInt(2); again <= last; again++) {
                    journal.append(again, List.of(batch(epochs.get(again - 1))), codec);
                }
                journal.close();
            } else if (journal.needsCompaction()) {
                settled = Math.max(settled, epoch - random.nextInt(5));
                journal.compact(settled, () -> false);
            }
            int asked = settled + random.nextInt(epoch - settled + 1);
            Map<Integer, String> expected = new HashMap<>();
            epochs.subList(0, asked).forEach(expected::putAll);
            expected.values().removeIf(Objects::isNull);
            assertThat(text(journal.read(asked, RowJournal.ALL), codec))
                    .containsExactlyInAnyOrderElementsOf(expected.entrySet().stream()
                            .map(row -> "R[" + row.getKey() + ", " + row.getValue() + "]")
                            .toList());
        }
        journal.close();
        assertThat(settled).isPositive();
        assertThat(journal.isComplete()).isTrue();
        assertThat(StateFiles.of(folder).names()).hasSizeLessThan(25).noneMatch(name -> name.endsWith(".new"));
    }

    @Test
    void theDifferenceHasChangedDeletedAndUncertainRows() throws IOException {
        Map<Integer, String> deletion = new HashMap<>();
        deletion.put(5, null);
        try (RowJournal old = open(codec);
                RowJournal wanted = new RowJournal(StateFiles.of(folder), "other", codec.layout())) {
            old.append(1, List.of(batch(Map.of(1, "same", 2, "old", 3, "gone", 5, "five"))), codec);
            old.append(2, List.of(batch(Map.of(4, "on its way")), batch(deletion)), codec);
            wanted.append(1, List.of(batch(Map.of(1, "same", 2, "new", 4, "on its way", 6, "added"))), codec);
            assertThat(old.isComplete()).isFalse();

            try (RowDifference difference =
                    new RowDifference(old.read(RowJournal.ALL, 1), wanted.read(RowJournal.ALL, RowJournal.ALL))) {
                Entries corrections = () -> {
                    RowDifference.Change change = difference.next();
                    return change == null ? null : change.correction();
                };
                assertThat(text(corrections, codec))
                        .containsExactly("R[2, new]", "D[3, gone]", "R[4, on its way]", "D[5, null]", "R[6, added]");
            }
        }
    }

    @Test
    void rowsOfOtherColumnsAreConvertedByName() throws IOException {
        JournalCodec wider = new JournalCodec(
                type(
                        DataTypes.FIELD("v", DataTypes.VARCHAR(9)),
                        DataTypes.FIELD("a", DataTypes.INT()),
                        DataTypes.FIELD("k", DataTypes.BIGINT())),
                List.of("k"));
        JournalCodec otherKey = new JournalCodec(TYPE, List.of("v"));
        try (RowJournal journal = open(codec)) {
            journal.begin(0, () -> null);
            journal.append(1, List.of(batch(Map.of(-7, "x"))), codec);
        }

        assertThat(text(open(wider).read(1, 1), wider)).containsExactly("U[x, null, -7]");
        assertThat(open(otherKey).isComplete()).isFalse();
        assertThat(text(open(otherKey).read(1, 1), otherKey)).isEmpty();
    }

    @Test
    void valuesOfEveryKindComeBack() throws IOException {
        RowType type = type(
                DataTypes.FIELD("k", DataTypes.BIGINT()),
                DataTypes.FIELD("d", DataTypes.DOUBLE()),
                DataTypes.FIELD("f", DataTypes.FLOAT()),
                DataTypes.FIELD("b", DataTypes.BOOLEAN()),
                DataTypes.FIELD("n", DataTypes.DECIMAL(30, 2)),
                DataTypes.FIELD("r", DataTypes.ROW(DataTypes.FIELD("i", DataTypes.INT()))));
        JournalCodec all = new JournalCodec(type, List.of("k"));
        BatchBuilder rows = new BatchBuilder(type);
        rows.append(GenericRowData.of(
                Long.MIN_VALUE,
                -0.0,
                Float.NaN,
                true,
                DecimalData.fromBigDecimal(new BigDecimal("1.23"), 30, 2),
                GenericRowData.of(3)));
        rows.append(GenericRowData.of(0L, null, 1.5f, false, null, null));
        try (RowJournal journal = open(all)) {
            journal.append(1, List.of(rows.build()), all);

            assertThat(text(journal.read(1, 1), all))
                    .containsExactly(
                            "R[0, null, 1.5, false, null, null]",
                            "R[-9223372036854775808, -0.0, NaN, true, 1.23, +I[3]]");
        }
    }

    @Test
    void anImageFollowsTheJournalFromAnyEpoch() throws IOException {
        Random random = new Random(1);
        Map<Integer, String> expected = new TreeMap<>();
        try (RowJournal journal = open(codec);
                RowImage image = new RowImage(StateFiles.of(folder), "t", BUFFER_BYTES)) {
            Entries.Group copy = group -> group.forEach(
                    entry -> image.put(entry.key(), entry.kind() == JournalEntry.Kind.DELETED ? null : entry.row()));
            for (int epoch = 1; epoch <= 600; epoch++) {
                Map<Integer, String> change = new HashMap<>();
                change.put(random.nextInt(100), random.nextInt(4) == 0 ? null : "v" + epoch);
                change.forEach((key, value) -> expected.compute(key, (same, old) -> value));
                journal.append(epoch, List.of(batch(change)), codec);
                if (epoch == 400) {
                    try (Entries rows = journal.read(300, RowJournal.ALL)) {
                        rows.forEachGroup(copy);
                    }
                    image.merge();
                }
            }
            journal.readAfter(300, copy);

            assertThat(text(image.read(), codec))
                    .containsExactlyInAnyOrderElementsOf(expected.entrySet().stream()
                            .map(row -> "R[" + row.getKey() + ", " + row.getValue() + "]")
                            .toList());
        }
        assertThat(StateFiles.of(folder).names()).noneMatch(name -> name.endsWith(".new"));
    }

    @Test
    void aLogMayBeTornButNotChanged() throws IOException {
        try (RowJournal journal = open(codec)) {
            for (int epoch = 1; epoch <= 3; epoch++) {
                journal.append(epoch, List.of(batch(Map.of(epoch, "v"))), codec);
            }
        }
        Path log = folder.resolve(RowJournal.prefix("t") + "log-1");
        byte[] bytes = Files.readAllBytes(log);

        Files.write(log, Arrays.copyOf(bytes, bytes.length - 1));
        assertThat(text(open(codec).read(3, 3), codec)).containsExactly("R[1, v]", "R[2, v]");

        for (int offset : new int[] {30, bytes.length - 40, bytes.length - 1}) {
            byte[] changed = bytes.clone();
            changed[offset] ^= 1;
            Files.write(log, changed);
            assertThatThrownBy(() -> text(open(codec).read(3, 3), codec)).hasMessageContaining("log-1 is damaged");
        }
    }

    @Test
    void filesOfTheFirstFormatOpenAndDamageIsNoticed() throws IOException {
        Path base = folder.resolve("rows-e358efa4-89f5-3062-b10d-d7316b65649e-base-3");
        byte[] bytes = Base64.getDecoder()
                .decode("TVJST1dTAAEAAAB8bls2nwAAAAAAAAAAeyJsYXlvdXQiOnsiZmllbGRzIjpbeyJuYW1lIjoiayIsInR5cGUiOiJJTl"
                        + "RFR0VSIn0seyJuYW1lIjoidiIsInR5cGUiOiJTVFJJTkcifV0sImtleSI6WyJrIl19LCJzb3J0ZWQiOnRydWUsImNv"
                        + "bXBsZXRlIjp0cnVlfQAAABE3z9WfAAAAAAAAAABSAAAAAgICAAAABgICBG9uZQAAAACMKLKKAAAAAAAAAAA=");
        Files.write(base, bytes);
        assertThat(open(codec).isComplete()).isTrue();
        assertThat(text(open(codec).read(3, 3), codec)).containsExactly("R[1, one]");

        Files.write(base, Arrays.copyOf(bytes, bytes.length - 1));
        assertThatThrownBy(() -> text(open(codec).read(3, 3), codec)).hasMessageContaining("is damaged");
    }

    @Test
    void lostEpochsAreDiscardedAndTheirNumbersUsedAgain() throws IOException {
        try (RowJournal journal = open(codec)) {
            for (int epoch = 1; epoch <= 6; epoch++) {
                journal.append(epoch, List.of(batch(Map.of(epoch, epoch == 1 ? "kept" : "lost".repeat(300)))), codec);
            }
        }
        try (RowJournal journal = open(codec)) {
            assertThat(journal.hasRowsAfter(1, 1)).isTrue();
            journal.discardAfter(1, 1);
            journal.append(2, List.of(batch(Map.of(9, "new"))), codec);

            assertThat(text(journal.read(RowJournal.ALL, RowJournal.ALL), codec))
                    .containsExactly("R[1, kept]", "R[9, new]");
        }
    }
}
