package io.millrace.planner;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.Predicate;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;

/**
 * Keeps Flink's planner from dropping a grand total. If it can prove that the input of an aggregate with grouping columns is empty, it
 * removes the aggregate, although the empty grouping set of {@code ROLLUP}, {@code CUBE} or {@code GROUPING SETS} still has a row.
 */
final class EmptyGroupingSets {
    private EmptyGroupingSets() {}

    /** Narrows the condition of Calcite's rule. The rule is a constant, so this holds for all environments of the process. */
    static synchronized void correct(TableEnvironment environment) {
        ClassLoader loader =
                ((TableEnvironmentImpl) environment).getPlanner().getClass().getClassLoader();
        try {
            Object rule = loader.loadClass("org.apache.calcite.rel.rules.PruneEmptyRules")
                    .getField("AGGREGATE_INSTANCE")
                    .get(null);
            Object operand = rule.getClass().getMethod("getOperand").invoke(rule);
            Field condition = loader.loadClass("org.apache.calcite.plan.RelOptRuleOperand")
                    .getDeclaredField("predicate");
            condition.setAccessible(true);
            if (!(condition.get(operand) instanceof HasNoGrandTotal)) {
                condition.set(
                        operand,
                        new HasNoGrandTotal(
                                loader.loadClass("org.apache.calcite.rel.core.Aggregate")
                                        .getMethod("getGroupSets"),
                                loader.loadClass("org.apache.calcite.util.ImmutableBitSet")
                                        .getMethod("of")
                                        .invoke(null)));
            }
        } catch (ReflectiveOperationException e) {
            throw GroupingSetKeys.otherPlanner(e);
        }
    }

    /** Whether each grouping set of an aggregate has a column. */
    private record HasNoGrandTotal(Method groupSets, Object emptySet) implements Predicate<Object> {
        @Override
        public boolean test(Object aggregate) {
            try {
                return !((List<?>) groupSets.invoke(aggregate)).contains(emptySet);
            } catch (ReflectiveOperationException e) {
                throw GroupingSetKeys.otherPlanner(e);
            }
        }
    }
}
