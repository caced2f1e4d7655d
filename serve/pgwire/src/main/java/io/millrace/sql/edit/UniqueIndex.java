package io.millrace.sql.edit;

import io.millrace.serve.table.TableMoment;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Which committed row has each unique value of a table. A transaction locks a value before it takes or releases it, and updates the index
 * between its commit and the end of its locks. So the entry of a value is exact for the holder of that lock. Thread-safe.
 */
final class UniqueIndex {
    private final TableRules rules;
    private final Map<UniqueValue, WriteSet.Key> owners = new ConcurrentHashMap<>();
    private volatile boolean isLoaded;

    UniqueIndex(TableRules rules) {
        this.rules = rules;
    }

    /** Every write calls this first, so no commit under these rules precedes the rows that are loaded. */
    void load(Supplier<TableMoment> present) {
        if (isLoaded || rules.constraints().uniques().isEmpty()) {
            return;
        }
        synchronized (this) {
            if (!isLoaded) {
                TableMoment table = present.get();
                PendingWrites.requireSame(rules.descriptor(), table.descriptor());
                table.storedRows(key -> true).map(rules.encoding()::decode).forEach(row -> {
                    WriteSet.Key key = rules.encoding().keyOf(row);
                    rules.uniqueValues(row).forEach(value -> owners.put(value, key));
                });
                isLoaded = true;
            }
        }
    }

    Optional<WriteSet.Key> owner(UniqueValue value) {
        return Optional.ofNullable(owners.get(value));
    }

    void apply(Map<UniqueValue, Optional<WriteSet.Key>> changes) {
        changes.forEach((value, owner) -> owners.compute(value, (same, before) -> owner.orElse(null)));
    }
}
