package io.millrace.planner.postgres.value;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.optimizer.physical.TimeAttributes;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.postgres.Kernel;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.NamedType;
import io.millrace.plan.type.Type;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.TimestampKind;
import org.jspecify.annotations.Nullable;

/**
 * An expression with its type in PostgreSQL.
 *
 * @param constant its value in the form that kernels take, or {@link #NULL}; null if it is not known while planning
 * @param parts what it was made from, for the origins that have cheaper forms
 */
public record Value(
        Expression expression, Type type, @Nullable Object constant, Origin origin, List<Value> parts) {
    static final Object NULL = new Object();
    /** A longer array, such as a series, stays a call. */
    private static final int MAX_FOLDED_ELEMENTS = 100;

    private static final int MAX_FOLDED_LENGTH = 1 << 16;

    public enum Origin {
        OTHER,
        EVENT_TIME,
        PROCESSING_TIME,
        /** One timestamp minus another. */
        DIFFERENCE,
        /** {@code ARRAY[…]}. */
        ELEMENTS,
        /** A text that is cast to JSON. */
        JSON_TEXT,
        /** A text that is cast to a numeric without a scale. */
        NUMERIC_TEXT,
        /** The time of a timestamp that has more digits than a time. */
        TIME_OF_DAY,
        /** A row that has become JSON. */
        ROW,
        /** One with an explicit collation. */
        COLLATE,
        /** A parameter without a type; its part is its position. */
        PARAMETER
    }

    public Value {
        expression = Scalars.withType(expression, named(expression.type(), type.logical()));
    }

    /** Kernels and Flink's catalog give storage types. This puts the names back, and keeps what is known about NULL. */
    private static LogicalType named(LogicalType given, LogicalType declared) {
        if (given instanceof ArrayType array && declared instanceof ArrayType of) {
            return new ArrayType(given.isNullable(), named(array.getElementType(), of.getElementType()));
        }
        return declared instanceof NamedType && Scalars.isSameType(given, NamedType.erased(declared))
                ? declared.copy(given.isNullable())
                : given;
    }

    public static Value of(Expression expression, Type type) {
        return new Value(expression, type, null, Origin.OTHER, List.of());
    }

    public static Value of(Expression expression) {
        return of(expression, Type.of(expression.type()));
    }

    /** @param declared says whether the column is a time attribute */
    public static Value of(Column column, LogicalType declared) {
        Origin origin = switch (TimeAttributes.kind(declared)) {
            case ROWTIME -> Origin.EVENT_TIME;
            case PROCTIME -> Origin.PROCESSING_TIME;
            case REGULAR -> Origin.OTHER;
        };
        return of(column.reference(), Type.of(NamedType.isIn(declared) ? declared : column.type()))
                .from(origin, List.of());
    }

    /** The call of a kernel, or its result if the arguments are constants. */
    public static Value kernel(String name, Type type, Value... arguments) {
        Kernel kernel = Kernel.of(name, type.flink());
        if (!kernel.acceptsNull() && Stream.of(arguments).anyMatch(Value::isNull)) {
            return Literals.of(null, type);
        }
        Value folded = Stream.of(arguments).allMatch(Value::isConstant)
                ? folded(kernel, type, Stream.of(arguments).map(Value::value).toArray())
                : null;
        return folded == null ? of(call(kernel, arguments), type) : folded;
    }

    /** Null if it stays a call. */
    private static @Nullable Value folded(Kernel kernel, Type type, @Nullable Object[] constants) {
        if (kernel.generatedLength(constants) > MAX_FOLDED_LENGTH) {
            return null;
        }
        Object result = kernel.evaluate(constants);
        return result instanceof List<?> array && array.size() > MAX_FOLDED_ELEMENTS ? null : Literals.of(result, type);
    }

    /** Whether it is the constant NULL, or a constant array with a NULL. */
    boolean hasNull() {
        return isNull() || (constant instanceof List<?> array && array.stream().anyMatch(Objects::isNull));
    }

    public static Expression call(Kernel kernel, Value... arguments) {
        return new Call(
                new FunctionIdentifier.SystemFunction(kernel.plannedName()),
                map(List.of(arguments), Value::expression),
                kernel.resultType());
    }

    /** As {@link #kernel}. If only the argument at {@code data} varies, a trial finds what is wrong with the others, such as a pattern. */
    static Value checkedKernel(String name, Type type, int data, Value... arguments) {
        Value[] trial = arguments.clone();
        trial[data] = Literals.sample(arguments[data].type);
        var unused = kernel(name, type, trial);
        return kernel(name, type, arguments);
    }

    public Value from(Origin newOrigin, List<Value> newParts) {
        return new Value(expression, type, constant, newOrigin, newParts);
    }

    /** The same value, read from a column that has it. */
    public Value in(Column column) {
        return new Value(column.reference(), type, null, isTime() ? origin : Origin.OTHER, List.of());
    }

    /** A column of a table after an outer join, which can replace it by NULL. */
    public Value padded() {
        return new Value(nullable(expression), type, constant, origin, List.of());
    }

    private static Expression nullable(Expression value) {
        if (value instanceof InputReference column) {
            return new InputReference(column.index(), column.type().copy(true));
        }
        return value instanceof Call call
                ? new Call(
                        call.function(),
                        map(call.operands(), Value::nullable),
                        call.type().copy(true))
                : value;
    }

    /** The engine's own cast, where that means the same. */
    public Value castTo(Type target) {
        return of(Scalars.cast(expression, target.logical()), target);
    }

    /** The type in Flink's catalog of a column that selects it; time attributes are marked. */
    public LogicalType declaredType() {
        return isTime()
                ? TimeAttributes.as(
                        origin == Origin.EVENT_TIME ? TimestampKind.ROWTIME : TimestampKind.PROCTIME, expression.type())
                : NamedType.erased(expression.type());
    }

    public Kind kind() {
        return type.kind();
    }

    /** Whether it is a time attribute. */
    public boolean isTime() {
        return origin == Origin.EVENT_TIME || origin == Origin.PROCESSING_TIME;
    }

    public boolean isNullable() {
        return expression.type().isNullable();
    }

    public boolean isConstant() {
        return constant != null;
    }

    public boolean isNull() {
        return NULL.equals(constant);
    }

    /** Null unless it is a constant other than NULL. */
    @Nullable
    public Object value() {
        return isNull() ? null : constant;
    }
}
