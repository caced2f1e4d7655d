package io.millrace.operators.temporal;

import static io.millrace.plan.changelog.ClockConditions.kernelName;
import static io.millrace.plan.changelog.ClockConditions.textOf;

import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.postgres.CalendarPieces;
import io.millrace.plan.postgres.Interval;
import java.time.Duration;
import java.time.zone.ZoneRules;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;

/**
 * A call whose result rises with the clock, except between two {@linkplain CalendarPieces pieces}.
 *
 * @param piece names the piece for the values of the operands, none of which is null
 * @param recoveryMillis after this time at the latest, the result is no longer behind a value that it has had
 */
record CalendarCall(List<Expression> operands, Function<List<Object>, Object> piece, long recoveryMillis) {
    /** Both are three times the longest setback, because the operand may itself advance in steps. */
    private static final long ZONE_MILLIS = Duration.ofDays(3).toMillis();

    private static final long MONTH_MILLIS = Duration.ofDays(12).toMillis();

    /**
     * Empty if the call never goes back while its operands rise.
     *
     * @param moves whether an operand reads the clock
     * @param session the time zone of Flink's functions
     */
    static Optional<CalendarCall> of(Call call, Predicate<Expression> moves, ZoneRules session) {
        List<Expression> operands = call.operands();
        return switch (kernelName(call)) {
            case "" -> ofFlink(call, moves, session);
            case "toLocal" -> conversion(operands, true);
            case "dateTruncZoned" -> conversion(operands.subList(1, 3), true);
            case "toInstant" -> conversion(operands, false);
            case "timestampAdd" ->
                sum(
                        List.of(operands.get(0), operands.get(1), operands.get(2), operands.get(4)),
                        !isZero(operands.get(1)),
                        !isZero(operands.get(2)),
                        v -> CalendarPieces.ofSum(
                                micros(v.get(0)),
                                micros(v.get(1)),
                                micros(v.get(2)),
                                v.get(3).toString()));
            case "timestampAddInterval" ->
                sum(operands, true, true, v -> {
                    Interval interval = Interval.parse(v.get(1).toString());
                    return CalendarPieces.ofSum(
                            micros(v.get(0)),
                            interval.months(),
                            interval.days(),
                            v.get(2).toString());
                });
            case "age", "signedAge" -> Optional.of(new CalendarCall(operands, CalendarCall::agePiece, MONTH_MILLIS));
            default -> Optional.empty();
        };
    }

    private static Object agePiece(List<Object> values) {
        long later = micros(values.get(0));
        long earlier = micros(values.get(1));
        return CalendarPieces.ofAge(later, earlier, values.size() > 2 ? (Boolean) values.get(2) : later < earlier);
    }

    /** @param operands a time and a zone */
    private static Optional<CalendarCall> conversion(List<Expression> operands, boolean isInstant) {
        return isFixed(operands.get(1))
                ? Optional.empty()
                : Optional.of(new CalendarCall(
                        operands,
                        v -> zonePiece(v.get(0), CalendarPieces.rules(v.get(1).toString()), isInstant),
                        ZONE_MILLIS));
    }

    private static long zonePiece(Object time, ZoneRules rules, boolean isInstant) {
        return isInstant
                ? CalendarPieces.ofInstant(micros(time), rules)
                : CalendarPieces.ofLocalTime(micros(time), rules);
    }

    /** @param operands the last is the zone */
    private static Optional<CalendarCall> sum(
            List<Expression> operands, boolean hasMonths, boolean hasDays, Function<List<Object>, Object> piece) {
        return hasMonths || (hasDays && !isFixed(operands.get(operands.size() - 1)))
                ? Optional.of(new CalendarCall(operands, piece, hasMonths ? MONTH_MILLIS : ZONE_MILLIS))
                : Optional.empty();
    }

    private static Optional<CalendarCall> ofFlink(Call call, Predicate<Expression> moves, ZoneRules session) {
        List<Expression> times = call.operands().stream()
                .filter(operand -> moves.test(operand) && operand.type().is(LogicalTypeFamily.TIMESTAMP))
                .toList();
        if (times.isEmpty()) {
            return Optional.empty();
        } else if (call.type().is(LogicalTypeRoot.INTERVAL_YEAR_MONTH)
                || call.calls("TIMESTAMPDIFF")
                || call.operands().stream().anyMatch(it -> it.type().is(LogicalTypeRoot.INTERVAL_YEAR_MONTH))) {
            return Optional.of(new CalendarCall(
                    times,
                    v -> v.stream()
                            .map(time -> CalendarPieces.ofMonths(micros(time)))
                            .toList(),
                    MONTH_MILLIS));
        }
        boolean isInstant = times.get(0).type().is(LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE);
        boolean converts = call.calls("CAST")
                ? isInstant != call.type().is(LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE)
                : isInstant && (call.calls("FLOOR") || call.calls("CEIL"));
        return converts && !session.isFixedOffset()
                ? Optional.of(new CalendarCall(times, v -> zonePiece(v.get(0), session, isInstant), ZONE_MILLIS))
                : Optional.empty();
    }

    private static boolean isZero(Expression amount) {
        return amount instanceof Literal literal && literal.value() instanceof Number it && it.longValue() == 0;
    }

    /** Whether a zone is known to have one offset. An empty name is that of a timestamp without a zone. */
    private static boolean isFixed(Expression zone) {
        if (!(zone instanceof Literal)) {
            return false;
        }
        try {
            return textOf(zone).isEmpty() || CalendarPieces.rules(textOf(zone)).isFixedOffset();
        } catch (IllegalArgumentException unknown) {
            return true; // the call fails for every row, and reports that itself
        }
    }

    /** A timestamp, or a number as it is. */
    private static long micros(Object value) {
        return value instanceof TimestampData time
                ? time.getMillisecond() * 1000 + time.getNanoOfMillisecond() / 1000
                : ((Number) value).longValue();
    }
}
