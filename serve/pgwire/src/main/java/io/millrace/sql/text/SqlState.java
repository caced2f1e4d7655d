package io.millrace.sql.text;

/** The kinds of error, with the codes by which clients of PostgreSQL know them. */
public enum SqlState {
    PROTOCOL("08P01"),
    NOT_SUPPORTED("0A000"),
    STALE_STATEMENT("0A000"),
    DATA("22000"),
    OUT_OF_RANGE("22003"),
    DIVISION_BY_ZERO("22012"),
    BAD_SETTING("22023"),
    BAD_TEXT("22P02"),
    BAD_BINARY("22P03"),
    READ_ONLY("25006"),
    NO_TRANSACTION("25P01"),
    FAILED_TRANSACTION("25P02"),
    IDLE_TOO_LONG("25P03"),
    UNKNOWN_STATEMENT("26000"),
    NEEDS_TLS("28000"),
    BAD_LOGIN("28P01"),
    UNKNOWN_CURSOR("34000"),
    UNKNOWN_SAVEPOINT("3B001"),
    TABLE_CHANGED("40001"),
    MALFORMED_QUERY("42000"),
    NOT_ALLOWED("42501"),
    SYNTAX("42601"),
    UNKNOWN_COLUMN("42703"),
    UNKNOWN_SETTING("42704"),
    UNKNOWN_FUNCTION("42883"),
    UNKNOWN_TABLE("42P01"),
    UNKNOWN_PARAMETER("42P02"),
    DUPLICATE_CURSOR("42P03"),
    DUPLICATE_STATEMENT("42P05"),
    OUT_OF_MEMORY("53200"),
    TOO_MANY_CONNECTIONS("53300"),
    LIMIT_EXCEEDED("54000"),
    SQL_UNAVAILABLE("55000"),
    CANCELED("57014"),
    INTERNAL("XX000");

    private final String code;

    SqlState(String code) {
        this.code = code;
    }

    public String code() {
        return code;
    }
}
