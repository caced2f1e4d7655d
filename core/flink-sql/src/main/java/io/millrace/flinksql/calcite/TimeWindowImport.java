package io.millrace.flinksql.calcite;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.distinct;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Scalars.builtIn;

import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.optimizer.logical.TimeWindowNode;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.spec.WindowSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.calcite.rel.core.TableFunctionScan;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.calcite.util.ImmutableIntList;
import org.apache.flink.table.planner.plan.logical.CumulativeWindowSpec;
import org.apache.flink.table.planner.plan.logical.HoppingWindowSpec;
import org.apache.flink.table.planner.plan.logical.SessionWindowSpec;
import org.apache.flink.table.planner.plan.logical.TimeAttributeWindowingStrategy;
import org.apache.flink.table.planner.plan.logical.TumblingWindowSpec;
import org.apache.flink.table.planner.plan.utils.WindowUtil;
import org.apache.flink.table.types.logical.DayTimeIntervalType;
import org.apache.flink.table.types.logical.LocalZonedTimestampType;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/** Converts window table functions, and the older windows in {@code GROUP BY}. */
final class TimeWindowImport {
    private final TreeImport trees;

    /** By the id of a window's start, which stands for the whole window in {@code GROUP BY}. */
    private final Map<Integer, TimeWindowNode.Bounds> groupWindows = new HashMap<>();

    TimeWindowImport(TreeImport trees) {
        this.trees = trees;
    }

    Relation tableFunction(TableFunctionScan node, Relation input) {
        ((RexCall) node.getCall())
                .getOperands().stream()
                        .filter(operand -> SqlTypeUtil.isInterval(operand.getType()))
                        .forEach(TimeWindowImport::requireFixedLength);
        TimeAttributeWindowingStrategy windowing =
                WindowUtil.convertToWindowingStrategy((RexCall) node.getCall(), node.getInput(0));
        List<Column> partition = List.of();
        WindowSpec window;
        if (windowing.getWindow() instanceof TumblingWindowSpec it) {
            window = new WindowSpec.Tumbling(millis(it.getSize()), millis(it.getOffset()));
        } else if (windowing.getWindow() instanceof HoppingWindowSpec it) {
            window = new WindowSpec.Hopping(millis(it.getSize()), millis(it.getSlide()), millis(it.getOffset()));
        } else if (windowing.getWindow() instanceof CumulativeWindowSpec it) {
            window = new WindowSpec.Cumulative(millis(it.getMaxSize()), millis(it.getStep()), millis(it.getOffset()));
        } else {
            SessionWindowSpec it = (SessionWindowSpec) windowing.getWindow();
            window = new WindowSpec.Session(millis(it.getGap()), List.of());
            partition = input.at(ImmutableIntList.of(it.getPartitionKeyIndices()));
        }
        Column time = input.columns().get(windowing.getTimeAttributeIndex());
        TimeWindowNode.Bounds bounds = TimeWindowNode.Bounds.of(trees.context, time.type());
        return new Relation(
                new TimeWindowNode(input.node(), window, time, partition, bounds, false),
                concat(input.columns(), bounds.all()));
    }

    private static void requireFixedLength(RexNode interval) {
        if (SqlTypeName.YEAR_INTERVAL_TYPES.contains(interval.getType().getSqlTypeName())) {
            throw new PlanningException(
                    PlanningException.Clause.MONTHS,
                    "A window cannot be measured in months or years",
                    "Group by FLOOR(ts TO MONTH) instead.");
        } else if (!(interval instanceof RexLiteral || interval.isA(SqlKind.DEFAULT))) {
            throw new PlanningException(
                    PlanningException.Clause.WINDOW_SIZE,
                    "The size of a window must be a constant in quotes",
                    "Write INTERVAL '1' DAY.");
        }
    }

    private static long millis(@Nullable Duration duration) {
        return duration == null ? 0 : duration.toMillis();
    }

    /** The rows in the windows of a call such as {@code TUMBLE(ts, INTERVAL '1' MINUTE)}. */
    TimeWindowNode groupWindow(RexCall call, LogicalNode rows, Expression time, TimeWindowNode.Bounds bounds) {
        List<Long> sizes = map(call.getOperands().subList(1, call.getOperands().size()), operand -> {
            requireFixedLength(operand);
            if (trees.scalars.positional(operand) instanceof Literal size
                    && size.type() instanceof DayTimeIntervalType
                    && size.value() instanceof Long millis
                    && millis > 0) {
                return millis;
            }
            throw new PlanningException(
                    PlanningException.Clause.TIME_WINDOW,
                    "A time window takes positive, constant intervals of days or less",
                    "Write one such as INTERVAL '30' DAY.");
        });
        WindowSpec window = switch (call.getKind()) {
            case TUMBLE -> new WindowSpec.Tumbling(sizes.get(0), 0);
            case HOP -> new WindowSpec.Hopping(sizes.get(1), sizes.get(0), 0);
            default -> new WindowSpec.Session(sizes.get(0), List.of());
        };
        List<Assignment> computed = new ArrayList<>();
        Column column = trees.context.columnFor(time, rows.columns(), computed);
        return new TimeWindowNode(rows.extend(computed), window, column, List.of(), bounds, true);
    }

    TimeWindowNode.Bounds groupBounds(LogicalType timeType) {
        TimeWindowNode.Bounds bounds = TimeWindowNode.Bounds.of(trees.context, timeType);
        groupWindows.put(bounds.start().id(), bounds);
        return bounds;
    }

    /** The columns, and the other bounds of the group windows among them. */
    List<Column> withBounds(List<Column> columns) {
        return distinct(concat(
                columns,
                columns.stream()
                        .flatMap(column -> Stream.ofNullable(groupWindows.get(column.id())))
                        .flatMap(bounds -> bounds.all().stream())
                        .toList()));
    }

    /** A call such as {@code TUMBLE_END}. */
    Expression bound(RexCall call, Expression window) {
        TimeWindowNode.Bounds bounds = window instanceof InputReference start ? groupWindows.get(start.index()) : null;
        String name = call.getOperator().getName();
        if (bounds == null) {
            throw new PlanningException(
                    PlanningException.Clause.TIME_WINDOW,
                    name + " needs its window in every grouping set",
                    "Use a window table function.");
        }
        if (name.endsWith("_PROCTIME")) {
            return builtIn("PROCTIME", new LocalZonedTimestampType(false, 3));
        }
        return (name.endsWith("_START") ? bounds.start() : name.endsWith("_END") ? bounds.end() : bounds.time())
                .reference();
    }
}
