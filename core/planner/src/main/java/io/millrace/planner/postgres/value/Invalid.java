package io.millrace.planner.postgres.value;

import io.millrace.optimizer.logical.PlanningException;
import io.millrace.plan.type.UnsupportedTypeException;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Span;
import java.time.DateTimeException;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An error of code that works on values, and does not know where they stand in the text. */
public final class Invalid extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final @Nullable String hint;
    private boolean isUnsupported;
    private Refusal.@Nullable Missing missing;

    public Invalid(String reason, @Nullable String hint) {
        super(reason);
        this.hint = hint;
    }

    public static Invalid unsupported(String what, @Nullable String hint) {
        Invalid invalid = new Invalid(what + " is not supported", hint);
        invalid.isUnsupported = true;
        return invalid;
    }

    public Invalid lacking(Refusal.Missing what) {
        missing = what;
        return this;
    }

    /** Runs a step, and gives its errors a place. Those include the errors of kernels that compute constants. */
    public static <T> T at(Span place, Supplier<T> step) {
        try {
            return step.get();
        } catch (Invalid e) {
            Refusal refusal = place.error(String.valueOf(e.getMessage()), e.hint);
            throw e.isUnsupported ? refusal.asUnsupported() : e.missing == null ? refusal : refusal.lacking(e.missing);
        } catch (UnsupportedTypeException e) {
            throw place.unsupported(String.valueOf(e.getMessage()), "Select its parts.");
        } catch (PlanningException e) {
            throw place.error(String.valueOf(e.getMessage()), e.hint());
        } catch (ArithmeticException | IllegalArgumentException | DateTimeException e) {
            String message = String.valueOf(e.getMessage());
            Refusal refusal =
                    place.error(message.substring(0, 1).toUpperCase(Locale.ROOT) + message.substring(1), null);
            refusal.initCause(e);
            throw refusal;
        }
    }
}
