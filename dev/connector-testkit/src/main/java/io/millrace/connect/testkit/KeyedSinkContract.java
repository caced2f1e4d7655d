package io.millrace.connect.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.connect.Clause;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.TableDefinition;
import io.millrace.engine.NativePipeline;
import io.millrace.testkit.Await;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * The checks of the {@link Clause}s for sinks with a key, besides {@link io.millrace.testkit.SinkContract}. They run SQL on the engine over the real
 * server, for each clause that the connector declares, and read the rows with the server's own client.
 */
public abstract class KeyedSinkContract {
    /** The key is (a, b). */
    protected static final String COLUMNS = "a STRING NOT NULL, b STRING NOT NULL, v STRING";

    private static final List<String> KEY = List.of("a", "b");

    private Path folder = Path.of("");
    private int files;
    private @Nullable NativePipeline last;

    /** The value of the option {@code connector}. */
    protected abstract String connector();

    /** Prepares an empty destination that takes digits for v, and returns its options. If it joins the parts of a key, it does so with '_'. */
    protected abstract Map<String, String> create(String name) throws Exception;

    /** The rows of a destination, each as its values with spaces between them. */
    protected abstract List<String> storedRows(Map<String, String> options) throws Exception;

    /** The options that lead through a proxy, with a timeout of a few seconds; null if clients learn the address from the server. */
    protected abstract @Nullable Map<String, String> through(StallingProxy proxy);

    protected boolean deletesRows() {
        return true;
    }

    /** The options with which all keys get different ids. */
    protected abstract Map<String, String> escaping();

    /** A value of v, in JSON, that the destination refuses; null if it takes all. */
    protected abstract @Nullable String refusedValue();

    /** Makes the destination lose at least the rows of the last write. */
    protected abstract void loseRows(String name) throws Exception;

    @BeforeEach
    public final void useFolder(@TempDir Path temporary) {
        folder = temporary;
    }

    @Test
    public final void noKeyOverwritesAnother() throws Exception {
        Map<String, String> options = create("pairs");
        SqlRun run = copyTo(options);
        try (NativePipeline pipeline = start(run)) {
            send("north_east", "tea", "1");
            awaitRows(pipeline, options, "north_east tea 1");
        }
        try (NativePipeline pipeline = start(run)) {
            send("north", "east_tea", "2");
            await(
                    pipeline,
                    "the second row is written or refused",
                    () -> rows(options).toString().contains("2")
                            || !run.letters().isEmpty());
            assertThat(rows(options))
                    .contains("north_east tea 1")
                    .hasSize(2 - run.letters().size());
        }
    }

    @Test
    public final void escapedKeysAreAllWritten() throws Exception {
        Map<String, String> options = new HashMap<>(create("escaped"));
        options.putAll(escaping());
        send("x_", "y", "1");
        send("x", "_y", "2");
        send("x\\", "_y", "3");
        send("x_\\", "y", "4");
        try (NativePipeline pipeline = start(copyTo(options))) {
            awaitRows(pipeline, options, "x_ y 1", "x _y 2", "x\\ _y 3", "x_\\ y 4");
        }
    }

    @TestFactory
    public final Stream<DynamicTest> aRefusedUpdateLeavesNoOldRow() {
        return Stream.ofNullable(refusedValue())
                .map(value -> DynamicTest.dynamicTest("refused", () -> {
                    Map<String, String> options = create("refusing");
                    SqlRun run = copyTo(options);
                    try (NativePipeline pipeline = start(run)) {
                        send("k", "1", "1");
                        awaitRows(pipeline, options, "k 1 1");
                        send("k", "1", value);
                        send("k", "2", "2");
                        awaitRows(pipeline, options, "k 2 2");
                    }
                    assertThat(run.letters()).hasSize(1);
                }));
    }

    @Test
    public final void aStalledAnswerEndsAndTheNewestRowStays() throws Exception {
        Map<String, String> direct = create("stalling");
        try (StallingProxy proxy = new StallingProxy()) {
            Map<String, String> detour = through(proxy);
            Map<String, String> options = new HashMap<>(direct);
            options.putAll(detour == null ? Map.of() : detour);
            try (NativePipeline pipeline = start(copyTo(options))) {
                send("k", "1", "1");
                awaitRows(pipeline, direct, "k 1 1");
                proxy.stallNextAnswer();
                send("k", "1", "2");
                Await.until("an answer stalls", () -> detour == null || proxy.hasStalled());
                send("k", "1", "3");
                awaitRows(pipeline, direct, "k 1 3");
            }
        }
    }

    @TestFactory
    public final Stream<DynamicTest> rowsAreReadBack() {
        return Declarations.ifKept(connector(), Clause.READ_BACK, () -> checkReadBack(create("verified")));
    }

    protected final void checkReadBack(Map<String, String> options) throws Exception {
        send("k", "1", "1");
        send("k", "2", "2");
        try (NativePipeline pipeline = start(copyTo(options))) {
            awaitRows(pipeline, options, "k 1 1", "k 2 2");
        }
        assertThat(Declarations.readBack(
                        connector(),
                        new TableDefinition("`t`", "t", TestRows.rowType(COLUMNS), KEY, List.of(), options)))
                .containsExactlyInAnyOrder(TestRow.row("k", "1", "1"), TestRow.row("k", "2", "2"));
    }

    @Test
    @Tag("extended")
    public final void killsLeaveTheNewestRowOfEachKey() throws Exception {
        Map<String, String> options = create("killed");
        // Each key changes 20 times in a row and then rests, so a lost or reordered change stays visible.
        KilledRuns.run(
                folder,
                declaration(options)
                        + "INSERT INTO t SELECT 'k', b, CAST(COUNT(*) AS STRING) FROM (SELECT n, COALESCE(CAST((n - 1) / 20 AS STRING), '') AS b FROM numbers) GROUP BY b"
                        + (deletesRows() ? " HAVING MAX(n) % 40 > 0;" : ";"),
                KEY);
        assertThat(storedRows(options))
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, KilledRuns.ROWS / 20)
                        .filter(key -> !deletesRows() || key % 2 == 0)
                        .mapToObj(key -> "k " + key + " 20")
                        .toList());
    }

    /** Updates, deletions and refused values of keys with separators, mixed with restarts and losses. */
    @Test
    @Tag("extended")
    public final void randomChangesLeaveTheNewestRowOfEachKey() throws Exception {
        Random random = new Random(Long.getLong("oracle.from", 0));
        Map<String, String> options = new HashMap<>(create("random"));
        options.putAll(escaping());
        String refused = refusedValue();
        String value = refused == null ? "v" : "CASE v WHEN '1' THEN " + refused.replace('"', '\'') + " ELSE v END";
        SqlRun run = write(
                options,
                "SELECT a, b, " + value + " FROM (SELECT a, b, LAST_VALUE(v) AS v FROM sent GROUP BY a, b)"
                        + (deletesRows() ? " WHERE v <> '0'" : ""));
        List<String> parts = List.of("x", "x_", "_x", "x\\", "ö:");
        Map<String, String> expected = new HashMap<>();
        for (int step = 0; step < Integer.getInteger("oracle.steps", 12); ) {
            try (NativePipeline pipeline = start(run)) {
                do {
                    if (step++ > 1 && random.nextInt(4) == 0 && Declarations.keeps(connector(), Clause.LOST_ROWS)) {
                        loseRows("random");
                    }
                    for (int left = step == 1 ? 0 : random.nextInt(20); left > 0; left--) {
                        String a = parts.get(random.nextInt(parts.size()));
                        String b = parts.get(random.nextInt(parts.size()));
                        int v = random.nextInt(6);
                        send(a, b, "" + v);
                        boolean isGone = (v == 0 && deletesRows()) || (v == 1 && refused != null);
                        expected.compute(a + " " + b, (key, old) -> isGone ? null : key + " " + v);
                    }
                    send("last", "step", "1" + step);
                    expected.put("last step", "last step 1" + step);
                    awaitRows(pipeline, options, expected.values().toArray(String[]::new));
                } while (random.nextInt(3) > 0);
            }
        }
    }

    @TestFactory
    public final Stream<DynamicTest> lostRowsAreWrittenAgain() {
        return Declarations.ifKept(connector(), Clause.LOST_ROWS, this::checkLostRows);
    }

    private void checkLostRows() throws Exception {
        Map<String, String> options = create("losing");
        SqlRun run = copyTo(options);
        try (NativePipeline pipeline = start(run)) {
            send("k", "1", "1");
            awaitRows(pipeline, options, "k 1 1");
            send("k", "1", "2");
            awaitRows(pipeline, options, "k 1 2");
            loseRows("losing");
            send("k", "2", "3");
            awaitRows(pipeline, options, "k 1 2", "k 2 3");
            send("k", "2", "4");
            awaitRows(pipeline, options, "k 1 2", "k 2 4");
        }
        awaitStop();
        loseRows("losing");
        try (NativePipeline pipeline = start(run)) {
            send("k", "3", "5");
            awaitRows(pipeline, options, "k 1 2", "k 2 4", "k 3 5");
        }
    }

    /** Inserts what is {@linkplain #send sent}. */
    protected final SqlRun copyTo(Map<String, String> options) {
        return write(options, "SELECT * FROM sent");
    }

    private static String declaration(Map<String, String> options) {
        return "SET 'table.exec.sink.require-on-conflict' = 'false'; SET 'millrace.on-lost-rows' = 'refill'; CREATE TABLE t ("
                + COLUMNS + ", PRIMARY KEY (a, b) NOT ENFORCED)" + SqlRun.with(options);
    }

    private SqlRun write(Map<String, String> options, String query) {
        Map<String, String> input = Map.of(
                "connector",
                "filesystem",
                "path",
                folder.resolve("input").toString(),
                "format",
                "json",
                "source.monitor-interval",
                "20 ms");
        return new SqlRun(declaration(options) + "CREATE TABLE sent (" + COLUMNS + ")" + SqlRun.with(input)
                        + "INSERT INTO t " + query + ";")
                .withJournal("t", KEY);
    }

    protected final NativePipeline start(SqlRun run) throws IOException, InterruptedException {
        awaitStop();
        last = run.start(folder.resolve("state"));
        return last;
    }

    /** On a busy machine, closing a pipeline returns before its last snapshot is written. */
    @AfterEach
    public final void awaitStop() throws InterruptedException {
        if (last != null) {
            assertThat(last.await(Await.LIMIT.toMillis())).isTrue();
        }
    }

    /** @param v in JSON */
    protected final void send(String a, String b, String v) throws IOException {
        Path file = Files.writeString(
                folder.resolve("next"),
                Json.mapper()
                        .createObjectNode()
                        .put("a", a)
                        .put("b", b)
                        .set("v", Json.mapper().readTree(v))
                        .toString());
        Files.setLastModifiedTime(file, FileTime.fromMillis(0)); // so that it has settled
        Files.move(file, Files.createDirectories(folder.resolve("input")).resolve(1_000 + files++ + ".json"));
    }

    /** @param expected the values of each row, with spaces between them */
    protected final void awaitRows(NativePipeline pipeline, Map<String, String> options, String... expected)
            throws Exception {
        List<String> sorted = Stream.of(expected).sorted().toList();
        try {
            await(pipeline, "the destination has " + sorted, () -> rows(options).equals(sorted));
        } catch (AssertionError e) {
            assertThat(rows(options)).isEqualTo(sorted);
            throw e;
        }
    }

    private static void await(NativePipeline pipeline, String what, Callable<Boolean> condition) throws Exception {
        Await.until(what, () -> {
            MillraceException failure = pipeline.failure();
            if (failure != null) {
                throw failure;
            }
            return !pipeline.isDelivering() && condition.call();
        });
    }

    private List<String> rows(Map<String, String> options) throws Exception {
        return storedRows(options).stream().sorted().toList();
    }

    /** For {@link #storedRows}. */
    protected static String text(JsonNode row) {
        return row.path("a").asText() + " " + row.path("b").asText() + " "
                + row.path("v").asText();
    }
}
