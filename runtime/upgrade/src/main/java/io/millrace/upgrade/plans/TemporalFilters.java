package io.millrace.upgrade.plans;

import io.millrace.plan.Calc;
import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.Correlate;
import io.millrace.plan.Deduplicate;
import io.millrace.plan.DropUpdateBefore;
import io.millrace.plan.Exchange;
import io.millrace.plan.Expand;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.Join;
import io.millrace.plan.LocalGroupAggregate;
import io.millrace.plan.MiniBatchAssigner;
import io.millrace.plan.MultiJoin;
import io.millrace.plan.NodeHeader;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Rank;
import io.millrace.plan.RowOrdinals;
import io.millrace.plan.Sink;
import io.millrace.plan.SinkMarker;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.TemporalFilter;
import io.millrace.plan.Union;
import io.millrace.plan.WatermarkAssigner;
import io.millrace.plan.changelog.ClockConditions;
import io.millrace.plan.changelog.UniqueKeys;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputColumns;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.expression.SearchRanges;
import io.millrace.plan.expression.Symbol;
import io.millrace.plan.spec.Ability;
import io.millrace.plan.spec.Distribution;
import io.millrace.plan.spec.Input;
import io.millrace.plan.spec.JoinSpec;
import io.millrace.plan.spec.JoinType;
import io.millrace.plan.spec.SourceTable;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Turns conditions on the clock into {@link TemporalFilter}s on the way to sinks that are {@linkplain SinkMarker#TEMPORAL_FILTERS marked}.
 *
 * <p>Only conditions whose rows reach the sink through nodes that accept retractions are turned. Nodes that other sinks read as well are
 * copied, so that those keep Flink's meaning: the condition is evaluated once, when the row arrives.
 */
final class TemporalFilters {
    private final Plan plan;
    /** The nodes whose result changes with the clock, if they lead to a marked sink. */
    private final Set<Integer> temporal = new HashSet<>();

    /** The nodes that are needed as they are, and those that are needed with temporal filters. */
    private final Set<Integer> plain = new HashSet<>();

    private final Set<Integer> maintained = new HashSet<>();
    private final Map<Integer, Integer> maintainedIds = new HashMap<>();
    private final Map<Integer, PlanNode> result = new LinkedHashMap<>();
    private int free;

    private TemporalFilters(Plan plan) {
        this.plan = plan;
        this.free = plan.freeId();
        for (PlanNode node : plan.nodes()) {
            boolean readsTemporal = node.inputs().stream().anyMatch(input -> temporal.contains(input.sourceId()));
            if (hasTemporalCondition(node) || (readsTemporal && acceptsRetractions(node))) {
                temporal.add(node.id());
            }
        }
    }

    static Plan inserted(Plan plan) {
        if (plan.nodes().stream().noneMatch(SinkMarker.TEMPORAL_FILTERS::isOn)) {
            return plan;
        }
        TemporalFilters filters = new TemporalFilters(plan);
        plan.roots().forEach(root -> filters.need(root, SinkMarker.TEMPORAL_FILTERS.isOn(root)));
        for (PlanNode node : plan.nodes()) {
            if (filters.plain.contains(node.id())) {
                filters.add(node);
            }
            if (filters.maintained.contains(node.id())) {
                filters.maintain(node);
            }
        }
        return new Plan(plan.flinkVersion(), List.copyOf(filters.result.values()));
    }

    private boolean hasTemporalCondition(PlanNode node) {
        if (node instanceof Calc calc) {
            return ClockConditions.of(calc.condition()).isTemporal();
        } else if (node instanceof ChangelogNormalize normalize) {
            return ClockConditions.of(normalize.filterCondition()).isTemporal();
        } else if (node instanceof TableSourceScan scan) {
            return !withoutClock(scan).equals(scan);
        }
        return node instanceof Join join
                && ClockConditions.conjuncts(join.join().nonEquiCondition()).stream()
                        .anyMatch(conjunct -> placeOf(conjunct, join) != Place.JOIN);
    }

    private static boolean acceptsRetractions(PlanNode node) {
        return node instanceof Sink
                || node instanceof Calc
                || node instanceof Correlate
                || node instanceof Expand
                || node instanceof Exchange
                || node instanceof Union
                || node instanceof DropUpdateBefore
                || node instanceof ChangelogNormalize
                || node instanceof WatermarkAssigner
                || node instanceof MiniBatchAssigner
                || node instanceof GroupAggregate
                || node instanceof LocalGroupAggregate
                || node instanceof GlobalGroupAggregate
                || node instanceof Join
                || node instanceof MultiJoin
                || node instanceof Rank
                || node instanceof RowOrdinals
                || (node instanceof Deduplicate deduplicate && deduplicate.isRowtime())
                || (node instanceof OverAggregate over && !over.followsTime());
    }

    private void need(PlanNode node, boolean isMarked) {
        boolean isMaintained = isMarked && temporal.contains(node.id());
        if ((isMaintained ? maintained : plain).add(node.id())) {
            node.inputs().forEach(input -> need(plan.node(input.sourceId()), isMaintained));
        }
    }

    private void maintain(PlanNode original) {
        int id = plain.contains(original.id()) ? free++ : original.id();
        List<Input> inputs = original.inputs().stream()
                .map(input ->
                        new Input(maintainedIds.getOrDefault(input.sourceId(), input.sourceId()), input.distribution()))
                .toList();
        PlanNode node = withHeader(original, original.header().as(id, original.outputType(), inputs));
        PlanNode last;
        if (!hasTemporalCondition(original)) {
            last = add(node);
        } else if (node instanceof Calc calc) {
            last = split(calc, new UniqueKeys(plan).shortest(original).orElse(List.of()));
        } else if (node instanceof ChangelogNormalize normalize) {
            add(new ChangelogNormalize(node.header(), normalize.uniqueKeys(), true, null));
            last = filter(node, ClockConditions.conjuncts(normalize.filterCondition()));
        } else if (node instanceof Join join) {
            last = split(join, (Join) original);
        } else {
            last = add(withHeader(withoutClock((TableSourceScan) original), node.header()));
        }
        maintainedIds.put(original.id(), last.id());
    }

    /** A source such as a file is given the conditions that its reader checks again. It must not drop rows that are valid later. */
    private TableSourceScan withoutClock(TableSourceScan scan) {
        List<Ability> abilities = new ArrayList<>();
        for (Ability ability : scan.source().abilities()) {
            abilities.add(
                    ability instanceof Ability.FilterPushDown pushed && isCheckedAgain(scan)
                            ? new Ability.FilterPushDown(pushed.predicates().stream()
                                    .filter(predicate -> !ClockConditions.readsClock(predicate))
                                    .toList())
                            : ability);
        }
        return new TableSourceScan(scan.header(), new SourceTable(scan.source().table(), abilities));
    }

    private boolean isCheckedAgain(TableSourceScan scan) {
        return plan.readers(scan).stream()
                .anyMatch(edge -> plan.node(edge.target()) instanceof Calc calc
                        && ClockConditions.of(calc.condition()).isTemporal());
    }

    /** Where a conjunct of a join's condition can be checked without changing the result. */
    private enum Place {
        JOIN,
        OUTPUT,
        LEFT_INPUT,
        RIGHT_INPUT
    }

    private Place placeOf(Expression conjunct, Join join) {
        JoinType type = join.join().joinType();
        if (!ClockConditions.of(conjunct).isTemporal()) {
            return Place.JOIN;
        }
        BitSet columns = new BitSet();
        InputColumns.add(conjunct, columns);
        int leftWidth = leftWidth(join);
        if (columns.length() <= leftWidth
                && Set.of(JoinType.INNER, JoinType.RIGHT, JoinType.SEMI).contains(type)) {
            return Place.LEFT_INPUT;
        } else if (columns.get(0, leftWidth).isEmpty() && type != JoinType.RIGHT && type != JoinType.FULL) {
            return Place.RIGHT_INPUT;
        }
        return type == JoinType.INNER ? Place.OUTPUT : Place.JOIN;
    }

    private int leftWidth(Join join) {
        return plan.node(join.inputs().get(0).sourceId()).outputType().getFieldCount();
    }

    private PlanNode split(Join join, Join original) {
        Map<Place, List<Expression>> conjuncts = new EnumMap<>(Place.class);
        for (Expression conjunct : ClockConditions.conjuncts(join.join().nonEquiCondition())) {
            Place place = placeOf(conjunct, original);
            conjuncts
                    .computeIfAbsent(place, key -> new ArrayList<>())
                    .add(place == Place.RIGHT_INPUT ? shifted(conjunct, -leftWidth(original)) : conjunct);
        }
        List<Input> inputs = new ArrayList<>();
        for (Place side : List.of(Place.LEFT_INPUT, Place.RIGHT_INPUT)) {
            Input input = join.inputs().get(inputs.size());
            PlanNode filtered = filter(added(input.sourceId()), conjuncts.getOrDefault(side, List.of()));
            inputs.add(new Input(filtered.id(), input.distribution()));
        }
        JoinSpec spec = join.join();
        Expression rest = ClockConditions.and(conjuncts.getOrDefault(Place.JOIN, List.of()));
        PlanNode joined = add(new Join(
                join.header().as(join.id(), join.outputType(), inputs),
                new JoinSpec(spec.joinType(), spec.leftKeys(), spec.rightKeys(), spec.filterNulls(), rest),
                join.leftUpsertKeys(),
                join.rightUpsertKeys()));
        return filter(joined, conjuncts.getOrDefault(Place.OUTPUT, List.of()));
    }

    private static Expression shifted(Expression expression, int by) {
        return InputColumns.moved(expression, column -> column + by);
    }

    /** Filters rows that have passed an exchange already. */
    private PlanNode filter(PlanNode input, List<Expression> conjuncts) {
        if (conjuncts.isEmpty()) {
            return input;
        }
        RowType type = input.outputType();
        NodeHeader header = header("stream-exec-calc", "Calc", type, input, new Distribution.Unknown());
        return split(new Calc(header, columnsOf(type), ClockConditions.and(conjuncts)), List.of());
    }

    /**
     * A calc that computes the operands of the conditions once for each row, the filter, and a calc that drops those operands.
     *
     * @param key the columns by which changes have to stay in order; empty if there are none
     */
    private PlanNode split(Calc calc, List<Integer> key) {
        ClockConditions conditions = ClockConditions.of(calc.condition());
        List<Expression> columns = new ArrayList<>(calc.projection());
        Set<Integer> operands = new TreeSet<>();
        Stream.concat(conditions.rising().stream(), conditions.falling().stream())
                .forEach(conjunct -> addOperands(conjunct, columns, operands));
        List<RowType.RowField> fields = new ArrayList<>(calc.outputType().getFields());
        while (fields.size() < columns.size()) {
            fields.add(new RowType.RowField(
                    "operand " + fields.size(), columns.get(fields.size()).type()));
        }
        RowType type = new RowType(false, fields);
        PlanNode last = add(new Calc(
                calc.header().as(calc.id(), type, calc.inputs()), columns, ClockConditions.and(conditions.others())));
        if (!isSharded(last)) {
            // A retraction may come from another split than its row, and splits end while their rows still have to
            // expire.
            List<Integer> by = key.isEmpty() ? List.copyOf(operands) : key;
            Distribution spread = by.isEmpty() ? new Distribution.Singleton() : new Distribution.Hash(by);
            last = add(new Exchange(header("stream-exec-exchange", "Exchange", type, last, spread)));
        }
        last = add(new TemporalFilter(
                header("temporal-filter", "TemporalFilter", type, last, new Distribution.Unknown()),
                overClock(conditions.rising(), columns),
                overClock(conditions.falling(), columns)));
        if (columns.size() == calc.projection().size()) {
            return last;
        }
        NodeHeader header = header("stream-exec-calc", "Calc", calc.outputType(), last, new Distribution.Unknown());
        return add(new Calc(header, columnsOf(calc.outputType()), null));
    }

    private static void addOperands(Expression expression, List<Expression> columns, Set<Integer> operands) {
        if (ClockConditions.readsClock(expression)) {
            ((Call) expression).operands().forEach(operand -> addOperands(operand, columns, operands));
        } else if (!isConstant(expression)) {
            if (!columns.contains(expression)) {
                columns.add(expression);
            }
            operands.add(columns.indexOf(expression));
        }
    }

    private static boolean isConstant(Expression expression) {
        return expression instanceof Literal || expression instanceof Symbol || expression instanceof SearchRanges;
    }

    private static @Nullable Expression overClock(List<Expression> conjuncts, List<Expression> columns) {
        return ClockConditions.and(
                conjuncts.stream().map(conjunct -> overClock(conjunct, columns)).toList());
    }

    private static Expression overClock(Expression expression, List<Expression> columns) {
        if (!ClockConditions.readsClock(expression)) {
            return isConstant(expression)
                    ? expression
                    : new InputReference(columns.indexOf(expression), expression.type());
        }
        Call call = (Call) expression;
        if (!ClockConditions.isClock(call)) {
            return call.mapChildren(operand -> overClock(operand, columns));
        } else if (call.calls("UNIX_TIMESTAMP")) {
            return new InputReference(columns.size() + 1, TemporalFilter.SECONDS);
        }
        Expression instant = new InputReference(columns.size(), TemporalFilter.INSTANT);
        return call.type().is(LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE)
                ? instant
                : new Call(new FunctionIdentifier.BuiltIn("CAST", 1, "SPECIAL"), List.of(instant), call.type());
    }

    private boolean isSharded(PlanNode node) {
        return node instanceof Exchange
                || (!node.inputs().isEmpty()
                        && node.inputs().stream().allMatch(input -> isSharded(added(input.sourceId()))));
    }

    private NodeHeader header(String type, String name, RowType outputType, PlanNode input, Distribution spread) {
        String description = name + "(select=" + outputType.getFieldNames() + ")";
        return new NodeHeader(
                free++, type, 1, outputType, description, List.of(new Input(input.id(), spread)), Map.of(), List.of());
    }

    private static List<Expression> columnsOf(RowType type) {
        return IntStream.range(0, type.getFieldCount())
                .<Expression>mapToObj(column -> new InputReference(column, type.getTypeAt(column)))
                .toList();
    }

    private PlanNode add(PlanNode node) {
        result.put(node.id(), node);
        return node;
    }

    private PlanNode added(int id) {
        return Objects.requireNonNull(result.get(id), "node");
    }

    /** Every node is a record whose first component is its header. */
    private static PlanNode withHeader(PlanNode node, NodeHeader header) {
        RecordComponent[] components = node.getClass().getRecordComponents();
        Object[] values = new Object[components.length];
        try {
            for (int i = 0; i < values.length; i++) {
                values[i] = i == 0 ? header : components[i].getAccessor().invoke(node);
            }
            Class<?>[] types =
                    Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
            return node.getClass().getConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("A plan node cannot be copied: " + node.description(), e);
        }
    }
}
