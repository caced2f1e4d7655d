package io.millrace.app.demo;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/** The files of the use cases as the events that their sources would have sent. */
final class ExampleEvents {
    private static final DateTimeFormatter SYSLOG_TIME =
            DateTimeFormatter.ofPattern("yyyy MMM ppd HH:mm:ss", Locale.ENGLISH);
    private static final int SYSLOG_TIME_LENGTH = "Mar 27 13:06:56".length();
    private static final LocalDateTime ANY_START = LocalDateTime.of(2024, 1, 1, 0, 0);
    private static final int ORDERS = 3000;

    private ExampleEvents() {}

    /** Each payment, and its label a day later as a verdict. Events of the same second are put a millisecond apart. */
    static List<Event> cardEvents(Path folder) throws IOException {
        List<Event> events = new ArrayList<>();
        int number = 0;
        for (String[] line : RetailReplay.read(folder.resolve("payments.csv.gz"))) {
            LocalDateTime time = Event.parseTime(line[0]);
            Map<String, Object> payment = new HashMap<>(Map.of(
                    "kind",
                    "payment",
                    "payment",
                    ++number,
                    "card",
                    Integer.valueOf(line[1]),
                    "store",
                    Integer.valueOf(line[2]),
                    "amount",
                    Integer.valueOf(line[3])));
            Map<String, Object> verdict = new HashMap<>(payment);
            verdict.putAll(Map.of("kind", "verdict", "fraud", Boolean.valueOf(line[4])));
            events.add(new Event(time, payment));
            events.add(new Event(time.plusDays(1), verdict));
        }
        LocalDateTime stamp = LocalDateTime.MIN;
        for (Event event : sortByTime(events)) {
            stamp = event.time().isAfter(stamp) ? event.time() : stamp.plus(Duration.ofMillis(1));
            event.fields().put("happened_at", Event.text(stamp));
        }
        return events;
    }

    static List<Event> clicks(Path folder) throws IOException {
        List<Event> events = new ArrayList<>();
        for (String[] line : RetailReplay.read(folder.resolve("clicks.csv.gz"))) {
            LocalDateTime time = LocalDateTime.ofEpochSecond(Long.parseLong(line[0]), 0, ZoneOffset.UTC);
            events.add(new Event(
                    time,
                    Map.of("visitor", Integer.valueOf(line[1]), "page", line[2], "clicked_at", Event.text(time))));
        }
        return events;
    }

    static List<Event> positions(Path folder) throws IOException {
        List<Event> events = new ArrayList<>();
        for (String[] line : RetailReplay.read(folder.resolve("positions.csv.gz"))) {
            LocalDateTime time = OffsetDateTime.parse(line[0]).toLocalDateTime();
            events.add(new Event(
                    time,
                    Map.of(
                            "seen_at",
                            Event.text(time),
                            "vehicle",
                            Integer.valueOf(line[1]),
                            "trip",
                            Integer.valueOf(line[2]),
                            "route",
                            line[3],
                            "latitude",
                            Double.valueOf(line[4]),
                            "longitude",
                            Double.valueOf(line[5]))));
        }
        return events;
    }

    /** The series are from different years; they are sent side by side, a reading of each for every five minutes. */
    static List<Event> readings(Path folder) throws IOException {
        List<Event> events = new ArrayList<>();
        for (Path file : series(folder.resolve("nab"))) {
            String sensor = seriesName(file);
            LocalDateTime time = ANY_START;
            for (String[] line : RetailReplay.read(file)) {
                time = time.plusMinutes(5);
                events.add(new Event(
                        time, Map.of("sensor", sensor, "measured_at", line[0], "reading", Double.valueOf(line[1]))));
            }
        }
        return sortByTime(events);
    }

    static List<Event> mentions(Path folder) throws IOException {
        List<Event> events = new ArrayList<>();
        for (Path file : series(folder.resolveSibling("sensors/nab/realTweets"))) {
            String topic = seriesName(file).replace("Twitter_volume_", "");
            for (String[] line : RetailReplay.read(file)) {
                events.add(new Event(
                        Event.parseTime(line[0]),
                        Map.of("topic", topic, "counted_at", line[0], "tweets", Integer.valueOf(line[1]))));
            }
        }
        return sortByTime(events);
    }

    /** As a log shipper sends lines: numbered, and with their time taken out. */
    static List<Event> authLog(Path folder) throws IOException {
        List<Event> events = new ArrayList<>();
        try (BufferedReader lines = new BufferedReader(RetailReplay.open(folder.resolve("auth.log.gz")))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                LocalDateTime time = LocalDateTime.parse("2017 " + line.substring(0, SYSLOG_TIME_LENGTH), SYSLOG_TIME);
                events.add(new Event(
                        time,
                        Map.of(
                                "number",
                                events.size() + 1,
                                "logged_at",
                                Event.text(time),
                                "line",
                                line.substring(SYSLOG_TIME_LENGTH + 1))));
            }
        }
        return events;
    }

    /** Made up, one a second. One in fifty is sent twice, as by a shop that has missed the acknowledgement. */
    static List<Event> orders() {
        Random random = new Random(1);
        List<Event> events = new ArrayList<>();
        for (int id = 1; id <= ORDERS; id++) {
            Event order = new Event(
                    ANY_START.plusSeconds(id),
                    Map.of(
                            "order_id",
                            id,
                            "customer",
                            "customer" + random.nextInt(500) + "@example.com",
                            "cents",
                            (int) Math.exp(9 + random.nextGaussian()),
                            "card_expired",
                            random.nextInt(30) == 0));
            events.addAll(Collections.nCopies(random.nextInt(50) == 0 ? 2 : 1, order));
        }
        return events;
    }

    static String seriesName(Path file) {
        return file.getFileName().toString().replaceFirst("\\.csv(\\.gz)?$", "");
    }

    private static List<Path> series(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().endsWith(".csv.gz"))
                    .sorted()
                    .toList();
        }
    }

    private static List<Event> sortByTime(List<Event> events) {
        events.sort(Comparator.comparing(Event::time));
        return events;
    }
}
