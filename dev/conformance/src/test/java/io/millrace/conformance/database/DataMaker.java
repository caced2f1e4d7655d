package io.millrace.conformance.database;

import io.millrace.conformance.oracle.Choices;
import java.math.BigDecimal;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** Makes random streams: small domains, so that keys meet and values tie, with nulls. */
final class DataMaker {
    private static final LocalDateTime START = LocalDateTime.of(2024, 2, 28, 23, 59, 30);
    private static final List<Integer> SIZES = List.of(8, 20, 12, 3, 1, 0, 30);

    /** By type: its limits, and values that do not add up exactly. Zero is among the usual ones. */
    private static final Map<String, List<Object>> HOSTILE = Map.of(
            Field.INT, List.of(-1, Integer.MAX_VALUE, Integer.MIN_VALUE),
            Field.BIGINT, List.of(-1L, Long.MAX_VALUE, Long.MIN_VALUE),
            Field.DECIMAL,
                    List.of(new BigDecimal("0.00"), new BigDecimal("99999999.99"), new BigDecimal("-99999999.99")),
            Field.DOUBLE,
                    List.of(
                            0.1,
                            1e20,
                            0.1,
                            -1e20,
                            12.5,
                            -0.0,
                            Double.NaN,
                            Double.POSITIVE_INFINITY,
                            Double.NEGATIVE_INFINITY,
                            Double.MAX_VALUE,
                            Double.MIN_VALUE),
            Field.TIMESTAMP,
                    List.of(LocalDateTime.of(1, 1, 1, 0, 0), LocalDateTime.of(9999, 12, 31, 23, 59, 59, 999_000_000)));

    private final Choices choices;

    private final boolean isHostile;

    DataMaker(Choices choices) {
        this(choices, false);
    }

    /** @param isHostile whether some values are {@link #HOSTILE} */
    DataMaker(Choices choices, boolean isHostile) {
        this.choices = choices;
        this.isHostile = isHostile;
    }

    TableData data(InputTable table) {
        return data(table, choices.pick(SIZES));
    }

    TableData data(InputTable table, int size) {
        return new TableData(
                table,
                switch (table.stream()) {
                    case APPEND -> events(table, size);
                    case UPSERT -> upserts(table, size);
                    case CHANGELOG -> changelog(table, size);
                });
    }

    /** The same stream, in which some changes of a table with a key are sent twice, as after a second snapshot of a database. */
    TableData withRepeats(TableData data) {
        List<Change> changes = new ArrayList<>();
        for (Change change : data.changes()) {
            changes.add(change);
            if (data.table().keySize() > 0 && change.kind() != RowKind.UPDATE_BEFORE && choices.chance(20)) {
                changes.add(change);
            }
        }
        return new TableData(data.table(), changes);
    }

    private List<Change> events(InputTable table, int size) {
        List<Change> changes = new ArrayList<>();
        int seconds = 0;
        for (int i = 0; i < size; i++) {
            seconds += choices.pick(List.of(1, 0, 2, 5, 11));
            int back = table.delaySeconds() > 1 ? choices.below(table.delaySeconds()) : 0;
            changes.add(new Change(i, RowKind.INSERT, row(table, seconds - back)));
        }
        return changes;
    }

    /** Rows come without the row before them; keys are deleted that were never seen, or twice. */
    private List<Change> upserts(InputTable table, int size) {
        List<Change> changes = new ArrayList<>();
        int seconds = 0;
        boolean deletes = !table.hasWatermark();
        for (int i = 0; i < size; i++) {
            seconds += choices.pick(List.of(1, 2, 5, 11));
            List<@Nullable Object> row = row(table, seconds);
            List<@Nullable Object> key = row.subList(0, table.keySize());
            int entity = key.hashCode();
            if (deletes && choices.chance(35)) {
                List<@Nullable Object> bare = new ArrayList<>(key);
                bare.addAll(Collections.nCopies(row.size() - key.size(), null));
                changes.add(new Change(entity, RowKind.DELETE, bare));
            } else {
                changes.add(new Change(entity, RowKind.UPDATE_AFTER, row));
            }
        }
        return changes;
    }

    /** Updates come with the row before; a row can move to another key. */
    private List<Change> changelog(InputTable table, int size) {
        List<Change> changes = new ArrayList<>();
        List<Change> alive = new ArrayList<>();
        for (int entity = 0; changes.size() < size; entity++) {
            List<@Nullable Object> row = row(table, changes.size());
            boolean isTaken = table.keySize() > 0
                    && alive.stream()
                            .anyMatch(other -> key(table, other.values()).equals(key(table, row)));
            if (isTaken || (!alive.isEmpty() && choices.chance(50))) {
                Change old = alive.remove(choices.below(alive.size()));
                boolean isKeyFree = table.keySize() == 0
                        || alive.stream()
                                .noneMatch(other -> key(table, other.values()).equals(key(table, row)));
                if (!isKeyFree || choices.chance(35)) {
                    changes.add(new Change(old.entity(), RowKind.DELETE, old.values()));
                    continue;
                }
                boolean isMove = !key(table, old.values()).equals(key(table, row));
                changes.add(new Change(old.entity(), isMove ? RowKind.DELETE : RowKind.UPDATE_BEFORE, old.values()));
                Change now = new Change(old.entity(), isMove ? RowKind.INSERT : RowKind.UPDATE_AFTER, row);
                changes.add(now);
                alive.add(now);
            } else {
                Change added = new Change(entity, RowKind.INSERT, row);
                changes.add(added);
                alive.add(added);
            }
        }
        return changes;
    }

    private static List<@Nullable Object> key(InputTable table, List<@Nullable Object> row) {
        return row.subList(0, table.keySize());
    }

    private List<@Nullable Object> row(InputTable table, int seconds) {
        List<@Nullable Object> values = new ArrayList<>();
        for (Field field : table.fields()) {
            boolean isNull = field.isNullable() && choices.chance(20);
            values.add(isNull ? null : value(field, seconds));
        }
        return values;
    }

    private Object value(Field field, int seconds) {
        if (field.name().equals("ts")) {
            return START.plusSeconds(seconds);
        }
        if (isHostile
                && HOSTILE.containsKey(field.type())
                && choices.chance(field.type().equals(Field.DOUBLE) ? 60 : 12)) {
            return choices.pick(Objects.requireNonNull(HOSTILE.get(field.type())));
        }
        int small = choices.below(5);
        return switch (field.type()) {
            case Field.INT -> small;
            case Field.BIGINT -> (long) small * 10;
            case Field.DOUBLE -> (small - 2) * 0.25;
            case Field.DECIMAL -> new BigDecimal(small + "." + small + "5");
            case Field.BOOLEAN -> small % 2 == 0;
            case Field.TIMESTAMP -> START.plusHours(small * 12L);
            default -> List.of("a", "b", "", "B", "\u00e4").get(small);
        };
    }
}
