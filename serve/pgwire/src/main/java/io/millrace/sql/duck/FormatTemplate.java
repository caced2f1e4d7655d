package io.millrace.sql.duck;

import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One call of PostgreSQL's {@code format}, whose specifiers are {@code %[position$][-][width]type}. */
final class FormatTemplate {
    /** The words that PostgreSQL writes in quotes when they are names. */
    static final Set<String> KEYWORDS =
            Set.of(("all analyse analyze and any array as asc asymmetric authorization between"
                            + " bigint binary bit boolean both case cast char character check coalesce collate collation column"
                            + " concurrently constraint create cross current_catalog current_date current_role current_schema"
                            + " current_time current_timestamp current_user dec decimal default deferrable desc distinct do else"
                            + " end except exists extract false fetch float for foreign freeze from full grant greatest group"
                            + " grouping having ilike in initially inner inout int integer intersect interval into is isnull join"
                            + " lateral leading least left like limit localtime localtimestamp national natural nchar none"
                            + " normalize not notnull null nullif numeric offset on only or order out outer overlaps overlay"
                            + " placing position precision primary real references returning right row select session_user setof"
                            + " similar smallint some substring symmetric table tablesample then time timestamp to trailing treat"
                            + " trim true union unique user using values varchar variadic verbose when where window with"
                            + " xmlattributes xmlconcat xmlelement xmlexists xmlforest xmlnamespaces xmlparse xmlpi xmlroot"
                            + " xmlserialize xmltable")
                    .split(" "));

    private static final Pattern SPECIFIER = Pattern.compile(
            "%(?:%|(?:(?<position>\\d++)\\$)?(?<left>-*+)(?:(?<width>\\d++)|(?<star>\\*)(?:(?<of>\\d++)\\$)?)?(?<type>.?))",
            Pattern.DOTALL);
    private static final Pattern VALID_SPECIFIER = Pattern.compile("%[-\\d$*]*+[sIL]");
    private static final Pattern BRACES = Pattern.compile("\\{[^{}]*+}");
    private static final Pattern PLAIN_NAME = Pattern.compile("[a-z_][a-z0-9_]*");

    private final List<@Nullable String> arguments;
    private final long maxLength;
    private final StringBuilder result = new StringBuilder();
    private int nextArgument;

    /** @param arguments in their text forms */
    FormatTemplate(List<@Nullable String> arguments, long maxLength) {
        this.arguments = arguments;
        this.maxLength = maxLength;
    }

    /** Whether it is written for DuckDB's {@code format}: it has braces, and PostgreSQL would not use any argument. */
    static boolean isDuckDbs(String template) {
        return BRACES.matcher(template).find()
                && !VALID_SPECIFIER.matcher(template).find();
    }

    String apply(String template) {
        Matcher specifier = SPECIFIER.matcher(template);
        int end = 0;
        while (specifier.find()) {
            result.append(template, end, specifier.start());
            end = specifier.end();
            if (specifier.group("type") == null) {
                result.append('%');
            } else {
                append(specifier);
            }
        }
        return result.append(template, end, template.length()).toString();
    }

    private void append(Matcher specifier) {
        String type = specifier.group("type");
        if (type.isEmpty() || !"sIL".contains(type)) {
            throw new SqlFailure(
                    SqlState.BAD_SETTING,
                    (type.isEmpty()
                                    ? "unterminated format() type specifier"
                                    : "unrecognized format() type specifier \"" + type + "\"")
                            + "; use %s, %I or %L, and %% for a percent sign");
        }
        String given = specifier.group("star") == null ? specifier.group("width") : argument(specifier.group("of"));
        long width = given == null ? 0 : number(given);
        String text = converted(argument(specifier.group("position")), type);
        long padding = Math.max(0, Math.abs(width) - text.codePointCount(0, text.length()));
        if (result.length() + text.length() + padding > maxLength) {
            throw new SqlFailure(SqlState.OUT_OF_MEMORY, "millrace: value too large");
        }
        String spaces = " ".repeat((int) padding);
        result.append(width < 0 || !specifier.group("left").isEmpty() ? text + spaces : spaces + text);
    }

    private @Nullable String argument(@Nullable String position) {
        int index = position == null ? nextArgument : number(position) - 1;
        if (index < 0) {
            throw new SqlFailure(
                    SqlState.BAD_SETTING, "format specifies argument 0, but arguments are numbered from 1");
        } else if (index >= arguments.size()) {
            throw new SqlFailure(SqlState.BAD_SETTING, "too few arguments for format()");
        }
        nextArgument = index + 1;
        return arguments.get(index);
    }

    private static int number(String text) {
        try {
            return Integer.parseInt(text.strip());
        } catch (NumberFormatException e) {
            throw new SqlFailure(SqlState.OUT_OF_RANGE, "a width or position of format() is not a valid integer");
        }
    }

    private static String converted(@Nullable String value, String type) {
        if (type.equals("s")) {
            return value == null ? "" : value;
        } else if (type.equals("L")) {
            return value == null
                    ? "NULL"
                    : (value.contains("\\") ? "E" : "") + Token.string(value.replace("\\", "\\\\"));
        } else if (value == null) {
            throw new SqlFailure(SqlState.DATA, "null values cannot be formatted as an SQL identifier");
        }
        return PLAIN_NAME.matcher(value).matches() && !KEYWORDS.contains(value) ? value : Token.name(value);
    }
}
