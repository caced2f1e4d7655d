package io.millrace.app.sqltest;

import io.millrace.app.sqltest.syntax.Step;
import io.millrace.data.MillraceException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Compares the runs of a test with its expectations, and with each other. */
final class Verdict {
    private static final int MAX_LINES = 50;

    private final BoundTest test;
    private final List<TestRun.Outcome> outcomes;
    private final List<Failure> failures = new ArrayList<>();

    Verdict(BoundTest test, List<TestRun.Outcome> outcomes) {
        this.test = test;
        this.outcomes = outcomes;
    }

    List<Failure> failures() {
        int reached = outcomes.stream()
                .mapToInt(outcome -> outcome.observations().size())
                .min()
                .orElseThrow();
        for (int index = 0; index < reached; index++) {
            judge(test.checks().get(index), index);
        }
        if (outcomes.stream().anyMatch(outcome -> outcome.crash() != null)) {
            addCrashes();
        } else {
            addUnexpectedLetters();
        }
        return failures;
    }

    /** The runs, grouped by what they have seen. */
    private <T> Map<T, List<TestRun.Outcome>> grouped(Function<TestRun.Outcome, T> seen) {
        return outcomes.stream().collect(Collectors.groupingBy(seen, LinkedHashMap::new, Collectors.toList()));
    }

    private static String with(List<TestRun.Outcome> runs) {
        return runs.stream().map(run -> run.mode().description()).collect(Collectors.joining("; ", "with ", ":"));
    }

    private void judge(Check check, int index) {
        Map<List<String>, List<TestRun.Outcome>> results =
                grouped(outcome -> outcome.observations().get(index).lines());
        boolean isRecorded = check.expected() != null;
        if (isRecorded
                && results.keySet().stream()
                        .allMatch(seen -> check.compare(seen).isEmpty())) {
            return;
        }
        List<String> details = new ArrayList<>();
        if (results.size() == 1) {
            List<String> seen = results.keySet().iterator().next();
            describe(check, seen, outcomes.get(0).observations().get(index), "", details);
            String problem = isRecorded ? " are not as expected" : " have not been recorded; run with --record";
            failures.add(new Failure(
                    check.step().place().position(),
                    check.subject() + problem,
                    details,
                    Recorder.replace(check, seen)));
            return;
        }
        results.forEach((seen, runs) -> {
            details.add(with(runs));
            describe(check, seen, runs.get(0).observations().get(index), "  ", details);
        });
        details.add("hint: The result depends on timing or on chance. If rows of one INSERT arrive late or tie in an"
                + " ORDER BY, give them statements of their own.");
        failures.add(new Failure(
                check.step().place().position(), check.subject() + " differ between runs of this test", details, null));
    }

    private static void describe(
            Check check, List<String> seen, TestRun.Observation observation, String indent, List<String> details) {
        Check.Difference difference = check.compare(seen);
        if (difference.isEmpty()) {
            details.add(indent + (check.expected() == null ? "none" : "as expected"));
        }
        addLines(indent + "missing  ", difference.missing(), details);
        addLines(indent + (check.expected() == null ? "seen     " : "surplus  "), difference.surplus(), details);
        if (observation.lateRows() > 0) {
            details.add(indent + "late rows that were dropped: " + observation.lateRows());
        }
    }

    private static void addLines(String label, List<String> lines, List<String> details) {
        lines.stream().limit(MAX_LINES).forEach(line -> details.add(label + line));
        if (lines.size() > MAX_LINES) {
            details.add(label + "and " + (lines.size() - MAX_LINES) + " more");
        }
    }

    private void addCrashes() {
        grouped(outcome ->
                        outcome.crash() == null ? "" : message(outcome.crash().cause()))
                .forEach((message, runs) -> {
                    TestRun.Crash crash = runs.get(0).crash();
                    if (crash == null) {
                        return;
                    }
                    List<String> details = new ArrayList<>();
                    if (runs.size() < outcomes.size()) {
                        details.add("only " + with(runs).replaceFirst(":$", ""));
                    }
                    if (crash.cause() instanceof MillraceException known && known.hint() != null) {
                        details.add("hint: " + known.hint());
                    }
                    failures.add(new Failure(crash.step().place().position(), message, details, null));
                });
    }

    private static String message(Exception failure) {
        return failure instanceof MillraceException
                ? String.valueOf(failure.getMessage())
                : failure + " (--debug shows where)";
    }

    private void addUnexpectedLetters() {
        Map<List<String>, List<TestRun.Outcome>> results = grouped(outcome -> TestRun.reasons(outcome.unexpected()));
        results.forEach((reasons, runs) -> {
            if (reasons.isEmpty()) {
                return;
            }
            List<TestRun.Letter> letters = runs.get(0).unexpected();
            List<String> details = new ArrayList<>();
            if (results.size() > 1) {
                details.add("only " + with(runs));
            }
            addLines("", letters.stream().map(Verdict::describe).toList(), details);
            List<Step> steps = test.testCase().steps();
            failures.add(new Failure(
                    letters.get(0).step().place().position(),
                    letters.size() == 1 ? "unexpected dead letter" : letters.size() + " unexpected dead letters",
                    details,
                    results.size() == 1 ? Recorder.appendDeadLetters(steps.get(steps.size() - 1), reasons) : null));
        });
    }

    private static String describe(TestRun.Letter each) {
        return "line " + each.step().place().position().line() + ": "
                + each.letter().reason() + " in " + new String(each.letter().bytes(), StandardCharsets.UTF_8);
    }
}
