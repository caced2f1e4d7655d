package io.millrace.expression.regexp;

import io.millrace.expression.runtime.Slice;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * A regular expression that is known when the plan is compiled. Simple patterns are matched over the bytes of a text as far as
 * it is ASCII; {@code java.util.regex} does all others, and defines the result. Not thread-safe.
 */
public final class ConstantPattern {
    /** Null if the pattern is none: nothing is ever found then. */
    private final @Nullable Matcher matcher;

    /** Null if the pattern is not simple. */
    private final @Nullable ByteMatcher bytes;

    /** What every match contains; null if nothing is known. */
    private final @Nullable RequiredLiteral required;

    public ConstantPattern(String regexp) {
        this.matcher = matcher(regexp);
        Parser.Parsed parsed = matcher == null ? null : Parser.parse(regexp);
        Program program = parsed == null ? null : ProgramWriter.write(parsed);
        this.bytes = program == null ? null : new ByteMatcher(program);
        this.required = parsed == null ? null : RequiredLiteral.of(parsed.syntax());
    }

    private static @Nullable Matcher matcher(String regexp) {
        try {
            return Pattern.compile(regexp).matcher("");
        } catch (PatternSyntaxException e) {
            return null;
        }
    }

    /** Whether the pattern is simple enough to be matched over bytes. */
    boolean isCovered() {
        return bytes != null;
    }

    /** What a group of the first match is; null if there is no match, no such group, or nothing in it. */
    public @Nullable Slice extract(Slice text, long groupNumber, Slice result) {
        int group = (int) groupNumber;
        if (matcher == null || group < 0 || group > matcher.groupCount()) {
            return null;
        }
        int outcome = bytes == null ? ByteMatcher.NOT_KNOWN : bytes.find(text);
        if (bytes != null && outcome == ByteMatcher.FOUND) {
            int start = bytes.start(group);
            return start < 0 ? null : result.set(text, start, bytes.end(group));
        } else if (outcome == ByteMatcher.NOT_FOUND
                || !canMatch(text)
                || !matcher.reset(text.toString()).find()) {
            return null;
        }
        String found = matcher.group(group);
        return found == null ? null : result.set(found);
    }

    /** Whether a part of a text matches. */
    public boolean isIn(Slice text) {
        int outcome = bytes == null ? ByteMatcher.NOT_KNOWN : bytes.find(text);
        if (outcome == ByteMatcher.NOT_KNOWN) {
            return matcher != null
                    && canMatch(text)
                    && matcher.reset(text.toString()).find();
        }
        return outcome == ByteMatcher.FOUND;
    }

    /** Whether all of a text matches. */
    public boolean isAll(Slice text) {
        int outcome = bytes == null ? ByteMatcher.NOT_KNOWN : bytes.match(text);
        if (outcome == ByteMatcher.NOT_KNOWN) {
            return matcher != null
                    && canMatch(text)
                    && matcher.reset(text.toString()).matches();
        }
        return outcome == ByteMatcher.FOUND;
    }

    private boolean canMatch(Slice text) {
        return required == null || required.search().isIn(text);
    }
}
