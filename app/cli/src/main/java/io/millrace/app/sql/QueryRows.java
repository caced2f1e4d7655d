package io.millrace.app.sql;

import org.apache.flink.table.data.RowData;

/** What becomes of the rows of a query. Rows come from other threads than the one that asks the rest. */
interface QueryRows {
    /** @param row valid during the call only */
    void row(RowData row);

    /** Whether all rows that are wanted are there, though the input goes on. */
    boolean isFull();

    /** Whether nobody sees a row before the last one is there. */
    boolean waitsForEnd();

    /** Called every now and then; whether there still is somebody who takes the rows. */
    boolean flush();

    /** No row comes any more. */
    void end();
}
