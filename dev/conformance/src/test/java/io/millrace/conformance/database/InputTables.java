package io.millrace.conformance.database;

import io.millrace.conformance.database.InputTable.Stream;
import java.util.List;

/** The tables that random queries read: one of every kind of stream. */
final class InputTables {
    private static final Field ID = new Field("id", Field.INT, false);
    private static final Field TIME = new Field("ts", Field.TIMESTAMP, false);
    private static final Field GROUP = new Field("g", Field.STRING, true);
    private static final Field NUMBER = new Field("n", Field.INT, true);
    private static final Field LARGE = new Field("m", Field.BIGINT, true);
    private static final Field PRICE = new Field("p", Field.DECIMAL, true);
    private static final Field SHARE = new Field("x", Field.DOUBLE, true);
    private static final Field IS_OPEN = new Field("b", Field.BOOLEAN, true);
    private static final Field DAY = new Field("d", Field.TIMESTAMP, true);

    static final InputTable ITEMS =
            new InputTable("items", List.of(ID, GROUP, NUMBER, PRICE, IS_OPEN), 1, Stream.UPSERT, -1);
    static final InputTable STOCK = new InputTable(
            "stock", List.of(ID, new Field("shelf", Field.STRING, false), NUMBER, LARGE), 2, Stream.UPSERT, -1);
    static final InputTable ACCOUNTS =
            new InputTable("accounts", List.of(ID, GROUP, NUMBER, SHARE, DAY), 1, Stream.CHANGELOG, -1);
    static final InputTable LINES =
            new InputTable("lines", List.of(NUMBER, GROUP, LARGE, PRICE), 0, Stream.CHANGELOG, -1);
    static final InputTable EVENTS =
            new InputTable("events", List.of(TIME, ID, GROUP, NUMBER, SHARE), 0, Stream.APPEND, 5);
    static final InputTable NOTES = new InputTable("notes", List.of(ID, GROUP, NUMBER, IS_OPEN), 0, Stream.APPEND, -1);
    /** Its versions count: what an event meets is the row of its time. */
    static final InputTable RATES = new InputTable("rates", List.of(ID, TIME, NUMBER, GROUP), 1, Stream.UPSERT, 0);

    static final List<InputTable> ALL = List.of(ITEMS, ACCOUNTS, EVENTS, LINES, STOCK, NOTES, RATES);

    private InputTables() {}
}
