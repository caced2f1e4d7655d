package io.millrace.sql.edit;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The rows that one statement deletes and inserts. Keys have to be unique when the statement ends. */
public final class WriteSet {
    private static final long MAX_CHARACTERS = 64 << 20;

    private final TableMoment before;
    private final RowEncoding encoding;
    private final Set<String> deleted = new LinkedHashSet<>();
    private final Map<String, String> inserted = new LinkedHashMap<>();

    /** Inserted keys that the table had before, and so have to be deleted by the same statement. */
    private final List<String> reused = new ArrayList<>();

    private long characters;

    WriteSet(TableMoment before, RowEncoding encoding) {
        this.before = before;
        this.encoding = encoding;
    }

    boolean existed(ObjectNode key) {
        return before.get(RowEncoding.texts(key)) != null;
    }

    /** Whether the key was not deleted already. */
    boolean delete(ObjectNode key) {
        String text = key.toString();
        boolean isNew = deleted.add(text);
        count(isNew ? text.length() : 0);
        return isNew;
    }

    void insert(ObjectNode row) {
        ObjectNode key = encoding.keyOf(row);
        String keyText = key.toString();
        String rowText = row.toString();
        count(keyText.length() + rowText.length());
        if (inserted.put(keyText, rowText) != null) {
            throw duplicate(keyText);
        } else if (existed(key)) {
            reused.add(keyText);
        }
    }

    private void count(int added) {
        characters += added;
        if (characters > MAX_CHARACTERS) {
            throw new SqlFailure(
                    SqlState.LIMIT_EXCEEDED,
                    "one statement can write " + (MAX_CHARACTERS >> 20) + " MB",
                    "Divide it into several.");
        }
    }

    int inserted() {
        return inserted.size();
    }

    int deleted() {
        return deleted.size();
    }

    /** One record for each key that changes. Fails if a key is not unique. */
    public List<ProjectEdits.Change> records() {
        for (String key : reused) {
            if (!deleted.contains(key)) {
                throw duplicate(key);
            }
        }
        List<ProjectEdits.Change> records = new ArrayList<>();
        deleted.stream()
                .filter(key -> !inserted.containsKey(key))
                .forEach(key -> records.add(new ProjectEdits.Change(key, null)));
        inserted.forEach((key, row) -> records.add(new ProjectEdits.Change(key, row)));
        return records;
    }

    private SqlFailure duplicate(String key) {
        return new SqlFailure(
                SqlState.UNIQUE_VIOLATION,
                "duplicate key value violates unique constraint \""
                        + before.descriptor().name() + "_pkey\"",
                "Key " + key + " already exists.");
    }
}
