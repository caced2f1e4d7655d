package io.millrace.app.sql;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/**
 * The rows that are left when all changes are applied, in the order in which they first came: a row that is updated stays in
 * its place. A row may be there several times.
 *
 * @param <R> a row, equal to the one that takes it back
 */
final class ChangedRows<R> {
    private static final int NONE = -1;

    /** A row by its place; null where one was taken back. */
    private final List<@Nullable R> places = new ArrayList<>();

    private final Map<R, Integer> lastPlace = new HashMap<>();

    /** The place of an equal row before the one at a place, or {@link #NONE}. */
    private int[] equalBefore = new int[16];

    /** The place of the row that is about to be updated, or {@link #NONE}. */
    private int updated = NONE;

    void change(RowKind kind, R row) {
        switch (kind) {
            case INSERT -> add(places.size(), row);
            case UPDATE_AFTER -> {
                add(updated == NONE ? places.size() : updated, row);
                updated = NONE;
            }
            case UPDATE_BEFORE -> updated = remove(row);
            case DELETE -> remove(row);
        }
    }

    private void add(int place, R row) {
        if (place == places.size()) {
            places.add(row);
            if (place == equalBefore.length) {
                equalBefore = Arrays.copyOf(equalBefore, 2 * place);
            }
        } else {
            places.set(place, row);
        }
        Integer before = lastPlace.put(row, place);
        equalBefore[place] = before == null ? NONE : before;
    }

    /** The place that has become free; {@link #NONE} if there is no such row. */
    private int remove(R row) {
        Integer place = lastPlace.get(row);
        if (place == null) {
            return NONE;
        }
        if (equalBefore[place] == NONE) {
            lastPlace.remove(row);
        } else {
            lastPlace.put(row, equalBefore[place]);
        }
        places.set(place, null);
        return place;
    }

    List<R> left() {
        List<R> left = new ArrayList<>();
        for (R row : places) {
            if (Objects.nonNull(row)) {
                left.add(row);
            }
        }
        return left;
    }
}
