package io.millrace.connect;

import java.util.List;
import java.util.stream.Collectors;

/** The settings under which connectors read a database, so that no default of its server or of a role changes a value. */
public final class OutputSettings {
    /** Assignments for MySQL and MariaDB. A mode can pad a CHAR or change how literals are read, and the limit cuts off a scan. */
    public static final String MYSQL = "sql_mode='',sql_select_limit=18446744073709551615";

    /** The driver itself insists on UTF-8 and on ISO dates. */
    private static final List<String> POSTGRES = List.of(
            "'extra_float_digits', '3'",
            "'bytea_output', 'hex'",
            "'IntervalStyle', 'postgres'",
            "'TimeZone', 'UTC'",
            "'standard_conforming_strings', 'on'",
            "'quote_all_identifiers', 'off'",
            // The locale also decides how many decimal places money has, so C replaces only one that has as many.
            "'lc_monetary', CASE scale(0::money::numeric) WHEN 2 THEN 'C' ELSE current_setting('lc_monetary') END");

    private OutputSettings() {}

    /**
     * A query that sets them in PostgreSQL.
     *
     * @param isLocal whether they end with the transaction, as they must on a session that a pooler may share
     */
    public static String postgres(boolean isLocal) {
        return POSTGRES.stream()
                .map(setting -> "set_config(" + setting + ", " + isLocal + ")")
                .collect(Collectors.joining(", ", "SELECT ", ""));
    }
}
