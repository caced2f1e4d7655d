package io.millrace.app.edits;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.pipeline.ScriptGraphs;
import io.millrace.dataflow.SourceRequest;
import io.millrace.engine.NativePipeline;
import io.millrace.engine.change.StateMapping;
import io.millrace.engine.change.StateMigration;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.run.PipelineSettings;
import io.millrace.engine.run.StateSettings;
import io.millrace.planner.result.MaintainedTables;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.testkit.Await;
import io.millrace.testkit.MemoryConnectors;
import io.millrace.testkit.MemorySink;
import io.millrace.testkit.MemorySource;
import io.millrace.testkit.TestRow;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** Runs scripts over generated changes of their tables. A value depends only on its table, the name of its column and the number of the change. */
final class SampleRun {
    private static final int CHANGES = 60;
    private static final int KEYS = 7;

    private final Map<String, MemorySink> sinks = new TreeMap<>();
    private final List<MemorySource> sources = new ArrayList<>();
    private long events;
    private boolean hasExpired;

    /** The visible rows of each table. */
    static Map<String, List<String>> fromScratch(PlannedScript script) throws Exception {
        SampleRun run = new SampleRun();
        run.run(script, CHANGES, null);
        return run.tables(script);
    }

    /** The same if an old version reads the first half of the changes. The new one takes its state, and would find other events in that half. */
    static Map<String, List<String>> edited(PlannedScript old, PlannedScript next, StateMapping mapping, Path folder)
            throws Exception {
        SampleRun run = new SampleRun();
        run.run(old, CHANGES / 2, folder.resolve("old"));
        try (StateFolder source = StateFolder.open(folder.resolve("old"), "sample")) {
            if (mapping.isExact(table -> false)) {
                StateMigration.run(mapping, source, folder.resolve("new"), Set.of());
            } else {
                run.sinks.keySet().removeIf(table -> !mapping.isUnchanged(table));
                try (StateFolder target = StateFolder.open(folder.resolve("new"), "sample")) {
                    StateMigration.fork(
                            Retention.refill(mapping, next), source, target, List.of(), List.of(), List.of());
                }
            }
        }
        run.hasExpired = true;
        run.run(next, CHANGES, folder.resolve("new"));
        return run.tables(next);
    }

    private void run(PlannedScript script, int changes, @Nullable Path state) throws Exception {
        sources.clear();
        MemoryConnectors connectors = new MemoryConnectors();
        for (PlannedTable table : script.sources()) {
            Set<RowKind> kinds = table.primaryKey().isEmpty()
                    ? Set.of(RowKind.INSERT)
                    : table.connector().equals("kafka")
                            ? EnumSet.allOf(RowKind.class)
                            : Set.of(RowKind.UPDATE_AFTER, RowKind.DELETE);
            connectors.source(table.name(), request -> source(request, kinds, changes), kinds);
        }
        script.sinks()
                .forEach(table -> connectors.sink(
                        table.name(),
                        request -> sinks.compute(
                                table.name(),
                                (name, before) -> before == null
                                        ? new MemorySink(request.consumedType())
                                        : before.afterCrash())));
        Graph graph = ScriptGraphs.link(script, Map.of(), connectors, getClass().getClassLoader());
        PipelineSettings settings =
                PipelineSettings.of(1, letters -> assertThat(letters).isEmpty());
        if (state != null) {
            settings = settings.withState(new StateSettings(StateFolder.open(state, "sample"), 60_000));
        }
        if (changes == CHANGES) {
            sources.forEach(MemorySource::finish);
        }
        try (NativePipeline pipeline = NativePipeline.start("sample", graph, settings)) {
            if (changes < CHANGES) {
                Await.until("all is read", () -> pipeline.rowsIn() == events);
                pipeline.stop();
            }
            pipeline.await();
        }
    }

    /** Each key is added, updated and deleted, again and again. */
    private MemorySource source(SourceRequest request, Set<RowKind> kinds, int changes) {
        List<TestRow> rows = new ArrayList<>();
        for (int i = 0; i < changes; i++) {
            if (hasExpired && i == CHANGES / 2) {
                Collections.fill(rows, rows.get(0));
            }
            int step = kinds.size() == 1 || i < KEYS ? 0 : (i / KEYS) % (3 + i % KEYS);
            if (step == 2 + i % KEYS && !request.table().name().equals("rates")) { // a deletion has no time of its own
                rows.add(row(request, RowKind.DELETE, i - KEYS));
                continue;
            } else if (step > 0 && kinds.contains(RowKind.UPDATE_BEFORE)) {
                rows.add(row(request, RowKind.UPDATE_BEFORE, i - KEYS));
            }
            rows.add(row(
                    request, step == 0 && kinds.contains(RowKind.INSERT) ? RowKind.INSERT : RowKind.UPDATE_AFTER, i));
        }
        events += rows.size();
        MemorySource source =
                new MemorySource(request.producedType(), "only").batchRows(5).append("only", rows);
        sources.add(source);
        return source;
    }

    private static TestRow row(SourceRequest request, RowKind kind, int change) {
        List<@Nullable Object> values = new ArrayList<>();
        for (RowType.RowField field : request.producedType().getFields()) {
            int number = field.getName().equals("id")
                    ? change % KEYS
                    : new SplittableRandom(Objects.hash(request.table().name(), field.getName(), change))
                            .nextInt(KEYS + 1);
            Object value = switch (field.getType().getTypeRoot()) {
                case INTEGER -> number;
                case BIGINT -> (long) number;
                case DOUBLE -> number / 2.0;
                case DECIMAL -> BigDecimal.valueOf(number * 125L, 2);
                case BOOLEAN -> number % 3 > 0;
                case VARCHAR -> "abc".substring(number % 3, number % 3 + 1);
                default -> LocalDateTime.of(2020, 1, 1, 0, 0).plusSeconds(change);
            };
            values.add(number == KEYS && !(value instanceof LocalDateTime) ? null : value);
        }
        return new TestRow(kind, values);
    }

    private Map<String, List<String>> tables(PlannedScript script) {
        Map<String, List<String>> tables = new TreeMap<>();
        for (PlannedTable table : script.sinks()) {
            List<String> names =
                    table.columns().stream().map(PlannedTable.Column::name).toList();
            int visible = (int) names.stream()
                    .filter(name -> !MaintainedTables.isHidden(name))
                    .count();
            Map<Object, String> rows = new HashMap<>();
            for (TestRow row : sinks.get(table.name()).rows()) {
                Object key = table.primaryKey().isEmpty()
                        ? rows.size()
                        : table.primaryKey().stream()
                                .map(name -> row.value(names.indexOf(name)))
                                .toList();
                rows.compute(
                        key,
                        (same, old) -> row.isAddition()
                                ? row.values().subList(0, visible).toString()
                                : null);
            }
            tables.put(table.name(), rows.values().stream().sorted().toList());
        }
        return tables;
    }
}
