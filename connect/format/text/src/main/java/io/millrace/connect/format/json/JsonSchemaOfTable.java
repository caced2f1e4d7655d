package io.millrace.connect.format.json;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;

/**
 * The JSON Schema of a table's rows. Objects are closed: nobody can have written a property that is not declared, so a column that
 * comes later is compatible.
 */
final class JsonSchemaOfTable {
    private JsonSchemaOfTable() {}

    static String of(RowType type) {
        ObjectNode schema = JsonNodeFactory.instance.objectNode();
        schema.put("$schema", "http://json-schema.org/draft-07/schema#");
        describe((RowType) type.copy(false), schema);
        return schema.toString();
    }

    private static void describe(LogicalType type, ObjectNode into) {
        String name = switch (type.getTypeRoot()) {
            case BOOLEAN -> "boolean";
            case TINYINT, SMALLINT, INTEGER, BIGINT, INTERVAL_YEAR_MONTH, INTERVAL_DAY_TIME -> "integer";
            case FLOAT, DOUBLE, DECIMAL -> "number";
            case ARRAY -> "array";
            case MAP, MULTISET, ROW -> "object";
            case VARIANT -> "";
            case NULL -> "null";
            default -> "string";
        };
        if (name.isEmpty()) {
            return; // whatever it is
        } else if (type.isNullable() && !type.is(LogicalTypeRoot.NULL)) {
            into.putArray("type").add(name).add("null");
        } else {
            into.put("type", name);
        }
        switch (type.getTypeRoot()) {
            case DATE -> into.put("format", "date");
            case BINARY, VARBINARY -> into.put("contentEncoding", "base64");
            case ARRAY -> describe(((ArrayType) type).getElementType(), into.putObject("items"));
            case MAP -> describe(((MapType) type).getValueType(), into.putObject("additionalProperties"));
            case MULTISET -> into.putObject("additionalProperties").put("type", "integer");
            case ROW -> fields((RowType) type, into);
            default -> {}
        }
    }

    private static void fields(RowType type, ObjectNode into) {
        ObjectNode properties = into.putObject("properties");
        for (RowType.RowField field : type.getFields()) {
            describe(field.getType(), properties.putObject(field.getName()));
            field.getDescription()
                    .ifPresent(text -> ((ObjectNode) properties.get(field.getName())).put("description", text));
        }
        into.put("additionalProperties", false);
        type.getFields().stream()
                .filter(field -> !field.getType().isNullable())
                .forEach(field -> into.withArray("required").add(field.getName()));
    }
}
