package io.millrace.plan.changelog;

import io.millrace.plan.AsyncCalc;
import io.millrace.plan.Calc;
import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.ClockColumns;
import io.millrace.plan.Deduplicate;
import io.millrace.plan.DeltaJoin;
import io.millrace.plan.DropUpdateBefore;
import io.millrace.plan.Exchange;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GlobalWindowAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.GroupWindowAggregate;
import io.millrace.plan.IntervalJoin;
import io.millrace.plan.Join;
import io.millrace.plan.LookupJoin;
import io.millrace.plan.MiniBatchAssigner;
import io.millrace.plan.MultiJoin;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.ProcessTableFunction;
import io.millrace.plan.Rank;
import io.millrace.plan.Sink;
import io.millrace.plan.Sort;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.TemporalFilter;
import io.millrace.plan.TemporalJoin;
import io.millrace.plan.TemporalSort;
import io.millrace.plan.WatermarkAssigner;
import io.millrace.plan.WindowAggregate;
import io.millrace.plan.WindowDeduplicate;
import io.millrace.plan.WindowRank;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.postgres.EventValues;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.spec.JoinSpec;
import io.millrace.plan.spec.JoinType;
import io.millrace.plan.spec.RankRange;
import io.millrace.plan.spec.RankType;
import io.millrace.plan.spec.WindowProperty;
import io.millrace.plan.spec.WindowSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeCasts;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/**
 * The sets of columns in which no two rows of a node's result agree, with NULL equal to NULL. Unlike Flink's upsert keys, they say nothing
 * about the order in which changes arrive. The empty set is a key of a result with at most one row.
 */
public final class UniqueKeys {
    /** The hidden column of a table that has at most one row. It is a constant, so it adds nothing to a key. */
    public static final String SINGLE_ROW = "$row";

    /** Joins multiply the keys of their inputs; the shortest ones are kept. */
    private static final int MAX_KEYS = 32;

    private static final Comparator<BitSet> SHORTEST_FIRST = Comparator.comparingInt(BitSet::cardinality)
            .thenComparing((one, other) ->
                    Arrays.compare(one.stream().toArray(), other.stream().toArray()));

    private final Plan plan;
    private final boolean omitsConstants;
    private final Map<Integer, Keys> known = new HashMap<>();

    /** @param isComplete false behind a node whose keys are not derived here */
    private record Keys(List<BitSet> sets, boolean isComplete) {
        static final Keys NONE = new Keys(List.of(), true);

        boolean covers(BitSet columns) {
            return sets.stream().anyMatch(key -> contains(columns, key));
        }

        Keys without(BitSet constants) {
            List<BitSet> shorter =
                    sets.stream().map(key -> (BitSet) key.clone()).toList();
            shorter.forEach(key -> key.andNot(constants));
            return with(shorter);
        }

        /** Without keys that contain another one. */
        Keys with(List<BitSet> candidates) {
            List<BitSet> minimal = new ArrayList<>();
            for (BitSet key : candidates.stream().sorted(SHORTEST_FIRST).toList()) {
                if (minimal.size() < MAX_KEYS && minimal.stream().noneMatch(other -> contains(key, other))) {
                    minimal.add(key);
                }
            }
            return new Keys(minimal, isComplete);
        }
    }

    public UniqueKeys(Plan plan) {
        this(plan, false);
    }

    private UniqueKeys(Plan plan, boolean omitsConstants) {
        this.plan = plan;
        this.omitsConstants = omitsConstants;
        plan.nodes()
                .forEach(node -> known.put(
                        node.id(),
                        omitsConstants ? derive(node).without(ConstantColumns.of(plan, node)) : derive(node)));
    }

    /**
     * Leaves {@link ConstantColumns} out of keys, and so finds more of them. The keys of tables are not chosen by it, because they are part of
     * the format of existing topics.
     */
    public static UniqueKeys omittingConstants(Plan plan) {
        return new UniqueKeys(plan, true);
    }

    /** The shortest key of a node's result; among equally short ones that with the first columns. */
    public Optional<List<Integer>> shortest(PlanNode node) {
        return of(node.id()).sets().stream()
                .findFirst()
                .map(key -> key.stream().boxed().toList());
    }

    public boolean isUnique(PlanNode node, List<Integer> columns) {
        return of(node.id()).covers(bits(columns));
    }

    /** Whether a key that Flink claims is unique, or comes through a node about which only Flink knows. */
    public boolean admits(PlanNode node, List<Integer> upsertKey) {
        return isUnique(node, upsertKey) || !of(node.id()).isComplete();
    }

    private Keys of(int node) {
        return Objects.requireNonNull(known.get(node), "node");
    }

    private Keys input(PlanNode node, int input) {
        return of(node.inputs().get(input).sourceId());
    }

    private RowType inputType(PlanNode node, int input) {
        return plan.node(node.inputs().get(input).sourceId()).outputType();
    }

    private Keys derive(PlanNode node) {
        if (node instanceof TableSourceScan scan) {
            CatalogTable.Definition table = scan.source().table().definition();
            List<Integer> key = (table == null ? List.<String>of() : table.primaryKey())
                    .stream().map(scan.outputType().getFieldNames()::indexOf).toList();
            return key.isEmpty() || key.contains(-1) ? Keys.NONE : declared(node, key);
        } else if (node instanceof ChangelogNormalize normalize) {
            return declared(node, normalize.uniqueKeys());
        } else if (node instanceof Calc calc) {
            Keys input = input(node, 0);
            return projected(
                    omitsConstants ? input.without(ConstantColumns.ofFilteredInput(plan, calc)) : input,
                    calc.projection());
        } else if (node instanceof AsyncCalc calc) {
            return projected(input(node, 0), calc.projection());
        } else if (node instanceof GroupAggregate aggregate) {
            return Keys.NONE.with(List.of(first(aggregate.grouping().size())));
        } else if (node instanceof GlobalGroupAggregate aggregate) {
            return Keys.NONE.with(List.of(first(aggregate.grouping().size())));
        } else if (node instanceof WindowAggregate aggregate) {
            return windowed(node, aggregate.grouping(), aggregate.windowing().window(), aggregate.properties());
        } else if (node instanceof GlobalWindowAggregate aggregate) {
            return windowed(node, aggregate.grouping(), aggregate.windowing().window(), aggregate.properties());
        } else if (node instanceof GroupWindowAggregate aggregate) {
            return windowed(node, aggregate.grouping(), aggregate.windowing().window(), aggregate.properties());
        } else if (node instanceof Rank rank) {
            return ranked(rank);
        } else if (node instanceof Deduplicate deduplicate) {
            return adding(input(node, 0), bits(deduplicate.uniqueKeys()));
        } else if (node instanceof Join join) {
            return joined(node, join.join());
        } else if (node instanceof IntervalJoin join) {
            return joined(node, join.join());
        } else if (node instanceof LookupJoin join) {
            return join.lookupKeyContainsPrimaryKey() ? input(node, 0) : new Keys(List.of(), false);
        } else if (keepsRowsOfFirstInput(node)) {
            return input(node, 0);
        }
        return new Keys(
                List.of(),
                !(node instanceof MultiJoin || node instanceof DeltaJoin || node instanceof ProcessTableFunction));
    }

    /** Whether each row of the first input gives at most one row, which begins with its columns. */
    private static boolean keepsRowsOfFirstInput(PlanNode node) {
        return node instanceof Sink
                || node instanceof Exchange
                || node instanceof DropUpdateBefore
                || node instanceof WatermarkAssigner
                || node instanceof MiniBatchAssigner
                || node instanceof OverAggregate
                || node instanceof TemporalJoin
                || node instanceof TemporalFilter
                || node instanceof ClockColumns
                || node instanceof TemporalSort
                || node instanceof Sort
                || node instanceof WindowRank
                || node instanceof WindowDeduplicate;
    }

    private static Keys declared(PlanNode node, List<Integer> columns) {
        BitSet key = bits(columns);
        int constant = node.outputType().getFieldIndex(SINGLE_ROW);
        if (constant >= 0) {
            key.clear(constant);
        }
        return Keys.NONE.with(List.of(key));
    }

    private static Keys projected(Keys input, List<Expression> projection) {
        List<BitSet> keys = new ArrayList<>();
        for (BitSet key : input.sets()) {
            List<BitSet> choices = List.of(new BitSet());
            for (int column : key.stream().toArray()) {
                List<BitSet> copies = IntStream.range(0, projection.size())
                        .filter(output -> isCopyOf(projection.get(output), column))
                        .mapToObj(output -> bits(List.of(output)))
                        .toList();
                choices = input.with(unions(choices, copies)).sets();
            }
            keys.addAll(choices);
        }
        return input.with(keys);
    }

    /** Whether different values of a column give different values of an expression. */
    public static boolean isCopyOf(Expression expression, int column) {
        if (EventValues.isConversion(expression)) {
            return isCopyOf(((Call) expression).operands().get(0), column);
        } else if (expression instanceof Call call && call.calls("CAST")) {
            LogicalType from = call.operands().get(0).type();
            LogicalType to = call.type();
            boolean isSameTime = from.is(LogicalTypeFamily.TIMESTAMP)
                    && from.getTypeRoot() == to.getTypeRoot()
                    && LogicalTypeChecks.getPrecision(from) <= LogicalTypeChecks.getPrecision(to);
            return (isSameTime || LogicalTypeCasts.supportsInjectiveCast(from, to))
                    && isCopyOf(call.operands().get(0), column);
        }
        return expression instanceof InputReference reference && reference.index() == column;
    }

    private static Keys windowed(
            PlanNode node, List<Integer> grouping, WindowSpec window, List<WindowProperty> properties) {
        List<BitSet> keys = new ArrayList<>();
        for (int i = 0; i < properties.size(); i++) {
            boolean identifiesWindow = switch (properties.get(i).kind()) {
                case WINDOW_START -> !(window instanceof WindowSpec.Cumulative);
                case WINDOW_END, ROWTIME -> true;
                case PROCTIME, SLICE_END -> false;
            };
            if (identifiesWindow) {
                BitSet key = first(grouping.size());
                key.set(node.outputType().getFieldCount() - properties.size() + i);
                keys.add(key);
            }
        }
        return Keys.NONE.with(keys);
    }

    private Keys ranked(Rank rank) {
        Keys input = input(rank, 0);
        if (rank.rankType() != RankType.ROW_NUMBER) {
            return input;
        }
        BitSet key = bits(rank.partition());
        if (rank.range() instanceof RankRange.Constant range && range.start() == range.end()) {
            return adding(input, key);
        } else if (rank.outputRowNumber()) {
            key.set(rank.outputType().getFieldCount() - 1);
            return adding(input, key);
        }
        return input;
    }

    private Keys joined(PlanNode node, JoinSpec join) {
        Keys left = input(node, 0);
        Keys right = input(node, 1);
        JoinType type = join.joinType();
        if (type == JoinType.SEMI || type == JoinType.ANTI) {
            return left;
        }
        int width = inputType(node, 0).getFieldCount();
        List<BitSet> shifted = right.sets().stream()
                .map(key -> bits(key.stream().mapToObj(column -> column + width).toList()))
                .toList();
        List<BitSet> keys = new ArrayList<>(unions(left.sets(), shifted));
        if (type == JoinType.FULL) {
            // An unmatched row of each side may have a key that is all NULL.
            keys.removeIf(key -> key.stream()
                    .allMatch(column -> (column < width
                                    ? inputType(node, 0).getTypeAt(column)
                                    : inputType(node, 1).getTypeAt(column - width))
                            .isNullable()));
        }
        if ((type == JoinType.INNER || type == JoinType.LEFT) && right.covers(bits(join.rightKeys()))) {
            keys.addAll(left.sets());
        }
        if ((type == JoinType.INNER || type == JoinType.RIGHT) && left.covers(bits(join.leftKeys()))) {
            keys.addAll(shifted);
        }
        return new Keys(List.of(), left.isComplete() && right.isComplete()).with(keys);
    }

    private static Keys adding(Keys keys, BitSet key) {
        return keys.with(Stream.concat(keys.sets().stream(), Stream.of(key)).toList());
    }

    private static List<BitSet> unions(List<BitSet> ones, List<BitSet> others) {
        List<BitSet> unions = new ArrayList<>();
        for (BitSet one : ones) {
            for (BitSet other : others) {
                BitSet both = (BitSet) one.clone();
                both.or(other);
                unions.add(both);
            }
        }
        return unions;
    }

    private static boolean contains(BitSet columns, BitSet key) {
        return key.stream().allMatch(columns::get);
    }

    private static BitSet first(int count) {
        BitSet columns = new BitSet();
        columns.set(0, count);
        return columns;
    }

    private static BitSet bits(List<Integer> columns) {
        BitSet bits = new BitSet();
        columns.forEach(bits::set);
        return bits;
    }
}
