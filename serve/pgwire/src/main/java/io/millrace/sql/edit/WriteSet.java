package io.millrace.sql.edit;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.serve.table.StoredRow;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The rows that one statement deletes and inserts. Keys have to be unique when the statement ends. */
public final class WriteSet {

    private final TableDescriptor table;
    private final RowEncoding encoding;
    private final Set<Key> deleted = new LinkedHashSet<>();
    private final Map<Key, String> inserted = new LinkedHashMap<>();
    private long characters;

    /** @param parts its values as a table looks them up */
    record Key(String json, List<String> parts) {
        static Key of(ObjectNode key) {
            return new Key(key.toString(), RowEncoding.texts(key));
        }
    }

    public WriteSet(TableDescriptor table) {
        this.table = table;
        this.encoding = new RowEncoding(table);
    }

    TableDescriptor table() {
        return table;
    }

    /** Whether the key was not deleted already. */
    boolean delete(Key key) {
        boolean isNew = deleted.add(key);
        count(isNew ? key.json().length() : 0);
        return isNew;
    }

    /** @param values of all columns */
    public void insert(@Nullable Object[] values) {
        insert(encoding.row(values, 0));
    }

    void insert(ObjectNode row) {
        Key key = Key.of(encoding.keyOf(row));
        String text = row.toString();
        count(key.json().length() + text.length());
        if (inserted.put(key, text) != null) {
            throw duplicate(key);
        }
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
    public List<String> deleted(TableMoment before, PendingWrites pending) {
        return deleted.stream().map(key -> pending.row(before, key)).toList();
    }

    int deletedCount() {
        return deleted.size();
    }

    Set<Key> keys() {
        Set<Key> keys = new LinkedHashSet<>(deleted);
        keys.addAll(inserted.keySet());
        return keys;
    }

    /** Whether a transaction has committed a change to one of its rows between two moments. */
    public boolean isOutdated(TableMoment read, TableMoment present) {
        return read.sequence() != present.sequence()
                && keys().stream().anyMatch(key -> version(read, key) != version(present, key));
    }

    private static long version(TableMoment moment, Key key) {
        StoredRow row = moment.get(key.parts());
        return row == null ? -1 : row.offset();
    }

    /** One record for each key that changes. Fails if a key is not unique. */
    List<ProjectEdits.Change> records(Predicate<Key> existed) {
        List<ProjectEdits.Change> records = new ArrayList<>();
        deleted.stream()
                .filter(key -> !inserted.containsKey(key))
                .forEach(key -> records.add(new ProjectEdits.Change(key.json(), null)));
        inserted.forEach((key, row) -> {
            if (!deleted.contains(key) && existed.test(key)) {
                throw duplicate(key);
            }
            records.add(new ProjectEdits.Change(key.json(), row));
        });
        return records;
    }

    private SqlFailure duplicate(Key key) {
        return new SqlFailure(
                SqlState.UNIQUE_VIOLATION,
                "duplicate key value violates unique constraint \"" + table.name() + "_pkey\"",
                "Key " + key.json() + " already exists.");
    }
}
