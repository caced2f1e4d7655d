package io.millrace.sql.duck;

import io.millrace.planner.postgres.lexer.Token;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.table.GeneratedKey;

/** The SQL that calls {@link TableScan}. It uses no class of DuckDB, because queries are also planned where that is not installed. */
final class ScanSql {
    static final String FUNCTION = "millrace_rows";

    private ScanSql() {}

    /** What a scan knows its table by. It changes with the columns. */
    static String signature(TableDescriptor table) {
        return table.name() + GeneratedKey.withColumns(table);
    }

    /** The FROM item, whose columns are {@code c0}, {@code c1}, … The number is that of a scan in a printed query. */
    static String call(TableDescriptor table, int number) {
        return FUNCTION + "(" + Token.literal(signature(table)) + ", " + number + ")";
    }
}
