package io.millrace.plan.json;

import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.DistinctType;
import org.apache.flink.table.types.logical.LocalZonedTimestampType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.MultisetType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.StructuredType;
import org.apache.flink.table.types.logical.SymbolType;
import org.apache.flink.table.types.logical.TimestampType;
import org.apache.flink.table.types.logical.UserDefinedType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/** The inverse of {@link TypeReader}. */
final class TypeWriter {
    private TypeWriter() {}

    /** A string where SQL can express the type, and {@link Members} otherwise. */
    static Object write(LogicalType type) {
        if (hasSql(type)) {
            return type.asSerializableString();
        }
        Members json = Members.ofType(type.getTypeRoot().name()).put("nullable", type.isNullable());
        if (type instanceof TimestampType it) {
            return json.put("precision", it.getPrecision()).put("kind", it.getKind());
        } else if (type instanceof LocalZonedTimestampType it) {
            return json.put("precision", it.getPrecision()).put("kind", it.getKind());
        } else if (type instanceof ArrayType || type instanceof MultisetType) {
            return json.put("elementType", type.getChildren().get(0));
        } else if (type instanceof MapType it) {
            return json.put("keyType", it.getKeyType()).put("valueType", it.getValueType());
        } else if (type instanceof RowType it) {
            return json.put(
                    "fields",
                    it.getFields(),
                    field -> new Members()
                            .put("name", field.getName())
                            .put("fieldType", field.getType())
                            .put("description", field.getDescription().orElse(null)));
        } else if (type instanceof DistinctType it) {
            return named(json, it).put("sourceType", it.getSourceType());
        } else if (type instanceof StructuredType it) {
            return named(json, it)
                    .put("implementationClass", it.getClassName().orElse(null))
                    .put(
                            "attributes",
                            it.getAttributes(),
                            each -> new Members()
                                    .put("name", each.getName())
                                    .put("attributeType", each.getType())
                                    .put("description", each.getDescription().orElse(null)))
                    .put("final", it.isFinal())
                    .put("instantiable", it.isInstantiable())
                    .put("comparison", it.getComparison())
                    .put("superType", it.getSuperType().orElse(null));
        }
        return type instanceof SymbolType ? json : json.put("length", 0);
    }

    private static Members named(Members json, UserDefinedType type) {
        return json.put("objectIdentifier", type.getObjectIdentifier().orElse(null))
                .put("description", type.getDescription().orElse(null));
    }

    private static boolean hasSql(LogicalType type) {
        return switch (type.getTypeRoot()) {
            case SYMBOL, DISTINCT_TYPE, STRUCTURED_TYPE -> false;
            case CHAR, VARCHAR, BINARY, VARBINARY -> LogicalTypeChecks.getLength(type) > 0;
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                !LogicalTypeChecks.isTimeAttribute(type);
            default -> type.getChildren().stream().allMatch(TypeWriter::hasSql);
        };
    }
}
