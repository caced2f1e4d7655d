package io.millrace.serve.store;

import io.millrace.data.InfiniteTime;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/** Reads and writes dates and times in ISO 8601. The common forms bypass {@link DateTimeFormatter}, which is ten times slower. */
final class IsoTimes {
    private static final int DATE_LENGTH = 10;
    private static final int TIME_LENGTH = 8;
    private static final int NANO_DIGITS = 9;

    private IsoTimes() {}

    /** A timestamp in UTC. It may lack the time, have a space for the {@code T}, or end with an offset, which is applied. */
    static LocalDateTime timestamp(String text) {
        int separator = Math.max(text.indexOf('T'), text.indexOf(' '));
        if (separator < 0) {
            InfiniteTime infinite = InfiniteTime.parse(text);
            return infinite != null ? infinite.timestamp() : date(text).atStartOfDay();
        }
        int end = separator + 1;
        while (end < text.length() && text.charAt(end) >= '.' && text.charAt(end) <= ':') {
            end++;
        }
        LocalDateTime local = date(text.substring(0, separator)).atTime(time(text.substring(separator + 1, end)));
        return end == text.length()
                ? local
                : local.minusSeconds(ZoneOffset.of(text.substring(end)).getTotalSeconds());
    }

    static LocalDate date(String text) {
        return text.length() == DATE_LENGTH && text.charAt(4) == '-' && text.charAt(7) == '-'
                ? LocalDate.of(digits(text, 0, 4), digits(text, 5, 7), digits(text, 8, 10))
                : LocalDate.parse(text);
    }

    static LocalTime time(String text) {
        int length = text.length();
        boolean isCommon = length >= TIME_LENGTH
                && text.charAt(2) == ':'
                && text.charAt(5) == ':'
                && (length == TIME_LENGTH
                        || (text.charAt(TIME_LENGTH) == '.' && length <= TIME_LENGTH + 1 + NANO_DIGITS));
        if (!isCommon) {
            return LocalTime.parse(text);
        }
        int nanos = digits(text, TIME_LENGTH + 1, length);
        for (int count = length - TIME_LENGTH - 1; count < NANO_DIGITS; count++) {
            nanos *= 10;
        }
        return LocalTime.of(digits(text, 0, 2), digits(text, 3, 5), digits(text, 6, 8), nanos);
    }

    private static int digits(String text, int from, int to) {
        int value = 0;
        for (int at = from; at < to; at++) {
            int digit = text.charAt(at) - '0';
            if (digit < 0 || digit > 9) {
                throw new DateTimeException(text);
            }
            value = 10 * value + digit;
        }
        return value;
    }

    static void write(LocalDate date, JsonOutput out) {
        if (date.getYear() < 0 || date.getYear() > 9999) {
            InfiniteTime infinite = InfiniteTime.ofDays(date.toEpochDay());
            out.ascii(infinite != null ? infinite.text() : date.toString());
        } else {
            out.digits(date.getYear(), 4)
                    .put('-')
                    .digits(date.getMonthValue(), 2)
                    .put('-')
                    .digits(date.getDayOfMonth(), 2);
        }
    }

    /** Always with seconds; the fraction has as many digits as it needs. */
    static void write(LocalTime time, JsonOutput out) {
        out.digits(time.getHour(), 2)
                .put(':')
                .digits(time.getMinute(), 2)
                .put(':')
                .digits(time.getSecond(), 2);
        int fraction = time.getNano();
        if (fraction != 0) {
            int count = NANO_DIGITS;
            for (; fraction % 10 == 0; fraction /= 10) {
                count--;
            }
            out.put('.').digits(fraction, count);
        }
    }
}
