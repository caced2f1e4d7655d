package io.millrace.sql.table;

import io.millrace.plan.postgres.TextType;
import io.millrace.serve.store.UnreadableRowsException;
import io.millrace.serve.table.RowCondition;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableState;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextValues;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A served table with the types that its columns have in SQL.  Names are found whatever their case. */
public final class SqlTable {
    private static final Duration LOAD_PATIENCE = Duration.ofSeconds(5);

    private final ServedTable served;
    private final TableRights rights;
    private final List<ResultColumn> columns;
    private final JsonFields fields;

    SqlTable(ServedTable served, TableRights rights) {
        this.rights = rights;
        this.served = served;
        this.columns = forClients(served.descriptor());
        this.fields = new JsonFields(columns(served.descriptor()));
    }

    public static List<ResultColumn> columns(TableDescriptor table) {
        return table.columns().stream()
                .map(column -> new ResultColumn(column.name(), SqlType.stored(column.resolved())))
                .toList();
    }

    /** With the types that clients get. */
    public static List<ResultColumn> forClients(TableDescriptor table) {
        return table.columns().stream()
                .map(column -> new ResultColumn(column.name(), SqlType.of(column.resolved())))
                .toList();
    }

    Optional<TextType> textType(int column) {
        return served.descriptor().columns().get(column).textType();
    }

    List<ResultColumn> columns() {
        return columns;
    }

    ServedTable served() {
        return served;
    }

    /** -1 if there is no such column, or several. */
    int indexOf(String name) {
        int[] found = IntStream.range(0, columns.size())
                .filter(i -> columns.get(i).name().equalsIgnoreCase(name))
                .toArray();
        return found.length == 1 ? found[0] : -1;
    }

    /** See {@link TableRights#rowsOf}. */
    RowCondition visibleRows() {
        return rights.rowsOf(served.descriptor());
    }

    /** Whether the session still reads under the same policies. Fails if it may no longer read the table. */
    boolean hasPoliciesOf(RowCondition visible) {
        return visible.policies()
                .equals(Objects.requireNonNullElseGet(
                        rights.now().policiesOf(served.descriptor()),
                        () -> visibleRows().policies()));
    }

    /** Waits for a table that is being loaded, and fails if it cannot be read. */
    void requireReadable() {

        boolean isSettled = served.awaitSettled(LOAD_PATIENCE);
        requireReadable(served.descriptor().name(), served.state(), isSettled);
    }

    public static void requireReadable(String name, TableState state, boolean isSettled) {
        if (!isSettled) {
            throw new SqlFailure(
                    SqlState.SQL_UNAVAILABLE,
                    "table \"" + name + "\" is still being read from its topic",
                    state.problem() != null ? state.problem() : "Try again in a moment.");
        }
    }

    public static SqlFailure unreadable(UnreadableRowsException cause) {
        return new SqlFailure(SqlState.SQL_UNAVAILABLE, cause.getMessage(), cause.hint());
    }

    public static SqlFailure notOfType(ResultColumn column) {
        return new SqlFailure(
                SqlState.BAD_TEXT,
                "a value of column \"" + column.name() + "\" is not of type "
                        + column.type().sqlName());
    }

    /** Waits a little for tables that are being loaded. */
    static void awaitLoaded(List<ServedTable> tables) {
        long deadline = System.nanoTime() + LOAD_PATIENCE.toNanos();
        tables.forEach(table -> table.awaitSettled(Duration.ofNanos(deadline - System.nanoTime())));
    }

    /** The values of some columns of a stored row. */
    @Nullable
    Object[] values(byte[] row, int[] wanted) {
        byte[][] texts = new byte[columns.size()][];
        fields.read(row, texts);
        Object[] values = new Object[wanted.length];
        for (int i = 0; i < wanted.length; i++) {
            ResultColumn column = columns.get(wanted[i]);
            try {
                values[i] = value(texts[wanted[i]], column.type());
            } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                throw notOfType(column);
            }
        }
        return values;
    }

    private static @Nullable Object value(byte @Nullable [] text, SqlType type) {
        if (text == null) {
            return null;
        } else if (type.isArray()) {
            return JsonFields.elements(text).stream()
                    .map(element -> value(element, type.element()))
                    .toList();
        }
        if (type.equals(BaseType.NUMERIC.single())) {
            return SqlType.shortest(new BigDecimal(new String(text, StandardCharsets.UTF_8)));
        }
        return type.base() == BaseType.BYTEA
                ? Base64.getDecoder().decode(text)
                : TextValues.read(new String(text, StandardCharsets.UTF_8), type, ZoneOffset.UTC);
    }
}
