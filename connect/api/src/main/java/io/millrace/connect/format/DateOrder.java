package io.millrace.connect.format;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Dates as people and spreadsheets write them. Where the year stands first, the month is a word or points stand between, there
 * is one way to read them; which of two numbers is the day in {@code 01/02/2026}, somebody has to say.
 */
public enum DateOrder {
    /** Nobody has said it: such a date cannot be read. */
    UNKNOWN,
    DMY,
    MDY;

    private static final Pattern NUMBERS =
            Pattern.compile("(\\d{1,4})([./-])(\\d{1,2})\\2(\\d{1,4})(?:(?:,? +|T)(.+))?");
    private static final Pattern DAY_MONTH =
            Pattern.compile("(\\d{1,2})[ -]([A-Za-z]{3,9})\\.?,?[ -](\\d{4})(?:,? +(.+))?");
    private static final Pattern MONTH_DAY = Pattern.compile("([A-Za-z]{3,9})\\.? (\\d{1,2}),? (\\d{4})(?:,? +(.+))?");
    private static final Pattern TIME = Pattern.compile(
            "(\\d{1,2}):(\\d{2})(:\\d{2})?([.,]\\d{1,9})?(?: ?([AaPp])\\.?[Mm]\\.?)?( ?(?:Z|[+-]\\d{2}(?::?\\d{2})?))?");
    private static final String[] MONTHS = {
        "january",
        "february",
        "march",
        "april",
        "may",
        "june",
        "july",
        "august",
        "september",
        "october",
        "november",
        "december"
    };
    private static final int YEAR_DIGITS = 4;

    /** The date, and the time if there is one, as ISO 8601 writes them; null if it is no date or cannot be told. */
    public @Nullable String iso(String text) {
        Matcher numbers = NUMBERS.matcher(text);
        if (numbers.matches()) {
            return ofNumbers(numbers);
        }
        Matcher words = DAY_MONTH.matcher(text);
        if (words.matches()) {
            return iso(words.group(3), month(words.group(2)), words.group(1), words.group(4));
        }
        words = MONTH_DAY.matcher(text);
        return words.matches() ? iso(words.group(3), month(words.group(1)), words.group(2), words.group(4)) : null;
    }

    private @Nullable String ofNumbers(Matcher found) {
        String first = found.group(1);
        String second = found.group(3);
        String third = found.group(4);
        String time = found.group(5);
        if (first.length() == YEAR_DIGITS) {
            return third.length() <= 2 ? iso(first, second, third, time) : null;
        } else if (first.length() > 2 || third.length() != YEAR_DIGITS) {
            return null; // a year of two digits is of no certain century
        } else if (this == DMY || found.group(2).equals(".")) {
            return iso(third, second, first, time);
        }
        return this == MDY ? iso(third, first, second, time) : null;
    }

    private static @Nullable String month(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        for (int i = 0; i < MONTHS.length; i++) {
            if (MONTHS[i].equals(lower)
                    || MONTHS[i].substring(0, 3).equals(lower)
                    || (lower.equals("sept") && i == 8)) {
                return String.valueOf(i + 1);
            }
        }
        return null;
    }

    private static @Nullable String iso(String year, @Nullable String month, String day, @Nullable String time) {
        if (month == null) {
            return null;
        }
        String date = year + "-" + twoDigits(month) + "-" + twoDigits(day);
        String isoTime = time == null ? "" : isoTime(time);
        return isoTime == null ? null : isoTime.isEmpty() ? date : date + " " + isoTime;
    }

    /** A time of the day such as {@code 1:45 PM}, as ISO 8601 writes it; null if it is none. */
    public static @Nullable String isoTime(String text) {
        Matcher found = TIME.matcher(text);
        if (!found.matches()) {
            return null;
        }
        int hour = Integer.parseInt(found.group(1));
        String half = found.group(5);
        if (half != null) {
            if (hour < 1 || hour > 12) {
                return null;
            }
            hour = hour % 12 + (half.equalsIgnoreCase("p") ? 12 : 0);
        }
        return twoDigits(String.valueOf(hour)) + ":" + found.group(2)
                + orEmpty(found.group(3)).replaceFirst("^$", ":00")
                + orEmpty(found.group(4)).replace(',', '.')
                + orEmpty(found.group(6)).strip();
    }

    private static String orEmpty(@Nullable String text) {
        return text == null ? "" : text;
    }

    private static String twoDigits(String number) {
        return number.length() == 1 ? "0" + number : number;
    }
}
