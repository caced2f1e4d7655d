package io.millrace.connect.cdc;

import io.millrace.plan.postgres.TextType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A table as the database's catalog describes it.
 *
 * @param name schema or database, a dot, and the table, without quotes
 * @param sqlName the same, for statements
 * @param id changes when the name comes to mean other rows; empty if only the log tells of that
 * @param partitions the names for statements, by an id that changes when a partition is replaced or truncated; empty if the log tells of
 *     that
 */
record SourceTable(
        String name,
        String sqlName,
        String id,
        Map<String, String> partitions,
        List<Column> columns,
        RowIdentity rowIdentity) {

    /**
     * How the log tells the table's rows apart.
     *
     * @param isDeclaredKey whether the database keeps the declared key unique after each single change
     * @param columns if it does not, those by which a change names the old row; empty for all
     */
    record RowIdentity(boolean isDeclaredKey, List<String> columns) {
        static final RowIdentity DECLARED_KEY = new RowIdentity(true, List.of());
    }
    /** How the values of a column appear in the feed's topic. */
    enum Kind {
        BOOLEAN,
        INTEGER,
        FRACTION,
        TEXT,
        BINARY,
        DATE,
        TIME,
        TIMESTAMP,
        INSTANT,
        ARRAY,
        /** See {@link PrintedValues}. */
        PRINTED,
        /** Any declaration is accepted, and a value that does not fit is a dead letter. */
        OTHER
    }

    /**
     * A column.
     *
     * @param type in the database's words
     * @param signature changes when rows that were read before no longer have the column's values
     * @param storage null if the log tells of the statements that rewrite its values
     * @param isAsInEarlierReleases whether releases that stored no signatures wrote its values in the same form
     * @param mayHaveBeenMisread whether releases before {@link CopiedSchema#REVISION} 1 could write wrong values for it
     * @param unreadable why a pipeline must not read it; null if it may
     * @param comparison the family of its values or elements if they look like text, and compare differently
     */
    record Column(
            String name,
            String type,
            Kind kind,
            String signature,
            @Nullable ColumnStorage storage,
            boolean isAsInEarlierReleases,
            boolean mayHaveBeenMisread,
            @Nullable Finding unreadable,
            TextType.@Nullable Family comparison) {
        Column(
                String name,
                String type,
                Kind kind,
                String signature,
                @Nullable ColumnStorage storage,
                boolean isAsInEarlierReleases,
                @Nullable Finding unreadable) {
            this(name, type, kind, signature, storage, isAsInEarlierReleases, false, unreadable, null);
        }
    }

    Optional<Column> column(String columnName) {
        return columns.stream()
                .filter(column -> column.name().equals(columnName))
                .findFirst();
    }
}
