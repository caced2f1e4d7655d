package io.millrace.engine.run;

import io.millrace.base.DamagedFileException;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.recovery.StateKeeper;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reports a failure of the state folder as an error that says where it is. */
final class StateCalls {
    private StateCalls() {}

    /** Reads or writes the folder. */
    @FunctionalInterface
    interface Call<T extends @Nullable Object> {
        T call() throws IOException;
    }

    static <T extends @Nullable Object> T call(StateFolder folder, Call<T> call) {
        try {
            return call.call();
        } catch (DamagedFileException e) {
            // The file may also be in the pipeline's folder of delivered rows, beside this one.
            throw new MillraceException(
                            ErrorCode.DATA,
                            "the pipeline's state is damaged: " + e.getMessage(),
                            "Restore the pipeline's folder from a backup.",
                            e)
                    .with("path", folder.path());
        } catch (IOException e) {
            throw new MillraceException(
                            ErrorCode.IO,
                            "the pipeline's state cannot be read or written: " + e.getMessage(),
                            "Check the folder's permissions and the free disk space.",
                            e)
                    .with("path", folder.path());
        }
    }

    static void run(StateFolder folder, StateKeeper.Step step) {
        call(folder, () -> {
            step.run();
            return true;
        });
    }
}
