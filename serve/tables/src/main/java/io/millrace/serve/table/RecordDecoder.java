package io.millrace.serve.table;

import io.millrace.serve.store.DecodedRow;
import io.millrace.serve.store.RowCodec;
import io.millrace.serve.store.RowKey;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Checks and decodes the records of one table's topic. Thread-safe. */
final class RecordDecoder {
    private final TableDescriptor table;
    private final RowCodec codec;
    private final RowFields keyFields;
    private final RowCodec.Cleaner cleaner = this::clean;

    /**
     * What a record does to the table.
     *
     * @param key null in an append-only table
     * @param row null if the record deletes
     */
    record Write(
            TableRecord record,
            @Nullable RowKey key,
            @Nullable DecodedRow row) {}

    RecordDecoder(TableDescriptor table, RowCodec codec) {
        this.table = table;
        this.codec = codec;
        this.keyFields = new RowFields(table.primaryKey());
    }

    /** @throws IOException if the record is no row of this table */
    Write decode(TableRecord record) throws IOException {
        byte[] key = record.key();
        byte[] value = record.value();
        if (table.appendOnly()) {
            return new Write(record, null, value == null ? null : codec.decode(value, cleaner));
        }
        if (key == null) {
            throw new IOException("the record has no key");
        }
        DecodedRow row = value == null ? null : codec.decode(value, cleaner);
        if (row != null && codec.isKeyOf(row, key)) {
            return new Write(record, row.key(), row);
        }
        RowKey parsed = parseKey(key);
        return new Write(record, parsed, row == null ? null : row.withKey(parsed));
    }

    private RowKey parseKey(byte[] key) throws IOException {
        @Nullable String[] texts = keyFields.texts(key);
        for (int i = 0; i < texts.length; i++) {
            if (texts[i] == null && keyFields.slices(key)[i] == null) {
                throw new IOException("the record's key has no value for key column "
                        + table.primaryKey().get(i));
            }
        }
        RowFields.checkObject(key);
        return RowKey.of(Arrays.<@Nullable String>asList(texts));
    }

    private byte[] clean(byte[] json) throws IOException {
        return oneLine(table.hiddenColumns().isEmpty() ? json : RowFields.withoutHidden(json));
    }

    /** Streams are line protocols. A line break in JSON can only be white space between tokens, so it becomes a space. */
    static byte[] oneLine(byte[] json) {
        byte[] line = json;
        for (int i = 0; i < json.length; i++) {
            if (json[i] == '\n' || json[i] == '\r') {
                line = line == json ? json.clone() : line;
                line[i] = ' ';
            }
        }
        return line;
    }

    static byte[] opaqueKeyJson(String opaqueKey) {
        return new JsonBytes().ascii("{\"_key\":").quoted(opaqueKey).ascii("}").toByteArray();
    }

    /** The key of a row as {@link TableChange#key} has it. */
    byte[] keyOf(StoredRow row) {
        if (row.opaqueKey() != null) {
            return opaqueKeyJson(row.opaqueKey());
        }
        try {
            return keyFields.project(row.json());
        } catch (IOException e) {
            throw new IllegalStateException(
                    "A stored row is not a JSON object although it was checked when stored.", e);
        }
    }
}
