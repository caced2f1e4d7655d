package io.millrace.sql.edit;

import java.util.Optional;

/** The sequences of a project, by name. They have no transactions. Methods throw {@code SqlFailure}. Thread-safe. */
public interface Sequences {
    /** No value is given twice, even after a crash. */
    long next(String name);

    /** @param isUsed false if the value itself is the next one */
    void set(String name, long value, boolean isUsed);

    Optional<String> ownedBy(String table, String column);

    boolean exists(String name);
}
