package io.millrace.connect.iceberg;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/** The schema of a table that is made for the columns of a SQL table, and the columns of one that is there. */
final class IcebergTypes {
    /** A new table numbers its fields itself; until then they only have to differ. */
    private int nextId = 1;

    private IcebergTypes() {}

    static Schema schema(RowType type, List<String> key) {
        IcebergTypes types = new IcebergTypes();
        Schema schema = new Schema(types.fields(type));
        Set<Integer> keyIds = new HashSet<>();
        for (String column : key) {
            NestedField field = schema.findField(column);
            Type.TypeID id = field.type().typeId();
            if (field.isRequired()
                    && field.type().isPrimitiveType()
                    && id != Type.TypeID.FLOAT
                    && id != Type.TypeID.DOUBLE) {
                keyIds.add(field.fieldId());
            }
        }
        return keyIds.size() < key.size() ? schema : new Schema(schema.columns(), keyIds);
    }

    /** For a column that is added. */
    static Type of(LogicalType type) {
        return new IcebergTypes().type(type);
    }

    private List<NestedField> fields(RowType type) {
        List<NestedField> fields = new ArrayList<>();
        for (RowType.RowField field : type.getFields()) {
            int id = nextId++;
            Type stored = type(field.getType());
            fields.add(
                    field.getType().isNullable()
                            ? NestedField.optional(id, field.getName(), stored)
                            : NestedField.required(id, field.getName(), stored));
        }
        return fields;
    }

    private Type type(LogicalType type) {
        return switch (type.getTypeRoot()) {
            case BOOLEAN -> Types.BooleanType.get();
            case TINYINT, SMALLINT, INTEGER -> Types.IntegerType.get();
            case BIGINT -> Types.LongType.get();
            case FLOAT -> Types.FloatType.get();
            case DOUBLE -> Types.DoubleType.get();
            case DECIMAL -> {
                DecimalType decimal = (DecimalType) type;
                yield Types.DecimalType.of(decimal.getPrecision(), decimal.getScale());
            }
            case CHAR, VARCHAR -> Types.StringType.get();
            case BINARY, VARBINARY -> Types.BinaryType.get();
            case DATE -> Types.DateType.get();
            case TIME_WITHOUT_TIME_ZONE -> Types.TimeType.get();
            case TIMESTAMP_WITHOUT_TIME_ZONE -> Types.TimestampType.withoutZone();
            case TIMESTAMP_WITH_LOCAL_TIME_ZONE -> Types.TimestampType.withZone();
            case ARRAY -> {
                int id = nextId++;
                LogicalType element = ((ArrayType) type).getElementType();
                yield element.isNullable()
                        ? Types.ListType.ofOptional(id, type(element))
                        : Types.ListType.ofRequired(id, type(element));
            }
            case MAP -> {
                int keyId = nextId++;
                int valueId = nextId++;
                MapType map = (MapType) type;
                Type key = type(map.getKeyType());
                Type value = type(map.getValueType());
                yield map.getValueType().isNullable()
                        ? Types.MapType.ofOptional(keyId, valueId, key, value)
                        : Types.MapType.ofRequired(keyId, valueId, key, value);
            }
            case ROW -> Types.StructType.of(fields((RowType) type));
            default ->
                throw new MillraceException(
                        ErrorCode.OPTION,
                        "Iceberg has no type for " + type.asSummaryString(),
                        "Convert the column with CAST.",
                        null);
        };
    }

    /** By the values of these columns, as {@code PARTITIONED BY} says it. */
    static PartitionSpec partitions(Schema schema, List<String> columns) {
        PartitionSpec.Builder spec = PartitionSpec.builderFor(schema);
        columns.forEach(spec::identity);
        return spec.build();
    }

    /** The field that a declared one means: of this name, or of one with other capital letters. */
    static @Nullable NestedField field(Types.StructType struct, String declared) {
        NestedField exact = struct.field(declared);
        return exact != null ? exact : struct.caseInsensitiveField(declared);
    }

    /** The same for a column that has to be there. */
    static NestedField column(Schema schema, String declared, String table) {
        NestedField found = field(schema.asStruct(), declared);
        if (found == null) {
            List<String> names =
                    schema.columns().stream().map(NestedField::name).toList();
            throw new MillraceException(
                            ErrorCode.NOT_FOUND,
                            "column '" + declared + "' is not in the Iceberg table",
                            NearestName.of(declared, names)
                                    .map(name -> "Did you mean '" + name + "'?")
                                    .orElse("It has: " + String.join(", ", names) + "."),
                            null)
                    .with("table", table);
        }
        return found;
    }

    /** That a column cannot be used as it is declared. */
    static MillraceException differs(String column, Type stored, LogicalType declared) {
        return new MillraceException(
                        ErrorCode.OPTION,
                        "column holds " + stored + " in the Iceberg table, and is declared as "
                                + declared.asSummaryString(),
                        "Declare it with that type, or convert it with CAST.",
                        null)
                .with("column", column);
    }
}
