package io.millrace.connect.cdc;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.millrace.connect.cdc.SourceTable.Column;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What the rows in a topic are a copy of. DDL changes rows without any change in the log. Where the catalog no longer agrees with this,
 * only a new copy makes the topic right. For a column, that waits until a pipeline reads it.
 *
 * @param tables the {@link SourceTable#id} by name
 * @param partitions their ids
 * @param columns those that all rows have correctly, each with a digest of its signatures in all tables
 * @param storage by column, as of the last inspection; null in what earlier releases stored
 * @param revision of the way in which values were read; 0 in what earlier releases stored
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record CopiedSchema(
        Map<String, String> tables,
        Set<String> partitions,
        Map<String, String> columns,
        @Nullable Map<String, ColumnStorage> storage,
        int revision) {
    /** From 1 on, values do not depend on the settings of the database's sessions. */
    static final int REVISION = 1;

    private static final int DIGEST_LENGTH = 8;

    /** @param reason why all rows have to be copied again; null if they need not be */
    record Update(CopiedSchema schema, @Nullable String reason) {}

    /** For a topic that is about to become a copy of these tables. */
    static CopiedSchema of(List<SourceTable> now) {
        return of(now, column -> true);
    }

    /** For a topic of a release that did not store this. */
    static CopiedSchema adopt(List<SourceTable> now) {
        return of(now, column -> column.isAsInEarlierReleases() && !column.mayHaveBeenMisread());
    }

    private static CopiedSchema of(List<SourceTable> now, Predicate<Column> isCopied) {
        return new CopiedSchema(
                ids(now), Set.copyOf(partitions(now).keySet()), digests(now, isCopied), storage(now), REVISION);
    }

    /** The same, after the tables have moved to another publication. */
    CopiedSchema withIdsOf(List<SourceTable> now) {
        return new CopiedSchema(ids(now), partitions, columns, storage, revision);
    }

    /** Takes note of what has changed in the catalog. */
    Update update(List<SourceTable> now, Catalog catalog) throws SQLException {
        Map<String, String> digests = digests(now, column -> true);
        Map<String, ColumnStorage> stored = storage(now);
        CopiedSchema valid = without(column -> !Objects.equals(columns.get(column), digests.get(column))
                || isRewritten(column, stored.get(column))
                || mayHaveBeenMisread(column, now));
        if (!ids(now).equals(tables)) {
            return new Update(
                    valid,
                    ids(now).keySet().equals(tables.keySet())
                            ? "its table in the database was replaced, or was not published for a time"
                            : "other tables match 'table-name' now");
        }
        Map<String, String> present = partitions(now);
        if (!present.keySet().containsAll(partitions)) {
            return new Update(valid, "a partition was detached, dropped, truncated or rewritten");
        }
        for (Map.Entry<String, String> partition : present.entrySet()) {
            if (!partitions.contains(partition.getKey()) && !catalog.isEmpty(partition.getValue())) {
                return new Update(valid, "the new partition " + partition.getValue() + " has rows");
            }
        }
        return new Update(
                new CopiedSchema(tables, Set.copyOf(present.keySet()), valid.columns, stored, REVISION), null);
    }

    /** Whether a column has been copied with another type than it has now. */
    boolean hasChanged(String column, List<SourceTable> now) {
        String copied = columns.get(column);
        return copied != null && !copied.equals(digests(now, any -> true).get(column));
    }

    private boolean mayHaveBeenMisread(String column, List<SourceTable> now) {
        return revision < REVISION
                && now.stream().flatMap(table -> table.column(column).stream()).anyMatch(Column::mayHaveBeenMisread);
    }

    private boolean isRewritten(String column, @Nullable ColumnStorage now) {
        ColumnStorage before = storage == null ? null : storage.get(column);
        return before != null && now != null && !now.keepsValuesOf(before);
    }

    /** Those of the columns that rows in the topic may lack, or have with outdated values. */
    List<String> lacking(Collection<String> wanted) {
        return wanted.stream().filter(column -> !columns.containsKey(column)).toList();
    }

    CopiedSchema without(Predicate<String> names) {
        if (columns.keySet().stream().noneMatch(names)) {
            return this;
        }
        Map<String, String> kept = new TreeMap<>(columns);
        kept.keySet().removeIf(names);
        kept.remove(KeylessRows.COLUMN); // it is a digest of all the others

        return new CopiedSchema(tables, partitions, kept, storage, revision);
    }

    private static Map<String, String> ids(List<SourceTable> now) {
        Map<String, String> ids = new HashMap<>();
        now.forEach(table -> ids.put(table.name(), table.id()));
        return ids;
    }

    private static Map<String, String> partitions(List<SourceTable> now) {
        Map<String, String> all = new TreeMap<>();
        now.forEach(table -> all.putAll(table.partitions()));
        return all;
    }

    private static Map<String, String> digests(List<SourceTable> now, Predicate<Column> isCopied) {
        Map<String, Set<String>> signatures = new HashMap<>();
        now.stream()
                .flatMap(table -> table.columns().stream())
                .filter(column -> column.unreadable() == null && isCopied.test(column))
                .forEach(column -> signatures
                        .computeIfAbsent(column.name(), name -> new TreeSet<>())
                        .add(column.signature()));
        if (signatures.containsKey(KeylessRows.COLUMN)) {
            signatures
                    .keySet()
                    .removeIf(name ->
                            now.stream().anyMatch(table -> table.column(name).isEmpty()));
        }
        Map<String, String> digests = new HashMap<>();
        signatures.forEach((name, all) -> digests.put(name, digest(String.join("\n", all))));
        return digests;
    }

    private static Map<String, ColumnStorage> storage(List<SourceTable> now) {
        Map<String, ColumnStorage> all = new TreeMap<>();
        for (SourceTable table : now) {
            for (Column column : table.columns()) {
                if (column.storage() != null) {
                    all.merge(column.name(), column.storage(), ColumnStorage::combine);
                }
            }
        }
        return all;
    }

    static String digest(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8))
                .toString()
                .substring(0, DIGEST_LENGTH);
    }
}
