package io.millrace.operators.frame;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NotNativeException;
import io.millrace.data.PhysicalType;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.SortOrder;
import io.millrace.operators.aggregate.AggregateCalls;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.Exclusion;
import io.millrace.plan.spec.ExtraAggregate;
import io.millrace.plan.spec.OverGroup;
import io.millrace.plan.spec.SortField;
import io.millrace.plan.spec.WindowBound;
import io.millrace.state.RowTable;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.jspecify.annotations.Nullable;

/** The calls of an {@code OVER} node, resolved and checked. Immutable; creates the functions for each instance of the operator. */
final class WindowCalls {
    private static final String[] SUMMABLE = {"COUNT", "SUM", "$SUM0", "AVG", "$WELFORD_M2$1"};

    private final OverAggregate node;
    private final OverGroup group;
    private final List<LogicalType> inputTypes;

    /** By call; null for those that are not computed with accumulators. */
    private final List<@Nullable AggregateCalls> aggregates = new ArrayList<>();

    WindowCalls(OverAggregate node, RowType inputType, ExpressionCompiler expressions) {
        if (node.groups().size() != 1) {
            throw new NotNativeException("an OVER node with several windows");
        }
        this.node = node;
        this.group = node.groups().get(0);
        this.inputTypes = inputType.getChildren();
        SortOrder.check(group.orderBy(), inputType);
        if (group.orderBy().stream()
                .anyMatch(field -> LogicalTypeChecks.isProctimeAttribute(inputTypes.get(field.index())))) {
            throw new NotNativeException(
                    "an OVER window by processing time over changing rows, or one that looks ahead");
        }
        RowTable sample = new RowTable(storedTypes());
        for (AggregateCall call : group.aggregateCalls()) {
            int index = aggregates.size();
            frame(sample);
            aggregates.add(withoutAccumulators(index, sample) == null ? aggregate(call, expressions) : null);
        }
    }

    int inputColumns() {
        return inputTypes.size();
    }

    int count() {
        return group.aggregateCalls().size();
    }

    /** The columns of the input, the result of each call, and for each call whether its result overflows. */
    List<LogicalType> storedTypes() {
        List<LogicalType> types = new ArrayList<>(inputTypes);
        group.aggregateCalls().forEach(call -> types.add(call.type().copy(true)));
        types.addAll(Collections.nCopies(count(), new BooleanType()));
        return types;
    }

    /** The sort keys, followed by all other columns that have an order. The order of peers then does not depend on their arrival. */
    List<SortField> rowOrder() {
        List<SortField> fields = new ArrayList<>(group.orderBy());
        for (int column = 0; column < inputTypes.size(); column++) {
            int index = column;
            if (SortOrder.canSort(inputTypes.get(column))
                    && !node.partition().contains(column)
                    && fields.stream().noneMatch(field -> field.index() == index)) {
                fields.add(new SortField(column, true, false));
            }
        }
        return fields;
    }

    /** @param rows has the {@link #storedTypes} */
    List<WindowFunction> create(RowTable rows) {
        List<WindowFunction> functions = new ArrayList<>();
        for (int index = 0; index < count(); index++) {
            AggregateCall call = group.aggregateCalls().get(index);
            AggregateCalls aggregate = aggregates.get(index);
            functions.add(
                    aggregate == null
                            ? Objects.requireNonNull(withoutAccumulators(index, rows))
                            : new FrameAggregate(
                                    frame(rows),
                                    aggregate,
                                    call.arguments().stream()
                                            .map(column -> argument(column, rows))
                                            .toList(),
                                    traits(call),
                                    call.type()));
        }
        return functions;
    }

    private @Nullable WindowFunction withoutAccumulators(int index, RowTable rows) {
        AggregateCall call = group.aggregateCalls().get(index);
        String name = call.function() instanceof FunctionIdentifier.BuiltIn function ? function.name() : "";
        return switch (name) {
            case "ROW_NUMBER", "RANK", "DENSE_RANK", "PERCENT_RANK", "CUME_DIST" ->
                new Ranking(
                        Ranking.Kind.valueOf(name),
                        new SortOrder(group.orderBy(), rows),
                        new Argument(rows.column(inputColumns() + index), false),
                        call.type());
            case "NTILE" -> new Tiles(positiveConstant(call, 0), call.type());
            case "LAG" -> offsetValue(call, -1, rows);
            case "LEAD" -> offsetValue(call, 1, rows);
            case "$NTH_VALUE" -> new NthValue(frame(rows), value(call, rows), positiveConstant(call, 1));
            case "FIRST_VALUE" -> new BestValue(frame(rows), value(call, rows), (earlier, later) -> false);
            case "LAST_VALUE" -> new BestValue(frame(rows), value(call, rows), (earlier, later) -> true);
            case "MIN", "MAX" -> extremum(call, rows);
            default -> null;
        };
    }

    private WindowFunction extremum(AggregateCall call, RowTable rows) {
        if (!SortOrder.canSort(call.type())) {
            throw new NotNativeException(
                    call.function().displayName() + " of type " + call.type().asSummaryString());
        }
        Argument value = value(call, rows);
        SortOrder order = new SortOrder(List.of(new SortField(0, call.isBuiltIn("MIN"), true)), any -> value.column());
        return new BestValue(
                frame(rows), value, (earlier, later) -> order.compareSlots(value.slot(later), value.slot(earlier)) < 0);
    }

    private WindowFunction offsetValue(AggregateCall call, int direction, RowTable rows) {
        List<Integer> arguments = call.arguments();
        if (call.ignoreNulls()) {
            if (arguments.size() > 1) {
                throw error(call, "with IGNORE NULLS takes no offset and no default", "Use COALESCE for a default.");
            }
            long far = Frame.Rows.UNBOUNDED;
            Frame others = direction < 0 ? new Frame.Rows(-far, -1) : new Frame.Rows(1, far);
            return new BestValue(others, value(call, rows), (earlier, later) -> direction < 0);
        }
        if (arguments.size() > 1 && !type(arguments.get(1)).is(LogicalTypeFamily.INTEGER_NUMERIC)) {
            throw error(call, "needs an integer as its offset", "Cast the offset to INT.");
        }
        return new OffsetValue(
                value(call, rows),
                arguments.size() > 1 ? argument(arguments.get(1), rows) : Argument.of(new Literal(1, new IntType())),
                arguments.size() > 2 ? fallback(call, rows) : Argument.of(new Literal(null, call.type())),
                direction);
    }

    /** The planner does not convert the default of {@code LAG} to the type of its value. */
    private Argument fallback(AggregateCall call, RowTable rows) {
        int column = call.arguments().get(2);
        LogicalType wanted = call.type();
        LogicalType given = type(column);
        if (PhysicalType.of(given) == PhysicalType.of(wanted) && isSameUnit(given, wanted)) {
            return argument(column, rows);
        }
        Object value = column < inputColumns() ? null : constant(column).value();
        if (column >= inputColumns() && value == null) {
            return Argument.of(new Literal(null, wanted));
        } else if (value != null && given.is(LogicalTypeFamily.NUMERIC)) {
            Object converted = numberAs(number(value), wanted);
            if (converted != null) {
                return Argument.of(new Literal(converted, wanted));
            }
        }
        String type = wanted.copy(true).asSummaryString();
        throw error(call, "has a default that is not of type " + type, "Write it as CAST(... AS " + type + ").");
    }

    private static boolean isSameUnit(LogicalType first, LogicalType second) {
        if (first instanceof DecimalType one && second instanceof DecimalType other) {
            return one.getScale() == other.getScale() && one.getPrecision() <= other.getPrecision();
        }
        return first.getTypeRoot() == second.getTypeRoot() || PhysicalType.of(first) == PhysicalType.BYTES;
    }

    /** Null if the type cannot hold the number. */
    private static @Nullable Object numberAs(BigDecimal number, LogicalType type) {
        try {
            return switch (type.getTypeRoot()) {
                case TINYINT -> number.byteValueExact();
                case SMALLINT -> number.shortValueExact();
                case INTEGER -> number.intValueExact();
                case BIGINT -> number.longValueExact();
                case FLOAT -> number.floatValue();
                case DOUBLE -> number.doubleValue();
                case DECIMAL ->
                    DecimalData.fromBigDecimal(
                            number, LogicalTypeChecks.getPrecision(type), LogicalTypeChecks.getScale(type));
                default -> null;
            };
        } catch (ArithmeticException e) {
            return null;
        }
    }

    private AggregateCalls aggregate(AggregateCall call, ExpressionCompiler expressions) {
        List<Integer> arguments = call.arguments();
        return AggregateCalls.of(
                List.of(call.withArguments(
                        IntStream.range(0, arguments.size()).boxed().toList())),
                List.of(traits(call).retracts()),
                RowType.of(arguments.stream().map(this::type).toArray(LogicalType[]::new)),
                false,
                null,
                expressions);
    }

    private static FrameAggregate.Traits traits(AggregateCall call) {
        boolean isOfPairs =
                ExtraAggregate.of(call).filter(extra -> extra.order().isEmpty()).isPresent();
        boolean isSummable = (call.isBuiltIn(SUMMABLE) || isOfPairs) && !call.distinct();
        return new FrameAggregate.Traits(
                AggregateCalls.ignoresOrder(call),
                isSummable,
                isSummable
                        && call.isBuiltIn("COUNT", "SUM", "$SUM0")
                        && call.type().is(LogicalTypeFamily.EXACT_NUMERIC));
    }

    private Frame frame(RowTable rows) {
        SortOrder order = new SortOrder(group.orderBy(), rows);
        Frame whole = bounds(rows, order);
        return group.exclusion() == Exclusion.NO_OTHERS ? whole : new ExcludingFrame(whole, group.exclusion(), order);
    }

    private Frame bounds(RowTable rows, SortOrder order) {
        if (group.isRows()) {
            return new Frame.Rows(rowOffset(group.lowerBound()), rowOffset(group.upperBound()));
        } else if (group.lowerBound() instanceof WindowBound.Groups
                || group.upperBound() instanceof WindowBound.Groups) {
            return new GroupsFrame(rowOffset(group.lowerBound()), rowOffset(group.upperBound()), order);
        } else if (group.orderBy().isEmpty()) {
            return Frame.Rows.WHOLE;
        }
        return new Frame.Range(
                rangeBound(group.lowerBound(), order, rows), rangeBound(group.upperBound(), order, rows));
    }

    private long rowOffset(WindowBound bound) {
        if (bound instanceof WindowBound.Bounded bounded) {
            long rows = distance(offset(bounded))
                    .min(BigDecimal.valueOf(Integer.MAX_VALUE))
                    .longValue();
            return bounded.isPreceding() ? -rows : rows;
        } else if (bound instanceof WindowBound.Groups groups) {
            return groups.isPreceding() ? -groups.count() : groups.count();
        } else if (bound instanceof WindowBound.CurrentRow) {
            return 0;
        }
        return bound instanceof WindowBound.UnboundedPreceding ? -Frame.Rows.UNBOUNDED : Frame.Rows.UNBOUNDED;
    }

    private Frame.Range.@Nullable Bound rangeBound(WindowBound bound, SortOrder order, RowTable rows) {
        if (bound instanceof WindowBound.Bounded bounded) {
            return new RangeOffset(group.orderBy().get(0), rows, order, offset(bounded), bounded.isPreceding());
        } else if (bound instanceof WindowBound.Calendar calendar) {
            return new CalendarOffset(group.orderBy().get(0), rows, order, calendar);
        } else if (bound instanceof WindowBound.Infinite infinite) {
            SortField key = group.orderBy().get(0);
            return new InfiniteOffset(rows.column(key.index()), key.isAscending(), order, infinite.isPreceding());
        }
        return bound instanceof WindowBound.CurrentRow ? order::compareSlots : null;
    }

    private Literal offset(WindowBound.Bounded bound) {
        if (bound.offset() instanceof Literal literal) {
            return literal;
        } else if (bound.offset() instanceof InputReference reference
                && reference.index() >= node.originalInputFields()) {
            return constant(reference.index());
        }
        throw new MillraceException(
                ErrorCode.SQL,
                "The bounds of an OVER window must be constants",
                "Write a number or an interval.",
                null);
    }

    /** The size of a bound: a number, or the milliseconds of an interval. */
    static BigDecimal distance(Literal literal) {
        Object value = literal.value();
        if (value == null || number(value).signum() < 0) {
            throw new MillraceException(
                    ErrorCode.SQL,
                    "A bound of an OVER window is " + (value == null ? "NULL" : "negative"),
                    "Give the direction with PRECEDING or FOLLOWING.",
                    null);
        }
        return number(value);
    }

    private static BigDecimal number(Object value) {
        return value instanceof DecimalData decimal ? decimal.toBigDecimal() : new BigDecimal(value.toString());
    }

    private long positiveConstant(AggregateCall call, int argument) {
        int column = call.arguments().get(argument);
        if (column >= inputColumns() && constant(column).value() instanceof Number number && number.longValue() > 0) {
            return number.longValue();
        }
        throw error(call, "needs a positive integer constant", "Write a number such as 4.");
    }

    private static MillraceException error(AggregateCall call, String problem, String hint) {
        return new MillraceException(ErrorCode.SQL, call.displayName() + " " + problem, hint, null);
    }

    private Argument value(AggregateCall call, RowTable rows) {
        return argument(call.arguments().get(0), rows);
    }

    private Argument argument(int column, RowTable rows) {
        return column < inputColumns() ? new Argument(rows.column(column), false) : Argument.of(constant(column));
    }

    private LogicalType type(int column) {
        return column < inputColumns()
                ? inputTypes.get(column)
                : constant(column).type();
    }

    private Literal constant(int column) {
        return node.constants().get(column - node.originalInputFields());
    }

    @Override
    public String toString() {
        return group.aggregateCalls().stream().map(AggregateCall::displayName).collect(Collectors.joining(", "));
    }
}
