package io.millrace.app.command;

import io.millrace.app.pipeline.PlainWords;
import io.millrace.backbone.BrokerException;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.Secrets;
import io.millrace.planner.text.SqlError;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;

/** A failure as a person wants to read it, and as an exit code. */
public final class ErrorReport {
    private static final int FAILED = 1;
    private static final int WRONG_USE = 2;

    private ErrorReport() {}

    /**
     * Prints a failure.
     *
     * @param thrown what a command threw
     * @param debug whether to print where in the program it happened
     */
    public static void print(Throwable thrown, boolean debug, PrintStream err) {
        Throwable failure = PlainWords.of(thrown);
        if (failure instanceof SqlError error) {
            err.println("error: " + error.render());
        } else if (failure instanceof MillraceException error) {
            err.println("error: " + error.getMessage());
            if (error.hint() != null && !error.hint().isEmpty()) {
                err.println("hint: " + error.hint());
            }
            if (error.code() == ErrorCode.INTERNAL && !debug) {
                err.println("This may be a bug in Millrace; --debug shows the stack trace.");
            }
        } else if (failure instanceof BrokerException error) {
            err.println("error: " + Secrets.hide(String.valueOf(error.getMessage())));
        } else {
            err.println("error: " + Secrets.hide(failure.toString())
                    + " (this is a bug in Millrace; --debug shows the stack trace)");
        }
        if (debug) {
            StringWriter trace = new StringWriter();
            thrown.printStackTrace(new PrintWriter(trace));
            err.print(Secrets.hide(trace.toString()));
        }
    }

    /** 2 for what the user wrote, 1 for what happened. */
    public static int exitCode(Throwable thrown) {
        Throwable failure = PlainWords.of(thrown);
        if (failure instanceof MillraceException error) {
            ErrorCode code = error.code();
            boolean wrongUse = code == ErrorCode.SQL || code == ErrorCode.USAGE || code == ErrorCode.OPTION;
            return wrongUse ? WRONG_USE : FAILED;
        }
        if (failure instanceof BrokerException error) {
            return error.reason() == BrokerException.Reason.BAD_OPTION ? WRONG_USE : FAILED;
        }
        return FAILED;
    }
}
