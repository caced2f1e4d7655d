package io.millrace.conformance.database;

import io.millrace.conformance.StreamRun;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.dataflow.LookupRequest;
import io.millrace.dataflow.Lookups;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import io.millrace.engine.change.GraphVersion;
import io.millrace.engine.graph.Fingerprint;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphCompiler;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.run.Dataflow;
import io.millrace.expression.user.FunctionClasses;
import io.millrace.plan.Match;
import io.millrace.plan.changelog.KeyedChangelogs;
import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.plan.json.PlanDocument;
import io.millrace.plan.json.PlanReader;
import io.millrace.planner.result.PlannedQuery;
import io.millrace.planner.result.PlannedScript;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.data.conversion.DataStructureConverter;
import org.apache.flink.table.data.conversion.DataStructureConverters;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.utils.TypeConversions;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;

/** A planned query on the engine, compiled once and run over any number of streams. */
final class NativeQuery {
    /** How streams are cut into epochs. */
    enum Cut {
        /** Each row is an epoch, of the tables by turns. */
        ROW_BY_ROW,
        /** All rows in one epoch. */
        AT_ONCE,
        /** Epochs of random size, on two workers, from several splits of which one never has a row; all state is evicted after each. */
        RANDOM,
        /** The same in memory, with the state taken out and restored into a new dataflow after every epoch. */
        RESTORED;

        static Cut inTurn(long turn) {
            return List.of(values()).get(Math.floorMod(turn, values().length));
        }
    }

    private static final List<String> SPLITS = List.of("split-0", "split-1", "split-2");
    private static final int LARGEST_EPOCH = 9;

    private final Graph graph;
    private final GraphVersion version;
    private final Tables tables;
    private final int columns;
    private final Function<Configuration, GraphCompiler> compilers;
    private final Configuration settings;

    /** Throws {@link io.millrace.data.NotNativeException} for what the engine leaves to Flink. */
    NativeQuery(PlannedQuery query, Collection<InputTable> inputs) {
        this(query.script(), query.collection(), query.columns().size(), inputs);
    }

    /** @param script has one INSERT, of so many columns */
    NativeQuery(PlannedScript script, int columns, Collection<InputTable> inputs) {
        this(script, "", columns, inputs);
    }

    /** @param collection the id in the name and the options of the sink, which differs for each query; empty if it has none */
    private NativeQuery(PlannedScript script, String collection, int columns, Collection<InputTable> inputs) {
        this.columns = columns;
        tables = new Tables(inputs);
        settings = Configuration.fromMap(script.configuration());
        compilers = configuration -> GraphCompiler.prepare(
                PlanReader.read(LookupMaker.withoutMetadata(planOf(script))
                        .replace(collection, "")
                        .replace(collection.replace('-', '_'), "")),
                tables,
                configuration,
                new FunctionClasses(NativeQuery.class.getClassLoader(), script.functions()));
        try (GraphCompiler compiler = compilers.apply(settings)) {
            graph = compiler.link();
            version = new GraphVersion(compiler.plan(), graph, compiler.fingerprints(graph, "", List.of()));
        }
    }

    /** With the semantics of patterns that stored plans of Flink's optimizer have. */
    static NativeQuery withFlinksPatterns(PlannedQuery query, Collection<InputTable> inputs) {
        PlannedScript script = query.script();
        CompiledPlanJson plan = CompiledPlanJson.parseExact(script.compiled().json());
        plan.nodes().forEach(node -> node.withObjectProperty("configuration").remove(Match.STANDARD_SEMANTICS));
        return new NativeQuery(
                script.withPlan(new PlanDocument(plan.toJson())),
                query.collection(),
                query.columns().size(),
                inputs);
    }

    /** If a script asks for it, the tables that give all changes are topics of a CDC tool, whose events may be repeated. */
    private static String planOf(PlannedScript script) {
        if (!KeyedChangelogs.isOn(script.configuration())) {
            return script.compiled().json();
        }
        CompiledPlanJson plan = CompiledPlanJson.parseExact(script.compiled().json());
        plan.options().stream()
                .filter(options -> options.path("changelog-mode").asText().equals(InputTable.Stream.CHANGELOG.kinds))
                .forEach(options -> options.put("format", "debezium-json").put("topic", "changes"));
        return plan.toJson();
    }

    /** The same plan as the server runs it over a database. Afterwards, only the result can be run. */
    SharedQuery shared() {
        try (GraphCompiler compiler =
                compilers.apply(new Configuration(settings).set(GraphCompiler.SHARES_TABLES, true))) {
            return new SharedQuery(compiler.link(), tables.sink());
        }
    }

    /** That of its sink, which includes all nodes before it. */
    Fingerprint.Hashes fingerprint() {
        return version.fingerprints().get(graph.sinks().get(0).index()).exact();
    }

    GraphVersion version() {
        return version;
    }

    /** How many columns the query has; rows can have more behind them, by which they are to be sorted. */
    int columns() {
        return columns;
    }

    /** What the sink got, change by change. */
    List<Row> run(List<TableData> data, Cut cut, long seed) throws Exception {
        return new Run(data, cut, seed).changes();
    }

    /** The same while the clock goes from one time to another, which it reaches with the last epoch at the latest. */
    List<Row> run(List<TableData> data, Cut cut, long seed, Instant start, Instant end) throws Exception {
        long span = Duration.between(start, end).toMillis();
        long epochs = cut == Cut.ROW_BY_ROW ? 100 : 20;
        return new Run(data, cut, seed) {
            @Override
            protected long clockMillis(long epoch, boolean isLast) {
                return start.toEpochMilli() + (isLast ? span : Math.min(span, span * epoch / epochs));
            }
        }.changes();
    }

    /** Runs in epochs of one size, and returns the bytes of state at the end. */
    long runInEpochsOf(int rows, List<TableData> data) throws Exception {
        Run run = new Run(data, Cut.AT_ONCE, 0) {
            @Override
            protected int epochRows(int left) {
                return rows;
            }
        };
        run.changes();
        return run.stateBytes();
    }

    private class Run extends StreamRun {
        private final List<TableData> data;
        private final Cut cut;
        private final Random random;
        private final int[] sizes;
        private final int largestEpoch;

        Run(List<TableData> data, Cut cut, long seed) {
            super(graph, cut == Cut.RANDOM ? 2 : 1, SPLITS);
            this.data = data;
            this.cut = cut;
            this.random = new Random(seed);
            this.sizes = data.stream().mapToInt(table -> table.changes().size()).toArray();
            this.largestEpoch = Math.max(LARGEST_EPOCH, IntStream.of(sizes).sum() / 10);
            if (cut == Cut.RANDOM) {
                evictEverything();
                compareWithSlices(seed);
            }
            if (cut == Cut.RANDOM || cut == Cut.RESTORED) {
                splitShardsAtRandom(seed);
            }
        }

        List<Row> changes() throws Exception {
            int before = tables.sink().rows().size();
            run(sizes);
            List<Row> rows = tables.sink().rows();
            return rows.subList(before, rows.size());
        }

        @Override
        protected int epochRows(int left) {
            return switch (cut) {
                case ROW_BY_ROW -> 1;
                case AT_ONCE -> left;
                case RANDOM, RESTORED -> 1 + random.nextInt(largestEpoch);
            };
        }

        @Override
        protected boolean restores() {
            return cut == Cut.RESTORED;
        }

        @Override
        protected List<Dataflow.Input> inputs(int stream, int from, int to) {
            InputTable table = data.get(stream).table();
            List<Change> changes = data.get(stream).changes().subList(from, to);
            List<Dataflow.Input> inputs = new ArrayList<>();
            for (GraphNode.SourceNode node : graph.sources()) {
                if (node.source() instanceof Scan scan && scan.table.equals(table)) {
                    for (int split = 0; split < SPLITS.size() - 1; split++) {
                        int wanted = split;
                        List<Change> ofSplit = changes.stream()
                                .filter(change -> splitOf(table, change) == wanted)
                                .toList();
                        if (!ofSplit.isEmpty()) {
                            inputs.add(new Dataflow.Input(node.index(), SPLITS.get(split), scan.batch(ofSplit)));
                        }
                    }
                }
            }
            return inputs;
        }

        /** Changes of one key are in one split, as in a topic; and there is one that never has any. */
        private int splitOf(InputTable table, Change change) {
            if (cut == Cut.ROW_BY_ROW || cut == Cut.AT_ONCE) {
                return 0;
            }
            int hash = table.keySize() > 0
                    ? change.values().subList(0, table.keySize()).hashCode()
                    : change.entity();
            return Math.floorMod(hash, SPLITS.size() - 1);
        }
    }

    /** What a plan reads from a table. */
    static final class Scan implements StreamRun.FedTable {
        private final InputTable table;
        private final RowType type;
        private final int[] columns;
        private final List<DataStructureConverter<Object, Object>> converters = new ArrayList<>();

        Scan(InputTable table, RowType type) {
            this.table = table;
            this.type = type;
            List<String> names = table.fields().stream().map(Field::name).toList();
            this.columns =
                    type.getFieldNames().stream().mapToInt(names::indexOf).toArray();
            for (LogicalType column : type.getChildren()) {
                DataStructureConverter<Object, Object> converter =
                        DataStructureConverters.getConverter(TypeConversions.fromLogicalToDataType(column));
                converter.open(NativeQuery.class.getClassLoader());
                converters.add(converter);
            }
        }

        @Override
        public String location() {
            return table.name();
        }

        @Override
        public boolean isShareable() {
            return true;
        }

        InputTable table() {
            return table;
        }

        Batch batch(List<Change> changes) {
            BatchBuilder builder = new BatchBuilder(type);
            for (Change change : changes) {
                for (int i = 0; i < columns.length; i++) {
                    Object value = change.values().get(columns[i]);
                    builder.column(i)
                            .appendInternal(
                                    value == null ? null : converters.get(i).toInternal(value));
                }
                builder.endRow(change.kind().toByteValue());
            }
            return builder.build();
        }
    }

    static final class Tables extends StreamRun.QueryTables {
        private final Collection<InputTable> inputs;

        Tables(Collection<InputTable> inputs) {
            this.inputs = inputs;
        }

        @Override
        public Source createSource(SourceRequest request) {
            return new Scan(table(request.table()), request.producedType());
        }

        @Override
        public Lookups createLookups(LookupRequest request) {
            return LookupMaker.lookups(request);
        }

        @Override
        public Set<RowKind> sourceRowKinds(TableDefinition definition) {
            return switch (table(definition).stream()) {
                case APPEND -> Set.of(RowKind.INSERT);
                case UPSERT -> Set.of(RowKind.UPDATE_AFTER, RowKind.DELETE);
                case CHANGELOG -> Set.of(RowKind.values());
            };
        }

        private InputTable table(TableDefinition definition) {
            return inputs.stream()
                    .filter(input -> input.name().equals(definition.name()))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("no table " + definition.name()));
        }
    }
}
