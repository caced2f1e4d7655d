package io.millrace.planner.postgres;

import io.millrace.planner.postgres.syntax.Expr;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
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

    private static final Expr.Frame DEFAULT_FRAME =
            new Expr.Frame(true, new Expr.Bound(-1, null), new Expr.Bound(0, null));
    private static final Expr.Frame WHOLE = new Expr.Frame(false, new Expr.Bound(-1, null), new Expr.Bound(1, null));

    private final Casts casts;
    private final ExpressionTranslator operands;
    private final List<Value> partition;
    private final List<Block.Order> order;
    private final List<Block.Order> inputOrder;
    private final Expr.Frame frame;

    /** @param operands translates what stands within the call and the window */
    Windows(Casts casts, ExpressionTranslator operands, Expr.Window given, ExpressionTranslator.SelectList query) {
        Expr.Window window = complete(given, query.windows());
        this.inputOrder = query.inputOrder();
        this.casts = casts;
        this.operands = operands;
        this.partition = window.partition().stream()
                .map(operands::translate)
                .filter(value -> !value.isConstant())
                .map(casts::groupable)
                .toList();
        this.order = operands.order(window.order());
        this.frame = window.frame() == null ? DEFAULT_FRAME : window.frame();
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
                        || (frame != null && !frame.isRange() && !frame.equals(WHOLE)));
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

    /** An aggregate over the frame. */
    Value over(Value call) {
        return framed(call, order, frame);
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
            case "row_number" -> ordered("ROW_NUMBER()", Type.INT8);
            case "rank", "dense_rank" ->
                order.isEmpty() ? Literals.of(1L, Type.INT8) : ordered(function + "()", Type.INT8);
            case "percent_rank", "cume_dist" ->
                order.isEmpty()
                        ? Literals.of(name.equals("cume_dist") ? 1.0 : 0.0, Type.FLOAT8)
                        : ordered(function + "()", Type.FLOAT8);
            case "ntile" ->
                ordered("NTILE(" + positive(arguments.get(0)) + ")", Type.INT8).cast(Type.INT4);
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
        if (!((arguments.size() > 1 ? casts.implicit(arguments.get(1), Kind.INT4) : Literals.integer(1)).value()
                instanceof Integer offset)) {
            throw Invalid.unsupported("An offset that is not a constant", null);
        }
        List<Value> values = casts.unified(
                arguments.size() > 2 ? List.of(arguments.get(0), arguments.get(2)) : List.of(arguments.get(0)));
        String function = isLag == (offset > 0) ? "LAG" : "LEAD";
        Value value = values.get(0);
        if (offset == 0) {
            return value;
        }
        long distance = Math.abs((long) offset);
        Value neighbor = ordered(function + "(" + value.sql() + ", " + distance + ")", value.type());
        if (values.size() == 1 || values.get(1).isNull()) {
            return neighbor;
        }
        // With a default of its own, Flink takes the result for NOT NULL although the neighbor's value can be NULL.
        Value exists = ordered(function + "(TRUE, " + distance + ")", Type.BOOL);
        return Value.of("(CASE WHEN $0 IS NULL THEN $1 ELSE $2 END)", value.type(), exists, values.get(1), neighbor);
    }

    /** Flink's FIRST_VALUE and LAST_VALUE skip NULL. The last value is the first of the window in reverse. */
    private Value nth(Value value, int n, boolean isReversed) {
        Value call = Value.of("NTH_VALUE(" + value.sql() + ", " + n + ")", value.type());
        Expr.Frame used = order.isEmpty() && frame.isRange() ? WHOLE : frame;
        if (!isReversed) {
            return framed(call, someOrder(), used);
        } else if (!used.isRange() && used.end().direction() == 0) {
            return value;
        }
        List<Block.Order> reversed = someOrder().stream()
                .map(key -> new Block.Order(key.value(), key.column(), !key.isDescending(), !key.isNullFirst()))
                .toList();
        return framed(call, reversed, new Expr.Frame(used.isRange(), mirrored(used.end()), mirrored(used.start())));
    }

    private static Expr.Bound mirrored(Expr.Bound bound) {
        return new Expr.Bound(-bound.direction(), bound.offset());
    }

    /** Without an ORDER BY, Flink needs some order. */
    private List<Block.Order> someOrder() {
        List<Block.Order> known = order.isEmpty() ? inputOrder : order;
        return known.isEmpty() ? List.of(new Block.Order(operands.anyColumn(), 0, false, false)) : known;
    }

    private Value ordered(String call, Type type) {
        return window(Value.of(call, type), SortKeys.kept(someOrder()), "");
    }

    private Value framed(Value call, List<Block.Order> keys, Expr.Frame used) {
        boolean hasOffset = used.start().offset() != null || used.end().offset() != null;
        boolean isWhole =
                !hasOffset && used.start().direction() < 0 && used.end().direction() > 0;
        if (used.isRange() && hasOffset && keys.size() != 1) {
            throw new Invalid("A RANGE with an offset needs exactly one column in ORDER BY", null);
        } else if (keys.isEmpty() && (used.isRange() || isWhole)) {
            return inputOrder.isEmpty() ? window(call, keys, "") : framed(call, inputOrder, WHOLE);
        }
        List<Block.Order> sorted = keys.isEmpty() ? someOrder() : keys;
        Block.Order first = sorted.get(0);
        if (used.isRange() && hasOffset && first.value().kind() == Kind.DATE) {
            sorted = List.of(new Block.Order(
                    casts.to(first.value(), Kind.TIMESTAMP), 0, first.isDescending(), first.isNullFirst()));
        }
        Type range = used.isRange() ? sorted.get(0).value().type() : Type.INT8;
        return window(
                call,
                used.isRange() && hasOffset ? sorted : SortKeys.kept(sorted),
                (used.isRange() ? " RANGE" : " ROWS") + " BETWEEN " + bound(used.start(), range) + " AND "
                        + bound(used.end(), range));
    }

    private String bound(Expr.Bound bound, Type range) {
        Expr offset = bound.offset();
        String direction = bound.direction() < 0 ? " PRECEDING" : " FOLLOWING";
        if (offset == null) {
            return bound.direction() == 0 ? "CURRENT ROW" : "UNBOUNDED" + direction;
        }
        return Invalid.at(offset.at(), () -> distance(operands.translate(offset), range)) + direction;
    }

    private String distance(Value offset, Type range) {
        if (!range.kind().isTimestamp()) {
            if (!range.kind().isNumber()
                    || !(casts.implicit(offset, Kind.INT8).value() instanceof Long count)
                    || count < 0) {
                throw Invalid.unsupported("An offset that is not a constant whole number", null);
            }
            return count.toString();
        }
        String literal = Literals.dayTime(TimeOperators.fixedLength(casts, offset, "The offset"));
        boolean hasDays = Objects.requireNonNull(TimeOperators.constant(casts.to(offset, Kind.INTERVAL)))
                        .days()
                != 0;
        if (literal == null || (hasDays && !casts.hasEqualDays(range))) {
            throw Invalid.unsupported(
                    "This offset",
                    "It has whole milliseconds and fewer than 1,000 days. In a time zone with daylight saving time, give it in hours.");
        }
        return literal;
    }

    private Value window(Value call, List<Block.Order> keys, String frameClause) {
        List<Value> groups = new ArrayList<>(partition);
        if (keys.isEmpty() && SortKeys.mayBeConstant(call) && groups.stream().allMatch(SortKeys::mayBeConstant)) {
            groups.add(SortKeys.PEER);
        }
        String partitionClause = groups.isEmpty()
                ? ""
                : "PARTITION BY " + FlinkText.list(groups.stream().map(Value::sql));
        return Value.of(
                "(" + call.sql() + " OVER (" + (partitionClause + Block.Order.clause(keys) + frameClause).strip()
                        + "))",
                call.type());
    }
}
