package io.millrace.connect.avro;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.TableOptions;
import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.connect.format.Format;
import io.millrace.connect.host.HostedFormats;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.ErrorCode;
import io.millrace.data.ExternalValues;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.TableDefinition;
import io.millrace.testkit.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.EncoderFactory;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Events whose schemas are in a registry: other people's, Flink's, and those of changes. */
@Tag("slow")
class AvroConfluentFormatTest {
    private static final RowType TYPE = (RowType) DataTypes.ROW(
                    DataTypes.FIELD("id", DataTypes.BIGINT().notNull()),
                    DataTypes.FIELD("name", DataTypes.STRING()),
                    DataTypes.FIELD("price", DataTypes.DECIMAL(10, 2)),
                    DataTypes.FIELD("seen", DataTypes.TIMESTAMP(3)))
            .getLogicalType()
            .copy(false);

    private StandInRegistry registry;

    @BeforeEach
    void startRegistry() throws IOException {
        registry = new StandInRegistry();
    }

    @AfterEach
    void stopRegistry() {
        registry.close();
    }

    @Test
    void readsEachEventWithItsOwnSchema() throws Exception {
        Schema old = parse("""
                {"type": "record", "name": "Sale", "fields": [
                  {"name": "id", "type": "int"}, {"name": "note", "type": "string"}]}""");
        Schema changed = parse("""
                {"type": "record", "name": "Sale", "fields": [
                  {"name": "price", "type": {"type": "bytes", "logicalType": "decimal", "precision": 12, "scale": 3}},
                  {"name": "address", "type": ["null", {"type": "record", "name": "Address", "fields": [
                    {"name": "street", "type": "string"}, {"name": "next", "type": ["null", "Address"]}]}]},
                  {"name": "name", "type": {"type": "enum", "name": "Tea", "symbols": ["GREEN", "BLACK"]}},
                  {"name": "seen", "type": {"type": "long", "logicalType": "timestamp-micros"}},
                  {"name": "id", "type": "long"}]}""");
        Schema address = changed.getField("address").schema().getTypes().get(1);
        GenericRecord next = record(address, "Second Street", null);
        byte[] price = {0x04, (byte) 0xD5}; // 1237, of which there are 1000 in one
        byte[] first = event(old, record(old, 1, "unread"));
        byte[] second = event(
                changed,
                record(
                        changed,
                        ByteBuffer.wrap(price),
                        record(address, "First Street", next),
                        new GenericData.EnumSymbol(changed.getField("name").schema(), "BLACK"),
                        1_700_000_000_123_456L,
                        2L));
        Decoder decoder = decoder("avro-confluent");
        assertThat(decode(decoder, first, second, first))
                .containsExactly(
                        "+I[1, null, null, null]",
                        "+I[2, BLACK, 1.24, 2023-11-14T22:13:20.123]",
                        "+I[1, null, null, null]");
        assertThat(registry.requests).hasSize(2);
    }

    @Test
    void readsSchemasThatNameOthers() throws Exception {
        registry.add(
                "money",
                "AVRO",
                "{\"type\": \"record\", \"name\": \"shop.Money\", \"fields\": [{\"name\": \"cents\", \"type\": \"int\"}]}");
        int id = registry.add(
                "sales-value",
                "AVRO",
                "{\"type\": \"record\", \"name\": \"shop.Sale\", \"fields\": [{\"name\": \"paid\", \"type\": \"Money\"},"
                        + " {\"name\": \"id\", \"type\": \"long\"}]}",
                StandInRegistry.reference("shop.Money", "money"));
        assertThat(decode(decoder("avro-confluent"), new byte[] {0, 0, 0, 0, (byte) id, 14, 10}))
                .containsExactly("+I[5, null, null, null]");
    }

    @Test
    void whatDoesNotFitIsRefusedWithItsSchema() throws Exception {
        Decoder decoder = decoder("avro-confluent");
        Schema wrong = parse(
                "{\"type\": \"record\", \"name\": \"Sale\", \"fields\": [{\"name\": \"id\", \"type\": \"string\"}]}");
        assertRefused(
                decoder,
                event(wrong, record(wrong, "x")),
                "'id' is written as string, which cannot be read as BIGINT (schema 1)");
        Schema other = parse(
                "{\"type\": \"record\", \"name\": \"Other\", \"fields\": [{\"name\": \"x\", \"type\": \"int\"}]}");
        assertRefused(
                decoder,
                event(other, record(other, 1)),
                "schema 2 does not fit the table: 'id' is not in it, and declared NOT NULL");
        assertRefused(
                decoder, new byte[] {0, 0, 0, 0, 9, 2}, "schema 9 is not known to the registry at " + registry.url());
        registry.add("proto", "PROTOBUF", "syntax = \"proto3\";");
        assertRefused(
                decoder, new byte[] {0, 0, 0, 0, 3, 2}, "schema 3 does not fit the table: it is PROTOBUF, not AVRO");
        assertRefused(
                decoder,
                "{\"id\": 1}".getBytes(StandardCharsets.UTF_8),
                "the event does not begin with the id of a schema");
        Schema right = parse(
                "{\"type\": \"record\", \"name\": \"Sale\", \"fields\": [{\"name\": \"id\", \"type\": \"long\"}]}");
        byte[] event = event(right, record(right, 300L));
        assertRefused(
                decoder,
                Arrays.copyOf(event, event.length - 1),
                "does not match its schema: the event ends within a value that begins at byte 5 (schema 4)");
        assertThat(decode(decoder, event)).containsExactly("+I[300, null, null, null]");
    }

    @Test
    void waitsForARegistryThatIsAway() throws Exception {
        Schema schema = parse(
                "{\"type\": \"record\", \"name\": \"Sale\", \"fields\": [{\"name\": \"id\", \"type\": \"long\"}]}");
        byte[] event = event(schema, record(schema, 7L));
        registry.goAway();
        Decoder decoder = decoder("avro-confluent");
        CompletableFuture<List<String>> rows = CompletableFuture.supplyAsync(() -> {
            try {
                return decode(decoder, event);
            } catch (DecodeException e) {
                throw new IllegalStateException(e);
            }
        });
        Await.until("the decoder waits for the registry", () -> decoder.waitingFor() != null);
        assertThat(decoder.waitingFor()).startsWith("the schema registry at " + registry.url() + ", since ");
        registry.comeBack();
        assertThat(rows.get()).containsExactly("+I[7, null, null, null]");
        assertThat(decoder.waitingFor()).isNull();
    }

    @Test
    void canBeStoppedWhileItWaits() throws Exception {
        registry.goAway();
        Decoder decoder = decoder("avro-confluent");
        CompletableFuture<Throwable> ended = new CompletableFuture<>();
        Thread reader = new Thread(() -> {
            try {
                decode(decoder, new byte[] {0, 0, 0, 0, 1, 2});
                ended.complete(new AssertionError("there was no registry"));
            } catch (DecodeException | RuntimeException e) {
                ended.complete(e);
            }
        });
        reader.start();
        reader.interrupt();
        assertThat(ended.get()).isInstanceOf(CancellationException.class);
    }

    @Test
    void registersWithTheFirstEventWhatFlinkWould() throws Exception {
        RandomRows random = new RandomRows(5);
        RowType type = random.rowType();
        Batch batch = batch(type, random.row(type));
        for (String format : List.of("avro-confluent", "debezium-avro-confluent")) {
            Encoder ours = format(format)
                    .encoders(options(format, type), EncoderRequest.all(type))
                    .get();
            assertThat(registry.requests).isEmpty();
            byte[] event = encode(ours, batch, 0);
            assertThat(registry.requests).containsOnly("POST /subjects/sales-value/versions");
            Encoder flinks = hosted(format)
                    .encoders(options(format, type), EncoderRequest.all(type))
                    .get();
            assertThat(event).isEqualTo(encode(flinks, batch, 0));
            assertThat(decode(decoder(format, type), type, event))
                    .isEqualTo(decode(
                            hosted(format)
                                    .decoders(options(format, type), DecoderRequest.all(type))
                                    .get(),
                            type,
                            event));
            registry.requests.clear();
        }
    }

    @Test
    void saysWhyTheRegistryRefuses() throws Exception {
        registry.refuse("The new schema is missing a default value for field 'price'.");
        Encoder encoder = format("avro-confluent")
                .encoders(options("avro-confluent", TYPE), EncoderRequest.all(TYPE))
                .get();
        Batch batch = batch(TYPE, GenericRowData.of(1L, null, null, null));
        assertThatThrownBy(() -> encode(encoder, batch, 0)).isInstanceOfSatisfying(MillraceException.class, e -> {
            assertThat(e.code()).isEqualTo(ErrorCode.OPTION);
            assertThat(e.getMessage()).contains("'sales-value' does not accept the schema", "missing a default value");
            assertThat(e.hint()).contains("add only nullable ones");
        });
    }

    @Test
    void givesTheChangesOfADatabase() throws Exception {
        Schema changes = parse("""
                {"type": "record", "name": "Envelope", "fields": [
                  {"name": "before", "type": ["null", {"type": "record", "name": "Value", "fields": [
                    {"name": "id", "type": "long"}, {"name": "name", "type": ["null", "string"]}]}]},
                  {"name": "after", "type": ["null", "Value"]},
                  {"name": "source", "type": {"type": "record", "name": "Source", "fields": [
                    {"name": "db", "type": "string"}, {"name": "lsn", "type": ["null", "long"]}]}},
                  {"name": "op", "type": "string"}, {"name": "ts_ms", "type": ["null", "long"]}]}""");
        Schema value = changes.getField("after").schema().getTypes().get(1);
        GenericRecord source = record(changes.getField("source").schema(), "shop", 12L);
        GenericRecord old = record(value, 1L, "tea");
        GenericRecord changed = record(value, 1L, "Tee");
        Decoder decoder = decoder("debezium-avro-confluent");
        assertThat(decode(
                        decoder,
                        event(changes, record(changes, null, old, source, "r", 5L)),
                        event(changes, record(changes, old, changed, source, "u", null)),
                        event(changes, record(changes, changed, null, source, "d", 6L)),
                        new byte[0]))
                .containsExactly(
                        "+I[1, tea, null, null]",
                        "-U[1, tea, null, null]",
                        "+U[1, Tee, null, null]",
                        "-D[1, Tee, null, null]");
        assertThatThrownBy(() -> decode(decoder, event(changes, record(changes, null, changed, source, "u", 7L))))
                .isInstanceOf(DecodeException.class)
                .hasMessageContaining("REPLICA IDENTITY FULL");
        assertThatThrownBy(() -> decode(decoder, event(changes, record(changes, null, null, source, "t", 8L))))
                .isInstanceOfSatisfying(
                        DecodeException.class, e -> assertThat(e.isTruncation()).isTrue());
    }

    @Test
    void showsItsCredentials() throws Exception {
        registry.require("Basic bWU6c2VjcmV0"); // me:secret
        Schema schema = parse(
                "{\"type\": \"record\", \"name\": \"Sale\", \"fields\": [{\"name\": \"id\", \"type\": \"long\"}]}");
        byte[] event = event(schema, record(schema, 7L));
        assertThat(decode(
                        decoder("avro-confluent", TYPE, "avro-confluent.basic-auth.user-info", "me:secret"),
                        TYPE,
                        event))
                .hasSize(1);
        assertThatThrownBy(() -> decode(decoder("avro-confluent"), event))
                .isInstanceOfSatisfying(
                        MillraceException.class, e -> assertThat(e.hint()).contains("basic-auth.user-info"));
    }

    private static void assertRefused(Decoder decoder, byte[] event, String reason) {
        assertThatThrownBy(() -> decode(decoder, event))
                .isInstanceOf(DecodeException.class)
                .hasMessage(reason);
    }

    private static Schema parse(String schema) {
        return new Schema.Parser().parse(schema);
    }

    private static GenericRecord record(Schema schema, Object... values) {
        GenericData.Record record = new GenericData.Record(schema);
        for (int i = 0; i < values.length; i++) {
            record.put(i, values[i]);
        }
        return record;
    }

    /** As Avro's own library writes it, with a schema that the registry has. */
    private byte[] event(Schema schema, GenericRecord record) throws IOException {
        int id = registry.add("sales-value", "AVRO", schema.toString());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(new byte[] {0, 0, 0, 0, (byte) id});
        BinaryEncoder encoder = EncoderFactory.get().binaryEncoder(bytes, null);
        new GenericDatumWriter<>(schema).write(record, encoder);
        encoder.flush();
        return bytes.toByteArray();
    }

    private TableOptions options(String format, RowType type, String... more) {
        Map<String, String> with = new TreeMap<>(
                Map.of("connector", "kafka", "topic", "sales", "format", format, format + ".url", registry.url()));
        // The planner adds it for Flink's format.
        with.put(format + ".subject", "sales-value");
        for (int i = 0; i < more.length; i += 2) {
            with.put(more[i], more[i + 1]);
        }
        return new TableOptions(new TableDefinition("`c`.`d`.`sales`", "sales", type, List.of(), List.of(), with))
                .under(format + ".");
    }

    private static Format format(String identifier) {
        return identifier.startsWith("debezium") ? new DebeziumAvroFormat() : new AvroConfluentFormat();
    }

    private static Format hosted(String identifier) {
        return new HostedFormats(AvroConfluentFormatTest.class.getClassLoader())
                .find(identifier)
                .orElseThrow();
    }

    private Decoder decoder(String format) {
        return decoder(format, TYPE);
    }

    private Decoder decoder(String format, RowType type, String... more) {
        return format(format)
                .decoders(options(format, type, more), DecoderRequest.all(type))
                .get();
    }

    private static List<String> decode(Decoder decoder, byte[]... events) throws DecodeException {
        return decode(decoder, TYPE, events);
    }

    private static List<String> decode(Decoder decoder, RowType type, byte[]... events) throws DecodeException {
        BatchBuilder builder = new BatchBuilder(type);
        for (byte[] event : events) {
            decoder.decode(event, 0, event.length, builder, Decoder.RowEnd.PLAIN);
        }
        Batch batch = builder.build();
        List<String> rows = new ArrayList<>();
        for (int row = 0; row < batch.size(); row++) {
            rows.add(ExternalValues.row(batch, row, type).toString());
        }
        return rows;
    }

    private static Batch batch(RowType type, RowData row) {
        BatchBuilder builder = new BatchBuilder(type);
        builder.append(row);
        return builder.build();
    }

    private static byte[] encode(Encoder encoder, Batch batch, int row) {
        ByteSink sink = new ByteSink();
        encoder.encode(batch, row, sink);
        return sink.toByteArray();
    }
}
