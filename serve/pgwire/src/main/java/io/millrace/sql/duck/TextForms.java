package io.millrace.sql.duck;

import io.millrace.plan.postgres.ArrayText;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextValues;
import java.io.ByteArrayOutputStream;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Turns the text that DuckDB makes of a value into the text that PostgreSQL makes of it. */
final class TextForms {
    private static final Pattern PLAIN_LIST = Pattern.compile("[A-Z ]+(\\([\\d,]+\\))?\\[]");
    private static final Pattern ELEMENT = Pattern.compile("(?s)(?:'((?:[^'\\\\]++|\\\\.)*+)'|([^,]++))(?:, )?");
    private static final Pattern ESCAPE = Pattern.compile("(?s)\\\\(.)");
    private static final Pattern MINUS_ONE = Pattern.compile("-1 (year|mon|day)\\b");
    private static final Pattern SIGN_CHANGE = Pattern.compile("(-\\d+ [a-z]+ )(\\d)");

    private TextForms() {}

    /** @param duckType what {@code typeof} says; the text of a nested type other than a plain list stays as it is */
    static String of(String duckType, String text) {
        if (PLAIN_LIST.matcher(duckType).matches()) {
            return array(duckType.substring(0, duckType.length() - 2), text);
        }
        return switch (duckType) {
            case "BOOLEAN" -> text.substring(0, 1);
            case "DOUBLE", "FLOAT" -> floating(text);
            case "BLOB" -> write(bytes(text), BaseType.BYTEA.single());
            case "INTERVAL" -> interval(text);
            default -> text;
        };
    }

    static String interval(String text) {
        String plural = MINUS_ONE.matcher(text.replace("month", "mon")).replaceAll("$0s");
        return SIGN_CHANGE.matcher(plural).replaceAll("$1+$2");
    }

    private static String array(String elementType, String list) {
        List<@Nullable String> array = new ArrayList<>();
        for (Matcher element = ELEMENT.matcher(list).region(1, list.length() - 1); element.find(); ) {
            String bare = element.group(2);
            String text = bare == null ? ESCAPE.matcher(element.group(1)).replaceAll("$1") : bare;

            array.add("NULL".equals(bare) ? null : of(elementType, text));
        }
        return ArrayText.print(array, Object::toString);
    }

    private static String floating(String text) {
        return write(Double.valueOf(text.replace("inf", "Infinity").replace("nan", "NaN")), BaseType.FLOAT8.single());
    }

    private static byte[] bytes(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int at = 0;
        while (at < text.length()) {
            boolean isEscaped = text.startsWith("\\x", at);
            bytes.write(isEscaped ? HexFormat.fromHexDigits(text, at + 2, at + 4) : text.charAt(at));
            at += isEscaped ? 4 : 1;
        }
        return bytes.toByteArray();
    }

    private static String write(Object value, SqlType type) {
        return TextValues.write(value, type, ZoneOffset.UTC);
    }
}
