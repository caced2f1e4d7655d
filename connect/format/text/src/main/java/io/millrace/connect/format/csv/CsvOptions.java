package io.millrace.connect.format.csv;

import io.millrace.connect.TableOptions;
import io.millrace.connect.format.DateOrder;
import io.millrace.plan.InferredTable;
import org.apache.commons.text.StringEscapeUtils;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.formats.csv.CsvFormatOptions;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@code csv}, as Flink's {@link CsvFormatOptions} describe them, and how numbers and dates are written. Special
 * characters are single bytes.
 *
 * @param quote {@link #NONE} if there is none
 * @param escape {@link #NONE} if there is none
 * @param nullLiteral text that stands for null, if any
 * @param isInferred a decimal or a timestamp with more digits than its type keeps is an error
 */
record CsvOptions(
        byte delimiter,
        int quote,
        int escape,
        boolean comments,
        boolean ignoreParseErrors,
        @Nullable String nullLiteral,
        boolean scientificDecimals,
        boolean trimSpaces,
        boolean ignoreTrailing,
        boolean allowTrailingComma,
        boolean failOnMissingColumns,
        boolean emptyStringAsNull,
        NumberMarks numbers,
        DateOrder dates,
        boolean isInferred) {

    /** Below zero, and no byte. */
    static final int NONE = Integer.MIN_VALUE;

    // Flink's format has no such options.
    static final ConfigOption<String> DECIMAL_SEPARATOR =
            ConfigOptions.key("decimal-separator").stringType().defaultValue(".");
    static final ConfigOption<String> THOUSANDS_SEPARATOR =
            ConfigOptions.key("thousands-separator").stringType().noDefaultValue();
    static final ConfigOption<DateOrder> DATE_ORDER =
            ConfigOptions.key("date-order").enumType(DateOrder.class).defaultValue(DateOrder.UNKNOWN);

    static CsvOptions read(TableOptions options) {
        boolean noQuote = options.get(CsvFormatOptions.DISABLE_QUOTE_CHARACTER);
        if (noQuote && options.find(CsvFormatOptions.QUOTE_CHARACTER).isPresent()) {
            throw options.wrong(
                    "format 'csv' has a quote-character and disable-quote-character", "Leave one of them out.");
        }
        character(
                options,
                CsvFormatOptions.ARRAY_ELEMENT_DELIMITER,
                options.get(CsvFormatOptions.ARRAY_ELEMENT_DELIMITER));
        String escape = options.find(CsvFormatOptions.ESCAPE_CHARACTER).orElse(null);
        String quote = options.get(CsvFormatOptions.QUOTE_CHARACTER);
        return new CsvOptions(
                character(
                        options,
                        CsvFormatOptions.FIELD_DELIMITER,
                        StringEscapeUtils.unescapeJava(options.get(CsvFormatOptions.FIELD_DELIMITER))),
                noQuote ? NONE : character(options, CsvFormatOptions.QUOTE_CHARACTER, quote),
                escape == null || escape.equals(quote)
                        ? NONE
                        : character(options, CsvFormatOptions.ESCAPE_CHARACTER, escape),
                options.get(CsvFormatOptions.ALLOW_COMMENTS),
                options.get(CsvFormatOptions.IGNORE_PARSE_ERRORS),
                options.find(CsvFormatOptions.NULL_LITERAL).orElse(null),
                // The default that the option declares has never been in force.
                options.find(CsvFormatOptions.WRITE_BIGDECIMAL_IN_SCIENTIFIC_NOTATION)
                        .orElse(false),
                options.get(CsvFormatOptions.TRIM_SPACES),
                options.get(CsvFormatOptions.IGNORE_TRAILING_UNMAPPABLE),
                options.get(CsvFormatOptions.ALLOW_TRAILING_COMMA),
                options.get(CsvFormatOptions.FAIL_ON_MISSING_COLUMNS),
                options.get(CsvFormatOptions.EMPTY_STRING_AS_NULL),
                numbers(options),
                options.get(DATE_ORDER),
                InferredTable.is(options.table().options()));
    }

    private static NumberMarks numbers(TableOptions options) {
        String decimal = options.get(DECIMAL_SEPARATOR);
        String thousands = options.find(THOUSANDS_SEPARATOR).orElse(String.valueOf(NumberMarks.NONE));
        if ((!decimal.equals(".") && !decimal.equals(",")) || thousands.length() != 1 || thousands.equals(decimal)) {
            throw options.wrong(
                    "decimal-separator of format 'csv' is '" + decimal + "'"
                            + options.find(THOUSANDS_SEPARATOR)
                                    .map(given -> " and thousands-separator '" + given + "'")
                                    .orElse(""),
                    "The first can be a point or a comma, the second any other character.");
        }
        return new NumberMarks(decimal.charAt(0), thousands.charAt(0));
    }

    /** Fails if values are to be written as only reading knows them. */
    static CsvOptions written(TableOptions options) {
        CsvOptions read = read(options);
        if (!read.numbers.isPlain() || read.dates != DateOrder.UNKNOWN) {
            throw options.wrong(
                    "numbers and dates of format 'csv' are written as 12.5 and 2024-12-31 only",
                    "Leave out the options decimal-separator, thousands-separator and date-order.");
        }
        return read;
    }

    private static byte character(TableOptions options, ConfigOption<String> option, String value) {
        if (value.length() != 1) {
            throw options.wrong(
                    option.key() + " of format 'csv' is '" + value + "'", "It has to be a single character.");
        }
        if (value.charAt(0) >= 0x80) {
            throw options.notNative(
                    option.key(),
                    "It must be an ASCII character. For another one, read the lines with the format 'raw', and split them in SQL.");
        }
        return (byte) value.charAt(0);
    }

    /** Whether a line is one that {@code allow-comments} leaves out. */
    boolean isComment(byte[] bytes, int from, int to) {
        return comments && from < to && bytes[from] == '#';
    }

    /** The same with another delimiter. */
    CsvOptions withDelimiter(byte other) {
        return with(other, quote, trimSpaces);
    }

    /** The same, with quotes that are characters like others. */
    CsvOptions withoutQuote() {
        return with(delimiter, NONE, trimSpaces);
    }

    /** The same, with spaces around fields that are none of them. */
    CsvOptions trimmed() {
        return with(delimiter, quote, true);
    }

    private CsvOptions with(byte newDelimiter, int newQuote, boolean newTrimSpaces) {
        return new CsvOptions(
                newDelimiter,
                newQuote,
                escape,
                comments,
                ignoreParseErrors,
                nullLiteral,
                scientificDecimals,
                newTrimSpaces,
                ignoreTrailing,
                allowTrailingComma,
                failOnMissingColumns,
                emptyStringAsNull,
                numbers,
                dates,
                isInferred);
    }
}
