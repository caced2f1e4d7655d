package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.append;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Scalars.check;
import static io.millrace.planner.postgres.value.Value.kernel;

import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.TimeWindowNode;
import io.millrace.plan.postgres.Interval;
import io.millrace.plan.spec.WindowSpec;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.Source;
import io.millrace.planner.postgres.value.BuiltIns;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.TimeOperators;
import io.millrace.planner.postgres.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * {@code TUMBLE}, {@code HOP}, {@code CUMULATE} and {@code SESSION}. Over a time attribute they close with the watermark. Over any other
 * column, and so over any changing table, the bounds are computed for each row.
 */
final class TimeWindows {
    private static final Map<String, Form> FORMS = Map.of(
            "tumble", new Form(1, 2, "TUMBLE(table, column, size)"),
            "hop", new Form(2, 3, "HOP(table, column, slide, size)"),
            "cumulate", new Form(2, 3, "CUMULATE(table, column, step, size)"),
            "session",
                    new Form(
                            1, 1, "SESSION(table, column, gap), or SESSION(table PARTITION BY (key, …), column, gap)"));

    private static final Type BOUND = Type.timestamp(Kind.TIMESTAMP, 3);

    private final Binding binding;
    private final List<Long> lengths = new ArrayList<>();
    private final Source.Function source;
    private final Expr.Name column;
    private final int required;

    /** How many intervals a function takes. */
    private record Form(int least, int most, String usage) {}

    TimeWindows(Binding binding, Source.Function source, ExpressionBinder expressions) {
        this.source = source;
        this.binding = binding;
        Expr.Call call = source.call();
        List<Expr> arguments = call.arguments();
        Form form = Objects.requireNonNull(FORMS.get(call.name()));
        this.required = form.least;
        if (arguments.size() < 2 + required
                || arguments.size() > 2 + form.most
                || !(arguments.get(1) instanceof Expr.Name name)) {
            throw new Invalid("These are not the arguments of " + call.name(), "Write " + form.usage + ".");
        }
        for (Expr argument : arguments.subList(2, arguments.size())) {
            lengths.add(
                    Invalid.at(argument.at(), () -> length(expressions.bind(argument), lengths.size() >= required)));
        }
        if (call.name().equals("cumulate") && lengths.get(1) % lengths.get(0) != 0) {
            throw arguments.get(3).at().error("The size of a cumulative window must be a multiple of its step", null);
        }
        this.column = name;
    }

    Block over(Block table) {
        Value time = table.column(column);
        if (!time.kind().isDateOrTimestamp()) {
            throw column.at().error("A window needs a timestamp, but this is of type " + time.type(), null);
        } else if (time.isTime()) {
            return closing(table, time);
        }
        Value local = binding.casts.to(time, Kind.TIMESTAMP);
        return switch (source.call().name()) {
            case "session" -> sessions(table, local);
            case "cumulate" -> cumulative(table, local);
            default -> computed(table, local);
        };
    }

    /** A function of the user's named {@code session} or {@code cumulate} takes precedence. */
    static boolean isCalled(Binding binding, Source.Function source) {
        String name = source.call().name();
        return Set.of("tumble", "hop").contains(name)
                || !source.partition().isEmpty()
                || (FORMS.containsKey(name) && !binding.isUserFunction(name));
    }

    private List<Value> partition(Block table) {
        return map(source.partition(), key -> Invalid.at(key.at(), () -> binding.casts.groupable(table.column(key))));
    }

    private Block closing(Block table, Value time) {
        List<Long> millis = append(map(lengths, micros -> micros / 1000), 0L);
        WindowSpec window = switch (source.call().name()) {
            case "tumble" -> new WindowSpec.Tumbling(millis.get(0), millis.get(1));
            case "hop" -> new WindowSpec.Hopping(millis.get(1), millis.get(0), millis.get(2));
            case "cumulate" -> new WindowSpec.Cumulative(millis.get(1), millis.get(0), millis.get(2));
            default -> new WindowSpec.Session(millis.get(0), List.of());
        };
        Rows rows = new Rows(binding, table.rows());
        List<Column> keys = rows.keys(partition(table));
        TimeWindowNode.Bounds bounds =
                TimeWindowNode.Bounds.of(binding.context, time.type().flink());
        return new Block(
                new TimeWindowNode(rows.node(), window, rows.column(time.expression()), keys, bounds, false),
                withBounds(
                        table.columns(),
                        Value.of(bounds.start().reference()),
                        Value.of(bounds.end().reference()),
                        Value.of(bounds.time(), time.declaredType())));
    }

    private long length(Value interval, boolean isOffset) {
        long micros = TimeOperators.fixedLength(binding.casts, interval, "The length of a window");
        if ((micros == 0 && !isOffset) || Literals.dayTime(micros) == null) {
            throw new Invalid("The length of a window is from 1 millisecond to 999 days", null);
        }
        return micros;
    }

    private Block computed(Block table, Value time) {
        Value step = Literals.integer(lengths.get(0));
        long size = lengths.get(required - 1);
        Value offset = Literals.integer(lengths.size() > required ? lengths.get(required) : 0);
        Unnest hops = required == 1
                ? null
                : Unnest.of(
                        binding, kernel("hopStarts", BOUND.array(), time, step, Literals.integer(size), offset), false);
        Value start = hops == null ? kernel("dateBin", BOUND, step, time, offset) : hops.element();
        Value end = plus(start, size);
        return new Block(
                hops == null ? table.rows() : hops.after(table.rows()), withBounds(table.columns(), start, end));
    }

    private Block cumulative(Block rows, Value time) {
        long step = lengths.get(0);
        long size = lengths.get(1);
        Value offset = Literals.integer(lengths.size() > 2 ? lengths.get(2) : 0);
        Value start = kernel("dateBin", BOUND, Literals.integer(size), time, offset);
        Value firstEnd = plus(kernel("dateBin", BOUND, Literals.integer(step), time, offset), step);
        Unnest ends = Unnest.of(
                binding,
                kernel(
                        "timestampSeries",
                        BOUND.array(),
                        firstEnd,
                        plus(start, size),
                        interval(step),
                        Literals.text("")),
                false);
        return new Block(ends.after(rows.rows()), withBounds(rows.columns(), start, ends.element()));
    }

    /** A session starts at a row whose predecessor is more than the gap away. A row without a time is in no session. */
    private Block sessions(Block table, Value time) {
        long gap = lengths.get(0);
        List<Value> keys = partition(table);
        WindowCalls.Window ascending =
                new WindowCalls.Window(keys, List.of(Block.Order.ascending(time)), WindowCalls.PEERS_SO_FAR);
        WindowCalls neighbors = new WindowCalls(binding);
        Value previous = neighbors.add(ascending, Aggregates.unplaced("LAG", time.type(), time, Literals.integer(1)));
        Value isFirst = BuiltIns.test("IS NOT TRUE", BuiltIns.strict("<=", Type.BOOL, time, plus(previous, gap)));
        WindowCalls bounds = new WindowCalls(binding);
        Value start = bounds.add(ascending, Aggregates.unplaced("MAX", time.type(), BuiltIns.onlyIf(isFirst, time)));
        Value last = bounds.add(
                new WindowCalls.Window(
                        append(keys, start), List.of(new Block.Order(time, -1, true, false)), WindowCalls.PEERS_SO_FAR),
                Aggregates.unplaced("MAX", time.type(), time));
        LogicalNode timed =
                table.rows().filter(check("IS NOT NULL", table.column(column).expression()));
        return new Block(bounds.over(neighbors.over(timed)), withBounds(table.columns(), start, plus(last, gap)));
    }

    private Value plus(Value time, long micros) {
        return TimeOperators.sum(binding.casts, time, interval(micros));
    }

    private static Value interval(long micros) {
        return Literals.of(new Interval(0, 0, micros).toString(), Type.INTERVAL);
    }

    private static List<Field> withBounds(List<Field> columns, Value... bounds) {
        List<String> names = List.of("window_start", "window_end", "window_time");
        List<Field> all = new ArrayList<>(columns);
        for (int i = 0; i < bounds.length; i++) {
            String name = names.get(i);
            if (columns.stream().anyMatch(column -> column.name().equals(name))) {
                throw new Invalid("The table has a column '" + name + "' already", "Rename it in a WITH query.");
            }
            all.add(new Field(name, bounds[i]));
        }
        return all;
    }
}
