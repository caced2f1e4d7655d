package io.millrace.sql.plan;

/** DuckDB is an optional library. Without it, only direct plans run. */
public final class DuckDbLibrary {
    public static final boolean IS_INSTALLED =
            DuckDbLibrary.class.getResource("/org/duckdb/DuckDBDriver.class") != null;

    private DuckDbLibrary() {}
}
