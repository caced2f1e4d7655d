package io.millrace.optimizer.physical;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.range;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.FALSE;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.bigint;

import io.millrace.optimizer.clock.ClockPlacement;
import io.millrace.optimizer.logical.AggregateNode;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.ExpandNode;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.InsertNode;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.Keys;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.LogicalPlan;
import io.millrace.optimizer.logical.LookupJoinNode;
import io.millrace.optimizer.logical.MatchNode;
import io.millrace.optimizer.logical.OrdinalsNode;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.optimizer.logical.ProcessFunctionNode;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.RecursionNode;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.optimizer.logical.SetOperationNode;
import io.millrace.optimizer.logical.SharedNode;
import io.millrace.optimizer.logical.SortNode;
import io.millrace.optimizer.logical.TableFunctionNode;
import io.millrace.optimizer.logical.TemporalJoinNode;
import io.millrace.optimizer.logical.TimeWindowNode;
import io.millrace.optimizer.logical.TopNNode;
import io.millrace.optimizer.logical.UpsertNode;
import io.millrace.optimizer.logical.ValuesNode;
import io.millrace.optimizer.logical.WatermarkNode;
import io.millrace.optimizer.logical.WindowNode;
import io.millrace.optimizer.logical.WorkingTableNode;
import io.millrace.plan.Plan;
import io.millrace.plan.Recursion;
import io.millrace.plan.Union;
import io.millrace.plan.Values;
import io.millrace.plan.WorkingTable;
import io.millrace.plan.changelog.Fallibility;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.Literal;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.connector.ChangelogMode;

/**
 * Chooses operators from the sources up. That is one step with deriving {@link StreamTraits} and {@link TimeAttributes}, because each depends on
 * the other: a join is an interval join only over append-only inputs with time attributes, and only then does its output have them.
 */
public final class Lowering {
    final PlanningContext context;
    final Drafts drafts;
    final Calcs calcs;

    /** Whether a top-N deletes and inserts a row whose rank changes, instead of updating each rank. */
    final boolean keepsKeysOfRankedRows;

    private final LogicalPlan plan;
    private final IdentityHashMap<LogicalNode, Map<Goal, RowStream>> lowered = new IdentityHashMap<>();

    private Lowering(LogicalPlan plan, PlanningContext context, Drafts drafts, boolean keepsKeysOfRankedRows) {
        this.keepsKeysOfRankedRows = keepsKeysOfRankedRows;
        this.plan = plan;
        this.context = context;
        this.drafts = drafts;
        this.calcs = new Calcs(context, drafts);
    }

    /** @param plan has neither dependent joins nor other set operations than {@code UNION ALL} */
    public static Plan plan(LogicalPlan plan, PlanningContext context) {
        Drafts drafts = new Drafts(context.settings());
        Sinks sinks = new Sinks(new Lowering(plan, context, drafts, false), new Lowering(plan, context, drafts, true));
        return PlanAssembly.of(sinks.of(map(plan.roots(), InsertNode.class::cast)));
    }

    /** A caller may try several goals: only the operators that reach a sink become part of the plan. */
    RowStream lower(LogicalNode node, Goal goal) {
        try {
            return lowered.computeIfAbsent(node, key -> new EnumMap<>(Goal.class))
                    .computeIfAbsent(goal, key -> goal == Goal.MAINTAINED ? maintained(node) : choose(node, goal));
        } catch (PlanningException e) {
            throw e.in(node, context);
        }
    }

    /** Those that a table takes if a function's rows go straight to it. */
    ChangelogMode preferredChanges(ProcessFunctionNode function) {
        for (LogicalNode root : plan.roots()) {
            LogicalNode input = root.inputs().get(0);
            if (function.equals(input instanceof ProjectNode project ? project.input() : input)) {
                return ((InsertNode) root).target().accepted().apply(ChangelogMode.all());
            }
        }
        return ChangelogMode.all();
    }

    private RowStream maintained(LogicalNode node) {
        return new ClockPlacement(context)
                .rewrite(node)
                .map(rewritten -> calcs.select(lower(rewritten, Goal.MAINTAINED), node.columns(), node.columns()))
                .orElseGet(() -> choose(node, Goal.MAINTAINED));
    }

    private RowStream choose(LogicalNode node, Goal goal) {
        if (node instanceof ScanNode scan) {
            return new Scans(this).scan(scan, TRUE, Long.MAX_VALUE);
        } else if (node instanceof WatermarkNode watermark) {
            return new Scans(this).watermark(watermark);
        } else if (node instanceof UpsertNode upsert) {
            return goal == Goal.VERSIONS ? lower(upsert.input(), goal) : new Scans(this).normalize(upsert, TRUE);
        } else if (node instanceof ValuesNode values) {
            return values(values.columns(), values.rows(), StreamTraits.INSERTS);
        } else if (node instanceof SharedNode shared) {
            return calcs.project(lower(shared.definition().root(), goal), shared.assignments());
        } else if (node instanceof ProjectNode project) {
            return goal.filtersByClock()
                    ? new ClockFilters(this, goal).project(project)
                    : calcs.project(lower(project.input(), goal), project.assignments());
        } else if (node instanceof FilterNode filter) {
            return filter(filter, goal.belowFilter());
        } else if (node instanceof SetOperationNode set && set.isAll() && set.kind() == SetOperationNode.Kind.UNION) {
            return union(zip(
                    set.inputs(),
                    set.arguments(),
                    (input, arguments) -> calcs.select(lower(input, goal.belowFilter()), arguments, set.columns())));
        } else if (node instanceof ExpandNode expand) {
            return new Aggregates(this).expand(expand, goal.belowFilter());
        } else if (node instanceof AggregateNode aggregate) {
            return new TimeWindows(this)
                    .aggregate(aggregate)
                    .orElseGet(() -> new Aggregates(this).group(aggregate, goal.belowState()));
        } else if (node instanceof TimeWindowNode windows) {
            return new TimeWindows(this).assign(windows);
        } else if (node instanceof JoinNode join) {
            return new Joins(this).join(join, goal.belowState());
        } else if (node instanceof TemporalJoinNode join) {
            return new Joins(this).temporal(join);
        } else if (node instanceof LookupJoinNode join) {
            return new LookupJoins(this).join(join);
        } else if (node instanceof TopNNode top) {
            return new Ranks(this).top(top, goal);
        } else if (node instanceof WindowNode window) {
            return new OrderedOperators(this).over(window, goal.belowState());
        } else if (node instanceof SortNode sort) {
            return new OrderedOperators(this).sort(sort);
        } else if (node instanceof MatchNode match) {
            return new OrderedOperators(this).match(match);
        } else if (node instanceof TableFunctionNode call) {
            return new FunctionCalls(this).lateral(call, goal.belowFilter());
        } else if (node instanceof ProcessFunctionNode call) {
            return new FunctionCalls(this).process(call);
        } else if (node instanceof OrdinalsNode ordinals) {
            return new Ranks(this).ordinals(ordinals, goal.belowState());
        } else if (node instanceof RecursionNode recursion) {
            return recursion(recursion, goal.belowState());
        } else if (node instanceof WorkingTableNode table) {
            return drafts.create("millrace-working-table", table.columns())
                    .describe("select", Drafts.names(table.columns()))
                    .build(
                            StreamTraits.of(false, true, Encoding.RETRACTIONS, Keys.NONE),
                            header -> new WorkingTable(header, table.name()));
        }
        throw new IllegalArgumentException(
                "No operator computes a " + node.getClass().getSimpleName());
    }

    private RowStream values(List<Column> columns, List<List<Literal>> rows, StreamTraits traits) {
        if (columns.isEmpty()) {
            return values(List.of(calcs.placeholder().column()), map(rows, row -> List.of(bigint(0))), traits);
        }
        return drafts.create("stream-exec-values", columns)
                .describe("tuples", rows)
                .build(traits, header -> new Values(header, rows));
    }

    private RowStream filter(FilterNode filter, Goal goal) {
        Expression condition = filter.condition();
        if (filter.input() instanceof UpsertNode upsert
                && context.effects().isImmutable(condition)
                && !Fallibility.canFail(condition)) {
            return new Scans(this).normalize(upsert, condition);
        }
        RowStream input = filter.input() instanceof ScanNode scan
                ? new Scans(this).scan(scan, condition, Long.MAX_VALUE)
                : lower(filter.input(), goal);
        return condition.equals(FALSE)
                ? values(
                        input.columns(),
                        List.of(),
                        StreamTraits.INSERTS
                                .withWindows(input.traits().windows())
                                .withKeys(input.traits().upsertKeys()))
                : filter(input, condition, goal);
    }

    RowStream filter(RowStream input, Expression condition, Goal goal) {
        return goal.filtersByClock()
                ? new ClockFilters(this, goal).filter(input, condition)
                : calcs.filter(input, condition);
    }

    /** The inputs have the same columns. */
    RowStream union(List<RowStream> given) {
        RowStream first = given.get(0);
        List<RowStream> inputs = map(
                given,
                input -> calcs.ordinary(
                        input,
                        column -> input.isTime(column)
                                && given.stream().anyMatch(other -> other.timeKind(column) != input.timeKind(column))));
        List<Column> columns = map(range(first.columns().size()), i -> {
            Column column = inputs.get(0).columns().get(i);
            return inputs.stream()
                            .anyMatch(input -> input.columns().get(i).type().isNullable())
                    ? column.nullable()
                    : column;
        });
        Map<Integer, StreamTraits.WindowColumn> windows =
                new HashMap<>(first.traits().windows());
        inputs.forEach(
                input -> windows.entrySet().retainAll(input.traits().windows().entrySet()));
        StreamTraits traits = StreamTraits.of(
                inputs.stream().anyMatch(input -> input.traits().updates()),
                inputs.stream().anyMatch(input -> input.traits().deletes()),
                Encoding.UPSERTS,
                Keys.NONE);
        Drafts.Builder union = drafts.create("stream-exec-union", columns).describe("union", Drafts.names(columns));
        inputs.forEach(union::reading);
        return union.build(traits.retracting(Keys.NONE).withWindows(windows), header -> new Union(header));
    }

    private RowStream recursion(RecursionNode node, Goal goal) {
        RowStream terms = calcs.ordinary(
                calcs.select(lower(node.input(), goal), node.operands(), node.columns()), column -> true);
        return drafts.create("millrace-recursion", node.columns())
                .readingByKey(terms, List.of())
                .describe("all", node.keepsDuplicates())
                .describe("select", Drafts.names(node.columns()))
                .build(
                        StreamTraits.of(false, true, Encoding.RETRACTIONS, Keys.NONE),
                        header -> new Recursion(
                                header, node.name(), node.keepsDuplicates(), terms.positions(node.columns())));
    }
}
