package io.millrace.connect.format.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.base.Json;
import io.millrace.connect.registry.RegisteredSchema;
import io.millrace.connect.registry.TableOfSchema;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.DateType;
import org.apache.flink.table.types.logical.DoubleType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;

/** The table that reads events of a JSON Schema: a column a property. What can be several things is text. */
public final class TableOfJsonSchema implements TableOfSchema {
    private static final ObjectMapper JSON = Json.mapper();

    @Override
    public String schemaType() {
        return "JSON";
    }

    @Override
    public Description describe(RegisteredSchema registered) {
        JsonNode schema;
        try {
            schema = JSON.readTree(registered.text());
        } catch (JsonProcessingException e) {
            throw new MillraceException(
                    ErrorCode.DATA, "The schema is not valid JSON: " + e.getOriginalMessage(), null, e);
        }
        List<Column> columns = new ArrayList<>();
        schema.path("properties").properties().forEach(property -> {
            JsonNode described = property.getValue().path("description");
            columns.add(new Column(
                    property.getKey(), type(property.getValue()), described.isTextual() ? described.asText() : null));
        });
        if (columns.isEmpty()) {
            throw new MillraceException(ErrorCode.DATA, "The schema names no properties: it has no columns");
        }
        return new Description("json", columns, List.of());
    }

    private static LogicalType type(JsonNode property) {
        if (property.has("$ref")) {
            return new VarCharType(VarCharType.MAX_LENGTH); // it may lead in a circle, which no type can
        }
        return switch (kind(property.path("type"))) {
            case "integer" -> new BigIntType();
            case "number" -> new DoubleType();
            case "boolean" -> new BooleanType();
            case "array" -> new ArrayType(type(property.path("items")));
            case "object" -> object(property);
            case "string" ->
                property.path("format").asText().equals("date")
                        ? new DateType()
                        : new VarCharType(VarCharType.MAX_LENGTH);
            default -> new VarCharType(VarCharType.MAX_LENGTH);
        };
    }

    private static LogicalType object(JsonNode property) {
        List<RowType.RowField> fields = new ArrayList<>();
        property.path("properties")
                .properties()
                .forEach(field -> fields.add(new RowType.RowField(field.getKey(), type(field.getValue()))));
        return fields.isEmpty()
                ? new MapType(new VarCharType(VarCharType.MAX_LENGTH), type(property.path("additionalProperties")))
                : new RowType(fields);
    }

    /** The name of a type, also of one that may be null. */
    private static String kind(JsonNode type) {
        if (type.isTextual()) {
            return type.asText();
        }
        List<String> kinds = new ArrayList<>();
        type.forEach(kind -> kinds.add(kind.asText()));
        kinds.remove("null");
        return Optional.of(kinds)
                .filter(all -> all.size() == 1)
                .map(all -> all.get(0))
                .orElse("");
    }
}
