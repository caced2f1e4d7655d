package io.millrace.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.engine.NativePipeline;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphCompiler;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.run.PipelineSettings;
import io.millrace.engine.run.StateSettings;
import io.millrace.expression.user.FunctionClasses;
import io.millrace.plan.json.PlanReader;
import io.millrace.planner.Planner;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlFile;
import io.millrace.testkit.Await;
import io.millrace.testkit.Changelog;
import io.millrace.testkit.MemoryConnectors;
import io.millrace.testkit.MemorySink;
import io.millrace.testkit.MemorySource;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * State that earlier releases have written is taken up, whatever has changed since. Each folder {@code state-N} among the
 * resources was left by a pipeline that had read the first half of the events, one for each version of a format. It has its plan too.
 *
 * <p>{@code -Dstate.sample=FOLDER} writes such a folder with the program as it is.
 */
@Tag("slow")
class StoredStateTest {
    private static final Path SAMPLES = Path.of("src", "test", "resources");
    private static final RowType ORDERS =
            TestRows.rowType("id BIGINT, shop STRING, amount INT, price DECIMAL(10, 2), at TIMESTAMP(3)");
    private static final RowType RATES = TestRows.rowType("shop STRING, rate INT, since TIMESTAMP(3)");
    private static final String PLAN = "compiled-plan.json.gz";
    private static final int EVENTS = 600;
    private static final LocalDateTime START = LocalDateTime.of(2026, 3, 1, 8, 0);

    private final PlannedScript script = plan();
    private String planJson = script.compiled().json();
    private final Map<String, MemorySink> sinks = new TreeMap<>();

    @TempDir
    private Path temp;

    /** The state as it was before the last pipeline was closed. */
    private @Nullable Path left;

    private static PlannedScript plan() {
        Path file = SAMPLES.resolve("stored-state.sql");
        return Planner.plan(
                Script.read(List.of(SqlFile.read(file)), Map.of()),
                PlannerOptions.defaults().withCacheDirectory(null));
    }

    @Test
    void stateOfEveryFormatIsTakenUp() throws Exception {
        SortedMap<String, List<TestRow>> expected = run(EVENTS, null, false);
        assertThat(expected)
                .hasSizeGreaterThan(10)
                .allSatisfy((table, rows) -> assertThat(rows).as(table).isNotEmpty());
        List<Path> samples;
        try (Stream<Path> folders = Files.list(SAMPLES)) {
            samples = folders.filter(folder -> folder.getFileName().toString().startsWith("state-"))
                    .sorted()
                    .toList();
        }
        assertThat(samples).isNotEmpty();
        for (Path sample : samples) {
            try (InputStream in = new GZIPInputStream(Files.newInputStream(sample.resolve(PLAN)))) {
                planJson = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            }
            sinks.clear();
            run(EVENTS / 2, null, true);
            Path state = temp.resolve(sample.getFileName());
            copy(sample, state);
            assertThat(run(EVENTS, state, false)).as("%s", sample).isEqualTo(expected);
        }
    }

    @Test
    void writesASample() throws Exception {
        String folder = System.getProperty("state.sample");
        assumeTrue(folder != null, "only on demand");
        Path state = temp.resolve("state");
        run(EVENTS / 2, state, true);
        copy(Objects.requireNonNull(left), Path.of(folder));
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(Path.of(folder, PLAN)))) {
            out.write(planJson.getBytes(StandardCharsets.UTF_8));
        }
    }

    /**
     * Runs the pipeline over the first events.
     *
     * @param state where its state is; null: it has none
     * @param isStopped whether more events would come, and it is stopped before
     * @return what is in its tables, with what was there before
     */
    private SortedMap<String, List<TestRow>> run(int events, @Nullable Path state, boolean isStopped) throws Exception {
        Sources sources = new Sources();
        boolean isSampled = state != null && isStopped;
        int first = isSampled ? events - 50 : events;
        sources.append(0, first);
        if (!isStopped) {
            sources.orders.finish();
            sources.rates.finish();
        }
        PipelineSettings settings =
                PipelineSettings.of(2, letters -> assertThat(letters).isEmpty());
        if (state != null) {
            settings = settings.withState(new StateSettings(StateFolder.open(state, "sample"), 500));
        }
        try (NativePipeline pipeline =
                NativePipeline.start("sample", compile(sources.orders, sources.rates), settings)) {
            if (isSampled) {
                Await.until(
                        "a snapshot is written",
                        () -> pipeline.lastSnapshot() != null
                                && pipeline.lastSnapshot().epoch() > 1);
                sources.append(first, events); // epochs to run again on top of it
            }
            if (isStopped) {
                long all = events + (events + 19L) / 20;
                Await.until("all is delivered", () -> pipeline.rowsIn() == all);
            } else {
                pipeline.await();
            }
            if (isSampled) {
                Await.until("the last epoch is committed", () -> sources.committed() == pipeline.rowsIn());
                left = temp.resolve("left");
                copy(state, left);
            }
        }
        return tables();
    }

    /** The events, made by number. */
    private static final class Sources {
        private final MemorySource orders = new MemorySource(ORDERS, "orders-0", "orders-1").batchRows(20);
        private final MemorySource rates = new MemorySource(RATES, "rates-0").batchRows(3);

        /** The number of events whose positions are committed. */
        private long committed() {
            Map<String, Long> positions = new TreeMap<>();
            orders.commits().forEach(positions::putAll);
            rates.commits().forEach(positions::putAll);
            return positions.values().stream().mapToLong(Long::longValue).sum();
        }

        private void append(int from, int to) {
            for (int i = from; i < to; i++) {
                LocalDateTime at = START.plusSeconds(i * 40L);
                String shop = "shop-" + i * i % 7;
                BigDecimal price = BigDecimal.valueOf(100 + i * 37 % 900, 2);
                orders.append("orders-" + i % 2, TestRow.row((long) i, shop, i * 13 % 50, price, at));
                if (i % 20 == 0) {
                    rates.append("rates-0", TestRow.row("shop-" + i / 20 % 7, i, at));
                }
            }
        }
    }

    private Graph compile(MemorySource orders, MemorySource rates) {
        MemoryConnectors connectors =
                new MemoryConnectors().source("orders", orders).source("rates", rates);
        script.tables().stream()
                .filter(table -> table.isSink())
                .forEach(table -> connectors.sink(table.name(), request -> {
                    MemorySink before = sinks.get(table.name());
                    MemorySink sink = before == null ? new MemorySink(request.consumedType()) : before.afterCrash();
                    sinks.put(table.name(), sink);
                    return sink;
                }));
        return GraphCompiler.compile(
                PlanReader.read(planJson),
                connectors,
                Configuration.fromMap(script.configuration()),
                FunctionClasses.of(getClass().getClassLoader()));
    }

    private SortedMap<String, List<TestRow>> tables() {
        SortedMap<String, List<TestRow>> tables = new TreeMap<>();
        script.tables().stream().filter(table -> table.isSink()).forEach(table -> {
            int[] key = table.primaryKey().stream()
                    .mapToInt(column -> table.columns().stream()
                            .map(each -> each.name())
                            .toList()
                            .indexOf(column))
                    .toArray();
            List<TestRow> changes = new ArrayList<>(sinks.get(table.name()).rows());
            tables.put(
                    table.name(),
                    Changelog.sorted(key.length == 0 ? Changelog.table(changes) : Changelog.upsertTable(changes, key)));
        });
        return tables;
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.filter(each -> !each.endsWith("lock")).toList()) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
    }
}
