package io.millrace.python;

import io.millrace.base.CodeArchive;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A module with the files that it uses. Stored with a plan, as JSON.
 *
 * @param name as Python imports it
 * @param inline null unless the code is that of a {@code CREATE FUNCTION}
 * @param project the folder whose {@code .venv} runs it, on machines that have one
 */
public record PythonModule(
        String name, CodeArchive archive, @Nullable Inline inline, String project) {
    /** The name of the module that holds the code of a statement. */
    public static final String INLINE = "millrace_inline";

    /**
     * @param parameters their names
     * @param line the line of the SQL file on which the code begins
     */
    public record Inline(String function, List<String> parameters, String file, int line) {}

    /** A line of one of its files, as the user knows it. */
    String place(String file, int line) {
        return inline != null && file.equals(INLINE + ".py")
                ? inline.file() + ":" + (inline.line() + line - 1)
                : "functions/" + file + ":" + line;
    }
}
