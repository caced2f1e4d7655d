package io.millrace.operators.aggregate;

import io.millrace.data.NotNativeException;
import io.millrace.data.PhysicalType;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.expression.user.FunctionRuntime;
import io.millrace.expression.user.ObjectAggregate;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.ExtraAggregate;
import io.millrace.state.RowCodec;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.DoubleType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.flink.table.types.logical.utils.LogicalTypeMerging;
import org.jspecify.annotations.Nullable;

/**
 * An aggregate function made ready for its argument types: creates the accumulators of one call.
 *
 * @param canMerge whether accumulators can be added up
 */
record AggregateFunction(String name, Function<GroupWords, Accumulators> accumulators, boolean canMerge) {
    private static final Set<String> COMMUTATIVE = Set.of(
            "COUNT",
            "SUM",
            "$SUM0",
            "AVG",
            "MIN",
            "MAX",
            "RANK",
            "DENSE_RANK",
            "SINGLE_VALUE",
            "FOUND_VALUES",
            "COLLECT",
            "PERCENTILE",
            "$WELFORD_M2$1",
            "JSON_OBJECTAGG_NULL_ON_NULL",
            "JSON_OBJECTAGG_ABSENT_ON_NULL");

    /** Whether the order of rows changes nothing but rounding. That is not assumed of user-defined functions. */
    static boolean ignoresOrder(AggregateCall call) {
        return call.function() instanceof FunctionIdentifier.BuiltIn function
                && (COMMUTATIVE.contains(function.name())
                        || function.name().startsWith("BITMAP_")
                        || ExtraAggregate.of(call).isPresent());
    }

    /** @param groups where those keep their numbers that can; for all calls of a node the same */
    Accumulators create(GroupWords groups) {
        return accumulators.apply(groups);
    }

    /**
     * Finds the function of a call, by Flink's {@code AggFunctionFactory}.
     *
     * @param argumentTypes types of the call's arguments, in order
     * @param needsRetraction whether rows are taken back
     * @param expressions finds the functions of users
     */
    static AggregateFunction of(
            AggregateCall call,
            List<LogicalType> argumentTypes,
            boolean needsRetraction,
            ExpressionCompiler expressions) {
        if (!(call.function() instanceof FunctionIdentifier.BuiltIn function)) {
            return ofObject(
                    ObjectAggregate.ofUser(call.function(), argumentTypes, call.type(), expressions.functions()),
                    argumentTypes,
                    call.type(),
                    needsRetraction,
                    expressions.functions());
        }
        Optional<ExtraAggregate> extra = ExtraAggregate.of(call);
        if (extra.isPresent()) {
            return new AggregateFunction(
                    extra.get().kind().name(), ExtraAccumulators.of(extra.get(), argumentTypes, call.type()), true);
        }
        String name = function.name();
        LogicalType argument = argumentTypes.isEmpty() ? call.type() : argumentTypes.get(0);
        boolean checks = expressions.checksOverflow();
        SumMode sum = needsRetraction ? SumMode.SUM_WITH_RETRACTION : SumMode.SUM;
        @Nullable
        Function<GroupWords, Accumulators> accumulators = switch (name) {
            case "COUNT" -> count(argumentTypes);
            case "ROW_NUMBER" -> CountAccumulators::new;
            case "RANK", "DENSE_RANK" -> groups -> new RankAccumulators(name.equals("DENSE_RANK"), argumentTypes);
            case "SUM" -> sum(sum, name, argument, call.type(), needsRetraction, checks);
            case "$SUM0" -> sum(SumMode.SUM0, name, argument, call.type(), needsRetraction, checks);
            case "AVG" -> sum(SumMode.AVERAGE, name, argument, call.type(), needsRetraction, checks);
            case "$WELFORD_M2$1" -> needsRetraction ? groups -> new ExactVarianceAccumulators(argument) : null;
            case "MIN" -> extremum(false, name, argument, needsRetraction);
            case "MAX" -> extremum(true, name, argument, needsRetraction);
            case "FIRST_VALUE" -> endValue(false, argument, needsRetraction);
            case "LAST_VALUE" -> endValue(true, argument, needsRetraction);
            case "SINGLE_VALUE" -> groups -> new SingleValueAccumulators(argument.copy(true));
            case "FOUND_VALUES" ->
                groups -> {
                    RowCodec codec = new RowCodec(List.of(argument.copy(true)));
                    return new ValuesAccumulators(
                            bag(),
                            argument.copy(true),
                            call.type(),
                            true,
                            () -> new FoundValuesBag(codec, needsRetraction));
                };
            case "LISTAGG" -> listAgg(needsRetraction);
            case "ARRAY_AGG" -> values(argument, call.type(), !call.ignoreNulls(), OrderedBag.Wanted.ARRAY);
            case "COLLECT" ->
                groups -> new ValuesAccumulators(bag(), argument.copy(true), call.type(), false, MultisetBag::new);
            default -> null;
        };
        if (accumulators != null) {
            return new AggregateFunction(name, accumulators, true);
        }
        return ofObject(
                RuntimeAggregates.of(name, argumentTypes, call.ignoreNulls(), needsRetraction),
                argumentTypes,
                call.type(),
                needsRetraction,
                expressions.functions());
    }

    private static AggregateFunction ofObject(
            ObjectAggregate aggregate,
            List<LogicalType> argumentTypes,
            LogicalType resultType,
            boolean needsRetraction,
            FunctionRuntime functions) {
        if (needsRetraction && !aggregate.canRetract()) {
            throw new NotNativeException("aggregate function " + aggregate.name() + " has no single retract method");
        }
        return new AggregateFunction(
                aggregate.name(),
                groups -> new FunctionAccumulators(aggregate, argumentTypes, resultType, functions),
                aggregate.canMerge());
    }

    private static Function<GroupWords, Accumulators> count(List<LogicalType> argumentTypes) {
        if (argumentTypes.size() > 1) {
            throw new NotNativeException("COUNT takes one column at most");
        }
        return CountAccumulators::new;
    }

    private static Function<GroupWords, Accumulators> sum(
            SumMode mode,
            String name,
            LogicalType argumentType,
            LogicalType resultType,
            boolean needsRetraction,
            boolean checksOverflow) {
        boolean isAverage = mode == SumMode.AVERAGE;
        if (needsRetraction && argumentType.isAnyOf(LogicalTypeRoot.FLOAT, LogicalTypeRoot.DOUBLE)) {
            LogicalType sumType = isAverage ? new DoubleType() : argumentType.copy(true);
            return groups -> new ExactDoubleSumAccumulators(groups, mode, sumType, resultType);
        }
        return switch (argumentType.getTypeRoot()) {
            case TINYINT, SMALLINT, INTEGER, BIGINT -> {
                LogicalType sumType = isAverage ? new BigIntType() : argumentType.copy(true);
                yield groups -> new LongSumAccumulators(groups, mode, sumType, resultType, checksOverflow);
            }
            case FLOAT ->
                isAverage
                        ? groups -> new DoubleSumAccumulators(groups, mode, resultType)
                        : groups -> new FloatSumAccumulators(groups, mode);
            case DOUBLE -> groups -> new DoubleSumAccumulators(groups, mode, resultType);
            case DECIMAL -> {
                DecimalType sumType = (DecimalType)
                        LogicalTypeMerging.findSumAggType(argumentType).copy(true);
                yield groups ->
                        new DecimalSumAccumulators(groups, mode, sumType, (DecimalType) resultType, checksOverflow);
            }
            default -> throw unsupported(name, argumentType);
        };
    }

    private static Function<GroupWords, Accumulators> extremum(
            boolean isMax, String name, LogicalType argumentType, boolean needsRetraction) {
        LogicalType type = argumentType.copy(true);
        return switch (argumentType.getTypeRoot()) {
            case BOOLEAN,
                    TINYINT,
                    SMALLINT,
                    INTEGER,
                    BIGINT,
                    DATE,
                    TIME_WITHOUT_TIME_ZONE,
                    TIMESTAMP_WITHOUT_TIME_ZONE,
                    TIMESTAMP_WITH_LOCAL_TIME_ZONE,
                    DECIMAL,
                    FLOAT,
                    DOUBLE,
                    CHAR,
                    VARCHAR ->
                needsRetraction
                        ? groups -> new ValuesAccumulators(bag(), type, type, false, () -> new ExtremumBag(isMax))
                        : groups -> extremumOf(groups, isMax, type);
            default -> throw unsupported(name, argumentType);
        };
    }

    private static Accumulators extremumOf(GroupWords groups, boolean isMax, LogicalType type) {
        return switch (PhysicalType.of(type)) {
            case BOOLEAN, INT, LONG -> new LongExtremumAccumulators(groups, isMax, type);
            case FLOAT, DOUBLE -> new DoubleExtremumAccumulators(isMax, type);
            case BYTES -> new BytesExtremumAccumulators(isMax, type);
            case OBJECT -> new ObjectExtremumAccumulators(isMax, type);
        };
    }

    private static Function<GroupWords, Accumulators> endValue(
            boolean isLast, LogicalType argumentType, boolean needsRetraction) {
        LogicalType type = argumentType.copy(true);
        return needsRetraction
                ? values(type, type, false, isLast ? OrderedBag.Wanted.LAST : OrderedBag.Wanted.FIRST)
                : groups -> new EndValueAccumulators(isLast, type);
    }

    private static Function<GroupWords, Accumulators> listAgg(boolean needsRetraction) {
        return needsRetraction
                ? values(VarCharType.STRING_TYPE, VarCharType.STRING_TYPE, false, OrderedBag.Wanted.JOINED)
                : groups -> new ListAggAccumulators();
    }

    private static Function<GroupWords, Accumulators> values(
            LogicalType valueType, LogicalType resultType, boolean keepsNulls, OrderedBag.Wanted wanted) {
        return groups -> new ValuesAccumulators(
                bag(), valueType.copy(true), resultType, keepsNulls, () -> new OrderedBag(wanted));
    }

    /** Stands for the structured types that Flink gives to accumulators which keep all values. */
    private static LogicalType bag() {
        return new ArrayType(VarCharType.STRING_TYPE);
    }

    private static NotNativeException unsupported(String name, LogicalType type) {
        return new NotNativeException(name + " of type " + type.asSummaryString());
    }
}
