package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.pipeline.ProjectFormat;
import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.base.FileTrees;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.ProducerProfile;
import io.millrace.testkit.NodePackage;
import io.millrace.testkit.PostgresServer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSetMetaData;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.flink.table.functions.ScalarFunction;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** PostgreSQL's types and the views' meaning, as the clients of a running project get them. */
@Tag("slow")
class ApplicationTypesTest {
    private static final String ID = "0a1b2c3d-0000-4000-8000-00000000000a";
    private static final String SCHEMA = """
            CREATE EXTENSION citext;
            CREATE TYPE status AS ENUM ('new', 'shipped', 'done');
            CREATE DOMAIN amount AS numeric(8, 2) CHECK (VALUE >= 0);
            CREATE TABLE customers (id uuid PRIMARY KEY, email citext, prefs jsonb, since timestamptz, country char(2),
              address inet, patience interval, tags text[]);
            CREATE TABLE orders (id serial PRIMARY KEY, customer uuid, status status DEFAULT 'new', total amount);
            CREATE VIEW open_orders AS SELECT * FROM orders WHERE status < 'done';
            CREATE FUNCTION doubled(n int) RETURNS int RETURN 2 * n;""";

    @TempDir
    private Path folder;

    /** For the test of reads that need the engine. */
    public static final class Negated extends ScalarFunction {
        private static final long serialVersionUID = 1L;

        public Integer eval(Integer number) {
            return -number;
        }
    }

    private RunningFolder start(boolean isNested, int pipelines) throws Exception {
        Files.writeString(
                folder.resolve("millrace.yaml"),
                "dialect: postgres\n" + (isNested ? "" : "json-strings: [events, copies]\n"));
        Files.writeString(folder.resolve("schema.sql"), SCHEMA);
        RunningFolder up = new RunningFolder(folder, pipelines);
        up.addReplica();
        try (PortScript port = up.port()) {
            RunningFolder.until(
                    "it takes writes",
                    () -> port.run("DELETE FROM orders; DELETE FROM customers").equals("0 0"));
        }
        return up;
    }

    private static String topic(String name) {
        return " WITH (connector = 'kafka', topic = '" + name
                + "', properties.bootstrap.servers = '${BROKER}', scan.startup.mode = 'earliest-offset', format = 'json');\n";
    }

    @Test
    @Tag("programs")
    void librariesOfNodeDecodeWhatTheyDoFromPostgres() throws Exception {
        NodePackage node = NodePackage.install(
                "applications",
                "--legacy-peer-deps",
                "pg@8.23.1",
                "postgres@3.4.12",
                "drizzle-orm@0.45.4",
                "kysely@0.28.8");
        String script = Files.readString(Path.of("src/test/resources/clients/application.js"));
        try (PostgresServer postgres = PostgresServer.start();
                RunningFolder up = start(true, 0)) {
            postgres.execute(SCHEMA);
            List<String> expected = node.run(
                            script,
                            postgres.jdbcUrl()
                                    .replace("jdbc:postgresql://", "postgresql://" + PostgresServer.USER + "@"))
                    .lines()
                    .toList();
            assertThat(expected).hasSize(30).allMatch(line -> line.startsWith("bad") == line.contains(" fails "));
            assertThat(node.run(script, up.place().sql().replace("://", "://ann@"))
                            .lines())
                    .containsExactlyElementsOf(expected);
        }
    }

    @Test
    @Tag("programs")
    @Tag("extended")
    void aDatabaseSinkGetsTheTypes() throws Exception {
        String columns =
                "(id uuid %s, status status, doc jsonb, took interval, code char(3), email citext, address inet, past status[], words tsvector)";
        try (PostgresServer postgres = PostgresServer.start()) {
            postgres.execute(SCHEMA + "CREATE TABLE copies " + columns.formatted("PRIMARY KEY"));
            Files.writeString(
                    folder.resolve("copies.sql"),
                    "CREATE TABLE events " + columns.formatted("") + topic("events") + "CREATE TABLE copies "
                            + columns.formatted("PRIMARY KEY")
                            + " WITH (connector = 'jdbc', url = '" + postgres.jdbcUrl() + "', username = '"
                            + PostgresServer.USER + "', password = 'none', table-name = 'copies');"
                            + "INSERT INTO copies SELECT * FROM events ON CONFLICT DO DEDUPLICATE;");
            try (RunningFolder up = start(true, 1)) {
                up.post(
                        "/api/topics/events",
                        List.of(
                                Map.of("id", ID),
                                Map.of(
                                        "id",
                                        ID.toUpperCase(Locale.ROOT),
                                        "status",
                                        "done",
                                        "doc",
                                        List.of(1),
                                        "took",
                                        "P1DT2H",
                                        "code",
                                        "x",
                                        "email",
                                        "Ab",
                                        "address",
                                        "10.0.0.1/32",
                                        "past",
                                        List.of("new"),
                                        "words",
                                        "a b")));
                RunningFolder.until(
                        "the sink has it",
                        () -> postgres.execute("TABLE copies").contains("done"));
                assertThat(postgres.execute("TABLE copies"))
                        .isEqualTo(ID + "|done|[1]|1 day 02:00:00|x  |Ab|10.0.0.1|{new}|'a' 'b'");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void comparisonsAreRightEverywhereAndJsonIsNestedUnlessATableHasStrings(boolean isNested) throws Exception {
        Files.writeString(
                folder.resolve("latest.sql"),
                "CREATE TABLE events (id uuid, status status, doc jsonb)" + topic("events")
                        + "CREATE MATERIALIZED VIEW latest AS SELECT DISTINCT ON (id) * FROM events ORDER BY id, status DESC;");
        Files.writeString(
                folder.resolve("late.sql"),
                "CREATE MATERIALIZED VIEW late AS SELECT count(*) AS n FROM latest WHERE status > 'shipped' AND doc @> '{\"a\": 1}';");
        Files.writeString(
                folder.resolve("copies.sql"),
                "CREATE TABLE copies (doc jsonb)" + topic("copies")
                        + "INSERT INTO copies SELECT doc FROM events WHERE status = 'done';"
                        + "CREATE TABLE lines (line text)" + topic("copies").replace("'json'", "'raw'"));

        try (RunningFolder up = start(isNested, 3);
                PortScript port = up.port();
                Connection db = PortScript.connect("jdbc:" + up.place().sql(), "extended")) {
            up.post(
                    "/api/topics/events",
                    List.of(
                            Map.of("id", ID, "status", "shipped"),
                            Map.of("id", ID.toUpperCase(Locale.ROOT), "status", "done", "doc", Map.of("a", 1))));
            up.awaitRows("late", "1");
            assertThat(port.run("SELECT id, status FROM latest WHERE status > 'new'"))
                    .isEqualTo("[" + ID + "|done]");
            assertThat(up.get("/api/tables/latest/" + ID.toUpperCase(Locale.ROOT))
                            .get("doc")
                            .isObject())
                    .isTrue();
            RunningFolder.until("the sink has it", () -> port.run("TABLE lines").startsWith("[{"));
            assertThat(port.run("SELECT jsonb_typeof(line::jsonb -> 'doc') FROM lines"))
                    .isEqualTo(isNested ? "[object]" : "[string]");
            for (String condition : List.of("true", "id = '" + ID + "'")) {
                try (PreparedStatement query = db.prepareStatement("SELECT id, doc FROM latest WHERE " + condition)) {
                    ResultSetMetaData columns = query.getMetaData();
                    assertThat(columns.getColumnTypeName(1) + " " + columns.getColumnTypeName(2))
                            .isEqualTo("uuid jsonb");
                }
            }
            for (String large : List.of("repeat(status::text, 500000000)", "format('%2000000000s', status)")) {
                assertThat(port.run("SELECT " + large + " FROM latest")).contains("too much memory");
            }
        }
    }

    @Test
    @Tag("extended")
    void whatOnlyTheEngineComputesCanBeRead() throws Exception {
        Files.writeString(
                folder.resolve("more.sql"),
                "CREATE FUNCTION negated AS '" + Negated.class.getName() + "';"
                        + "CREATE TABLE ticks (n int, ts timestamp(3), WATERMARK FOR ts AS ts)" + topic("ticks")
                        + "CREATE MATERIALIZED VIEW kept AS SELECT n FROM ticks;");
        try (RunningFolder up = start(true, 1);
                PortScript port = up.port();
                Connection db = PortScript.connect("jdbc:" + up.place().sql(), "extended");
                PreparedStatement query = db.prepareStatement(
                        "SELECT negated(id + ?), status FROM open_orders WHERE status >= ? ORDER BY status DESC, total LIMIT ?")) {
            port.run(
                    "INSERT INTO orders (status, total) VALUES ('new', 1), ('shipped', 3), ('shipped', 2), ('done', 0)");
            query.setInt(1, 10);
            query.setString(2, "new");
            query.setInt(3, 1);
            assertThat(PortScript.rows(query.executeQuery())).isEqualTo("[-13|shipped]");
            assertThat(port.run(
                            "SET TIME ZONE 'Asia/Kolkata'; SELECT negated(1), (timestamptz '2026-01-01 00:00Z')::text"))
                    .isEqualTo("0 [-1|2026-01-01 05:30:00+05:30]");
            assertThat(
                            port.run(
                                    "SELECT count(*) OVER (ORDER BY nullif(total, 0)::float8 RANGE BETWEEN 'inf' PRECEDING AND UNBOUNDED FOLLOWING) FROM orders"))
                    .isEqualTo("[1, 4, 4, 4]");
            assertThat(port.run("SELECT negated(1), '${HOME}'")).contains("Variables and secrets");
            assertThat(port.run(" SELECT negated(1) FROM 'schema.csv'")).contains("cannot read files");

            up.post(
                    "/api/topics/ticks",
                    List.of(Map.of("n", 1, "ts", "2026-01-01 00:00:01"), Map.of("n", 5, "ts", "2026-01-01 00:00:02")));
            assertThat(
                            port.run(
                                    "SELECT * FROM ticks MATCH_RECOGNIZE (ORDER BY ts MEASURES b.n - a.n AS rise PATTERN (a b) DEFINE b AS b.n > a.n)"))
                    .isEqualTo("[4]");
            assertThat(
                            port.run(
                                    "SELECT window_end, sum(n) FROM TUMBLE(ticks, ts, interval '1 minute') GROUP BY window_start, window_end"))
                    .isEqualTo("[2026-01-01 00:01:00|6]");
        }
    }

    @Test
    void anEarlierReleasesSinkKeepsItsStrings() throws Exception {
        Files.writeString(
                folder.resolve("copies.sql"),
                "CREATE TABLE events (doc jsonb)" + topic("events") + "CREATE TABLE copies (doc jsonb)"
                        + topic("copies") + "INSERT INTO copies SELECT doc FROM events; CREATE TABLE lines (line text)"
                        + topic("copies").replace("'json'", "'raw'"));
        String first = "{\"doc\":\"[1]\"}";
        try (RunningFolder up = start(false, 1);
                PortScript port = up.port()) {
            up.post("/api/topics/events", List.of(Map.of("doc", "[1]")));
            RunningFolder.until("the sink has it", () -> port.run("TABLE lines").equals("[" + first + "]"));
        }
        Files.writeString(folder.resolve("millrace.yaml"), "dialect: postgres\n");
        ProjectFormat.beside(folder.resolve(".millrace/broker/pipelines")).write(4);
        try (RunningFolder up = new RunningFolder(folder, 1);
                PortScript port = up.port()) {
            assertThat(folder.resolve("millrace.yaml"))
                    .hasContent("dialect: postgres\njson-strings: ['copies', 'events']\n");
            up.post("/api/topics/events", List.of(Map.of("doc", List.of(2))));
            RunningFolder.until(
                    "the sink has both", () -> port.run("TABLE lines").contains("[2]"));
            assertThat(port.run("TABLE lines")).isEqualTo("[" + first + ", " + first.replace('1', '2') + "]");
        }
    }

    @Test
    void aNewMachineFindsTheStringsOfAnEarlierReleaseInTheStateStore(@TempDir Path store) throws Exception {
        Files.writeString(folder.resolve("millrace.yaml"), "dialect: postgres\njson-strings: [events]\n");
        Files.writeString(
                folder.resolve("docs.sql"),
                "CREATE TABLE events (doc jsonb)" + topic("events")
                        + "CREATE MATERIALIZED VIEW n AS SELECT count(doc) AS n FROM events");
        try (EmbeddedBroker log = EmbeddedBroker.start(BrokerOptions.onAnyPort().withAutoCreateTopics(true))) {
            String[] options = {"--broker=" + log.bootstrapServers(), "--state-store=" + store};
            try (RunningFolder up = new RunningFolder(folder, 1, options)) {
                CommandRun.succeed("send", "-C", folder.toString(), "events", "{\"doc\": \"[1]\"}");
                up.awaitRows("n", "1");
            }
            new ProjectFormat(store.resolve(ProjectFormat.FILE)).write(4);
            FileTrees.delete(folder.resolve(".millrace"));
            Files.writeString(folder.resolve("millrace.yaml"), "dialect: postgres\n");
            try (RunningFolder up = new RunningFolder(folder, 1, options)) {
                assertThat(folder.resolve("millrace.yaml")).hasContent("dialect: postgres\njson-strings: ['events']\n");
                up.awaitRows("n", "1");
            }
        }
    }

    @Test
    void uuidsThatAnEarlierReleaseStoredAreCorrected() throws Exception {
        Files.writeString(
                folder.resolve("old.sql"),
                "CREATE TABLE valid (id uuid PRIMARY KEY); CREATE TABLE mixed (id uuid PRIMARY KEY);");
        String upper = ID.toUpperCase(Locale.ROOT);
        try (RunningFolder up = start(true, 0);
                Producer<byte[], byte[]> producer =
                        KafkaClients.of(up.place().broker(), "test").producer(ProducerProfile.BULK)) {
            for (var stored :
                    List.of(Map.entry("valid", upper), Map.entry("mixed", upper), Map.entry("mixed", "none"))) {
                byte[] row = ("{\"id\":\"" + stored.getValue() + "\"}").getBytes(StandardCharsets.UTF_8);
                producer.send(new ProducerRecord<>("millrace.served." + stored.getKey(), row, row))
                        .get();
            }
        }
        try (RunningFolder up = start(true, 0);
                PortScript port = up.port()) {
            up.awaitRows("valid", ID);
            assertThat(port.run("DELETE FROM mixed WHERE id::text = 'none'; DELETE FROM mixed RETURNING id"))
                    .isEqualTo("1 [" + upper + "]");
        }
    }
}
