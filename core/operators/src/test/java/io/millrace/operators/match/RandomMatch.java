package io.millrace.operators.match;

import static io.millrace.operators.match.MatchNodes.BY_EVENT_TIME;
import static io.millrace.operators.match.MatchNodes.BY_PROCESSING_TIME;
import static io.millrace.operators.match.MatchNodes.PAST_LAST_ROW;
import static io.millrace.operators.match.MatchNodes.TO_NEXT_ROW;
import static io.millrace.operators.match.MatchNodes.call;
import static io.millrace.operators.match.MatchNodes.compare;
import static io.millrace.operators.match.MatchNodes.node;
import static io.millrace.operators.match.MatchNodes.number;
import static io.millrace.operators.match.MatchNodes.pattern;
import static io.millrace.operators.match.MatchNodes.repeat;
import static io.millrace.operators.match.MatchNodes.standardHeader;
import static io.millrace.operators.match.MatchNodes.text;
import static io.millrace.operators.match.MatchNodes.value;
import static io.millrace.operators.match.MatchNodes.with;

import io.millrace.plan.Match;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.Literal;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** A random {@code MATCH_RECOGNIZE}, as a plan node and as Java functions that compute its rows. */
final class RandomMatch {
    private static final RowType RESULT = TestRows.rowType("k STRING, n BIGINT, x BIGINT, y BIGINT, z BIGINT");

    private final SplittableRandom random;
    private final List<String> variables = new ArrayList<>();
    private final Map<String, Predicate<Candidate>> conditions = new TreeMap<>();
    private final List<Term> terms = new ArrayList<>();
    private final @Nullable Long withinMillis;
    private final boolean hasPrev;
    final RowType inputType;
    final Match node;

    record Event(String key, long number, long millis) {}

    private record Term(Expression expression, Function<Candidate, @Nullable Long> function) {}

    /** @param labels the variable of each row from {@code start} on */
    private record Candidate(List<Event> partition, int start, String labels) {
        int[] rowsOf(String variable) {
            return IntStream.range(0, labels.length())
                    .filter(i -> variable.equals("*") || labels.startsWith(variable, i))
                    .map(i -> start + i)
                    .toArray();
        }

        LongStream numbersOf(String variable) {
            return IntStream.of(rowsOf(variable))
                    .mapToLong(row -> partition.get(row).number());
        }
    }

    /** @param isSimple only what Flink accepts */
    RandomMatch(SplittableRandom random, boolean isSimple) {
        this.random = random;
        this.hasPrev = !isSimple && random.nextBoolean();
        this.inputType = random.nextInt(4) == 0 ? BY_PROCESSING_TIME : BY_EVENT_TIME;
        this.withinMillis = random.nextInt(3) == 0 ? Long.valueOf(random.nextLong(2, 12)) : null;
        Expression pattern = isSimple ? simplePattern() : anyPattern(random.nextInt(1, 5));
        Map<String, Expression> definitions = new TreeMap<>();
        for (String variable : new TreeSet<>(variables)) {
            if (random.nextInt(4) > 0) {
                definitions.put(variable, define(variable));
            }
        }
        Map<String, Expression> measures = new TreeMap<>(Map.of("n", call("COUNT")));
        for (String name : List.of("x", "y", "z")) {
            Term term = term();
            terms.add(term);
            measures.put(name, term.expression());
        }
        Expression skip = switch (random.nextInt(7)) {
            case 0 ->
                call(
                        random.nextBoolean() ? "SKIP TO FIRST" : "SKIP TO LAST",
                        text(variables.get(variables.size() - 1)));
            case 1, 2 -> TO_NEXT_ROW;
            default -> PAST_LAST_ROW;
        };
        this.node = with(node(inputType, pattern, skip, withinMillis), standardHeader(RESULT), definitions, measures);
    }

    private Expression simplePattern() {
        variables.addAll(List.of("A", "B", "C"));
        List<String> quantifiers = List.of("", "+", "*", "?", "2", "+?", "*?", "2?");
        return pattern("A" + pick(quantifiers), "B" + pick(quantifiers), "C" + pick(List.of("", "+?")));
    }

    private Expression anyPattern(int depth) {
        return switch (depth == 0 ? 0 : random.nextInt(9)) {
            case 0 -> {
                String variable = pick(List.of("A", "B", "C", "D"));
                variables.add(variable);
                yield text(variable);
            }
            case 1, 2 -> call("|", anyPattern(depth - 1), anyPattern(depth - 1));
            case 3, 4, 5 -> call("PATTERN_CONCAT", anyPattern(depth - 1), anyPattern(depth - 1));
            default -> {
                int min = random.nextInt(3);
                yield repeat(
                        anyPattern(depth - 1),
                        min,
                        random.nextBoolean() ? -1 : min + random.nextInt(3),
                        random.nextInt(3) == 0);
            }
        };
    }

    private Expression define(String variable) {
        long constant = random.nextLong(4);
        Term left = random.nextInt(3) == 0 ? term() : navigation(variable, false, 0, 0);
        Term right =
                random.nextBoolean() ? term() : new Term(new Literal(constant, new BigIntType(false)), any -> constant);
        String operator = pick(List.of("<=", ">=", "<>", "="));
        conditions.put(variable, candidate -> {
            Long one = left.function().apply(candidate);
            Long other = right.function().apply(candidate);
            return one != null && other != null && operator.contains(one < other ? "<" : one > other ? ">" : "=");
        });
        return compare(left.expression(), operator, right.expression());
    }

    private Term term() {
        String variable = random.nextInt(4) == 0 ? "*" : pick(variables);
        return switch (random.nextInt(9)) {
            case 0 ->
                new Term(
                        call("COUNT", value(variable)),
                        match -> match.numbersOf(variable).count());
            case 1 -> aggregate("SUM", variable, Long::sum);
            case 2 -> aggregate("MAX", variable, Long::max);
            case 3 -> aggregate("LAST_VALUE", variable, (earlier, later) -> later);
            default ->
                navigation(
                        variable, random.nextInt(3) == 0, pick(List.of(0, 0, 1, 2)), hasPrev ? random.nextInt(3) : 0);
        };
    }

    private static Term aggregate(String name, String variable, BiFunction<Long, Long, Long> combine) {
        return new Term(
                call(name, value(variable)),
                match ->
                        match.numbersOf(variable).boxed().reduce(combine::apply).orElse(null));
    }

    private static Term navigation(String variable, boolean isFirst, int offset, int back) {
        return new Term(
                call("PREV", call(isFirst ? "FIRST" : "LAST", value(variable), number(offset)), number(back)),
                match -> {
                    int[] rows = match.rowsOf(variable);
                    int row = offset < rows.length ? rows[isFirst ? offset : rows.length - 1 - offset] - back : -1;
                    return row < 0 ? null : match.partition().get(row).number();
                });
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Rows of two keys, in the order of time. */
    List<Event> events() {
        List<Event> events = new ArrayList<>();
        long millis = 1;
        while (events.size() < 18) {
            millis += random.nextInt(3);
            events.add(new Event(random.nextInt(4) == 0 ? "q" : "p", random.nextLong(4), millis));
        }
        return events;
    }

    /** Adds the matches of a partition. Returns false if one of them has no row to skip to. */
    boolean addMatches(List<Event> partition, List<TestRow> result) {
        int next = 0;
        while (next < partition.size()) {
            int start = next;
            String labels = BacktrackingMatcher.preferred(
                    node.pattern(), tried -> lastRowFits(new Candidate(partition, start, tried)));
            if (labels != null) {
                List<@Nullable Object> values =
                        new ArrayList<>(List.of(partition.get(0).key(), (long) labels.length()));
                terms.forEach(term -> values.add(term.function().apply(new Candidate(partition, start, labels))));
                result.add(TestRow.row(values.toArray()));
            }
            next += labels == null || labels.isEmpty() ? 1 : skipped(labels);
            if (next <= start) {
                return false;
            }
        }
        return true;
    }

    private int skipped(String labels) {
        if (node.after() instanceof Call skip) {
            String variable = variables.get(variables.size() - 1);
            return skip.calls("SKIP TO FIRST") ? labels.indexOf(variable) : labels.lastIndexOf(variable);
        }
        return node.after().equals(TO_NEXT_ROW) ? 1 : labels.length();
    }

    private boolean lastRowFits(Candidate match) {
        List<Event> rows =
                match.partition().subList(match.start(), match.partition().size());
        int last = match.labels().length() - 1;
        return last < rows.size()
                && (withinMillis == null
                        || rows.get(last).millis() - rows.get(0).millis() < withinMillis)
                && conditions
                        .getOrDefault(match.labels().substring(last), any -> true)
                        .test(match);
    }
}
