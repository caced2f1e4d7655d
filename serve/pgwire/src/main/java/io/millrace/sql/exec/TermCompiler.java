package io.millrace.sql.exec;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Scalars.children;
import static io.millrace.optimizer.logical.Scalars.conjuncts;
import static io.millrace.optimizer.logical.Scalars.operand;
import static io.millrace.optimizer.logical.Scalars.operator;
import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.logical.Effects;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FieldAccess;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.postgres.Kernel;
import io.millrace.plan.postgres.KernelValues;
import io.millrace.plan.postgres.PatternKernels;
import io.millrace.planner.postgres.BoundRead;
import io.millrace.sql.plan.DuckDbLibrary;
import io.millrace.sql.plan.KernelCalls;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.jspecify.annotations.Nullable;

/** Compiles the expressions of one plan, whose references are registers. Nothing is generated: a small read would not repay that. */
final class TermCompiler {
    private static final Effects EFFECTS = new Effects();
    private static final Set<String> OF_THE_CLOCK =
            Set.of("clock_timestamp", "uuidv7", "uuid_generate_v1", "uuid_generate_v1mc");

    /** A shorter list is searched value by value. */
    private static final int MIN_SORTED_LIST = 8;

    private static final long MAX_STORED_BYTES = Runtime.getRuntime().maxMemory() / 16;
    private static final long MAX_DIRECT_BYTES = DuckDbLibrary.IS_INSTALLED ? 1 << 20 : MAX_STORED_BYTES;

    private final long maxValueBytes;
    private int registers;
    private boolean allowsSeries;

    /** For a direct plan. Large values are left to DuckDB, which accounts for their memory. */
    TermCompiler() {
        this(0, MAX_DIRECT_BYTES);
    }

    private TermCompiler(int reserved, long maxValueBytes) {
        this.registers = reserved;
        this.maxValueBytes = maxValueBytes;
    }

    void allowSeries() {
        allowsSeries = true;
    }

    /**
     * For expressions over one row, whose values may be as large as any that is stored.
     *
     * @param reserved how many registers the caller has numbered itself
     */
    static TermCompiler forRows(int reserved) {
        return new TermCompiler(reserved, MAX_STORED_BYTES);
    }

    private void requireSmall(long bytes) {
        if (bytes > maxValueBytes) {
            throw new NotDirectException("too large a value");
        }
    }

    int newRegister() {
        return registers++;
    }

    int registers() {
        return registers;
    }

    static boolean isVolatile(Expression value) {
        return EFFECTS.isVolatile(value);
    }

    /** Whether it calls a function of the session that does more than read the clock. */
    static boolean changesSession(Expression value) {
        return Scalars.hasCall(
                value,
                call -> call.calls(BoundRead.SESSION_CALL)
                        && !OF_THE_CLOCK.contains(String.valueOf(constant(operand(call, 0)))));
    }

    /** The name of the kernel that an expression calls; empty for anything else. */
    static String kernelOf(Expression value) {
        return value instanceof Call call
                ? Kernel.of(call.function())
                        .map(kernel -> kernel.method().getName())
                        .orElse("")
                : "";
    }

    /** Null unless it is a literal with a value. */
    static @Nullable Object constant(Expression value) {
        return value instanceof Literal literal ? KernelValues.fromInternal(literal.value(), literal.type()) : null;
    }

    private static boolean isInvariant(Expression value) {
        return !(value instanceof InputReference)
                && children(value).stream().allMatch(TermCompiler::isInvariant)
                && !Set.of("RAND", "UUID", BoundRead.SESSION_CALL).contains(operator(value));
    }

    /** @throws NotDirectException if only DuckDB can compute it */
    Term compile(Expression value) {
        if (value instanceof InputReference column) {
            int register = column.index();
            return frame -> frame.registers[register];
        } else if (value instanceof Literal) {
            Object constant = constant(value);
            return frame -> constant;
        } else if (operator(value).equals(BoundRead.PARAMETER)) {
            int position = (Integer) requireNonNull(constant(operand(value, 0)));
            return frame -> frame.environment.parameters().get(position);
        } else if (value instanceof FieldAccess field) {
            return strict(
                    List.of(compile(field.input())),
                    row -> StoredValues.member((String) row[0], field.name(), field.type()));
        } else if (value instanceof Call call
                && !StoredValues.isOpaque(call.type())
                && call.operands().stream().noneMatch(each -> StoredValues.isOpaque(each.type()))) {
            Term term = Optional.ofNullable(membership(call))
                    .orElseGet(() -> Kernel.of(call.function())
                            .map(kernel -> kernel(kernel, call))
                            .orElseGet(() -> builtIn(call)));
            return isInvariant(call) ? once(term) : term;
        }
        throw new NotDirectException("an expression");
    }

    /** Computed when the first row needs it, because it can fail. */
    private Term once(Term term) {
        int register = newRegister();
        return frame -> {
            if (frame.registers[register] == null) {
                frame.registers[register] = term.of(frame);
            }
            return frame.registers[register];
        };
    }

    static @Nullable Object[] evaluate(List<Term> terms, Frame frame) {
        @Nullable Object[] values = new Object[terms.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = terms.get(i).of(frame);
        }
        return values;
    }

    @FunctionalInterface
    private interface StrictFunction {
        @Nullable
        Object apply(Object[] operands);
    }

    /** NULL if an operand is. */
    private static Term strict(List<Term> operands, StrictFunction function) {
        return frame -> {
            Object[] values = new Object[operands.size()];
            for (int i = 0; i < values.length; i++) {
                Object value = operands.get(i).of(frame);
                if (value == null) {
                    return null;
                }
                values[i] = value;
            }
            return function.apply(values);
        };
    }

    private @Nullable Object small(@Nullable Object value) {
        requireSmall(Frame.sizeOf(value));
        return value;
    }

    @SuppressWarnings("NullAway") // it cannot see in a class file that the elements of an array are nullable
    private Term kernel(Kernel kernel, Call call) {
        if (!allowsSeries && kernel.method().getName().equals("integerSeries")) {
            throw new NotDirectException("a series of any length");
        }
        List<Term> operands = map(call.operands(), this::compile);
        return frame -> {
            @Nullable Object[] arguments = evaluate(operands, frame);
            frame.environment.checkCanceled().run();
            requireSmall(kernel.generatedLength(arguments));
            return small(kernel.evaluate(arguments));
        };
    }

    /** Whether it is {@code value = ANY (array)}. */
    static boolean isEqualToAny(Expression call) {
        return kernelOf(call).equals("quantified")
                && "=".equals(constant(operand(call, 1)))
                && Boolean.FALSE.equals(constant(operand(call, 2)));
    }

    /** A search in a long list that is the same for all rows; null for any other call. */
    private @Nullable Term membership(Call call) {
        if (isEqualToAny(call) && isInvariant(operand(call, 3))) {
            return search(compile(operand(call, 0)), compile(operand(call, 3)));
        }
        List<Expression> parts = call.operands();
        if (!call.calls("OR")
                || parts.size() < MIN_SORTED_LIST
                || isVolatile(call)
                || !parts.stream()
                        .allMatch(part -> operator(part).equals("=")
                                && operand(part, 0).equals(operand(parts.get(0), 0))
                                && isInvariant(operand(part, 1)))) {
            return null;
        }
        List<Term> list = map(parts, part -> compile(operand(part, 1)));
        return search(compile(operand(parts.get(0), 0)), frame -> Arrays.asList(evaluate(list, frame)));
    }

    private Term search(Term value, Term list) {
        Term sorted = once(strict(List.of(list), given -> {
            Object[] all = ((List<?>) given[0]).toArray();
            Arrays.sort(all, Values::compare);
            return all;
        }));
        return frame -> {
            Object[] all = (Object[]) sorted.of(frame);
            Object wanted = value.of(frame);
            if (all != null && all.length == 0) {
                return false;
            } else if (all == null || wanted == null) {
                return null;
            } else if (Arrays.binarySearch(all, wanted, Values::compare) >= 0) {
                return true;
            }
            return all[all.length - 1] == null ? null : (Object) false;
        };
    }

    private Term builtIn(Call call) {
        String name = operator(call);
        List<Term> operands = map(call.operands(), this::compile);
        Term first = operands.isEmpty() ? frame -> null : operands.get(0);
        return switch (name) {
            case "AND", "OR" -> connected(name.equals("OR"), operands);
            case "=", "<>", "<", "<=", ">", ">=" -> comparison(name, operands);
            case "IS DISTINCT FROM" ->
                frame -> Values.compare(first.of(frame), operands.get(1).of(frame)) != 0;
            case "IS NOT DISTINCT FROM" ->
                frame -> Values.compare(first.of(frame), operands.get(1).of(frame)) == 0;
            case "IS NULL" -> frame -> first.of(frame) == null;
            case "IS NOT NULL" -> frame -> first.of(frame) != null;
            case "IS TRUE" -> first::holds;
            case "IS NOT TRUE" -> frame -> !first.holds(frame);
            case "IS FALSE" -> frame -> Boolean.FALSE.equals(first.of(frame));
            case "IS NOT FALSE" -> frame -> !Boolean.FALSE.equals(first.of(frame));
            case "CASE" -> choice(operands);
            case "COALESCE" -> coalesce(operands);
            case "GREATEST" ->
                frame -> present(operands, frame).max(Values::compare).orElse(null);
            case "LEAST" ->
                frame -> present(operands, frame).min(Values::compare).orElse(null);
            case "CONCAT" ->
                frame -> small(present(operands, frame).map(String.class::cast).collect(Collectors.joining()));
            case "ARRAY" -> frame -> small(Arrays.asList(evaluate(operands, frame)));
            case "RAND" -> frame -> ThreadLocalRandom.current().nextDouble();
            case "UUID" -> frame -> UUID.randomUUID().toString();
            case BoundRead.SESSION_VALUE, BoundRead.SESSION_CALL ->
                frame -> KernelCalls.callSession(frame.environment.session(), evaluate(operands, frame));
            default -> strict(operands, function(name, call));
        };
    }

    private StrictFunction function(String name, Call call) {
        LogicalType type = call.type();
        if ((name.equals("ITEM") && !(operand(call, 0).type() instanceof ArrayType))
                || (name.equals("||") && !type.is(LogicalTypeFamily.CHARACTER_STRING))) {
            throw new NotDirectException(name);
        }
        return switch (name) {
            case "NOT" -> values -> !(Boolean) values[0];
            case "+", "-", "*", "/", "MOD" -> {
                BinaryOperator<Object> operation = Values.arithmetic(name, type);
                yield values ->
                        values.length == 1 ? Values.negated(values[0], type) : operation.apply(values[0], values[1]);
            }
            case "CAST" -> {
                UnaryOperator<Object> cast = Values.cast(operand(call, 0).type(), type);
                yield values -> cast.apply(values[0]);
            }
            case "||" -> values -> small((String) values[0] + values[1]);
            case "LIKE" -> values -> PatternKernels.like((String) values[0], (String) values[1], "\\");
            case "POWER" -> values -> Math.pow(((Number) values[0]).doubleValue(), ((Number) values[1]).doubleValue());
            case "CHAR_LENGTH" ->
                values -> (int) ((String) values[0]).codePoints().count();
            case "ITEM" -> values -> element((List<?>) values[0], (Integer) values[1]);
            case "ONLY_VALUE" -> values -> onlyValue((List<?>) values[0]);
            default -> throw new NotDirectException(name);
        };
    }

    private static @Nullable Object element(List<?> array, int position) {
        return position < 1 || position > array.size() ? null : array.get(position - 1);
    }

    private static @Nullable Object onlyValue(List<?> found) {
        if (found.size() > 1) {
            throw new SqlFailure(
                    SqlState.CARDINALITY_VIOLATION, "more than one row returned by a subquery used as an expression");
        }
        return element(found, 1);
    }

    private static Stream<Object> present(List<Term> operands, Frame frame) {
        return operands.stream().flatMap(each -> Stream.ofNullable(each.of(frame)));
    }

    private static Term comparison(String symbol, List<Term> operands) {
        Boolean[] bySign = {symbol.contains("<"), symbol.contains("="), symbol.contains(">")};
        return strict(operands, values -> bySign[1 + Integer.signum(Values.compare(values[0], values[1]))]);
    }

    private static Term connected(Boolean decisive, List<Term> operands) {
        return frame -> {
            Boolean result = !decisive;
            for (Term each : operands) {
                Object value = each.of(frame);
                if (decisive.equals(value)) {
                    return decisive;
                } else if (value == null) {
                    result = null;
                }
            }
            return result;
        };
    }

    /** For a filter: a conjunct is evaluated only if those before it are true. */
    Term condition(Expression condition) {
        List<Term> parts = map(conjuncts(condition), this::compile);
        return frame -> {
            for (int i = 0; i < parts.size(); i++) {
                if (!parts.get(i).holds(frame)) {
                    return false;
                }
            }
            return true;
        };
    }

    private static Term choice(List<Term> operands) {
        int last = operands.size() - 1;
        return frame -> {
            int at = 0;
            while (at < last && !operands.get(at).holds(frame)) {
                at += 2;
            }
            return operands.get(Math.min(last, at + 1)).of(frame);
        };
    }

    private static Term coalesce(List<Term> operands) {
        return frame -> {
            Object value = null;
            for (int i = 0; value == null && i < operands.size(); i++) {
                value = operands.get(i).of(frame);
            }
            return value;
        };
    }
}
