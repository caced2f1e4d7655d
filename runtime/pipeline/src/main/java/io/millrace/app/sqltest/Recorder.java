package io.millrace.app.sqltest;

import io.millrace.app.sqltest.syntax.Step;
import io.millrace.planner.text.SqlDialect;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** Rewrites a test file so that it expects what was seen. All other text stays as it is. */
public final class Recorder {
    private Recorder() {}

    /** @param edits in the order of their failures; they do not overlap */
    public static String apply(String text, List<Failure.Edit> edits) {
        List<Failure.Edit> sorted = new ArrayList<>(edits);
        sorted.sort(Comparator.comparingInt(Failure.Edit::from));
        StringBuilder edited = new StringBuilder();
        int at = 0;
        for (Failure.Edit edit : sorted) {
            edited.append(text, at, edit.from()).append(edit.text());
            at = edit.to();
        }
        return edited.append(text, at, text.length()).toString();
    }

    static Failure.Edit replace(Check check, List<String> seen) {
        Step.Expectation step = check.step();
        if (seen.equals(Check.Rows.DENIED)) {
            return new Failure.Edit(step.head().endOffset(), step.head().last().endOffset(), " " + seen.get(0));
        }
        StringBuilder text = new StringBuilder();
        if (check instanceof Check.Rows rows && !seen.isEmpty()) {
            if (rows.step().columns().isEmpty()) {
                text.append(rows.table().names(rows.columns()).stream()
                        .map(name -> identifier(name, step.place().statement().dialect()))
                        .collect(Collectors.joining(", ", " (", ")")));
            }
            text.append(" VALUES");
        }
        text.append(seen.isEmpty() ? " EMPTY" : lines(seen, lineEnd(step)));
        return new Failure.Edit(step.head().endOffset(), step.head().last().endOffset(), text.toString());
    }

    /** Adds a statement after the last step, and leaves that step's semicolon to it. */
    static Failure.Edit appendDeadLetters(Step last, List<String> reasons) {
        int end = last.place().last().endOffset();
        return new Failure.Edit(end, end, ";" + lineEnd(last) + "EXPECT DEAD LETTERS" + lines(reasons, lineEnd(last)));
    }

    private static String lineEnd(Step step) {
        return step.place().statement().file().text().contains("\r\n") ? "\r\n" : "\n";
    }

    private static String lines(List<String> lines, String lineEnd) {
        return lines.stream()
                .map(line -> lineEnd + "  " + line.replace("${", "$${"))
                .collect(Collectors.joining(","));
    }

    private static String identifier(String name, SqlDialect dialect) {
        return name.matches(dialect == SqlDialect.FLINK ? "[A-Za-z_]\\w*" : "[a-z_][a-z0-9_]*")
                ? name
                : dialect.quoted(name).replace("${", "$${");
    }
}
