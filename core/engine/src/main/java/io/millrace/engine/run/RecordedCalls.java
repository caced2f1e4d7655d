package io.millrace.engine.run;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.ExternalCalls;
import io.millrace.state.StateInput;
import io.millrace.state.StateOutput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The calls of one instance to the outside. Their answers are kept, and given again when an epoch is run again. */
final class RecordedCalls implements ExternalCalls {
    private final BooleanSupplier isKept;
    private @Nullable StateOutput answers;
    private @Nullable StateInput recorded;

    /** @param isKept whether epochs may be run again */
    RecordedCalls(BooleanSupplier isKept) {
        this.isKept = isKept;
    }

    @Override
    public <T> List<@Nullable T> await(int count, Settings<T> settings, Attempt<T> attempt) {
        return WAITING.await(count, settings, attempt);
    }

    @Override
    public <R> R keep(Form<R> form, Supplier<R> ask) {
        try {
            if (recorded != null) {
                return form.read(recorded);
            }
            R answer = ask.get();
            if (isKept.getAsBoolean()) {
                if (answers == null) {
                    answers = new StateOutput();
                }
                form.write(answer, answers);
            }
            return answer;
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    "the recorded results of external calls cannot be read: " + e.getMessage(),
                    null,
                    e);
        }
    }

    /** What was answered in the last epoch; null if nothing was asked. */
    byte @Nullable [] take() {
        StateOutput taken = answers;
        answers = null;
        recorded = null;
        return taken == null ? null : taken.toBytes();
    }

    /** The next epoch is run again, and these are its answers. */
    void answer(byte[] bytes) {
        recorded = new StateInput(new ByteArrayInputStream(bytes));
    }
}
