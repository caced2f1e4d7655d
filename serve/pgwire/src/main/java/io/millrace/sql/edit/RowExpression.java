package io.millrace.sql.edit;

import java.time.Instant;
import java.time.ZoneId;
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
    }
}
