package io.millrace.sql.edit;

import static java.util.Objects.requireNonNull;

import io.millrace.serve.table.StoredRow;
import io.millrace.serve.table.TableMoment;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rows that one statement deletes and inserts. Keys and unique values have to be unique when the statement ends. */
public final class WriteSet {
    private final TableRules rules;
    private final Set<Key> deleted = new LinkedHashSet<>();
    private final Map<Key, String> inserted = new LinkedHashMap<>();
    private final Map<UniqueValue, Key> released = new LinkedHashMap<>();
    private final Map<UniqueValue, Key> claimed = new LinkedHashMap<>();
    /** The owners that {@code ON CONFLICT} has relied on. */
    private final Map<UniqueValue, Optional<Key>> assumed = new LinkedHashMap<>();

    private final Set<Key> examined = new LinkedHashSet<>();
    /** By the key that an updated row had, the one that it has. */
    private final Map<Key, Key> successors = new HashMap<>();

    private boolean isStale;
    private long characters;

    /** @param parts its values as a table looks them up */
    public record Key(String json, List<String> parts) {
        /** Whether a transaction has committed a change to its row between two moments. */
        public boolean hasChanged(TableMoment read, TableMoment present) {
            return read.sequence() != present.sequence() && version(read) != version(present);
        }

        private long version(TableMoment moment) {
            StoredRow row = moment.get(parts);
            return row == null ? -1 : row.offset();
        }
    }

    public WriteSet(TableRules rules) {
        this.rules = rules;
    }

    TableRules rules() {
        return rules;
    }

    /** Returns whether the key was not deleted already. */
    boolean delete(Key key, TableView table) {
        if (!deleted.add(key)) {
            return false;
        }
        count(key.json().length());
        if (!rules.constraints().uniques().isEmpty()) {
            rules.uniqueValues(requireNonNull(table.row(key))).forEach(value -> released.put(value, key));
        }
        return true;
    }

    /** @param row a {@linkplain TableRules#complete complete} one */
    public void insert(@Nullable Object[] row, RowExpression.Environment environment) {
        rules.check(row, environment, true);
        Key key = rules.encoding().keyOf(row);
        String text = rules.encoding().json(row).toString();
        count(key.json().length() + text.length());
        if (inserted.put(key, text) != null) {
            throw rules.duplicate(key.json());
        }
        for (UniqueValue value : rules.uniqueValues(row)) {
            if (claimed.put(value, key) != null) {
                throw value.duplicate();
            }
        }
    }

    /** Gives a {@linkplain #delete deleted} row its new version. */
    void replace(Key old, @Nullable Object[] row, RowExpression.Environment environment) {
        insert(row, environment);
        successors.put(old, rules.encoding().keyOf(row));
    }

    /** @param before null for an inserted row, as {@code after} is for a deleted one */
    @SuppressWarnings("ArrayRecordComponent")
    record RowChange(
            @Nullable Object @Nullable [] before, @Nullable Object @Nullable [] after) {}

    /** @param table without these changes */
    List<RowChange> rowChanges(TableView table) {
        Map<Key, String> added = new LinkedHashMap<>(inserted);
        List<RowChange> changes = new ArrayList<>();
        for (Key key : deleted) {
            Key successor = successors.get(key);
            changes.add(new RowChange(
                    table.row(key), successor == null ? null : decode(requireNonNull(added.remove(successor)))));
        }
        added.values().forEach(row -> changes.add(new RowChange(null, decode(row))));
        return changes;
    }

    private @Nullable Object[] decode(String row) {
        return rules.encoding().decode(row.getBytes(StandardCharsets.UTF_8));
    }

    boolean inserts(Key key) {
        return inserted.containsKey(key);
    }

    boolean claims(UniqueValue value) {
        return claimed.containsKey(value);
    }

    void assume(UniqueValue value, Optional<Key> owner) {
        assumed.put(value, owner);
    }

    /** Has a row locked even if it stays as it is. */
    void examine(Key key) {
        examined.add(key);
    }

    /** The statement has met a commit that its moment does not agree with. */
    void markStale() {
        isStale = true;
    }

    private void count(int added) {
        characters += added;
        PendingWrites.requireRoom(characters);
    }

    long characters() {
        return characters;
    }

    /** The new rows, as JSON. */
    public Collection<String> inserted() {
        return inserted.values();
    }

    /** The rows that it deletes, as JSON. */
    public List<String> deleted(TableView before) {
        return deleted.stream()
                .map(key -> new String(
                        requireNonNull(before.pending().row(before.moment(), key.parts())), StandardCharsets.UTF_8))
                .toList();
    }

    public int deletedCount() {
        return deleted.size();
    }

    private Set<Key> keys() {
        Set<Key> keys = new LinkedHashSet<>(examined);
        keys.addAll(deleted);
        keys.addAll(inserted.keySet());
        return keys;
    }

    /** The rows that it has to lock. */
    List<String> rowLocks() {
        return keys().stream().map(Key::json).toList();
    }

    /** The unique values that it depends on, which it locks after its rows. */
    List<String> valueLocks() {
        return Stream.concat(assumed.keySet().stream(), owners().keySet().stream())
                .map(UniqueValue::toString)
                .toList();
    }

    /** The unique values that get another row, or none. */
    Map<UniqueValue, Optional<Key>> owners() {
        Map<UniqueValue, Optional<Key>> owners = new LinkedHashMap<>();
        released.keySet().forEach(value -> owners.put(value, Optional.empty()));
        claimed.forEach((value, key) ->
                owners.compute(value, (same, none) -> key.equals(released.get(value)) ? null : Optional.of(key)));
        return owners;
    }

    /** Whether a transaction has committed a change to what it was computed from. It has to be locked. */
    public boolean isOutdated(TableView read, TableMoment present) {
        return isStale
                || (read.moment().sequence() != present.sequence()
                        && keys().stream().anyMatch(key -> key.hasChanged(read.moment(), present)))
                || assumed.entrySet().stream()
                        .anyMatch(each -> !read.owner(each.getKey()).equals(each.getValue()));
    }

    /** A record for each key that changes, by the parts of the key. Fails if a key or value is not unique. */
    Map<List<String>, ProjectEdits.Change> records(TableView table) {
        Map<List<String>, ProjectEdits.Change> records = new LinkedHashMap<>();
        deleted.forEach(key -> {
            if (!inserted.containsKey(key)) {
                records.put(key.parts(), new ProjectEdits.Change(key.json(), null));
            }
        });
        inserted.forEach((key, row) -> {
            if (!deleted.contains(key) && table.has(key)) {
                throw rules.duplicate(key.json());
            }
            records.put(key.parts(), new ProjectEdits.Change(key.json(), row));
        });
        for (UniqueValue value : claimed.keySet()) {
            if (!released.containsKey(value) && table.owner(value).isPresent()) {
                throw value.duplicate();
            }
        }
        return records;
    }
}
