package io.millrace.engine.graph;

import io.millrace.data.NotNativeException;
import io.millrace.dataflow.Connectors;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.TruncationOperator;
import io.millrace.engine.factory.HostedOperators;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.CalcOperator;
import io.millrace.operators.ChangelogNormalizeOperator;
import io.millrace.operators.CompactingMaterializeOperator;
import io.millrace.operators.DropUpdateBeforeOperator;
import io.millrace.operators.EachChangeOperator;
import io.millrace.operators.ExpandOperator;
import io.millrace.operators.LateRowLettersOperator;
import io.millrace.operators.RowOrdinalsOperator;
import io.millrace.operators.SinkConstraints;
import io.millrace.operators.StructuredKeysOperator;
import io.millrace.operators.UpsertFoldOperator;
import io.millrace.operators.UpsertMaterializeOperator;
import io.millrace.operators.WatermarkAssignerOperator;
import io.millrace.operators.aggregate.GlobalGroupAggregateOperator;
import io.millrace.operators.aggregate.GroupAggregateOperator;
import io.millrace.operators.aggregate.LocalGroupAggregateOperator;
import io.millrace.operators.join.IntervalJoinOperator;
import io.millrace.operators.join.JoinOperator;
import io.millrace.operators.join.TemporalJoinOperator;
import io.millrace.operators.join.WindowJoinOperator;
import io.millrace.operators.lateral.AsyncCalcOperator;
import io.millrace.operators.lateral.AsyncCorrelateOperator;
import io.millrace.operators.lateral.CorrelateOperator;
import io.millrace.operators.lateral.LookupJoinOperator;
import io.millrace.operators.lateral.LookupSource;
import io.millrace.operators.lateral.MaterializedLookupJoinOperator;
import io.millrace.operators.lateral.PythonOperator;
import io.millrace.operators.lateral.RetainedResultsOperator;
import io.millrace.operators.match.MatchOperator;
import io.millrace.operators.over.OverAggregateOperator;
import io.millrace.operators.process.FromChangelogOperator;
import io.millrace.operators.process.ProcessTableFunctionOperator;
import io.millrace.operators.process.ToChangelogOperator;
import io.millrace.operators.rank.DeduplicateOperator;
import io.millrace.operators.rank.RankOperator;
import io.millrace.operators.rank.WindowRankOperator;
import io.millrace.operators.recursion.RecursionOperator;
import io.millrace.operators.sort.SortOperator;
import io.millrace.operators.sort.TemporalSortOperator;
import io.millrace.operators.temporal.ClockColumnsOperator;
import io.millrace.operators.temporal.TemporalFilterOperator;
import io.millrace.operators.window.GlobalWindowAggregateOperator;
import io.millrace.operators.window.GroupWindowAggregateOperator;
import io.millrace.operators.window.LocalWindowAggregateOperator;
import io.millrace.operators.window.WindowAggregateOperator;
import io.millrace.operators.window.WindowTableFunctionOperator;
import io.millrace.plan.AsyncCalc;
import io.millrace.plan.AsyncCorrelate;
import io.millrace.plan.Calc;
import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.ClockColumns;
import io.millrace.plan.Correlate;
import io.millrace.plan.Deduplicate;
import io.millrace.plan.DeltaJoin;
import io.millrace.plan.DropUpdateBefore;
import io.millrace.plan.EventTimeOptions;
import io.millrace.plan.Expand;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GlobalWindowAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.GroupWindowAggregate;
import io.millrace.plan.IncrementalGroupAggregate;
import io.millrace.plan.IntervalJoin;
import io.millrace.plan.Join;
import io.millrace.plan.LocalGroupAggregate;
import io.millrace.plan.LocalWindowAggregate;
import io.millrace.plan.LookupJoin;
import io.millrace.plan.Match;
import io.millrace.plan.ModelPredict;
import io.millrace.plan.MultiJoin;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.ProcessTableFunction;
import io.millrace.plan.PythonCall;
import io.millrace.plan.Rank;
import io.millrace.plan.Recursion;
import io.millrace.plan.RowOrdinals;
import io.millrace.plan.Sink;
import io.millrace.plan.SinkMarker;
import io.millrace.plan.Sort;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.TemporalFilter;
import io.millrace.plan.TemporalJoin;
import io.millrace.plan.TemporalSort;
import io.millrace.plan.UnknownNode;
import io.millrace.plan.VectorSearch;
import io.millrace.plan.WatermarkAssigner;
import io.millrace.plan.WindowAggregate;
import io.millrace.plan.WindowDeduplicate;
import io.millrace.plan.WindowJoin;
import io.millrace.plan.WindowRank;
import io.millrace.plan.WindowTableFunction;
import io.millrace.plan.changelog.Changes;
import io.millrace.plan.changelog.KeyedChangelogs;
import io.millrace.plan.changelog.RetainedResults;
import io.millrace.plan.changelog.StructuredKeys;
import io.millrace.plan.changelog.WideAverages;
import io.millrace.plan.engines.SoundPlan;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.spec.Ability;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.spec.Columns;
import io.millrace.plan.spec.WatermarkDeclaration;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.api.config.ExecutionConfigOptions;
import org.apache.flink.table.api.config.TableConfigOptions;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** The one table from plan nodes to operators. Read it top to bottom: what is not in it does not run natively. */
final class OperatorTable {
    /** Flink's switch for its own tests: lets streams be sorted by anything, once they have ended. */
    private static final ConfigOption<Boolean> NON_TEMPORAL_SORT = ConfigOptions.key(
                    "__table.exec.sort.non-temporal.enabled__")
            .booleanType()
            .defaultValue(false);

    /** The local window aggregate drops late rows for the global one. */
    private static final Set<Class<? extends PlanNode>> DROP_LATE_ROWS = Set.of(
            Deduplicate.class,
            GroupWindowAggregate.class,
            IntervalJoin.class,
            LocalWindowAggregate.class,
            Match.class,
            OverAggregate.class,
            ProcessTableFunction.class,
            TemporalSort.class,
            WindowAggregate.class,
            WindowDeduplicate.class,
            WindowJoin.class,
            WindowRank.class,
            WindowTableFunction.class);

    private final SoundPlan sound;
    private final Set<Integer> timedScans = new HashSet<>();
    private final Plan plan;
    private final VersionFeeds versionFeeds;
    private final Connectors connectors;
    private final ReadableConfig configuration;
    private final ExpressionCompiler expressions;

    /**
     * An operator with its name for people.
     *
     * @param routing how rows have to come to it from the operator before it; null: as the plan says
     */
    record NamedFactory(
            String name, OperatorFactory factory, @Nullable Routing routing) {
        static NamedFactory of(String name, OperatorFactory factory) {
            return new NamedFactory(name, factory, null);
        }
    }

    OperatorTable(
            SoundPlan sound, Connectors connectors, ReadableConfig configuration, ExpressionCompiler expressions) {
        this.connectors = connectors;
        this.sound = sound;
        this.plan = expressions.checksOverflow() ? WideAverages.of(sound.plan()) : sound.plan();
        this.versionFeeds = new VersionFeeds(plan);
        this.configuration = configuration;
        this.expressions = expressions;
    }

    /** The operators of a node that is neither a source nor a sink, one behind the other. */
    List<NamedFactory> operators(PlanNode planned) {
        PlanNode node = plan.node(planned.id());
        if (node instanceof OverAggregate over) {
            return OverAggregateOperator.factories(over, input(over, 0), stateTtlMillis(), expressions).stream()
                    .map(factory -> NamedFactory.of("OverAggregate", keepingLateRows(node, factory)))
                    .toList();
        }
        OperatorFactory factory = keepingLateRows(node, factory(node));
        if (sound.retainsResults(node)) {
            factory = RetainedResultsOperator.factory(
                    factory, input(node, 0), RetainedResults.stateKey(plan, node), node.outputType(), stateTtlMillis());
        }
        List<Integer> folded = versionFeeds.foldedKey(node);
        if (folded != null) {
            factory = EachChangeOperator.factory(factory, Columns.toArray(folded));
        }
        return List.of(new NamedFactory(node.getClass().getSimpleName(), factory, routing(node)));
    }

    /** What has to run before a node whose keys are arrays, maps or rows. */
    List<NamedFactory> beforeKeys(PlanNode node) {
        List<Integer> keys = StructuredKeys.of(plan, node, configuration.get(StructuredKeys.EVERYWHERE));
        return keys.isEmpty()
                ? List.of()
                : List.of(NamedFactory.of("StructuredKeys", StructuredKeysOperator.factory(keys, input(node, 0))));
    }

    private OperatorFactory keepingLateRows(PlanNode node, OperatorFactory factory) {
        boolean keeps = configuration.get(EventTimeOptions.LATE_ROWS) == EventTimeOptions.LateRows.DEAD_LETTER
                && (DROP_LATE_ROWS.contains(node.getClass()) || joinsEventsWithVersions(node));
        return keeps ? LateRowLettersOperator.factory(factory, inputs(node), expressions) : factory;
    }

    /** The changes of a row have its old time, and must not be left out for that. */
    private boolean joinsEventsWithVersions(PlanNode node) {
        return node instanceof TemporalJoin
                && inputsWith(node, changes -> !changes.updates() && !changes.deletes())
                        .contains(0);
    }

    private long maxAheadMillis() {
        return configuration
                .getOptional(EventTimeOptions.MAX_AHEAD)
                .map(Duration::toMillis)
                .orElse(0L);
    }

    /** How a node wants its rows where the plan has no exchange before it, or another one. */
    private @Nullable Routing routing(PlanNode node) {
        if (node instanceof RowOrdinals ordinals) {
            return byKey(RowOrdinalsOperator.shardKey(ordinals, input(ordinals, 0)));
        } else if (sound.retainsResults(node)) {
            return RetainedResults.shardKey(plan, node)
                    .map(key -> byKey(Columns.toArray(key)))
                    .orElse(null);
        }
        return node instanceof LookupJoin join && join.requireUpsertMaterialize()
                ? new Routing.ByKey(MaterializedLookupJoinOperator.upsertKey(join, input(join, 0)))
                : null;
    }

    private static Routing byKey(int[] key) {
        return key.length == 0 ? new Routing.Single() : new Routing.ByKey(key);
    }

    private OperatorFactory factory(PlanNode node) {
        if (node instanceof Calc calc) {
            return CalcOperator.factory(
                    calc, input(calc, 0), !sound.input(calc, 0).updateBefore(), expressions);
        } else if (node instanceof Correlate correlate) {
            return CorrelateOperator.factory(correlate, input(correlate, 0), expressions);
        } else if (PythonCall.of(node).isPresent()) {
            return PythonOperator.factory(node, input(node, 0), expressions);
        } else if (node instanceof AsyncCorrelate correlate) {
            return AsyncCorrelateOperator.factory(correlate, input(correlate, 0), expressions);
        } else if (node instanceof AsyncCalc calc) {
            return AsyncCalcOperator.factory(calc, input(calc, 0), expressions);
        } else if (node instanceof LookupJoin join) {
            LookupSource own = ConnectorLookups.find(join, connectors);
            return own == null
                    ? HostedOperators.lookupJoin(join, input(join, 0), expressions)
                    : LookupJoinOperator.factory(join, input(join, 0), own, expressions);
        } else if (node instanceof ModelPredict predict) {
            return HostedOperators.modelPredict(predict, input(predict, 0), expressions);
        } else if (node instanceof VectorSearch search) {
            return HostedOperators.vectorSearch(search, input(search, 0), expressions);
        } else if (node instanceof Expand expand) {
            return ExpandOperator.factory(expand, input(expand, 0), expressions);
        } else if (node instanceof WatermarkAssigner assigner) {
            boolean isUpsert = !sound.input(assigner, 0).updateBefore();
            return following(
                    assigner,
                    assigner.watermark(),
                    WatermarkAssignerOperator.factory(
                            assigner,
                            input(assigner, 0),
                            isUpsert,
                            idleTimeoutMillis(),
                            maxAheadMillis(),
                            expressions));
        } else if (node instanceof DropUpdateBefore) {
            return DropUpdateBeforeOperator.factory();
        } else if (node instanceof ChangelogNormalize normalize) {
            OperatorFactory factory = ChangelogNormalizeOperator.factory(
                    normalize, input(normalize, 0), expressions, versionFeeds.timeColumn(node));
            return KeyedChangelogs.isAdded(node) ? TruncationOperator.applying(factory) : factory;
        } else if (node instanceof GroupAggregate aggregate) {
            return GroupAggregateOperator.factory(aggregate, input(aggregate, 0), expressions, totalWaitMillis());
        } else if (node instanceof LocalGroupAggregate aggregate) {
            return LocalGroupAggregateOperator.factory(aggregate, input(aggregate, 0), expressions);
        } else if (node instanceof GlobalGroupAggregate aggregate) {
            return GlobalGroupAggregateOperator.factory(aggregate, input(aggregate, 0), expressions, totalWaitMillis());

        } else if (node instanceof WindowTableFunction function) {
            return WindowTableFunctionOperator.factory(function, input(function, 0));
        } else if (node instanceof GroupWindowAggregate aggregate) {
            return GroupWindowAggregateOperator.factory(
                    aggregate, input(aggregate, 0), settings(aggregate), expressions);
        } else if (node instanceof WindowAggregate aggregate) {
            return WindowAggregateOperator.factory(aggregate, input(aggregate, 0), expressions);
        } else if (node instanceof LocalWindowAggregate aggregate) {
            return LocalWindowAggregateOperator.factory(aggregate, input(aggregate, 0), expressions);
        } else if (node instanceof GlobalWindowAggregate aggregate) {
            return GlobalWindowAggregateOperator.factory(aggregate, input(aggregate, 0), expressions);
        } else if (node instanceof Rank rank) {
            return RankOperator.factory(rank, input(rank, 0));
        } else if (node instanceof WindowRank rank) {
            return WindowRankOperator.factory(rank, input(rank, 0), sessionZone());
        } else if (node instanceof Deduplicate deduplicate) {
            return DeduplicateOperator.factory(deduplicate, input(deduplicate, 0));
        } else if (node instanceof WindowDeduplicate deduplicate) {
            return WindowRankOperator.factory(deduplicate, input(deduplicate, 0), sessionZone());
        } else if (node instanceof ProcessTableFunction function) {
            return processTableFunction(function);
        } else if (node instanceof RowOrdinals ordinals) {
            return RowOrdinalsOperator.factory(ordinals, input(ordinals, 0));
        } else if (node instanceof Recursion recursion) {
            return RecursionOperator.factory(plan, recursion, configuration, expressions);
        } else if (node instanceof TemporalFilter filter) {
            return TemporalFilterOperator.factory(filter, expressions);
        } else if (node instanceof ClockColumns clock) {
            return ClockColumnsOperator.factory(clock, expressions);
        } else if (node instanceof Match match) {
            return MatchOperator.factory(match, input(match, 0), expressions);
        } else if (node instanceof TemporalSort sort) {
            return TemporalSortOperator.factory(sort, input(sort, 0));
        } else if (node instanceof Sort sort) {
            return SortOperator.factory(sort, input(sort, 0), settings(sort).get(NON_TEMPORAL_SORT));
        }
        return joinFactory(node);
    }

    private OperatorFactory joinFactory(PlanNode node) {
        if (node instanceof Join join) {
            return JoinOperator.factory(
                    join,
                    input(join, 0),
                    input(join, 1),
                    upsertInputs(join),
                    inputsWith(join, changes -> !changes.updates() && !changes.deletes()),
                    expressions);
        } else if (node instanceof DeltaJoin
                || node instanceof MultiJoin
                || node instanceof IncrementalGroupAggregate) {
            return EarlierOperators.load().factory(node, inputs(node), settings(node), expressions);
        } else if (node instanceof WindowJoin join) {
            return WindowJoinOperator.factory(join, input(join, 0), input(join, 1), sessionZone(), expressions);
        } else if (node instanceof IntervalJoin join) {
            long cleanUpMillis = millis(ExecutionConfigOptions.TABLE_EXEC_INTERVAL_JOIN_MIN_CLEAN_UP_INTERVAL);
            return IntervalJoinOperator.factory(join, input(join, 0), input(join, 1), cleanUpMillis, expressions);
        } else if (node instanceof TemporalJoin join) {
            return TemporalJoinOperator.factory(join, input(join, 0), input(join, 1), stateTtlMillis(), expressions);
        } else if (node instanceof UnknownNode unknown) {
            throw new NotNativeException("nodes of type " + unknown.header().type());
        }
        throw new NotNativeException("nodes of type " + node.getClass().getSimpleName());
    }

    private OperatorFactory processTableFunction(ProcessTableFunction function) {
        if (ToChangelogOperator.covers(function)) {
            return ToChangelogOperator.factory(function, input(function, 0));
        } else if (FromChangelogOperator.covers(function)) {
            return FromChangelogOperator.factory(function, input(function, 0));
        }
        return ProcessTableFunctionOperator.factory(function, expressions);
    }

    /**
     * What has to run between a source and its consumers: filters, then watermarks, that the planner left to the source.
     *
     * @param tellsTime whether the source has a watermark of its own, which the assigners behind it follow
     */
    List<NamedFactory> behindScan(TableSourceScan scan, ScanPlan planned, boolean tellsTime) {
        if (tellsTime) {
            timedScans.add(scan.id());
        }
        List<NamedFactory> operators = new ArrayList<>();
        if (planned.filter() != null) {
            RowType read = planned.request().producedType();
            operators.add(NamedFactory.of("Filter", CalcOperator.factory(planned.filter(), read, expressions)));
        }
        for (Ability ability : scan.source().abilities()) {
            if (ability instanceof Ability.WatermarkPushDown pushed) {
                OperatorFactory assigner = following(scan, pushed.watermark(), watermarkAssigner(scan, pushed));
                operators.add(NamedFactory.of(
                        "WatermarkAssigner",
                        KeyedChangelogs.isNormalized(plan, scan) ? TruncationOperator.passing(assigner) : assigner));
            }
        }
        return operators;
    }

    private OperatorFactory following(PlanNode node, Expression watermark, OperatorFactory assigner) {
        PlanNode first = node;
        while (first.inputs().size() == 1) {
            first = sound.plan().node(first.inputs().get(0).sourceId());
        }
        if (!timedScans.contains(first.id())) {
            return assigner;
        }
        boolean isInstant = watermark.type().is(LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE);
        return WatermarkAssignerOperator.followingInput(assigner, isInstant ? ZoneOffset.UTC : sessionZone());
    }

    private OperatorFactory watermarkAssigner(TableSourceScan scan, Ability.WatermarkPushDown pushed) {
        CatalogTable table = scan.source().table();
        String timeColumn = Stream.ofNullable(table.definition())
                .flatMap(definition -> definition.watermarks().stream())
                .map(WatermarkDeclaration::rowtimeAttribute)
                .findFirst()
                .orElse("rowtime");
        Set<RowKind> kinds = connectors.sourceRowKinds(Tables.definition(table));
        boolean isUpsert = (kinds.contains(RowKind.UPDATE_AFTER) && !kinds.contains(RowKind.UPDATE_BEFORE))
                || KeyedChangelogs.isNormalized(plan, scan);
        return WatermarkAssignerOperator.factory(
                pushed,
                timeColumn,
                scan.outputType(),
                isUpsert,
                idleTimeoutMillis(pushed),
                maxAheadMillis(),
                expressions);
    }

    private long totalWaitMillis() {
        return configuration.get(GraphCompiler.TOTALS_AT_ONCE) ? 0 : GroupAggregateOperator.TOTAL_WAIT_MILLIS;
    }

    private long idleTimeoutMillis(Ability.WatermarkPushDown pushed) {
        if (pushed.parameters() != null && pushed.parameters().sourceIdleTimeoutMillis() > 0) {
            return pushed.parameters().sourceIdleTimeoutMillis();
        }
        return pushed.idleTimeoutMillis() > 0 ? pushed.idleTimeoutMillis() : idleTimeoutMillis();
    }

    private long idleTimeoutMillis() {
        return millis(ExecutionConfigOptions.TABLE_EXEC_SOURCE_IDLE_TIMEOUT);
    }

    private long millis(ConfigOption<Duration> option) {
        return configuration.get(option).toMillis();
    }

    /** What has to run before a sink: its constraints, and keeping rows where updates of a key may come out of order. */
    List<NamedFactory> beforeSink(Sink sink) {
        RowType physical = Tables.definition(sink.sink().table()).physicalType();
        Configuration settings = settings(sink);
        List<NamedFactory> operators = new ArrayList<>();
        boolean keepsNullCheck = SinkMarker.KEEPS_NULL_CHECK.isOn(sink);
        int[] primaryKey = Tables.definition(sink.sink().table()).primaryKey().stream()
                .mapToInt(physical::getFieldIndex)
                .toArray();
        int[] upsertKey = sound.input(sink, 0).updateBefore() ? new int[0] : primaryKey;
        for (OperatorFactory constraint :
                SinkConstraints.operators(physical, upsertKey, settings, expressions, keepsNullCheck)) {
            operators.add(NamedFactory.of("Constraint", constraint));
        }
        if (sink.requireUpsertMaterialize() && SinkMarker.FOLDS_BY_KEY.isOn(sink)) {
            operators.add(new NamedFactory(
                    "UpsertFold",
                    UpsertFoldOperator.factory(input(sink, 0), primaryKey),
                    new Routing.ByKey(primaryKey)));
        } else if (sink.requireUpsertMaterialize()) {
            OperatorFactory materialize = CompactingMaterializeOperator.covers(sink)
                    ? CompactingMaterializeOperator.factory(sink, input(sink, 0), primaryKey)
                    : UpsertMaterializeOperator.factory(sink, input(sink, 0), primaryKey);
            operators.add(new NamedFactory("UpsertMaterialize", materialize, new Routing.ByKey(primaryKey)));
        }
        return operators;
    }

    private long stateTtlMillis() {
        return millis(ExecutionConfigOptions.IDLE_STATE_RETENTION);
    }

    /** The settings that hold for a node: those of the pipeline, then those that it was planned with. */
    private Configuration settings(PlanNode node) {
        Configuration settings = Configuration.fromMap(configuration.toMap());
        settings.addAll(Configuration.fromMap(node.configuration()));
        return settings;
    }

    private ZoneId sessionZone() {
        String zone = configuration.get(TableConfigOptions.LOCAL_TIME_ZONE);
        return zone.equals(TableConfigOptions.LOCAL_TIME_ZONE.defaultValue())
                ? ZoneId.systemDefault()
                : ZoneId.of(zone);
    }

    /** The inputs of a node whose updates come without the row before. */
    private Set<Integer> upsertInputs(PlanNode node) {
        return inputsWith(node, changes -> !changes.updateBefore());
    }

    private Set<Integer> inputsWith(PlanNode node, Predicate<Changes> kinds) {
        return IntStream.range(0, node.inputs().size())
                .filter(input -> kinds.test(sound.input(node, input)))
                .boxed()
                .collect(Collectors.toSet());
    }

    private List<RowType> inputs(PlanNode node) {
        return IntStream.range(0, node.inputs().size())
                .mapToObj(index -> input(node, index))
                .toList();
    }

    private RowType input(PlanNode node, int index) {
        return plan.node(node.inputs().get(index).sourceId()).outputType();
    }
}
