package io.millrace.operators.aggregate;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.binary.BinaryStringData;
import org.jspecify.annotations.Nullable;

/**
 * {@code FOUND_VALUES}: the value of a subquery that must give one row, as an array; of more than one element, which then mean
 * nothing, if there are several rows.
 */
final class FoundValuesBag extends ValueBag {
    private static final GenericArrayData SEVERAL = new GenericArrayData(new Object[2]);

    private final boolean canRetract;
    private final Map<@Nullable Object, Long> occurrences = new LinkedHashMap<>();
    /** Whether values are arrays of bytes, which are equal only as texts. */
    private boolean isBinary;

    /** @param canRetract false if values are only added, so that two are as good as all */
    FoundValuesBag(boolean canRetract) {
        this.canRetract = canRetract;
    }

    @Override
    void add(@Nullable Object value) {
        if (canRetract || !isSeveral()) {
            count(value, 1);
        }
    }

    @Override
    void retract(@Nullable Object value) {
        count(value, -1);
    }

    private void count(@Nullable Object value, long change) {
        isBinary |= value instanceof byte[];
        Object key = value instanceof byte[] bytes ? BinaryStringData.fromBytes(bytes) : value;
        long count = occurrences.getOrDefault(key, 0L) + change;
        if (count == 0) {
            occurrences.remove(key);
        } else {
            occurrences.put(key, count);
        }
    }

    private boolean isSeveral() {
        return occurrences.size() > 1 || occurrences.values().stream().anyMatch(count -> count != 1);
    }

    @Override
    void addAll(List<@Nullable Object> values, List<Long> counts) {
        for (int i = 0; i < values.size(); i++) {
            count(values.get(i), counts.get(i));
        }
    }

    @Override
    int size() {
        return occurrences.size();
    }

    @Override
    void listTo(List<@Nullable Object> values, List<Long> counts) {
        occurrences.forEach((value, count) -> {
            values.add(valueOf(value));
            counts.add(count);
        });
    }

    private @Nullable Object valueOf(@Nullable Object key) {
        return isBinary && key instanceof BinaryStringData text ? text.toBytes() : key;
    }

    @Override
    @Nullable
    Object result() {
        if (occurrences.isEmpty()) {
            return null;
        }
        return isSeveral()
                ? SEVERAL
                : new GenericArrayData(
                        new Object[] {valueOf(occurrences.keySet().iterator().next())});
    }
}
