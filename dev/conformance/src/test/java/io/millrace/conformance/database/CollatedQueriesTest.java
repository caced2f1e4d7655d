package io.millrace.conformance.database;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The same queries in a database and a project whose default collation is ICU's {@code en-US}, and those of {@code postgres/collations.sql}. */
@Tag("programs")
@Tag("slow")
class CollatedQueriesTest extends PostgresQueriesTest {
    @Override
    String locale() {
        return "en-US";
    }

    @Test
    void collationsAreDerivedAsInPostgres() throws Exception {
        compareListed("collations.sql", Long.getLong("oracle.from", 1));
    }
}
