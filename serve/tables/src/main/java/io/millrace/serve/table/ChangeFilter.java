package io.millrace.serve.table;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterators;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Some rows and columns of a table, for one reader of its changes. A row that enters the selection is an insert, and one that leaves it a
 * delete. Changes do not say what a row was before, so unless the key alone decides, this remembers the keys of the selected rows. For one
 * thread.
 */
public final class ChangeFilter {

    /** How many keys it remembers. */
    public static final int MAX_KEYS = 250_000;

    private static final byte[] NO_COLUMNS = {'{', '}'};

    private final TableDescriptor table;
    private final ServedTable served;

    private final List<String> columns;
    private final RowFields keyFields;
    private final RowFields shownFields;
    private final boolean remembersKeys;
    private final Set<List<@Nullable String>> selected = new HashSet<>();

    private volatile RowCondition condition;
    private Predicate<byte[]> matcher;
    private TableChange.@Nullable Listener listener;

    /** Whether the listener gets all changes, because the router does not know the selected keys yet. */
    private boolean needsNarrowing;

    private @Nullable Switch pending;

    /** The policies give other rows from a moment on. Earlier changes have to pass both conditions. */
    private record Switch(TableMoment moment, RowCondition before) {}

    /** @param columns empty for all */
    public ChangeFilter(ServedTable served, RowCondition condition, List<String> columns) {
        this.served = served;
        this.table = served.descriptor();
        this.condition = condition;
        this.matcher = condition.matcher(served.types());
        this.columns = columns.stream().distinct().toList();
        this.keyFields = new RowFields(table.visibleKey());
        this.shownFields = new RowFields(this.columns);
        this.remembersKeys = !table.appendOnly() && !condition.isDecidedByKey(table);
    }

    /** Like {@link ServedTable#listen(TableChange.Listener, long)}, but the listener may be spared changes that mean nothing for the selection. */
    public ServedTable.Snapshot listen(TableChange.Listener listener, long known) {
        this.listener = listener;
        needsNarrowing = true;
        return served.listen(listener, known, condition);
    }

    /**
     * The selected rows of the moment at which the changes begin, with all columns. They have to be read to the end before the first change is
     * {@linkplain #apply applied}, or else {@link #skip} has to be called.
     *
     * @throws QueryException while they are read, if there are too many to remember
     */
    public Iterator<StoredRow> snapshot(TableMoment moment) {
        if (condition.isAll() && !remembersKeys) {
            return moment.rows().iterator();
        }
        TableMoment candidates = moment.where(condition);
        return StreamSupport.stream(
                        Spliterators.spliteratorUnknownSize(candidates.rows().iterator(), 0), false)
                .filter(this::select)
                .iterator();
    }

    private boolean select(StoredRow row) {
        boolean isSelected = matcher.test(row.json());
        if (isSelected && remembersKeys) {
            remember(keyOf(keyFields, row.opaqueKey(), row.json()));
        }
        return isSelected;
    }

    /** In place of {@link #snapshot}, for a reader that wants only the changes. */
    public void skip(TableMoment moment) {
        if (remembersKeys) {
            snapshot(moment).forEachRemaining(row -> {});
        }
    }

    /**
     * Follows what the policies depend on, such as a table of members. Call it after the snapshot: before each change is applied, and now and then.
     *
     * @param next gives the oldest change that has not been applied, if any
     * @return the rows that the reader loses and gains before that change. An append-only table has no deletions.
     */
    public Iterator<TableChange> followPolicies(Supplier<@Nullable TableChange> next) {
        PermittedRows before = condition.permitted();
        PermittedRows now = before == null ? null : before.refreshed();
        if (before != null && now != null && !now.equals(before)) {
            RowCondition earlier = condition;
            condition = new RowCondition(condition.alternatives(), now);
            if (!now.isSameAs(before)) {
                beginSwitch(earlier);
            }
        }
        Switch due = pending;
        TableChange waiting = due == null ? null : next.get();
        return due == null || (waiting != null && waiting.sequence() <= due.moment.sequence())
                ? Collections.emptyIterator()
                : finishSwitch(due);
    }

    /** Whether {@link #followPolicies} is due. For any thread. */
    public boolean isOutdated() {
        PermittedRows permitted = condition.permitted();
        return permitted != null && permitted.isOutdated();
    }

    private void beginSwitch(RowCondition earlier) {
        if (table.appendOnly() ? pending != null : !remembersKeys) {
            throw new QueryException("This client's rights to the table have changed.", "Start again with a snapshot.");
        }
        TableMoment moment = served.listen(Objects.requireNonNull(listener), Long.MAX_VALUE, condition)
                .moment();
        pending = new Switch(moment, pending == null ? earlier : pending.before);
        matcher = pending.before.matcher(served.types()).and(condition.matcher(served.types()));
        needsNarrowing = true;
    }

    private Iterator<TableChange> finishSwitch(Switch due) {
        pending = null;
        matcher = condition.matcher(served.types());
        Predicate<byte[]> had = due.before.matcher(served.types());
        long sequence = due.moment.sequence();
        Stream<TableChange> lost = table.appendOnly()
                ? Stream.empty()
                : due.moment.where(due.before).rows().stream()
                        .filter(row -> !matcher.test(row.json())
                                && selected.remove(keyOf(keyFields, row.opaqueKey(), row.json())))
                        .map(row -> deletion(insertion(sequence, row)));
        Stream<TableChange> gained = due.moment.where(condition).recent().rows().stream()
                .filter(row -> table.appendOnly()
                        ? !had.test(row.json())
                        : remember(keyOf(keyFields, row.opaqueKey(), row.json())))
                .map(row -> insertion(sequence, row));
        return Stream.concat(lost, gained).iterator();
    }

    private TableChange insertion(long sequence, StoredRow row) {
        return new TableChange(
                sequence,
                TableChange.Operation.INSERT,
                table.appendOnly() ? null : served.keyOf(row),
                row.json(),
                System.currentTimeMillis(),
                table.hasHiddenKey() ? row : null);
    }

    /** What a change means for the selection; null if nothing. Its row has all columns. */
    public @Nullable TableChange apply(TableChange change) {
        if (needsNarrowing && pending == null) {
            served.narrow(Objects.requireNonNull(listener), selected);
            needsNarrowing = false;
        }
        if (!remembersKeys) {
            byte[] known = change.row() != null ? change.row() : change.key();
            return known == null || matcher.test(known) ? change : null;
        }
        StoredRow affected = change.affected();
        List<@Nullable String> key = keyOf(keyFields, change);
        byte[] row = change.row();
        if (row != null && matcher.test(row)) {
            return remember(key) ? as(TableChange.Operation.INSERT, change, row, affected) : change;
        }
        return selected.remove(key) ? deletion(change) : null;
    }

    /** The same for a change from before the snapshot. Nobody knows whether its row was selected then, so it may be deleted needlessly. */
    public @Nullable TableChange applyEarlier(TableChange change) {
        byte[] row = change.row();
        if (!remembersKeys) {
            return apply(change);
        } else if (row != null && matcher.test(row)) {
            return change;
        }
        return change.operation() == TableChange.Operation.INSERT ? null : deletion(change);
    }

    /** A row that has left the selection does not show its new values. */
    private static TableChange deletion(TableChange change) {
        StoredRow affected = change.affected();
        return change.row() == null
                ? change
                : as(
                        TableChange.Operation.DELETE,
                        change,
                        null,
                        affected == null ? null : new StoredRow(NO_COLUMNS, 0, 0, 0, 0, affected.opaqueKey()));
    }

    private static TableChange as(
            TableChange.Operation operation, TableChange change, byte @Nullable [] row, @Nullable StoredRow affected) {
        return new TableChange(change.sequence(), operation, change.key(), row, change.timestampMillis(), affected);
    }

    /** The JSON of a row with the wanted columns only. */
    public byte[] project(byte[] row) {
        if (columns.isEmpty()) {
            return row;
        }
        try {
            return shownFields.project(row);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether the key is new. */
    private boolean remember(List<@Nullable String> key) {
        boolean isNew = selected.add(key);
        if (selected.size() > MAX_KEYS) {
            throw new QueryException(
                    String.format(
                            Locale.ROOT, "The filter selects more than %,d rows of '%s'.", MAX_KEYS, table.name()),
                    "Filter by columns of the primary key only, or follow a materialized view that has the filter.");
        }
        return isNew;
    }

    static List<@Nullable String> keyOf(RowFields keyFields, TableChange change) {
        StoredRow affected = change.affected();
        return keyOf(keyFields, affected == null ? null : affected.opaqueKey(), Objects.requireNonNull(change.key()));
    }

    private static List<@Nullable String> keyOf(RowFields keyFields, @Nullable String opaqueKey, byte[] json) {
        return opaqueKey != null ? Collections.singletonList(opaqueKey) : Arrays.asList(texts(keyFields, json));
    }

    private static @Nullable String[] texts(RowFields fields, byte[] json) {
        try {
            return fields.texts(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // the table has checked it
        }
    }
}
