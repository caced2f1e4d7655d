package io.millrace.app.demo;

import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What the SQL of the use cases should give, worked out from their events without SQL. Rows are their values with spaces between. */
final class ExpectedResults {
    private ExpectedResults() {}

    /** Visitor, place, page. */
    static List<String> recommendations(List<Event> clicks) {
        Map<String, Map<String, Double>> followers = new HashMap<>();
        Map<String, List<Event>> visits = by("visitor", clicks);
        for (List<Event> visit : visits.values()) {
            for (int i = 1; i < visit.size(); i++) {
                String from = text(visit.get(i - 1), "page");
                String to = text(visit.get(i), "page");
                if (!from.equals(to)
                        && !visit.get(i).time().isAfter(visit.get(i - 1).time().plusMinutes(30))) {
                    followers.computeIfAbsent(from, page -> new HashMap<>()).merge(to, 1.0, Double::sum);
                }
            }
        }
        List<String> rows = new ArrayList<>();
        visits.forEach((visitor, visit) -> {
            List<String> last = visit.stream()
                    .skip(Math.max(0, visit.size() - 2))
                    .map(click -> text(click, "page"))
                    .toList();
            Map<String, Double> points = new HashMap<>();
            for (int i = 0; i < last.size(); i++) {
                double votes = i == last.size() - 1 ? 3 : 1;
                List<String> next = best(5, followers.getOrDefault(last.get(i), Map.of()));
                next.forEach(page -> points.merge(page, votes * (5 - next.indexOf(page)), Double::sum));
            }
            last.forEach(points::remove);
            rows.addAll(firstThree(visitor, points));
        });
        return rows;
    }

    /** Hour, place, topic. */
    static List<String> trending(List<Event> mentions) {
        Map<LocalDateTime, Map<String, Double>> lifts = new HashMap<>();
        by("topic", mentions).forEach((topic, events) -> {
            NavigableMap<LocalDateTime, Integer> hours = new TreeMap<>();
            events.forEach(event -> hours.merge(
                    event.time().truncatedTo(ChronoUnit.HOURS), (int) number(event, "tweets"), Integer::sum));
            hours.tailMap(hours.firstKey().plusDays(1)).forEach((hour, tweets) -> {
                int usual =
                        hours.subMap(hour.minusDays(1), hour).values().stream().reduce(0, Integer::sum) / 24;
                lifts.computeIfAbsent(hour, key -> new HashMap<>()).put(topic, (tweets + 50.0) / (usual + 50));
            });
        });
        List<String> rows = new ArrayList<>();
        lifts.forEach((hour, topics) -> rows.addAll(firstThree(hour + ":00", topics)));
        return rows;
    }

    /** Trip, expected arrival. */
    static List<String> arrivals(List<Event> positions, List<String[]> timetable) {
        Map<String, List<String[]>> stops = timetable.stream()
                .filter(stop -> Event.parseTime(stop[4]).plusMinutes(5).isBefore(Event.parseTime(stop[6])))
                .collect(Collectors.groupingBy(stop -> stop[0]));
        Map<String, String> rows = new HashMap<>();
        for (Event position : positions) {
            stops.get(text(position, "trip")).stream()
                    .filter(stop -> metres(position, stop) <= 300)
                    .min(Comparator.comparingDouble(stop -> metres(position, stop)))
                    .ifPresent(stop -> {
                        long late = Math.max(0, ChronoUnit.SECONDS.between(Event.parseTime(stop[4]), position.time()));
                        rows.put(
                                stop[0],
                                stop[0] + " "
                                        + Event.parseTime(stop[6])
                                                .plusSeconds(late)
                                                .format(DateTimeFormatter.ISO_LOCAL_DATE_TIME));
                    });
        }
        return List.copyOf(rows.values());
    }

    /** Payments, frauds, and how many the baseline flags. */
    static String heldBack(List<Event> events) {
        List<Event> verdicts = by("kind", events).get("verdict").stream()
                .filter(verdict -> verdict.time().minusDays(1).getMonthValue() >= 7)
                .toList();
        return verdicts.size() + " " + by("fraud", verdicts).get("true").size() + " "
                + verdicts.stream()
                        .filter(verdict -> number(verdict, "amount") >= 90_000)
                        .count();
    }

    static String text(Event event, String field) {
        return event.fields().get(field).toString();
    }

    static double number(Event event, String field) {
        return ((Number) event.fields().get(field)).doubleValue();
    }

    private static double metres(Event position, String[] stop) {
        double latitude = number(position, "latitude");
        return 111_195
                * Math.hypot(
                        latitude - Double.parseDouble(stop[2]),
                        (number(position, "longitude") - Double.parseDouble(stop[3]))
                                * Math.cos(Math.toRadians(latitude)));
    }

    private static Map<String, List<Event>> by(String field, List<Event> events) {
        return events.stream().collect(Collectors.groupingBy(event -> text(event, field)));
    }

    private static List<String> firstThree(String key, Map<String, Double> points) {
        List<String> best = best(3, points);
        return best.stream()
                .map(name -> key + " " + (best.indexOf(name) + 1) + " " + name)
                .toList();
    }

    private static List<String> best(int count, Map<String, Double> points) {
        return points.keySet().stream()
                .sorted()
                .sorted(Comparator.comparingDouble(name -> -points.get(name)))
                .limit(count)
                .toList();
    }
}
