package io.millrace.sql;

import io.millrace.plan.postgres.TextType;
import io.millrace.planner.ReadDefinitions;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlFile;
import io.millrace.serve.rights.UserRights;
import io.millrace.serve.store.Checkpoint;
import io.millrace.serve.store.RowTable;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.Scannable;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Customers, orders and items in small segments, with a plain view. */
final class OrderTables implements AutoCloseable {
    static final String SCHEMA = """
        CREATE TABLE customers (id uuid PRIMARY KEY, email text, country text);
        CREATE TABLE orders (id bigint PRIMARY KEY, customer uuid, status text, total numeric(12, 2), placed timestamptz, score float8);
        CREATE TABLE items (order_id bigint, line int, quantity int, PRIMARY KEY (order_id, line));
        CREATE VIEW listed AS SELECT o.*, c.email, c.country FROM orders o LEFT JOIN customers c ON c.id = o.customer;
        """;

    private static final String UUID_TYPE =
            TextType.of(TextType.Family.UUID).storage().asSummaryString();
    private static final int SEGMENT_ROWS = 200;

    final MemoryProject project;

    /** A row, which also has its key. */
    record Put(String table, String json) {}

    OrderTables(SqlDialect dialect, boolean hasIndexes) {
        this.project = new MemoryProject(dialect == SqlDialect.POSTGRES ? new Relations() : ProjectRelations.NONE);

        add(
                "customers",
                1,
                hasIndexes ? "lower(email); country" : "",
                "id " + UUID_TYPE,
                "email STRING",
                "country STRING");
        add(
                "orders",
                1,
                hasIndexes ? "customer; placed, id; status, total DESC; total; score DESC" : "",
                "id BIGINT",
                "customer " + UUID_TYPE,
                "status STRING",
                "total DECIMAL(12, 2)",
                "placed TIMESTAMP_LTZ(6)",
                "score DOUBLE");
        add("items", 2, hasIndexes ? "(quantity * 2)" : "", "order_id BIGINT", "line INT", "quantity INT");
    }

    private void add(String name, int keySize, String indexes, String... declared) {
        List<TableColumn> columns = Stream.of(declared)
                .map(each -> new TableColumn(each.split(" ", 2)[0], each.split(" ", 2)[1]))
                .toList();
        ServedTable table = project.tables.register(TableDescriptor.keyed(
                        name,
                        columns,
                        columns.stream().limit(keySize).map(TableColumn::name).toList(),
                        name)
                .indexedBy(indexes));
        table.restore(new Checkpoint("", Map.of(), 0, Map.of(), 0, 0, null), new RowTable(table.codec(), SEGMENT_ROWS));
    }

    static String uuid(int number) {
        return "00000000-0000-0000-0000-%012d".formatted(number);
    }

    static Instant time(int minutes) {
        return Instant.parse("2024-01-01T00:00:00Z").plusSeconds(60L * minutes);
    }

    /** An order with two items, and for each fifth a customer. Some values are NULL, and many tie. */
    static List<Put> rowsOf(int order, int orders, Random random) {
        Function<Object, String> value = given -> order > 50 && random.nextInt(20) == 0 ? "null" : "\"" + given + "\"";
        List<Put> rows = new ArrayList<>();
        rows.add(new Put(
                "orders",
                "{\"id\":%d,\"customer\":%s,\"status\":%s,\"total\":%s,\"placed\":%s,\"score\":%s}"
                        .formatted(
                                order,
                                value.apply(uuid(order <= 50 ? order : random.nextInt(orders / 4))),
                                value.apply("s" + random.nextInt(4)),
                                value.apply(BigDecimal.valueOf(random.nextInt(200) * 25L - 500, 2)),
                                value.apply(time(random.nextInt(orders / 2))),
                                value.apply(List.of("NaN", "-0", "0", "1.5", "-Infinity")
                                        .get(random.nextInt(5))))));
        for (int line = 0; line < 2; line++) {
            rows.add(new Put(
                    "items",
                    "{\"order_id\":%d,\"line\":%d,\"quantity\":%s}"
                            .formatted(order, line, value.apply(random.nextInt(50)))));
        }
        if (order % 5 == 0) {
            rows.add(new Put(
                    "customers",
                    "{\"id\":\"%s\",\"email\":%s,\"country\":%s}"
                            .formatted(
                                    uuid(order / 5),
                                    value.apply("User" + order / 5 + "@example.com"),
                                    value.apply("c" + random.nextInt(9)))));
        }
        return rows;
    }

    void put(Put row) {
        Shop.put(project.tables.find(row.table).orElseThrow(), row.json);
    }

    long visited() {
        return project.tables.all().stream().mapToLong(ServedTable::rowsVisited).sum();
    }

    @Override
    public void close() {
        project.close();
        project.tables.all().forEach(ServedTable::release);
    }

    private static final class Relations implements ProjectRelations {
        private final ReadDefinitions definitions;

        Relations() {
            Definitions all = new Definitions();
            all.add(Script.read(List.of(new SqlFile("schema", SCHEMA)), SqlDialect.POSTGRES.asVariables()), true);
            this.definitions = new ReadDefinitions(all, Set.of());
        }

        @Override
        public ReadDefinitions definitions() {
            return definitions;
        }

        @Override
        public List<ProjectRelations.Relation> list() {
            return List.of();
        }

        @Override
        public void describe(String name, boolean isRead) {}

        @Override
        public boolean mayRead(String name, UserRights rights) {
            return false;
        }

        @Override
        public Scannable rows(String name, ProjectRelations.Reader reader) {
            return NONE.rows(name, reader);
        }
    }
}
