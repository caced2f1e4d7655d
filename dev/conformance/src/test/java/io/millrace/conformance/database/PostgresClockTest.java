package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.planner.SqlSession;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * While rows change and the clock advances, a view becomes what PostgreSQL answers at the clock's last reading: for the queries of
 * {@code postgres/clock.sql}, for random ones, and for those of {@code postgres/calendar.sql} around random {@link CalendarEdge}s. {@code -Doracle.from}
 * and {@code -Doracle.seeds} choose the random ones.
 */
@Tag("programs")
@Tag("slow")
class PostgresClockTest {
    private static final String ZONE = "America/New_York";
    private static final Instant START = Instant.parse("2026-02-27T20:00:00Z");

    /** Just before and at a midnight, within the first hour of summer time, and between two rows' timestamps. */
    private static final List<Instant> ENDS = Stream.of(
                    "2026-03-01T04:59:59.999Z",
                    "2026-03-01T05:00:00Z",
                    "2026-03-08T07:30:00Z",
                    "2026-03-09T04:05:00Z",
                    "2026-03-10T15:00:00Z")
            .map(Instant::parse)
            .toList();

    private static PostgresReference postgres;

    private final SqlSession session = PostgresView.session(PostgresTables.WITH_TYPED, ZONE);
    private final List<String> differences = new ArrayList<>();

    /** The clock runs from the start to each of the ends. */
    private record Scene(SqlSession session, String zone, List<TableData> data, Instant start, List<Instant> ends) {}

    @BeforeAll
    static void start() throws Exception {
        postgres = new PostgresReference();
    }

    @AfterAll
    static void stop() throws Exception {
        if (postgres != null) {
            postgres.close();
        }
    }

    @Test
    void listedViewsFollowTheClock() throws Exception {
        session.execute(PostgresView.statement(PostgresTables.FUNCTIONS.get(0)));
        compare(PostgresTables.lines("clock.sql"), Long.getLong("oracle.from", 1));
    }

    @Test
    void randomViewsFollowTheClock() throws Exception {
        long from = Long.getLong("oracle.from", 0);
        compare(
                LongStream.range(from, from + Integer.getInteger("oracle.seeds", 10))
                        .mapToObj(seed -> PostgresQueryMaker.withClock(seed).query() + " /* seed " + seed + " */")
                        .toList(),
                from);
    }

    @Test
    void viewsFollowAClockThatTheCalendarSetsBack() throws Exception {
        long from = Long.getLong("oracle.from", 0);
        for (long seed = from; seed < from + Math.max(3, Integer.getInteger("oracle.seeds", 10) / 3); seed++) {
            CalendarEdge edge = CalendarEdge.draw(seed);
            Scene scene = new Scene(
                    PostgresView.session(edge.tables(), edge.zone()),
                    edge.zone(),
                    edge.data(),
                    edge.start(),
                    edge.ends());
            compare(scene, PostgresTables.lines("calendar.sql"), seed);
        }
    }

    /** There, the local times are in another order than the instants. The result also depends on the length of the month. */
    @ParameterizedTest
    @ValueSource(strings = {"Europe/Berlin", "America/Santiago"})
    void ageFollowsTheClockThroughTheRepeatedHour(String zone) throws Exception {
        CalendarEdge edge = LongStream.iterate(0, seed -> seed + 1)
                .mapToObj(CalendarEdge::draw)
                .filter(each -> each.zone().equals(zone) && each.repeatsAnHour())
                .findFirst()
                .orElseThrow();
        Instant change = edge.ends().get(1);
        List<Instant> ends = Stream.of(-3_000_000, -600_000, 0, 60_000, 600_001, 1_500_000)
                .map(change::plusMillis)
                .toList();
        compare(
                new Scene(
                        PostgresView.session(edge.tables(), edge.zone()),
                        edge.zone(),
                        edge.data(),
                        change.minusSeconds(7_200),
                        ends),
                List.of(
                        "SELECT id FROM times WHERE age(now(), at) > interval '5 min'",
                        "SELECT id, age(at, now()) < interval '-5 min' AS is_old FROM times",
                        "SELECT id, extract(month FROM age(now(), at)) AS m, extract(minute FROM age(at, now())) AS n FROM times"),
                2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "now() - timestamp",
                "date_trunc('second', now())",
                "extract(epoch FROM now())",
                "to_char(now(), 'HH24:MI:SS')",
                "coalesce(timestamp, localtimestamp)"
            })
    void aValueThatChangesContinuouslyIsRefused(String value) {
        assertThatThrownBy(() ->
                        new PostgresView(session, "SELECT id, " + value + " AS v FROM t", PostgresTables.WITH_TYPED))
                .hasMessageContaining("cannot keep this value up to date");
    }

    @Test
    void theTimeOfArrivalCanBeAskedFor() {
        PostgresView view = new PostgresView(
                session,
                "SELECT id, proctime() AS seen, proctime() - timestamp AS lag FROM e",
                PostgresTables.WITH_TYPED);

        assertThat(view.script.warnings()).isEmpty();
    }

    private void compare(List<String> queries, long seed) throws Exception {
        compare(new Scene(session, ZONE, PostgresTables.dataWithTyped(seed), START, ENDS), queries, seed);
    }

    private void compare(Scene scene, List<String> queries, long seed) throws Exception {
        List<TableData> data = scene.data;
        postgres.load(data);
        List<JsonNode> answers = new ArrayList<>();
        for (Instant end : scene.ends) {
            answers.add(postgres.answers(
                    queries.stream().map(query -> at(end, query)).toList(), scene.zone));
        }
        for (int i = 0; i < queries.size(); i++) {
            try {
                PostgresView view = new PostgresView(
                        scene.session,
                        queries.get(i),
                        data.stream().map(TableData::table).toList());
                for (int turn = 0; turn < scene.ends.size(); turn++) {
                    JsonNode answer = answers.get(turn).get(i);
                    NativeQuery.Cut cut = NativeQuery.Cut.inTurn(i + turn);
                    assertThat(answer.get("error")).isNull();
                    assertThat(view.result(data, cut, seed, scene.start, scene.ends.get(turn))
                                    .rowDifference(answer))
                            .as("seed %d, %s, in %s at %s", seed, cut, scene.zone, scene.ends.get(turn))
                            .isEmpty();
                }
            } catch (RuntimeException | AssertionError e) {
                differences.add(queries.get(i) + "\n    " + String.valueOf(e).replaceAll("\\s+", " "));
            }
        }
        assertThat(String.join("\n", differences)).isEmpty();
    }

    /** PostgreSQL's clock cannot be set, so the query gets the time as a constant. */
    private static String at(Instant time, String query) {
        String now = "('" + time + "'::timestamptz)";
        return query.replace("is_due(timestamp)", "timestamp < now()")
                .replaceAll("\\bage\\((?!now\\(\\),|localtimestamp,|\\w+, )", "age(current_date, ")
                .replace("'now'::text", "now()")
                .replace("'today'", "current_date")
                .replace("'tomorrow'", "(current_date + 1)")
                .replace("'now'", "now()")
                .replace("now()", now)
                .replace("localtimestamp", "(" + now + "::timestamp)")
                .replace("current_date", "(" + now + "::date)");
    }
}
