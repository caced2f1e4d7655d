package io.millrace.expression.user;

import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.Literal;
import java.util.List;
import java.util.Optional;
import org.apache.flink.table.catalog.DataTypeFactory;
import org.apache.flink.table.functions.FunctionDefinition;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.inference.CallContext;
import org.apache.flink.table.types.utils.TypeConversions;
import org.jspecify.annotations.Nullable;

/** What a function may ask about its call in a plan when it derives its types. */
public class PlannedCallContext implements CallContext {
    private final DataTypeFactory typeFactory;
    private final FunctionDefinition definition;
    private final String name;
    private final List<Expression> arguments;
    private final DataType output;

    /**
     * @param arguments those of the function's signature
     * @param output what the function is planned to give
     */
    public PlannedCallContext(
            DataTypeFactory typeFactory,
            FunctionDefinition definition,
            String name,
            List<Expression> arguments,
            DataType output) {
        this.typeFactory = typeFactory;
        this.definition = definition;
        this.name = name;
        this.arguments = List.copyOf(arguments);
        this.output = output;
    }

    /** A call that is named as its function names itself. */
    public PlannedCallContext(
            DataTypeFactory typeFactory, FunctionDefinition definition, List<Expression> arguments, DataType output) {
        this(typeFactory, definition, definition.toString(), arguments, output);
    }

    @Override
    public DataTypeFactory getDataTypeFactory() {
        return typeFactory;
    }

    @Override
    public FunctionDefinition getFunctionDefinition() {
        return definition;
    }

    /** The arguments of the function's signature. */
    public final List<Expression> arguments() {
        return arguments;
    }

    @Override
    public boolean isArgumentLiteral(int position) {
        return arguments.get(position) instanceof Literal;
    }

    @Override
    public boolean isArgumentNull(int position) {
        return arguments.get(position) instanceof Literal literal && literal.value() == null;
    }

    @Override
    public <T> Optional<T> getArgumentValue(int position, Class<T> type) {
        if (isArgumentNull(position)) {
            return Optional.empty();
        }
        Object value = value(arguments.get(position));
        return type.isInstance(value) ? Optional.of(type.cast(value)) : Optional.empty();
    }

    /** The value of an argument that is known while the call is planned, as an object of its default class; else null. */
    protected @Nullable Object value(Expression argument) {
        if (!(argument instanceof Literal literal)) {
            return null;
        }
        DataType type = TypeConversions.fromLogicalToDataType(literal.type());
        return Converters.open(type, PlannedCallContext.class.getClassLoader()).toExternalOrNull(literal.value());
    }

    @Override
    public String getName() {
        return name;
    }

    @Override
    public List<DataType> getArgumentDataTypes() {
        return arguments.stream()
                .map(argument -> TypeConversions.fromLogicalToDataType(argument.type()))
                .toList();
    }

    @Override
    public Optional<DataType> getOutputDataType() {
        return Optional.of(output);
    }

    @Override
    public boolean isGroupedAggregation() {
        return false;
    }
}
