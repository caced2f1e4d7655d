package io.millrace.plan.engines;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.plan.Calc;
import io.millrace.plan.Deduplicate;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GlobalWindowAggregate;
import io.millrace.plan.GroupWindowAggregate;
import io.millrace.plan.LookupJoin;
import io.millrace.plan.MiniBatchAssigner;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Rank;
import io.millrace.plan.RowOrdinals;
import io.millrace.plan.Sink;
import io.millrace.plan.SinkMarker;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.Union;
import io.millrace.plan.WatermarkAssigner;
import io.millrace.plan.changelog.Aggregations;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.expression.TableArgument;
import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.plan.json.PlanReader;
import io.millrace.plan.json.PlanWriter;
import io.millrace.plan.spec.Ability;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.RankStrategy;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.api.config.ExecutionConfigOptions;
import org.apache.flink.table.api.config.OptimizerConfigOptions;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.DescriptorType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.flink.types.RowKind;

/** Adapts a plan of Millrace's optimizer to Flink's operators. {@link FlinkLimits} names what cannot be adapted. */
public final class FlinkOperators {
    private static final Literal TRUE = new Literal(true, new BooleanType(false));

    private final Plan plan;
    private final ReadableConfig settings;
    private final CompiledPlanJson json;

    private FlinkOperators(Plan plan, ReadableConfig settings) {
        this.plan = plan;
        this.settings = settings;
        this.json = CompiledPlanJson.parseExact(PlanWriter.write(plan, FlinkOperators::expression));
    }

    /**
     * Any other plan, and one that is adapted already, stays as it is.
     *
     * @param classLoader finds the classes of the plan's types
     */
    public static String adapt(String planJson, Map<String, String> settings, ClassLoader classLoader) {
        if (CompiledPlanJson.parse(planJson).nodes().stream()
                .noneMatch(node -> SinkMarker.FINAL_PLAN.isOn(node) && !SinkMarker.FLINK_ONLY.isOn(node))) {
            return planJson;
        }
        FlinkOperators operators =
                new FlinkOperators(PlanReader.read(planJson, classLoader), Configuration.fromMap(settings));
        operators.plan.nodes().forEach(node -> operators.adaptNode(node, operators.json.node(node.id())));
        operators.addMiniBatches();
        return operators.json.toJson();
    }

    private static Expression expression(Expression given) {
        if (given instanceof Literal literal && literal.value() != null) {
            // Calcite reads a nullable one as a cast.
            return new Literal(literal.value(), literal.type().copy(false));
        } else if (given instanceof Call call && call.calls("ONLY_VALUE")) {
            return new Call(FunctionIdentifier.BuiltIn.of("ELEMENT"), call.operands(), call.type());
        } else if (given instanceof Call call
                && call.calls("COALESCE")
                && call.operands().stream().allMatch(operand -> operand.type().isNullable())) {
            return new Call(call.function(), call.operands(), call.type().copy(true));
        }
        return given;
    }

    private void adaptNode(PlanNode node, ObjectNode written) {
        List<AggregateCall> calls = Aggregations.callsOf(node);
        for (int i = 0; i < calls.size(); i++) {
            if (calls.get(i).isBuiltIn("FOUND_VALUES")) {
                ((ObjectNode) written.path("aggCalls").get(i)).put("internalName", "$ARRAY_AGG$1");
            }
        }
        if (node instanceof TableSourceScan) {
            written.put("type", "stream-exec-table-source-scan_2");
        } else if (node instanceof Sink sink) {
            adaptSink(sink, written);
        } else if (node instanceof Calc calc && calc.condition() == null && isIdentity(calc)) {
            written.set("condition", PlanWriter.write(TRUE)); // Flink refuses one that only changes types
        } else if (node instanceof Union) {
            alignInputs(node, written);
        } else if (node instanceof GlobalGroupAggregate || node instanceof GlobalWindowAggregate) {
            mergeDistinctPhases(node, written);
        } else if (node instanceof Rank rank && rank.strategy() instanceof RankStrategy.AwaitTime) {
            written.putObject("rankStrategy").put("type", "AppendFast");
        } else if (node instanceof Deduplicate first && first.outputInsertOnly()) {
            written.withObjectProperty("configuration")
                    .put(ExecutionConfigOptions.TABLE_EXEC_MINIBATCH_ENABLED.key(), "false");
        } else if (node instanceof OverAggregate over
                && !over.followsTime()
                && FlinkLimits.isTopN(plan, over, "ROW_NUMBER")) {
            asRank(written);
        } else if (node instanceof RowOrdinals ordinals) {
            asFunction(ordinals, written);
        } else if (node instanceof LookupJoin join
                && !join.inputChangelogMode().containsOnly(RowKind.INSERT)
                && settings.get(OptimizerConfigOptions.TABLE_OPTIMIZER_NONDETERMINISTIC_UPDATE_STRATEGY)
                        == OptimizerConfigOptions.NonDeterministicUpdateStrategy.TRY_RESOLVE) {
            written.put("requireUpsertMaterialize", true).remove("asyncOptions");
        }
    }

    private PlanNode input(PlanNode node) {
        return plan.node(node.inputs().get(0).sourceId());
    }

    private void adaptSink(Sink sink, ObjectNode written) {
        written.put("type", "stream-exec-sink_2");
        SinkMarker.FLINK_ONLY.set(written, "a plan that is adapted to Flink");
        if (sink.requireUpsertMaterialize()) {
            written.put(
                    "upsertMaterializeStrategy",
                    settings.get(ExecutionConfigOptions.TABLE_EXEC_SINK_UPSERT_MATERIALIZE_STRATEGY)
                            .name());
        }
    }

    private boolean isIdentity(Calc calc) {
        List<Expression> values = calc.projection();
        return values.size() == input(calc).outputType().getFieldCount()
                && IntStream.range(0, values.size())
                        .allMatch(i -> values.get(i) instanceof InputReference column && column.index() == i);
    }

    /** Flink gives a union the type of its first input, and would not look for NULL in the others. */
    private void alignInputs(PlanNode union, ObjectNode written) {
        List<LogicalType> types = input(union).outputType().getChildren();
        if (!types.equals(union.outputType().getChildren())) {
            ObjectNode calc = json.insertAfter(
                    json.node(input(union).id()), reader -> reader == union.id(), "stream-exec-calc_1", "Calc");
            for (int i = 0; i < types.size(); i++) {
                calc.withArrayProperty("projection").add(PlanWriter.write(new InputReference(i, types.get(i))));
            }
            calc.set("condition", PlanWriter.write(TRUE));
            calc.set("outputType", written.get("outputType"));
        }
    }

    /** Between two phases, Flink has the values of {@code DISTINCT} in a type that only its optimizer derives. The keys come first in both phases. */
    private void mergeDistinctPhases(PlanNode global, ObjectNode written) {
        PlanNode local = input(input(global));
        if (Aggregations.callsOf(local).stream().noneMatch(AggregateCall::distinct)) {
            return;
        }
        ObjectNode first = json.node(local.id());
        if (global instanceof GlobalWindowAggregate) {
            written.put("type", "stream-exec-window-aggregate_1").set("windowing", first.get("windowing"));
        } else {
            written.put("type", "stream-exec-group-aggregate_1");
        }
        JsonNode rows = written.remove("localAggInputRowType");
        // It keeps its members, since it can be the first phase of another aggregate too.
        first.put("type", "stream-exec-union_1").set("outputType", rows);
        json.node(input(global).id()).set("outputType", rows);
    }

    /** A top-N whose bound is not a constant. Flink's windows take only one ascending sort key. */
    private static void asRank(ObjectNode written) {
        JsonNode window = written.remove("overSpec");
        written.put("type", "stream-exec-rank_1")
                .put("rankType", "ROW_NUMBER")
                .put("outputRowNumber", true)
                .put("generateUpdateBefore", true);
        written.set("partition", window.get("partition"));
        written.set("orderBy", window.at("/groups/0/orderBy"));
        written.putObject("rankStrategy").put("type", "Retract");
        written.putObject("rankRange").put("type", "Constant").put("start", 1).put("end", Integer.MAX_VALUE);
    }

    /** Every process table function also takes {@code on_time} and {@code uid}. */
    private void asFunction(RowOrdinals ordinals, ObjectNode written) {
        FunctionIdentifier omitted = new FunctionIdentifier.BuiltIn("DEFAULT", 1, "SPECIAL");
        List<Expression> arguments = List.of(
                new TableArgument(
                        0,
                        ordinals.columns(),
                        List.of(),
                        List.of(),
                        input(ordinals).outputType().copy(false)),
                new Call(omitted, List.of(), new DescriptorType()),
                new Call(omitted, List.of(), VarCharType.STRING_TYPE));
        written.set(
                "functionCall",
                PlanWriter.write(new Call(
                        new FunctionIdentifier.InlineFunction(RowOrdinals.FUNCTION),
                        arguments,
                        ordinals.outputType().copy(false))));
        ArrayNode changes = written.putArray("outputChangelogMode");
        Stream.of(RowKind.values()).forEach(kind -> changes.add(kind.name()));
        written.putArray("inputChangelogModes").add(changes);
    }

    /** Flink ends a mini-batch with a watermark. An assigner thins out those of its table, or replaces them if nothing needs them. */
    private void addMiniBatches() {
        long intervalMillis = MiniBatchAssigner.intervalMillis(plan, settings);
        for (PlanNode table : plan.nodes()) {
            if (intervalMillis == 0 || !(table instanceof TableSourceScan || table instanceof WatermarkAssigner)) {
                continue;
            }
            List<PlanNode> readers = plan.downstream(table);
            if (readers.stream()
                    .noneMatch(node -> node instanceof WatermarkAssigner
                            || (node instanceof GroupWindowAggregate window
                                    && window.windowing().isRowtime()))) {
                boolean needsWatermarks = !FlinkLimits.isSourceWatermark(table)
                        && (table instanceof WatermarkAssigner
                                || ((TableSourceScan) table)
                                        .source().abilities().stream()
                                                .anyMatch(ability -> ability instanceof Ability.WatermarkPushDown
                                                        || ability instanceof Ability.SourceWatermark))
                        && readers.stream().anyMatch(FlinkLimits::followsWatermarks);
                json.insertAfter(
                                json.node(table.id()),
                                reader -> true,
                                "stream-exec-mini-batch-assigner_1",
                                "MiniBatchAssigner")
                        .putObject("miniBatchInterval")
                        .put("interval", intervalMillis)
                        .put("mode", needsWatermarks ? "RowTime" : "ProcTime");
            }
        }
    }
}
