package io.millrace.connect.cdc;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.util.Set;
import java.util.TreeSet;

/**
 * The traces that PostgreSQL's catalog keeps of statements that change a column's values without changing its type, and without a change in
 * the log. It is stored with the {@link CopiedSchema}.
 *
 * @param file the table's {@code relfilenode}. A rewrite changes it, and so do {@code VACUUM FULL} and {@code TRUNCATE}
 * @param definition the transaction that last altered the column. A rewrite changes it, and so do {@code GRANT} and {@code SET DEFAULT}
 * @param labels digests of what gives stored values their text: each label of an enum, and the fields of each composite type
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record ColumnStorage(String file, String definition, Set<String> labels) {

    /** Whether the values that were read at the time of an earlier state are still the column's. */
    boolean keepsValuesOf(ColumnStorage earlier) {
        return (file.equals(earlier.file) || definition.equals(earlier.definition))
                && labels.containsAll(earlier.labels);
    }

    /** For the columns of one name in two tables. */
    ColumnStorage combine(ColumnStorage other) {
        Set<String> all = new TreeSet<>(labels);
        all.addAll(other.labels);
        return new ColumnStorage(
                CopiedSchema.digest(file + " " + other.file),
                CopiedSchema.digest(definition + " " + other.definition),
                all);
    }
}
