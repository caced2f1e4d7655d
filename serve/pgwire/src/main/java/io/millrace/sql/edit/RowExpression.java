package io.millrace.sql.edit;

import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An expression over one row that runs without DuckDB. Values are as {@code BaseType} describes them. Thread-safe. */
public interface RowExpression {
    /** @throws SqlFailure if it fails for these values */
    @Nullable
    Object evaluate(@Nullable Object[] inputs, Environment environment);

    /** What an expression knows of the session. */
    interface Environment {
        ZoneId zone();

        Instant transactionStart();

        Instant statementStart();

        String user();

        long nextValue(String sequence);

        /** The sequence that a name in a client's statement means. */
        default String sequence(String name) {
            return name;
        }
    }

    /**
     * What an expression is compiled from. Types are written as in Flink SQL.
     *
     * @param rows the names of the table's rows that it reads; their columns are its first inputs
     * @param parameters the types of the further inputs, {@code $1} and so on; empty for a string that takes the type of its place
     * @param result the type that it is assigned to
     */
    record Shape(String sql, List<String> rows, List<String> parameters, String result) {}

    /** Compiles expressions over the rows of one table, and remembers them. */
    interface Compiler {
        /** Empty if PostgreSQL's dialect does not accept it. */
        Optional<RowExpression> compile(Shape shape);
    }
}
