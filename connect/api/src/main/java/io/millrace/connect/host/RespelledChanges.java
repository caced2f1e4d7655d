package io.millrace.connect.host;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.millrace.base.Json;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.FieldSpelling;
import io.millrace.data.BatchBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;

/** Gives the fields of a change event in JSON the {@linkplain FieldSpelling spelling} of their columns, because Flink's decoders know no other. */
final class RespelledChanges implements Decoder {
    static final Set<String> FORMATS = Set.of("debezium-json", "canal-json", "maxwell-json", "ogg-json");

    /** The fields of an event that hold a row, or an array of rows. */
    private static final Set<String> ROWS = Set.of("before", "after", "data", "old");

    private final Decoder decoder;
    private final RowType type;

    /** A copy of the event. The names keep their lengths. */
    private byte[] event = {};

    RespelledChanges(Decoder decoder, RowType type) {
        this.decoder = decoder;
        this.type = type;
    }

    @Override
    public void decode(byte[] bytes, int from, int to, BatchBuilder into, RowEnd rowEnd) throws DecodeException {
        event = Arrays.copyOfRange(bytes, from, to);
        try (JsonParser json = Json.mapper().createParser(event)) {
            if (json.nextToken() == JsonToken.START_OBJECT) {
                envelope(json);
            }
        } catch (IOException e) {
            // The decoder says what is wrong with it.
        }
        decoder.decode(event, 0, event.length, into, rowEnd);
    }

    private void envelope(JsonParser json) throws IOException, DecodeException {
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            JsonToken value = json.nextToken();
            if (ROWS.contains(name)) {
                value(json, value == JsonToken.START_ARRAY ? new ArrayType(type) : type);
            } else if (name.equals("payload") && value == JsonToken.START_OBJECT) {
                envelope(json);
            } else {
                json.skipChildren();
            }
        }
    }

    private void value(JsonParser json, LogicalType of) throws IOException, DecodeException {
        if (of instanceof RowType row && json.hasToken(JsonToken.START_OBJECT)) {
            row(json, row);
        } else if (of instanceof ArrayType array && json.hasToken(JsonToken.START_ARRAY)) {
            while (json.nextToken() != JsonToken.END_ARRAY) {
                value(json, array.getElementType());
            }
        } else if (of instanceof MapType map && json.hasToken(JsonToken.START_OBJECT)) {
            while (json.nextFieldName() != null) {
                json.nextToken();
                value(json, map.getValueType());
            }
        } else {
            json.skipChildren();
        }
    }

    private void row(JsonParser json, RowType row) throws IOException, DecodeException {
        List<String> columns = row.getFieldNames();
        List<String> fields = new ArrayList<>();
        List<Integer> starts = new ArrayList<>();
        boolean differs = false;
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            fields.add(name);
            starts.add((int) json.currentTokenLocation().getByteOffset() + 1);
            json.nextToken();
            int column = columns.indexOf(name);
            for (int i = 0; column < 0 && i < columns.size(); i++) {
                column = columns.get(i).equalsIgnoreCase(name) ? i : -1;
                differs |= column >= 0;
            }
            if (column < 0) {
                json.skipChildren();
            } else {
                value(json, row.getTypeAt(column));
            }
        }
        for (String column : differs ? columns : List.<String>of()) {
            String field = FieldSpelling.fieldOf(column, columns, fields);
            if (field != null) {
                replace(starts.get(fields.indexOf(field)), field, column);
            }
        }
    }

    /** A name that is written with escapes stays as it is. */
    private void replace(int start, String field, String column) {
        byte[] written = field.getBytes(StandardCharsets.UTF_8);
        if (Arrays.equals(event, start, start + written.length, written, 0, written.length)) {
            System.arraycopy(column.getBytes(StandardCharsets.UTF_8), 0, event, start, written.length);
        }
    }
}
