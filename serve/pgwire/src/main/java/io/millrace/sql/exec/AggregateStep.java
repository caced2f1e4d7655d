package io.millrace.sql.exec;

import static io.millrace.optimizer.logical.Lists.map;
import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.logical.Aggregation;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.spec.ExtraAggregate;
import io.millrace.plan.spec.SortField;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.apache.flink.table.types.logical.DoubleType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.jspecify.annotations.Nullable;

/** Groups a few rows. Each call keeps its arguments until its group is complete. */
record AggregateStep(Step input, int[] keys, List<Aggregate> calls) implements Step.Producer {
    /** Computes a result from the arguments of at least one row. */
    @FunctionalInterface
    private interface Reduction {
        @Nullable
        Object of(List<@Nullable Object[]> rows);
    }

    /** @param ofNoRows the result for an empty group */
    record Aggregate(
            int register,
            Term filter,
            List<Term> arguments,
            boolean isDistinct,
            boolean keepsNulls,
            @Nullable Object ofNoRows,
            Reduction reduction) {
        /** @param call its references are registers */
        @SuppressWarnings("NullAway") // it loses the nullable elements in the parameter of a lambda
        static Aggregate of(Aggregation call, int register, TermCompiler terms) {
            LogicalType type = call.result().type();
            String name = call.function() instanceof FunctionIdentifier.BuiltIn function && !StoredValues.isOpaque(type)
                    ? function.name()
                    : "";
            Optional<ExtraAggregate> ordered =
                    ExtraAggregate.parse(name).filter(extra -> extra.kind() == ExtraAggregate.Kind.ARRAY_AGG);
            boolean collects = ordered.isPresent() || name.equals("ARRAY_AGG") || name.equals("FOUND_VALUES");
            List<SortField> order = ordered.map(ExtraAggregate::order).orElse(List.of());
            return new Aggregate(
                    register,
                    terms.condition(call.filter()),
                    map(call.arguments(), terms::compile),
                    call.isDistinct(),
                    collects,
                    call.calls("COUNT", "$SUM0") ? Values.fitted(0, type) : null,
                    collects ? rows -> collected(rows, order) : reductionOf(name, type));
        }

        private void add(Frame frame, List<@Nullable Object[]> rows) {
            if (filter.holds(frame)) {
                @Nullable Object[] values = frame.keep(TermCompiler.evaluate(arguments, frame));
                if (keepsNulls || values.length == 0 || values[0] != null) {
                    rows.add(values);
                }
            }
        }

        private @Nullable Object result(List<@Nullable Object[]> rows) {
            if (isDistinct) {
                Set<@Nullable Object[]> seen = new TreeSet<>(Values::compareRows);
                rows.removeIf(row -> !seen.add(row));
            }
            return rows.isEmpty() ? ofNoRows : reduction.of(rows);
        }
    }

    @SuppressWarnings("NullAway") // it loses the nullable elements in the parameter of a lambda
    private static Reduction reductionOf(String name, LogicalType type) {
        if (name.equals("AVG") && type instanceof DoubleType) {
            return rows -> (Double) sum(rows, type) / rows.size();
        }
        return switch (name) {
            case "COUNT" -> rows -> Values.fitted(rows.size(), type);
            case "SUM", "$SUM0" -> rows -> sum(rows, type);
            case "MIN" -> rows -> Collections.min(rows, Values::compareRows)[0];
            case "MAX" -> rows -> Collections.max(rows, Values::compareRows)[0];
            default -> throw new NotDirectException(name);
        };
    }

    private static Object sum(List<@Nullable Object[]> rows, LogicalType type) {
        double floating = 0;
        BigDecimal exact = BigDecimal.ZERO;
        boolean isExact = !type.is(LogicalTypeFamily.APPROXIMATE_NUMERIC);
        for (@Nullable Object[] row : rows) {
            Number value = (Number) requireNonNull(row[0]);
            if (isExact) {
                exact = exact.add(Values.decimal(value));
            } else {
                floating += value.doubleValue();
            }
        }
        return isExact ? Values.fitted(exact, type) : Values.fitted(floating, type);
    }

    /** The sort keys follow the value. */
    private static List<@Nullable Object> collected(List<@Nullable Object[]> rows, List<SortField> order) {
        rows.sort((left, right) -> {
            int result = 0;
            for (int i = 0; result == 0 && i < order.size(); i++) {
                result = Values.compareInOrder(
                        left[i + 1],
                        right[i + 1],
                        order.get(i).isAscending(),
                        order.get(i).nullIsLast());
            }
            return result;
        });
        List<@Nullable Object> values = new ArrayList<>(rows.size());
        rows.forEach(row -> values.add(row[0]));
        return values;
    }

    private List<List<@Nullable Object[]>> newGroup() {
        List<List<@Nullable Object[]>> group = new ArrayList<>();
        calls.forEach(call -> group.add(new ArrayList<>()));
        return group;
    }

    @Override
    public boolean run(Frame frame, BooleanSupplier consumer) {
        Map<@Nullable Object[], List<List<@Nullable Object[]>>> groups = new TreeMap<>(Values::compareRows);
        if (keys.length == 0) {
            groups.put(frame.save(keys), newGroup());
        }
        input.run(frame, () -> {
            List<List<@Nullable Object[]>> group = groups.computeIfAbsent(frame.save(keys), key -> newGroup());
            for (int i = 0; i < calls.size(); i++) {
                calls.get(i).add(frame, group.get(i));
            }
            return true;
        });
        for (Map.Entry<@Nullable Object[], List<List<@Nullable Object[]>>> group : groups.entrySet()) {
            frame.load(keys, group.getKey());
            for (int i = 0; i < calls.size(); i++) {
                frame.registers[calls.get(i).register] =
                        calls.get(i).result(group.getValue().get(i));
            }
            if (!consumer.getAsBoolean()) {
                return false;
            }
        }
        return true;
    }
}
