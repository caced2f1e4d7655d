package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Formats that are not ours: a user's own, from a jar in {@code lib/}; Debezium's changes; files in Avro, which Flink writes. */
@Tag("slow")
class HostedLibraryTest {

    private static final String ORDERS = """
            CREATE TABLE orders (id BIGINT, country STRING, price DECIMAL(10, 2), placed TIMESTAMP(3)) WITH (
              'connector' = 'filesystem', 'path' = '${FOLDER}/orders', 'format' = 'avro');
            """;

    private static final String WRITE = ORDERS + """
            CREATE TABLE numbers (n BIGINT) WITH ('connector' = 'datagen',
              'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '500');
            INSERT INTO orders SELECT n, CASE WHEN n % 2 = 0 THEN 'Norge' ELSE 'Österreich' END,
              CAST(n * 0.25 AS DECIMAL(10, 2)), TIMESTAMP '2024-02-29 12:00:00' FROM numbers;
            """;

    private static final String READ = ORDERS + """
            CREATE TABLE printed (country STRING, orders BIGINT, revenue DECIMAL(38, 2), latest TIMESTAMP(3)) WITH (
              'connector' = 'print');
            INSERT INTO printed SELECT country, COUNT(*), SUM(price), MAX(placed) FROM orders GROUP BY country;
            """;

    private static final String CHANGES = """
            CREATE TABLE customers (id BIGINT, country STRING, PRIMARY KEY (id) NOT ENFORCED) WITH (
              'connector' = 'kafka', 'topic' = 'changes', 'properties.bootstrap.servers' = '${BROKER}',
              'scan.startup.mode' = 'earliest-offset', 'scan.bounded.mode' = 'latest-offset',
              'format' = 'debezium-json');
            CREATE TABLE printed (country STRING, customers BIGINT) WITH ('connector' = 'print');
            INSERT INTO printed SELECT country, COUNT(*) FROM customers GROUP BY country;
            """;

    /** Reads {@code 1|Norge}. */
    private static final String PIPE_FORMAT = """
            import java.nio.charset.StandardCharsets;
            import java.util.Set;
            import org.apache.flink.api.common.serialization.DeserializationSchema;
            import org.apache.flink.api.common.typeinfo.TypeInformation;
            import org.apache.flink.configuration.ConfigOption;
            import org.apache.flink.configuration.ReadableConfig;
            import org.apache.flink.table.connector.ChangelogMode;
            import org.apache.flink.table.connector.format.DecodingFormat;
            import org.apache.flink.table.connector.source.DynamicTableSource;
            import org.apache.flink.table.data.GenericRowData;
            import org.apache.flink.table.data.RowData;
            import org.apache.flink.table.data.StringData;
            import org.apache.flink.table.factories.DeserializationFormatFactory;
            import org.apache.flink.table.factories.DynamicTableFactory;
            import org.apache.flink.table.types.DataType;

            public class PipeFormat implements DeserializationFormatFactory,
                DecodingFormat<DeserializationSchema<RowData>>, DeserializationSchema<RowData> {
              public String factoryIdentifier() { return "pipe"; }
              public Set<ConfigOption<?>> requiredOptions() { return Set.of(); }
              public Set<ConfigOption<?>> optionalOptions() { return Set.of(); }
              public DecodingFormat<DeserializationSchema<RowData>> createDecodingFormat(
                  DynamicTableFactory.Context context, ReadableConfig options) { return this; }
              public DeserializationSchema<RowData> createRuntimeDecoder(
                  DynamicTableSource.Context context, DataType type) { return this; }
              public ChangelogMode getChangelogMode() { return ChangelogMode.insertOnly(); }
              public RowData deserialize(byte[] message) {
                String[] fields = new String(message, StandardCharsets.UTF_8).split("[|]");
                return GenericRowData.of(Long.valueOf(fields[0]), StringData.fromString(fields[1]));
              }
              public boolean isEndOfStream(RowData row) { return false; }
              public TypeInformation<RowData> getProducedType() { return TypeInformation.of(RowData.class); }
            }
            """;

    @TempDir
    private Path folder;

    @Test
    @Tag("extended")
    void isWrittenAndRead() throws Exception {
        run("write", WRITE);
        assertThat(isAllAvro()).isTrue();

        CommandProcess reader = run("read", READ);
        assertThat(newestRows(reader.out()))
                .containsExactlyInAnyOrder(
                        "[Norge, 250, 15687.50, 2024-02-29T12:00]", "[Österreich, 250, 15625.00, 2024-02-29T12:00]");
    }

    @Test
    void aFormatByEventServesKafkaNatively() throws Exception {
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort())) {
            send(broker, "{\"before\":null,\"after\":{\"id\":9,\"country\":\"Norge\"},\"op\":\"c\"}");
            send(broker, "{\"op\":\"t\"}");
            send(broker, "{\"before\":null,\"after\":{\"id\":1,\"country\":\"Norge\"},\"op\":\"r\"}");
            send(broker, "{\"before\":null,\"after\":{\"id\":1,\"country\":\"Norge\"},\"op\":\"c\"}");
            send(broker, "{\"before\":null,\"after\":{\"id\":2,\"country\":\"Norge\"},\"op\":\"c\"}");
            send(broker, "{\"before\":{\"id\":2,\"country\":\"Norge\"},\"after\":null,\"op\":\"d\"}");
            send(broker, "{\"before\":null,\"after\":{\"id\":3,\"country\":\"Suomi\"},\"op\":\"c\"}");
            CommandProcess process = run("changes", CHANGES, "--broker", broker.bootstrapServers());
            assertThat(newestRows(process.out())).containsExactly("[Norge, 1]", "[Suomi, 1]");
        }
    }

    private static void send(EmbeddedBroker broker, String event) throws Exception {
        Map<String, Object> properties = Map.of("bootstrap.servers", broker.bootstrapServers());
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("changes", 0, null, event)).get();
        }
    }

    @Test
    void aFormatOfTheUserIsFoundInItsJar() throws Exception {
        String sql = CHANGES.replace("debezium-json", "pipe").replace(", PRIMARY KEY (id) NOT ENFORCED", "");
        try (EmbeddedBroker broker = EmbeddedBroker.start(BrokerOptions.onAnyPort())) {
            send(broker, "1|Norge");
            send(broker, "2|Norge");
            try (CommandProcess process = start("missing", sql, "--broker", broker.bootstrapServers())) {
                assertThat(process.await(Await.LIMIT)).isEqualTo(2);
                assertThat(process.err()).contains("pipe").doesNotContain("\tat ");
            }
            Path libraries = Files.createDirectory(folder.resolve("lib"));
            FunctionJar.writeService(
                    libraries.resolve("pipe.jar"),
                    "PipeFormat",
                    PIPE_FORMAT,
                    "org.apache.flink.table.factories.Factory");
            CommandProcess process = run("found", sql, "--broker", broker.bootstrapServers());
            assertThat(newestRows(process.out())).containsExactly("[Norge, 2]");
        }
    }

    private CommandProcess run(String name, String sql, String... more) throws Exception {
        try (CommandProcess process = start(name, sql, more)) {
            int exitCode = process.await(Await.LIMIT);
            assertThat(exitCode).as(process.err()).isZero();
            return process;
        }
    }

    private CommandProcess start(String name, String sql, String... more) throws Exception {
        String file = Files.writeString(folder.resolve(name + ".sql"), sql).toString();
        List<String> arguments = new ArrayList<>(
                List.of("run", file, "--workers", "1", "-D", "FOLDER=" + folder, "--summary", name + ".json"));
        arguments.addAll(List.of(more));
        return CommandProcess.start(folder, arguments.toArray(String[]::new));
    }

    /** Whether every file of the table begins as Avro's specification says. */
    private boolean isAllAvro() throws IOException {
        byte[] magic = {'O', 'b', 'j', 1};
        try (Stream<Path> files = Files.list(folder.resolve("orders"))) {
            List<Path> all = files.toList();
            for (Path file : all) {
                if (!Arrays.equals(Arrays.copyOf(Files.readAllBytes(file), magic.length), magic)) {
                    return false;
                }
            }
            return !all.isEmpty();
        }
    }

    /** The newest state of each key in a printed changelog. */
    private static Collection<String> newestRows(String changelog) {
        Map<String, String> rows = new TreeMap<>();
        changelog
                .lines()
                .filter(line -> !line.startsWith("-U"))
                .map(line -> line.substring(2))
                .forEach(row -> rows.put(row.substring(0, row.indexOf(',')), row));
        return rows.values();
    }
}
