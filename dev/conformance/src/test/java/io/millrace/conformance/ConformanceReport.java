package io.millrace.conformance;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The page {@code CONFORMANCE.md}: written from results, and read again to tell whether something got worse. It names only what
 * is not as Flink's tests expect, and counts the others.
 */
final class ConformanceReport {
    static final String UPDATE_COMMAND =
            "./mvnw -pl dev/conformance -am test -Dtest=ConformanceTest -Dsurefire.failIfNoSpecifiedTests=false"
                    + " -Dextended -Dconformance.update=true";

    /** A program or test and its outcome in each run, of which divergences carry their numbers. */
    private static final Pattern EXCEPTION = Pattern.compile(
            "\\| `(.+?)` \\| (\\w+)(?: \\([^|]*\\))? \\| (\\w+)(?: \\([^|]*\\))? \\| (\\w+)(?: \\([^|]*\\))? \\|.*");

    private static final Pattern COUNTS = Pattern.compile("\\| (\\w[\\w ]*) \\| (\\d+) \\|.*");
    private static final String PROGRAMS = "programs";
    private static final String REFUSALS = "programs that must fail";
    private static final String FUNCTIONS = "functions and casts";
    private static final String INTRODUCTION = "/introduction.md";
    private static final int DETAIL_LENGTH = 160;

    /** What the three outcomes of a program are of. */
    private static final List<String> RUNS = List.of("row by row", "after restore", "at once");

    private ConformanceReport() {}

    /**
     * The page for these results.
     *
     * @param results of the programs
     * @param functions results of the suites of functions
     */
    static String page(List<ProgramResult> results, List<ProgramResult> functions, List<Divergence> divergences) {
        StringBuilder page = new StringBuilder(introduction());
        page.append(
                        "| Flink's tests | number | as expected | after restore | at once | diverge | fail | unsupported |\n")
                .append("| --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: |\n");
        counted(results, functions).forEach((name, of) -> page.append(countsLine(name, of)));
        List<ProgramResult> exceptions = new ArrayList<>(results);
        exceptions.addAll(functions);
        exceptions.removeIf(ConformanceReport::isAsExpected);
        page.append("\n## Exceptions\n\n");
        if (exceptions.isEmpty()) {
            page.append("None.\n");
        } else {
            page.append("| test | row by row | after restore | at once | why |\n| --- | --- | --- | --- | --- |\n");
        }
        for (ProgramResult result : exceptions) {
            page.append("| `%s` |".formatted(cell(result.name())));
            result.outcomes().forEach(outcome -> page.append(outcomeCell(outcome, result, divergences)));
            page.append(" %s |\n".formatted(cell(result.detail())));
        }
        appendDivergences(page, divergences);
        return page.toString();
    }

    /** The results that the page counts in one line, by its name. */
    private static Map<String, List<ProgramResult>> counted(
            List<ProgramResult> results, List<ProgramResult> functions) {
        Map<String, List<ProgramResult>> counted = new LinkedHashMap<>();
        counted.put(
                PROGRAMS,
                results.stream().filter(result -> !result.isExpectedToFail()).toList());
        counted.put(
                REFUSALS,
                results.stream().filter(ProgramResult::isExpectedToFail).toList());
        counted.put(FUNCTIONS, functions);
        return counted;
    }

    private static boolean isAsExpected(ProgramResult result) {
        return result.outcomes().stream().allMatch(outcome -> outcome == expected(result));
    }

    private static Outcome expected(ProgramResult result) {
        return result.isExpectedToFail() ? Outcome.REFUSED : Outcome.NATIVE;
    }

    private static String introduction() {
        try (InputStream text = ConformanceReport.class.getResourceAsStream(INTRODUCTION)) {
            return new String(Objects.requireNonNull(text, INTRODUCTION).readAllBytes(), StandardCharsets.UTF_8)
                    .replace("${command}", UPDATE_COMMAND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String outcomeCell(Outcome outcome, ProgramResult result, List<Divergence> divergences) {
        String numbers = Divergence.numbers(divergences, result.name()).stream()
                .map(String::valueOf)
                .collect(Collectors.joining(", "));
        return outcome == Outcome.DIVERGES ? " diverges (%s) |".formatted(numbers) : " %s |".formatted(outcome.text());
    }

    private static String countsLine(String name, List<ProgramResult> results) {
        return "| %s | %d | %d | %d | %d | %d | %d | %d |\n"
                .formatted(
                        name,
                        results.size(),
                        countExpected(results, ProgramResult::straight),
                        countExpected(results, ProgramResult::restored),
                        countExpected(results, ProgramResult::atOnce),
                        results.stream()
                                .filter(result -> result.outcomes().contains(Outcome.DIVERGES))
                                .count(),
                        results.stream()
                                .filter(result -> result.outcome() == Outcome.FAILS)
                                .count(),
                        results.stream()
                                .filter(result -> result.outcome() == Outcome.UNSUPPORTED)
                                .count());
    }

    private static long countExpected(List<ProgramResult> results, Function<ProgramResult, Outcome> run) {
        return results.stream()
                .filter(result -> run.apply(result) == expected(result))
                .count();
    }

    private static void appendDivergences(StringBuilder page, List<Divergence> divergences) {
        page.append("\n## Where changes differ from Flink's\n\n");
        for (Divergence divergence : divergences) {
            page.append("%d. %s (`%s`)\n"
                    .formatted(
                            divergence.number(), divergence.explanation(), String.join("`, `", divergence.programs())));
        }
    }

    /** A text that fits a cell of a table. */
    private static String cell(String text) {
        String line = text.replace('\n', ' ').replace("|", "\\|").replace("<", "&lt;");
        return line.length() > DETAIL_LENGTH ? line.substring(0, DETAIL_LENGTH) + "…" : line;
    }

    /** The outcomes of each exception that a page gives, by the name in its line: straight through, after restore, at once. */
    static Map<String, List<Outcome>> exceptions(String page) {
        Map<String, List<Outcome>> outcomes = new LinkedHashMap<>();
        for (String line : page.lines().toList()) {
            Matcher matcher = EXCEPTION.matcher(line);
            if (matcher.matches()) {
                outcomes.put(
                        matcher.group(1),
                        IntStream.rangeClosed(2, 4)
                                .mapToObj(run -> Outcome.parse(matcher.group(run)))
                                .toList());
            }
        }
        return outcomes;
    }

    /** What fares worse than the page says, a line for each; fewer tests than it counts are worse too. */
    static List<String> worse(String page, List<ProgramResult> results, List<ProgramResult> functions) {
        List<String> worse = new ArrayList<>();
        Map<String, List<ProgramResult>> counted = counted(results, functions);
        for (String line : page.lines().toList()) {
            Matcher matcher = COUNTS.matcher(line);
            if (matcher.matches() && counted.containsKey(matcher.group(1))) {
                int size = counted.remove(matcher.group(1)).size();
                if (size < Integer.parseInt(matcher.group(2))) {
                    worse.add("there were %s %s and are %d".formatted(matcher.group(2), matcher.group(1), size));
                }
            }
        }
        counted.keySet().forEach(name -> worse.add("the page does not count " + name));
        worse.addAll(worseOutcomes(page, results, functions));
        return worse;
    }

    /** The same for a sample of the tests, whose number says nothing. */
    static List<String> worseOutcomes(String page, List<ProgramResult> results, List<ProgramResult> functions) {
        List<String> worse = new ArrayList<>();
        Map<String, List<Outcome>> exceptions = exceptions(page);
        for (List<ProgramResult> measured : List.of(results, functions)) {
            for (ProgramResult result : measured) {
                List<Outcome> known = exceptions.getOrDefault(
                        cell(result.name()), List.of(expected(result), expected(result), expected(result)));
                for (int run = 0; run < known.size(); run++) {
                    Outcome outcome = result.outcomes().get(run);
                    if (outcome.compareTo(known.get(run)) < 0) {
                        worse.add("%s %s was %s and now %s: %s"
                                .formatted(
                                        result.name(),
                                        RUNS.get(run),
                                        known.get(run).text(),
                                        outcome.text(),
                                        result.detail()));
                    }
                }
            }
        }
        return worse;
    }
}
