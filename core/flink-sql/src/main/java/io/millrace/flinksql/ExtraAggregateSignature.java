package io.millrace.flinksql;

import io.millrace.plan.spec.ExtraAggregate;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.catalog.DataTypeFactory;
import org.apache.flink.table.functions.AggregateFunction;
import org.apache.flink.table.functions.FunctionDefinition;
import org.apache.flink.table.functions.FunctionRequirement;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.inference.ArgumentCount;
import org.apache.flink.table.types.inference.CallContext;
import org.apache.flink.table.types.inference.ConstantArgumentCount;
import org.apache.flink.table.types.inference.InputTypeStrategy;
import org.apache.flink.table.types.inference.Signature;
import org.apache.flink.table.types.inference.TypeInference;
import org.apache.flink.table.types.inference.TypeStrategies;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.utils.LogicalTypeUtils;

/** The types of an {@link ExtraAggregate}, for Flink's planner. Only the native engine computes these functions. */
final class ExtraAggregateSignature extends AggregateFunction<Object, Long> {
    private static final long serialVersionUID = 1;

    private final ExtraAggregate.Kind kind;
    private final int sortKeys;

    ExtraAggregateSignature(ExtraAggregate function) {
        this.kind = function.kind();
        this.sortKeys = function.order().size();
    }

    @Override
    public TypeInference getTypeInference(DataTypeFactory types) {
        return TypeInference.newBuilder()
                .inputTypeStrategy(new Arguments())
                .accumulatorTypeStrategy(TypeStrategies.explicit(DataTypes.BIGINT()))
                .outputTypeStrategy(call -> Optional.of(resultType(call.getArgumentDataTypes())))
                .build();
    }

    private DataType resultType(List<DataType> arguments) {
        return switch (kind) {
            case NTH_VALUE, MODE -> valueType(arguments.get(0));
            case PERCENTILE_DISC -> valueType(arguments.get(1));
            case ARRAY_AGG -> DataTypes.ARRAY(valueType(arguments.get(0)));
            case LISTAGG -> DataTypes.STRING();
            case REGR_COUNT -> DataTypes.BIGINT().notNull();
            default -> DataTypes.DOUBLE();
        };
    }

    private static DataType valueType(DataType argument) {
        return DataTypes.of(LogicalTypeUtils.removeTimeAttributes(argument.getLogicalType()))
                .nullable();
    }

    private final class Arguments implements InputTypeStrategy {
        @Override
        public ArgumentCount getArgumentCount() {
            return ConstantArgumentCount.any();
        }

        @Override
        public Optional<List<DataType>> inferInputTypes(CallContext call, boolean throwOnFailure) {
            return fits(call)
                    ? Optional.of(call.getArgumentDataTypes())
                    : call.fail(throwOnFailure, "%s takes %s.", kind, expected());
        }

        @Override
        public List<Signature> getExpectedSignatures(FunctionDefinition definition) {
            return List.of(Signature.of(Signature.Argument.of(expected())));
        }
    }

    private boolean fits(CallContext call) {
        int count = call.getArgumentDataTypes().size() - sortKeys;
        return switch (kind) {
            case NTH_VALUE -> count == 2 && is(call, 1, LogicalTypeFamily.INTEGER_NUMERIC) && isConstant(call, 1);
            case ARRAY_AGG -> count == 1;
            case LISTAGG ->
                (count == 1 || (count == 2 && is(call, 1, LogicalTypeFamily.CHARACTER_STRING) && isConstant(call, 1)))
                        && is(call, 0, LogicalTypeFamily.CHARACTER_STRING);
            case MODE -> count == 0 && sortKeys == 1;
            case PERCENTILE_DISC -> count == 1 && sortKeys == 1 && isFraction(call);
            case PERCENTILE_CONT ->
                count == 1 && sortKeys == 1 && isFraction(call) && is(call, 1, LogicalTypeFamily.NUMERIC);
            default -> count == 2 && is(call, 0, LogicalTypeFamily.NUMERIC) && is(call, 1, LogicalTypeFamily.NUMERIC);
        };
    }

    private static boolean is(CallContext call, int argument, LogicalTypeFamily family) {
        return call.getArgumentDataTypes().get(argument).getLogicalType().is(family);
    }

    private static boolean isFraction(CallContext call) {
        return is(call, 0, LogicalTypeFamily.NUMERIC)
                && holdsInText(() -> call.isArgumentLiteral(0)
                        && call.getArgumentValue(0, BigDecimal.class)
                                .filter(value -> value.signum() >= 0 && value.compareTo(BigDecimal.ONE) <= 0)
                                .isPresent());
    }

    private static boolean isConstant(CallContext call, int argument) {
        return holdsInText(() -> call.isArgumentLiteral(argument));
    }

    /** The planner asks for the types again when the arguments have become columns. It cannot tell their values then. */
    private static boolean holdsInText(BooleanSupplier condition) {
        try {
            return condition.getAsBoolean();
        } catch (UnsupportedOperationException e) {
            return true;
        }
    }

    private String expected() {
        return switch (kind) {
            case NTH_VALUE -> "a value and an integer constant";
            case ARRAY_AGG -> "one value";
            case LISTAGG -> "a string, and a constant separator";
            case MODE -> "one value to order by";
            case PERCENTILE_DISC -> "a constant from 0 to 1, and one value to order by";
            case PERCENTILE_CONT -> "a constant from 0 to 1, and one number to order by";
            default -> "two numbers";
        };
    }

    @Override
    public Set<FunctionRequirement> getRequirements() {
        return kind == ExtraAggregate.Kind.NTH_VALUE ? Set.of(FunctionRequirement.OVER_WINDOW_ONLY) : Set.of();
    }

    /** The planner requires a method of this name. */
    @SuppressWarnings("DoNotCallSuggester")
    public void accumulate(Long accumulator, Object... arguments) {
        throw notOnFlink();
    }

    @Override
    public Long createAccumulator() {
        throw notOnFlink();
    }

    @Override
    public Object getValue(Long accumulator) {
        throw notOnFlink();
    }

    private UnsupportedOperationException notOnFlink() {
        return new UnsupportedOperationException(kind + " does not run on Flink");
    }
}
