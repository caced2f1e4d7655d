package io.millrace.app.sqltest;

import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.dataflow.LookupRequest;
import io.millrace.dataflow.LookupTable;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SourceRequest;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** Stands in for the connector of a table that one pipeline scans or looks up. */
final class InputTable {
    private final TableSchema schema;
    private final List<Scan> scans = new ArrayList<>();
    private final BitSet readColumns = new BitSet();
    private Set<RowKind> kinds = Set.of(RowKind.values());
    private boolean isLookedUp;

    /** What lookups find in the current run. */
    private TableContents contents;

    InputTable(TableSchema schema) {
        this.schema = schema;
        this.contents = new TableContents(schema);
    }

    TableSchema schema() {
        return schema;
    }

    List<Scan> scans() {
        return scans;
    }

    boolean isLookedUp() {
        return isLookedUp;
    }

    boolean isInsertOnly() {
        return kinds.equals(Set.of(RowKind.INSERT));
    }

    /** Whether the plan uses the values of a column. */
    boolean isRead(int column) {
        return readColumns.get(column);
    }

    /** @param sourceKinds the kinds of rows that the real source gives */
    Scan addScan(SourceRequest request, Set<RowKind> sourceKinds) {
        kinds = sourceKinds;
        Scan scan = new Scan(request);
        scans.add(scan);
        return scan;
    }

    LookupTable addLookup(LookupRequest request) {
        isLookedUp = true;
        Lookup lookup = new Lookup(request);
        lookup.columns.forEach(readColumns::set);
        return lookup;
    }

    /** Begins a run. */
    void clear() {
        contents = new TableContents(schema);
    }

    /** Makes a change visible to lookups. */
    void store(GenericRowData change) {
        if (isLookedUp) {
            contents.apply(change);
        }
    }

    /** One scan of the table in the plan. The run gives its rows to the dataflow, so it has no readers. */
    final class Scan implements Source {
        private final SourceRequest request;
        /** For each produced column, the column of the table. */
        private final List<Integer> columns = new ArrayList<>();

        private boolean allowsTruncations;

        private Scan(SourceRequest request) {
            this.request = request;
            request.paths().forEach(path -> columns.add(schema.indexOf(path.get(0))));
            List<@Nullable String> keys = new ArrayList<>();
            schema.columns().forEach(column -> keys.add(column.metadataKey()));
            request.metadataKeys().forEach(key -> columns.add(keys.indexOf(key)));
            for (int i = 0; i < columns.size(); i++) {
                if (request.needed().get(i)) {
                    readColumns.set(columns.get(i));
                }
            }
        }

        SourceRequest request() {
            return request;
        }

        @Override
        public void allowTruncations() {
            allowsTruncations = true;
        }

        boolean allowsTruncations() {
            return allowsTruncations;
        }

        /** Appends a change in the form that the real source gives it. */
        void append(GenericRowData change, BatchBuilder into) {
            RowKind kind = change.getRowKind();
            boolean adds = Batch.isAddition(kind.toByteValue());
            if (!adds && isInsertOnly()) {
                return;
            } else if (!kinds.contains(kind)) {
                RowKind addition = isInsertOnly() ? RowKind.INSERT : RowKind.UPDATE_AFTER;
                kind = adds ? addition : RowKind.DELETE;
            }
            boolean isTombstone = !adds && !kinds.contains(RowKind.UPDATE_BEFORE);
            for (int i = 0; i < columns.size(); i++) {
                boolean isPhysical = i < request.physicalColumnCount();
                boolean isLeftOut = isTombstone && isPhysical && !schema.key().contains(columns.get(i));
                into.column(i).appendInternal(isLeftOut ? null : value(change, i));
            }
            into.endRow(kind.toByteValue());
        }

        boolean takesUpdateBefore() {
            return kinds.contains(RowKind.UPDATE_BEFORE);
        }

        private @Nullable Object value(GenericRowData row, int produced) {
            Object value = row.getField(columns.get(produced));
            LogicalType type = schema.type(columns.get(produced));
            List<String> path =
                    produced < request.physicalColumnCount() ? request.paths().get(produced) : List.of();
            for (int depth = 1; depth < path.size() && value != null; depth++) {
                int field = ((RowType) type).getFieldIndex(path.get(depth));
                type = type.getChildren().get(field);
                value = RowData.createFieldGetter(type.copy(true), field).getFieldOrNull((RowData) value);
            }
            return value;
        }

        @Override
        public List<SourceReader> createReaders(Map<String, Long> positions) {
            return List.of();
        }

        @Override
        public void close() {}
    }

    private final class Lookup implements LookupTable {
        private final List<Integer> columns;
        private final List<Integer> keyColumns;

        Lookup(LookupRequest request) {
            this.columns = request.producedType().getFieldNames().stream()
                    .map(schema::indexOf)
                    .toList();
            this.keyColumns = request.keyColumns().stream().map(columns::get).toList();
        }

        @Override
        public List<Collection<RowData>> find(List<RowData> keys) {
            Map<List<String>, Collection<RowData>> byKey = new HashMap<>();
            for (GenericRowData row : contents.rows()) {
                GenericRowData produced = new GenericRowData(columns.size());
                for (int i = 0; i < columns.size(); i++) {
                    produced.setField(i, row.getField(columns.get(i)));
                }
                byKey.computeIfAbsent(schema.texts(row, keyColumns, LiteralText.EXACT), key -> new ArrayList<>())
                        .add(produced);
            }
            return keys.stream()
                    .map(key -> byKey.getOrDefault(texts(key), List.of()))
                    .toList();
        }

        private List<String> texts(RowData key) {
            return IntStream.range(0, keyColumns.size())
                    .mapToObj(i -> {
                        LogicalType type = schema.type(keyColumns.get(i));
                        return LiteralText.EXACT.of(
                                RowData.createFieldGetter(type, i).getFieldOrNull(key), type);
                    })
                    .toList();
        }

        @Override
        public void close() {}
    }
}
