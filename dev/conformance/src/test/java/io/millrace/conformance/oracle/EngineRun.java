package io.millrace.conformance.oracle;

import io.millrace.conformance.FoldedTable;
import io.millrace.conformance.StreamRun;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.run.Dataflow;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** Runs a program on the engine, its streams cut into epochs in one of several ways. */
final class EngineRun extends StreamRun {
    /** How streams are cut into epochs. */
    enum Mode {
        /** Each row is an epoch, of the tables by turns. */
        ROW_BY_ROW,
        /** The same, with the state taken out and restored into a new dataflow after each epoch. */
        RESTORED,
        /** All rows in one epoch. */
        AT_ONCE,
        /** The same with a watermark after each event. */
        ON_EVENT,
        /** Epochs of random size on two workers, restored now and then, beside a split that stays idle; all state is evicted after each. */
        RANDOM;

        /** Whether watermarks move as in Flink, which judges each row by those before it. */
        boolean judgesEachRow() {
            return this == ROW_BY_ROW || this == RESTORED || this == ON_EVENT;
        }
    }

    private static final String SPLIT = "split-0";
    private static final String IDLE_SPLIT = "split-1";

    private final OracleProgram program;
    private final Graph graph;
    private final Tables tables;
    private final Mode mode;
    private final Random random = new Random(7);

    EngineRun(OracleProgram program, Graph graph, Tables tables, Mode mode) {
        super(
                graph,
                mode == Mode.RANDOM ? 2 : 1,
                mode == Mode.RANDOM ? List.of(SPLIT, IDLE_SPLIT) : List.of(SPLIT),
                mode == Mode.ON_EVENT);
        this.program = program;
        this.graph = graph;
        this.tables = tables;
        this.mode = mode;
        if (mode == Mode.RANDOM) {
            evictEverything();
            compareWithSlices(graph.nodes().size());
        }
        if (mode == Mode.RANDOM || mode == Mode.RESTORED) {
            splitShardsAtRandom(graph.keys().hashCode());
        }
    }

    /** The table that the program makes, sorted; throws what an epoch or a restore throws. */
    List<String> run() throws Exception {
        run(program.tables().stream().mapToInt(table -> table.changes().size()).toArray());
        return FoldedTable.of(tables.sink().rows().stream().map(Row::toString).toList(), new int[0]);
    }

    @Override
    protected int epochRows(int left) {
        return switch (mode) {
            case ROW_BY_ROW, RESTORED -> 1;
            case AT_ONCE, ON_EVENT -> left;
            case RANDOM -> 1 + random.nextInt(9);
        };
    }

    @Override
    protected boolean restores() {
        return mode == Mode.RESTORED || (mode == Mode.RANDOM && random.nextInt(3) == 0);
    }

    @Override
    protected List<Dataflow.Input> inputs(int stream, int from, int to) {
        StreamTable table = program.tables().get(stream);
        List<Dataflow.Input> inputs = new ArrayList<>();
        for (Change change : table.changes().subList(from, to)) {
            inputs.addAll(tables.inputs(graph, table, change));
        }
        return inputs;
    }

    /** What a plan reads from a table. */
    private record Scan(SourceRequest request) implements StreamRun.FedTable {}

    /** The tables of a program, for one graph. */
    static final class Tables extends StreamRun.QueryTables {
        private final OracleProgram program;

        Tables(OracleProgram program) {
            this.program = program;
        }

        @Override
        public Source createSource(SourceRequest request) {
            return new Scan(request);
        }

        @Override
        public Set<RowKind> sourceRowKinds(TableDefinition table) {
            Set<RowKind> kinds = EnumSet.of(RowKind.INSERT);
            StreamTable.Mode mode = find(table.name()).mode();
            if (mode != StreamTable.Mode.APPEND) {
                kinds.add(RowKind.UPDATE_AFTER);
                kinds.add(RowKind.DELETE);
            }
            if (mode == StreamTable.Mode.RETRACT) {
                kinds.add(RowKind.UPDATE_BEFORE);
            }
            return kinds;
        }

        private StreamTable find(String name) {
            return program.tables().stream()
                    .filter(table -> table.name().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("no table " + name));
        }

        /** A change for every scan of its table. */
        List<Dataflow.Input> inputs(Graph graph, StreamTable table, Change change) {
            List<Dataflow.Input> inputs = new ArrayList<>();
            for (GraphNode.SourceNode node : graph.sources()) {
                if (node.source() instanceof Scan scan
                        && scan.request().table().name().equals(table.name())) {
                    TestRow row = row(scan.request(), table, change);
                    inputs.add(new Dataflow.Input(
                            node.index(), SPLIT, TestRows.batch(scan.request().producedType(), row)));
                }
            }
            return inputs;
        }

        private static TestRow row(SourceRequest request, StreamTable table, Change change) {
            List<String> names = table.columns().stream().map(Column::name).toList();
            List<@Nullable Object> values = new ArrayList<>();
            for (String name : request.producedType().getFieldNames()) {
                int column = names.indexOf(name);
                values.add(TypedValues.parse(
                        table.columns().get(column).type(), change.values().get(column)));
            }
            return new TestRow(change.kind(), values);
        }
    }
}
