package io.millrace.conformance.database;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** Tables with PostgreSQL's types, whose columns take their values from lists, and changes to them. */
final class PostgresTables {
    /** @param values as text; NULL is added */
    record Column(String name, String type, List<String> values) {
        Column(String name, String type, String values) {
            this(name, type, List.of(values.split("\\|", -1)));
        }

        @Nullable
        Object value(int index) {
            return PostgresValues.parse(type, index < values.size() ? values.get(index) : null);
        }

        @Nullable
        Object any(Random random) {
            return value(random.nextInt(values.size() + 1));
        }
    }

    static final List<Column> COLUMNS = List.of(
            new Column("k", "int", "1|2|3|4"),
            new Column("n", "int", "-7|0|1|2|2|5|10|1000"),
            new Column("big", "bigint", "-5000000000|0|3|3|7|9000000000"),
            new Column("price", "numeric(10, 2)", "-2.50|0.00|0.25|2.68|2.68|10.00|99.99"),
            new Column("ratio", "float8", "-1.5|0|0.25|0.5|2.5|100"),
            new Column("name", "text", "|a|a|Ab|b c|north|South|é"),
            new Column("flag", "boolean", "true|false"),
            new Column("day", "date", "2024-02-29|2025-12-31|2026-01-31|2026-03-08"),
            new Column(
                    "timestamp",
                    "timestamp",
                    "2024-02-29T12:00:00|2026-01-31T23:59:59.999999|2026-03-08T23:59:00|2026-03-09T00:01:00|2026-03-09T00:07:30.5"),
            new Column(
                    "doc",
                    "jsonb",
                    "{}|{\"a\": 1, \"tags\": [\"x\", \"y\"]}|{\"a\": 2, \"b\": {\"c\": \"d\"}, \"tags\": []}|{\"a\": null, \"tags\": [\"x\", null]}"),
            new Column("tags", "text[]", "|x|x,y|y,NULL,z"));

    /** The same columns, with each kind of changes. */
    static final List<InputTable> TABLES = List.of(
            table("t", COLUMNS, InputTable.Stream.CHANGELOG),
            table("u", COLUMNS, InputTable.Stream.UPSERT),
            table("e", COLUMNS, InputTable.Stream.APPEND));

    static final List<String> TYPES = List.of(
            "CREATE TYPE stage AS ENUM ('placed', 'cooking', 'on the way', 'delivered')",
            "CREATE DOMAIN amount AS numeric(6, 2) CHECK (VALUE >= 0)",
            "CREATE COLLATION any_case (provider = icu, locale = 'und-u-ks-level2', deterministic = false)",
            "CREATE DOMAIN caseless AS text COLLATE any_case",
            "CREATE COLLATION phonebook (provider = icu, locale = 'de-u-co-phonebk-kn')",
            "CREATE DOMAIN german AS text COLLATE phonebook");

    /** For a project whose database has this default collation of ICU; empty for none. */
    static List<String> types(String locale) {
        return locale.isEmpty()
                ? TYPES
                : Stream.concat(
                                TYPES.stream(),
                                Stream.of("CREATE COLLATION \"default\" (provider = icu, locale = '" + locale + "')"))
                        .toList();
    }

    /** Functions in SQL over the {@link #TABLES}. */
    static final List<String> FUNCTIONS = lines("sql-functions.sql");

    /** Of the types that are stored as text. */
    static final List<Column> TYPED_COLUMNS = List.of(
            new Column("k", "int", "1|2|3"),
            new Column("name", "text", "a|A|ab |placed|ann@x.org"),
            new Column("status", "stage", "placed|cooking|on the way|delivered"),
            new Column("steps", "stage[]", "|placed|delivered,cooking|cooking,NULL,placed"),
            new Column("email", "citext", "Ann@x.org|ann@X.org|bo@x.org|Cy@y.org|a"),
            new Column("code", "char(3)", "a  |ab |abc|B  |   "),
            new Column(
                    "address",
                    "inet",
                    "9.1.1.1|10.0.0.2|10.0.0.10/8|10.0.0.0/24|::1|2001:db8::8:0:1/64|::ffff:1.2.3.4"),
            new Column("took", "interval", "1 day|24:00:00|09:00:00|100:00:00|1 mon|-00:00:01.5"),
            new Column("token", "uuid", "0a1b2c3d-0000-4000-8000-00000000000a|f0000000-0000-4000-8000-00000000000b"),
            new Column("spot", "point", "(1,2)|(0.5,-3)"));

    static final List<InputTable> WITH_TYPED = Stream.concat(
                    TABLES.stream(), Stream.of(table("typed", TYPED_COLUMNS, InputTable.Stream.CHANGELOG)))
            .toList();

    private PostgresTables() {}

    /** Its first column is the key {@code id}. */
    static InputTable table(String name, List<Column> columns, InputTable.Stream stream) {
        List<Field> fields = new ArrayList<>(List.of(new Field("id", "int", false)));
        columns.forEach(column -> fields.add(new Field(column.name, column.type, true)));
        return new InputTable(name, fields, stream == InputTable.Stream.APPEND ? 0 : 1, stream, -1);
    }

    static List<TableData> data(long seed) {
        Random random = new Random(seed);
        return TABLES.stream()
                .map(table -> new TableData(table, changes(table.stream(), COLUMNS, random)))
                .toList();
    }

    static List<TableData> dataWithTyped(long seed) {
        return Stream.concat(
                        data(seed).stream(),
                        Stream.of(new TableData(
                                WITH_TYPED.get(TABLES.size()),
                                changes(InputTable.Stream.CHANGELOG, TYPED_COLUMNS, new Random(seed)))))
                .toList();
    }

    private static List<Change> changes(InputTable.Stream stream, List<Column> columns, Random random) {
        return changes(stream, columns, 1, random);
    }

    /** @param dozens about how many dozen rows remain */
    static List<Change> changes(InputTable.Stream stream, List<Column> columns, int dozens, Random random) {
        List<Change> changes = new ArrayList<>();
        Map<Integer, List<@Nullable Object>> present = new HashMap<>();
        boolean isLog = stream == InputTable.Stream.CHANGELOG;
        for (int step = 0; step < dozens * (stream == InputTable.Stream.APPEND ? 12 : 30); step++) {
            int id = stream == InputTable.Stream.APPEND ? step : random.nextInt(14 * dozens);
            List<@Nullable Object> old = present.remove(id);
            if (old != null && random.nextInt(4) == 0) {
                changes.add(new Change(id, RowKind.DELETE, old));
                continue;
            } else if (old != null && isLog) {
                changes.add(new Change(id, RowKind.UPDATE_BEFORE, old));
            }
            List<@Nullable Object> row = new ArrayList<>(List.of(id));
            columns.forEach(column -> row.add(column.any(random)));
            present.put(id, row);
            changes.add(new Change(
                    id,
                    old == null && stream != InputTable.Stream.UPSERT ? RowKind.INSERT : RowKind.UPDATE_AFTER,
                    row));
        }
        return changes;
    }

    /** The lines of a file of this package's tests, without comments. */
    static List<String> lines(String resource) {
        try (InputStream in = PostgresTables.class.getResourceAsStream("/postgres/" + resource)) {
            return new String(Objects.requireNonNull(in, resource).readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("--"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
