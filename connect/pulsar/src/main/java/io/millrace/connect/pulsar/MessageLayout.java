package io.millrace.connect.pulsar;

import io.millrace.connect.TableOptions;
import io.millrace.connect.format.FormatFinder;
import io.millrace.connect.format.Formats;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.table.factories.FactoryUtil;
import org.jspecify.annotations.Nullable;

/**
 * Which columns are in the key of a message and which in its value, and in which formats. As in Flink's connector, what is in the key is not
 * in the value.
 *
 * @param keyFormat null if messages have no key
 */
record MessageLayout(
        Formats.@Nullable Chosen keyFormat, Formats.Chosen format, List<String> keyFields, List<String> valueFields) {
    private static final ConfigOption<String> KEY_FORMAT = ServiceOptions.text("key.format");
    private static final ConfigOption<String> VALUE_FORMAT = ServiceOptions.text("value.format");
    private static final ConfigOption<List<String>> KEY_FIELDS =
            ConfigOptions.key("key.fields").stringType().asList().defaultValues();

    static MessageLayout read(TableOptions options, FormatFinder formats) {
        Formats.Chosen keyFormat = Formats.find(options, KEY_FORMAT, formats).orElse(null);
        Formats.Chosen format = Formats.find(options, FactoryUtil.FORMAT, formats)
                .or(() -> Formats.find(options, VALUE_FORMAT, formats))
                .orElseThrow(() ->
                        options.wrong("option 'format' is missing", "Set the format of the messages, such as 'json'."));
        List<String> keyFields = options.get(KEY_FIELDS);
        if ((keyFormat == null) != keyFields.isEmpty()) {
            throw options.wrong("'key.format' and 'key.fields' must be given together", "Give both, or none.");
        }
        List<String> valueFields =
                new ArrayList<>(options.table().physicalType().getFieldNames());
        for (String field : keyFields) {
            if (!valueFields.remove(field)) {
                throw options.wrong(
                        "'key.fields' names '" + field + "', which is not a physical column, or names it twice",
                        "Physical columns are "
                                + String.join(
                                        ", ", options.table().physicalType().getFieldNames()) + ".");
            }
        }
        return new MessageLayout(keyFormat, format, keyFields, valueFields);
    }

    /** The same in the words of Kafka's connector, which reads the log. */
    static Map<String, String> inTheLog(TableOptions options) {
        Map<String, String> found = new HashMap<>();
        for (ConfigOption<String> option : List.of(KEY_FORMAT, FactoryUtil.FORMAT, VALUE_FORMAT)) {
            String format = options.find(option).orElse(null);
            if (format != null) {
                found.put(option.key(), format);
                String prefix = option.key().replace("format", format + ".");
                options.allUnder(prefix).forEach((key, value) -> found.put(prefix + key, value));
            }
        }
        List<String> keyFields = options.get(KEY_FIELDS);
        if (!keyFields.isEmpty()) {
            found.put(KEY_FIELDS.key(), String.join(";", keyFields));
            found.put("value.fields-include", "EXCEPT_KEY");
        }
        return found;
    }
}
