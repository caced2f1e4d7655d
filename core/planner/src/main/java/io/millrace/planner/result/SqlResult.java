package io.millrace.planner.result;

import java.util.List;

/** What a statement at the prompt gave. */
public sealed interface SqlResult {

    /** A statement that changed something. */
    record Done() implements SqlResult {}

    /**
     * A table to show.
     *
     * @param columns the names of the columns
     * @param rows values as text, as Flink writes them; {@code NULL} where there is none
     * @param about what else there is to say: a sentence, or nothing
     */
    record Rows(List<String> columns, List<List<String>> rows, String about) implements SqlResult {
        public Rows(List<String> columns, List<List<String>> rows) {
            this(columns, rows, "");
        }
    }

    /** One text over several lines, such as a plan or a CREATE statement. */
    record Text(String text) implements SqlResult {}
}
