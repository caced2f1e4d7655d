package io.millrace.sql.edit;

import static java.util.Objects.requireNonNull;

import io.millrace.planner.postgres.syntax.Reference;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.table.GeneratedKey;
import io.millrace.sql.text.SqlFailure;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One version of an editable table's definition, as writes need it. A new object stands for a new version, so a transaction commits only
 * while its table still has the same one. A row is the values of {@link GeneratedKey#withColumns}. Thread-safe.
 */
public final class TableRules {
    /** In a row that is not {@linkplain #complete complete}, it asks for the default. */
    public static final Object DEFAULT = new Object();

    private final TableDescriptor descriptor;
    private final RowEncoding encoding;
    private final List<Column> columns;
    private final Constraints constraints;

    private final UniqueIndex index = new UniqueIndex(this);

    public enum Identity {
        NONE,
        BY_DEFAULT,
        ALWAYS
    }

    /** How two values of a type are found equal. */
    public enum Equality {
        /** By their values. */
        PLAIN,
        /** By the stored text, which other spellings are converted to. */
        CANONICAL,
        /** Different stored texts can be equal, as with {@code citext}. */
        LOOSE
    }

    /** @param canonical gives the stored form of a value, and fails for one that its type does not have */
    public record Column(
            RowExpression defaultValue, Identity identity, UnaryOperator<Object> canonical, Equality equality) {
        public static final Column PLAIN =
                new Column((row, environment) -> null, Identity.NONE, value -> value, Equality.PLAIN);
    }

    /**
     * @param condition a row is refused if it is false
     * @param isValid false if rows may have been stored before it applied
     */
    public record Check(RowExpression condition, Supplier<SqlFailure> violation, boolean isValid) {}

    /**
     * @param keys as they are written
     * @param value gives the list that no two rows may share, or null for a row that does not count
     */
    public record Unique(
            String name,
            List<String> keys,
            boolean isPartial,
            Function<@Nullable Object[], @Nullable List<String>> value) {}

    /**
     * One that is enforced.
     *
     * @param columns their positions
     * @param parent the project's name of the table that it refers to
     * @param isValid false if rows may have been stored before it applied
     */
    public record ForeignKey(String name, List<Integer> columns, String parent, Reference reference, boolean isValid) {}

    public record Constraints(String keyName, List<Check> checks, List<Unique> uniques, List<ForeignKey> foreignKeys) {}

    /** @param columns one for each visible column */
    public TableRules(TableDescriptor descriptor, List<Column> columns, Constraints constraints) {
        this.descriptor = descriptor;
        this.encoding = new RowEncoding(descriptor);
        this.columns = List.copyOf(columns);
        this.constraints = constraints;
    }

    public TableDescriptor descriptor() {
        return descriptor;
    }

    public RowEncoding encoding() {
        return encoding;
    }

    public Column column(int position) {
        return columns.get(position);
    }

    public Constraints constraints() {
        return constraints;
    }

    UniqueIndex index() {
        return index;
    }

    /** A row that asks for all defaults. */
    public @Nullable Object[] defaults() {
        @Nullable Object[] row = new Object[encoding.width()];
        Arrays.fill(row, DEFAULT);
        return row;
    }

    /** Fills in the defaults, and brings all values into the form in which they are stored. */
    public void complete(@Nullable Object[] row, RowExpression.Environment environment) {
        for (int i = 0; i < row.length; i++) {
            Object value = row[i];
            if (DEFAULT.equals(value)) {
                value = i < columns.size()
                        ? columns.get(i).defaultValue.evaluate(new Object[0], environment)
                        : (Object) GeneratedKey.next();
            }
            row[i] = value == null ? null : stored(value, i);
        }
    }

    Object stored(Object value, int column) {
        return requireNonNull(encoding.fit(
                column < columns.size() ? columns.get(column).canonical.apply(value) : value, column));
    }

    /**
     * Fails unless a complete row meets NOT NULL and CHECK.
     *
     * @param isNew false for a row that is stored already
     */
    public void check(@Nullable Object[] row, RowExpression.Environment environment, boolean isNew) {
        for (int i = 0; i < row.length; i++) {
            if (row[i] == null) {
                var unused = encoding.fit(null, i);
            }
        }
        for (Check check : constraints.checks) {
            if ((isNew || check.isValid) && Boolean.FALSE.equals(check.condition.evaluate(row, environment))) {
                throw check.violation.get();
            }
        }
    }

    /** What a row has in the unique constraints that apply to it. */
    public List<UniqueValue> uniqueValues(@Nullable Object[] row) {
        List<UniqueValue> values = new ArrayList<>();
        for (Unique unique : constraints.uniques) {
            List<String> value = unique.value.apply(row);
            if (value != null) {
                values.add(new UniqueValue(unique, value));
            }
        }
        return values;
    }

    /** @param key its JSON */
    public SqlFailure duplicate(String key) {
        return UniqueValue.duplicate(constraints.keyName, key);
    }

    /** The same rules as a new version, for a table whose rows were changed outside of a transaction. */
    public TableRules renewed() {
        return new TableRules(descriptor, columns, constraints);
    }

    /** The same rules, except that the values of some columns stay as they are. */
    public TableRules withoutCanonical(Predicate<TableColumn> isKept) {
        List<Column> others = new ArrayList<>();
        for (Column column : columns) {
            others.add(
                    isKept.test(descriptor.columns().get(others.size()))
                            ? new Column(column.defaultValue, column.identity, value -> value, column.equality)
                            : column);
        }
        return new TableRules(descriptor, others, constraints);
    }

    /** Whether it asks nothing of a row beyond the types of its descriptor. */
    public boolean isPlain() {
        return constraints.checks.isEmpty()
                && constraints.uniques.isEmpty()
                && columns.stream()
                        .allMatch(column -> column.equality == Equality.PLAIN
                                && column.defaultValue.equals(Column.PLAIN.defaultValue));
    }
}
