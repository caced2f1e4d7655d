package io.millrace.expression;

import io.millrace.expression.code.CodeGenerator;
import io.millrace.plan.expression.Expression;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Tells which expression has thrown an exception: generated code names in comments what its lines compute. */
final class FailurePlaces {
    private final String className;
    private final List<String> lines;
    private final List<Expression> expressions;
    /** HotSpot throws an exception that it has thrown often without saying where. */
    private final AtomicReference<@Nullable Expression> last = new AtomicReference<>();

    /** @param expressions by the numbers in the comments */
    FailurePlaces(String className, String source, List<Expression> expressions) {
        this.className = className;
        this.lines = source.lines().toList();
        this.expressions = expressions;
    }

    /** The expression that failed; null if that is not known. */
    @Nullable
    Expression of(Throwable failure) {
        for (StackTraceElement frame : failure.getStackTrace()) {
            Expression found = frame.getClassName().equals(className) ? above(frame.getLineNumber()) : null;
            if (found != null) {
                last.set(found);
                return found;
            }
        }
        return failure.getStackTrace().length == 0 ? last.get() : null;
    }

    /** What the last comment says between the start of a method and a line of it. */
    private @Nullable Expression above(int line) {
        for (int i = Math.min(line, lines.size()) - 1; i >= 0; i--) {
            String text = lines.get(i);
            int mark = text.indexOf(CodeGenerator.COMMENT);
            if (mark >= 0) {
                int number = mark + CodeGenerator.COMMENT.length();
                return expressions.get(Integer.parseInt(text.substring(number, text.indexOf(' ', number))));
            } else if (text.startsWith("  p")) {
                return null; // a method begins; whoever calls it says what for
            }
        }
        return null;
    }
}
