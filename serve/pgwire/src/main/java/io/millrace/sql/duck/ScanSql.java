package io.millrace.sql.duck;

import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.table.GeneratedKey;
import io.millrace.sql.text.Token;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.SqlType;
import java.util.List;
import java.util.StringJoiner;

/** The SQL that calls {@link TableScan}. It uses no class of DuckDB, because queries are also planned where that is not installed. */
final class ScanSql {
    static final String FUNCTION = "millrace_rows";

    private ScanSql() {}

    /** What a scan knows its table by. It changes with the columns. */
    static String signature(TableDescriptor table) {
        return table.name() + GeneratedKey.withColumns(table);
    }

    /** The FROM item, whose columns are {@code c0}, {@code c1}, … The number is that of a scan in a printed query, or -1. */
    static String call(TableDescriptor table, int number) {
        return FUNCTION + "(" + Token.string(signature(table)) + ", " + number + ")";
    }

    /** A table as an item of WITH. */
    static String commonTable(TableDescriptor table) {
        List<TableColumn> columns = table.columns();
        StringJoiner items = new StringJoiner(
                ", ",
                Token.name(table.name()) + " AS NOT MATERIALIZED (SELECT ",
                " FROM " + call(table, -1) + " AS stored)");
        for (int i = 0; i < columns.size(); i++) {
            SqlType type = SqlType.ofFlink(columns.get(i).type());
            String stored = "stored.c" + i;
            String value;
            if (type.isArray()) {
                value = stored + "::JSON::" + type.duckName();
            } else if (type.base() == BaseType.BYTEA) {
                value = "from_base64(" + stored + ")";
            } else if (type.base() == BaseType.TIME) {
                value = "TIME '00:00:00' + to_microseconds(" + stored + ")";
            } else {
                value = stored + "::" + type.duckName();
            }
            items.add(value + " AS " + Token.name(columns.get(i).name()));
        }
        return items.toString();
    }
}
