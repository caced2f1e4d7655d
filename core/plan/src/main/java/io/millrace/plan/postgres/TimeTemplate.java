package io.millrace.plan.postgres;

import static io.millrace.plan.postgres.DateKernels.DAY;
import static io.millrace.plan.postgres.DateKernels.HOUR;
import static io.millrace.plan.postgres.DateKernels.MINUTE;
import static io.millrace.plan.postgres.DateKernels.SECOND;

import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.Month;
import java.time.temporal.IsoFields;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A template of {@code to_char}, {@code to_date} and {@code to_timestamp}. A pattern of PostgreSQL that is missing here is refused. */
public final class TimeTemplate {
    private static final int MAX_CACHED = 256;
    private static final Map<String, TimeTemplate> CACHE = new ConcurrentHashMap<>();

    /** All patterns of PostgreSQL, each before those that it begins with. */
    private static final String UPPER =
            "A\\.D\\.|A\\.M\\.|AD|AM|B\\.C\\.|BC|CC|DAY|DDD|DD|DY|D|FF[1-6]|FX|HH24|HH12|HH|IDDD|ID|IW|IYYY|IYY|IY|I|J|MI|MM|"
                    + "MONTH|MON|MS|OF|P\\.M\\.|PM|Q|RM|SSSSS|SSSS|SS|TZH|TZM|TZ|US|WW|W|Y,YYY|YYYY|YYY|YY|Y";

    private static final Pattern FIELD = Pattern.compile(
            "(FM|fm|TM|tm)?(Day|Dy|Month|Mon|" + UPPER + "|" + UPPER.toLowerCase(Locale.ROOT) + ")(TH|th|SP)?");

    private static final Set<String> NAMES = Set.of("MONTH", "MON", "DAY", "DY", "AM", "PM");

    /** @param field in upper case; empty for text that stands as it is */
    private record Part(String field, String written, boolean isTrimmed, String suffix) {
        boolean isNumber() {
            return !field.isEmpty() && !NAMES.contains(field);
        }
    }

    private final List<Part> parts = new ArrayList<>();

    private TimeTemplate(String template) {
        Matcher field = FIELD.matcher(template);
        boolean isQuoted = false;
        int at = 0;
        while (at < template.length()) {
            char character = template.charAt(at);
            if (!isQuoted && field.region(at, template.length()).lookingAt()) {
                if ("TM".equalsIgnoreCase(field.group(1)) || "SP".equals(field.group(3))) {
                    throw unsupported(field.group());
                }
                String suffix = Objects.requireNonNullElse(field.group(3), "");
                parts.add(new Part(
                        field.group(2).toUpperCase(Locale.ROOT), field.group(2), field.group(1) != null, suffix));
                at = field.end();
            } else if (!isQuoted && template.regionMatches(true, at, "FM", 0, 2)) {
                throw unsupported("FM without a field");
            } else if (character == '"') {
                isQuoted = !isQuoted;
                at++;
            } else {
                at += character == '\\' && at + 1 < template.length() && (isQuoted || template.charAt(at + 1) == '"')
                        ? 1
                        : 0;
                parts.add(new Part("", template.substring(at, at + 1), false, ""));
                at++;
            }
        }
    }

    public static TimeTemplate of(String template) {
        if (CACHE.size() > MAX_CACHED) {
            CACHE.clear();
        }
        return CACHE.computeIfAbsent(template, TimeTemplate::new);
    }

    /** The unit of {@code date_trunc} within which the text of a timestamp stays the same. */
    public String finestUnit() {
        return Stream.of("microsecond", "minute", "hour", "day", "month")
                .filter(unit ->
                        parts.stream().anyMatch(part -> unitOf(part.field).equals(unit)))
                .findFirst()
                .orElse("month");
    }

    private static String unitOf(String field) {
        return switch (field) {
            case "", "MONTH", "MON", "MM", "Q", "YYYY", "YYY", "YY", "Y", "CC" -> "month";
            case "DAY", "DY", "DDD", "DD", "D", "ID", "IW", "WW", "W", "IYYY", "IYY", "IY", "I" -> "day";
            case "HH24", "HH12", "HH", "AM", "PM" -> "hour";
            case "MI", "OF", "TZH", "TZM" -> "minute";
            default -> "microsecond";
        };
    }

    /** @param zone empty for a timestamp without one */
    String format(long micros, String zone) {
        long local = zone.isEmpty() ? micros : DateKernels.toLocal(micros, zone);
        LocalDate date = DateKernels.date(local);
        long time = Math.floorMod(local, DAY);
        StringBuilder text = new StringBuilder();
        for (Part part : parts) {
            String offset = part.field.startsWith("TZ") ? TimeText.offset(local - micros, true) : "";
            text.append(
                    switch (part.field) {
                        case "" -> part.written;
                        case "MONTH", "MON" -> name(part, date.getMonth().name());
                        case "DAY", "DY" -> name(part, date.getDayOfWeek().name());
                        case "AM", "PM" -> inCaseOf(part, time < 12 * HOUR ? "AM" : "PM");
                        case "OF" -> TimeText.offset((local - micros) / MINUTE * MINUTE, false);
                        case "TZH" -> offset.substring(0, 3);
                        case "TZM" -> offset.substring(4, 6);
                        default -> number(part, value(part.field, date, time));
                    });
        }
        return text.toString();
    }

    private static String name(Part part, String name) {
        String text = inCaseOf(part, name);
        boolean isShort = part.field.equals("MON") || part.field.equals("DY");
        return isShort
                ? text.substring(0, 3)
                : part.isTrimmed ? text : TextKernels.rpad(text, "SEPTEMBER".length(), " ");
    }

    private static String inCaseOf(Part part, String upper) {
        return part.written.equals(part.field)
                ? upper
                : Character.isUpperCase(part.written.charAt(0))
                        ? TextKernels.initcap(upper)
                        : upper.toLowerCase(Locale.ROOT);
    }

    private static String number(Part part, long value) {
        boolean isFraction = part.field.matches("MS|US|FF.");
        String text = TimeText.digits(value, part.isTrimmed && !isFraction ? 1 : width(part.field));
        if (part.suffix.isEmpty()) {
            return text;
        }
        int last = value % 100 / 10 == 1 ? 0 : (int) (value % 10);
        String ending = last == 1 ? "st" : last == 2 ? "nd" : last == 3 ? "rd" : "th";
        return text + (part.suffix.equals("TH") ? ending.toUpperCase(Locale.ROOT) : ending);
    }

    private static int width(String field) {
        return switch (field) {
            case "HH24", "HH12" -> 2;
            case "MS" -> 3;
            case "US" -> 6;
            case "ID", "SSSS", "SSSSS" -> 1;
            case "FF1", "FF2", "FF3", "FF4", "FF5", "FF6" -> field.charAt(2) - '0';
            default -> field.length();
        };
    }

    private static long value(String field, LocalDate date, long time) {
        return switch (field) {
            case "YYYY" -> date.getYear();
            case "YYY", "YY", "Y" -> date.getYear() % power(field.length());
            case "IYYY", "IYY", "IY", "I" -> date.get(IsoFields.WEEK_BASED_YEAR) % power(field.length());
            case "CC" -> (date.getYear() + 99) / 100;
            case "Q" -> (date.getMonthValue() + 2) / 3;
            case "MM" -> date.getMonthValue();
            case "WW" -> (date.getDayOfYear() + 6) / 7;
            case "IW" -> date.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
            case "W" -> (date.getDayOfMonth() + 6) / 7;
            case "DDD" -> date.getDayOfYear();
            case "DD" -> date.getDayOfMonth();
            case "D" -> date.getDayOfWeek().getValue() % 7 + 1;
            case "ID" -> date.getDayOfWeek().getValue();
            case "HH24" -> time / HOUR;
            case "HH", "HH12" -> (time / HOUR + 11) % 12 + 1;
            case "MI" -> time % HOUR / MINUTE;
            case "SS" -> time % MINUTE / SECOND;
            case "SSSS", "SSSSS" -> time / SECOND;
            case "MS", "US", "FF1", "FF2", "FF3", "FF4", "FF5", "FF6" -> time % SECOND / power(6 - width(field));
            default -> throw unsupported(field);
        };
    }

    private static long power(int exponent) {
        long power = 1;
        for (int i = 0; i < exponent; i++) {
            power *= 10;
        }
        return power;
    }

    /** Fails for a template that {@link #parse} does not support. */
    void requireReadable() {
        for (Part part : parts) {
            if (!part.suffix.isEmpty()
                    || !part.field.matches(
                            "|YYYY|YY|IYYY|IW|ID|DDD|MM|DD|HH24|HH12|HH|MI|SS|MS|US|MONTH|MON|DAY|DY|AM|PM|TZH|TZM")) {
                throw unsupported(part.written + part.suffix);
            }
        }
    }

    /** @param zone that of a text without an offset; empty for the local time as it is written */
    long parse(String text, String zone) {
        requireReadable();
        return new Reading(text).timestamp(zone);
    }

    private final class Reading {
        private final String text;
        private final Map<String, Integer> fields = new HashMap<>();
        private int at;
        private int offsetSign;

        Reading(String text) {
            this.text = text;
        }

        long timestamp(String zone) {
            for (int i = 0; i < parts.size() && at < text.length(); i++) {
                read(parts.get(i), i + 1 < parts.size() && parts.get(i + 1).isNumber());
            }
            int hour = get("HH24", 0);
            if (fields.containsKey("HH") || fields.containsKey("PM")) {
                hour = get("HH", hour);
                require(hour >= 1 && hour <= 12);
                hour = hour % 12 + 12 * get("PM", 0);
            }
            require(hour < 24 && get("SS", 0) < 60);
            LocalDate date = date();
            long local = DateKernels.makeTimestamp(
                            date.getYear(),
                            date.getMonthValue(),
                            date.getDayOfMonth(),
                            hour,
                            get("MI", 0),
                            get("SS", 0))
                    + get("US", 0);
            if (zone.isEmpty()) {
                return local;
            }
            return offsetSign == 0
                    ? DateKernels.toInstant(local, zone)
                    : local - offsetSign * (get("TZH", 0) * HOUR + get("TZM", 0) * MINUTE);
        }

        /** By the ISO week, by the day of the year, or by the month. */
        private LocalDate date() {
            boolean hasMonth = fields.containsKey("MM") || fields.containsKey("DD");
            if (fields.containsKey("IYYY")) {
                require(!hasMonth && !fields.containsKey("YYYY") && !fields.containsKey("DDD") && get("ID", 1) <= 7);
                return get("IW", 0) == 0
                        ? LocalDate.of(get("IYYY", 1), 1, 1)
                        : LocalDate.of(get("IYYY", 1), 1, 4)
                                .with(DayOfWeek.MONDAY)
                                .plusWeeks(get("IW", 1) - 1L)
                                .plusDays(Math.max(1, get("ID", 1)) - 1L);
            }
            require(fields.containsKey("YYYY")
                    && !fields.containsKey("IW")
                    && !fields.containsKey("ID")
                    && !(hasMonth && fields.containsKey("DDD")));
            return fields.containsKey("DDD")
                    ? LocalDate.ofYearDay(get("YYYY", 1), Math.max(1, get("DDD", 1)))
                    : LocalDate.of(get("YYYY", 1), Math.max(1, get("MM", 1)), Math.max(1, get("DD", 1)));
        }

        private void read(Part part, boolean isBeforeNumber) {
            if (part.field.isEmpty()) {
                // A separator matches any other, or none; a letter or digit skips one character.
                boolean isSeparator = !Character.isLetterOrDigit(part.written.charAt(0));
                at += isSeparator && Character.isLetterOrDigit(text.charAt(at)) ? 0 : 1;
                return;
            }
            while (at < text.length() && text.charAt(at) == ' ') {
                at++;
            }
            switch (part.field) {
                case "MONTH", "MON" ->
                    set(
                            "MM",
                            1 + name(Stream.of(Month.values()).map(Month::name).toList(), part.field.equals("MON")));
                case "DAY", "DY" ->
                    set(
                            "D",
                            name(
                                    Stream.of(DayOfWeek.values())
                                            .map(DayOfWeek::name)
                                            .toList(),
                                    part.field.equals("DY")));
                case "AM", "PM" -> set("PM", name(List.of("AM", "PM"), false));
                case "TZH" -> {
                    offsetSign = text.startsWith("-", at) || text.startsWith("-", at - 1) ? -1 : 1;
                    at += text.startsWith("-", at) || text.startsWith("+", at) ? 1 : 0;
                    set("TZH", Integer.parseInt(digits(2)));
                }
                default ->
                    number(part.field, digits(!isBeforeNumber ? 9 : part.field.equals("TZM") ? 2 : width(part.field)));
            }
        }

        private void number(String field, String digits) {
            int value = Integer.parseInt(digits);
            switch (field) {
                case "YY" ->
                    set(
                            "YYYY",
                            digits.length() > 3
                                    ? value
                                    : value + (value < 70 ? 2000 : value < 100 ? 1900 : value < 520 ? 2000 : 1000));
                case "MS", "US" -> {
                    require(digits.length() <= width(field));
                    set("US", (int) (value * power(6 - digits.length())));
                }
                case "HH12" -> set("HH", value);
                default -> set(field, value);
            }
        }

        private String digits(int most) {
            int start = at;
            while (at < text.length() && at - start < most && text.charAt(at) >= '0' && text.charAt(at) <= '9') {
                at++;
            }
            require(at > start);
            return text.substring(start, at);
        }

        private int name(List<String> names, boolean isShort) {
            for (String name : names) {
                int length = isShort ? 3 : name.length();
                if (text.regionMatches(true, at, name, 0, length)) {
                    at += length;
                    return names.indexOf(name);
                }
            }
            throw mismatch();
        }

        private void set(String field, int value) {
            require(fields.computeIfAbsent(field, absent -> value) == value);
        }

        private int get(String field, int otherwise) {
            return fields.getOrDefault(field, otherwise);
        }

        private void require(boolean condition) {
            if (!condition) {
                throw mismatch();
            }
        }

        private DateTimeException mismatch() {
            return new DateTimeException("'" + text + "' is not a date or time of this template");
        }
    }

    private static IllegalArgumentException unsupported(String pattern) {
        return new IllegalArgumentException("the template pattern " + pattern + " is not supported");
    }
}
