package io.millrace.conformance.database;

import io.millrace.conformance.database.PostgresTables.Column;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Period;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.zone.ZoneOffsetTransition;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The end of a month or a change of daylight saving time, with readings of the clock and a table of times around it.
 *
 * @param data the table {@code times}
 */
record CalendarEdge(String zone, Instant start, List<Instant> ends, List<TableData> data) {
    /** Lord Howe's clocks move by half an hour, and Santiago's at midnight. */
    private static final List<String> ZONES =
            List.of("Europe/Berlin", "America/New_York", "Australia/Lord_Howe", "America/Santiago");

    private static final List<Period> DISTANCES =
            List.of(Period.ZERO, Period.ZERO, Period.ofDays(-1), Period.ofDays(1), Period.ofMonths(-1));

    /** Any three consecutive seeds have the end of a month, and the first and second change of a year. */
    static CalendarEdge draw(long seed) {
        Random random = new Random(new Random(seed).nextLong());
        ZoneId zone = ZoneId.of(ZONES.get(random.nextInt(ZONES.size())));
        // Java and PostgreSQL agree about the past.
        ZonedDateTime year = LocalDate.of(2023 + random.nextInt(2), 1, 1).atStartOfDay(zone);
        Instant first = zone.getRules().nextTransition(year.toInstant()).getInstant();
        boolean isMonthEnd = seed % 3 == 0;
        Instant edge = isMonthEnd
                ? year.withMonth(List.of(3, 3, 5, 10).get(random.nextInt(4)))
                        .withDayOfMonth(31)
                        .toInstant()
                : seed % 3 == 1 ? first : zone.getRules().nextTransition(first).getInstant();
        int minutes = isMonthEnd ? 24 * 60 : 75;
        // A day after a change, the clock of yesterday has it.
        List<Instant> ends = Stream.of(
                        edge.minusMillis(1),
                        edge,
                        edge.minusSeconds(random.nextInt(60 * minutes)),
                        edge.plusSeconds(random.nextInt(30 * minutes)),
                        edge.atZone(zone).plusDays(1).toInstant().plusSeconds(random.nextInt(-3_600, 3_600)),
                        edge.atZone(zone).minusDays(1).toInstant().plusSeconds(random.nextInt(-3_600, 3_600)))
                .toList();
        List<ZonedDateTime> times = Stream.generate(() -> edge.atZone(zone)
                        .plus(isMonthEnd && random.nextBoolean() ? Period.ofMonths(-1) : any(DISTANCES, random))
                        .plusMinutes(random.nextInt(-minutes, minutes)))
                .limit(100)
                .toList();
        List<Column> columns = List.of(
                new Column(
                        "at",
                        "timestamptz",
                        joined(
                                times,
                                time -> LocalDateTime.ofInstant(time.toInstant(), ZoneOffset.UTC)
                                        .toString())),
                new Column(
                        "wall",
                        "timestamp",
                        joined(times, time -> time.toLocalDateTime().toString())),
                new Column("zone", "text", zone + "|" + zone + "|UTC|Europe/London"),
                new Column("wait", "interval", "1 day|1 mon|00:30:00"));
        InputTable table = PostgresTables.table("times", columns, InputTable.Stream.CHANGELOG);
        return new CalendarEdge(
                zone.getId(),
                edge.minus(Duration.ofHours(random.nextInt(50, 100))),
                ends,
                List.of(new TableData(table, PostgresTables.changes(table.stream(), columns, 5, random))));
    }

    boolean repeatsAnHour() {
        ZoneOffsetTransition next = ZoneId.of(zone).getRules().nextTransition(start);
        return next.getInstant().equals(ends.get(1)) && next.getDuration().toHours() == -1;
    }

    List<InputTable> tables() {
        return data.stream().map(TableData::table).toList();
    }

    private static <T> T any(List<T> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static String joined(List<ZonedDateTime> times, Function<ZonedDateTime, String> text) {
        return times.stream().map(text).collect(Collectors.joining("|"));
    }
}
