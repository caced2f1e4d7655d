package io.millrace.sql.type;

/**
 * The types of PostgreSQL that values have here. In Java, numbers are any {@link Number}, times are of {@code java.time}, bytes are an
 * array, and all else but booleans is text.
 */
public enum BaseType {
    BOOL(16, 1000, 1, "boolean"),
    BYTEA(17, 1001, -1, "bytea"),
    INT8(20, 1016, 8, "bigint"),
    INT2(21, 1005, 2, "smallint"),
    INT4(23, 1007, 4, "integer"),
    TEXT(25, 1009, -1, "text"),
    JSON(114, 199, -1, "json"),
    FLOAT4(700, 1021, 4, "real"),
    FLOAT8(701, 1022, 8, "double precision"),
    DATE(1082, 1182, 4, "date"),
    TIME(1083, 1183, 8, "time without time zone"),
    TIMESTAMP(1114, 1115, 8, "timestamp without time zone"),
    TIMESTAMPTZ(1184, 1185, 8, "timestamp with time zone"),
    INTERVAL(1186, 1187, 16, "interval"),
    NUMERIC(1700, 1231, -1, "numeric"),
    UUID(2950, 2951, 16, "uuid"),
    /** Only the catalog has it: a list of numbers, which is written with spaces. */
    INT2VECTOR(22, 1006, -1, "int2vector"),
    /** Only the catalog has it: at most one ASCII character. */
    CHAR(18, 1002, 1, "\"char\""),
    OID(26, 1028, 4, "oid"),
    VARCHAR(1043, 1015, -1, "character varying"),
    BPCHAR(1042, 1014, -1, "character"),
    NAME(19, 1003, 64, "name"),
    JSONB(3802, 3807, -1, "jsonb"),
    INET(869, 1041, -1, "inet"),
    CIDR(650, 651, -1, "cidr");

    final int oid;
    final int arrayOid;
    final int bytes;
    final String sqlName;

    BaseType(int oid, int arrayOid, int bytes, String sqlName) {
        this.oid = oid;
        this.arrayOid = arrayOid;
        this.bytes = bytes;
        this.sqlName = sqlName;
    }

    public SqlType single() {
        return new SqlType(this, false, 0, 0);
    }

    public boolean isText() {
        return switch (this) {
            case TEXT, VARCHAR, BPCHAR, NAME, CHAR, INET, CIDR -> true;
            default -> false;
        };
    }

    public boolean isWholeNumber() {
        return this == INT2 || this == INT4 || this == INT8;
    }
}
