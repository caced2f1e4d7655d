package io.millrace.connect.format.json;

import io.millrace.plan.ArrayUses;
import java.util.Map;
import org.apache.flink.formats.json.JsonFormatOptions.MapNullKeyMode;

/** The options that Flink's format has too; ours are at their defaults. */
final class FlinkJsonOptions {
    private FlinkJsonOptions() {}

    static JsonOptions of(
            boolean failOnMissingField,
            boolean ignoreParseErrors,
            boolean iso8601,
            MapNullKeyMode mapNullKeyMode,
            String mapNullKeyLiteral,
            boolean decimalsPlain,
            boolean omitNulls) {
        return new JsonOptions(
                failOnMissingField,
                ignoreParseErrors,
                iso8601,
                mapNullKeyMode,
                mapNullKeyLiteral,
                decimalsPlain,
                omitNulls,
                false,
                false,
                false,
                false,
                null,
                new ArrayUses(Map.of()));
    }
}
