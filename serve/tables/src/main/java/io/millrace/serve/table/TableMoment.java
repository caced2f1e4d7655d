package io.millrace.serve.table;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.serve.store.Index;
import io.millrace.serve.store.Restriction;
import io.millrace.serve.store.Row;
import io.millrace.serve.store.RowCursor;
import io.millrace.serve.store.RowKey;
import io.millrace.serve.store.RowSnapshot;
import io.millrace.serve.store.Search;
import io.millrace.serve.store.Selection;
import io.millrace.serve.store.UnreadableRowsException;
import java.nio.charset.StandardCharsets;
import java.util.AbstractCollection;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * A table as it was at one moment. It never changes, and shares its rows with the table. Reading rows that are on disk may throw an
 * {@link UnreadableRowsException}.
 */
public final class TableMoment {
    private final ServedTable table;

    private final RowSnapshot rows;
    private final Status status;
    /** Throws if the rows are not an answer that may be given. */
    private final Runnable check;

    record Status(long generation, long sequence, @Nullable Long epoch, TableState state, boolean isSettled) {}

    TableMoment(ServedTable table, RowSnapshot rows, Status status) {
        this(table, rows, status, () -> {});
    }

    private TableMoment(ServedTable table, RowSnapshot rows, Status status, Runnable check) {
        this.check = check;
        this.table = table;

        this.rows = rows;
        this.status = status;
    }

    /** The same with a further check for {@link #requireAnswer}. A statement may name a table without reading it, so choosing its point does not fail. */
    public TableMoment checkedBy(Runnable other) {
        return new TableMoment(table, rows, status, () -> {
            check.run();
            other.run();
        });
    }

    /**
     * Called before a client's read uses the rows.
     *
     * @throws io.millrace.data.MillraceException if they are not the answer to the table's query
     */
    public void requireAnswer() {
        check.run();
    }

    public TableDescriptor descriptor() {
        return table.descriptor();
    }

    public long size() {
        return rows.size();
    }

    /** All rows; those of an append-only table oldest first. The JSON of each is made when it is reached. */
    public Collection<StoredRow> rows() {
        return new AbstractCollection<>() {
            @Override
            public Iterator<StoredRow> iterator() {
                return StreamSupport.stream(rows.spliterator(), false)
                        .map(TableMoment.this::stored)
                        .iterator();
            }

            @Override
            public int size() {
                return (int) Math.min(rows.size(), Integer.MAX_VALUE);
            }
        };
    }

    /**
     * The JSON of rows with the hidden columns of their keys, whose values are strings.
     *
     * @param isWanted gets the parts of each key; none in an append-only table
     */
    public Stream<byte[]> storedRows(Predicate<List<@Nullable String>> isWanted) {
        List<String> names = descriptor().primaryKey();
        boolean hasHiddenKey = descriptor().hasHiddenKey();
        return StreamSupport.stream(rows.spliterator(), false)
                .filter(row -> isWanted.test(
                        names.isEmpty()
                                ? List.<@Nullable String>of()
                                : row.key().parts()))
                .map(row -> hasHiddenKey ? withHiddenKey(row.json(), row.key().parts()) : row.json());
    }

    private byte[] withHiddenKey(byte[] row, List<@Nullable String> parts) {
        List<String> names = descriptor().primaryKey();
        ObjectNode hidden = JsonNodeFactory.instance.objectNode();
        for (int i = 0; i < parts.size(); i++) {
            if (descriptor().column(names.get(i)) == null) {
                hidden.put(names.get(i), parts.get(i));
            }
        }
        String fields = hidden.toString();
        String visible =
                new String(row, StandardCharsets.UTF_8).strip().substring(1).strip();
        return (fields.substring(0, fields.length() - 1) + (visible.equals("}") ? "" : ",") + visible)
                .getBytes(StandardCharsets.UTF_8);
    }

    /** All rows of a keyed table, and the {@linkplain TableDescriptor#retainedRows newest} of an append-only one. */
    public TableMoment recent() {
        return descriptor().appendOnly() ? with(rows.newest(descriptor().retainedRows())) : this;
    }

    /** The rows in typed columns. */
    public RowSnapshot columns() {
        return rows;
    }

    /** Reports that a scan of {@link #columns} has read so many rows. */
    public void noteVisited(long count) {
        table.noteVisited(count);
    }

    /** The number of the table's newest change. */
    public long sequence() {
        return status.sequence();
    }

    /** See {@link ServedTable#epoch}. */
    public @Nullable Long epoch() {
        return status.epoch();
    }

    public TableState state() {
        return status.state();
    }

    /** See {@link ServedTable#awaitSettled}. */
    public boolean isSettled() {
        return status.isSettled();
    }

    /** The same rows, known to be whole epochs although the table may not have settled yet. */
    public TableMoment asSettled() {
        return new TableMoment(table, rows, new Status(status.generation(), sequence(), epoch(), state(), true), check);
    }

    /** What every answer from these rows has to say. */
    public List<String> warnings() {
        String problem = state().problem();
        return problem == null ? List.of() : List.of(problem);
    }

    /** The row with these key values, given as text in the order of the primary key. */
    public @Nullable StoredRow get(List<String> keyParts) {
        Row row = rows.find(RowKey.of(keyParts));
        return row == null ? null : stored(row);
    }

    /** Rows by filter and order, see {@link TableQuery}. */
    public QueryResult query(TableQuery query) {
        String after = query.after();
        // A look at the first rows is not worth sorting all keys.
        boolean isPreview = after == null
                && query.filters().stream()
                        .noneMatch(filter -> descriptor()
                                .primaryKey()
                                .contains(filter.column().name()))
                && query.orders().equals(TableQuery.defaultOrders(descriptor()));
        Search search = new Search(
                rows,
                isPreview ? table.indexes().secondary() : indexes(),
                query.selection(rows.layout(), table.types()));
        if (after != null) {
            search.startAfter(PageToken.read(after, descriptor(), status.generation(), query));
        }
        List<StoredRow> found = search.top(this::stored);
        noteVisited(search.visited());
        Search.Position next = search.next();
        return new QueryResult(
                found,
                search.matched(),
                size(),
                sequence(),
                next == null ? null : PageToken.write(next, descriptor(), status.generation(), query));
    }

    /** Passes on every row that the query's filters accept, in no particular order and without a limit. */
    public void forEachMatch(TableQuery query, Consumer<StoredRow> action) {
        RowCursor cursor = cursor(RowCondition.of(query.filters()));
        for (Row row = cursor.next(); row != null; row = cursor.next()) {
            action.accept(stored(row));
        }
        noteVisited(cursor.visited());
    }

    /** Those that a {@link RowCursor} over its {@link #columns} can use. */
    public List<Index> indexes() {
        return table.indexes().all();
    }

    /** A condition in terms of its {@link #columns}. */
    public Restriction restriction(RowCondition condition) {
        PermittedRows permitted = condition.permitted();
        if (permitted != null && !condition.isAll() && !permitted.table().equals(descriptor())) {
            throw new QueryException("Table '" + descriptor().name() + "' has just been replaced.", "Try again.");
        }
        return condition.restriction(rows.layout(), table.types());
    }

    private RowCursor cursor(RowCondition condition) {
        return new RowCursor(rows, indexes(), Selection.of(restriction(condition)));
    }

    /** Only the rows that pass a condition. */
    public TableMoment where(RowCondition condition) {
        if (condition.isAll()) {
            return this;
        }
        RowCursor cursor = cursor(condition);
        RowSnapshot fewer = cursor.toSnapshot();
        noteVisited(cursor.visited());
        return with(fewer);
    }

    private TableMoment with(RowSnapshot fewer) {
        return new TableMoment(table, fewer, status, check);
    }

    private StoredRow stored(Row row) {
        return StoredRow.of(row, descriptor());
    }
}
