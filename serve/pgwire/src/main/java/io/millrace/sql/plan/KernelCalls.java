package io.millrace.sql.plan;

import static io.millrace.optimizer.logical.Lists.map;
import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.logical.Lists;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.postgres.DivisionByZeroException;
import io.millrace.plan.postgres.Kernel;
import io.millrace.plan.postgres.KernelValues;
import io.millrace.planner.postgres.BoundRead;
import io.millrace.sql.table.SessionCaller;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.duckdb.DuckDBColumnType;
import org.duckdb.DuckDBDataChunkReader;
import org.duckdb.DuckDBFunctions;
import org.duckdb.DuckDBLogicalType;
import org.duckdb.DuckDBReadableVector;
import org.duckdb.DuckDBScalarFunctionBuilder;
import org.duckdb.DuckDBWritableVector;
import org.jspecify.annotations.Nullable;

/** The expressions of one query that Java computes. DuckDB calls each by a number, a chunk of rows at a time. */
public final class KernelCalls implements AutoCloseable {
    public static final String FUNCTION = "millrace_kernel";

    private static final AtomicLong NUMBERS = new AtomicLong();
    private static final Map<String, Program> OPEN = new ConcurrentHashMap<>();

    /** How many values of the largest size one chunk may have. */
    private static final int VALUES_PER_CHUNK = 4;

    private final Map<String, Program> programs = new HashMap<>();
    private final long maxValueBytes;
    private final boolean buildsLargeTexts;
    private volatile Runnable checkCanceled = () -> {};
    private volatile @Nullable SqlFailure failure;
    private volatile @Nullable SessionCaller session;

    private interface Term {
        @Nullable
        Object of(@Nullable Object[] inputs);
    }

    private record Program(KernelCalls owner, Term term, List<LogicalType> inputs) {}

    /** @param buildsLargeTexts whether Java also concatenates, since DuckDB does not count the memory of that */
    KernelCalls(long maxValueBytes, boolean buildsLargeTexts) {
        this.buildsLargeTexts = buildsLargeTexts;
        this.maxValueBytes = maxValueBytes;
    }

    /** The function is volatile, so that DuckDB neither evaluates it while planning nor moves it before the conditions that guard it. */
    public static void register(Connection connection) throws SQLException {
        try (DuckDBScalarFunctionBuilder builder = DuckDBFunctions.scalarFunction();
                DuckDBLogicalType text = DuckDBLogicalType.of(DuckDBColumnType.VARCHAR)) {
            builder.withName(FUNCTION)
                    .withParameter(text)
                    .withVarArgs(text)
                    .withReturnType(text)
                    .withVolatile()
                    .withVectorizedFunction(KernelCalls::apply)
                    .register(connection);
        }
    }

    /** Whether Java can compute it from its operands. */
    private static boolean isComputable(Expression value) {
        return value instanceof Call call
                && (call.calls("ARRAY")
                        || callsSession(call)
                        || Kernel.of(call.function()).isPresent());
    }

    boolean concatenates(Expression value) {
        return buildsLargeTexts
                && value instanceof Call call
                && (call.calls("||") || call.calls("CONCAT"))
                && call.type().is(LogicalTypeFamily.CHARACTER_STRING);
    }

    private static boolean callsSession(Expression value) {
        return value instanceof Call call
                && (call.calls(BoundRead.SESSION_VALUE) || call.calls(BoundRead.SESSION_CALL));
    }

    /** @param operands the name of the function, and its arguments */
    public static @Nullable String callSession(SessionCaller session, @Nullable Object[] operands) {
        List<@Nullable String> texts = new ArrayList<>();
        for (int i = 1; i < operands.length; i++) {
            texts.add((String) operands[i]);
        }
        return session.call(String.valueOf(operands[0]), texts);
    }

    /** Whether it consists of literals and kernels. */
    static boolean isConstant(Expression value) {
        return value instanceof Literal
                || (isComputable(value)
                        && !callsSession(value)
                        && Scalars.children(value).stream().allMatch(KernelCalls::isConstant));
    }

    /** As kernels take it. */
    @Nullable
    Object constant(Expression value) {
        try {
            return term(value, new ArrayList<>()).of(new Object[0]);
        } catch (ArithmeticException | IllegalArgumentException | DateTimeException e) {
            throw failureOf(e, -1);
        }
    }

    /** One call for a kernel and those within it. */
    String print(Call call, Function<Expression, String> operands) {
        List<Expression> inputs = new ArrayList<>();
        Term term = term(call, inputs);
        String number = Long.toString(NUMBERS.incrementAndGet());
        programs.put(number, new Program(this, term, map(inputs, Expression::type)));
        StringJoiner sql = new StringJoiner(", ", FUNCTION + "(", ")").add("'" + number + "'");
        inputs.forEach(input -> sql.add(transported(operands.apply(input), input.type())));
        return Representation.fromText(sql.toString(), call.type());
    }

    /** A value on its way to Java. An aggregate can collect more than the heap holds. */
    String transported(String sql, LogicalType type) {
        String text = Representation.asText(sql, type);
        return type instanceof ArrayType ? "within_result_limit(" + text + ", " + maxValueBytes + ")" : text;
    }

    @SuppressWarnings("NullAway") // it cannot see in a class file that the elements of an array are nullable
    private Term term(Expression value, List<Expression> inputs) {
        if (value instanceof Literal literal) {
            Object constant = KernelValues.fromInternal(literal.value(), literal.type());
            return row -> constant;
        } else if (!isComputable(value) && !concatenates(value)) {
            if (!inputs.contains(value)) {
                inputs.add(value);
            }
            int position = inputs.indexOf(value);
            return row -> row[position];
        }
        Kernel kernel = Kernel.of(((Call) value).function()).orElse(null);
        List<Term> operands = map(Scalars.children(value), operand -> term(operand, inputs));
        Term term = row -> {
            @Nullable Object[] arguments = new Object[operands.size()];
            for (int i = 0; i < arguments.length; i++) {
                arguments[i] = operands.get(i).of(row);
            }
            if (concatenates(value)) {
                return concatenated(arguments);
            } else if (kernel == null) {
                return callsSession(value) ? callSession(requireNonNull(session), arguments) : Arrays.asList(arguments);
            }
            requireSize(kernel.generatedLength(arguments), maxValueBytes);
            return kernel.evaluate(arguments);
        };
        return isConstant(value) ? once(term) : term;
    }

    /** The binder has replaced the NULLs that {@code concat} skips. */
    private @Nullable String concatenated(@Nullable Object[] parts) {
        StringBuilder text = new StringBuilder();
        for (Object part : parts) {
            if (part == null) {
                return null;
            }
            requireSize(text.append(part).length(), maxValueBytes);
        }
        return text.toString();
    }

    /** A constant is computed when the first row needs it, because it can fail. */
    private static Term once(Term constant) {
        List<@Nullable Object> value = new ArrayList<>(1);
        return row -> {
            if (value.isEmpty()) {
                value.add(constant.of(row));
            }
            return value.get(0);
        };
    }

    private static void apply(DuckDBDataChunkReader input, DuckDBWritableVector output) {
        if (input.rowCount() == 0) {
            return;
        }
        Program program = requireNonNull(OPEN.get(input.vector(0).getString(0)));
        try {
            output.setStrings(0, program.owner.evaluate(program, input));
        } catch (SqlFailure | ArithmeticException | IllegalArgumentException | DateTimeException e) {
            program.owner.failure = e instanceof SqlFailure own ? own : failureOf(e, -1);
            throw e;
        }
    }

    private @Nullable String[] evaluate(Program program, DuckDBDataChunkReader input) {
        List<DuckDBReadableVector> vectors = map(Lists.range(program.inputs.size()), i -> input.vector(i + 1L));
        @Nullable String[] results = new String[(int) input.rowCount()];
        @Nullable Object[] values = new Object[vectors.size()];
        long total = 0;
        for (int row = 0; row < results.length; row++) {
            for (int i = 0; i < values.length; i++) {
                String text = vectors.get(i).getString(row);
                values[i] = text == null ? null : Representation.parse(text, program.inputs.get(i));
            }
            Object result = program.term.of(values);
            if (result != null) {
                String text = Representation.toText(result);
                results[row] = text;
                total += text.length();
                requireSize(text.length(), maxValueBytes);
                requireSize(total, VALUES_PER_CHUNK * maxValueBytes);
            }
            if (row % Long.SIZE == 0) {
                checkCanceled.run();
            }
        }
        return results;
    }

    private static void requireSize(long bytes, long limit) {
        if (bytes > limit) {
            throw new SqlFailure(
                    SqlState.OUT_OF_MEMORY,
                    String.format(
                            Locale.ROOT,
                            "the query needs too much memory: the results of a function may have %,d bytes here",
                            limit),
                    "Build smaller values, or give Millrace a larger heap (-Xmx).");
        }
    }

    /** The error of a kernel as a client gets it. */
    public static SqlFailure failureOf(Throwable error, int offset) {
        SqlState state = error instanceof DivisionByZeroException
                ? SqlState.DIVISION_BY_ZERO
                : error instanceof ArithmeticException ? SqlState.OUT_OF_RANGE : SqlState.BAD_TEXT;
        return new SqlFailure(state, String.valueOf(error.getMessage()), null, offset);
    }

    /** Lets DuckDB make the calls, until this is closed. */
    public void open(Runnable check, SessionCaller functions) {
        session = functions;
        checkCanceled = check;
        OPEN.putAll(programs);
    }

    /** Why a call has failed; DuckDB keeps only a text of it. */
    public @Nullable SqlFailure failure() {
        return failure;
    }

    @Override
    public void close() {
        programs.keySet().forEach(OPEN::remove);
    }
}
