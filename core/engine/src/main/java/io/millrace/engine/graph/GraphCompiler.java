package io.millrace.engine.graph;

import io.millrace.data.MillraceException;
import io.millrace.data.NotNativeException;
import io.millrace.dataflow.Connectors;
import io.millrace.dataflow.CostNote;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.Source;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.expression.user.FunctionClasses;
import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.Exchange;
import io.millrace.plan.Join;
import io.millrace.plan.MiniBatchAssigner;
import io.millrace.plan.OnError;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Recursion;
import io.millrace.plan.Sink;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.Union;
import io.millrace.plan.Values;
import io.millrace.plan.changelog.Changes;
import io.millrace.plan.changelog.KeyedChangelogs;
import io.millrace.plan.changelog.Recursions;
import io.millrace.plan.engines.SoundPlan;
import io.millrace.plan.spec.Columns;
import io.millrace.plan.spec.Distribution;
import io.millrace.plan.spec.Input;
import io.millrace.plan.spec.JoinType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/**
 * Makes a plan ready to run, in two steps: every node is prepared by itself, so that all that is not native is known at
 * once; then they are linked, and exchanges and unions become edges.
 */
public final class GraphCompiler implements AutoCloseable {
    /** Whether a total over no rows is emitted with the first epoch, so that every epoch's result equals the query. Set by the runtime. */
    public static final ConfigOption<Boolean> TOTALS_AT_ONCE =
            ConfigOptions.key("millrace.internal.totals-at-once").booleanType().defaultValue(false);

    /** Whether a plan may read {@linkplain SharedPlan shared tables}. Set by the runtime, if its sinks can be rebuilt and it runs in one process. */
    public static final ConfigOption<Boolean> SHARES_TABLES =
            ConfigOptions.key("millrace.internal.shares-tables").booleanType().defaultValue(false);

    private final Plan planned;
    /** The same with what the planner got wrong put right. */
    private final Plan plan;

    private final SoundPlan sound;
    private final Map<String, String> settings;
    private final Connectors connectors;
    private final OnError onError;
    private final ExpressionCompiler expressions;
    private final OperatorTable table;
    private final ColumnUse columnUse;
    private final Recursions loops;
    private final SharedPlan shared;
    private final Map<Integer, Prepared> prepared = new HashMap<>();
    private final List<NodeCoverage> coverage = new ArrayList<>();

    /** What a plan node became: perhaps a source, then operators one behind the other, then perhaps a sink. */
    private record Prepared(
            @Nullable Source source,
            List<OperatorTable.NamedFactory> operators,
            io.millrace.dataflow.@Nullable Sink sink,
            @Nullable EventWatermarks eventWatermarks) {
        Prepared(
                @Nullable Source source,
                List<OperatorTable.NamedFactory> operators,
                io.millrace.dataflow.@Nullable Sink sink) {
            this(source, operators, sink, null);
        }

        static final Prepared NOTHING = new Prepared(null, List.of(), null);
    }

    /** Where a plan node's rows leave the graph built so far. */
    private record Port(int from, Routing routing) {}

    private GraphCompiler(
            Plan planned, Connectors connectors, ReadableConfig configuration, FunctionClasses functions) {
        this.planned = planned;
        this.onError = configuration.get(OnError.OPTION);
        this.connectors = connectors;
        this.settings = configuration.toMap();
        this.sound = SoundPlan.of(planned, this::rowKinds, this::takesUpdates, settings);
        this.plan = sound.plan();
        this.expressions = new ExpressionCompiler(configuration, functions);
        this.table = new OperatorTable(sound, connectors, configuration, expressions);
        this.columnUse = new ColumnUse(plan);
        this.loops = new Recursions(plan);
        this.shared = new SharedPlan(sound, expressions);
        if (configuration.get(SHARES_TABLES)) {
            shared.add(
                    columnUse,
                    connectors,
                    settings,
                    node -> table.beforeKeys(node).isEmpty());
        }
        for (PlanNode node : plan.nodes()) {
            coverage.add(prepareOrRefuse(node));
        }
    }

    /**
     * Prepares a plan. Wrong options of tables are errors here already.
     *
     * @param configuration the SET options of the script
     * @param functions finds user-defined functions
     */
    public static GraphCompiler prepare(
            Plan plan, Connectors connectors, ReadableConfig configuration, FunctionClasses functions) {
        return new GraphCompiler(plan, connectors, configuration, functions);
    }

    /**
     * Prepares and links a plan.
     *
     * @throws NotNativeException if the engine does not cover it; the message names the first such node
     */
    public static Graph compile(
            Plan plan, Connectors connectors, ReadableConfig configuration, FunctionClasses functions) {
        try (GraphCompiler compiler = prepare(plan, connectors, configuration, functions)) {
            return compiler.link();
        }
    }

    /** The kinds of rows that a table gives; of one that is not native it does not matter. */
    public Set<RowKind> rowKinds(TableSourceScan scan) {
        try {
            return connectors.sourceRowKinds(Tables.definition(scan.source().table()));
        } catch (NotNativeException e) {
            return Set.of(RowKind.INSERT);
        }
    }

    /** Asks the table itself, by a sink that is closed at once. */
    private boolean takesUpdates(Sink sink) {
        try {
            PlanNode input = planned.node(sink.inputs().get(0).sourceId());
            connectors.createSink(Tables.sinkRequest(sink, input)).close();
            return true;
        } catch (MillraceException e) {
            return false;
        }
    }

    /** The plan as it runs, which has the nodes of {@link #coverage}. */
    public Plan plan() {
        return plan;
    }

    /** Says for every node whether the engine runs it. */
    public List<NodeCoverage> coverage() {
        return List.copyOf(coverage);
    }

    /**
     * The graph, whose sources and sinks belong to the caller from now on.
     *
     * @throws NotNativeException if the engine does not cover the plan; the message names the first such node
     */
    public Graph link() {
        for (NodeCoverage node : coverage) {
            if (!node.isNative()) {
                throw new NotNativeException(
                        "node " + node.node().id() + " " + node.node().description() + ": " + node.reason());
            }
        }
        List<GraphNode> nodes = new ArrayList<>();
        Map<Integer, List<Port>> ports = new HashMap<>();
        for (PlanNode node : plan.nodes()) {
            if (!loops.isInLoop(node) && !shared.isMerged(node)) {
                ports.put(node.id(), link(node, nodes, ports));
            }
        }
        prepared.clear();
        return new Graph(nodes, onError, LeftOutRule.of(nodes, sound, shared::has));
    }

    /**
     * The fingerprints of the nodes of the {@linkplain #link linked} graph.
     *
     * @param userCode identifies the jars and classes of user-defined functions
     */
    public List<Fingerprint> fingerprints(Graph graph, String userCode, List<SourceRenaming> renamings) {
        Map<Integer, String> locations = PlanHashes.locations(plan, graph, connectors);
        PlanHashes exact = new PlanHashes(plan, locations, renamings, columnUse, settings, userCode, true);
        PlanHashes loose = new PlanHashes(plan, locations, renamings, columnUse, settings, userCode, false);
        List<Fingerprint> fingerprints = new ArrayList<>();
        for (GraphNode node : graph.nodes()) {
            PlanNode planNode = plan.node(node.planNodeId());
            boolean takesUpdates = IntStream.range(0, planNode.inputs().size())
                    .anyMatch(input -> !sound.input(planNode, input).isInsertOnly());
            fingerprints.add(new Fingerprint(
                    exact.of(node, planNode), loose.of(node, planNode), takesUpdates, exact.rowsOf(node)));
        }
        return fingerprints;
    }

    /** The operators of the {@linkplain #link linked} graph whose work for one change grows with their input, by the ids of their plan nodes. */
    public Map<Integer, CostNote> costNotes(Graph graph) {
        return CostNotes.of(graph, sound);
    }

    /** Closes the sources and sinks of a plan that was not linked. */
    @Override
    public void close() {
        for (Prepared ready : prepared.values()) {
            if (ready.source() != null) {
                ready.source().close();
            }
            if (ready.sink() != null) {
                ready.sink().close();
            }
        }
        prepared.clear();
    }

    private NodeCoverage prepareOrRefuse(PlanNode node) {
        try {
            Prepared ready = prepare(node);
            prepared.put(node.id(), ready);
            StringBuilder state = new StringBuilder();
            for (OperatorTable.NamedFactory operator : ready.operators()) {
                if (!operator.factory().stateDescription().isEmpty()) {
                    state.append(state.isEmpty() ? "" : "; ")
                            .append(operator.factory().stateDescription())
                            .append(operator.factory().spills() ? "" : " (must fit in memory)");
                }
            }
            return new NodeCoverage(node, null, state.toString());
        } catch (NotNativeException e) {
            return new NodeCoverage(node, e, "");
        }
    }

    private Prepared prepare(PlanNode node) {
        if (loops.isInLoop(node) || shared.isMerged(node)) {
            return Prepared.NOTHING; // it runs inside the operator of a later node
        } else if (shared.has(node)) {
            List<OperatorTable.NamedFactory> operators = shared.operators(node);
            Source source = node instanceof TableSourceScan scan
                    ? connectors.createSource(ScanPlan.of(scan, columnUse.neededWithPushedDown(scan))
                            .request())
                    : null;
            return new Prepared(source, operators, null);
        } else if (node instanceof TableSourceScan scan) {
            ScanPlan planned = ScanPlan.of(scan, columnUse.neededWithPushedDown(scan));
            Source source = connectors.createSource(planned.request());
            if (VersionedScans.holdsVersions(plan, scan)) {
                source.markAsVersions();
            }
            if (KeyedChangelogs.isNormalized(plan, scan)) {
                source.allowTruncations();
            }
            var declared = scan.source().table().definition();
            if (declared != null && !declared.watermarks().isEmpty()) {
                source.tagSubstreams();
            }
            try {
                PartitionFilter.of(plan, scan, planned, expressions).ifPresent(source::prunePartitions);
                return new Prepared(
                        source,
                        table.behindScan(scan, planned, source.holdsVersions()),
                        null,
                        EventWatermarks.of(plan, scan, expressions));
            } catch (RuntimeException e) {
                source.close();
                throw e;
            }
        } else if (node instanceof Values values) {
            return new Prepared(new ValuesSource(values), List.of(), null);
        } else if (node instanceof Sink sink) {
            PlanNode input = plan.node(sink.inputs().get(0).sourceId());
            return new Prepared(null, table.beforeSink(sink), connectors.createSink(Tables.sinkRequest(sink, input)));
        } else if (node instanceof Exchange || node instanceof Union || node instanceof MiniBatchAssigner) {
            return new Prepared(null, table.beforeKeys(node), null);
        }
        return new Prepared(
                null,
                Stream.concat(table.beforeKeys(node).stream(), table.operators(node).stream())
                        .toList(),
                null);
    }

    private List<Port> link(PlanNode node, List<GraphNode> nodes, Map<Integer, List<Port>> ports) {
        Prepared ready = Objects.requireNonNull(prepared.get(node.id()), "prepared");
        if (node instanceof Exchange exchange && !shared.isNeedless(exchange)) {
            return routed(
                    chain(node, ready, List.of(portsOf(node, 0, ports)), nodes).get(0), routing(exchange));
        } else if (node instanceof Union || node instanceof MiniBatchAssigner) {
            List<Port> all = new ArrayList<>();
            for (int input = 0; input < node.inputs().size(); input++) {
                all.addAll(portsOf(node, input, ports));
            }
            return all;
        }
        List<List<Port>> open = new ArrayList<>();
        if (ready.source() != null) {
            String name = "values";
            WatermarkAlignment alignment = null;
            boolean isBounded = true;
            if (node instanceof TableSourceScan scan) {
                name = Tables.definition(scan.source().table()).name();
                alignment = WatermarkAlignment.of(scan);
                isBounded = connectors.isBounded(Tables.definition(scan.source().table()));
            }
            nodes.add(new GraphNode.SourceNode(
                    nodes.size(),
                    node.id(),
                    "Source",
                    name,
                    ready.source(),
                    alignment,
                    isBounded,
                    ready.eventWatermarks()));
            open.add(List.of(new Port(nodes.size() - 1, new Routing.Forward())));
        } else if (node instanceof Recursion recursion) {
            for (PlanNode input : loops.inputsOfLoop(recursion)) {
                open.add(routed(Objects.requireNonNull(ports.get(input.id()), "ports"), new Routing.Single()));
            }
        } else if (node instanceof Join join && shared.has(join)) {
            for (int input : shared.inputsOf(join)) {
                List<Port> from = Objects.requireNonNull(ports.get(input), "ports");
                open.add(join.join().joinType() == JoinType.INNER ? routed(from, new Routing.Single()) : from);
            }
        } else {
            for (int input = 0; input < node.inputs().size(); input++) {
                open.add(portsOf(node, input, ports));
            }
        }
        open = chain(node, ready, open, nodes);
        if (ready.sink() != null) {
            SinkRequest request = Tables.sinkRequest(
                    (Sink) node, plan.node(node.inputs().get(0).sourceId()));
            GraphNode.SinkRows rows = new GraphNode.SinkRows(
                    request.consumedType(),
                    request.table().primaryKey(),
                    request.insertOnly(),
                    sound.input(node, 0).updateBefore() && !((Sink) node).requireUpsertMaterialize(),
                    ready.sink().takesNetChanges() && !request.insertOnly() && hasExactRetractions(node));
            nodes.add(new GraphNode.SinkNode(
                    nodes.size(),
                    node.id(),
                    "Sink",
                    request.table().name(),
                    ready.sink(),
                    edges(nodes.size(), open),
                    rows));
            return List.of();
        }
        return open.get(0);
    }

    /** Adds the operators of a node, each behind the one before. Returns where the rows are then. */
    private static List<List<Port>> chain(
            PlanNode node, Prepared ready, List<List<Port>> inputs, List<GraphNode> nodes) {
        List<List<Port>> open = inputs;
        for (OperatorTable.NamedFactory operator : ready.operators()) {
            List<List<Port>> before =
                    operator.routing() == null ? open : List.of(routed(open.get(0), operator.routing()));
            nodes.add(operatorNode(nodes.size(), node, operator, before));
            open = List.of(List.of(new Port(nodes.size() - 1, new Routing.Forward())));
        }
        return open;
    }

    private static List<Port> routed(List<Port> ports, Routing routing) {
        return ports.stream().map(port -> new Port(port.from(), routing)).toList();
    }

    private static GraphNode operatorNode(
            int index, PlanNode node, OperatorTable.NamedFactory operator, List<List<Port>> inputs) {
        OperatorFactory factory = operator.factory();
        return new GraphNode.OperatorNode(
                index, node.id(), operator.name(), factory, inputs.size(), edges(index, inputs));
    }

    private static List<GraphEdge> edges(int to, List<List<Port>> inputs) {
        List<GraphEdge> edges = new ArrayList<>();
        for (int input = 0; input < inputs.size(); input++) {
            for (Port port : inputs.get(input)) {
                edges.add(new GraphEdge(port.from(), to, input, edges.size(), port.routing()));
            }
        }
        return edges;
    }

    private static List<Port> portsOf(PlanNode node, int input, Map<Integer, List<Port>> ports) {
        Input from = node.inputs().get(input);
        return Objects.requireNonNull(ports.get(from.sourceId()), "ports");
    }

    private static Routing routing(Exchange exchange) {
        Distribution distribution = exchange.distribution();
        if (distribution instanceof Distribution.Hash hash) {
            return new Routing.ByKey(Columns.toArray(hash.keys()));
        } else if (distribution instanceof Distribution.Singleton) {
            return new Routing.Single();
        } else if (distribution instanceof Distribution.Broadcast) {
            return new Routing.Broadcast();
        }
        return new Routing.Forward();
    }

    /** A source may retract a row that it has never added. Such a retraction must not cancel the addition that follows it. */
    private boolean hasExactRetractions(PlanNode sink) {
        Set<Integer> inexact = new HashSet<>();
        for (PlanNode node : plan.nodes()) {
            Changes changes = node instanceof TableSourceScan ? sound.output(node) : null;
            boolean retracts = changes != null && !changes.isInsertOnly() && changes.updateBefore();
            if (retracts
                    || (!(node instanceof ChangelogNormalize)
                            && node.inputs().stream().anyMatch(input -> inexact.contains(input.sourceId())))) {
                inexact.add(node.id());
            }
        }
        return !inexact.contains(sink.id());
    }
}
