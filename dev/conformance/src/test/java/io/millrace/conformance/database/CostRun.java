package io.millrace.conformance.database;

import io.millrace.conformance.SteppedDataflow;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphCompiler;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.Routing;
import io.millrace.engine.run.Dataflow;
import io.millrace.engine.run.NodeCounters;
import io.millrace.expression.user.FunctionClasses;
import io.millrace.plan.json.PlanReader;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** Loads a view, and then counts what small epochs cost it. Each changes one random row of every table that grows. */
final class CostRun {
    /** These build the caches, whose cost belongs to the load. */
    private static final int WARM_UP_EPOCHS = 40;

    static final int EPOCHS = WARM_UP_EPOCHS + 120;

    private static final String SPLIT = "all";
    private static final int LOAD_ROWS = 4096;
    private static final int CHARACTERS_PER_ROW = 64;

    private final List<CostTables.Table> tables;
    private final NativeQuery.Tables connectors;
    private final Graph graph;
    private final int[] key;
    private final List<String> notedOperators = new ArrayList<>();
    private final Map<Object, Row> view = new HashMap<>();
    private final Random random;
    private int seenChanges;

    /**
     * @param steps by {@linkplain StepCounter#FAMILIES family}
     * @param changedRows of the inputs and of the view. A long row counts as several, unless it is the whole view
     * @param matchedRows what operators with a key have emitted, unless one without a key precedes them
     * @param writtenRows what the view's table has got
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Cost(long[] steps, long changedRows, long matchedRows, long writtenRows) {}

    CostRun(PlannedScript script, List<CostTables.Table> all, long seed) {
        this.random = new Random(seed);
        this.connectors =
                new NativeQuery.Tables(all.stream().map(CostTables.Table::input).toList());
        try (GraphCompiler compiler = GraphCompiler.prepare(
                PlanReader.read(script.compiled().json()),
                connectors,
                Configuration.fromMap(script.configuration()),
                new FunctionClasses(getClass().getClassLoader(), script.functions()))) {
            Graph linked = compiler.link();
            compiler.costNotes(linked)
                    .keySet()
                    .forEach(id -> notedOperators.add(
                            compiler.plan().node(id).getClass().getSimpleName()));
            this.graph = linked;
        }
        this.tables = all.stream().filter(table -> !scansOf(table).isEmpty()).toList();
        PlannedTable sink = script.sinks().get(0);
        List<String> names =
                sink.columns().stream().map(PlannedTable.Column::name).toList();
        this.key = sink.primaryKey().stream().mapToInt(names::indexOf).toArray();
    }

    /** The kinds of the plan's nodes that {@code millrace check} names. */
    List<String> notedOperators() {
        return notedOperators;
    }

    /** @param spills whether all state is on disk after each epoch */
    Cost measure(boolean spills) throws Exception {
        try (SteppedDataflow dataflow = new SteppedDataflow("cost", graph, 1)) {
            if (spills) {
                dataflow.evictEverything();
            }
            load(dataflow);
            for (int epoch = 0; epoch < WARM_UP_EPOCHS; epoch++) {
                change(dataflow, epoch);
            }
            applyToView();

            long matched = matchedRows(dataflow);
            long written = seenChanges;
            long changed = 0;
            long[] steps = new long[StepCounter.FAMILIES.size()];
            for (int epoch = WARM_UP_EPOCHS; epoch < EPOCHS; epoch++) {
                long[] start = StepCounter.steps();
                changed += change(dataflow, epoch);
                long[] end = StepCounter.steps();
                Arrays.setAll(steps, family -> steps[family] + end[family] - start[family]);
                changed += applyToView();
            }
            return new Cost(steps, changed, matchedRows(dataflow) - matched, seenChanges - written);
        }
    }

    private void load(SteppedDataflow dataflow) throws Exception {
        List<Dataflow.Input> constants = new ArrayList<>();
        for (GraphNode.SourceNode source : graph.sources()) {
            if (source.source() instanceof NativeQuery.Scan) {
                dataflow.addSplit(source.index(), SPLIT);
            } else {
                constants.addAll(dataflow.read(source));
                dataflow.endRead(source);
            }
        }
        dataflow.runEpoch(0, constants);
        int most = tables.stream().mapToInt(CostRun::loadedRows).max().orElseThrow();
        for (int from = 0; from < most; from += LOAD_ROWS) {
            List<Dataflow.Input> inputs = new ArrayList<>();
            for (CostTables.Table table : tables) {
                RowKind kind = isAppended(table) ? RowKind.INSERT : RowKind.UPDATE_AFTER;
                inputs.addAll(inputs(
                        table,
                        IntStream.range(from, Math.min(from + LOAD_ROWS, loadedRows(table)))
                                .mapToObj(row ->
                                        new Change(row, kind, table.rows().get(row)))
                                .toList()));
            }
            dataflow.runEpoch(dataflow.epoch(), inputs);
        }
    }

    private static boolean isAppended(CostTables.Table table) {
        return table.input().stream() == InputTable.Stream.APPEND;
    }

    private static int loadedRows(CostTables.Table table) {
        return table.rows().size() - (isAppended(table) ? EPOCHS : 0);
    }

    /** Returns how many rows it has changed. */
    private int change(SteppedDataflow dataflow, int epoch) throws Exception {
        List<CostTables.Table> growing =
                tables.stream().filter(CostTables.Table::grows).toList();
        List<Dataflow.Input> inputs = new ArrayList<>();
        growing.forEach(table -> inputs.addAll(inputs(table, List.of(change(table, epoch)))));
        dataflow.runEpoch(dataflow.epoch(), inputs);
        return growing.size();
    }

    /** A new event, a deletion, or the values of another row. The tables of the smallest size would run out of rows if more were deleted. */
    private Change change(CostTables.Table table, int epoch) {
        if (isAppended(table)) {
            return new Change(0, RowKind.INSERT, table.rows().get(loadedRows(table) + epoch));
        }
        int keySize = table.input().keySize();
        int changed = random.nextInt(table.rows().size());
        List<@Nullable Object> row = new ArrayList<>(table.rows().get(changed).subList(0, keySize));
        List<@Nullable Object> other = table.rows().get(random.nextInt(changed + 1));
        row.addAll(other.subList(keySize, other.size()));
        return new Change(0, random.nextInt(4) == 0 ? RowKind.DELETE : RowKind.UPDATE_AFTER, row);
    }

    private List<GraphNode.SourceNode> scansOf(CostTables.Table table) {
        return graph.sources().stream()
                .filter(node -> node.source() instanceof NativeQuery.Scan scan
                        && scan.location().equals(table.input().name()))
                .toList();
    }

    private List<Dataflow.Input> inputs(CostTables.Table table, List<Change> changes) {
        return changes.isEmpty()
                ? List.of()
                : scansOf(table).stream()
                        .map(node -> new Dataflow.Input(
                                node.index(), SPLIT, ((NativeQuery.Scan) node.source()).batch(changes)))
                        .toList();
    }

    private long matchedRows(SteppedDataflow dataflow) {
        return dataflow.dataflow().counters().stream()
                .filter(node -> isRouted(node.index(), Routing.ByKey.class)
                        && graph.upstream(node.index(), edge -> true).stream()
                                .noneMatch(each -> isRouted(each, Routing.Single.class)))
                .mapToLong(NodeCounters::rowsOut)
                .sum();
    }

    private boolean isRouted(int node, Class<? extends Routing> routing) {
        return graph.nodes().get(node).inputs().stream().anyMatch(edge -> routing.isInstance(edge.routing()));
    }

    /** Returns how many rows of the view differ from what they were. */
    private long applyToView() {
        List<Row> changes = connectors.sink().rowsFrom(seenChanges);
        Map<Object, @Nullable Row> before = new HashMap<>();
        for (Row change : changes) {
            Object identity = key.length == 0
                    ? seenChanges
                    : Row.of(IntStream.of(key).mapToObj(change::getField).toArray());
            seenChanges++;
            if (!before.containsKey(identity)) {
                before.put(identity, view.get(identity));
            }
            if (change.getKind() == RowKind.INSERT || change.getKind() == RowKind.UPDATE_AFTER) {
                change.setKind(RowKind.INSERT);
                view.put(identity, change);
            } else {
                view.remove(identity);
            }
        }
        return before.entrySet().stream()
                .filter(row -> !Objects.equals(row.getValue(), view.get(row.getKey())))
                .mapToLong(row -> 1
                        + (view.size() == 1
                                ? 0
                                : String.valueOf(view.get(row.getKey())).length() / CHARACTERS_PER_ROW))
                .sum();
    }
}
