package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.FALSE;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.check;
import static io.millrace.optimizer.logical.Scalars.ifElse;

import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.AggregateNode;
import io.millrace.optimizer.logical.Aggregation;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.FunctionQuery;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.Operators;
import io.millrace.planner.postgres.value.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Binds the subqueries within expressions. */
final class SubqueryBinder {
    private final Binding binding;
    private final PlanningContext context;
    private final Scope scope;

    SubqueryBinder(Binding binding, Scope scope) {
        this.binding = binding;
        this.context = binding.context;
        this.scope = scope;
    }

    private Block bind(Query query) {
        return new QueryBinder(binding, scope).resolved(query);
    }

    Value value(Expr.Subquery subquery) {
        // Queries write (SELECT current_setting(…)) so that PostgreSQL calls it once. In a view it is a constant.
        Expr only = subquery.use() == Expr.Subquery.Use.VALUE ? FunctionQuery.onlyValue(subquery.query()) : null;
        if (only != null
                && ExpressionBinder.contains(
                        only,
                        part -> part instanceof Expr.Call call && call.name().equals("current_setting"))
                && only.names().findAny().isEmpty()) {
            Value setting =
                    binding.casts.resolved(bind(subquery.query()).values().get(0));
            if (setting.isConstant()) {
                return setting;
            }
        }
        Value found = binding.defer(() -> rowsOf(subquery));
        return subquery.use() == Expr.Subquery.Use.ARRAY
                ? binding.generic.call("coalesce", List.of(found, Literals.of(List.of(), found.type())))
                : found;
    }

    private Rows.Subquery rowsOf(Expr.Subquery subquery) {
        Block block = bind(subquery.query());
        if (subquery.use() == Expr.Subquery.Use.EXISTS) {
            return any(block.rows(), Literals.bool(true));
        } else if (block.columns().size() != 1) {
            throw new Invalid("A subquery that is used as a value must have one column", null);
        }
        return subquery.use() == Expr.Subquery.Use.ARRAY ? array(block) : scalar(block);
    }

    Rows.Subquery scalar(Block block) {
        Relation query = block.project(context);
        binding.casts.scales().passed(block.values().get(0), query.columns().get(0));
        return new Rows.Scalar(query.node(), query.columns().get(0), UnaryOperator.identity());
    }

    private static Rows.Subquery any(LogicalNode query, Value test) {
        return new Rows.Any(query, test.expression());
    }

    Rows.Subquery array(Block block) {
        if (block.order().isEmpty() && block.inherited().isSorted()) {
            binding.requireKept(block.inherited(), "at the end of the query within ARRAY");
        }
        Groups total = Groups.total(binding);
        Value array = new Aggregates(binding, Expr.Modifiers.NONE, block.order(), null, total)
                .call("array_agg", block.values());
        return scalar(new Block(total.over(block.rows()), List.of(new Field("array", array))));
    }

    /** {@code IN}, {@code ANY} and {@code ALL}. */
    Value quantified(Expr.Quantified test, List<Value> left, Query query) {
        Value found = binding.defer(() -> tested(test, left, query));
        return test.isAll() && binding.subquery(found.expression()) instanceof Rows.Any
                ? binding.operators.not(found)
                : found;
    }

    /** For {@code ALL}, a {@link Rows.Any} looks for a row that fails the test. */
    private Rows.Subquery tested(Expr.Quantified test, List<Value> left, Query query) {
        Block block = bind(query);
        if (block.columns().size() != left.size()) {
            throw new Invalid(
                    "The subquery must have " + left.size() + (left.size() == 1 ? " column" : " columns"), null);
        }
        Operators operators = binding.operators;
        String symbol = test.symbol();
        boolean isComparison = Operators.COMPARISONS.contains(symbol);
        if (!isComparison && left.size() > 1) {
            throw Invalid.unsupported("The operator " + symbol + " for rows", null);
        }
        List<List<Value>> pairs = zip(
                left,
                block.values(),
                (outer, inner) -> isComparison ? comparable(outer, inner) : List.of(outer, inner));
        List<Value> outer = map(pairs, pair -> pair.get(0));
        Block rows = block.withValues(map(pairs, pair -> pair.get(1))).nested(binding);
        if (test.isAll() && symbol.equals("<>")) {
            return any(rows.rows(), operators.compareRows("=", outer, rows.values()));
        } else if (outer.size() == 1
                && Set.of("<", "<=", ">", ">=").contains(symbol)
                && Operators.isPlain(outer.get(0).kind())
                && !binding.casts.hasSortKey(outer.get(0).type())
                && outer.get(0).kind() != Kind.BYTEA) {
            return byExtreme(test, outer.get(0), rows);
        }
        Value holds = isComparison
                ? operators.compareRows(symbol, outer, rows.values())
                : binding.casts.implicit(operators.apply(symbol, concat(outer, rows.values())), Kind.BOOL);
        return any(rows.rows(), test.isAll() ? operators.not(holds) : holds);
    }

    private List<Value> comparable(Value outer, Value inner) {
        return map(
                binding.operators.unified(outer, inner),
                value -> value.kind() == Kind.INTERVAL ? binding.casts.sortable(value) : value);
    }

    /** The smallest or the greatest value decides, unless there is none or a NULL might. So no pairs of rows are compared. */
    private Rows.Subquery byExtreme(Expr.Quantified test, Value value, Block rows) {
        Value column = rows.values().get(0);
        Column extreme = context.column("$extreme", column.type().flink());
        Column hasNull = context.column("$hasNull", Type.BOOL.flink());
        LogicalNode total = new AggregateNode(
                rows.rows(),
                List.of(),
                List.of(
                        Aggregation.of(
                                extreme,
                                test.symbol().startsWith("<") == test.isAll() ? "MIN" : "MAX",
                                column.expression()),
                        Aggregation.of(hasNull, "MAX", check("IS NULL", column.expression()))));
        Value holds = binding.operators.compare(test.symbol(), value, column.in(extreme));
        Value unknown =
                binding.operators.connected(test.isAll() ? "and" : "or", List.of(holds, Literals.of(null, Type.BOOL)));
        UnaryOperator<Expression> result = found -> ifElse(
                check("IS NULL", found),
                test.isAll() ? TRUE : FALSE,
                ifElse(found, unknown.expression(), holds.expression()));
        return new Rows.Scalar(total, hasNull, result);
    }

    /** Binds the keys of GROUP BY or DISTINCT so that a subquery which another clause repeats, word for word, is the same value. */
    static final class KeySubqueries {
        private record Text(List<String> words, String test, List<Value> operands) {}

        private final Map<Text, Value> known = new HashMap<>();

        boolean isEmpty() {
            return known.isEmpty();
        }

        /** A call of a function that reads tables is a subquery too. */
        Value bind(SqlCall call) {
            Text text = new Text(call.identity(), "call", call.operands());
            Value value = known.get(text);
            if (value == null) {
                value = call.value();
                known.put(text, value);
            }
            return value;
        }

        /** @param test the operator by which the operands are compared with its rows; empty for none */
        Value bind(Expr.Subquery subquery, String test, List<Value> operands, Supplier<Value> first) {
            return known.computeIfAbsent(
                    new Text(
                            subquery.tokens().stream()
                                    .map(token -> token.text())
                                    .toList(),
                            test,
                            operands),
                    absent -> first.get());
        }
    }
}
