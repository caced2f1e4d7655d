package io.millrace.sql.table;

import io.millrace.sql.type.ResultColumn;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What a statement gives, row by row. Used by the thread of its session only. */
public interface Rows extends AutoCloseable {

    /** None for a statement that is not a query. */
    List<ResultColumn> columns();

    /** The next row, with values as {@code BaseType} says; null at the end. */
    @Nullable
    Object @Nullable [] next();

    /** Whether {@link #next} would wait for a table to change, so that the client should get what there is first. */
    default boolean wouldWait() {
        return false;
    }

    /** How many stored rows it has read, once it has ended. */
    default long examined() {
        return 0;
    }

    /** What a client is told when it has had so many rows. */
    default String tag(long count) {
        return "SELECT " + count;
    }

    @Override
    default void close() {}

    /** The same rows, with other types that have the same values in Java. */
    default Rows as(List<ResultColumn> others) {
        Rows rows = this;
        return others.equals(columns())
                ? this
                : new Rows() {
                    @Override
                    public List<ResultColumn> columns() {
                        return others;
                    }

                    @Override
                    public @Nullable Object @Nullable [] next() {
                        return rows.next();
                    }

                    @Override
                    public long examined() {
                        return rows.examined();
                    }

                    @Override
                    public void close() {
                        rows.close();
                    }
                };
    }

    static Rows of(List<ResultColumn> columns, List<@Nullable Object[]> rows) {
        return new Listed(columns, rows.iterator(), null);
    }

    static Rows ofLines(List<ResultColumn> columns, List<String> lines) {
        List<@Nullable Object[]> rows = new ArrayList<>();
        lines.forEach(line -> rows.add(new @Nullable Object[] {line}));
        return of(columns, rows);
    }

    /** Rows that are all computed when the first is asked for. */
    static Rows later(List<ResultColumn> columns, Supplier<Rows> source) {
        return new Rows() {
            private @Nullable Rows rows;

            @Override
            public List<ResultColumn> columns() {
                return columns;
            }

            private Rows computed() {
                rows = Objects.requireNonNullElseGet(rows, source);
                return rows;
            }

            @Override
            public @Nullable Object @Nullable [] next() {
                return computed().next();
            }

            @Override
            public String tag(long count) {
                return computed().tag(count);
            }
        };
    }

    /** The result of a statement without rows. */
    static Rows done(String tag) {
        return new Listed(List.of(), Collections.emptyIterator(), tag);
    }

    /** Rows that are all there. */
    record Listed(
            List<ResultColumn> columns,
            Iterator<@Nullable Object[]> rows,
            @Nullable String fixedTag) implements Rows {
        @Override
        public @Nullable Object @Nullable [] next() {
            return rows.hasNext() ? rows.next() : null;
        }

        @Override
        public String tag(long count) {
            return fixedTag == null ? Rows.super.tag(count) : fixedTag;
        }
    }
}
