package io.millrace.serve.store;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A set of {@linkplain ValueType cells}, as sorted and disjoint ranges. NULL is the largest cell. Immutable. */
public final class Domain {
    private static final Object LEAST = new Object();
    private static final Cut START = new Cut(LEAST, true);
    private static final Cut BEFORE_NULL = new Cut(null, false);
    private static final Cut END = new Cut(null, true);

    /** The bounds of a segment stay in memory, so long texts are left out. */
    private static final int MAX_BOUND_BYTES = 64;

    private final ValueType type;
    private final List<Range> ranges;

    /** The place just before or after a cell. */
    record Cut(@Nullable Object cell, boolean isAfter) {}

    /** The cells between two cuts. */
    record Range(Cut low, Cut high, boolean isPoint) {
        /** Negative for a cell below it, and positive for one above. */
        int locate(@Nullable Object cell, ValueType type) {
            int order = compare(cell, low.cell, type);
            if (isPoint || order < 0 || (order == 0 && low.isAfter)) {
                return isPoint ? order : -1;
            }
            order = compare(cell, high.cell, type);
            return order > 0 || (order == 0 && !high.isAfter) ? 1 : 0;
        }
    }

    private Domain(ValueType type, List<Range> ranges) {
        this.type = type;
        this.ranges = ranges;
    }

    private static Domain between(ValueType type, Cut low, Cut high) {
        return new Domain(type, List.of(range(low, high, type)));
    }

    private static Range range(Cut low, Cut high, ValueType type) {
        return new Range(low, high, compare(low.cell, high.cell, type) == 0);
    }

    public static Domain none(ValueType type) {
        return new Domain(type, List.of());
    }

    public static Domain all(ValueType type) {
        return between(type, START, END);
    }

    public static Domain notNull(ValueType type) {
        return between(type, START, BEFORE_NULL);
    }

    public static Domain only(ValueType type, @Nullable Object cell) {
        return between(type, new Cut(cell, false), new Cut(cell, true));
    }

    /** Without NULL. */
    public static Domain above(ValueType type, Object cell, boolean isIncluded) {
        return between(type, new Cut(cell, !isIncluded), BEFORE_NULL);
    }

    public static Domain below(ValueType type, Object cell, boolean isIncluded) {
        return between(type, START, new Cut(cell, isIncluded));
    }

    /** A cell, and those that follow it in an order. */
    static Domain from(SortKey term, @Nullable Object cell) {
        ValueType type = term.attribute().type();
        if (cell == null) {
            return term.nullsFirst() ? all(type) : only(type, null);
        }
        Domain values = term.descending() ? below(type, cell, true) : above(type, cell, true);
        return term.nullsFirst() ? values : values.orNull();
    }

    /** Orders domains that are not empty by their least cells, or by their greatest. */
    static Comparator<Domain> byFirstCell(boolean descending) {
        return (left, right) -> descending
                ? compareCuts(
                        right.ranges.get(right.ranges.size() - 1).high,
                        left.ranges.get(left.ranges.size() - 1).high,
                        left.type)
                : compareCuts(left.ranges.get(0).low, right.ranges.get(0).low, left.type);
    }

    /** At least the cells of a segment. Its least and greatest are null if it has only NULL. */
    static Domain ofBounds(ValueType type, @Nullable Object least, @Nullable Object greatest, boolean hasNull) {
        Domain values = least == null
                ? none(type)
                : between(
                        type,
                        isLong(least) ? START : new Cut(least, false),
                        isLong(greatest) ? BEFORE_NULL : new Cut(greatest, true));
        return hasNull ? values.orNull() : values;
    }

    private static boolean isLong(@Nullable Object cell) {
        return cell instanceof byte[] bytes && bytes.length > MAX_BOUND_BYTES;
    }

    Domain orNull() {
        return union(type, List.of(this, only(type, null)));
    }

    public static Domain union(ValueType type, List<Domain> domains) {
        List<Range> all = new ArrayList<>();
        domains.forEach(domain -> all.addAll(domain.ranges));
        all.sort((left, right) -> compareCuts(left.low, right.low, type));
        List<Range> merged = new ArrayList<>();
        for (Range range : all) {
            Range last = merged.isEmpty() ? null : merged.get(merged.size() - 1);
            if (last == null || compareCuts(last.high, range.low, type) < 0) {
                merged.add(range);
            } else if (compareCuts(last.high, range.high, type) < 0) {
                merged.set(merged.size() - 1, range(last.low, range.high, type));
            }
        }
        return new Domain(type, merged);
    }

    public Domain intersect(Domain other) {
        List<Range> common = new ArrayList<>();
        for (int i = 0, j = 0; i < ranges.size() && j < other.ranges.size(); ) {
            Range left = ranges.get(i);
            Range right = other.ranges.get(j);
            Cut low = compareCuts(left.low, right.low, type) < 0 ? right.low : left.low;
            Cut high = compareCuts(left.high, right.high, type) < 0 ? ranges.get(i++).high : other.ranges.get(j++).high;
            if (compareCuts(low, high, type) < 0) {
                common.add(range(low, high, type));
            }
        }
        return new Domain(type, common);
    }

    /** For a domain with few ranges. */
    boolean overlaps(Range other) {
        for (int i = 0; i < ranges.size(); i++) {
            Range range = ranges.get(i);
            if (compareCuts(range.low, other.high, type) < 0 && compareCuts(other.low, range.high, type) < 0) {
                return true;
            }
        }
        return false;
    }

    public boolean contains(@Nullable Object cell) {
        int low = 0;
        int high = ranges.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            int side = ranges.get(middle).locate(cell, type);
            if (side == 0) {
                return true;
            } else if (side < 0) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return false;
    }

    List<Range> ranges() {
        return ranges;
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    /** Whether each range has one cell. */
    boolean isList() {
        for (Range range : ranges) {
            if (!range.isPoint) {
                return false;
            }
        }
        return true;
    }

    private static int compareCuts(Cut left, Cut right, ValueType type) {
        int order = compare(left.cell, right.cell, type);
        return order != 0 ? order : Boolean.compare(left.isAfter, right.isAfter);
    }

    private static int compare(@Nullable Object left, @Nullable Object right, ValueType type) {
        if (left == null || right == null) {
            return Boolean.compare(left == null, right == null);
        }
        return left == LEAST || right == LEAST
                ? Boolean.compare(right == LEAST, left == LEAST)
                : type.compare(left, right);
    }
}
