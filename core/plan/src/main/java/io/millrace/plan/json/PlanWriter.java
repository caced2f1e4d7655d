package io.millrace.plan.json;

import io.millrace.plan.AsyncCalc;
import io.millrace.plan.AsyncCorrelate;
import io.millrace.plan.Calc;
import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.ClockColumns;
import io.millrace.plan.Correlate;
import io.millrace.plan.Deduplicate;
import io.millrace.plan.DropUpdateBefore;
import io.millrace.plan.Exchange;
import io.millrace.plan.Expand;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GlobalWindowAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.GroupWindowAggregate;
import io.millrace.plan.IntervalJoin;
import io.millrace.plan.Join;
import io.millrace.plan.LocalGroupAggregate;
import io.millrace.plan.LocalWindowAggregate;
import io.millrace.plan.LookupJoin;
import io.millrace.plan.Match;
import io.millrace.plan.ModelPredict;
import io.millrace.plan.NodeHeader;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.ProcessTableFunction;
import io.millrace.plan.Rank;
import io.millrace.plan.Recursion;
import io.millrace.plan.RowOrdinals;
import io.millrace.plan.Sink;
import io.millrace.plan.Sort;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.TemporalFilter;
import io.millrace.plan.TemporalJoin;
import io.millrace.plan.TemporalSort;
import io.millrace.plan.Union;
import io.millrace.plan.Values;
import io.millrace.plan.VectorSearch;
import io.millrace.plan.WatermarkAssigner;
import io.millrace.plan.WindowAggregate;
import io.millrace.plan.WindowDeduplicate;
import io.millrace.plan.WindowJoin;
import io.millrace.plan.WindowRank;
import io.millrace.plan.WindowTableFunction;
import io.millrace.plan.WorkingTable;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.TableArgument;
import io.millrace.plan.spec.AggregateCall;
import java.util.List;

/** Writes a plan so that {@link PlanReader} reads an equal one. The text has the form of Flink's compiled plans. */
public final class PlanWriter {
    private PlanWriter() {}

    /** @throws IllegalArgumentException for a kind of node that only Flink's optimizer makes */
    public static String write(Plan plan) {
        Members json = new Members()
                .put("flinkVersion", plan.flinkVersion())
                .put("nodes", plan.nodes(), PlanWriter::node)
                .put(
                        "edges",
                        plan.edges(),
                        edge -> new Members()
                                .put("source", edge.source())
                                .put("target", edge.target())
                                .put("shuffle", Members.ofType("FORWARD"))
                                .put("shuffleMode", "PIPELINED"));
        return Members.json(json).toPrettyString();
    }

    private static Members node(PlanNode node) {
        NodeHeader header = node.header();
        Members json = new Members()
                .put("id", header.id())
                .put("type", header.type() + "_" + header.version())
                .put("configuration", header.configuration());
        return rowOperator(node, json)
                .put(
                        "state",
                        header.state(),
                        state -> new Members()
                                .put("index", state.index())
                                .put("ttl", state.ttlMillis() + " ms")
                                .put("name", state.name()))
                .put(
                        "inputProperties",
                        header.inputs(),
                        input -> new Members()
                                .put("requiredDistribution", PartWriter.distribution(input.distribution()))
                                .put("damBehavior", "PIPELINED")
                                .put("priority", 0))
                .put("outputType", header.outputType())
                .put("description", header.description());
    }

    private static Members rowOperator(PlanNode node, Members json) {
        if (node instanceof Exchange || node instanceof Union || node instanceof DropUpdateBefore) {
            return json;
        } else if (node instanceof TableSourceScan it) {
            return json.put("scanTableSource", TableWriter.source(it.source()));
        } else if (node instanceof Values it) {
            return json.put("tuples", it.tuples());
        } else if (node instanceof Calc it) {
            return json.put("projection", it.projection()).put("condition", it.condition());
        } else if (node instanceof AsyncCalc it) {
            return json.put("projection", it.projection());
        } else if (node instanceof Expand it) {
            return json.put("projects", it.projects());
        } else if (node instanceof WatermarkAssigner it) {
            return json.put("watermarkExpr", it.watermark()).put("rowtimeFieldIndex", it.rowtimeFieldIndex());
        } else if (node instanceof ChangelogNormalize it) {
            return json.put("uniqueKeys", it.uniqueKeys())
                    .put("generateUpdateBefore", it.generateUpdateBefore())
                    .put("filterCondition", it.filterCondition());
        } else if (node instanceof TemporalFilter it) {
            return json.put("begins", it.begins()).put("lasts", it.lasts());
        } else if (node instanceof ClockColumns it) {
            return json.put("steps", it.steps());
        } else if (node instanceof Recursion it) {
            return json.put("name", it.table())
                    .put("keepsDuplicates", it.keepsDuplicates())
                    .put("columns", it.columns());
        } else if (node instanceof WorkingTable it) {
            return json.put("name", it.table());
        } else if (node instanceof Sink it) {
            return json.put("dynamicTableSink", TableWriter.sink(it.sink()))
                    .put("inputChangelogMode", PartWriter.changes(it.inputChangelogMode()))
                    .put("requireUpsertMaterialize", it.requireUpsertMaterialize())
                    .put("upsertMaterializeStrategy", it.upsertMaterializeStrategy())
                    .put("inputUpsertKey", it.inputUpsertKey())
                    .put(
                            "conflictStrategy",
                            it.conflictBehavior() == null
                                    ? null
                                    : new Members().put("behavior", it.conflictBehavior()));
        }
        return aggregate(node, json);
    }

    private static Members aggregate(PlanNode node, Members json) {
        if (node instanceof GroupAggregate it) {
            return groups(json, it.grouping(), it.aggregateCalls(), it.needRetraction())
                    .put("aggCallNeedRetractions", it.needRetractions())
                    .put("generateUpdateBefore", it.generateUpdateBefore());
        } else if (node instanceof LocalGroupAggregate it) {
            return groups(json, it.grouping(), it.aggregateCalls(), it.needRetraction())
                    .put("aggCallNeedRetractions", it.needRetractions());
        } else if (node instanceof GlobalGroupAggregate it) {
            return groups(json, it.grouping(), it.aggregateCalls(), it.needRetraction())
                    .put("aggCallNeedRetractions", it.needRetractions())
                    .put("generateUpdateBefore", it.generateUpdateBefore())
                    .put("localAggInputRowType", it.localInputType())
                    .put("indexOfCountStar", it.indexOfCountStar());
        } else if (node instanceof WindowTableFunction it) {
            return json.put("windowing", PartWriter.windowing(it.windowing()));
        } else if (node instanceof GroupWindowAggregate it) {
            return groups(json, it.grouping(), it.aggregateCalls(), it.needRetraction())
                    .put("window", PartWriter.groupWindow(it.windowing()))
                    .put(
                            "namedWindowProperties",
                            it.properties(),
                            property -> PartWriter.property(property, it.windowing()));
        } else if (node instanceof WindowAggregate it) {
            return groups(json, it.grouping(), it.aggregateCalls(), it.needRetraction())
                    .put("windowing", PartWriter.windowing(it.windowing()))
                    .put(
                            "namedWindowProperties",
                            it.properties(),
                            property -> PartWriter.property(property, it.windowing()));
        } else if (node instanceof LocalWindowAggregate it) {
            return groups(json, it.grouping(), it.aggregateCalls(), it.needRetraction())
                    .put("windowing", PartWriter.windowing(it.windowing()));
        } else if (node instanceof GlobalWindowAggregate it) {
            return groups(json, it.grouping(), it.aggregateCalls(), it.needRetraction())
                    .put("windowing", PartWriter.windowing(it.windowing()))
                    .put(
                            "namedWindowProperties",
                            it.properties(),
                            property -> PartWriter.property(property, it.windowing()))
                    .put("localAggInputRowType", it.localInputType());
        }
        return join(node, json);
    }

    private static Members groups(
            Members json, List<Integer> grouping, List<AggregateCall> calls, boolean needRetraction) {
        return json.put("grouping", grouping)
                .put("aggCalls", calls, PartWriter::aggregateCall)
                .put("needRetraction", needRetraction);
    }

    private static Members join(PlanNode node, Members json) {
        if (node instanceof Join it) {
            return json.put("joinSpec", PartWriter.join(it.join()))
                    .put("leftUpsertKeys", it.leftUpsertKeys())
                    .put("rightUpsertKeys", it.rightUpsertKeys());
        } else if (node instanceof WindowJoin it) {
            return json.put("joinSpec", PartWriter.join(it.join()))
                    .put("leftWindowing", PartWriter.windowing(it.leftWindowing()))
                    .put("rightWindowing", PartWriter.windowing(it.rightWindowing()));
        } else if (node instanceof IntervalJoin it) {
            Members bounds = new Members()
                    .put("isEventTime", it.isEventTime())
                    .put("leftLowerBound", it.leftLowerBoundMillis())
                    .put("leftUpperBound", it.leftUpperBoundMillis())
                    .put("leftTimeIndex", it.leftTimeIndex())
                    .put("rightTimeIndex", it.rightTimeIndex());
            return json.put(
                    "intervalJoinSpec",
                    new Members().put("joinSpec", PartWriter.join(it.join())).put("windowBounds", bounds));
        } else if (node instanceof TemporalJoin it) {
            return json.put("joinSpec", PartWriter.join(it.join()))
                    .put("isTemporalFunctionJoin", it.isTemporalFunctionJoin())
                    .put("leftTimeAttributeIndex", it.leftTimeAttributeIndex())
                    .put("rightTimeAttributeIndex", it.rightTimeAttributeIndex());
        } else if (node instanceof LookupJoin it) {
            return json.put("joinType", it.joinType())
                    .put("preFilterCondition", it.preFilterCondition())
                    .put("joinCondition", it.joinCondition())
                    .put(
                            "temporalTable",
                            new Members()
                                    .put("lookupTableSource", TableWriter.source(it.table()))
                                    .put("outputType", it.tableOutputType()))
                    .put("lookupKeys", PartWriter.lookupKeys(it.lookupKeys()))
                    .put("projectionOnTemporalTable", it.projection().isEmpty() ? null : it.projection())
                    .put("filterOnTemporalTable", it.filter())
                    .put("lookupKeyContainsPrimaryKey", it.lookupKeyContainsPrimaryKey())
                    .put("requireUpsertMaterialize", it.requireUpsertMaterialize())
                    .put("asyncOptions", PartWriter.async(it.asyncOptions()))
                    .put("retryOptions", PartWriter.retries(it.retryOptions()))
                    .put("inputChangelogMode", PartWriter.changes(it.inputChangelogMode()))
                    .put("inputUpsertKey", it.inputUpsertKey())
                    .put("preferCustomShuffle", it.preferCustomShuffle());
        }
        return orderedOperator(node, json);
    }

    private static Members orderedOperator(PlanNode node, Members json) {
        if (node instanceof Rank it) {
            return json.put("deletesFirst", it.deletesFirst())
                    .put("rankType", it.rankType())
                    .put("partition", fields(it.partition()))
                    .put("orderBy", PartWriter.sort(it.orderBy()))
                    .put("rankRange", PartWriter.range(it.range()))
                    .put("rankStrategy", PartWriter.strategy(it.strategy()))
                    .put("outputRowNumber", it.outputRowNumber())
                    .put("generateUpdateBefore", it.generateUpdateBefore());
        } else if (node instanceof WindowRank it) {
            return json.put("rankType", it.rankType())
                    .put("partitionSpec", fields(it.partition()))
                    .put("sortSpec", PartWriter.sort(it.orderBy()))
                    .put("rankRange", PartWriter.range(it.range()))
                    .put("outputRowNumber", it.outputRowNumber())
                    .put("windowing", PartWriter.windowing(it.windowing()));
        } else if (node instanceof Deduplicate it) {
            return json.put("uniqueKeys", it.uniqueKeys())
                    .put("isRowtime", it.isRowtime())
                    .put("keepLastRow", it.keepLastRow())
                    .put("generateUpdateBefore", it.generateUpdateBefore())
                    .put("outputInsertOnly", it.outputInsertOnly());
        } else if (node instanceof WindowDeduplicate it) {
            return json.put("partitionKeys", it.partitionKeys())
                    .put("orderKey", it.orderKey())
                    .put("keepLastRow", it.keepLastRow())
                    .put("windowing", PartWriter.windowing(it.windowing()));
        } else if (node instanceof OverAggregate it) {
            Members spec = new Members()
                    .put("partition", fields(it.partition()))
                    .put("groups", it.groups(), PartWriter::overGroup)
                    .put("constants", it.constants())
                    .put("originalInputFields", it.originalInputFields());
            return json.put("overSpec", spec).put("unboundedOverVersion", it.unboundedOverVersion());
        } else if (node instanceof Sort it) {
            return json.put("orderBy", PartWriter.sort(it.orderBy()));
        } else if (node instanceof TemporalSort it) {
            return json.put("orderBy", PartWriter.sort(it.orderBy()));
        } else if (node instanceof Match it) {
            return json.put(
                    "matchSpec",
                    new Members()
                            .put("pattern", it.pattern())
                            .put("patternDefinitions", it.definitions())
                            .put("measures", it.measures())
                            .put("after", it.after())
                            .put("subsets", it.subsets())
                            .put("allRows", it.allRows())
                            .put("partition", fields(it.partition()))
                            .put("orderBy", PartWriter.sort(it.orderBy()))
                            .put("interval", it.interval()));
        }
        return call(node, json);
    }

    private static Members fields(List<Integer> columns) {
        return new Members().put("fields", columns);
    }

    private static Members call(PlanNode node, Members json) {
        if (node instanceof Correlate it) {
            return json.put("joinType", it.joinType())
                    .put("functionCall", it.functionCall())
                    .put("condition", it.condition());
        } else if (node instanceof AsyncCorrelate it) {
            return json.put("joinType", it.joinType()).put("functionCall", it.functionCall());
        } else if (node instanceof ProcessTableFunction it) {
            return json.put("uid", it.uid())
                    .put("functionCall", it.call())
                    .put("inputChangelogModes", it.inputChangelogModes(), PartWriter::changes)
                    .put("outputChangelogMode", PartWriter.changes(it.outputChangelogMode()));
        } else if (node instanceof RowOrdinals it) {
            TableArgument table = new TableArgument(0, it.columns(), List.of(), List.of(), it.outputType());
            return json.put(
                    "functionCall",
                    new Call(
                            new FunctionIdentifier.InlineFunction(RowOrdinals.FUNCTION),
                            List.of(table),
                            it.outputType()));
        } else if (node instanceof ModelPredict it) {
            return json.put(
                            "mlPredictSpec",
                            new Members()
                                    .put("features", it.features(), PartWriter::lookupKey)
                                    .put("runtimeConfig", it.runtimeConfig()))
                    .put("modelSpec", new Members().put("model", TableWriter.model(it.model())))
                    .put("asyncOptions", PartWriter.async(it.asyncOptions()));
        } else if (node instanceof VectorSearch it) {
            Members spec = new Members()
                    .put("joinType", it.joinType())
                    .put("searchColumns", PartWriter.lookupKeys(it.searchColumns()))
                    .put("topK", PartWriter.lookupKey(it.topK()))
                    .put("outputType", it.searchOutputType())
                    .put("runtimeConfig", it.runtimeConfig());
            return json.put(
                            "tableSourceSpec",
                            new Members()
                                    .put("vectorSearchTableSource", TableWriter.source(it.table()))
                                    .put("outputType", it.tableOutputType()))
                    .put("vectorSearchSpec", spec)
                    .put("asyncOptions", PartWriter.async(it.asyncOptions()));
        }
        throw Members.unwritable(node.description());
    }
}
