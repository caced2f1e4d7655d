package io.millrace.app.projects;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A schema of PostgreSQL that a project imports, with the types that only an import declares as what they are, and a table without a key. An
 * application writes to it and migrates it at random. Its views have to give the database's rows, in the database's text.
 */
final class ImportedSchema {
    private static final int KEYS = 12;

    /** A type and its values on each line. Each also occurs as an array. */
    private static final List<List<String>> TYPES =
            """
            jsonb | {"b": [1.50, null], "aa": "ü"} | null | "a,b"
            json | { "a" : 1, "a": 2 } | []
            uuid | A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11
            interval | 0 | -1 year -2 mons +3 days -04:05:06.789 | 100 hours 0.000001 s | -0.5 s | 1 day
            interval day to second(2) | 3 days 01:02:03.45
            char(4) | a | ü b | 1234
            citext | Ab | {"
            inet | 192.0.2.1 | 192.0.2.1/24 | 2001:db8::1
            cidr | 192.0.2.0/24
            mood | glad | it's, odd
            positive | 1 | 2147483647
            birthday | 2024-02-29
            flag | t | f
            moment | 2024-03-31 02:30:00.123456
            span | 1 mon 00:00:01
            xml | <a b="ü">&amp;</a>
            point | (1,-0.5) | (1e20,1.5e-7) | (NaN,Infinity)
            polygon | ((0,0),(1,1.25),(2,0))
            circle | <(0,0),1>
            line | {1,2,3.5}
            lseg | [(0,0),(1,1)]
            path | [(0,0),(1,1)] | ((0,0),(1,1))
            hstore | bb=>1, a=>NULL, ccc=>"x y"
            bit(1) | 0 | 1
            varbit | 0010
            macaddr | 08:00:2b:01:02:03
            timetz | 10:00:00.5+05:45
            oid | 4294967295
            tsvector | a:1 fat:2B
            int4range | empty | [1,5]
            pg_lsn | 16/B374D848
            pair | (1,"a, b") | (,)
            """.lines().map(line -> List.of(line.split(" \\| "))).toList();

    private static final Map<String, String> VIEWS = Map.of(
            "copied", "SELECT * FROM typed",
            "bagged", "SELECT n, note FROM bag",
            "stages",
                    "SELECT stage < 'done' AS is_open, max(stage) AS latest, count(DISTINCT email) AS buyers, sum(rate * 10000)::int AS rate,"
                            + " max(amount) AS amount, count(*) FILTER (WHERE code = 'a') AS coded FROM orders GROUP BY 1");

    private final SourceDatabase database;
    private final String name;
    private final Path folder;
    private final Random random;
    private final List<String> migrations = new ArrayList<>(List.of(
            "ALTER TABLE orders DROP unread",
            "ALTER TABLE orders ALTER rate TYPE numeric(6, 4)",
            "ALTER TABLE orders ALTER amount TYPE bigint; UPDATE orders SET amount = amount + 5000000000",
            "ALTER TABLE orders ALTER code TYPE char(5)",
            "ALTER TYPE stage ADD VALUE 'packed' BEFORE 'done'",
            "ALTER TYPE stage RENAME VALUE 'new' TO 'fresh'",
            "ALTER TABLE typed ADD added interval DEFAULT '1 day'",
            "ALTER TABLE bag DROP unread",
            "ALTER TABLE bag ADD added int DEFAULT 7",
            "TRUNCATE bag"));
    private final List<String> migrated = new ArrayList<>();

    ImportedSchema(SourceDatabase database, long seed, Path folder) {
        this.database = database;
        this.name = "imported" + seed;
        this.folder = folder;
        this.random = new Random(new SplittableRandom(seed).nextLong());
        Collections.shuffle(migrations, random);
    }

    void create() throws Exception {
        String columns = IntStream.range(0, TYPES.size())
                .mapToObj(i ->
                        ", c%1$d %2$s, a%1$d %2$s[]".formatted(i, TYPES.get(i).get(0)))
                .collect(Collectors.joining());
        execute("CREATE SCHEMA " + name + "; CREATE TYPE stage AS ENUM ('new', 'done', 'cancelled');"
                + " CREATE DOMAIN flag AS boolean; CREATE DOMAIN moment AS timestamp; CREATE DOMAIN span AS interval;"
                + " CREATE TABLE typed (id int PRIMARY KEY" + columns + ");"
                + " CREATE TABLE orders (id int PRIMARY KEY, stage stage, email citext, code char(3), rate numeric(4, 2), amount int, unread text);"
                + " CREATE TABLE bag (n int, note text, unread int); ALTER TABLE bag REPLICA IDENTITY FULL");
        burst();
        Files.writeString(
                folder.resolve(name + ".sql"),
                "CREATE SERVER %1$s WITH (%2$s); IMPORT FOREIGN SCHEMA %1$s FROM SERVER %1$s INTO %1$s;"
                        .formatted(name, database.cdcOptions()));
        Files.writeString(
                folder.resolve(name + "_views.sql"),
                "SET 'table.sql-dialect' = 'postgres'; SET search_path = " + name + ";\n"
                        + VIEWS.entrySet().stream()
                                .map(view ->
                                        "CREATE MATERIALIZED VIEW " + view.getKey() + " AS " + view.getValue() + ";\n")
                                .sorted()
                                .collect(Collectors.joining()));
    }

    /** Runs half of the migrations. */
    void migrate() throws SQLException {
        for (String migration : migrations.subList(migrated.size(), migrated.size() + migrations.size() / 2)) {
            execute(migration);
            migrated.add(migration);
        }
        burst();
    }

    void burst() throws SQLException {
        execute(Stream.generate(() -> transaction(random)).limit(KEYS).collect(Collectors.joining()));
    }

    /** Commits transactions until it is told to stop, and outlasts restarts of the database. */
    void write(CountDownLatch stop) throws Exception {
        Random own = new Random(random.nextLong());
        while (!stop.await(own.nextInt(1_000), TimeUnit.MILLISECONDS)) {
            try {
                execute(transaction(own));
            } catch (SQLException e) {
                if (!String.valueOf(e.getSQLState()).matches("(08|57).*")) {
                    throw e;
                }
            }
        }
    }

    private static String transaction(Random random) {
        String values = TYPES.stream()
                .map(type -> ", " + value(type, random) + ", ARRAY[" + value(type, random) + ", " + value(type, random)
                        + "]")
                .collect(Collectors.joining());
        return """
                BEGIN; DELETE FROM typed WHERE id = %1$d; INSERT INTO typed VALUES (%1$d%3$s);
                DELETE FROM orders WHERE id = %1$d;
                INSERT INTO orders VALUES (%1$d, (enum_range(NULL::stage))[1 + %2$d %% 4], (ARRAY['a@b', 'A@B', 'c'])[1 + %1$d %% 3], 'a', %2$d / 7.0, %2$d);
                INSERT INTO bag SELECT %1$d, nullif(%2$d %% 2, 0) FROM generate_series(0, %2$d %% 3);
                UPDATE bag SET n = %1$d WHERE ctid = (SELECT ctid FROM bag OFFSET %2$d LIMIT 1);
                DELETE FROM bag WHERE ctid IN (SELECT ctid FROM bag WHERE n = %2$d LIMIT 2); COMMIT;
                """.formatted(random.nextInt(KEYS), random.nextInt(KEYS), values);
    }

    private static String value(List<String> type, Random random) {
        int index = random.nextInt(type.size());
        return (index == 0 ? "NULL" : "'" + type.get(index).replace("'", "''") + "'") + "::" + type.get(0);
    }

    /** Empty if every view has the database's rows. */
    List<String> differences(Server server) throws SQLException {
        List<String> found = new ArrayList<>();
        try (Connection source = connect()) {
            for (Map.Entry<String, String> view : VIEWS.entrySet()) {
                List<String> expected = cells(source, view.getValue());
                try {
                    List<String> actual = cells(server.sql(), "SELECT * FROM " + name + "." + view.getKey());
                    actual.removeIf(expected::remove);
                    if (!actual.isEmpty() || !expected.isEmpty()) {
                        found.add(view.getKey() + " has "
                                + actual.stream().limit(20).toList() + " instead of "
                                + expected.stream().limit(20).toList());
                    }
                } catch (SQLException e) {
                    found.add(e.toString());
                }
            }
        }
        return found;
    }

    /** Each value with its column and the first value of its row. */
    private static List<String> cells(Connection connection, String query) throws SQLException {
        List<String> cells = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query + " ORDER BY 1")) {
            while (rows.next()) {
                for (int i = 2; i <= rows.getMetaData().getColumnCount(); i++) {
                    cells.add(rows.getString(1) + "." + rows.getMetaData().getColumnLabel(i) + "=" + rows.getString(i));
                }
            }
        }
        return cells;
    }

    void removeViews() throws IOException {
        Files.delete(folder.resolve(name + "_views.sql"));
    }

    private Connection connect() throws SQLException {
        Connection connection = database.connect();
        try (Statement statement = connection.createStatement()) {
            statement.execute("SET search_path = " + name + ", public");
        }
        return connection;
    }

    private void execute(String sql) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    @Override
    public String toString() {
        return name + " after " + migrated;
    }
}
