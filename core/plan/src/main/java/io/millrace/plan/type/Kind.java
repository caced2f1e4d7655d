package io.millrace.plan.type;

import java.util.Locale;

/** A type without its precision or elements. Numbers, and dates and timestamps, are in the order in which they convert implicitly. */
public enum Kind {
    /** Of a string literal or NULL, until its use decides. */
    UNKNOWN("unknown"),
    BOOL("boolean"),
    INT2("smallint"),
    INT4("integer"),
    INT8("bigint"),
    NUMERIC("numeric"),
    FLOAT4("real"),
    FLOAT8("double precision"),
    DATE("date"),
    TIMESTAMP("timestamp"),
    TIMESTAMPTZ("timestamptz"),
    TIME("time"),
    INTERVAL("interval"),
    TEXT("text"),
    BYTEA("bytea"),
    JSON("json"),
    JSONB("jsonb"),
    XML("xml"),
    UUID("uuid"),
    CITEXT("citext"),
    BPCHAR("character"),
    INET("inet"),
    CIDR("cidr"),
    ENUM("enum"),
    /** Any other type of PostgreSQL. It is carried as text, and can only be selected or cast to text. */
    OPAQUE("opaque"),
    ARRAY("array"),
    STRUCT("struct"),
    MAP("map"),
    /** Another type of Flink, which can only be selected. */
    OTHER("other");

    public final String displayName;

    Kind(String displayName) {
        this.displayName = displayName;
    }

    /** PostgreSQL's internal name. */
    public String code() {
        return name().toLowerCase(Locale.ROOT);
    }

    public boolean isInteger() {
        return isBetween(INT2, INT8);
    }

    public boolean isExact() {
        return isBetween(INT2, NUMERIC);
    }

    public boolean isFloat() {
        return isBetween(FLOAT4, FLOAT8);
    }

    public boolean isNumber() {
        return isBetween(INT2, FLOAT8);
    }

    public boolean isDateOrTimestamp() {
        return isBetween(DATE, TIMESTAMPTZ);
    }

    public boolean isTimestamp() {
        return isBetween(TIMESTAMP, TIMESTAMPTZ);
    }

    /** Whether it is a date, a time of day, or both. */
    public boolean isTemporal() {
        return isBetween(DATE, TIME);
    }

    public boolean isJson() {
        return isBetween(JSON, JSONB);
    }

    /** Whether kernels can read, write and print it. */
    public boolean isScalar() {
        return isBetween(BOOL, OPAQUE);
    }

    /** Whether it has many types, which do not convert to each other. */
    public boolean isNamed() {
        return isBetween(ENUM, OPAQUE);
    }

    public boolean isString() {
        return this == TEXT || this == CITEXT || this == BPCHAR;
    }

    /** Whether its values have another order than their stored texts. */
    public boolean hasSortKey() {
        return this == INTERVAL || isBetween(CITEXT, ENUM);
    }

    public boolean convertsTo(Kind other) {
        boolean isSameFamily = (isNumber() && other.isNumber()) || (isDateOrTimestamp() && other.isDateOrTimestamp());
        return this == other
                || this == UNKNOWN
                || (isString() && other == TEXT)
                || (this == CIDR && other == INET)
                || (isSameFamily && compareTo(other) < 0);
    }

    private boolean isBetween(Kind first, Kind last) {
        return compareTo(first) >= 0 && compareTo(last) <= 0;
    }
}
