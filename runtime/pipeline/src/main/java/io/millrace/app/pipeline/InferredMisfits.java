package io.millrace.app.pipeline;

import io.millrace.connect.file.FileInference;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.DeadLetters;
import io.millrace.plan.InferredTable;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import java.nio.file.Path;
import java.util.List;

/**
 * Stops a pipeline before it delivers a result that lacks a value only because a type was inferred too narrowly. A topic gets wider columns,
 * with which the next version runs. An event that is wrong in another way remains a dead letter.
 *
 * @param inferred the sources whose columns nobody has declared
 */
record InferredMisfits(DeadLetters letters, List<PlannedTable> inferred) implements DeadLetters {
    static DeadLetters guarding(DeadLetters letters, PlannedScript script) {
        List<PlannedTable> inferred = script.sources().stream()
                .filter(table -> table.isNamedFile() || InferredTable.is(table.options()))
                .toList();
        return inferred.isEmpty() ? letters : new InferredMisfits(letters, inferred);
    }

    @Override
    public void accept(List<DeadLetter> added) throws Exception {
        for (PlannedTable table : inferred) {
            List<DeadLetter> unread = added.stream()
                    .filter(letter -> !letter.isUncomputed() && letter.offset() >= 0 && isFrom(letter, table))
                    .toList();
            if (!unread.isEmpty() && table.isNamedFile()) {
                throw ofFile(unread.get(0), table.options().getOrDefault("format", ""));
            } else if (!unread.isEmpty()) {
                TopicColumns.widen(table, unread.stream().map(DeadLetter::bytes).toList());
            }
        }
        letters.accept(added);
    }

    private static boolean isFrom(DeadLetter letter, PlannedTable table) {
        return table.isNamedFile()
                ? letter.partition() < 0
                        && FileInference.includes(table.options().getOrDefault("path", ""), letter.origin())
                : letter.partition() >= 0
                        && letter.origin().equals(table.options().get("topic"));
    }

    private static MillraceException ofFile(DeadLetter letter, String format) {
        return new MillraceException(
                ErrorCode.DATA,
                Path.of(letter.origin()).getFileName() + " line " + letter.offset()
                        + " does not fit the columns that were inferred: " + letter.reason(),
                "SHOW CREATE TABLE with the name of the file prints a declaration whose types you can change."
                        + (format.equals("parquet")
                                ? ""
                                : " With '" + format + ".ignore-parse-errors' = 'true', it skips what is malformed."),
                null);
    }

    @Override
    public void close() {
        letters.close();
    }
}
