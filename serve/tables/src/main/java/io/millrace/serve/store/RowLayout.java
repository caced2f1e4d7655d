package io.millrace.serve.store;

import java.util.List;
import java.util.StringJoiner;

/**
 * The vectors of a table's segments: its columns, then the {@linkplain Field fields} that every row has.
 *
 * @param names the visible columns, then the hidden ones
 * @param key the columns of the primary key; none in an append-only table
 */
public record RowLayout(List<String> names, List<ValueType> types, int visibleColumns, List<Integer> key) {
    private static final int FIELDS = Field.values().length;

    /** What is stored about a row besides its columns. */
    enum Field {
        TIMESTAMP,
        PARTITION,
        OFFSET,
        SEQUENCE,
        JSON_LENGTH,
        KEY_HASH,
        /** The row's JSON if its cells would give other bytes; otherwise empty. */
        VERBATIM,
        /** The row's key if its cells would give another; otherwise empty. */
        KEY
    }

    public boolean isAppendOnly() {
        return key.isEmpty();
    }

    @SuppressWarnings("EnumOrdinal") // the order of the fields is that of the blocks in segment files
    int vector(Field field) {
        return names.size() + field.ordinal();
    }

    public Attribute column(int column) {
        return Attribute.column(column, types.get(column));
    }

    int vectorCount() {
        return names.size() + FIELDS;
    }

    boolean hasBytes(int vector) {
        return vector < names.size()
                ? types.get(vector).hasBytes()
                : vector == vector(Field.VERBATIM) || vector == vector(Field.KEY);
    }

    /** Differs between any two layouts whose files do not fit each other. */
    String signature() {
        StringJoiner parts = new StringJoiner(" ");
        for (int i = 0; i < names.size(); i++) {
            ValueType type = types.get(i);
            parts.add(names.get(i).length() + ":" + names.get(i) + ":" + type.kind() + ":" + type.precision() + ":"
                    + type.scale());
        }
        parts.add("key" + key);

        return parts.toString();
    }

    /** Whether it can read files with a signature. Earlier releases appended indexes to the signature and to the vectors. */
    boolean reads(String stored) {
        return stored.equals(signature()) || stored.startsWith(signature() + " index[");
    }
}
