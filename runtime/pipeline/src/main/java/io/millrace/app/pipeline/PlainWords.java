package io.millrace.app.pipeline;

import io.millrace.backbone.BrokerException;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.time.DateTimeException;
import java.util.Locale;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;

/** What the JVM or a library throws, as a sentence with something to do about it. */
public final class PlainWords {
    private static final double MEBIBYTE = 1 << 20;

    private PlainWords() {}

    /** The failure itself where its message is meant for people already. */
    public static Throwable of(Throwable failure) {
        if (failure instanceof MillraceException known && known.code() != ErrorCode.INTERNAL) {
            return failure;
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            MillraceException explained = explain(cause, failure);
            if (explained != null) {
                return explained;
            }
        }
        return failure;
    }

    private static @Nullable MillraceException explain(Throwable cause, Throwable failure) {
        String message = String.valueOf(cause.getMessage());
        if (cause instanceof OutOfMemoryError) {
            return message.contains("thread")
                    ? new MillraceException(
                            ErrorCode.EXHAUSTED,
                            "The operating system cannot create more threads",
                            "Raise its limit (ulimit -u).",
                            failure)
                    : new MillraceException(
                            ErrorCode.EXHAUSTED,
                            String.format(
                                    Locale.ROOT,
                                    "Out of memory: the heap of %,.0f MiB is full",
                                    Runtime.getRuntime().maxMemory() / MEBIBYTE),
                            "Enlarge it, for example with MILLRACE_JAVA_OPTIONS=-Xmx8g, or limit the query's state with windows or"
                                    + " SET 'table.exec.state.ttl'.",
                            failure);
        } else if (cause instanceof StackOverflowError) {
            return new MillraceException(
                    ErrorCode.EXHAUSTED,
                    "An expression is nested too deeply for the stack",
                    "Write it in several steps, or set MILLRACE_JAVA_OPTIONS=-Xss16m.",
                    failure);
        } else if (cause instanceof UnsupportedClassVersionError) {
            return new MillraceException(
                    ErrorCode.USAGE,
                    "A jar was compiled for a newer Java than "
                            + Runtime.version().feature() + ": " + message,
                    "Set MILLRACE_JAVA_HOME to a newer JDK.",
                    failure);
        } else if (cause instanceof ClassNotFoundException || cause instanceof NoClassDefFoundError) {
            return new MillraceException(
                    ErrorCode.NOT_FOUND,
                    "Class " + message.replace('/', '.') + " was not found in any jar",
                    "Put the jar that has it into lib/.",
                    failure);
        } else if ((cause instanceof AuthorizationException || cause instanceof AuthenticationException)
                && !(failure instanceof BrokerException)) {
            return new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "The broker refuses this user: " + message,
                    "Check the user's login, role and ACLs, or name another login with --broker-config.",
                    failure);
        } else if (cause instanceof ArithmeticException
                || cause instanceof NumberFormatException
                || cause instanceof DateTimeException) {
            return new MillraceException(ErrorCode.DATA, "A value cannot be computed: " + message, null, failure);
        }
        return null;
    }
}
