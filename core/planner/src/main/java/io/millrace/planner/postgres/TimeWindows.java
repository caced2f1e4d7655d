package io.millrace.planner.postgres;

import static io.millrace.planner.postgres.Value.kernel;

import io.millrace.plan.postgres.Interval;
import io.millrace.planner.postgres.syntax.Expr;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/**
 * {@code TUMBLE(table, time, size [, offset])} and {@code HOP(table, time, slide, size [, offset])}. Over a time attribute they are Flink's
 * window functions. Over any other column, and so over any changing table, the bounds are computed for each row.
 */
final class TimeWindows {
    static final Set<String> FUNCTIONS = Set.of("tumble", "hop");

    private static final Type BOUND = Type.timestamp(Kind.TIMESTAMP, 3);

    private final Translation translation;
    private final List<Long> lengths = new ArrayList<>();
    private final String sql;
    private final Block block;

    /** @param input has the columns of the table */
    TimeWindows(Translation translation, Expr.Call call, ExpressionTranslator expressions, String table, Block input) {
        this.translation = translation;
        List<Expr> arguments = call.arguments();
        int required = call.name().equals("hop") ? 2 : 1;
        if (arguments.size() < 2 + required
                || arguments.size() > 3 + required
                || !(arguments.get(1) instanceof Expr.Name name)) {
            throw new Invalid(
                    "These are not the arguments of " + call.name(),
                    required == 1 ? "Write TUMBLE(table, column, size)." : "Write HOP(table, column, slide, size).");
        }
        for (Expr argument : arguments.subList(2, arguments.size())) {
            lengths.add(Invalid.at(
                    argument.at(), () -> length(expressions.translate(argument), lengths.size() >= required)));
        }
        String alias = translation.alias("windows");
        List<Column> columns = input.columnsOf(alias);
        Value time =
                Scope.EMPTY.inner(List.of(), columns).resolve(new Expr.Name(name.at(), List.of(Column.nameOf(name))));
        if (!time.kind().isDateOrTimestamp()) {
            throw name.at().error("A window needs a timestamp, but this is of type " + time.type(), null);
        } else if (time.origin() == Value.Origin.TIME_ATTRIBUTE) {
            String intervals =
                    FlinkText.list(lengths.stream().map(length -> Objects.requireNonNull(Literals.dayTime(length))));
            sql = call.name().toUpperCase(Locale.ROOT) + "(TABLE " + table + ", DESCRIPTOR("
                    + time.sql().substring(alias.length() + 1) + "), " + intervals + ")";
            Value end = Value.of("", Type.timestamp(time.kind(), 3)).from(Value.Origin.TIME_ATTRIBUTE, List.of());
            block = new Block(withBounds(input.columns(), Value.of("", BOUND), Value.of("", BOUND), end), "");
        } else {
            block = computed(
                    columns, " FROM " + table + " AS " + alias, translation.casts.to(time, Kind.TIMESTAMP), required);
            sql = "(" + block.sql() + ")";
        }
    }

    private long length(Value interval, boolean isOffset) {
        long micros = TimeOperators.fixedLength(translation.casts, interval, "The length of a window");
        if ((micros == 0 && !isOffset) || Literals.dayTime(micros) == null) {
            throw new Invalid("The length of a window is from 1 millisecond to 999 days", null);
        }
        return micros;
    }

    private Block computed(List<Column> columns, String from, Value time, int required) {
        Value step = Literals.integer(lengths.get(0));
        long size = lengths.get(required - 1);
        Value offset = Literals.integer(lengths.size() > required ? lengths.get(required) : 0);
        Unnest hops = required == 1
                ? null
                : Unnest.of(
                        translation,
                        kernel("hopStarts", BOUND.array(), time, step, Literals.integer(size), offset),
                        false);
        Value start = hops == null
                ? kernel("dateBin", BOUND, step, time, offset)
                : hops.columns().get(0).value();
        Value end = TimeOperators.sum(
                translation.casts, start, Literals.of(new Interval(0, 0, size).toString(), Type.INTERVAL));
        return new Block(withBounds(columns, start, end), hops == null ? from : from + " CROSS JOIN " + hops.sql());
    }

    private static List<Column> withBounds(List<Column> columns, Value... bounds) {
        List<String> names = List.of("window_start", "window_end", "window_time");
        List<Column> all = new ArrayList<>(columns);
        for (int i = 0; i < bounds.length; i++) {
            String name = names.get(i);
            if (columns.stream().anyMatch(column -> column.name().equals(name))) {
                throw new Invalid("The table has a column '" + name + "' already", "Rename it in a WITH query.");
            }
            all.add(new Column(name, bounds[i]));
        }
        return all;
    }

    String sql() {
        return sql;
    }

    List<Column> columnsOf(String alias) {
        return block.columnsOf(alias);
    }
}
