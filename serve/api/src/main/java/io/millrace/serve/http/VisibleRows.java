package io.millrace.serve.http;

import io.millrace.serve.table.ReadPoint;
import io.millrace.serve.table.RowCondition;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.TableMoment;
import java.util.function.Predicate;

/** A table, and those of its rows that the caller may read. */
record VisibleRows(ServedTable table, RowCondition condition) {
    TableMoment at(ReadPoint point) {
        return point.of(table).where(condition.refreshed()); // the read may have waited for the point
    }

    /** Tests the JSON of rows. */
    Predicate<byte[]> matcher() {
        return condition.refreshed().matcher(table.types());
    }
}
