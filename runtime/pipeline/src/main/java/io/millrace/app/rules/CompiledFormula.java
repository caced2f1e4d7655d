package io.millrace.app.rules;

import static java.util.Objects.requireNonNull;

import io.millrace.base.Causes;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.Column;
import io.millrace.data.Values;
import io.millrace.expression.Compiled;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.EvaluationContext;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.plan.OnOverflow;
import io.millrace.plan.expression.InputColumns;
import io.millrace.plan.postgres.DivisionByZeroException;
import io.millrace.planner.postgres.RowBinder;
import io.millrace.sql.edit.RowExpression;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.type.TimeUuids;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.config.TableConfigOptions;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** An expression as the code that a view would run for it, on batches of one row. It is compiled once for each time zone. Thread-safe. */
final class CompiledFormula implements RowExpression {

    private final RowBinder binder;
    private final RowBinder.Formula formula;
    private final RowBinder.Bound inUtc;
    private final UnaryOperator<String> sequences;
    private final Map<ZoneId, Code> byZone = new ConcurrentHashMap<>();

    /** @param idle instances that no thread uses */
    private record Code(
            RowBinder.Bound bound, BitSet read, Compiled<CompiledCalc> compiled, Queue<CompiledCalc> idle) {}

    /**
     * @param sequences gives the name of a sequence for a written one
     * @throws Refusal if the expression is wrong
     */
    CompiledFormula(RowBinder binder, RowBinder.Formula formula, UnaryOperator<String> sequences) {
        this.binder = binder;
        this.formula = formula;
        this.sequences = sequences;
        this.inUtc = binder.bind(formula, ZoneOffset.UTC);
    }

    List<RowBinder.SessionCall> calls() {
        return inUtc.calls();
    }

    private Code compile(ZoneId zone) {
        RowBinder.Bound bound = zone.equals(ZoneOffset.UTC) ? inUtc : binder.bind(formula, zone);
        Configuration settings = new Configuration()
                .set(TableConfigOptions.LOCAL_TIME_ZONE, zone.getId())
                .set(OnOverflow.OPTION, OnOverflow.ERROR);
        BitSet read = new BitSet();
        InputColumns.add(bound.expression(), read);
        return new Code(
                bound,
                read,
                new ExpressionCompiler(settings, CompiledFormula.class.getClassLoader())
                        .compileCalc(
                                RowType.of(bound.types().toArray(LogicalType[]::new)),
                                List.of(bound.expression()),
                                null),
                new ConcurrentLinkedQueue<>());
    }

    @Override
    public @Nullable Object evaluate(@Nullable Object[] inputs, RowExpression.Environment environment) {
        return evaluate(inputs, environment.zone(), environment.transactionStart(), call -> value(call, environment));
    }

    /** For an expression without {@link #calls}, whose value must not depend on the session. */
    @Nullable
    Object evaluate(@Nullable Object[] inputs) {
        return evaluate(inputs, ZoneOffset.UTC, Instant.EPOCH, call -> {
            throw new IllegalStateException(call + " needs a session");
        });
    }

    private @Nullable Object evaluate(
            @Nullable Object[] inputs, ZoneId zone, Instant now, Function<RowBinder.SessionCall, Object> session) {
        try {
            Code code = byZone.computeIfAbsent(zone, this::compile);
            int given = formula.inputs().size();
            BatchBuilder row = new BatchBuilder(code.bound.types());
            for (int i = 0; i < row.columnCount(); i++) {
                Object value = !code.read.get(i)
                        ? null
                        : i < given
                                ? inputs[i]
                                : session.apply(code.bound.calls().get(i - given));
                row.column(i)
                        .appendInternal(
                                PortValues.toInternal(value, code.bound.types().get(i)));
            }
            row.endRow(Batch.INSERT);
            CompiledCalc calc = Objects.requireNonNullElseGet(code.idle.poll(), code.compiled::newInstance);
            // The body of a function reads the clock as a view does.
            EvaluationContext context = EvaluationContext.of(now.toEpochMilli(), EvaluationContext.NO_WATERMARK);
            Column result = requireNonNull(calc.apply(row.build(), context)).column(0);
            LogicalType type = code.bound.expression().type();
            Object value = PortValues.fromInternal(Values.get(result, type, 0), type);
            code.idle.add(calc);
            return value;
        } catch (SqlFailure e) {
            throw e;
        } catch (RuntimeException e) { // functions fail with any exception
            throw failure(Causes.root(e));
        }
    }

    static SqlFailure failure(Throwable cause) {
        SqlState state = cause instanceof DivisionByZeroException
                ? SqlState.DIVISION_BY_ZERO
                : cause instanceof ArithmeticException
                        ? SqlState.OUT_OF_RANGE
                        : cause instanceof IllegalArgumentException ? SqlState.BAD_TEXT : SqlState.DATA;
        return new SqlFailure(state, String.valueOf(cause.getMessage()));
    }

    private Object value(RowBinder.SessionCall call, RowExpression.Environment session) {
        return switch (call.value()) {
            case TRANSACTION_START -> session.transactionStart().atOffset(ZoneOffset.UTC);
            case STATEMENT_START -> session.statementStart().atOffset(ZoneOffset.UTC);
            case CLOCK -> OffsetDateTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.MICROS);
            case NEXT_VALUE -> session.nextValue(sequences.apply(call.sequence()));
            case RANDOM -> ThreadLocalRandom.current().nextDouble();
            case UUID -> java.util.UUID.randomUUID().toString();
            case UUID_V1 -> TimeUuids.version1(Instant.now()).toString();
            case UUID_V7 -> TimeUuids.version7(Instant.now()).toString();
            case USER -> session.user();
        };
    }
}
