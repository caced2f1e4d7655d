package io.millrace.planner.analysis;

import io.millrace.plan.Calc;
import io.millrace.plan.Expand;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.Join;
import io.millrace.plan.LocalGroupAggregate;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Rank;
import io.millrace.plan.Recursion;
import io.millrace.plan.Sink;
import io.millrace.plan.changelog.ClockConditions;
import io.millrace.plan.engines.SoundPlan;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputColumns;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.SortField;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows the values of {@code NOW()}, {@code RAND()} and the like through a plan. Over rows that change they are computed again for a
 * retraction, so an aggregate or a key that depends on them would retract something other than it added.
 */
final class VolatileValues {
    private static final Set<String> VOLATILE =
            Set.of("RAND", "RAND_INTEGER", "UUID", "PROCTIME_MATERIALIZE", "CURRENT_WATERMARK");

    /** In place of a column: whether a row is there at all. */
    private static final int PRESENCE = -1;

    private final SoundPlan sound;

    /** By node and output column, the function whose value differs in a retraction. */
    private final Map<Integer, Map<Integer, String>> unstable = new HashMap<>();

    private VolatileValues(SoundPlan sound) {
        this.sound = sound;
    }

    /**
     * @param key the columns of the table's key
     * @throws SqlError at a volatile call on which an aggregate or a key depends
     */
    static void refuseInAggregatesAndKeys(SoundPlan sound, List<Integer> key, SqlStatement statement) {
        VolatileValues values = new VolatileValues(sound);
        for (PlanNode node : sound.plan().nodes()) {
            Map<Integer, String> input = values.input(node);
            Optional<String> function = usedColumns(node, key, sound)
                    .map(input::get)
                    .filter(Objects::nonNull)
                    .findFirst();
            if (function.isPresent()) {
                Token name = statement.nameToken();
                throw SqlError.in(
                        statement,
                        statement.identifier(function.get()).orElse(name),
                        function.get() + " has another value when a row is updated or deleted, so an aggregate or a key"
                                + " of table '" + name.value() + "' could not take back what the row added",
                        "Compare with the clock in WHERE, as in due < NOW(), which is maintained as time passes."
                                + " Or compute the value in the query that reads the table.");
            }
            values.unstable.put(node.id(), values.output(node, input));
        }
    }

    /** The name of the first volatile function in an expression. */
    static Optional<String> functionIn(Expression expression) {
        return ClockConditions.calls(expression)
                .filter(VolatileValues::isVolatile)
                .map(call -> call.function().displayName().replace("_MATERIALIZE", ""))
                .findFirst();
    }

    private static boolean isVolatile(Call call) {
        return ClockConditions.isClock(call) || VOLATILE.stream().anyMatch(call::calls);
    }

    /** The columns of a join's right input follow those of the left one. */
    private Map<Integer, String> input(PlanNode node) {
        Map<Integer, String> columns = new HashMap<>();
        for (int i = 0; i < node.inputs().size(); i++) {
            int offset = i == 1 && node instanceof Join join ? leftWidth(join, sound) : 0;
            unstable.getOrDefault(node.inputs().get(i).sourceId(), Map.of())
                    .forEach((column, function) ->
                            columns.put(column == PRESENCE ? PRESENCE : column + offset, function));
        }
        return columns;
    }

    private static int leftWidth(Join join, SoundPlan sound) {
        return sound.plan().node(join.inputs().get(0).sourceId()).outputType().getFieldCount();
    }

    private static Stream<Integer> usedColumns(PlanNode node, List<Integer> key, SoundPlan sound) {
        if (node instanceof GroupAggregate aggregate) {
            return usedColumns(aggregate.grouping(), List.of(), aggregate.aggregateCalls());
        } else if (node instanceof LocalGroupAggregate aggregate) {
            return usedColumns(aggregate.grouping(), List.of(), aggregate.aggregateCalls());
        } else if (node instanceof OverAggregate over) {
            return over.groups().stream()
                    .flatMap(group -> usedColumns(over.partition(), group.orderBy(), group.aggregateCalls()));
        } else if (node instanceof Recursion recursion) {
            return usedColumns(recursion.columns(), List.of(), List.of());
        } else if (node instanceof Rank rank) {
            return usedColumns(rank.partition(), rank.orderBy(), List.of());
        } else if (node instanceof Join join) {
            int leftWidth = leftWidth(join, sound);
            return Stream.concat(
                    join.join().leftKeys().stream(),
                    join.join().rightKeys().stream().map(column -> column + leftWidth));
        }
        return node instanceof Sink ? key.stream() : Stream.of();
    }

    private static Stream<Integer> usedColumns(List<Integer> keys, List<SortField> order, List<AggregateCall> calls) {
        return Stream.of(
                        Stream.of(PRESENCE),
                        keys.stream(),
                        order.stream().map(SortField::index),
                        calls.stream().flatMap(call -> call.arguments().stream()),
                        calls.stream().map(AggregateCall::filterArgument))
                .flatMap(columns -> columns);
    }

    private Map<Integer, String> output(PlanNode node, Map<Integer, String> input) {
        if (node instanceof GroupAggregate || node instanceof LocalGroupAggregate || node instanceof Recursion) {
            return Map.of();
        } else if (!(node instanceof Calc || node instanceof Expand)) {
            return input; // the columns of the input come first
        }
        boolean changes = !sound.input(node, 0).isInsertOnly();
        Map<Integer, String> output = new HashMap<>();
        if (input.containsKey(PRESENCE)) {
            output.put(PRESENCE, input.get(PRESENCE));
        }
        if (node instanceof Calc calc) {
            note(PRESENCE, calc.condition(), changes, input, output);
        }
        for (List<Expression> row :
                node instanceof Calc calc ? List.of(calc.projection()) : ((Expand) node).projects()) {
            for (int column = 0; column < row.size(); column++) {
                note(column, row.get(column), changes, input, output);
            }
        }
        return output;
    }

    private static void note(
            int column,
            @Nullable Expression value,
            boolean changes,
            Map<Integer, String> input,
            Map<Integer, String> output) {
        if (value == null || !changes) {
            return;
        }
        BitSet read = new BitSet();
        InputColumns.add(value, read);
        functionIn(value)
                .or(() -> read.stream()
                        .mapToObj(input::get)
                        .filter(Objects::nonNull)
                        .findFirst())
                .ifPresent(function -> output.put(column, function));
    }
}
