package io.millrace.conformance.database;

import java.util.List;

/**
 * A query, or what stands behind FROM.
 *
 * @param sql in both dialects: {@link Dialects}
 * @param fields what it gives; for a FROM, the names have the aliases of their tables
 */
record Query(String sql, List<Field> fields) {
    Query {
        fields = List.copyOf(fields);
    }

    List<Field> of(String type) {
        return fields.stream().filter(field -> field.type().equals(type)).toList();
    }
}
