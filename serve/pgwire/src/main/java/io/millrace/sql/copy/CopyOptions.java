package io.millrace.sql.copy;

import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Tokens;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.TextValues;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The options of a {@code COPY}, in PostgreSQL's present spelling or its older one.
 *
 * @param forced by option, such as {@code force_null}, the names of its columns in lower case; {@code *} for all
 */
public record CopyOptions(
        Format format,
        Header header,
        char delimiter,
        String nullText,
        char quote,
        char escape,
        Charset encoding,
        Map<String, Set<String>> forced) {

    static final String FORCE_QUOTE = "force_quote";
    static final String FORCE_NULL = "force_null";
    static final String FORCE_NOT_NULL = "force_not_null";

    /** The bytes with which the binary format begins, before its flags. */
    static final String SIGNATURE = "PGCOPY\n\u00ff\r\n\0";

    public enum Format {
        TEXT,
        CSV,
        BINARY
    }

    public enum Header {
        NONE,
        PRESENT,
        MATCH
    }

    /** @param isInput whether it is a {@code COPY FROM} */
    public static CopyOptions read(Tokens options, boolean isInput, Charset ofClient) {
        Format format = Format.TEXT;
        Header header = Header.NONE;
        Map<String, String> texts = new HashMap<>();
        Map<String, Set<String>> forced = new HashMap<>();
        while (!options.isAtEnd()) {
            Token token = options.take();
            String option = token.is("force")
                    ? "force_" + (options.accept("not") ? "not_" : "") + options.label()
                    : lower(token);
            switch (option) {
                case "format", "," -> {}
                case "text", "csv", "binary" -> format = Format.valueOf(option.toUpperCase(Locale.ROOT));
                case "header" ->
                    header = options.accept("match") ? Header.MATCH : isOn(options) ? Header.PRESENT : Header.NONE;
                case "freeze" -> {
                    boolean unused = isOn(options); // it only saves PostgreSQL work
                }
                case "delimiter", "null", "quote", "escape", "encoding" -> {
                    options.accept("as");
                    texts.put(option, options.take().value());
                }
                case FORCE_QUOTE, FORCE_NULL, FORCE_NOT_NULL -> forced.put(option, columns(options));
                default ->
                    throw new SqlFailure(
                            SqlState.NOT_SUPPORTED,
                            "COPY does not support " + option,
                            "It has FORMAT text, csv or binary, HEADER, DELIMITER, NULL, QUOTE, ESCAPE, ENCODING,"
                                    + " FORCE_QUOTE, FORCE_NULL and FORCE_NOT_NULL.",
                            token.start());
            }
        }
        boolean isCsv = format == Format.CSV;
        require(
                format != Format.BINARY || ofClient.equals(StandardCharsets.UTF_8),
                "the binary format needs client_encoding UTF8");
        require(
                format != Format.BINARY || (header == Header.NONE && texts.isEmpty()),
                "the binary format has no options");
        require(
                isCsv || (forced.isEmpty() && !texts.containsKey("quote") && !texts.containsKey("escape")),
                "QUOTE, ESCAPE and the FORCE options need FORMAT csv");
        require(isInput || header != Header.MATCH, "HEADER MATCH is for COPY FROM");
        require(
                forced.keySet().stream().allMatch(option -> option.equals(FORCE_QUOTE) != isInput),
                "FORCE_QUOTE is for COPY TO, and the other FORCE options are for COPY FROM");
        String delimiter = texts.getOrDefault("delimiter", isCsv ? "," : "\t");
        String quote = texts.getOrDefault("quote", "\"");
        String escape = texts.getOrDefault("escape", quote);
        require(
                delimiter.matches(isInput ? "[\\p{ASCII}&&[^\\w\\\\\r\n]]" : "[^\\w\\\\\r\n]")
                        && delimiter.length() == 1
                        && !delimiter.equals(quote),
                "the delimiter of COPY is one character, such as a comma");
        require(
                quote.matches("\\p{ASCII}") && escape.matches("\\p{ASCII}"),
                "QUOTE and ESCAPE are one ASCII character each");
        return new CopyOptions(
                format,
                header,
                delimiter.charAt(0),
                texts.getOrDefault("null", isCsv ? "" : "\\N"),
                quote.charAt(0),
                escape.charAt(0),
                texts.containsKey("encoding") ? charset(texts.get("encoding")) : ofClient,
                forced);
    }

    private static String lower(Token token) {
        return token.value().toLowerCase(Locale.ROOT);
    }

    private static boolean isOn(Tokens options) {
        boolean hasValue = lower(options.peek()).matches("true|on|1|false|off|0");
        return !hasValue || TextValues.bool(options.take().value());
    }

    private static Set<String> columns(Tokens options) {
        Tokens list = options.is("(") ? new Tokens(options.inBrackets()) : options;
        Set<String> names = new HashSet<>();
        if (list.accept("*")) {
            return Set.of("*");
        }
        do {
            names.add(list.label().toLowerCase(Locale.ROOT));
        } while (list.accept(","));
        return names;
    }

    /** By its name in PostgreSQL. */
    public static Charset charset(String name) {
        try {
            Charset charset = Charset.forName(name.replaceFirst("(?i)^win(?=\\d)", "windows-"));
            // In other encodings, a byte of a character could look like a delimiter.
            require(
                    charset.equals(StandardCharsets.UTF_8)
                            || (charset.canEncode() && charset.newEncoder().maxBytesPerChar() == 1),
                    "COPY supports UTF8 and encodings with one byte per character, not " + name);
            return charset;
        } catch (IllegalArgumentException e) {
            throw new SqlFailure(
                    SqlState.BAD_SETTING,
                    "there is no encoding \"" + name + "\"",
                    "Examples are UTF8, LATIN1 and WIN1252.");
        }
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new SqlFailure(SqlState.BAD_SETTING, otherwise);
        }
    }

    /** For each column, whether an option names it. Fails if the option names another column. */
    boolean[] isForced(String option, List<ResultColumn> columns) {
        Set<String> names = new HashSet<>(forced.getOrDefault(option, Set.of()));
        boolean isForAll = names.remove("*");
        boolean[] isNamed = new boolean[columns.size()];
        for (int i = 0; i < isNamed.length; i++) {
            isNamed[i] = names.remove(columns.get(i).name().toLowerCase(Locale.ROOT)) || isForAll;
        }
        if (!names.isEmpty()) {
            throw new SqlFailure(
                    SqlState.BAD_COLUMN_REFERENCE,
                    option.toUpperCase(Locale.ROOT) + " column \""
                            + names.iterator().next() + "\" is not among those of the COPY");
        }
        return isNamed;
    }
}
