package io.millrace.planner.postgres;

import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.value.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Binds the keys of GROUP BY or DISTINCT so that a subquery which another clause repeats, word for word, is the same value. */
final class KeySubqueries {
    private record Text(List<String> words, String test, List<Value> operands) {}

    private final Map<Text, Value> known = new HashMap<>();

    boolean isEmpty() {
        return known.isEmpty();
    }

    /** @param test the operator by which the operands are compared with its rows; empty for none */
    Value bind(Expr.Subquery subquery, String test, List<Value> operands, Supplier<Value> first) {
        return known.computeIfAbsent(
                new Text(subquery.tokens().stream().map(token -> token.text()).toList(), test, operands),
                absent -> first.get());
    }
}
