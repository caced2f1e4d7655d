package io.millrace.connect.host;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Decoder;
import io.millrace.data.BatchBuilder;
import java.io.IOException;
import java.util.Arrays;

/**
 * Reads Debezium's JSON with or without the schema that Kafka Connect puts around it, whatever {@code schema-include} says. Flink's decoder
 * reads only one of the two forms.
 */
final class DebeziumJsonDecoder implements Decoder {
    static final String FORMAT = "debezium-json";
    static final String SCHEMA_OPTION = "schema-include";

    private final Decoder plain;
    private final Decoder enveloped;

    /** The form of the last event, which is tried first. */
    private boolean hasSchema;

    DebeziumJsonDecoder(Decoder plain, Decoder enveloped, boolean hasSchema) {
        this.plain = plain;
        this.enveloped = enveloped;
        this.hasSchema = hasSchema;
    }

    @Override
    public void decode(byte[] bytes, int from, int to, BatchBuilder into, RowEnd rowEnd) throws DecodeException {
        try {
            (hasSchema ? enveloped : plain).decode(bytes, from, to, into, rowEnd);
        } catch (DecodeException e) {
            JsonNode event = parse(bytes, from, to);
            boolean isEnveloped = event.has("payload") && !event.has("op");
            checkOperation((isEnveloped ? event.get("payload") : event).path("op"));
            hasSchema = isEnveloped;
            (hasSchema ? enveloped : plain).decode(bytes, from, to, into, rowEnd);
        }
    }

    private static JsonNode parse(byte[] bytes, int from, int to) throws DecodeException {
        try {
            return Json.parse(Arrays.copyOfRange(bytes, from, to));
        } catch (IOException e) {
            throw new DecodeException("format '" + FORMAT + "': not JSON");
        }
    }

    private static void checkOperation(JsonNode operation) throws DecodeException {
        if (!operation.isTextual()) {
            throw new DecodeException(
                    "format '" + FORMAT + "': the event has no 'op', which Debezium change events have");
        } else if (operation.asText().equals("t")) {
            throw DecodeException.ofTruncation();
        }
    }
}
