package io.millrace.serve.browse;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.kafka.SchemaRegistryClient;
import io.millrace.serve.log.ExactJson;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.function.Function;
import org.apache.avro.Conversions;
import org.apache.avro.Schema;
import org.apache.avro.data.TimeConversions;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.io.DecoderFactory;

/**
 * Shows events that begin with a zero and the id of their schema: Avro, Protobuf and JSON as JSON. Those that do not fit their
 * schema, are shown as their bytes. For one search, on one thread.
 */
public final class SchemaDecoder implements Function<byte[], Shown> {
    private static final int HEAD_BYTES = 5;

    /** Binary numbers begin with a zero, too, and each would look like another id. */
    private static final int MOST_MISSES = 8;

    private final Schemas schemas;
    private final Map<Integer, Function<byte[], Shown>> byId = new HashMap<>();
    private int misses;

    public SchemaDecoder(Schemas schemas) {
        this.schemas = schemas;
    }

    @Override
    public Shown apply(byte[] bytes) {
        int id = bytes.length > HEAD_BYTES && bytes[0] == 0
                ? ByteBuffer.wrap(bytes).getInt(1)
                : 0;
        if (id <= 0 || (misses >= MOST_MISSES && !byId.containsKey(id))) {
            return Shown.of(bytes);
        }
        return byId.computeIfAbsent(id, this::decoder).apply(bytes);
    }

    private Function<byte[], Shown> decoder(int id) {
        try {
            JsonNode found = schemas.ask(SchemaRegistryClient.schemaPath(id));
            if (found.isMissingNode()) {
                misses++;
                return Shown::of;
            }
            return switch (found.path("schemaType").asText("AVRO")) {
                case "AVRO" -> avro(id, parse(found));
                case "PROTOBUF" -> protobuf(id);
                case "JSON" ->
                    bytes -> new Shown(
                            new String(bytes, HEAD_BYTES, bytes.length - HEAD_BYTES, UTF_8),
                            Shown.UTF8_ENCODING,
                            bytes.length,
                            id);
                default -> bytes -> digits(id, bytes);
            };
        } catch (RuntimeException e) {
            misses = MOST_MISSES; // events can be looked at while the registry is away
            return Shown::of;
        }
    }

    private Map<String, String> references(JsonNode schema, String query) {
        return SchemaRegistryClient.references(schema, (name, path) -> schemas.ask(path + query));
    }

    private Schema parse(JsonNode schema) {
        Schema.Parser parser = new Schema.Parser();
        references(schema, "").values().forEach(parser::parse);
        return parser.parse(schema.path("schema").asText());
    }

    private Function<byte[], Shown> protobuf(int id) {
        String form = SchemaRegistryClient.SERIALIZED;
        JsonNode schema = schemas.ask(SchemaRegistryClient.schemaPath(id) + form);
        var reader = schemas.protobuf().of(schema.path("schema").asText(), references(schema, form));
        return bytes -> reader.apply(Arrays.copyOfRange(bytes, HEAD_BYTES, bytes.length))
                .map(fields -> new Shown(new String(ExactJson.bytes(fields), UTF_8), "protobuf", bytes.length, id))
                .orElseGet(() -> digits(id, bytes));
    }

    private static Function<byte[], Shown> avro(int id, Schema schema) {
        GenericData data = new GenericData();
        data.setFastReaderEnabled(false);
        data.addLogicalTypeConversion(new Conversions.DecimalConversion());
        data.addLogicalTypeConversion(new TimeConversions.DateConversion());
        data.addLogicalTypeConversion(new TimeConversions.TimestampMillisConversion());
        data.addLogicalTypeConversion(new TimeConversions.TimestampMicrosConversion());
        GenericDatumReader<Object> reader = new GenericDatumReader<>(schema, schema, data);
        return bytes -> {
            try {
                // Skipping allocates nothing, and fails at lengths that are beyond the event.
                GenericDatumReader.skip(
                        schema, DecoderFactory.get().binaryDecoder(bytes, HEAD_BYTES, bytes.length - HEAD_BYTES, null));
                Object value = reader.read(
                        null, DecoderFactory.get().binaryDecoder(bytes, HEAD_BYTES, bytes.length - HEAD_BYTES, null));
                return new Shown(data.toString(value), "avro", bytes.length, id);
            } catch (IOException | RuntimeException e) {
                return digits(id, bytes);
            }
        };
    }

    private static Shown digits(int id, byte[] bytes) {
        return new Shown(HexFormat.of().formatHex(bytes), Shown.HEX_ENCODING, bytes.length, id);
    }
}
