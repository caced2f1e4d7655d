package io.millrace.serve.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads the JSON of one row as long as it has exactly the form that {@link ValueType} writes, without escapes or nesting. Most rows
 * do, and need neither a general parser nor a comparison afterwards.
 */
final class PlainValues {
    private static final int MAX_DIGITS = 18;

    private final byte[] json;
    private int at;

    PlainValues(byte[] json) {
        this.json = json;
    }

    /** Skips this character if it comes next; whether it does. */
    boolean take(char expected) {
        boolean isNext = at < json.length && json[at] == expected;
        at += isNext ? 1 : 0;
        return isNext;
    }

    /** Skips these bytes if they come next; whether they do. */
    boolean take(byte[] expected) {
        int end = at + expected.length;
        boolean isNext = end <= json.length && Arrays.equals(json, at, end, expected, 0, expected.length);
        at = isNext ? end : at;
        return isNext;
    }

    boolean isAtEnd() {
        return at == json.length;
    }

    /** The cell of a value that is not null; null if the value has another form. */
    @Nullable
    Object value(ValueType type) {
        return switch (type.kind()) {
            case INTEGER, DECIMAL -> number(type);
            case TEXT -> text();
            case JSON -> null;
            default -> parsed(type);
        };
    }

    private @Nullable Object number(ValueType type) {
        boolean isNegative = take('-');
        int start = at;
        long unscaled = digits(0);
        int whole = at - start;
        if (whole == 0 || (whole > 1 && json[start] == '0') || whole + type.scale() > MAX_DIGITS) {
            return null;
        }
        if (type.scale() > 0) {
            int point = at;
            unscaled = take('.') ? digits(unscaled) : 0;
            if (at - point - 1 != type.scale()) {
                return null;
            }
        }
        if (isNegative && unscaled == 0) {
            return null;
        }
        long value = isNegative ? -unscaled : unscaled;
        if (type.kind() == ValueType.Kind.INTEGER) {
            return type.fit(value);
        }
        return (json[start] == '0' ? 0 : whole) + type.scale() <= type.precision() ? type.decimalCell(value) : null;
    }

    private long digits(long before) {
        long value = before;
        for (; at < json.length && json[at] >= '0' && json[at] <= '9'; at++) {
            value = 10 * value + json[at] - '0';
        }
        return value;
    }

    private byte @Nullable [] text() {
        if (!take('"')) {
            return null;
        }
        int start = at;
        boolean isAscii = true;
        for (; at < json.length && json[at] != '"'; at++) {
            int next = json[at] & 0xFF;
            if (next < ' ' || next == '\\' || next >= 0xF0) {
                return null;
            }
            isAscii &= next < 0x80;
        }
        byte[] text = Arrays.copyOfRange(json, start, at);
        return take('"') && (isAscii || Arrays.equals(text, new String(text, UTF_8).getBytes(UTF_8))) ? text : null;
    }

    /** For types with many spellings: the value must be written as its cell would be. */
    private @Nullable Object parsed(ValueType type) {
        int start = at;
        while (at < json.length && json[at] != ',' && json[at] != '}') {
            at++;
        }
        int quotes = at - start >= 2 && json[start] == '"' ? 1 : 0;
        Object cell = type.parse(new String(json, start + quotes, at - start - 2 * quotes, ISO_8859_1));
        if (cell == null) {
            return null;
        }
        JsonOutput written = new JsonOutput(at - start);
        type.writeJson(cell, written);
        return written.matches(json, start, at) ? cell : null;
    }
}
