package io.millrace.connect.format;

import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;

/**
 * What a text can be read as: a set of bits. Those of several texts, anded, say what all of them can be read as. Numbers that
 * would lose something, such as the zero at the beginning of a postal code, are no numbers.
 */
public final class TextKinds {
    public static final int TRUTH = 1;

    /** A whole number that a BIGINT takes. */
    public static final int WHOLE = 1 << 1;

    // Numbers by what stands before the fraction and between thousands.
    public static final int POINT = 1 << 2;
    public static final int COMMA = 1 << 3;
    public static final int POINT_AND_COMMAS = 1 << 4;
    public static final int COMMA_AND_POINTS = 1 << 5;
    public static final int COMMA_AND_SPACES = 1 << 6;
    public static final int POINT_AND_APOSTROPHES = 1 << 7;

    public static final int POINT_STYLES = POINT | POINT_AND_COMMAS | POINT_AND_APOSTROPHES;
    public static final int COMMA_STYLES = COMMA | COMMA_AND_POINTS | COMMA_AND_SPACES;
    public static final int NUMBERS = POINT_STYLES | COMMA_STYLES;

    public static final int TIME = 1 << 8;

    // Dates, dates with or without a time, and such with an offset; for each order of day and month, three bits
    // further.
    public static final int DATE = 1 << 9;
    public static final int TIMESTAMP = 1 << 10;
    public static final int INSTANT = 1 << 11;
    private static final int BITS_OF_ORDER = 3;

    public static final int ALL = -1;

    private static final int MAX_LENGTH = 40;
    private static final int SAFE_DIGITS = 18;

    private final TemporalText temporal = new TemporalText();

    /** The bits for one of the kinds of dates when day and month stand in that order. */
    @SuppressWarnings("EnumOrdinal") // bits are not kept
    public static int in(DateOrder order, int kind) {
        return kind << (BITS_OF_ORDER * order.ordinal());
    }

    /** @param text not empty, and without spaces around it */
    public int of(String text) {
        char first = text.charAt(0);
        if (text.length() > MAX_LENGTH) {
            return 0;
        } else if (first == 't' || first == 'T' || first == 'f' || first == 'F') {
            return text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false") ? TRUTH : month(text);
        } else if (Character.isLetter(first)) {
            return text.equals("NaN") || text.equals("Infinity") ? NUMBERS : month(text);
        }
        int number = number(text);
        return number != 0 || first == '-' || first == '.' ? number : temporal(text);
    }

    private int month(String text) {
        char last = text.charAt(text.length() - 1);
        return Character.isLetter(last) && last != 'M' && last != 'm' ? 0 : temporal(text);
    }

    private static int number(String text) {
        if (text.equals("-Infinity")) {
            return NUMBERS;
        }
        int start = text.charAt(0) == '-' ? 1 : 0;
        int i = start;
        while (i < text.length() && isDigit(text.charAt(i))) {
            i++;
        }
        int whole = i - start;
        boolean hasZeroBefore = whole > 1 && text.charAt(start) == '0';
        if (hasZeroBefore || (whole == 0 && (i == text.length() || text.charAt(i) != '.'))) {
            return 0;
        } else if (i == text.length()) {
            return whole <= SAFE_DIGITS ? WHOLE | NUMBERS : 0;
        }
        char mark = text.charAt(i);
        return switch (mark) {
            case '.', 'e', 'E' ->
                (isFraction(text, i) ? POINT | POINT_AND_COMMAS | POINT_AND_APOSTROPHES : 0)
                        | grouped(text, start, '.', ',', COMMA_AND_POINTS);
            case ',' ->
                (isFraction(text, i) ? COMMA | COMMA_AND_POINTS | COMMA_AND_SPACES : 0)
                        | grouped(text, start, ',', '.', POINT_AND_COMMAS);
            case ' ', '\u00A0', '\u202F', '\u2009' -> grouped(text, start, mark, ',', COMMA_AND_SPACES);
            case '\'', '\u2019' -> grouped(text, start, mark, '.', POINT_AND_APOSTROPHES);
            default -> 0;
        };
    }

    /** Whether there are digits behind the mark at {@code from}, and an exponent at most behind them. */
    private static boolean isFraction(String text, int from) {
        int i = from;
        boolean isMark = text.charAt(i) == '.' || text.charAt(i) == ',';
        if (isMark) {
            i++;
            while (i < text.length() && isDigit(text.charAt(i))) {
                i++;
            }
            if (i == from + 1) {
                return false;
            }
        }
        if (i < text.length() && (text.charAt(i) == 'e' || text.charAt(i) == 'E') && text.charAt(from) != ',') {
            i++;
            boolean isSigned = i < text.length() && (text.charAt(i) == '-' || text.charAt(i) == '+');
            if (!isMark && !isSigned) {
                return false; // 12E5 rather is the name of something
            }
            i += isSigned ? 1 : 0;
            int digits = i;
            while (i < text.length() && isDigit(text.charAt(i))) {
                i++;
            }
            return i > digits && i - digits <= 3 && i == text.length();
        }
        return i == text.length();
    }

    /** The kind given, if groups of three digits stand between the marks, and a fraction at most behind {@code decimal}. */
    private static int grouped(String text, int start, char mark, char decimal, int kind) {
        int i = start;
        int digits = 0;
        boolean isFirst = true;
        for (; i < text.length(); i++) {
            char c = text.charAt(i);
            if (isDigit(c)) {
                digits++;
            } else if (c == mark && (isFirst ? digits > 0 && digits <= 3 : digits == 3)) {
                isFirst = false;
                digits = 0;
            } else {
                break;
            }
        }
        boolean isGrouped = !isFirst && digits == 3 && text.charAt(start) != '0';
        boolean ends = i == text.length() || (text.charAt(i) == decimal && isDigits(text, i + 1));
        return isGrouped && ends ? kind : 0;
    }

    private static boolean isDigits(String text, int from) {
        for (int i = from; i < text.length(); i++) {
            if (!isDigit(text.charAt(i))) {
                return false;
            }
        }
        return from < text.length();
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private int temporal(String text) {
        if (text.length() < 4 || !mayBeTemporal(text)) {
            return 0;
        }
        boolean isIso = text.length() > 4 && text.charAt(4) == '-' && isDigit(text.charAt(2));
        String plain = isIso ? text : DateOrder.UNKNOWN.iso(text);
        if (plain != null) {
            int kinds = iso(plain);
            return kinds | kinds << BITS_OF_ORDER | kinds << (2 * BITS_OF_ORDER);
        }
        int kinds = isTime(text) ? TIME : 0;
        for (DateOrder order : new DateOrder[] {DateOrder.DMY, DateOrder.MDY}) {
            String iso = order.iso(text);
            kinds |= iso == null ? 0 : in(order, iso(iso));
        }
        return kinds;
    }

    /** Digits, and something between them. */
    private static boolean mayBeTemporal(String text) {
        int digits = 0;
        for (int i = 0; i < text.length(); i++) {
            digits += isDigit(text.charAt(i)) ? 1 : 0;
        }
        return digits >= 3 && digits < text.length();
    }

    private boolean isTime(String text) {
        String iso = DateOrder.isoTime(text);
        if (iso == null) {
            return false;
        }
        byte[] bytes = iso.getBytes(StandardCharsets.UTF_8);
        try {
            temporal.time(bytes, 0, bytes.length);
            return true;
        } catch (DateTimeException e) {
            return false;
        }
    }

    private int iso(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        try {
            temporal.readTimestamp(bytes, 0, bytes.length, false);
            return bytes.length <= 10 ? DATE | TIMESTAMP : TIMESTAMP;
        } catch (DateTimeException | ArithmeticException e) {
            // With an offset, perhaps.
        }
        try {
            temporal.readTimestamp(bytes, 0, bytes.length, true);
            return INSTANT;
        } catch (DateTimeException | ArithmeticException e) {
            return 0;
        }
    }
}
