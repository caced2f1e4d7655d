package io.millrace.sql.edit;

import static java.util.Objects.requireNonNull;

import io.millrace.planner.postgres.syntax.Write;
import io.millrace.sql.table.Rows;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Turns the {@link WriteRows} of one statement into changes: it fills in defaults, checks constraints, and resolves {@code ON CONFLICT}. */
public final class ChangeBuilder {
    private static final int CONFLICTS_AT_ONCE = 200;

    private final WritePlan plan;

    private final TableView table;
    private final TableRules rules;
    private final RowExpression.Environment environment;
    private final WriteSet changes;
    private final List<WriteRows.Conflict> conflicts = new ArrayList<>();

    public ChangeBuilder(WritePlan plan, TableView table, RowExpression.Environment environment) {
        this.plan = plan;

        this.table = table;
        this.rules = table.rules();
        this.environment = environment;
        this.changes = new WriteSet(rules);
    }

    public WriteSet build(WriteRows source) {
        try (Rows rows = source.rows()) {
            if (plan.verb() == Write.Verb.INSERT) {
                insert(rows);
            } else {
                change(rows);
            }
        }
        for (int from = 0; from < conflicts.size(); from += CONFLICTS_AT_ONCE) {
            try (Rows rows =
                    source.updates(conflicts.subList(from, Math.min(conflicts.size(), from + CONFLICTS_AT_ONCE)))) {
                change(rows);
            }
        }
        return changes;
    }

    private void change(Rows rows) {
        int keyWidth = rules.descriptor().primaryKey().size();
        int width = rules.descriptor().columns().size();
        for (@Nullable Object[] found = rows.next(); found != null; found = rows.next()) {
            WriteSet.Key key = rules.encoding().key(found, 0);
            if (!changes.delete(key, table)) {
                // A join may find a row several times; the first match counts.
                if (plan.verb() == Write.Verb.INSERT) {
                    throw affectedTwice(key);
                }
            } else if (plan.verb() != Write.Verb.DELETE) {
                @Nullable Object[] row = requireNonNull(table.row(key));
                for (int i = 0; i < width; i++) {
                    if (plan.assigns(i)) {
                        row[i] = found[keyWidth + i];
                    }
                }
                rules.complete(row, environment);
                changes.replace(key, row, environment);
            }
        }
    }

    private void insert(Rows rows) {
        Arbiters arbiters = plan.arbiters();
        for (@Nullable Object[] given = rows.next(); given != null; given = rows.next()) {
            @Nullable Object[] row = rules.defaults();
            System.arraycopy(given, 0, row, 0, given.length);
            rules.complete(row, environment);
            if (arbiters == null || !conflicts(row, arbiters)) {
                changes.insert(row, environment);
            } else {
                rules.check(row, environment, true);
            }
        }
    }

    private boolean conflicts(@Nullable Object[] row, Arbiters arbiters) {
        boolean updates = plan.updates() != null;
        WriteSet.Key key = rules.encoding().keyOf(row);
        List<UniqueValue> values = rules.uniqueValues(row);
        values.removeIf(value -> !arbiters.uniques().contains(value.constraint()));
        if ((arbiters.hasKey() && changes.inserts(key)) || values.stream().anyMatch(changes::claims)) {
            if (updates) {
                throw affectedTwice(key);
            }
            return true;
        } else if (arbiters.hasKey() && table.has(key)) {
            if (updates) {
                addConflict(key, requireNonNull(table.row(key)), row);
            }
            return true;
        }
        for (UniqueValue value : values) {
            Optional<WriteSet.Key> owner = table.owner(value);
            if (owner.isPresent()) {
                @Nullable Object[] existing = table.row(owner.get());
                if (existing == null || !rules.uniqueValues(existing).contains(value)) {
                    changes.assume(value, owner);
                    changes.markStale();
                } else if (updates) {
                    addConflict(owner.get(), existing, row);
                }
                return true;
            }
        }
        values.forEach(value -> changes.assume(value, Optional.empty()));
        return false;
    }

    private void addConflict(WriteSet.Key key, @Nullable Object[] existing, @Nullable Object[] proposed) {
        changes.examine(key);
        conflicts.add(new WriteRows.Conflict(existing, proposed));
    }

    private static SqlFailure affectedTwice(WriteSet.Key key) {
        return new SqlFailure(
                SqlState.CARDINALITY_VIOLATION,
                "ON CONFLICT DO UPDATE command cannot affect row a second time",
                "Two proposed rows meet at the key " + key.json() + ".");
    }
}
