package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.optimizer.logical.Aggregation;
import io.millrace.optimizer.logical.WindowNode;
import io.millrace.plan.spec.Exclusion;
import io.millrace.plan.spec.WindowBound;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.value.BuiltIns;
import io.millrace.planner.postgres.value.Casts;
import io.millrace.planner.postgres.value.Functions;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** One call with an OVER clause. */
final class Windows {
    static final Set<String> FUNCTIONS = Set.of(
            "row_number",
            "rank",
            "dense_rank",
            "percent_rank",
            "cume_dist",
            "ntile",
            "lag",
            "lead",
            "first_value",
            "last_value",
            "nth_value");

    private static final Expr.Frame DEFAULT_FRAME = new Expr.Frame(
            Expr.Frame.Unit.RANGE, new Expr.Bound(-1, null), new Expr.Bound(0, null), Exclusion.NO_OTHERS);

    private final Casts casts;
    private final ExpressionBinder operands;
    private final List<Value> partition;
    private final List<Block.Order> order;
    private final List<Block.Order> inputOrder;
    private final Expr.Frame frame;
    private final WindowCalls calls;
    /** That of the sort key of a RANGE with an offset. */
    private final Type rangeType;

    /** @param operands binds what stands within the call and the window */
    Windows(Casts casts, ExpressionBinder operands, Expr.Window given, ExpressionBinder.SelectList query) {
        Expr.Window window = complete(given, query.windows());
        this.inputOrder = query.inputOrder();
        this.casts = casts;
        this.operands = operands;
        this.partition = window.partition().stream()
                .map(operands::bind)
                .filter(value -> !value.isConstant())
                .map(casts::identity)
                .toList();
        this.frame = window.frame() == null ? DEFAULT_FRAME : window.frame();
        this.calls = query.windowCalls();
        if (frame.unit() == Expr.Frame.Unit.GROUPS && window.order().isEmpty()) {
            throw new Invalid("A GROUPS frame needs an ORDER BY", null);
        } else if (frame.unit() != Expr.Frame.Unit.RANGE || !frame.hasOffset()) {
            this.order = operands.order(window.order());
            this.rangeType = Type.INT8;
        } else if (window.order().size() == 1) {
            Expr.SortKey key = window.order().get(0);
            Value value = casts.resolved(operands.bind(key.value()));
            this.order = List.of(new Block.Order(
                    value.kind() == Kind.DATE ? casts.to(value, Kind.TIMESTAMP) : casts.sortable(value),
                    -1,
                    key.isDescending(),
                    key.isNullFirst()));
            this.rangeType = value.type();
        } else {
            throw new Invalid("A RANGE with an offset needs exactly one column in ORDER BY", null);
        }
    }

    /** Whether a call has a window without ORDER BY, and its result depends on the order of the rows. */
    static boolean usesInputOrder(Expr.Call call, Map<String, Expr.Window> named) {
        Expr.Window given = call.modifiers().over();
        if (given == null) {
            return false;
        }
        Expr.Window window = complete(given, named);
        Expr.Frame frame = window.frame();
        return window.order().isEmpty()
                && (FUNCTIONS.contains(call.name())
                        || Aggregates.collects(call.name())
                        || (frame != null && frame.unit() == Expr.Frame.Unit.ROWS && !frame.isUnbounded()));
    }

    private static Expr.Window complete(Expr.Window window, Map<String, Expr.Window> named) {
        if (window.base() == null) {
            return window;
        }
        Map<String, Expr.Window> others = new HashMap<>(named);
        Expr.Window found = others.remove(window.base());
        if (found == null) {
            throw window.at().error("Window '" + window.base() + "' does not exist", null);
        }
        Expr.Window base = complete(found, others);
        boolean refines = !window.order().isEmpty() || window.frame() != null;
        if (!window.partition().isEmpty()
                || (!window.order().isEmpty() && !base.order().isEmpty())
                || (refines && base.frame() != null)) {
            throw window.at().error("A window cannot override the clauses of window '" + window.base() + "'", null);
        }
        return new Expr.Window(
                window.at(),
                null,
                base.partition(),
                window.order().isEmpty() ? base.order() : window.order(),
                refines ? window.frame() : base.frame());
    }

    /** An aggregate over the frame. A sum is kept with its count, so that rows can leave it. */
    Value over(Aggregation call) {
        if (!call.calls("SUM") || call.isDistinct()) {
            return calls.add(window(frame, false), call);
        }
        Value summand = Value.of(call.arguments().get(0));
        Value hasRows =
                BuiltIns.test(">", over(Aggregates.unplaced("COUNT", Type.INT8, summand)), Literals.of(0L, Type.INT8));
        return BuiltIns.onlyIf(
                hasRows, over(Aggregates.unplaced("$SUM0", Type.of(call.result().type()), summand)));
    }

    Value call(String name, List<Value> arguments) {
        int least = Set.of("ntile", "lag", "lead", "first_value", "last_value").contains(name)
                ? 1
                : name.equals("nth_value") ? 2 : 0;
        if (arguments.size() < least || arguments.size() > (name.equals("lag") || name.equals("lead") ? 3 : least)) {
            throw Functions.noSuchForm(name, arguments, List.of());
        }
        String function = name.toUpperCase(Locale.ROOT);
        return switch (name) {
            case "row_number" -> ordered(function, Type.INT8);
            case "rank", "dense_rank" -> order.isEmpty() ? Literals.of(1L, Type.INT8) : ordered(function, Type.INT8);
            case "percent_rank", "cume_dist" ->
                order.isEmpty()
                        ? Literals.of(name.equals("cume_dist") ? 1.0 : 0.0, Type.FLOAT8)
                        : ordered(function, Type.FLOAT8);
            case "ntile" ->
                arguments.get(0).isNull()
                        ? Literals.of(null, Type.INT4)
                        : ordered(function, Type.INT8, Literals.integer(positive(arguments.get(0))))
                                .castTo(Type.INT4);
            case "lag", "lead" -> neighbor(name.equals("lag"), arguments);
            default ->
                nth(
                        casts.resolved(arguments.get(0)),
                        name.equals("nth_value") ? positive(arguments.get(1)) : 1,
                        name.equals("last_value"));
        };
    }

    private int positive(Value value) {
        if (!(casts.implicit(value, Kind.INT4).value() instanceof Integer count) || count < 1) {
            throw new Invalid("The count must be a constant greater than zero", null);
        }
        return count;
    }

    private Value neighbor(boolean isLag, List<Value> arguments) {
        Value given = arguments.size() > 1 ? casts.implicit(arguments.get(1), Kind.INT4) : Literals.integer(1);
        List<Value> values = casts.unified(
                arguments.size() > 2 ? List.of(arguments.get(0), arguments.get(2)) : List.of(arguments.get(0)));
        Value value = values.get(0);
        if (!(given.value() instanceof Integer offset)) {
            return ordered(
                    isLag ? "LAG" : "LEAD",
                    value.type(),
                    concat(List.of(value, given), values.subList(1, values.size()))
                            .toArray(Value[]::new));
        } else if (offset == 0) {
            return value;
        }
        String function = isLag == (offset > 0) ? "LAG" : "LEAD";
        Value distance = Literals.integer(Math.abs((long) offset));
        Value neighbor = ordered(function, value.type(), value, distance);
        return values.size() == 1 || values.get(1).isNull()
                ? neighbor
                : BuiltIns.choice(
                        BuiltIns.test("IS NULL", ordered(function, Type.BOOL, Literals.bool(true), distance)),
                        values.get(1),
                        neighbor);
    }

    /** The engine's FIRST_VALUE and LAST_VALUE skip NULL.   The last value is the first of the window in reverse. */
    private Value nth(Value value, int n, boolean isLast) {
        if (isLast
                && frame.unit() == Expr.Frame.Unit.ROWS
                && frame.end().direction() == 0
                && frame.exclusion() == Exclusion.NO_OTHERS) {
            return value;
        }
        WindowCalls.Window window = window(
                isLast
                        ? new Expr.Frame(
                                frame.unit(), opposite(frame.end()), opposite(frame.start()), frame.exclusion())
                        : frame,
                true);
        List<Block.Order> keys = isLast
                ? map(
                        window.order(),
                        key -> new Block.Order(key.value(), key.column(), !key.isDescending(), !key.isNullFirst()))
                : window.order();
        return calls.add(
                new WindowCalls.Window(partition, keys, window.frame()),
                Aggregates.unplaced(
                        Aggregates.extra("nth_value", List.of()), value.type(), value, Literals.integer(n)));
    }

    private static Expr.Bound opposite(Expr.Bound bound) {
        return new Expr.Bound(-bound.direction(), bound.offset());
    }

    /** Without an ORDER BY, the rows are in that of their function, or else in that of their first column. */
    private List<Block.Order> someOrder() {
        List<Block.Order> known = order.isEmpty() ? inputOrder : order;
        return known.isEmpty()
                ? operands.anyColumn().map(Block.Order::ascending).stream().toList()
                : known;
    }

    private Value ordered(String function, Type type, Value... arguments) {
        return calls.add(
                new WindowCalls.Window(
                        partition,
                        someOrder(),
                        function.equals("ROW_NUMBER") ? WindowNode.Frame.ROWS_SO_FAR : WindowCalls.PEERS_SO_FAR),
                Aggregates.unplaced(function, type, arguments));
    }

    /** @param needsOrder whether the result depends on the order of the rows in the frame */
    private WindowCalls.Window window(Expr.Frame used, boolean needsOrder) {
        WindowNode.Frame bound = new Frames(casts, operands).bind(used, rangeType);
        boolean needsPeers = frame.exclusion() == Exclusion.GROUP
                || frame.exclusion() == Exclusion.TIES
                || frame.unit() == Expr.Frame.Unit.GROUPS;
        if (!order.isEmpty() || needsPeers) {
            return new WindowCalls.Window(partition, order, bound);
        } else if (bound.isRows() && !frame.isUnbounded()) {
            return new WindowCalls.Window(partition, someOrder(), bound);
        }
        List<Block.Order> keys = needsOrder ? someOrder() : inputOrder;
        return new WindowCalls.Window(
                partition,
                keys,
                new WindowNode.Frame(
                        !keys.isEmpty(),
                        new WindowBound.UnboundedPreceding(),
                        new WindowBound.UnboundedFollowing(),
                        frame.exclusion()));
    }
}
