package io.millrace.engine.graph;

import io.millrace.dataflow.Connectors;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceRequest;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.CalcOperator;
import io.millrace.operators.StateTtl;
import io.millrace.operators.Volatility;
import io.millrace.operators.delta.CalcRelation;
import io.millrace.operators.delta.Relation;
import io.millrace.operators.delta.TableChangesOperator;
import io.millrace.operators.delta.TableRelation;
import io.millrace.plan.Calc;
import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.ClockColumns;
import io.millrace.plan.Correlate;
import io.millrace.plan.DropUpdateBefore;
import io.millrace.plan.Exchange;
import io.millrace.plan.Expand;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.Join;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Rank;
import io.millrace.plan.RowOrdinals;
import io.millrace.plan.Sink;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.TemporalFilter;
import io.millrace.plan.Union;
import io.millrace.plan.Values;
import io.millrace.plan.engines.SoundPlan;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputColumns;
import io.millrace.plan.spec.Ability;
import io.millrace.plan.spec.Columns;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/**
 * The part of a plan that runs on shared tables: their scans, and the filters, projections and joins that are a function of their rows. These
 * nodes pass on all changes with their old rows, whatever the plan says, and store no rows.
 *
 * <p>Such a pipeline depends on the logs of its tables for its state. So only one that can be computed again from them at any time has this part.
 */
final class SharedPlan {
    /** The names of its graph nodes. */
    static final String CHANGES = "TableChanges";

    static final String JOIN = "SharedJoin";

    private static final Set<Class<? extends PlanNode>> RECOMPUTABLE = Set.of(
            Calc.class,
            ChangelogNormalize.class,
            ClockColumns.class,
            Correlate.class,
            DropUpdateBefore.class,
            Exchange.class,
            Expand.class,
            GroupAggregate.class,
            Join.class,
            OverAggregate.class,
            Rank.class,
            RowOrdinals.class,
            Sink.class,
            TableSourceScan.class,
            TemporalFilter.class,
            Union.class,
            Values.class);

    private final SoundPlan sound;
    private final Plan plan;
    private final ExpressionCompiler expressions;
    private final SharedJoins joins;

    /** By the id of each node of the part. */
    private final Map<Integer, Relation> relations = new HashMap<>();

    /** By the id of a scan. */
    private final Map<Integer, BitSet> neededColumns = new HashMap<>();

    /** Has no nodes. */
    SharedPlan(SoundPlan sound, ExpressionCompiler expressions) {
        this.sound = sound;
        this.plan = sound.plan();
        this.expressions = expressions;
        this.joins = new SharedJoins(plan, relations, expressions);
    }

    /** @param hasPlainKeys false for a node whose keys have to be prepared first */
    void add(
            ColumnUse columnUse,
            Connectors connectors,
            Map<String, String> settings,
            Predicate<PlanNode> hasPlainKeys) {
        if (!plan.nodes().stream().allMatch(this::isRecomputable)) {
            return;
        }
        for (PlanNode node : plan.nodes()) {
            if (node instanceof TableSourceScan scan) {
                ScanPlan planned = ScanPlan.of(scan, columnUse.neededWithPushedDown(scan));
                if (!isShareable(scan, planned, connectors)) {
                    relations.clear();
                    return;
                }
                addTable(scan, planned.request(), OptionMeaning.ofSettings(settings));
            } else if (!node.inputs().isEmpty()
                    && hasPlainKeys.test(node)
                    && inputs(node).allMatch(this::has)) {
                Optional.ofNullable(derive(node)).ifPresent(relation -> relations.put(node.id(), relation));
            }
        }
        // A table whose old rows nothing needs is simply read.
        for (PlanNode node : plan.nodes()) {
            if (node instanceof TableSourceScan
                    && plan.downstream(node).stream().noneMatch(later -> has(later) && keepsRows(later))) {
                relations.remove(node.id());
                plan.downstream(node).forEach(later -> relations.remove(later.id()));
            }
        }
    }

    private static boolean keepsRows(PlanNode node) {
        return node instanceof ChangelogNormalize || node instanceof Join;
    }

    private boolean isRecomputable(PlanNode node) {
        return RECOMPUTABLE.contains(node.getClass())
                && !StateTtl.isSet(node)
                && !sound.retainsResults(node)
                && !(node instanceof OverAggregate over && over.followsTime())
                && expressionsOf(node).noneMatch(Volatility::readsClockOrChance);
    }

    private static Stream<Expression> expressionsOf(PlanNode node) {
        if (node instanceof Calc calc) {
            return Stream.concat(calc.projection().stream(), Stream.ofNullable(calc.condition()));
        } else if (node instanceof Join join) {
            return Stream.ofNullable(join.join().nonEquiCondition());
        } else if (node instanceof Correlate correlate) {
            return Stream.concat(Stream.of(correlate.functionCall()), Stream.ofNullable(correlate.condition()));
        }
        return Stream.ofNullable(node instanceof ChangelogNormalize normalize ? normalize.filterCondition() : null);
    }

    private static boolean isShareable(TableSourceScan scan, ScanPlan planned, Connectors connectors) {
        SourceRequest request = planned.request();
        if (!scan.source().abilities().stream().allMatch(Ability.ProjectPushDown.class::isInstance)
                || request.paths().stream().anyMatch(path -> path.size() > 1)
                || request.table().primaryKey().isEmpty()
                || !request.producedType()
                        .getFieldNames()
                        .containsAll(request.table().primaryKey())
                || !connectors.sourceRowKinds(request.table()).equals(Set.of(RowKind.UPDATE_AFTER, RowKind.DELETE))) {
            return false;
        }
        try (Source source = connectors.createSource(request)) {
            return source.isShareable();
        }
    }

    private void addTable(TableSourceScan scan, SourceRequest request, Map<String, String> settings) {
        RowType type = request.producedType();
        List<Integer> key =
                request.table().primaryKey().stream().map(type::getFieldIndex).toList();
        BitSet needed = new BitSet();
        IntStream.range(0, type.getFieldCount())
                .filter(column -> request.needed().get(column) || key.contains(column))
                .forEach(needed::set);
        neededColumns.put(scan.id(), needed);
        relations.put(scan.id(), new TableRelation(scan.id(), type, key, expressions, settings));
    }

    private Stream<PlanNode> inputs(PlanNode node) {
        return node.inputs().stream().map(input -> plan.node(input.sourceId()));
    }

    /** Null if the node is not of the part, although its inputs are. */
    private @Nullable Relation derive(PlanNode node) {
        Relation input =
                Objects.requireNonNull(relations.get(node.inputs().get(0).sourceId()));
        if (!expressionsOf(node).allMatch(Volatility::isImmutable)) {
            return null;
        } else if (node instanceof Exchange || node instanceof DropUpdateBefore) {
            return input;
        } else if (node instanceof Calc calc) {
            return CalcRelation.of(input, calc.projection(), calc.condition(), expressions);
        } else if (node instanceof ChangelogNormalize normalize) {
            boolean isNeedless = input.isUnique(input.references(Columns.toArray(normalize.uniqueKeys())));
            return isNeedless
                    ? CalcRelation.of(
                            input, InputColumns.all(node.outputType()), normalize.filterCondition(), expressions)
                    : null;
        }
        return node instanceof Join join ? joins.derive(join) : null;
    }

    boolean has(PlanNode node) {
        return relations.containsKey(node.id());
    }

    /** Whether a node runs inside the operator of a later join. */
    boolean isMerged(PlanNode node) {
        return joins.isMerged(node);
    }

    /** Whether an exchange of the plan leads to nothing that needs its rows by key. */
    boolean isNeedless(Exchange exchange) {
        return has(exchange)
                && plan.readers(exchange).stream()
                        .map(edge -> plan.node(edge.target()))
                        .allMatch(reader -> has(reader) && reader instanceof ChangelogNormalize);
    }

    /** The nodes that the inputs of a join's operator come from, in their order. */
    List<Integer> inputsOf(Join join) {
        return joins.inputsOf(join);
    }

    /** The operators of a node of the part. For a scan, they follow its source. */
    List<OperatorTable.NamedFactory> operators(PlanNode node) {
        if (node instanceof TableSourceScan) {
            RowType type = Objects.requireNonNull(relations.get(node.id())).type();
            BitSet needed = Objects.requireNonNull(neededColumns.get(node.id()));
            return List.of(OperatorTable.NamedFactory.of(
                    CHANGES, new TableChangesOperator.Factory(node.id(), type, needed, takesUpdates(node))));
        } else if (node instanceof Join join) {
            return List.of(OperatorTable.NamedFactory.of(JOIN, joins.factory(join)));
        }
        Calc calc = node instanceof ChangelogNormalize normalize && normalize.filterCondition() != null
                ? new Calc(node.header(), InputColumns.all(node.outputType()), normalize.filterCondition())
                : node instanceof Calc planned ? planned : null;
        return calc == null
                ? List.of()
                : List.of(OperatorTable.NamedFactory.of(
                        "Calc",
                        CalcOperator.factory(
                                calc, inputs(node).findFirst().orElseThrow().outputType(), expressions)));
    }

    /** Whether all that reads a node's rows, apart from the joins of the part, was planned for the old rows of updates. */
    private boolean takesUpdates(PlanNode node) {
        return plan.readers(node).stream().allMatch(edge -> {
            PlanNode reader = plan.node(edge.target());
            return has(reader)
                    ? reader instanceof Join || takesUpdates(reader)
                    : sound.input(reader, edge.inputIndex()).updateBefore();
        });
    }
}
