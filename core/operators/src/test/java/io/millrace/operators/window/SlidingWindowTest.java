package io.millrace.operators.window;

import static io.millrace.operators.aggregate.Calls.call;
import static io.millrace.operators.aggregate.Calls.type;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.operators.aggregate.Calls;
import io.millrace.plan.WindowAggregate;
import io.millrace.plan.spec.WindowProperty;
import io.millrace.plan.spec.WindowSpec;
import io.millrace.plan.spec.WindowingStrategy;
import io.millrace.testkit.OperatorHarness;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Hopping windows of many slices, with late rows and gaps, against each window computed from its rows. */
class SlidingWindowTest {
    private static final int SLIDE = 1_000;
    private static final int SIZE = 14 * SLIDE;
    private static final RowType INPUT = TestRows.rowType("k STRING, v BIGINT, ts TIMESTAMP(3), half DOUBLE, d DOUBLE");
    private static final RowType OUTPUT = TestRows.rowType(
            "k STRING, c BIGINT, s BIGINT, most BIGINT, different BIGINT, median BIGINT, total DOUBLE, window_end TIMESTAMP(3)");

    /** @param watermark when it arrives */
    private record Event(String key, long value, long time, long watermark) {}

    private static OperatorHarness harness() {
        WindowAggregate node = new WindowAggregate(
                Calls.header("stream-exec-window-aggregate", OUTPUT, Map.of("table.local-time-zone", "UTC")),
                List.of(0),
                List.of(
                        call("COUNT", "BIGINT NOT NULL"),
                        call("SUM", "BIGINT", 1),
                        call("MAX", "BIGINT", 1),
                        Calls.distinct(call("COUNT", "BIGINT NOT NULL", 1)),
                        call("$PERCENTILE_DISC:AL", "BIGINT", 3, 1),
                        call("SUM", "DOUBLE", 4)),
                new WindowingStrategy.TimeAttribute(
                        new WindowSpec.Hopping(SIZE, SLIDE, 0), type("TIMESTAMP(3)"), true, 2),
                List.of(new WindowProperty("window_end", WindowProperty.Kind.WINDOW_END)),
                false);
        return OperatorHarness.of(WindowAggregateOperator.factory(node, INPUT, Calls.EXPRESSIONS), OUTPUT, INPUT)
                .seeds(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void eachWindowHasTheResultsOfItsRows(int seed) {
        Random random = new Random(seed);
        OperatorHarness harness = harness();
        List<Event> events = new ArrayList<>();
        long watermark = 0;
        harness.watermark(watermark);
        for (int step = 0; step < 60; step++) {
            for (int left = random.nextInt(4); left > 0; left--) {
                long time = watermark
                        + (random.nextInt(5) == 0 ? -random.nextInt(SIZE + 2 * SLIDE) : random.nextInt(3 * SLIDE));
                Event event =
                        new Event("k" + random.nextInt(1 + random.nextInt(4)), random.nextInt(12), time, watermark);
                events.add(event);
                harness.rows(TestRow.row(event.key, event.value, time, 0.5, (double) event.value));
            }
            watermark += random.nextInt(25) == 0 ? SIZE + SLIDE : 1 + random.nextInt(2 * SLIDE);
            harness.watermark(watermark);
        }

        List<TestRow> expected = new ArrayList<>();
        for (long end = -SIZE; end <= watermark + 2 * SIZE; end += SLIDE) {
            expected.addAll(window(events, end));
        }
        assertThat(expected).hasSizeGreaterThan(100);
        harness.endOfInput().table(expected.toArray(TestRow[]::new)).verify();
    }

    private static List<TestRow> window(List<Event> events, long end) {
        Map<String, List<Long>> byKey = events.stream()
                .filter(event -> event.time >= end - SIZE && event.time < end && event.watermark < end - 1)
                .collect(Collectors.groupingBy(Event::key, Collectors.mapping(Event::value, Collectors.toList())));
        return byKey.entrySet().stream()
                .map(group -> {
                    List<Long> values = group.getValue().stream().sorted().toList();
                    long sum = values.stream().mapToLong(Long::longValue).sum();
                    return TestRow.row(
                            group.getKey(),
                            (long) values.size(),
                            sum,
                            values.get(values.size() - 1),
                            values.stream().distinct().count(),
                            values.get((values.size() - 1) / 2),
                            (double) sum,
                            end);
                })
                .toList();
    }
}
