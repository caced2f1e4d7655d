package io.millrace.sql.session;

import io.millrace.sql.table.Rows;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A statement that can be described, and run any number of times by {@link Session#run}. */
public interface Prepared {

    default List<SqlType> parameterTypes() {
        return List.of();
    }

    /** Whether its result has columns. Running it then changes nothing until a row is asked for. */
    default boolean givesRows() {
        return false;
    }

    default List<ResultColumn> columns() {
        return List.of();
    }

    /** Whether it may run in a transaction that has failed. */
    default boolean endsFailure() {
        return false;
    }

    Rows run(List<@Nullable Object> arguments);

    /** A statement without parameters that gives rows. */
    static Prepared giving(Supplier<List<ResultColumn>> columns, Supplier<Rows> rows) {
        return new Prepared() {
            @Override
            public boolean givesRows() {
                return true;
            }

            @Override
            public List<ResultColumn> columns() {
                return columns.get();
            }

            @Override
            public Rows run(List<@Nullable Object> arguments) {
                return rows.get();
            }
        };
    }

    /** A statement that changes the session. */
    static Prepared doing(String tag, Runnable action) {
        return arguments -> {
            action.run();
            return Rows.done(tag);
        };
    }
}
