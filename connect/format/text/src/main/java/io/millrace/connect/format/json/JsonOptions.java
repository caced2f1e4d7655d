package io.millrace.connect.format.json;

import io.millrace.connect.TableOptions;
import io.millrace.plan.ArrayUses;
import io.millrace.plan.InferredTable;
import io.millrace.plan.postgres.JsonStrings;
import java.util.Locale;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.formats.json.JsonFormatOptions;
import org.apache.flink.formats.json.JsonFormatOptions.MapNullKeyMode;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@code json}, as Flink's {@link JsonFormatOptions} describe them.
 *
 * @param failOnMissingField a field that is not in an event makes it a dead letter
 * @param ignoreParseErrors what cannot be decoded is null, and what is not JSON is skipped, silently
 * @param iso8601 timestamps are {@code 2020-12-30T12:13:14.123}, otherwise {@code 2020-12-30 12:13:14.123}
 * @param mapNullKeyMode what to do with a null key of a map when encoding
 * @param mapNullKeyLiteral the name for a null key in mode LITERAL
 * @param decimalsPlain decimals are written without exponent
 * @param omitNulls fields that are null are not written
 * @param dropsOffsets a TIMESTAMP may have an offset, and is then the local time before it
 * @param isExact a decimal or a time with more digits than its type keeps is an error
 * @param isInferred the same holds for a timestamp
 * @param nestsJson see {@link NestedJson}
 * @param epochUnit of timestamps that are numbers; null if they are errors
 */
record JsonOptions(
        boolean failOnMissingField,
        boolean ignoreParseErrors,
        boolean iso8601,
        MapNullKeyMode mapNullKeyMode,
        String mapNullKeyLiteral,
        boolean decimalsPlain,
        boolean omitNulls,
        boolean dropsOffsets,
        boolean isExact,
        boolean isInferred,
        boolean nestsJson,
        @Nullable EpochUnit epochUnit,
        ArrayUses arrayUses) {
    /** Not an option of Flink: feeds set it for their topics, where a column can be declared with a time zone or without. */
    private static final ConfigOption<Boolean> DROP_OFFSETS =
            ConfigOptions.key("millrace.drop-offsets").booleanType().defaultValue(false);

    /** Nor is this: the feed of a database sets it. */
    private static final ConfigOption<Boolean> EXACT =
            ConfigOptions.key("millrace.exact").booleanType().defaultValue(false);

    static JsonOptions read(TableOptions options) {
        // Which of Flink's two decoders to use: they promise the same rows, and this one has them by itself.
        options.get(JsonFormatOptions.DECODE_JSON_PARSER_ENABLED);
        boolean isInferred = InferredTable.is(options.table().options());
        JsonOptions read = new JsonOptions(
                options.get(JsonFormatOptions.FAIL_ON_MISSING_FIELD),
                options.get(JsonFormatOptions.IGNORE_PARSE_ERRORS),
                isIso8601(options),
                mapNullKeyMode(options),
                options.get(JsonFormatOptions.MAP_NULL_KEY_LITERAL),
                options.get(JsonFormatOptions.ENCODE_DECIMAL_AS_PLAIN_NUMBER),
                options.get(JsonFormatOptions.ENCODE_IGNORE_NULL_FIELDS),
                isSet(options, DROP_OFFSETS),
                isSet(options, EXACT) || isInferred,
                isInferred,
                options.table().options().containsKey(JsonStrings.NESTED),
                options.find(EpochUnit.OPTION).orElse(null),
                ArrayUses.of(options.table().options()));
        if (read.failOnMissingField && read.ignoreParseErrors) {
            throw options.wrong(
                    "fail-on-missing-field and ignore-parse-errors of format 'json' are both true",
                    "Set one of them to false.");
        }
        return read;
    }

    /** It is only asked for when it is given, so that no message offers it. */
    private static boolean isSet(TableOptions options, ConfigOption<Boolean> option) {
        return options.table().options().containsKey(options.prefix() + option.key()) && options.get(option);
    }

    private static boolean isIso8601(TableOptions options) {
        String standard = options.get(JsonFormatOptions.TIMESTAMP_FORMAT);
        return switch (standard) {
            case "SQL" -> false;
            case "ISO-8601" -> true;
            default ->
                throw options.wrong(
                        "timestamp-format.standard of format 'json' is '" + standard + "'",
                        "It can be SQL or ISO-8601.");
        };
    }

    private static MapNullKeyMode mapNullKeyMode(TableOptions options) {
        String mode = options.get(JsonFormatOptions.MAP_NULL_KEY_MODE);
        try {
            return MapNullKeyMode.valueOf(mode.toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            throw options.wrong(
                    "map-null-key.mode of format 'json' is '" + mode + "'", "It can be FAIL, DROP or LITERAL.");
        }
    }
}
