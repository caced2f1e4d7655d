package io.millrace.planner.postgres;

import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.logical.WindowNode;
import io.millrace.plan.postgres.Interval;
import io.millrace.plan.spec.WindowBound;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.value.Casts;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.TimeOperators;
import io.millrace.planner.postgres.value.Value;
import java.math.BigDecimal;

/** Binds the frame of a window. */
final class Frames {
    private final Casts casts;
    private final ExpressionBinder operands;

    Frames(Casts casts, ExpressionBinder operands) {
        this.casts = casts;
        this.operands = operands;
    }

    /** @param key the type of the first sort key, which the offsets of a RANGE are added to */
    WindowNode.Frame bind(Expr.Frame frame, Type key) {
        return new WindowNode.Frame(
                frame.unit() == Expr.Frame.Unit.ROWS,
                bound(frame.start(), frame.unit(), key),
                bound(frame.end(), frame.unit(), key),
                frame.exclusion());
    }

    private WindowBound bound(Expr.Bound bound, Expr.Frame.Unit unit, Type key) {
        Expr offset = bound.offset();
        boolean isPreceding = bound.direction() < 0;
        if (offset == null) {
            return bound.direction() == 0
                    ? new WindowBound.CurrentRow()
                    : isPreceding ? new WindowBound.UnboundedPreceding() : new WindowBound.UnboundedFollowing();
        }
        return Invalid.at(offset.at(), () -> {
            Value value = operands.bind(offset);
            if (value.value() == null) {
                throw new Invalid("The offset of a frame must be a constant, and not NULL", null);
            }
            return switch (unit) {
                case ROWS -> bounded(isPreceding, Literals.integer(count(value)));
                case GROUPS -> new WindowBound.Groups(isPreceding, (int) Math.min(Integer.MAX_VALUE, count(value)));
                case RANGE ->
                    key.kind().isNumber() ? number(isPreceding, value, key) : interval(isPreceding, value, key);
            };
        });
    }

    private static WindowBound bounded(boolean isPreceding, Value offset) {
        return new WindowBound.Bounded(isPreceding, offset.expression());
    }

    private long count(Value offset) {
        long count = (Long) requireNonNull(casts.assigned(offset, Type.INT8).value());
        requireNotNegative(count);
        return count;
    }

    private WindowBound number(boolean isPreceding, Value offset, Type key) {
        if (key.kind().isInteger() && offset.kind().isNumber() && !offset.kind().isInteger()) {
            throw new Invalid(
                    "A RANGE over a value of type " + key + " needs an integer offset",
                    "To use a fraction, cast the value in ORDER BY to numeric.");
        } else if (offset.kind().isInteger() || key.kind().isInteger()) {
            return bounded(isPreceding, Literals.integer(count(casts.implicit(offset, Kind.INT8))));
        }
        double size =
                (Double) requireNonNull(casts.implicit(offset, Kind.FLOAT8).value());
        requireNotNegative(size);
        return Double.isInfinite(size)
                ? new WindowBound.Infinite(isPreceding)
                : bounded(
                        isPreceding,
                        size == 0
                                ? Literals.integer(0)
                                : casts.implicit(offset, key.kind().isFloat() ? Kind.FLOAT8 : Kind.NUMERIC));
    }

    private WindowBound interval(boolean isPreceding, Value offset, Type key) {
        if (!key.kind().isDateOrTimestamp() && key.kind() != Kind.TIME && key.kind() != Kind.INTERVAL) {
            throw new Invalid(
                    "A RANGE with an offset cannot be ordered by a value of type " + key, "Use ROWS or GROUPS.");
        }
        Interval interval = requireNonNull(TimeOperators.constant(casts.implicit(offset, Kind.INTERVAL)));
        if (key.kind() == Kind.TIME) {
            requireNotNegative(interval.micros());
            return bounded(isPreceding, Literals.numeric(BigDecimal.valueOf(interval.micros(), 3)));
        }
        requireNotNegative(interval.length());
        if (key.kind() == Kind.INTERVAL) {
            return bounded(isPreceding, Literals.integer(interval.length()));
        }
        Value fixed = interval.months() == 0 && (interval.days() == 0 || casts.hasEqualDays(key))
                ? Literals.dayTime(interval.length())
                : null;
        return fixed != null
                ? bounded(isPreceding, fixed)
                : new WindowBound.Calendar(isPreceding, interval.toString(), (String)
                        requireNonNull(casts.zoneFor(key).value()));
    }

    private static void requireNotNegative(Number offset) {
        if (!(offset.doubleValue() >= 0)) {
            throw new Invalid(
                    "The offset of a frame must be zero or more", "Give the direction with PRECEDING or FOLLOWING.");
        }
    }
}
