package io.millrace.serve.table;

import io.millrace.serve.store.ValueType;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the {@linkplain ValueType cells} of some columns from the JSON of rows. Thread-safe. */
final class JsonCells {
    private final RowFields fields;
    private final List<ValueType> types;

    JsonCells(List<TableColumn> columns) {
        fields = new RowFields(columns.stream().map(TableColumn::name).toList());
        types = columns.stream().map(TableColumn::storage).toList();
    }

    /** A value that is absent or invalid counts as NULL. */
    @Nullable
    Object[] of(byte[] row) throws IOException {
        @Nullable String[] texts = fields.texts(row);
        @Nullable Object[] cells = new Object[texts.length];
        for (int i = 0; i < cells.length; i++) {
            String text = texts[i];
            cells[i] = text == null ? null : types.get(i).parse(text);
        }
        return cells;
    }
}
