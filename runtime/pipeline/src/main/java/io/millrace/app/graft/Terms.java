package io.millrace.app.graft;

import io.millrace.engine.graph.CanonicalText;
import io.millrace.optimizer.logical.Effects;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/** Numbers the things that several plans compute, so that equal things get equal numbers. A term is an expression that refers to such numbers. */
final class Terms {
    private static final CanonicalText TEXT = new CanonicalText("", String::valueOf);

    private final Map<String, Integer> numbers = new HashMap<>();

    static String text(@Nullable Object value) {
        return TEXT.of(value);
    }

    /** The components of a record, except for some. */
    static String textWithout(Object parts, String... except) {
        return TEXT.ofComponents((Record) parts, Set.of(except));
    }

    static Set<String> conjuncts(Expression condition) {
        return TEXT.ofConjuncts(condition);
    }

    /** Whether it matters where and how often an expression is evaluated. */
    static boolean isFixedInPlace(Expression value) {
        return !Scalars.operator(value).equals("PROCTIME")
                && (!new Effects().isImmutable(value) || Effects.callsUserCode(value));
    }

    int number(@Nullable Object... parts) {
        return numbers.computeIfAbsent(text(Arrays.asList(parts)), key -> numbers.size());
    }

    /** A value that is not computed from other terms. */
    Expression symbol(LogicalType type, @Nullable Object... parts) {
        return new InputReference(number(parts), type);
    }
}
