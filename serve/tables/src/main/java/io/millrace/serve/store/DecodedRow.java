package io.millrace.serve.store;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A row on its way into a table.
 *
 * @param cells see {@link ValueType}
 * @param json what readers get
 * @param isVerbatim whether the cells would give other JSON, so that it has to be stored too
 * @param key null in an append-only table
 * @param isKeyVerbatim whether the cells would give another key
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record DecodedRow(
        @Nullable Object[] cells,
        byte[] json,
        boolean isVerbatim,
        @Nullable RowKey key,
        boolean isKeyVerbatim) {

    public DecodedRow withKey(RowKey recordKey) {
        return new DecodedRow(cells, json, isVerbatim, recordKey, isKeyVerbatim || !Objects.equals(recordKey, key));
    }
}
