package io.millrace.app.projects;

import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * The sources of a random project, and their events. There are two streams, which are two partitions of one source or two sources, so a
 * point of the input is a pair of event counts.
 */
final class RandomInput {
    static final int STREAMS = 2;
    static final int ROUNDS = 5;

    private static final List<@Nullable String> GROUPS = Arrays.asList("a", "b", "c", "", null);
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss");

    enum Kind {
        /** Inserts, with an event time. */
        EVENTS,
        /** The newest row of each {@code k}, or its deletion. */
        UPSERTS,
        /** Debezium's inserts, updates and deletes, of rows without a key. */
        CHANGES
    }

    /** @param streams its partitions, in order */
    record Source(String name, Kind kind, List<Integer> streams) {
        String ddl() {
            String kafka = "'topic' = '" + name + "', 'properties.bootstrap.servers' = '${BROKER}', ";
            String fromStart = "'connector' = 'kafka', " + kafka + "'scan.startup.mode' = 'earliest-offset', ";
            return "CREATE TABLE " + name + " (g STRING, k BIGINT, v BIGINT"
                    + switch (kind) {
                        case EVENTS ->
                            ", ts TIMESTAMP(3), WATERMARK FOR ts AS ts) WITH (" + fromStart + "'format' = 'json')";
                        case UPSERTS ->
                            ", PRIMARY KEY (k) NOT ENFORCED) WITH ('connector' = 'upsert-kafka', " + kafka
                                    + "'key.format' = 'json', 'value.format' = 'json')";
                        case CHANGES ->
                            ") WITH (" + fromStart
                                    + "'format' = 'debezium-json', 'properties.millrace.exact-changes' = 'true')";
                    };
        }
    }

    /** The row with this id after the event; {@code row} is null if the event deletes it. */
    record Event(
            int stream,
            int number,
            long id,
            @Nullable Row row,
            @Nullable String key,
            @Nullable String value) {}

    record Row(
            @Nullable String g, @Nullable Long k, @Nullable Long v, String ts) {
        String json() {
            return "{\"g\":%s,\"k\":%s,\"v\":%s,\"ts\":\"%s\"}".formatted(g == null ? null : '"' + g + '"', k, v, ts);
        }
    }

    private final Random random;
    private final List<Source> sources = new ArrayList<>();
    private final List<List<Event>> rounds = new ArrayList<>();
    private final Map<Long, Row> present = new HashMap<>();
    private final int[] counts = new int[STREAMS];
    private final int[] seconds = new int[STREAMS];

    RandomInput(Random random, String prefix) {
        this.random = random;
        if (random.nextBoolean()) {
            sources.add(new Source(prefix + "s0", anyKind(), List.of(0, 1)));
        } else {
            sources.add(new Source(prefix + "s0", anyKind(), List.of(0)));
            sources.add(new Source(prefix + "s1", anyKind(), List.of(1)));
        }
        for (int round = 0; round < ROUNDS; round++) {
            List<Event> events = new ArrayList<>();
            for (int i = 2 + random.nextInt(5); i > 0; i--) {
                events.add(event(random.nextInt(STREAMS)));
            }
            rounds.add(events);
        }
    }

    List<Source> sources() {
        return sources;
    }

    List<Event> round(int round) {
        return rounds.get(round);
    }

    Source sourceOf(int stream) {
        return sources.get(Math.min(stream, sources.size() - 1));
    }

    /** The number of events of each stream before a round. */
    List<Integer> pointBefore(int round) {
        int[] point = new int[STREAMS];
        rounds.subList(0, round).forEach(events -> events.forEach(event -> point[event.stream()]++));
        return List.of(point[0], point[1]);
    }

    /** The points that the input passes or may pass during a round, the last one first. */
    List<List<Integer>> pointsOf(int round) {
        List<Integer> from = pointBefore(round);
        List<Integer> to = pointBefore(round + 1);
        List<List<Integer>> points = new ArrayList<>(List.of(to, from));
        for (int first = from.get(0); first <= to.get(0); first++) {
            for (int second = from.get(1); second <= to.get(1); second++) {
                points.add(List.of(first, second));
            }
        }
        return points.stream().distinct().toList();
    }

    private Kind anyKind() {
        return Kind.values()[random.nextInt(Kind.values().length)];
    }

    private Event event(int stream) {
        int number = counts[stream]++;
        seconds[stream] += random.nextInt(8);
        Kind kind = sourceOf(stream).kind();
        // The changes of one row are in one stream.
        long id = (long) STREAMS * (kind == Kind.EVENTS ? number : random.nextInt(4)) + stream;
        Row row = new Row(
                GROUPS.get(random.nextInt(GROUPS.size())),
                kind == Kind.UPSERTS ? Long.valueOf(id) : number(4),
                number(7),
                TIME.format(LocalDateTime.of(2020, 1, 1, 0, 0).plusSeconds(seconds[stream])));
        Row before = present.get(id);
        Row after = before != null && random.nextInt(3) == 0 ? null : row;
        present.compute(id, (same, old) -> after);
        return switch (kind) {
            case EVENTS -> new Event(stream, number, id, row, null, row.json());
            case UPSERTS ->
                new Event(stream, number, id, after, "{\"k\":" + id + "}", after == null ? null : after.json());
            case CHANGES ->
                new Event(
                        stream,
                        number,
                        id,
                        after,
                        null,
                        "{\"before\":%s,\"after\":%s,\"op\":\"%s\"}"
                                .formatted(
                                        before == null ? null : before.json(),
                                        after == null ? null : after.json(),
                                        before == null ? "c" : after == null ? "d" : "u"));
        };
    }

    private @Nullable Long number(int bound) {
        return random.nextInt(8) == 0 ? null : Long.valueOf(random.nextInt(bound));
    }
}
