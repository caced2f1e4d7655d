package io.millrace.connect.redis;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import io.millrace.base.Json;
import io.millrace.connect.TableOptions;
import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.json.JsonFormat;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.Values;
import io.millrace.dataflow.LookupRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Makes rows of values. The fields of a hash become a JSON object first, so that all values go through one decoder, which knows what texts
 * can mean in columns of any type.
 */
final class ValueDecoder {
    private static final ObjectReader STRICT =
            Json.mapper().reader().with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private final ValueForm form;
    private final LookupRequest request;

    /** The wanted columns that are not part of the key. */
    private final RowType type;

    private final Supplier<Decoder> decoders;

    ValueDecoder(TableOptions options, ValueForm form, RedisKey key, LookupRequest request) {
        this.form = form;
        this.request = request;
        this.type = new RowType(
                false,
                request.producedType().getFields().stream()
                        .filter(field -> !key.columns().contains(field.getName()))
                        .toList());
        this.decoders = new JsonFormat().decoders(options.under("json."), DecoderRequest.all(type));
    }

    ValueForm form() {
        return form;
    }

    LookupRequest request() {
        return request;
    }

    /** The fields of a hash that are needed. */
    byte[][] fields() {
        return type.getFieldNames().stream()
                .map(name -> name.getBytes(StandardCharsets.UTF_8))
                .toArray(byte[][]::new);
    }

    /** The JSON of a row whose columns have these texts; null for those that are not there. */
    byte[] ofTexts(List<byte @Nullable []> texts) throws DecodeException {
        ByteSink json = new ByteSink();
        json.put((byte) '{');
        for (int i = 0; i < texts.size(); i++) {
            byte[] text = texts.get(i);
            if (text != null) {
                json.put((byte) (json.size() == 1 ? ' ' : ','));
                put(type.getFieldNames().get(i), json);
                json.put((byte) ':');
                put(text, type.getTypeAt(i), json);
            }
        }
        json.put((byte) '}');
        return json.toByteArray();
    }

    private static void put(String text, ByteSink into) {
        into.put((byte) '"');
        into.put(JsonStringEncoder.getInstance().quoteAsUTF8(text));
        into.put((byte) '"');
    }

    private static void put(byte[] text, LogicalType type, ByteSink into) throws DecodeException {
        if (ValueForm.isBinary(type)) {
            put(Base64.getEncoder().encodeToString(text), into);
        } else if (ValueForm.isNested(type)) {
            try {
                into.put(Json.mapper().writeValueAsBytes(STRICT.readTree(text)));
            } catch (JsonProcessingException e) {
                throw new DecodeException("a value is not valid JSON: " + e.getOriginalMessage());
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        } else {
            put(new String(text, StandardCharsets.UTF_8), into);
        }
    }

    /** Decodes rows, a key after the other. Belongs to one thread. */
    final class Reader {
        private final Decoder decoder = decoders.get();
        private final BatchBuilder builder = new BatchBuilder(type);

        /** @param key the values of the wanted columns that are looked up by */
        List<RowData> read(byte[] json, RowData key) throws DecodeException {
            Batch batch = type.getFieldCount() == 0 ? Batch.of(1) : decode(json);
            List<RowData> rows = new ArrayList<>();
            for (int i = 0; i < batch.size(); i++) {
                GenericRowData row = row(batch, i, key);
                if (row != null) {
                    rows.add(row);
                }
            }
            return rows;
        }

        private Batch decode(byte[] json) throws DecodeException {
            builder.truncate(0);
            decoder.decode(json, 0, json.length, builder, Decoder.RowEnd.PLAIN);
            return builder.build();
        }

        /** Null if a column has another value than the one that is looked for. */
        private @Nullable GenericRowData row(Batch batch, int number, RowData key) {
            List<String> names = request.producedType().getFieldNames();
            GenericRowData row = new GenericRowData(names.size());
            for (int i = 0; i < names.size(); i++) {
                int column = type.getFieldIndex(names.get(i));
                int part = request.keyColumns().indexOf(i);
                Object wanted = part < 0 ? null : ((GenericRowData) key).getField(part);
                Object found = column < 0 ? wanted : Values.get(batch.column(column), type.getTypeAt(column), number);
                if (wanted != null && !wanted.equals(found)) {
                    return null;
                }
                row.setField(i, found);
            }
            return row;
        }
    }
}
