package io.millrace.planner.logical;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.cast;
import static io.millrace.optimizer.logical.Scalars.nullOf;

import io.millrace.optimizer.logical.Effects;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.spec.ExtraAggregate;
import java.util.List;
import java.util.Optional;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.ContextResolvedFunction;
import org.apache.flink.table.catalog.DataTypeFactory;
import org.apache.flink.table.data.conversion.DataStructureConverters;
import org.apache.flink.table.expressions.ValueLiteralExpression;
import org.apache.flink.table.functions.FunctionDefinition;
import org.apache.flink.table.functions.FunctionKind;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.inference.CallContext;
import org.apache.flink.table.types.inference.StaticArgument;
import org.apache.flink.table.types.inference.TypeInference;
import org.apache.flink.table.types.inference.TypeInferenceUtil;
import org.apache.flink.table.types.logical.utils.LogicalTypeCasts;

/** Resolves calls of the functions that users have written in Java. */
public final class JavaFunctions {
    private JavaFunctions() {}

    /** How a plan names a function. It also declares the function's effects. */
    public static FunctionIdentifier identifier(ContextResolvedFunction resolved, Effects effects) {
        FunctionDefinition definition = resolved.getDefinition();
        Optional<PythonDeclaration> python = PythonDeclaration.of(definition);
        if (python.isPresent()) {
            return new FunctionIdentifier.Python(python.get().name());
        }
        String className = definition.getClass().getName();
        FunctionIdentifier function = resolved.getIdentifier()
                .map(name -> name.getSimpleName()
                        .map(JavaFunctions::systemFunction)
                        .orElseGet(() -> new FunctionIdentifier.CatalogFunction(
                                name.getIdentifier().orElseThrow(), resolved.isTemporary() ? null : className)))
                .orElseGet(() -> new FunctionIdentifier.InlineFunction(className));
        effects.declare(
                function,
                definition.isDeterministic(),
                definition.getKind() == FunctionKind.ASYNC_SCALAR || definition.getKind() == FunctionKind.ASYNC_TABLE);
        return function;
    }

    private static FunctionIdentifier systemFunction(String name) {
        return ExtraAggregate.parse(name)
                .<FunctionIdentifier>map(extra -> FunctionIdentifier.BuiltIn.of(extra.plannedName()))
                .orElseGet(() -> new FunctionIdentifier.SystemFunction(name));
    }

    /** A call whose arguments have the types that the function expects; empty if it does not take them. */
    public static Optional<Call> call(
            ContextResolvedFunction function, List<Expression> given, DataTypeFactory types, Effects effects) {
        TypeInference inference = function.getDefinition().getTypeInference(types);
        List<Expression> arguments = concat(
                map(given, Scalars::erased),
                inference.getStaticArguments().stream()
                        .flatMap(List::stream)
                        .skip(given.size())
                        .takeWhile(StaticArgument::isOptional)
                        .flatMap(parameter -> parameter.getDataType().stream())
                        .map(type -> nullOf(type.getLogicalType()))
                        .toList());
        TypeInferenceUtil.Result result;
        try {
            result = TypeInferenceUtil.runTypeInference(inference, new Arguments(function, arguments, types), null);
        } catch (ValidationException e) {
            return Optional.empty();
        }
        return Optional.of(new Call(
                identifier(function, effects),
                zip(
                        arguments,
                        result.getExpectedArgumentTypes(),
                        (argument, expected) -> LogicalTypeCasts.supportsAvoidingCast(
                                        argument.type(),
                                        expected.getLogicalType().copy(true))
                                ? argument
                                : cast(argument, expected.getLogicalType())),
                result.getOutputDataType().getLogicalType()));
    }

    private record Arguments(ContextResolvedFunction function, List<Expression> values, DataTypeFactory types)
            implements CallContext {
        @Override
        public DataTypeFactory getDataTypeFactory() {
            return types;
        }

        @Override
        public FunctionDefinition getFunctionDefinition() {
            return function.getDefinition();
        }

        @Override
        public String getName() {
            return function.asSummaryString();
        }

        @Override
        public boolean isArgumentLiteral(int position) {
            return values.get(position) instanceof Literal;
        }

        @Override
        public boolean isArgumentNull(int position) {
            return values.get(position) instanceof Literal literal && literal.value() == null;
        }

        @Override
        public <T> Optional<T> getArgumentValue(int position, Class<T> wanted) {
            if (!(values.get(position) instanceof Literal literal) || literal.value() == null) {
                return Optional.empty();
            }
            DataType type = DataTypes.of(literal.type());
            return new ValueLiteralExpression(
                            DataStructureConverters.getConverter(type).toExternal(literal.value()), type.notNull())
                    .getValueAs(wanted);
        }

        @Override
        public List<DataType> getArgumentDataTypes() {
            return map(values, value -> DataTypes.of(value.type()));
        }

        @Override
        public Optional<DataType> getOutputDataType() {
            return Optional.empty();
        }

        @Override
        public boolean isGroupedAggregation() {
            return false;
        }
    }
}
