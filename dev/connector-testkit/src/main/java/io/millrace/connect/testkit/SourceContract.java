package io.millrace.connect.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.Clause;
import io.millrace.connect.kafka.DefaultBroker;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.ChangedInputException;
import io.millrace.engine.NativePipeline;
import io.millrace.engine.recovery.UnusableStateException;
import io.millrace.testkit.Await;
import io.millrace.testkit.MemoryConnectors;
import io.millrace.testkit.MemorySink;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * The checks of the {@link Clause}s for sources. They run SQL on the engine, over the connector's real server, for each clause that the connector
 * declares. A subclass adds what only its system has, such as schemas or partition folders.
 */
public abstract class SourceContract {
    private static final long START_SECONDS = 1_700_006_400;
    private static final int DAY_SECONDS = 86_400;

    /** A row with two BIGINT columns of these names. */
    public record Event(long sent, long amount) {
        public String json() {
            return "{\"sent\":" + sent + ",\"amount\":" + amount + "}";
        }
    }

    /** A materialized view is planned with a broker. Its rows stay in memory, so nothing connects unless a subclass names a real one. */
    @BeforeAll
    public static void nameBroker() {
        System.setProperty(DefaultBroker.PROPERTY, "unused.invalid:9092");
    }

    @AfterAll
    public static void forgetBroker() {
        System.clearProperty(DefaultBroker.PROPERTY);
    }

    /** The value of the option {@code connector}. */
    protected abstract String connector();

    /** Creates an empty topic, stream or table with two partitions, and returns the options that read it from its beginning and without an end. */
    protected abstract Map<String, String> create(String name) throws Exception;

    /** @param events by partition */
    protected abstract void append(String name, List<List<Event>> events) throws Exception;

    /**
     * Appends events to the first partition, of which a reader that resumes can get only the later ones.
     *
     * @return false if the server cannot be made to lose any
     */
    protected abstract boolean appendWithGap(String name, List<Event> lost, List<Event> later) throws Exception;

    /** For a source of changing rows, whose views are withheld while a row fails. An event that fails needs no correction. */
    protected void deleteFailingRow(String name, long amount) throws Exception {}

    /** Whether it copies the source again after a gap, and so has nothing to report. */
    protected boolean closesGaps() {
        return false;
    }

    @TestFactory
    public final Stream<DynamicTest> aBackfillCountsEveryEvent() {
        return Declarations.ifKept(connector(), Clause.BACKFILL, this::checkBackfill);
    }

    private void checkBackfill() throws Exception {
        String table = table(
                create("backfill"), ", ts AS TO_TIMESTAMP_LTZ(sent, 0), WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE");
        append("backfill", List.of(day(10), day(200)));

        new SqlRun(
                        "SET 'millrace.on-error' = 'fail';" + table
                                + total(
                                        "(SELECT SUM(amount) AS amount FROM TUMBLE(TABLE events, DESCRIPTOR(ts), INTERVAL '1' HOUR) GROUP BY window_start, window_end)"))
                .runUntil("total", TestRow.row(0, DAY_SECONDS / 10 + DAY_SECONDS / 200));
    }

    @Test
    public final void aBadValueIsADeadLetterAndTheOthersArrive() throws Exception {
        SqlRun run = new SqlRun(table(create("values"), "") + total("events"));
        append("values", List.of(amounts(1, Long.MAX_VALUE, 2), amounts(4)));

        run.runUntil(
                "total",
                () -> {
                    if (run.letters().isEmpty()) {
                        return false;
                    }
                    deleteFailingRow("values", Long.MAX_VALUE);
                    return true;
                },
                TestRow.row(0, 7));

        assertThat(run.letters()).singleElement().satisfies(letter -> {
            assertThat(letter.reason()).contains("amount");
            assertThat(letter.origin()).isNotBlank();
            assertThat(letter.offset()).isNotNegative();
        });
    }

    @TestFactory
    public final Stream<DynamicTest> aGapIsNoticed(@TempDir Path state) {
        return Declarations.ifKept(connector(), Clause.GAPS, () -> checkGap(state));
    }

    private void checkGap(Path state) throws Exception {
        SqlRun run = new SqlRun(table(create("gap"), "") + total("events"));
        append("gap", List.of(amounts(1, 1), amounts(1)));
        assertThat(complainsAfter(run, state, 3))
                .as("a complaint at the first start")
                .isFalse();
        append("gap", List.of(amounts(1, 1), amounts(1)));
        assertThat(complainsAfter(run, state, 6))
                .as("a complaint without a gap")
                .isFalse();

        if (appendWithGap("gap", amounts(10, 10), amounts(100))) {
            assertThat(complainsAfter(run, state, closesGaps() ? 126 : 106))
                    .as("a complaint about the gap")
                    .isNotEqualTo(closesGaps());
        }
    }

    /** For a table that lists its inputs in an option: one that is added brings its events, and the others keep those that only Millrace still has. */
    protected final void checkAddedInput(String option) throws Exception {
        Map<String, String> options = new HashMap<>(create("east"));
        append("east", List.of(amounts(1, 2)));
        new SqlRun(table(options, "") + total("events")).runUntil("total", TestRow.row(0, 3));

        options.put(option, options.get(option) + ";" + create("west").get(option));
        append("east", List.of(amounts(4)));
        SqlRun both = new SqlRun(table(options, "") + total("events"));
        both.runUntil("total", TestRow.row(0, 7));
        append("west", List.of(amounts(100)));
        both.runUntil("total", TestRow.row(0, 107));
    }

    /** Runs until the total has this value, or the pipeline has failed. */
    protected static boolean complainsAfter(SqlRun run, Path state, int total) throws Exception {
        MemorySink sink = new MemorySink(TestRows.rowType("k INT, total INT"));
        NativePipeline pipeline;
        try {
            pipeline = run.start(state, new MemoryConnectors().sink("total", request -> sink));
        } catch (UnusableStateException | ChangedInputException e) {
            return true;
        }
        try (pipeline) {
            Await.until(
                    "the total is " + total,
                    () -> pipeline.failure() != null
                            || sink.rows().stream()
                                    .anyMatch(row -> row.value(1) instanceof Integer sum && sum == total));
            MillraceException failure = pipeline.failure();
            if (failure != null && failure.code() != ErrorCode.DATA) {
                throw failure;
            }
            return failure != null || run.hasSourceProblem();
        } finally {
            var unused = pipeline.await(Await.LIMIT.toMillis()); // closing does not wait for a slow last snapshot
        }
    }

    /** In order of time. The last event closes all windows of the day. */
    private static List<Event> day(int stepSeconds) {
        return IntStream.concat(
                        IntStream.range(0, DAY_SECONDS / stepSeconds).map(i -> i * stepSeconds),
                        IntStream.of(DAY_SECONDS + 600))
                .mapToObj(second -> new Event(START_SECONDS + second, second < DAY_SECONDS ? 1 : 0))
                .toList();
    }

    protected static List<Event> amounts(long... amounts) {
        return LongStream.of(amounts)
                .mapToObj(amount -> new Event(START_SECONDS, amount))
                .toList();
    }

    /** Declares the table {@code events}. */
    protected String table(Map<String, String> options, String moreColumns) {
        return "CREATE TABLE events (sent BIGINT, amount INT" + moreColumns + ")" + SqlRun.with(options);
    }

    /** Declares the view {@code total}, whose row has a 0 and the sum of the amounts. */
    protected static String total(String from) {
        return "CREATE MATERIALIZED VIEW total AS SELECT amount * 0 AS k, SUM(amount) AS total FROM " + from
                + " GROUP BY amount * 0;";
    }
}
