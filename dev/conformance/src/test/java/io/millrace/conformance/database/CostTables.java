package io.millrace.conformance.database;

import io.millrace.conformance.database.InputTable.Stream;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The tables of the {@link CostOracle} at one size. With skew, half of all rows refer to the same row of another table. */
final class CostTables {
    private static final LocalDateTime START = LocalDateTime.of(2024, 1, 1, 0, 0);
    private static final Instant OPENED = Instant.parse("2024-01-01T00:00:00Z");
    private static final Set<String> TPCH_REFERENCES = Set.of("o_custkey", "l_partkey", "l_suppkey");
    private static final double TPCH_ORDERS = 1_500_000;

    private final int size;
    private final boolean isSkewed;
    private final Random random;

    /**
     * @param rows of a table that only gets insertions, the last {@link CostRun#EPOCHS} come one by one
     * @param grows whether it is larger at a larger size. Only such tables are changed
     */
    record Table(InputTable input, List<List<@Nullable Object>> rows, boolean grows) {}

    CostTables(int size, boolean isSkewed, long seed) {
        this.size = size;
        this.isSkewed = isSkewed;
        this.random = new Random(seed);
    }

    /** The shop of {@code millrace bench database}, and events with their reference tables, in PostgreSQL's types. */
    List<Table> ordinary() {
        int customers = size / 5;
        int products = size / 5;
        return List.of(
                keyed("countries", "id int,name text", 25, false, i -> List.of(i, "Country " + i)),
                keyed(
                        "campaigns",
                        "id int,starts_at timestamptz,ends_at timestamptz",
                        200,
                        false,
                        i -> List.of(i, OPENED.plusSeconds(3600L * 88 * i), OPENED.plusSeconds(3600L * (88 * i + 72)))),
                keyed(
                        "products",
                        "id int,category text,name text",
                        products,
                        true,
                        i -> List.of(i, "Category " + i % 40, "Product " + i)),
                keyed(
                        "customers",
                        "id uuid,email text,name text,country_id int",
                        customers,
                        true,
                        i -> List.of(uuid(i), "customer" + i + "@example.com", "Customer " + i, reference(25))),
                keyed(
                        "orders",
                        "id uuid,number bigint,customer_id uuid,status text,placed_at timestamptz,total numeric(12, 2),shipping jsonb",
                        size,
                        true,
                        i -> List.of(
                                uuid(i),
                                (long) i,
                                uuid(reference(customers)),
                                "status " + reference(3),
                                OPENED.plusSeconds(730L * 86_400 * i / size),
                                BigDecimal.valueOf((long) (500 - 10_000 * Math.log(1 - random.nextDouble())), 2),
                                "{\"city\": \"City " + i % 99 + "\"}")),
                keyed(
                        "items",
                        "id bigint,order_id uuid,product_id int,quantity int,price numeric(10, 2)",
                        2 * size,
                        true,
                        i -> List.of(
                                (long) i,
                                uuid(reference(size)),
                                reference(products),
                                1 + i % 4,
                                BigDecimal.valueOf(100 + random.nextInt(6000), 2))),
                keyed("staff", "id int,boss int", size, true, i -> List.of(i, (i - 1) / 8 - (i == 0 ? 1 : 0))),
                keyed(
                        "ranges",
                        "id int,low int,high int,first_ip inet,last_ip inet,first_code text,last_code text",
                        size,
                        true,
                        i -> List.of(
                                i,
                                25 * i,
                                25 * i + 24,
                                address(25 * i),
                                address(25 * i + 24),
                                code(25 * i),
                                code(25 * i + 24))),
                keyed(
                        "zones",
                        "id int,x int,y int,south float8,north float8,west float8,east float8",
                        size,
                        true,
                        this::zone),
                keyed(
                        "prices",
                        "id int,merchant int,price int,ts timestamp(3)",
                        size,
                        true,
                        i -> List.of(i, reference(size / 5), random.nextInt(1000), START.plusSeconds(i))),
                events("events"),
                events("clicks"));
    }

    private List<Object> zone(int i) {
        int x = i % side() * 10;
        int y = i / side() * 10;
        return List.of(i, x, y, degrees(y), degrees(y + 10), degrees(x), degrees(x + 10));
    }

    private int side() {
        return (int) Math.sqrt(size);
    }

    private static double degrees(int units) {
        return 48 + units / 10_000.0;
    }

    /** One a second. */
    private Table events(String name) {
        List<Field> fields = fields(
                "id int,merchant int,card int,amount int,x int,y int,lat float8,lon float8,ip inet,code text,ts timestamp(3)");
        return new Table(
                new InputTable(name, fields, 0, Stream.APPEND, 0),
                rows(size + CostRun.EPOCHS, i -> {
                    int amount = random.nextInt(25 * size);
                    int x = random.nextInt(10 * side());
                    int y = random.nextInt(10 * side());
                    return List.of(
                            i,
                            reference(size / 5),
                            random.nextInt(1_000_000),
                            amount,
                            x,
                            y,
                            degrees(y),
                            degrees(x),
                            address(amount),
                            code(amount),
                            START.plusSeconds(i));
                }),
                true);
    }

    /** With {@code size} orders, in Flink's types. */
    List<Table> tpch() {
        List<Table> tables = new ArrayList<>();
        for (TableData data : Tpch.tables(false, size / TPCH_ORDERS)) {
            InputTable table = data.table();
            List<List<@Nullable Object>> rows = data.changes().stream()
                    .<List<@Nullable Object>>map(change -> new ArrayList<>(change.values()))
                    .toList();
            for (List<@Nullable Object> row : rows) {
                boolean isHot = isSkewed && random.nextBoolean();
                for (int column = 0; isHot && column < row.size(); column++) {
                    if (TPCH_REFERENCES.contains(table.fields().get(column).name())) {
                        row.set(column, rows.get(0).get(column));
                    }
                }
            }
            tables.add(new Table(
                    new InputTable(table.name(), table.fields(), table.keySize(), Stream.UPSERT, -1),
                    rows,
                    !List.of("nation", "region").contains(table.name())));
        }
        return tables;
    }

    private int reference(int rows) {
        return isSkewed && random.nextBoolean() ? 0 : random.nextInt(rows);
    }

    private static String uuid(int number) {
        return new UUID(number * 0x9E3779B97F4A7C15L, number).toString();
    }

    private static String address(int number) {
        return "10." + (number >> 16) + "." + (number >> 8 & 255) + "." + (number & 255);
    }

    /** With a long common prefix. */
    private static String code(int number) {
        return String.format(Locale.ROOT, "article-%08d", number);
    }

    private static Table keyed(String name, String columns, int count, boolean grows, IntFunction<List<Object>> row) {
        return new Table(new InputTable(name, fields(columns), 1, Stream.UPSERT, -1), rows(count, row), grows);
    }

    private static List<List<@Nullable Object>> rows(int count, IntFunction<List<Object>> row) {
        return IntStream.range(0, count)
                .<List<@Nullable Object>>mapToObj(i -> new ArrayList<>(row.apply(i)))
                .toList();
    }

    /** @param columns separated by commas without a space */
    private static List<Field> fields(String columns) {
        return List.of(columns.split(",(?! )")).stream()
                .map(column -> column.split(" ", 2))
                .map(parts -> new Field(parts[0], parts[1], false))
                .toList();
    }
}
