package io.millrace.plan.postgres;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Functions of text. Positions count code points, from 1. */
public final class TextKernels {
    /** The longest result of padding or repeating, in characters. */
    private static final int MAX_LENGTH = 1 << 26;

    private TextKernels() {}

    public static String textValue(String text) {
        return text;
    }

    /** Each character is mapped by itself, so the length stays: ß is not SS. */
    public static String upper(String text) {
        return isAscii(text)
                ? text.toUpperCase(Locale.ROOT)
                : of(text.codePoints().map(Character::toUpperCase).toArray());
    }

    public static String lower(String text) {
        return isAscii(text)
                ? text.toLowerCase(Locale.ROOT)
                : of(text.codePoints().map(Character::toLowerCase).toArray());
    }

    private static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > Byte.MAX_VALUE) {
                return false;
            }
        }
        return true;
    }

    public static String initcap(String text) {
        int[] characters = text.codePoints().toArray();
        boolean isInWord = false;
        for (int i = 0; i < characters.length; i++) {
            characters[i] = isInWord ? Character.toLowerCase(characters[i]) : Character.toUpperCase(characters[i]);
            isInWord = Character.isLetterOrDigit(characters[i]);
        }
        return of(characters);
    }

    public static String substringFrom(String text, int start) {
        return between(text, start - 1L, text.length());
    }

    public static String substring(String text, int start, int count) {
        if (count < 0) {
            throw new IllegalArgumentException("negative substring length not allowed");
        }
        return between(text, start - 1L, start - 1L + count);
    }

    public static String left(String text, int count) {
        return between(text, 0, count < 0 ? length(text) + (long) count : count);
    }

    public static String right(String text, int count) {
        return between(text, count < 0 ? -(long) count : length(text) - count, text.length());
    }

    private static String between(String text, long from, long to) {
        int length = length(text);
        int first = (int) Math.max(0, Math.min(length, from));
        int count = (int) Math.max(0, Math.min(length, to) - first);
        int start = text.offsetByCodePoints(0, first);
        return text.substring(start, text.offsetByCodePoints(start, count));
    }

    private static int length(String text) {
        return text.codePointCount(0, text.length());
    }

    public static String overlay(String text, String replacement, int start, int count) {
        return substring(text, 1, Math.subtractExact(start, 1))
                + replacement
                + substringFrom(text, Math.addExact(start, count));
    }

    public static int strpos(String text, String part) {
        int at = text.indexOf(part);
        return at < 0 ? 0 : text.codePointCount(0, at) + 1;
    }

    public static boolean startsWith(String text, String prefix) {
        return text.startsWith(prefix);
    }

    public static String btrim(String text, String characters) {
        return ltrim(rtrim(text, characters), characters);
    }

    public static String ltrim(String text, String characters) {
        int start = 0;
        while (start < text.length() && characters.indexOf(text.codePointAt(start)) >= 0) {
            start = text.offsetByCodePoints(start, 1);
        }
        return text.substring(start);
    }

    public static String rtrim(String text, String characters) {
        int end = text.length();
        while (end > 0 && characters.indexOf(text.codePointBefore(end)) >= 0) {
            end = text.offsetByCodePoints(end, -1);
        }
        return text.substring(0, end);
    }

    public static String lpad(String text, int length, String fill) {
        return padding(length - (long) length(text), fill) + between(text, 0, length);
    }

    public static String rpad(String text, int length, String fill) {
        return between(text, 0, length) + padding(length - (long) length(text), fill);
    }

    private static String padding(long count, String fill) {
        return count <= 0 || fill.isEmpty()
                ? ""
                : between(repeat(fill, (int) ((count - 1) / length(fill) + 1)), 0, count);
    }

    public static String repeat(String text, int count) {
        if ((long) text.length() * count > MAX_LENGTH) {
            throw new IllegalArgumentException("requested length too large");
        }
        return text.repeat(Math.max(0, count));
    }

    public static String replace(String text, String from, String to) {
        return from.isEmpty() ? text : text.replace(from, to);
    }

    public static String reverse(String text) {
        return new StringBuilder(text).reverse().toString();
    }

    public static String translate(String text, String from, String to) {
        int[] replacements = to.codePoints().toArray();
        StringBuilder result = new StringBuilder();
        text.codePoints().forEach(character -> {
            int at = from.indexOf(character);
            int index = at < 0 ? -1 : from.codePointCount(0, at);
            if (index < replacements.length) {
                result.appendCodePoint(index < 0 ? character : replacements[index]);
            }
        });
        return result.toString();
    }

    public static String splitPart(String text, String delimiter, int position) {
        if (position == 0) {
            throw new IllegalArgumentException("field position must not be zero");
        } else if (position < 0 || delimiter.isEmpty()) {
            List<String> parts = split(text, delimiter);
            int index = position < 0 ? parts.size() + position : position - 1;
            return index >= 0 && index < parts.size() ? parts.get(index) : "";
        }
        int start = 0;
        for (int skipped = 1; skipped < position; skipped++) {
            int at = text.indexOf(delimiter, start);
            if (at < 0) {
                return "";
            }
            start = at + delimiter.length();
        }
        int end = text.indexOf(delimiter, start);
        return text.substring(start, end < 0 ? text.length() : end);
    }

    static List<String> split(String text, String delimiter) {
        List<String> parts = new ArrayList<>();
        int start = 0;
        for (int at = delimiter.isEmpty() ? -1 : text.indexOf(delimiter);
                at >= 0;
                at = text.indexOf(delimiter, start)) {
            parts.add(text.substring(start, at));
            start = at + delimiter.length();
        }
        parts.add(text.substring(start));
        return parts;
    }

    public static int ascii(String text) {
        return text.isEmpty() ? 0 : text.codePointAt(0);
    }

    public static String chr(int code) {
        if (code <= 0 || !Character.isValidCodePoint(code) || Character.getType(code) == Character.SURROGATE) {
            throw new IllegalArgumentException(code + " is not the code of a character");
        }
        return Character.toString(code);
    }

    /** The value for a {@code varchar(n)} column, which drops nothing but spaces. */
    public static String fitted(String text, int length) {
        if (length(rtrim(text, " ")) > length) {
            throw new IllegalArgumentException("value too long for type character varying(" + length + ")");
        }
        return between(text, 0, length);
    }

    public static String format(String template, List<@Nullable String> values) {
        FormatTemplate call = new FormatTemplate(template, values);
        if (call.length() > MAX_LENGTH) {
            throw new IllegalArgumentException("requested length too large");
        }
        return call.result();
    }

    public static String quoteIdent(String name) {
        return FormatTemplate.quotedName(name);
    }

    public static String quoteLiteral(String text) {
        return (text.contains("\\") ? "E'" : "'") + text.replace("\\", "\\\\").replace("'", "''") + "'";
    }

    /** In the first unit in which the number is below 10,240. */
    public static String sizePretty(BigDecimal bytes) {
        BigDecimal size = bytes;
        String unit = "bytes";
        BigDecimal divisor = BigDecimal.ONE;
        for (String next : List.of("kB", "MB", "GB", "TB", "PB")) {
            if (size.abs().compareTo(BigDecimal.valueOf(10_240)) < 0) {
                break;
            }
            divisor = divisor.multiply(BigDecimal.valueOf(1024));
            size = bytes.divide(divisor, 0, RoundingMode.HALF_UP);
            unit = next;
        }
        return size.stripTrailingZeros().toPlainString() + " " + unit;
    }

    private static String of(int[] characters) {
        return new String(characters, 0, characters.length);
    }
}
