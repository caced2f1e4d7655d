package io.millrace.connect.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.testkit.SqlRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What is read from one table and written to another is the same there. */
@Tag("programs")
@ExtendWith(TestDatabase.Stop.class)
class JdbcTypesTest {
    @Test
    void valuesOfPostgresStayWhatTheyAre() throws Exception {
        TestDatabase database = TestDatabase.POSTGRES;
        String columns =
                "id int PRIMARY KEY, tiny smallint, small smallint, big bigint, ok boolean, single real, twice double precision,"
                        + " amount numeric(20, 4), title text, short varchar(10), fixed char(4), bytes bytea, day date, clock time(3),"
                        + " at timestamp(6), moment timestamptz(3), document jsonb, code uuid, feeling mood, numbers int[],"
                        + " names text[], days date[]";
        database.execute("CREATE TYPE mood AS ENUM ('glad', 'sad'); CREATE TABLE types_in (" + columns
                + "); CREATE TABLE types_out (" + columns + ")");
        database.execute("""
                INSERT INTO types_in VALUES (1, -128, -32768, -9223372036854775808, true, 1.5, -2.25, 1234567890123456.7891,
                  'Grüße, 世界 🎉 "quoted" \\ ''single''', 'short', 'ab', '\\x00ff10', '1969-12-31', '23:59:59.999',
                  '1969-12-31 23:59:59.123456', '2024-03-31 01:30:00.5+00', '{"a": [1, null, "ü"]}',
                  '5f0c1b2e-0000-4000-8000-00000000000f', 'sad', '{1,NULL,-3}', '{"a,b",NULL,"\\"q\\""}', '{2024-02-29}'),
                  (2, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL,
                  NULL, NULL, NULL),
                  (3, 0, 0, 0, false, 'NaN', 'Infinity', 0, '', '', '', '', '2024-02-29', '00:00:00', '9999-12-31 00:00:00',
                  '1900-01-01 00:00:00+00', '[]', '00000000-0000-0000-0000-000000000000', 'glad', '{}', '{}', '{}')
                """);
        String declared =
                "`id` INT, `tiny` TINYINT, `small` SMALLINT, `big` BIGINT, `ok` BOOLEAN, `single` FLOAT, `twice` DOUBLE,"
                        + " `amount` DECIMAL(20, 4), `title` STRING, `short` VARCHAR(10), `fixed` CHAR(4), `bytes` BYTES, `day` DATE, `clock` TIME(3),"
                        + " `at` TIMESTAMP(6), `moment` TIMESTAMP_LTZ(3), `document` STRING, `code` STRING, `feeling` STRING, `numbers` ARRAY<INT>,"
                        + " `names` ARRAY<STRING>, `days` ARRAY<DATE>, PRIMARY KEY (id) NOT ENFORCED";
        SqlRun run = SqlRun.toEnd("CREATE TABLE a (" + declared + ")" + database.with("types_in") + "CREATE TABLE b ("
                + declared + ")" + database.with("types_out") + "INSERT INTO b SELECT * FROM a;");
        assertThat(run.letters()).isEmpty();
        assertThat(database.rows("SELECT * FROM types_out ORDER BY id"))
                .hasSize(3)
                .isEqualTo(database.rows("SELECT * FROM types_in ORDER BY id"));
    }

    @Test
    void valuesDoNotDependOnTheUsersSettingsAndAreNotChanged() throws Exception {
        TestDatabase database = TestDatabase.POSTGRES;
        String columns =
                "(id int PRIMARY KEY, latitude real, term interval, ends timestamp, months int[], rate numeric)";
        database.execute("CREATE TABLE loans_in " + columns + "; CREATE TABLE loans_out " + columns + """
                ; INSERT INTO loans_in VALUES (1, 52.520008, '-1 year 2 days', 'infinity', '{1}', 0.50),
                  (2, 0, NULL, NULL, '[3:3]={5}', 0), (3, 0, NULL, NULL, NULL, 0.125);
                ALTER ROLE CURRENT_USER SET extra_float_digits = -3; ALTER ROLE CURRENT_USER SET IntervalStyle = iso_8601""");
        String declared =
                "(id INT PRIMARY KEY NOT ENFORCED, latitude FLOAT, term STRING, ends TIMESTAMP(6), `months` ARRAY<INT>, rate DECIMAL(5, 2))";
        try {
            SqlRun run = SqlRun.toEnd("CREATE TABLE a " + declared + database.with("loans_in") + "CREATE TABLE b "
                    + declared + database.with("loans_out") + "INSERT INTO b SELECT * FROM a;");
            assertThat(run.letters()).hasSize(2);
        } finally {
            database.execute("ALTER ROLE CURRENT_USER RESET ALL");
        }
        assertThat(database.rows("SELECT * FROM loans_out"))
                .isEqualTo(database.rows("SELECT * FROM loans_in WHERE id = 1"));
    }

    @Test
    void arraysOfDatesAndTimesStayWhatTheyAre() throws Exception {
        TestDatabase database = TestDatabase.POSTGRES;
        String columns =
                "(id int PRIMARY KEY, days date[], clocks time(3)[], stamps timestamp[], moments timestamptz[])";
        database.execute("CREATE TABLE times_in " + columns + "; CREATE TABLE times_out " + columns + """
                ; INSERT INTO times_in VALUES (1, '{1582-10-10,NULL}', '{23:59:59.999}', '{"2024-03-31 02:30:00.123456"}',
                  '{"1800-01-01 00:00:00+00"}'), (2, '{}', NULL, '{NULL}', '{}'), (3, '{infinity}', '{}', '{-infinity}', '{infinity}')""");
        String declared = "(id INT PRIMARY KEY NOT ENFORCED, `days` ARRAY<DATE>, clocks ARRAY<TIME(3)>,"
                + " stamps ARRAY<TIMESTAMP(6)>, moments ARRAY<TIMESTAMP_LTZ(6)>)";
        SqlRun run = SqlRun.toEnd("CREATE TABLE a " + declared + database.with("times_in") + "CREATE TABLE b "
                + declared + database.with("times_out") + "INSERT INTO b SELECT * FROM a;");
        assertThat(run.letters()).isEmpty();
        assertThat(database.rows("SELECT * FROM times_out ORDER BY id"))
                .hasSize(3)
                .isEqualTo(database.rows("SELECT * FROM times_in ORDER BY id"));
    }

    @Test
    void valuesOfMariaDbStayWhatTheyAre() throws Exception {
        TestDatabase database = TestDatabase.MARIADB;
        String columns =
                "id int PRIMARY KEY, tiny tinyint, small smallint, big bigint, vast bigint unsigned, ok boolean, single float,"
                        + " twice double, amount decimal(20, 4), title longtext, short varchar(10), fixed char(4), bytes varbinary(10),"
                        + " day date, clock time, at datetime(6), document json, feeling enum('glad', 'sad')";
        database.execute("CREATE TABLE types_in (" + columns + "); CREATE TABLE types_out (" + columns + ")");
        database.execute("""
                INSERT INTO types_in VALUES (1, -128, -32768, -9223372036854775808, 18446744073709551615, true, 3.4028234e38, -2.25,
                  1234567890123456.7891, 'Grüße, 世界 🎉 "quoted"', 'short', 'ab', x'00ff10', '1969-12-31', '23:59:59',
                  '1969-12-31 23:59:59.123456', '{"a": [1, null, "ü"]}', 'sad'),
                  (2, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL)
                """);
        String declared =
                "`id` INT, `tiny` TINYINT, `small` SMALLINT, `big` BIGINT, `vast` DECIMAL(20, 0), `ok` BOOLEAN, `single` FLOAT, `twice` DOUBLE,"
                        + " `amount` DECIMAL(20, 4), `title` STRING, `short` VARCHAR(10), `fixed` CHAR(4), `bytes` BYTES, `day` DATE, `clock` TIME(0),"
                        + " `at` TIMESTAMP(6), `document` STRING, `feeling` STRING, PRIMARY KEY (id) NOT ENFORCED";
        SqlRun run = SqlRun.toEnd("CREATE TABLE a (" + declared + ")" + database.with("types_in") + "CREATE TABLE b ("
                + declared + ")" + database.with("types_out") + "INSERT INTO b SELECT * FROM a;");
        assertThat(run.letters()).isEmpty();
        assertThat(database.rows("SELECT * FROM types_out ORDER BY id"))
                .hasSize(2)
                .isEqualTo(database.rows("SELECT * FROM types_in ORDER BY id"));
        assertThat(database.rows("SELECT single + 0e0 FROM types_out ORDER BY id"))
                .isEqualTo(database.rows("SELECT single + 0e0 FROM types_in ORDER BY id"));
    }
}
