package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.append;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Scalars.readsOnly;

import io.millrace.plan.expression.Comparisons;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.Source;
import io.millrace.planner.postgres.value.BuiltIns;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.Operators;
import io.millrace.planner.postgres.value.Value;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code ASOF JOIN} as a regular join. Each right row gets the value of its successor, and matches the left rows from its own value up to that
 * one. So the state grows with the inputs, and not with the pairs that satisfy the inequality.
 */
final class AsofJoin {
    private static final String NOT_DISTINCT = "IS NOT DISTINCT FROM";

    private final Binding binding;
    private final Scope leftScope;
    private final Scope rightScope;
    private final List<Comparison> keys = new ArrayList<>();
    private final List<Comparison> inequalities = new ArrayList<>();
    private final From right;
    private final Value condition;

    /** Of a value of the left side with one of the right side. */
    private record Comparison(Value left, String symbol, Value right) {
        Value with(Value other) {
            return symbol.equals(NOT_DISTINCT)
                    ? BuiltIns.test(symbol, left, other)
                    : BuiltIns.strict(symbol, Type.BOOL, left, other);
        }
    }

    AsofJoin(Binding binding, Scope outer, Source.Join join, From left, From given) {
        this.binding = binding;
        this.leftScope = outer.inner(left.tables(), left.columns());
        this.rightScope = outer.inner(given.tables(), given.columns());
        if (join.on() != null) {
            From both = left.plus(given);
            addAll(
                    join.on(),
                    new ExpressionBinder(binding, outer.inner(both.tables(), both.columns()), "JOIN conditions", null));
        }
        for (int i = 0; i < join.using().size(); i++) {
            String name = join.using().get(i);
            add(left.only(name), i == join.using().size() - 1 ? ">=" : "=", given.only(name));
        }
        if (inequalities.size() != 1) {
            throw new Invalid(
                    "ASOF JOIN needs exactly one inequality between its sides",
                    "For example: ON a.key = b.key AND a.ts >= b.ts.");
        }
        Comparison inequality = inequalities.get(0);
        WindowCalls windows = new WindowCalls(binding);
        Value successor = windows.add(
                window(given),
                Aggregates.unplaced("LEAD", inequality.right.type(), inequality.right, Literals.integer(1)));
        this.right = given.withRows(() -> windows.over(given.rows().get()));
        this.condition = binding.operators.connected(
                "and",
                append(
                        map(append(keys, inequality), each -> each.with(each.right)),
                        BuiltIns.test("IS NOT TRUE", inequality.with(successor))));
    }

    /** The right side of the regular join. */
    From right() {
        return right;
    }

    Value condition() {
        return condition;
    }

    private void addAll(Expr expr, ExpressionBinder expressions) {
        if (symbol(expr).equals("and")) {
            expr.children().forEach(child -> addAll(child, expressions));
            return;
        }
        var unused = expressions.condition(expr); // a wrong name or type is the better message
        boolean isNullSafe =
                symbol(expr).equals("not") && symbol(expr.children().get(0)).equals("is distinct from");
        String symbol = isNullSafe ? NOT_DISTINCT : symbol(expr);
        String mirrored = isNullSafe ? symbol : symbol.equals("<>") ? null : Comparisons.MIRRORED.get(symbol);
        List<Expr> operands = (isNullSafe ? expr.children().get(0) : expr).children();
        if (mirrored != null && areLeftAndRight(operands.get(0), operands.get(1))) {
            add(expressions.bind(operands.get(0)), symbol, expressions.bind(operands.get(1)));
        } else if (mirrored != null && areLeftAndRight(operands.get(1), operands.get(0))) {
            add(expressions.bind(operands.get(1)), mirrored, expressions.bind(operands.get(0)));
        } else {
            throw expr.at()
                    .unsupported(
                            "This condition in an ASOF JOIN",
                            "Each condition compares the left side with the right side. Filter a side in a subquery, or the result in WHERE.");
        }
    }

    private static String symbol(Expr expr) {
        return expr instanceof Expr.Operator operator ? operator.symbol() : "";
    }

    private boolean areLeftAndRight(Expr first, Expr second) {
        return readsOnly(first, leftScope) && readsOnly(second, rightScope);
    }

    private static boolean readsOnly(Expr expr, Scope side) {
        return expr.names().findAny().isPresent()
                && expr.names().allMatch(side::isLocal)
                && !ExpressionBinder.contains(expr, part -> part instanceof Expr.Subquery || part instanceof Expr.Star);
    }

    private void add(Value ofLeft, String symbol, Value ofRight) {
        boolean isKey = symbol.equals("=") || symbol.equals(NOT_DISTINCT);
        List<Value> pair = binding.operators.comparable(ofLeft, ofRight);
        if (!Operators.isPlain(pair.get(0).kind())) {
            throw Invalid.unsupported(
                    "An ASOF JOIN on a value of type " + pair.get(0).type(), "Convert it to text or a number.");
        }
        if (pair.get(0).kind().isFloat()) {
            pair = map(pair, each -> Value.kernel("floatSortKey", Type.INT8, each));
        } else if (pair.get(0).kind() == Kind.TEXT) {
            pair = map(pair, binding.casts.collations().keys(List.of(ofLeft, ofRight), !isKey));
        }
        (isKey ? keys : inequalities).add(new Comparison(untimed(pair.get(0)), symbol, untimed(pair.get(1))));
    }

    /** A window or a join on an event time would wait for the watermark, and drop late rows. */
    private static Value untimed(Value value) {
        return value.kind().isTimestamp() && value.type().precision() < 6
                ? value.castTo(Type.timestamp(value.kind(), 6))
                : value;
    }

    /** NULL comes first, so it is no value's successor. Of equal values, only the last has a range that is not empty. */
    private WindowCalls.Window window(From side) {
        Comparison inequality = inequalities.get(0);
        List<Block.Order> order = new ArrayList<>(
                List.of(new Block.Order(inequality.right, -1, inequality.symbol.startsWith("<"), true)));
        side.tables().stream()
                .flatMap(table -> table.key().stream())
                .filter(value -> Operators.isPlain(value.kind()))
                .forEach(value -> order.add(new Block.Order(untimed(value), -1, false, true)));
        return new WindowCalls.Window(
                map(keys, key -> binding.casts.identity(key.right)), order, WindowCalls.PEERS_SO_FAR);
    }
}
