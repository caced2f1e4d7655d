package io.millrace.plan.postgres;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One call of PostgreSQL's {@code format}, whose specifiers are {@code %[position$][-][width]type}. */
public final class FormatTemplate {
    /** The words that PostgreSQL writes in quotes when they are names. */
    public static final Set<String> KEYWORDS =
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
    private static final Pattern PLAIN_NAME = Pattern.compile("[a-z_][a-z0-9_]*");

    private final List<@Nullable String> arguments;
    private final List<Part> parts = new ArrayList<>();

    /** By position and type, because a template can repeat a large argument many times. */
    private final Map<String, String> texts = new HashMap<>();

    private int nextArgument;

    private record Part(String text, long padding, boolean isLeft) {}

    /** @param arguments in their text forms */
    public FormatTemplate(String template, List<@Nullable String> arguments) {
        this.arguments = arguments;
        Matcher specifier = SPECIFIER.matcher(template);
        int end = 0;
        while (specifier.find()) {
            parts.add(new Part(template.substring(end, specifier.start()), 0, true));
            end = specifier.end();
            parts.add(specifier.group("type") == null ? new Part("%", 0, true) : part(specifier));
        }
        parts.add(new Part(template.substring(end), 0, true));
    }

    /** That of the result, without building it. */
    public long length() {
        return parts.stream()
                .mapToLong(part -> part.text.length() + part.padding)
                .sum();
    }

    public String result() {
        StringBuilder result = new StringBuilder();
        for (Part part : parts) {
            String spaces = " ".repeat((int) part.padding);
            result.append(part.isLeft ? part.text : spaces).append(part.isLeft ? spaces : part.text);
        }
        return result.toString();
    }

    private Part part(Matcher specifier) {
        String type = specifier.group("type");
        if (type.isEmpty() || !"sIL".contains(type)) {
            throw new IllegalArgumentException((type.isEmpty()
                            ? "unterminated format() type specifier"
                            : "unrecognized format() type specifier \"" + type + "\"")
                    + "; use %s, %I or %L, and %% for a percent sign");
        }
        String given = specifier.group("star") == null ? specifier.group("width") : argument(specifier.group("of"));
        long width = given == null ? 0 : number(given);
        String value = argument(specifier.group("position"));
        String text = texts.computeIfAbsent(nextArgument + type, key -> converted(value, type));
        long padding = Math.max(0, Math.abs(width) - text.codePointCount(0, text.length()));
        return new Part(text, padding, width < 0 || !specifier.group("left").isEmpty());
    }

    private @Nullable String argument(@Nullable String position) {
        int index = position == null ? nextArgument : number(position) - 1;
        if (index < 0) {
            throw new IllegalArgumentException("format specifies argument 0, but arguments are numbered from 1");
        } else if (index >= arguments.size()) {
            throw new IllegalArgumentException("too few arguments for format()");
        }
        nextArgument = index + 1;
        return arguments.get(index);
    }

    private static int number(String text) {
        try {
            return Integer.parseInt(text.strip());
        } catch (NumberFormatException e) {
            throw new ArithmeticException("a width or position of format() is not a valid integer");
        }
    }

    private static String converted(@Nullable String value, String type) {
        if (type.equals("s")) {
            return value == null ? "" : value;
        } else if (type.equals("L")) {
            return value == null ? "NULL" : TextKernels.quoteLiteral(value);
        } else if (value == null) {
            throw new IllegalArgumentException("null values cannot be formatted as an SQL identifier");
        }
        return quotedName(value);
    }

    static String quotedName(String name) {
        return PLAIN_NAME.matcher(name).matches() && !KEYWORDS.contains(name)
                ? name
                : '"' + name.replace("\"", "\"\"") + '"';
    }
}
