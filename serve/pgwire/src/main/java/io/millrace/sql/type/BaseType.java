package io.millrace.sql.type;

/**
 * The types of PostgreSQL that values have here. In Java, numbers are any {@link Number}, times are of {@code java.time}, bytes are an
 * array, and all else but booleans is text.
 */
public enum BaseType {
    BOOL(16, 1000, 1, "boolean", "BOOLEAN"),
    BYTEA(17, 1001, -1, "bytea", "BLOB"),
    INT8(20, 1016, 8, "bigint", "BIGINT"),
    INT2(21, 1005, 2, "smallint", "SMALLINT"),
    INT4(23, 1007, 4, "integer", "INTEGER"),
    TEXT(25, 1009, -1, "text", "VARCHAR"),
    JSON(114, 199, -1, "json", "JSON"),
    FLOAT4(700, 1021, 4, "real", "FLOAT"),
    FLOAT8(701, 1022, 8, "double precision", "DOUBLE"),
    DATE(1082, 1182, 4, "date", "DATE"),
    TIME(1083, 1183, 8, "time without time zone", "TIME"),
    TIMESTAMP(1114, 1115, 8, "timestamp without time zone", "TIMESTAMP"),
    TIMESTAMPTZ(1184, 1185, 8, "timestamp with time zone", "TIMESTAMP WITH TIME ZONE"),
    INTERVAL(1186, 1187, 16, "interval", "INTERVAL"),
    NUMERIC(1700, 1231, -1, "numeric", "DECIMAL"),
    UUID(2950, 2951, 16, "uuid", "UUID"),
    /** Only the catalog has it: numbers with spaces between them. */
    INT2VECTOR(22, 1006, -1, "int2vector", "VARCHAR"),
    /** Only the catalog has it: at most one ASCII character. */
    CHAR(18, 1002, 1, "\"char\"", "VARCHAR"),
    OID(26, 1028, 4, "oid", "UINTEGER"),
    // DuckDB has no types for these.
    VARCHAR(1043, 1015, -1, "character varying", "VARCHAR"),
    BPCHAR(1042, 1014, -1, "character", "VARCHAR"),
    NAME(19, 1003, 64, "name", "VARCHAR"),
    JSONB(3802, 3807, -1, "jsonb", "JSON"),
    INET(869, 1041, -1, "inet", "VARCHAR"),
    CIDR(650, 651, -1, "cidr", "VARCHAR");

    final int oid;
    final int arrayOid;
    final int bytes;
    final String sqlName;
    final String duckName;

    BaseType(int oid, int arrayOid, int bytes, String sqlName, String duckName) {
        this.oid = oid;
        this.arrayOid = arrayOid;
        this.bytes = bytes;
        this.sqlName = sqlName;
        this.duckName = duckName;
    }

    public SqlType single() {
        return new SqlType(this, false, 0, 0);
    }

    public boolean isWholeNumber() {
        return this == INT2 || this == INT4 || this == INT8;
    }

    public boolean isText() {
        return duckName.equals("VARCHAR");
    }
}
