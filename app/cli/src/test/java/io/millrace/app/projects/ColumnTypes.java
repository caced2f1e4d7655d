package io.millrace.app.projects;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;

/**
 * The types that tables of one database are made of.
 *
 * @param undeclared for columns that Millrace is not told about
 * @param added for columns that are added later; their first value is the default
 * @param large for values of any size
 */
record ColumnTypes(
        List<ColumnType> ordinary,
        List<ColumnType.Key> keys,
        List<ColumnType> undeclared,
        List<ColumnType> added,
        List<ColumnType> large) {

    /** No type has more edge values. */
    static final int EDGES = 8;

    /** Backslashes are ordinary characters in the sessions of the test. */
    private static final String TEXTS =
            "'' | ' a ' | 'NULL' | 'it''s \"q\" \\ \\n' | 'Größe 世界 🎉' | 'a\tb\r\nc' | '{\"a\":1}'";

    private static final String JSON =
            "'{}' | 'null' | '\"ü \\\" \\\\ \\n \\u0001 / 🎉\"' | '[1, 2.5, -0.001, true, null, [], {}]'"
                    + " | '{\"b\": {\"c\": [1, \"x, y: z\"]}, \"aa\": 12345678901234567890, \"\": 1}' | '[1.0, 1e20, 1.5e-9, 0.1, 100000.0]'";

    private static final String DATES =
            "'1970-01-01' | '1969-12-31' | '2024-02-29' | '1582-10-10' | '9999-12-31' | '1000-01-01'";

    /** With the hours that Berlin, the zone of Millrace's JVM, skips and repeats. */
    private static final String TIMESTAMPS =
            "'1969-12-31 23:59:59.123456' | '2024-03-31 02:30:00' | '2024-10-27 02:30:00.5'"
                    + " | '1582-10-10 12:00:00' | '9999-12-31 23:59:58.999999' | '1000-01-01 00:00:00'";

    private static final String FLOATS = "0 | 0.1 | 1234567 | -3.4028234e38 | 1.17549435e-38 | 16777216";
    private static final String DOUBLES = "0 | 0.1 | -1.7976931348623157e308 | 2.2250738585072014e-308 | 1e23";
    private static final String NOT_FINITE = " | 'NaN' | '-Infinity'";
    private static final String INFINITE = " | 'infinity' | '-infinity'";

    static ColumnTypes ofPostgres() {
        ColumnType integer =
                pg("integer", "INT", "-2147483648 | 2147483647 | 0").or(r -> "" + r.nextInt());
        ColumnType bigint = pg("bigint", "BIGINT", "-9223372036854775808 | 9223372036854775807 | 9007199254740993")
                .or(r -> "" + r.nextLong());
        ColumnType numeric = pg(
                        "numeric(38,9)", "DECIMAL(38, 9)", "0 | -0.000000001 | " + "9".repeat(29) + ".999999999")
                .or(decimals(9));
        ColumnType text = pg("text", "STRING", TEXTS).or(ColumnTypes::text);
        ColumnType bytea = pg("bytea", "BYTES", "'' | '\\x00' | '\\x5c27ff00'").or(r -> "'\\x" + hex(r) + "'");
        ColumnType date = pg("date", "DATE", DATES + INFINITE).or(r -> timestamp(r) + "::date");
        ColumnType timestamp =
                pg("timestamp", "TIMESTAMP(6)", TIMESTAMPS + INFINITE).or(ColumnTypes::timestamp);
        ColumnType instant =
                pg("timestamptz", "TIMESTAMP_LTZ(6)", TIMESTAMPS + INFINITE).or(ColumnTypes::timestamp);
        ColumnType uuid =
                pg("uuid", "STRING", "'00000000-0000-0000-0000-000000000000'").or(r -> uuid(r.nextLong()));
        ColumnType padded = pg("char(8)", "STRING", "'' | 'a' | 'ü b ' | '12345678'");
        List<ColumnType> ordinary = List.of(
                pg("boolean", "BOOLEAN", "true | false"),
                pg("smallint", "SMALLINT", "-32768 | 32767 | 0"),
                integer,
                bigint,
                pg("oid", "BIGINT", "0 | 4294967295"),
                numeric,
                pg("numeric(12,2)", "DECIMAL(12, 2)", "0 | -9999999999.99 | 0.10"),
                pg("numeric", "DECIMAL(38, 12)", "0 | 1e20 | 1e-12 | -1.50").or(decimals(5)),
                pg("numeric", "DOUBLE", "0.1 | 1e300" + NOT_FINITE),
                pg(
                                "money",
                                "DECIMAL(19, 2)",
                                "0 | -0.01 | 1234567.89 | '92233720368547758.07' | '-92233720368547758.08'")
                        .readAs("%s::numeric"),
                pg("real", "FLOAT", FLOATS + NOT_FINITE).or(r -> "" + (float) real(r)),
                pg("double precision", "DOUBLE", DOUBLES + NOT_FINITE + " | 'Infinity'")
                        .or(r -> "" + real(r)),
                text,
                pg("varchar(40)", "VARCHAR(40)", TEXTS).or(ColumnTypes::text),
                padded,
                pg("name", "STRING", TEXTS),
                pg("citext", "STRING", TEXTS),
                bytea,
                date,
                pg("time", "TIME(3)", "'00:00' | '23:59:59.999' | '12:00:00.001'")
                        .or(ColumnTypes::time),
                pg("time(0)", "TIME(0)", "'00:00' | '23:59:59'"),
                timestamp,
                pg("timestamp(3)", "TIMESTAMP(3)", TIMESTAMPS).or(ColumnTypes::timestamp),
                pg("timestamp(0)", "TIMESTAMP(0)", TIMESTAMPS),
                instant,
                pg("timestamptz(3)", "TIMESTAMP_LTZ(3)", TIMESTAMPS).or(ColumnTypes::timestamp),
                pg("timestamptz", "TIMESTAMP(6)", TIMESTAMPS).or(ColumnTypes::timestamp),
                pg("timetz", "STRING", "'00:00+00' | '10:00:00.5+05:45' | '23:59:59.999999-08'"),
                pg(
                                "interval",
                                "STRING",
                                "'0' | '1 day 2 hours' | '-1 year -2 mons +3 days -04:05:06.789' | '100 hours 0.000001 s'")
                        .readAs(
                                "'P' || extract(year FROM %1$s) || 'Y' || extract(month FROM %1$s) || 'M' || extract(day FROM %1$s)"
                                        + " || 'DT' || extract(hour FROM %1$s) || 'H' || extract(minute FROM %1$s) || 'M'"
                                        + " || trim_scale(extract(second FROM %1$s)) || 'S'"),
                uuid,
                pg("json", "STRING", JSON),
                pg("jsonb", "STRING", JSON),
                pg("xml", "STRING", "'<a b=\"ü\">&amp;</a>' | 'text'"),
                pg("mood", "STRING", "'glad' | 'it''s, odd'"),
                pg("positive", "INT", "1 | 2147483647"),
                pg("birthday", "DATE", DATES),
                pg("inet", "STRING", "'192.0.2.1' | '192.0.2.1/24' | '2001:db8::1'"),
                pg("cidr", "STRING", "'192.0.2.0/24' | '2001:db8::/32'"),
                pg("macaddr", "STRING", "'08:00:2b:01:02:03'"),
                pg("bit(12)", "STRING", "'000000000000' | '100000000011'"),
                pg("varbit", "STRING", "'' | '0' | '0010' | '1000000001'"),
                pg("int4range", "STRING", "'empty' | '[1,5]' | '(,3)'"),
                pg("daterange", "STRING", "'[2024-01-01,infinity)'"),
                pg("tsvector", "STRING", "'' | 'a:1 fat:2B ''it''''s'''"),
                pg("tstzrange", "STRING", "'[2024-03-31 00:30Z,infinity)'"),
                pg("polygon", "STRING", "'((0,0),(0.30000000000000004,1),(2,0))'"),
                pg("pair", "STRING", "'(1,\"a, b\")' | '(,)'"),
                array("integer", "INT", "'{}' | '{1,NULL,-3}' "),
                array("bigint", "BIGINT", "'{9223372036854775807}'"),
                array("boolean", "BOOLEAN", "'{t,f,NULL}'"),
                array("double precision", "DOUBLE", "'{0.1,NaN,-Infinity,1e-300}'"),
                array("numeric(12,2)", "DECIMAL(12, 2)", "'{0,-9999999999.99,NULL}'"),
                array("text", "STRING", "'{}' | '{\"\",NULL,\"NULL\",\"a,b\",\"{\\\"\\\\}\",🎉}'"),
                array("uuid", "STRING", "'{00000000-0000-0000-0000-000000000001}'"),
                array("mood", "STRING", "'{glad,\"it''s, odd\"}'"),
                array("bytea", "BYTES", "'{\"\\\\x00ff\",NULL}'"),
                array("date", "DATE", "'{2024-02-29,1582-10-10,NULL}' | '{infinity}'"),
                array("time(3)", "TIME(3)", "'{00:00,23:59:59.999}'"),
                array("timestamp", "TIMESTAMP(6)", "'{\"2024-03-31 02:30:00.123456\",NULL}' | '{-infinity}'"),
                array(
                        "timestamptz",
                        "TIMESTAMP_LTZ(6)",
                        "'{\"2024-03-31 02:30:00.123456+05:45\"}' | '{\"1800-01-01 00:00\"}'"),
                array("integer[]", "ARRAY<INT>", "'{{1,2},{3,NULL}}'"));
        return new ColumnTypes(
                ordinary,
                List.of(
                        integer.key(n -> "" + (n - 5)),
                        bigint.key(n -> "" + (Long.MAX_VALUE - n)),
                        numeric.key(n -> BigDecimal.valueOf(n * 25L - 100, 2).toPlainString()),
                        text.key(ColumnTypes::textKey),
                        padded.key(n -> "'k" + n + "'"),
                        bytea.key(n -> "'\\x" + HexFormat.of().toHexDigits(n << 8) + "'"),
                        date.key(ColumnTypes::dateKey),
                        timestamp.key(ColumnTypes::timestampKey),
                        instant.key(ColumnTypes::timestampKey),
                        uuid.key(ColumnTypes::uuid)),
                List.of(
                        pg("point", "", "'(1.5,NaN)' | '(0,0)'"),
                        pg("int[]", "", "'[0:1]={7,8}'"),
                        pg("circle", "", "'<(0,0),1>'"),
                        pg("hstore", "", "'a=>1, b=>NULL' | ''"),
                        pg("tsquery", "", "'a & !b'"),
                        pg("pg_lsn", "", "'16/B374D848'"),
                        pg("int4multirange", "", "'{[1,3),[5,7)}'"),
                        pg("tstzrange", "", "'[2024-01-01,infinity)'"),
                        pg("pair[]", "", "'{\"(1,a)\",NULL}'"),
                        pg("numeric(10,2)", "", "'NaN' | 1"),
                        pg("date", "", "'0044-03-15 BC' | '5874897-12-31'"),
                        pg("timestamp", "", "'0044-03-15 12:00 BC' | '294276-12-31 23:59:59'"),
                        pg("timestamptz", "", "'0044-03-15 12:00 BC' | '20000-01-01'"),
                        pg("time", "", "'24:00'"),
                        pg("timetz", "", "'24:00+15:59'"),
                        pg("interval", "", "'178000000 years' | '-2147483647 hours'"),
                        pg("\"char\"", "", "'a' | ''"),
                        pg("regclass", "", "'pg_class'")),
                List.of(
                        integer,
                        padded,
                        timestamp,
                        pg("text", "STRING", "'it''s new'"),
                        pg("boolean", "BOOLEAN", "true | false")),
                List.of(text, bytea));
    }

    static ColumnTypes ofMysql(boolean isMariaDb) {
        String hex = "CONCAT('\\x', HEX(%s))";
        String instants =
                "FROM_UNIXTIME(1) | FROM_UNIXTIME(2147483646.999999) | FROM_UNIXTIME(1711848600.5) | '2024-03-31 02:30:00' | 0";
        ColumnType integer = my("int", "INT", "-2147483648 | 2147483647 | 0").or(r -> "" + r.nextInt());
        ColumnType unsigned = my("bigint unsigned", "DECIMAL(20, 0)", "0 | 18446744073709551615 | 9223372036854775808")
                .or(r -> Long.toUnsignedString(r.nextLong()));
        ColumnType decimal = my(
                        "decimal(38,9)", "DECIMAL(38, 9)", "0 | -0.000000001 | " + "9".repeat(29) + ".999999999")
                .or(decimals(9));
        ColumnType varchar = my("varchar(40)", "STRING", TEXTS).or(ColumnTypes::text);
        ColumnType padded = my("char(8)", "STRING", "'' | 'a' | 'ü b ' | '12345678'");
        ColumnType binary = my("binary(4)", "BYTES", "'' | x'00ff' | x'01020304' | x'20202020'")
                .readAs(hex);
        ColumnType blob = my("longblob", "BYTES", "'' | x'00' | x'5c27ff00'")
                .or(r -> "x'" + hex(r) + "'")
                .readAs(hex);
        ColumnType date =
                my("date", "DATE", DATES + " | '0000-00-00' | '2024-00-10'").or(r -> "DATE(" + timestamp(r) + ")");
        ColumnType datetime = my("datetime(6)", "TIMESTAMP(6)", TIMESTAMPS + " | 0 | '2024-02-00 10:00'")
                .or(ColumnTypes::timestamp);
        ColumnType instant = my("timestamp(6) NULL", "TIMESTAMP_LTZ(6)", instants)
                .readAs(
                        "CAST(TIMESTAMP '1970-01-01 00:00:00' + INTERVAL NULLIF(UNIX_TIMESTAMP(%s), 0) SECOND AS CHAR)");
        List<ColumnType> ordinary = new ArrayList<>(List.of(
                my("boolean", "BOOLEAN", "true | false"),
                my("tinyint(1)", "TINYINT", "0 | 1 | 2 | -128"),
                my("bit(1)", "BOOLEAN", "0 | 1").readAs("%s + 0"),
                my("bit(12)", "BYTES", "0 | 2051 | 4095").readAs("CONCAT('\\x', LPAD(HEX(%s), 4, '0'))"),
                my("bit(64)", "BYTES", "1 | 18446744073709551614").readAs("CONCAT('\\x', LPAD(HEX(%s), 16, '0'))"),
                my("tinyint", "TINYINT", "-128 | 127"),
                my("tinyint unsigned", "SMALLINT", "0 | 128 | 255"),
                my("smallint", "SMALLINT", "-32768 | 32767"),
                my("smallint unsigned", "INT", "0 | 32768 | 65535"),
                my("mediumint", "INT", "-8388608 | 8388607 | -1"),
                my("mediumint unsigned", "INT", "0 | 8388608 | 16777215"),
                integer,
                my("int unsigned", "BIGINT", "0 | 2147483648 | 4294967295"),
                my("int(6) zerofill", "BIGINT", "7 | 4294967295"),
                my("bigint", "BIGINT", "-9223372036854775808 | 9223372036854775807")
                        .or(r -> "" + r.nextLong()),
                unsigned,
                decimal,
                my("decimal(12,2)", "DECIMAL(12, 2)", "0 | -9999999999.99 | 0.10"),
                my("decimal(10) unsigned", "BIGINT", "0 | 9999999999"),
                my("float", "FLOAT", FLOATS).or(r -> "" + (float) real(r)).readAs("%s + 0e0"),
                my("double", "DOUBLE", DOUBLES).or(r -> "" + real(r)),
                varchar,
                padded,
                my("char(100)", "STRING", TEXTS),
                my("varchar(20) CHARACTER SET latin1", "STRING", "'é€ÿ' | 'plain'"),
                my("varchar(20) CHARACTER SET utf16", "STRING", "'é🎉' | 'plain'"),
                my("varchar(20) CHARACTER SET cp1251", "STRING", "'Привет'"),
                my("varchar(40) COLLATE utf8mb4_bin", "STRING", TEXTS),
                my("tinytext", "STRING", TEXTS),
                my("text", "STRING", TEXTS + " | CONCAT('a', CHAR(0), 'b')").or(ColumnTypes::text),
                binary,
                my("varbinary(20)", "BYTES", "'' | x'0000' | x'ff20'").readAs(hex),
                blob,
                date,
                my("time", "TIME(0)", "'00:00' | '23:59:59'"),
                my("time(3)", "TIME(3)", "'00:00' | '23:59:59.999'").or(ColumnTypes::time),
                my("time", "STRING", "'838:59:59' | '-838:59:59' | '-00:00:01' | '24:00:00' | '10:00:00'"),
                my("time(6)", "STRING", "'-00:00:00.000001' | '-12:34:56.789012' | '100:00:00.123456'"),
                datetime,
                my("datetime(3)", "TIMESTAMP(3)", TIMESTAMPS).or(ColumnTypes::timestamp),
                my("datetime", "TIMESTAMP(0)", TIMESTAMPS),
                instant,
                my("timestamp(3) NULL", "TIMESTAMP(3)", instants),
                my("timestamp NULL", "TIMESTAMP(0)", instants),
                my("year", "INT", "0 | 1901 | 2155 | 2000"),
                my("enum('a','it''s','x,y','Größe','')", "STRING", "'a' | 'it''s' | 'x,y' | 'Größe' | ''"),
                my("set('a','it''s','Größe')", "STRING", "'' | 'a' | 'Größe,a,it''s'"),
                my(
                                "json",
                                "STRING",
                                JSON
                                        + " | JSON_ARRAY(1.25, DATE '2024-02-29', TIMESTAMP '2024-02-29 10:00:00.5', TIME '10:00:01')")
                        .or(r -> "'[" + real(r) + ", " + r.nextLong() + "]'")));
        List<ColumnType.Key> keys = new ArrayList<>(List.of(
                integer.key(n -> "" + (n - 5)),
                unsigned.key(n -> Long.toUnsignedString(Long.MAX_VALUE - 5 + n)),
                decimal.key(n -> BigDecimal.valueOf(n * 25L - 100, 2).toPlainString()),
                varchar.key(ColumnTypes::textKey),
                padded.key(n -> "'k" + n + "'"),
                binary.key(n -> "x'" + HexFormat.of().toHexDigits(n << 8) + "'"),
                date.key(ColumnTypes::dateKey),
                datetime.key(ColumnTypes::timestampKey),
                my("timestamp(6)", "TIMESTAMP(6)", "0").key(ColumnTypes::timestampKey)));
        List<ColumnType> undeclared = new ArrayList<>(List.of(
                my("point", "", "POINT(1, 2)"),
                my(
                        "geometry",
                        "",
                        "ST_GeomFromText('POLYGON((0 0,1 1,2 0,0 0))') | ST_GeomFromText('GEOMETRYCOLLECTION EMPTY')"),
                my("decimal(65,30)", "", "-" + "9".repeat(35) + "." + "9".repeat(30)),
                my("float(7,3)", "", "1234.567"),
                my("date", "", "'2023-02-30' | '0000-01-01'"),
                my("datetime", "", "'2023-02-30 10:00' | '0000-01-01'"),
                my("varchar(9) CHARACTER SET dec8", "", "'a'"),
                my("varchar(9) CHARACTER SET binary", "", "x'ff'"),
                my("enum('a')", "", "'a' | 'invalid'"),
                my("int INVISIBLE", "", "1")));
        if (isMariaDb) {
            ColumnType uuid = my(
                            "uuid",
                            "STRING",
                            "'00000000-0000-0000-0000-000000000000' | '6ccd780c-baba-1026-9564-5b8c65602400'")
                    .or(r -> uuid(r.nextLong()));
            ordinary.add(uuid);
            keys.add(uuid.key(ColumnTypes::uuid));
        } else {
            undeclared.add(my("vector(2)", "", "STRING_TO_VECTOR('[1, 2]')"));
        }
        return new ColumnTypes(
                ordinary,
                keys,
                undeclared,
                List.of(
                        integer,
                        padded,
                        datetime,
                        my("varchar(20)", "STRING", "'it''s new'"),
                        my("boolean", "BOOLEAN", "true | false")),
                List.of(my("longtext", "STRING", TEXTS), blob));
    }

    private static ColumnType pg(String sql, String declared, String edges) {
        return ColumnType.of(sql, declared, "%s", edges);
    }

    private static ColumnType array(String sql, String declared, String edges) {
        return ColumnType.of(sql + "[]", "ARRAY<" + declared + ">", "array_to_json(%s)", edges);
    }

    /** The driver would reformat some types. */
    private static ColumnType my(String sql, String declared, String edges) {
        return ColumnType.of(sql, declared, "CAST(%s AS CHAR)", edges);
    }

    private static Function<Random, String> decimals(int scale) {
        return random -> (random.nextBoolean() ? "-" : "")
                + new BigDecimal(new BigInteger(1 + random.nextInt(90), random), scale).toPlainString();
    }

    private static double real(Random random) {
        return random.nextGaussian() * Math.pow(10, random.nextInt(40) - 20);
    }

    private static String text(Random random) {
        int[] alphabet = "aZ0 '\"\\,;%_{}\n\u007f\u2028éß世🎉".codePoints().toArray();
        StringBuilder text = new StringBuilder();
        random.ints(random.nextInt(20), 0, alphabet.length).forEach(i -> text.appendCodePoint(alphabet[i]));
        return "'" + text.toString().replace("'", "''") + "'";
    }

    private static String hex(Random random) {
        byte[] bytes = new byte[random.nextInt(20)];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private static String time(Random random) {
        return "'" + LocalTime.ofSecondOfDay(random.nextInt(86_400)).withNano(random.nextInt(1000) * 1_000_000) + "'";
    }

    /** Between 1850 and 2150. */
    private static String timestamp(Random random) {
        return literal(LocalDateTime.of(2000, 1, 1, 0, 0)
                .plus(random.nextLong() % (150L * 365 * 86_400 * 1_000_000), ChronoUnit.MICROS));
    }

    private static String literal(LocalDateTime time) {
        return "'" + time.toString().replace('T', ' ') + "'";
    }

    /** Of version 4; some end in zero bytes. */
    private static String uuid(long seed) {
        Random random = new Random(seed);
        return "'"
                + new UUID(
                        (random.nextLong() & ~0xf000L) | 0x4000,
                        ((random.nextLong() << (8 * (seed & 3))) >>> 2) | Long.MIN_VALUE)
                + "'";
    }

    /** Their order depends on the collation. */
    private static String textKey(int n) {
        return "'" + List.of("", "a", "B", "ä", "it''s ", "\\", "🎉").get(n % 7) + n + "'";
    }

    private static String dateKey(int n) {
        return "'" + LocalDate.of(1969, 12, 25).plusDays(n) + "'";
    }

    private static String timestampKey(int n) {
        return literal(LocalDateTime.of(2024, 3, 31, 1, 0).plus(n * 600_000_001L, ChronoUnit.MICROS));
    }
}
