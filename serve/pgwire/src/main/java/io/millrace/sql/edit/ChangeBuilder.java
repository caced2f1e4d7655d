package io.millrace.sql.edit;

import static java.util.Objects.requireNonNull;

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
    private final WriteSyntax syntax;
    private final TableView table;
    private final TableRules rules;
    private final RowExpression.Environment environment;
    private final WriteSet changes;
    private final List<WriteRows.Conflict> conflicts = new ArrayList<>();

    public ChangeBuilder(WritePlan plan, TableView table, RowExpression.Environment environment) {
        this.plan = plan;
        this.syntax = plan.syntax();
        this.table = table;
        this.rules = table.rules();
        this.environment = environment;
        this.changes = new WriteSet(rules);
    }

    public WriteSet build(WriteRows source) {
        try (Rows rows = source.rows()) {
            if (syntax.verb == WriteSyntax.Verb.INSERT) {
                insert(rows);
            } else {
                change(rows);
            }
        }
        // Once even without conflicts, so that a mistake in DO UPDATE does not wait for the first.
        for (int from = 0;
                syntax.onConflict == WriteSyntax.OnConflict.UPDATE && (from == 0 || from < conflicts.size());
                from += CONFLICTS_AT_ONCE) {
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
                if (syntax.verb == WriteSyntax.Verb.INSERT) {
                    throw affectedTwice(key);
                }
            } else if (syntax.verb != WriteSyntax.Verb.DELETE) {
                @Nullable Object[] row = requireNonNull(table.row(key));
                for (int i = 0; i < width; i++) {
                    if (!plan.assigned(i).isEmpty()) {
                        row[i] = WritePlan.isDefault(plan.assigned(i)) ? TableRules.DEFAULT : found[keyWidth + i];
                    }
                }
                rules.complete(row, environment);
                changes.replace(key, row, environment);
            }
        }
    }

    private void insert(Rows rows) {
        int index = 0;
        for (@Nullable Object[] given = rows.next(); given != null; given = rows.next(), index++) {
            @Nullable Object[] row = rules.defaults();
            for (int i = 0; i < given.length; i++) {
                row[i] = plan.isGiven(index, i) ? given[i] : row[i];
            }
            rules.complete(row, environment);
            if (syntax.onConflict == WriteSyntax.OnConflict.FAIL || !conflicts(row)) {
                changes.insert(row, environment);
            } else {
                rules.check(row, environment, true);
            }
        }
    }

    private boolean conflicts(@Nullable Object[] row) {
        Arbiters arbiters = plan.arbiters();
        boolean updates = syntax.onConflict == WriteSyntax.OnConflict.UPDATE;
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
