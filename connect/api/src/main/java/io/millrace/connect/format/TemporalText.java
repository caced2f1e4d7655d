package io.millrace.connect.format;

import io.millrace.data.ByteSearch;
import io.millrace.data.InfiniteTime;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.format.SignStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.Locale;
import org.apache.flink.table.data.TimestampData;

/**
 * Dates, times and timestamps from text. The shapes that nearly all data has ({@code 2020-12-30}, {@code 12:13:14.123},
 * and both with a space or a T between them) are read from the bytes, others by formatters. A day that no month has is none,
 * though Flink's formats take it for another one. Keeps the value read last: belongs to one thread.
 */
public final class TemporalText {
    private static final int MILLIS_PER_DAY = 86_400_000;
    private static final int NANOS_PER_MILLI = 1_000_000;
    private static final int DATE_LENGTH = 10;
    private static final int TIME_LENGTH = 8;
    private static final int MILLIS_PER_MINUTE = 60_000;

    /** Of {@code +02:00}. */
    private static final int OFFSET_LENGTH = 6;

    /** Of {@code yyyy-MM-dd HH:mm:ss.SSS}. */
    public static final int MILLIS_LENGTH = 23;

    /** The end of such a timestamp: what makes digits of it, by exclusive or, and where digits are none. */
    private static final long START_OF_MINUTE = ByteSearch.word("0:00.000".getBytes(StandardCharsets.US_ASCII), 0);

    private static final long SEPARATORS = 0xFFL << 8 | 0xFFL << 32;

    private static final byte[] FIRST_MINUTE = "1970-01-01 00:00".getBytes(StandardCharsets.US_ASCII);

    /** What the bytes are not plainly: a month of one digit, no seconds, a comma before the fraction. */
    private static final DateTimeFormatter DATE = strict(new DateTimeFormatterBuilder()
            .appendValue(ChronoField.YEAR, 4, 10, SignStyle.EXCEEDS_PAD)
            .appendLiteral('-')
            .appendValue(ChronoField.MONTH_OF_YEAR, 1, 2, SignStyle.NOT_NEGATIVE)
            .appendLiteral('-')
            .appendValue(ChronoField.DAY_OF_MONTH, 1, 2, SignStyle.NOT_NEGATIVE));

    private static final DateTimeFormatter TIME = strict(new DateTimeFormatterBuilder()
            .appendPattern("HH:mm")
            .optionalStart()
            .appendPattern(":ss")
            .optionalStart()
            .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
            .optionalEnd()
            .optionalStart()
            .appendLiteral(',')
            .appendFraction(ChronoField.NANO_OF_SECOND, 1, 9, false)
            .optionalEnd()
            .optionalEnd());

    private static final DateTimeFormatter TIMESTAMP = strict(new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .append(DATE)
            .optionalStart()
            .appendLiteral('T')
            .append(TIME)
            .optionalEnd()
            .optionalStart()
            .appendLiteral(' ')
            .append(TIME)
            .optionalEnd()
            .optionalStart()
            .appendPattern("[ XXX][ XX][ X][XXX][XX][X]")
            .optionalEnd());

    /** Neighbours are mostly of one minute, so the last one's text and value are kept; 1970-01-01 00:00 at first. */
    private long minuteHead = ByteSearch.word(FIRST_MINUTE, 0);

    private long minuteTail = ByteSearch.word(FIRST_MINUTE, Long.BYTES);
    private long minuteMillis;

    private long millis;
    private int nanoOfMillisecond;
    private int nanoOfDigits;

    private static DateTimeFormatter strict(DateTimeFormatterBuilder builder) {
        return builder.toFormatter(Locale.ROOT).withResolverStyle(ResolverStyle.STRICT);
    }

    /** Milliseconds since 1970-01-01 00:00:00 of the timestamp read last. */
    public long millis() {
        return millis;
    }

    /** Takes a timestamp that the caller has read. */
    public void set(long epochMillis, int nanos) {
        millis = epochMillis;
        nanoOfMillisecond = nanos;
    }

    /** Whether a type of this precision, which is 3 or more, would cut the timestamp read last. */
    public boolean exceeds(int precision) {
        return nanoOfMillisecond % NumberText.powerOfTen(Math.min(6, 9 - precision)) != 0;
    }

    boolean hasDigitsAfterMillis() {
        return nanoOfMillisecond != 0;
    }

    /** The timestamp read last. */
    public TimestampData timestamp() {
        return TimestampData.fromEpochMillis(millis, nanoOfMillisecond);
    }

    /**
     * Reads a date.
     *
     * @return days since 1970-01-01
     * @throws DateTimeException if it is none
     */
    public int date(byte[] in, int from, int to) {
        int days = to - from == DATE_LENGTH ? days(in, from) : Integer.MIN_VALUE;
        if (days != Integer.MIN_VALUE) {
            return days;
        }
        String text = text(in, from, to);
        InfiniteTime infinite = InfiniteTime.parse(text);
        return infinite != null
                ? infinite.days()
                : Math.toIntExact(LocalDate.parse(text, DATE).toEpochDay());
    }

    /**
     * Reads a time of the day.
     *
     * @return milliseconds of the day
     * @throws DateTimeException if it is none
     */
    public int time(byte[] in, int from, int to) {
        int timeMillis = timeMillis(in, from, to);
        if (timeMillis >= 0) {
            return timeMillis;
        }
        return (int) (LocalTime.parse(text(in, from, to), TIME).toNanoOfDay() / NANOS_PER_MILLI);
    }

    /**
     * Reads a timestamp; see {@link #millis} and {@link #timestamp}.
     *
     * @param instant whether it has to end with its offset, such as Z or +02:00; the time read is then that of UTC
     * @throws DateTimeException if it is none
     */
    public void readTimestamp(byte[] in, int from, int to, boolean instant) {
        if (!instant) {
            if (!readPlain(in, from, to)) {
                readOther(text(in, from, to), false);
            }
        } else if (to > from && in[to - 1] == 'Z') {
            if (!readPlain(in, from, to - 1)) {
                readOther(text(in, from, to), true);
            }
        } else {
            int offset = offsetMillis(in, from, to);
            if (offset == Integer.MIN_VALUE || !readPlain(in, from, to - OFFSET_LENGTH)) {
                readOther(text(in, from, to), true);
            } else {
                millis -= offset;
            }
        }
    }

    /** Reads what nearly all timestamps look like; false if it is not plainly that. */
    private boolean readPlain(byte[] in, int from, int end) {
        if (end - from < DATE_LENGTH + 1 + TIME_LENGTH || !isSeparator(in[from + DATE_LENGTH])) {
            return false;
        }
        if (end - from == MILLIS_LENGTH && readInSameMinute(in, from)) {
            return true;
        }
        int days = days(in, from);
        int timeMillis = timeMillis(in, from + DATE_LENGTH + 1, end);
        if (days == Integer.MIN_VALUE || timeMillis < 0) {
            return false;
        }
        millis = (long) days * MILLIS_PER_DAY + timeMillis;
        nanoOfMillisecond = nanoOfDigits % NANOS_PER_MILLI;
        minuteHead = ByteSearch.word(in, from);
        minuteTail = ByteSearch.word(in, from + Long.BYTES);
        minuteMillis = millis - timeMillis % MILLIS_PER_MINUTE;
        return true;
    }

    /** Reads {@link #MILLIS_LENGTH} bytes if they are a timestamp in the minute of the previous one, and returns whether they are. */
    public boolean readInSameMinute(byte[] in, int from) {
        if (ByteSearch.word(in, from) != minuteHead || ByteSearch.word(in, from + Long.BYTES) != minuteTail) {
            return false;
        }
        int millisOfMinute = millisOfMinute(ByteSearch.word(in, from + MILLIS_LENGTH - Long.BYTES));
        if (millisOfMinute < 0) {
            return false;
        }
        millis = minuteMillis + millisOfMinute;
        nanoOfMillisecond = 0;
        return true;
    }

    private static boolean isSeparator(byte value) {
        return value == ' ' || value == 'T';
    }

    private void readOther(String text, boolean instant) {
        InfiniteTime infinite = InfiniteTime.parse(text);
        if (infinite != null) {
            set(infinite.millis(), 0);
            return;
        }
        TemporalAccessor parsed = TIMESTAMP.parse(text);
        if (parsed.isSupported(ChronoField.OFFSET_SECONDS) != instant) {
            throw new DateTimeException(instant ? "no offset" : "an offset");
        }
        LocalDate date = LocalDate.from(parsed);
        LocalTime time = parsed.query(TemporalQueries.localTime());
        TimestampData timestamp =
                TimestampData.fromLocalDateTime(time == null ? date.atStartOfDay() : date.atTime(time));
        millis = timestamp.getMillisecond();
        nanoOfMillisecond = timestamp.getNanoOfMillisecond();
        if (instant) {
            millis -= parsed.get(ChronoField.OFFSET_SECONDS) * 1000L;
        }
    }

    /** Milliseconds of {@code +02:00} at the end of a text; Integer.MIN_VALUE if it is not plainly that. */
    private static int offsetMillis(byte[] in, int from, int to) {
        int at = to - OFFSET_LENGTH;
        if (at < from || (in[at] != '+' && in[at] != '-') || in[to - 3] != ':') {
            return Integer.MIN_VALUE;
        }
        int hours = two(in, at + 1);
        int minutes = two(in, to - 2);
        if (hours < 0 || hours > 18 || minutes < 0 || minutes > 59) {
            return Integer.MIN_VALUE;
        }
        int size = (hours * 60 + minutes) * MILLIS_PER_MINUTE;
        return in[at] == '-' ? -size : size;
    }

    /** Milliseconds of {@code 0:ss.SSS}, whatever the digit before the colon; -1 if it is not plainly that. */
    private static int millisOfMinute(long word) {
        long digits = word ^ START_OF_MINUTE;
        int tens = (int) (digits >>> 16) & 0xFF;
        if (!Digits.areBelowTen(digits) || (digits & SEPARATORS) != 0 || tens > 5) {
            return -1;
        }
        int seconds = tens * 10 + ((int) (digits >>> 24) & 0xFF);
        int millisOfSecond = ((int) (digits >>> 40) & 0xFF) * 100
                + ((int) (digits >>> 48) & 0xFF) * 10
                + ((int) (digits >>> 56) & 0xFF);
        return seconds * 1000 + millisOfSecond;
    }

    /** Days since 1970-01-01 of {@code yyyy-MM-dd}; Integer.MIN_VALUE if it is not plainly one. */
    private static int days(byte[] in, int from) {
        int year = two(in, from) * 100 + two(in, from + 2);
        int month = two(in, from + 5);
        int day = two(in, from + 8);
        if (year < 0
                || two(in, from + 2) < 0
                || in[from + 4] != '-'
                || in[from + 7] != '-'
                || month < 1
                || month > 12) {
            return Integer.MIN_VALUE;
        }
        if (day < 1 || (day > 28 && day > lengthOfMonth(year, month))) {
            return Integer.MIN_VALUE;
        }
        return daysSinceEpoch(year, month, day);
    }

    /** The proleptic Gregorian calendar, with years that begin in March. */
    private static int daysSinceEpoch(int year, int month, int day) {
        int shiftedYear = month <= 2 ? year - 1 : year;
        int era = Math.floorDiv(shiftedYear, 400);
        int yearOfEra = shiftedYear - era * 400;
        int dayOfYear = (153 * (month + (month > 2 ? -3 : 9)) + 2) / 5 + day - 1;
        int dayOfEra = yearOfEra * 365 + yearOfEra / 4 - yearOfEra / 100 + dayOfYear;
        return era * 146_097 + dayOfEra - 719_468;
    }

    private static int lengthOfMonth(int year, int month) {
        if (month == 2) {
            boolean leap = year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
            return leap ? 29 : 28;
        }
        return month == 4 || month == 6 || month == 9 || month == 11 ? 30 : 31;
    }

    /** Milliseconds of the day of {@code HH:mm:ss[.fffffffff]}; negative if it is not plainly one. */
    private int timeMillis(byte[] in, int from, int to) {
        int length = to - from;
        if (length < TIME_LENGTH || in[from + 2] != ':' || in[from + 5] != ':') {
            return -1;
        }
        int hour = two(in, from);
        int minute = two(in, from + 3);
        int second = two(in, from + 6);
        if (hour < 0 || hour > 23 || minute < 0 || minute > 59 || second < 0 || second > 59) {
            return -1;
        }
        int nanos = length == TIME_LENGTH ? 0 : fractionNanos(in, from + TIME_LENGTH, to);
        if (nanos < 0) {
            return -1;
        }
        nanoOfDigits = nanos;
        return ((hour * 60 + minute) * 60 + second) * 1000 + nanos / NANOS_PER_MILLI;
    }

    private static int fractionNanos(byte[] in, int from, int to) {
        int digits = to - from - 1;
        if (in[from] != '.' || digits < 1 || digits > 9) {
            return -1;
        }
        int nanos = 0;
        for (int i = from + 1; i < to; i++) {
            int digit = in[i] - '0';
            if (digit < 0 || digit > 9) {
                return -1;
            }
            nanos = nanos * 10 + digit;
        }
        for (int i = digits; i < 9; i++) {
            nanos *= 10;
        }
        return nanos;
    }

    /** Two digits; so far below zero that no sum of two of them is positive if they are none. */
    private static int two(byte[] in, int from) {
        int tens = in[from] - '0';
        int ones = in[from + 1] - '0';
        return tens < 0 || tens > 9 || ones < 0 || ones > 9 ? -100_000 : tens * 10 + ones;
    }

    private static String text(byte[] in, int from, int to) {
        return new String(in, from, to - from, StandardCharsets.UTF_8);
    }
}
