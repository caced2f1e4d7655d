package io.millrace.base;

/** The primary key by which a table of a database is declared that has none. Its connector makes up the values. */
public final class RowId {
    public static final String COLUMN = "$rowid";

    private RowId() {}
}
