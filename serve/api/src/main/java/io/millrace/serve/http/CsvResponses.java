package io.millrace.serve.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.javalin.http.Context;
import io.millrace.serve.log.ExactJson;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes rows as CSV (RFC 4180) with their exact text, or for a spreadsheet, in which no text from an event may become a formula. */
enum CsvResponses {
    EXACT,
    FOR_SPREADSHEET;

    static final String FORMAT = "format";
    private static final String SPREADSHEET = "spreadsheet";
    private static final String TYPE = "text/csv";
    static final String CONTENT_TYPE = TYPE + "; charset=utf-8";

    /** Without it, Excel does not read the file as UTF-8. */
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    /** A cell also starts after a semicolon, tab or line break where a spreadsheet expects another separator than the comma. */
    private static final Pattern FORMULA = Pattern.compile("(?:^|(?<=[;\\t\\r\\n]))(?=[ \"]*+[=+\\-@＝＋－＠])");

    private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?");

    /** @param format the value of the parameter; without one, the {@code Accept} header decides */
    static boolean isWanted(Context context, @Nullable String format) {
        if (format == null) {
            return Objects.requireNonNullElse(context.header("Accept"), "").startsWith(TYPE);
        }
        if (!List.of("csv", SPREADSHEET, "json").contains(format)) {
            throw new ApiException(
                    400,
                    "malformed_parameter",
                    "format takes json, csv or spreadsheet, not '" + format + "'.",
                    "Write ?format=csv.");
        }
        return !format.equals("json");
    }

    /** For a request that {@linkplain #isWanted wants} CSV. */
    static CsvResponses of(Context context) {
        String format = context.queryParam("$" + FORMAT);
        return SPREADSHEET.equals(format == null ? context.queryParam(FORMAT) : format) ? FOR_SPREADSHEET : EXACT;
    }

    /** @param warnings sent as headers, since CSV has no room for them */
    static void answer(Context context, List<String> columns, Stream<Stream<JsonNode>> rows, List<String> warnings) {
        warnings.forEach(warning -> TableRoutes.warn(context, warning));
        CsvResponses csv = of(context);
        String text = rows.map(csv::line).collect(Collectors.joining("", csv.header(columns), ""));
        context.contentType(CONTENT_TYPE).result(text.getBytes(StandardCharsets.UTF_8));
    }

    /** The start of a file. */
    String header(List<String> columns) {
        return columns.stream().map(this::text).collect(Collectors.joining(",", BYTE_ORDER_MARK, "\r\n"));
    }

    String line(Stream<JsonNode> values) {
        return values.map(this::cell).collect(Collectors.joining(",", "", "\r\n"));
    }

    private String cell(JsonNode value) {
        if (value.isNull() || value.isMissingNode()) {
            return "";
        }
        return value.isNumber() || value.isBoolean() ? value.asText() : text(ExactJson.text(value));
    }

    private String text(String value) {
        String safe = this == EXACT || NUMBER.matcher(value).matches()
                ? value
                : FORMULA.matcher(value).replaceAll("'");
        return '"' + safe.replace("\"", "\"\"") + '"';
    }
}
