package io.millrace.operators.aggregate;

import io.millrace.spill.RecordWriter;
import io.millrace.state.RowCodec;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.data.GenericArrayData;
import org.jspecify.annotations.Nullable;

/**
 * {@code FOUND_VALUES}: the value of a subquery that must give one row, as an array; of more than one element, which then mean
 * nothing, if there are several rows.
 */
final class FoundValuesBag extends ValueBag {
    private static final GenericArrayData SEVERAL = new GenericArrayData(new Object[2]);

    private final boolean canRetract;
    private final RowCodec codec;

    /** By the bytes of each value, since equal arrays and rows can be objects that are not equal. */
    private final Map<ByteBuffer, Found> occurrences = new LinkedHashMap<>();

    private record Found(@Nullable Object value, long count) {}

    /** @param canRetract false if values are only added, so that two are as good as all */
    FoundValuesBag(RowCodec codec, boolean canRetract) {
        this.codec = codec;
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
        RecordWriter bytes = new RecordWriter();
        codec.writeValue(value, bytes);
        ByteBuffer key = ByteBuffer.wrap(Arrays.copyOf(bytes.buffer(), bytes.size()));
        Found before = occurrences.get(key);
        long count = (before == null ? 0 : before.count) + change;
        if (count == 0) {
            occurrences.remove(key);
        } else {
            occurrences.put(key, new Found(value, count));
        }
    }

    private boolean isSeveral() {
        return occurrences.size() > 1 || occurrences.values().stream().anyMatch(found -> found.count != 1);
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
        for (Found found : occurrences.values()) {
            values.add(found.value);
            counts.add(found.count);
        }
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
                        new Object[] {occurrences.values().iterator().next().value});
    }
}
