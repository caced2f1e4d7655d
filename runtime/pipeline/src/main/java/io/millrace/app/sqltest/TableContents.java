package io.millrace.app.sqltest;

import io.millrace.data.Batch;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.flink.table.data.GenericRowData;

/** The rows that a stream of changes leaves: the last one of each key or, without a key, a multiset. */
final class TableContents {
    private final TableSchema schema;
    private final List<Integer> identity;
    private final Map<List<String>, List<GenericRowData>> rows = new LinkedHashMap<>();

    TableContents(TableSchema schema) {
        this.schema = schema;
        this.identity = schema.key().isEmpty()
                ? IntStream.range(0, schema.columns().size()).boxed().toList()
                : schema.key();
    }

    void apply(GenericRowData change) {
        List<String> key = schema.texts(change, identity, LiteralText.EXACT);
        List<GenericRowData> equal = rows.computeIfAbsent(key, added -> new ArrayList<>());
        boolean adds = Batch.isAddition(change.getRowKind().toByteValue());
        if (!equal.isEmpty() && (!adds || !schema.key().isEmpty())) {
            equal.remove(equal.size() - 1);
        }
        if (adds) {
            equal.add(change);
        } else if (equal.isEmpty()) {
            rows.remove(key);
        }
    }

    List<GenericRowData> rows() {
        return rows.values().stream().flatMap(List::stream).toList();
    }
}
