package io.millrace.connect.format.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import io.millrace.base.Json;
import io.millrace.connect.format.FileFormat;
import io.millrace.connect.format.FileSample;
import io.millrace.connect.format.FoundTable;
import io.millrace.connect.format.Framing;
import io.millrace.connect.format.TextKinds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Finds out the columns of JSON files: the fields of all objects at their beginning, in the order in which they come. */
final class JsonInference {
    private static final int RECORDS = 20_000;
    private static final ObjectReader JSON = Json.mapper()
            .reader()
            .with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .without(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES);

    private JsonInference() {}

    static FoundTable find(List<FileSample> files) {
        JsonShape all = new JsonShape(new TextKinds());
        boolean byLines = true;
        for (FileSample file : files) {
            byte[] text = file.text();
            Framing framing = JsonFileFormat.framing(text, 0, Math.min(text.length, FileFormat.HEAD_BYTES));
            byLines &= !(framing instanceof JsonFraming);
            int next = framing.next(text, 0, text.length, file.isWhole());
            for (int i = 0; next >= 0 && i < RECORDS / files.size(); i++) {
                add(text, framing, all);
                next = framing.next(text, next, text.length, file.isWhole());
            }
        }
        List<FoundTable.Column> columns = new ArrayList<>();
        all.fields().forEach((name, shape) -> columns.add(new FoundTable.Column(name, shape.type())));
        return new FoundTable(
                columns, Map.of(), List.of(), List.of(byLines ? "an object a line" : "objects over several lines"));
    }

    private static void add(byte[] text, Framing framing, JsonShape all) {
        try {
            JsonNode record = JSON.readTree(text, framing.start(), framing.end() - framing.start());
            if (record.isObject()) {
                all.add(record, framing.line());
            }
        } catch (JsonProcessingException e) {
            // A line that is no JSON: a dead letter, once the table is read.
        } catch (IOException e) {
            throw new IllegalStateException(
                    "Bytes in memory can be read: " + new String(text, StandardCharsets.UTF_8), e);
        }
    }
}
