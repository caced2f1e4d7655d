package io.millrace.bench.spill;

import java.util.Locale;

/** A query whose state grows with its keys. Its input has one row for each key, and then as many rows again with random keys. */
public enum SpillQuery {
    AGGREGATE(200, """
            CREATE TABLE results (k BIGINT, n BIGINT, total BIGINT, note STRING) WITH ('connector' = 'checksum');
            INSERT INTO results SELECT k, COUNT(*), SUM(v), MAX(note) FROM numbers GROUP BY k;
            """),

    /** The first rows are items, the others are orders for them. */
    JOIN(400, """
            CREATE TABLE results (k BIGINT, v BIGINT, item STRING, note STRING) WITH ('connector' = 'checksum');
            INSERT INTO results SELECT o.k, o.v, i.note, o.note
            FROM (SELECT * FROM numbers WHERE n >= ${KEYS}) AS o JOIN (SELECT * FROM numbers WHERE n < ${KEYS}) AS i ON o.k = i.k;
            """);

    static final String SINK = "results";

    private static final String SOURCE = """
            CREATE TABLE numbers (k BIGINT, v BIGINT, n BIGINT, note STRING)
            WITH ('connector' = 'keys', 'keys' = '${KEYS}', 'rows' = '${ROWS}', 'splits' = '${SPLITS}', 'skewed' = '${SKEWED}');
            """;

    /** About what the native engine holds in memory at the end. */
    private final int bytesPerKey;

    private final String statements;

    SpillQuery(int bytesPerKey, String statements) {
        this.bytesPerKey = bytesPerKey;
        this.statements = statements;
    }

    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** How many keys make state of this size. */
    long keysFor(long stateBytes) {
        return Math.max(1, stateBytes / bytesPerKey);
    }

    String sql() {
        return SOURCE + statements;
    }
}
