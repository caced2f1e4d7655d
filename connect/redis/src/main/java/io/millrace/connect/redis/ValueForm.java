package io.millrace.connect.redis;

import io.millrace.connect.TableOptions;
import java.util.List;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;

/** What the value of a key looks like. */
enum ValueForm {
    /** A hash with a field for each column. */
    HASH,
    /** A text: the row as a JSON object. */
    JSON,
    /** The one column that is not part of the key. */
    STRING;

    private static final ConfigOption<ValueForm> FORM =
            ConfigOptions.key("value.type").enumType(ValueForm.class).defaultValue(HASH);

    static ValueForm read(TableOptions options, RedisKey key) {
        ValueForm form = options.get(FORM);
        List<String> others = options.table().physicalType().getFieldNames().stream()
                .filter(column -> !key.columns().contains(column))
                .toList();
        if (form == STRING && others.size() != 1) {
            throw options.wrong(
                    "'value.type' is string, and the columns beside the key are " + others,
                    "Declare one of them, or use hash or json.");
        }
        return form;
    }

    /** Whether a column is written as it is, byte by byte; the others have the form of JSON, without quotes where there are any. */
    static boolean isPlain(LogicalType type) {
        return type.is(LogicalTypeFamily.CHARACTER_STRING) || isBinary(type);
    }

    static boolean isBinary(LogicalType type) {
        return type.is(LogicalTypeFamily.BINARY_STRING);
    }

    /** Whether a column has others in it, and is written as JSON. */
    static boolean isNested(LogicalType type) {
        return type.is(LogicalTypeFamily.CONSTRUCTED) || type.is(LogicalTypeRoot.VARIANT);
    }
}
