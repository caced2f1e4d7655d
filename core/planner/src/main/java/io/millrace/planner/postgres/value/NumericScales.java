package io.millrace.planner.postgres.value;

import static io.millrace.optimizer.logical.Scalars.children;
import static io.millrace.optimizer.logical.Scalars.operator;
import static io.millrace.planner.postgres.value.Value.kernel;

import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.postgres.ConversionKernels;
import io.millrace.plan.postgres.Kernel;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.jspecify.annotations.Nullable;

/**
 * Finds the text that PostgreSQL gives a {@code numeric}. There each value has its own scale, and here each expression has one. So where the
 * scale can vary, the expression is computed once more on texts, from operands whose scale is certain. One instance serves a statement.
 */
public final class NumericScales {
    private static final Set<String> ROUNDING =
            Set.of("numericRound", "numericTrunc", "numericFloor", "numericCeil", "numericQuotient", "numericSign");
    private static final Set<String> PASSING_AGGREGATES = Set.of(
            "sum",
            "min",
            "max",
            "array_agg",
            "lag",
            "lead",
            "first_value",
            "last_value",
            "nth_value",
            "mode",
            "percentile_disc");

    /** Equal expressions can come from different SQL, as 0.00 does from 0, so these two go by identity. */
    private final IdentityHashMap<Expression, Supplier<@Nullable Value>> texts = new IdentityHashMap<>();

    private final IdentityHashMap<Expression, Boolean> fixed = new IdentityHashMap<>();

    /** Numbers whose scale varies, and documents that have such a number. A copy of one has no text. */
    private final Set<Expression> varying = new HashSet<>();

    /** The same for columns, by their ids. */
    private final Set<Integer> varyingColumns = new HashSet<>();

    /** A value has got a type of a larger scale, which in PostgreSQL does not change it. */
    void widened(Value given, Value converted) {
        if (converted.kind() == Kind.NUMERIC
                && !given.isNull()
                && !given.expression().equals(converted.expression())) {
            Value number = given.kind() == Kind.UNKNOWN
                    ? Literals.numeric(ConversionKernels.textToNumeric(String.valueOf(given.value())))
                    : given;
            if ((number.kind() == Kind.NUMERIC ? number.type().scale() : 0)
                            != converted.type().scale()
                    || !isFixed(number.expression())) {
                vary(converted.expression());
                texts.put(converted.expression(), () -> text(number));
            }
        }
    }

    /** The result of an operator on two numerics. */
    Value computed(Value result, String symbol, Value left, Value right) {
        if (!result.isNull()
                && (isFree(result.type().flink()) || !isFixed(left.expression()) || !isFixed(right.expression()))) {
            texts.put(result.expression(), () -> {
                Value first = text(left);
                Value second = text(right);
                return first == null || second == null
                        ? null
                        : kernel("exactArithmetic", Type.TEXT, first, Literals.text(symbol), second);
            });
        } else if (result.isConstant()) {
            fixed.put(result.expression(), true);
        }
        return result;
    }

    /** A cast or a function has given a value the scale of its type. */
    Value scaled(Value value) {
        Value own = value.expression() instanceof InputReference column
                ? Value.of(new InputReference(column.index(), column.type()), value.type())
                : value;
        fixed.put(own.expression(), true);
        return own;
    }

    /** {@code trim_scale}. */
    Value trimmed(Value number) {
        Value result = kernel("numericValue", number.type(), number);
        texts.put(
                result.expression(),
                () -> kernel("printValue", Type.TEXT, number, Literals.text("number"), Literals.text("")));
        return result;
    }

    /** A query reads a value from a column, as from that of a subquery. */
    public void passed(Value value, Column column) {
        if (varies(value)) {
            varyingColumns.add(column.id());
        }
    }

    /** The call of an aggregate or window function. */
    public void aggregated(String function, List<Value> arguments, Value result) {
        boolean passes = PASSING_AGGREGATES.contains(function) || function.startsWith("json");
        if (passes && arguments.stream().anyMatch(this::varies)) {
            vary(result.expression());
        }
    }

    /** A document has a number that is equal to PostgreSQL's, but may be written differently. */
    void vary(Expression value) {
        if (value instanceof InputReference column) {
            varyingColumns.add(column.index());
        } else {
            varying.add(value);
        }
    }

    /** Whether a number, an array of them or a document can have another text in PostgreSQL than its type gives it. */
    boolean varies(Value value) {
        Kind kind = value.type().scalar().kind();
        return kind == Kind.NUMERIC
                ? !value.isNull() && !isFixed(value.expression())
                : kind.isJson() && hasVaryingDocument(value.expression());
    }

    private boolean hasVaryingDocument(Expression value) {
        return !hasNumbers(value.type())
                && !value.type().is(LogicalTypeRoot.BOOLEAN)
                && (isKnownToVary(value) || children(value).stream().anyMatch(this::hasVaryingDocument));
    }

    private boolean isKnownToVary(Expression value) {
        return value instanceof InputReference column
                ? varyingColumns.contains(column.index())
                : varying.contains(value);
    }

    private boolean isFixed(Expression value) {
        if (fixed.containsKey(value)
                || !hasNumbers(value.type())
                || Type.of(value.type()).equals(Type.MONEY)
                || (value instanceof Literal literal && literal.value() == null)) {
            return true;
        } else if (texts.containsKey(value) || isKnownToVary(value) || isFree(value.type())) {
            return false;
        }
        return ROUNDING.contains(kernelOf(value)) || children(value).stream().allMatch(this::isFixed);
    }

    private static boolean hasNumbers(LogicalType type) {
        return type instanceof DecimalType || type.getChildren().stream().anyMatch(NumericScales::hasNumbers);
    }

    private static boolean isFree(LogicalType type) {
        return type instanceof DecimalType decimal
                ? decimal.getPrecision() == Type.MAX_DIGITS && decimal.getScale() >= Type.FREE_SCALE
                : type.getChildren().stream().anyMatch(NumericScales::isFree);
    }

    /** PostgreSQL's text of an exact number, or of an array of them; null if it cannot be known. */
    @Nullable
    Value text(Value number) {
        Expression value = number.expression();
        if (number.isNull()) {
            return Literals.of(null, Type.TEXT);
        } else if (isFixed(value)) {
            return kernel(
                    "printValue",
                    Type.TEXT,
                    number,
                    Literals.text(number.type().code().replace("number", "numeric")),
                    Literals.text(""));
        }
        Supplier<@Nullable Value> known = texts.get(value);
        if (known != null) {
            return known.get();
        }
        boolean isCase = operator(value).equals("CASE");
        if ((!isCase && !operator(value).equals("COALESCE")) || isKnownToVary(value)) {
            return null;
        }
        List<Value> operands = new ArrayList<>();
        for (Expression operand : children(value)) {
            Value text =
                    isCase && operand.type().is(LogicalTypeRoot.BOOLEAN) ? Value.of(operand) : text(Value.of(operand));
            if (text == null) {
                return null;
            }
            operands.add(text);
        }
        return isCase
                ? BuiltIns.choice(operands.toArray(Value[]::new))
                : BuiltIns.of("COALESCE", Type.TEXT, number.isNullable(), operands);
    }

    /** Whether it multiplies a quotient. Its last digits then decide on which side of a whole number it lies. */
    static boolean multipliesQuotient(Expression value) {
        return Scalars.hasCall(
                value,
                product -> (operator(product).equals("*") || kernelOf(product).equals("numericMultiply"))
                        && Scalars.hasCall(product, part -> kernelOf(part).equals("numericDivide")));
    }

    /** Empty unless it calls one. */
    private static String kernelOf(Expression value) {
        return value instanceof Call call
                ? Kernel.of(call.function())
                        .map(kernel -> kernel.method().getName())
                        .orElse("")
                : "";
    }
}
