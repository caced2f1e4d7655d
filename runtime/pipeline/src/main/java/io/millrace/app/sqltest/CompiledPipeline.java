package io.millrace.app.sqltest;

import io.millrace.app.pipeline.ScriptGraphs;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NotNativeException;
import io.millrace.dataflow.Connectors;
import io.millrace.dataflow.LookupRequest;
import io.millrace.dataflow.LookupTable;
import io.millrace.dataflow.Lookups;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphCompiler;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.NodeCoverage;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.expression.user.FunctionClasses;
import io.millrace.operators.lateral.ColumnPredictOperator;
import io.millrace.plan.LookupJoin;
import io.millrace.plan.ModelPredict;
import io.millrace.plan.PlanNode;
import io.millrace.plan.VectorSearch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;

/** The graph of a pipeline with stand-ins for all that is outside. It is compiled once and used by one run at a time. */
final class CompiledPipeline {
    private final PipelineTables tables;
    private final Connectors real;
    private final Map<String, InputTable> inputs = new LinkedHashMap<>();
    private final List<ModelAnswers> models = new ArrayList<>();
    private final Map<Integer, PlanNode> planNodes = new HashMap<>();
    private final Graph graph;
    private int lookups;

    /** @param real checks options and tells the kinds of rows; nothing is opened with it */
    CompiledPipeline(PipelineTables tables, Connectors real) {
        this.tables = tables;
        this.real = real;
        Configuration configuration =
                ScriptGraphs.engineSettings(tables.script(), tables.script().configuration());
        FunctionClasses functions = new FunctionClasses(
                tables.classLoader(),
                tables.script().functions(),
                tables.script().functionSources().python());
        try (GraphCompiler compiler = GraphCompiler.prepare(tables.plan(), new StandIns(), configuration, functions)) {
            requireTestable(compiler.coverage());
            Graph linked = compiler.link();
            ExpressionCompiler expressions = new ExpressionCompiler(configuration, functions);
            List<GraphNode> nodes = new ArrayList<>();
            for (GraphNode node : linked.nodes()) {
                nodes.add(node instanceof GraphNode.OperatorNode operator ? forTests(operator, expressions) : node);
            }
            this.graph = linked.withNodes(nodes);
        }
    }

    PipelineTables tables() {
        return tables;
    }

    Graph graph() {
        return graph;
    }

    Collection<InputTable> inputs() {
        return inputs.values();
    }

    List<ModelAnswers> models() {
        return models;
    }

    private void requireTestable(List<NodeCoverage> coverage) {
        for (NodeCoverage each : coverage) {
            planNodes.put(each.node().id(), each.node());
            if (!each.isNative()) {
                throw untestable("Millrace does not support " + each.reason());
            } else if (each.node() instanceof VectorSearch) {
                throw untestable("a test cannot replace the table of a vector search");
            }
        }
        if (planNodes.values().stream().filter(LookupJoin.class::isInstance).count() != lookups) {
            throw untestable("a test cannot replace a lookup of metadata or of nested fields");
        }
    }

    private MillraceException untestable(String reason) {
        return new MillraceException(
                ErrorCode.USAGE,
                "Pipeline '" + tables.name() + "' cannot be tested: " + reason,
                "To test the tables that follow it, insert rows in place of its results.",
                null);
    }

    private GraphNode forTests(GraphNode.OperatorNode node, ExpressionCompiler expressions) {
        OperatorFactory factory;
        if (planNodes.get(node.planNodeId()) instanceof ModelPredict predict) {
            factory = model(predict, node.factory(), expressions);
        } else if (node.name().equals("WatermarkAssigner")) {
            factory = () -> new AdvancedWatermarks(node.factory().create());
        } else {
            return node;
        }
        return new GraphNode.OperatorNode(
                node.index(), node.planNodeId(), node.name(), factory, node.inputCount(), node.inputs());
    }

    /** A model that runs in this process is used unless the test replaces it. Any other is never asked. */
    private OperatorFactory model(ModelPredict node, OperatorFactory original, ExpressionCompiler expressions) {
        ModelAnswers answers =
                new ModelAnswers(tables.model(node.model()), node.features().size());
        models.add(answers);
        RowType input = Objects.requireNonNull(
                        planNodes.get(node.inputs().get(0).sourceId()))
                .outputType();
        OperatorFactory replaced =
                ColumnPredictOperator.factory(node, input, answers, answers.outputType(), expressions);
        boolean isInProcess = original.create() instanceof ColumnPredictOperator;
        return () -> isInProcess && !answers.isReplaced() ? original.create() : replaced.create();
    }

    private final class StandIns implements Connectors {
        @Override
        public Source createSource(SourceRequest request) {
            return input(request.table()).addScan(request, sourceRowKinds(request.table()));
        }

        @Override
        public Sink createSink(SinkRequest request) {
            try {
                real.createSink(request).close(); // The compiler learns from its error that it takes no updates.
            } catch (NotNativeException e) {
                // 'millrace check' reports it. It makes no difference to the rows.
            }
            return new OutputTable(tables.written(request.table().identifier()), request);
        }

        @Override
        public Lookups createLookups(LookupRequest request) {
            LookupTable table = input(request.table()).addLookup(request);
            lookups++;
            return new Lookups(() -> table, null);
        }

        @Override
        public Set<RowKind> sourceRowKinds(TableDefinition table) {
            return real.sourceRowKinds(table);
        }

        private InputTable input(TableDefinition table) {
            return inputs.computeIfAbsent(table.identifier(), identifier -> new InputTable(tables.read(identifier)));
        }
    }
}
