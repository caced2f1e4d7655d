package io.millrace.serve.store;

import org.jspecify.annotations.Nullable;

/** A column of a table, or an expression over its columns: what a read restricts or orders by, and what an index sorts by. */
public final class Attribute {
    private final int column;
    private final String identity;
    private final ValueType type;
    private final @Nullable Computation computation;
    private final Runnable onInvalid;

    /** Gives the same {@linkplain ValueType cell} for equal rows, on any thread. */
    @FunctionalInterface
    public interface Computation {
        @Nullable
        Object of(Row row);
    }

    private Attribute(
            int column, String identity, ValueType type, @Nullable Computation computation, Runnable onInvalid) {
        this.column = column;
        this.identity = identity;
        this.type = type;
        this.computation = computation;
        this.onInvalid = onInvalid;
    }

    /** A value that does not fit the column's type counts as NULL. */
    public static Attribute column(int column, ValueType type) {
        return column(column, type, () -> {});
    }

    /** @param onInvalid called when a filter meets a value that does not fit the type */
    public static Attribute column(int column, ValueType type, Runnable onInvalid) {
        return new Attribute(column, Integer.toString(column), type, null, onInvalid);
    }

    /** -1 if it is computed. */
    public int column() {
        return column;
    }

    /** @param identity is equal only for equal computations, also in later processes */
    public static Attribute computed(String identity, ValueType type, Computation computation) {
        return new Attribute(-1, "(" + identity + ")", type, computation, () -> {});
    }

    public ValueType type() {
        return type;
    }

    @Nullable
    Object of(Row row) {
        return computation == null ? row.cell(column) : computation.of(row);
    }

    boolean isIn(Domain domain, Row row) {
        Object cell = of(row);
        if (cell == null && column >= 0 && row.isInvalid(column)) {
            onInvalid.run();
        }
        return domain.contains(cell);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Attribute that && identity.equals(that.identity);
    }

    @Override
    public int hashCode() {
        return identity.hashCode();
    }

    @Override
    public String toString() {
        return identity;
    }
}
