package io.millrace.connect.opensearch;

import io.millrace.base.Json;
import io.millrace.connect.TableOptions;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.connect.format.Formats;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import org.apache.flink.formats.json.JsonFormatOptions;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RowType;

/**
 * How a row is written as a document, and what an update does to one that is there. As with Flink's connector, fields of a document that
 * are no columns of the table stay as they are, so that several tables can fill one document.
 *
 * @param beforeUpdate what stands before the document in an update
 * @param beforeCopy what stands before a second copy of it; empty if there is none
 * @param afterUpdate what stands behind it
 */
record DocumentForm(
        Supplier<Encoder> encoders, RowType type, byte[] beforeUpdate, byte[] beforeCopy, byte[] afterUpdate) {
    private static final String JSON = "json";

    /** Replaces each column as a whole. An update by document would add the entries of a map to those that were there. */
    private static final String REPLACE_COLUMNS =
            "for (c in params.columns) { ctx._source.remove(c) } ctx._source.putAll(params.row)";

    static DocumentForm read(TableOptions options, RowType type) {
        String format = options.find(FactoryUtil.FORMAT).orElse(JSON);
        if (!format.equals(JSON)) {
            throw options.wrong("'format' is '" + format + "', and documents are JSON", "Leave it out.");
        }
        Supplier<Encoder> encoders =
                Formats.findOr(options, FactoryUtil.FORMAT, JSON).encoders(EncoderRequest.all(type));
        boolean leavesOut = options.under(JSON + ".").get(JsonFormatOptions.ENCODE_IGNORE_NULL_FIELDS);
        return leavesOut || type.getChildren().stream().anyMatch(DocumentForm::hasNames)
                ? new DocumentForm(
                        encoders,
                        type,
                        utf8("{\"script\":{\"source\":\"" + REPLACE_COLUMNS + "\",\"params\":{\"columns\":"
                                + names(type) + ",\"row\":"),
                        utf8("}},\"upsert\":"), // an ingest pipeline sees only this one
                        utf8("}"))
                : new DocumentForm(encoders, type, utf8("{\"doc_as_upsert\":true,\"doc\":"), new byte[0], utf8("}"));
    }

    /** Whether the table alone decides which fields a document can have. */
    boolean hasFixedFields() {
        return !hasNames(type);
    }

    /** Whether names in a value of this type come from the data, and may be gone in the next one. */
    private static boolean hasNames(LogicalType type) {
        return type.is(LogicalTypeRoot.MAP)
                || type.is(LogicalTypeRoot.MULTISET)
                || type.is(LogicalTypeRoot.VARIANT)
                || (type.is(LogicalTypeRoot.ROW) && type.getChildren().stream().anyMatch(DocumentForm::hasNames));
    }

    private static String names(RowType type) {
        return Json.text(type.getFieldNames());
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
