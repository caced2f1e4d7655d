package io.millrace.connect.opensearch;

import io.millrace.connect.TableOptions;
import io.millrace.data.Batch;
import io.millrace.data.ExternalValues;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import io.millrace.data.Values;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * The index that a row goes to, by a pattern: {@code orders}, {@code orders-{country}}, {@code orders-{ordered_at|yyyy-MM}}, or
 * {@code orders-{now()|yyyy-MM-dd}} for the day on which it is written.
 */
final class IndexName {
    private static final ConfigOption<String> INDEX =
            ConfigOptions.key("index").stringType().noDefaultValue();

    private static final Pattern PLACE = Pattern.compile("\\{([^{}|]+)(?:\\|([^{}]*))?}");
    private static final Pattern NOW = Pattern.compile("(?i)now\\(\\s*\\)|current_timestamp");

    private final List<Part> parts;
    private final List<String> columns;
    private final boolean isByClock;
    private final String wildcard;

    /** A piece of the name. */
    @FunctionalInterface
    private interface Part {
        String of(Batch batch, int row);
    }

    private IndexName(List<Part> parts, List<String> columns, boolean isByClock, String wildcard) {
        this.wildcard = wildcard;
        this.parts = parts;
        this.columns = columns;
        this.isByClock = isByClock;
    }

    static IndexName read(TableOptions options) {
        String pattern = options.get(INDEX).trim();
        if (pattern.isEmpty()) {
            throw options.wrong("'index' is empty", null);
        }
        List<Part> parts = new ArrayList<>();
        List<String> columns = new ArrayList<>();
        boolean isByClock = false;
        Matcher place = PLACE.matcher(pattern);
        int end = 0;
        while (place.find()) {
            addText(options, parts, pattern.substring(end, place.start()));
            end = place.end();
            String name = place.group(1).trim();
            if (NOW.matcher(name).matches()) {
                isByClock = true;
                parts.add(now(format(options, place.group(2), LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE)));
            } else {
                columns.add(name);
                parts.add(column(options, name, place.group(2)));
            }
        }
        addText(options, parts, pattern.substring(end));
        return new IndexName(parts, columns, isByClock, place.replaceAll("*"));
    }

    private static void addText(TableOptions options, List<Part> parts, String text) {
        if (text.contains("{") || text.contains("}")) {
            throw options.wrong(
                    "'index' has an unmatched brace: " + text,
                    "Write it like orders-{country} or orders-{ordered_at|yyyy-MM-dd}.");
        }
        if (!text.isEmpty()) {
            parts.add((batch, row) -> text);
        }
    }

    private static Part now(DateTimeFormatter format) {
        InstantSource clock = InstantSource.system();
        return (batch, row) -> format.format(clock.instant().atZone(ZoneId.systemDefault()));
    }

    private static Part column(TableOptions options, String name, @Nullable String pattern) {
        RowType row = options.table().physicalType();
        int column = row.getFieldIndex(name);
        if (column < 0) {
            throw options.wrong(
                    "'index' names a column that the table does not have: " + name,
                    NearestName.of(name, row.getFieldNames())
                            .map(nearest -> "Did you mean '" + nearest + "'?")
                            .orElse(null));
        }
        LogicalType type = row.getTypeAt(column);
        boolean isTime = type.is(LogicalTypeFamily.DATETIME);
        if (!isTime && !type.is(LogicalTypeFamily.CHARACTER_STRING) && !type.is(LogicalTypeFamily.INTEGER_NUMERIC)) {
            throw options.wrong(
                    "'index' names column '" + name + "' of type " + type.asSummaryString(),
                    "It can be a text, a whole number, a date or a time.");
        }
        if (pattern == null && (!isTime || type.is(LogicalTypeRoot.DATE))) {
            return (batch, i) -> text(batch, i, column, type);
        } else if (pattern == null || !isTime) {
            throw isTime
                    ? options.wrong(
                            "'index' has column '" + name + "' without a format, and a name cannot have colons",
                            "Write it like {" + name + "|yyyy-MM-dd}.")
                    : options.wrong(
                            "'index' has a format for column '" + name + "' of type " + type.asSummaryString(),
                            "Only dates and times have one.");
        }
        DateTimeFormatter format = format(options, pattern, type.getTypeRoot());
        return (batch, i) -> {
            Object value = ExternalValues.value(Values.get(batch.column(column), type, i), type);
            return value == null ? "null" : format.format(inUtc((TemporalAccessor) value));
        };
    }

    private static String text(Batch batch, int row, int column, LogicalType type) {
        return String.valueOf(ExternalValues.value(Values.get(batch.column(column), type, row), type));
    }

    private static TemporalAccessor inUtc(TemporalAccessor value) {
        return value instanceof Instant instant ? instant.atOffset(ZoneOffset.UTC) : value;
    }

    /** An empty one stands for that of Flink, without its zone: names have no capital letters. */
    private static DateTimeFormatter format(TableOptions options, @Nullable String pattern, LogicalTypeRoot type) {
        String usual = switch (type) {
            case DATE -> "yyyy_MM_dd";
            case TIME_WITHOUT_TIME_ZONE -> "HH_mm_ss";
            default -> "yyyy_MM_dd_HH_mm_ss";
        };
        String given = pattern == null || pattern.isBlank() ? usual : pattern;
        try {
            DateTimeFormatter format = DateTimeFormatter.ofPattern(given);
            String unused = format.format(sample(type));
            return format;
        } catch (IllegalArgumentException | DateTimeException e) {
            throw wrongFormat(options, given, e);
        }
    }

    private static TemporalAccessor sample(LogicalTypeRoot type) {
        return switch (type) {
            case DATE -> LocalDate.EPOCH;
            case TIME_WITHOUT_TIME_ZONE -> LocalTime.MIDNIGHT;
            case TIMESTAMP_WITHOUT_TIME_ZONE -> LocalDate.EPOCH.atStartOfDay();
            default -> Instant.EPOCH.atOffset(ZoneOffset.UTC);
        };
    }

    private static MillraceException wrongFormat(TableOptions options, String given, RuntimeException reason) {
        return options.wrong(
                "'index' has a format that cannot be used: " + given + " (" + reason.getMessage() + ")",
                "Write it like yyyy-MM-dd.");
    }

    /** The name for a row. */
    String of(Batch batch, int row) {
        if (parts.size() == 1) {
            return parts.get(0).of(batch, row);
        }
        StringBuilder name = new StringBuilder();
        parts.forEach(part -> name.append(part.of(batch, row)));
        return name.toString();
    }

    /** The columns that it depends on. */
    List<String> columns() {
        return columns;
    }

    /** Whether it depends on when a row is written. */
    boolean isByClock() {
        return isByClock;
    }

    /** Whether all rows go to the same one. */
    boolean isFixed() {
        return columns.isEmpty() && !isByClock;
    }

    /** Of an index that {@link #isFixed}. */
    String fixedName() {
        return of(Batch.of(1), 0);
    }

    /** Matches all its names, and perhaps others. */
    String wildcard() {
        return wildcard;
    }
}
