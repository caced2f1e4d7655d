package io.millrace.planner.analysis;

import io.millrace.plan.AsyncCalc;
import io.millrace.plan.Calc;
import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.Correlate;
import io.millrace.plan.IntervalJoin;
import io.millrace.plan.Join;
import io.millrace.plan.LookupJoin;
import io.millrace.plan.Match;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.TemporalJoin;
import io.millrace.plan.WindowJoin;
import io.millrace.plan.changelog.ClockConditions;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputColumns;
import io.millrace.plan.spec.JoinSpec;
import io.millrace.plan.spec.TableColumn;
import io.millrace.planner.text.QueryText;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.StatementKind;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a maintained table that would read the clock only when a row arrives, and so would soon differ from its query. A query can ask for the time
 * of arrival: with {@code PROCTIME()}, {@code CURRENT_ROW_TIMESTAMP()}, or a computed column of a source.
 */
public final class FrozenClocks {
    private static final Set<String> CLOCK_WORDS = Set.of(
            "NOW",
            "MZ_NOW",
            "AGE",
            "CURRENT_TIMESTAMP",
            "CURRENT_DATE",
            "CURRENT_TIME",
            "LOCALTIMESTAMP",
            "LOCALTIME",
            "UNIX_TIMESTAMP",
            "CLOCK_TIMESTAMP",
            "STATEMENT_TIMESTAMP",
            "TRANSACTION_TIMESTAMP");

    /** The cause of the error. A plain view with the same query does not have it. */
    public static final class Refusal extends RuntimeException {
        private Refusal() {
            super(null, null, false, false);
        }
    }

    private FrozenClocks() {}

    /** @throws SqlError if a node of a maintained table has such an expression */
    static void refuse(Plan plan, PlanNode node, String table, QueryText text) {
        List<Expression> conditions = conditions(node)
                .flatMap(condition -> ClockConditions.conjuncts(condition).stream())
                .toList();
        Expression frozen = Stream.concat(conditions.stream(), values(node).stream())
                .filter(value -> ClockConditions.calls(value)
                        .anyMatch(call -> ClockConditions.isClock(call) && !call.calls("CURRENT_ROW_TIMESTAMP")))
                .findFirst()
                .orElse(null);
        if (frozen == null || isOfSource(plan, node, text)) {
            return;
        }
        List<String> names = names(plan, node, frozen);
        int position = values(node).indexOf(frozen);
        if (position >= 0 && node instanceof Calc) {
            names.add(node.outputType().getFieldNames().get(position));
        }
        boolean isCondition = conditions.contains(frozen);
        throw text.error(
                text.find(CLOCK_WORDS, names),
                "Table '" + table + "' cannot keep this " + (isCondition ? "condition" : "value")
                        + " up to date as time passes",
                isCondition
                        ? "A comparison such as ts > now() - INTERVAL '1' HOUR is maintained, but not before a window, a"
                                + " pattern, or a lookup, interval or temporal join: filter in a view that reads this one."
                                + " To judge each row once, when it arrives, write proctime()."
                        : "Compute it in a plain view or in the query that reads the table. For the time at which a row"
                                + " arrives, write proctime().",
                new Refusal());
    }

    /** Whether the clock can only have come from a computed column. */
    private static boolean isOfSource(Plan plan, PlanNode node, QueryText text) {
        return text.statements().stream()
                        .filter(statement -> statement.kind() != StatementKind.CREATE_TABLE)
                        .flatMap(statement -> statement.tokens().stream())
                        .noneMatch(token -> CLOCK_WORDS.contains(token.text().toUpperCase(Locale.ROOT))
                                && !token.text().equalsIgnoreCase("age"))
                && plan.upstream(node).stream()
                        .flatMap(each -> each instanceof TableSourceScan scan
                                ? Stream.ofNullable(scan.source().table().definition())
                                : Stream.of())
                        .flatMap(definition -> definition.columns().stream())
                        .anyMatch(column -> column instanceof TableColumn.Computed computed
                                && ClockConditions.readsClock(computed.expression()));
    }

    /** The columns and functions that an expression of a node uses. */
    static List<String> names(Plan plan, PlanNode node, Expression expression) {
        BitSet columns = new BitSet();
        InputColumns.add(expression, columns);
        List<String> names = new ArrayList<>(
                PlanWarnings.inputNames(plan, node, columns.stream().boxed().toList()));
        ClockConditions.calls(expression)
                .forEach(call -> names.add(call.function().displayName()));
        return names;
    }

    static Stream<Expression> conditions(PlanNode node) {
        if (node instanceof Calc calc) {
            return Stream.ofNullable(calc.condition());
        } else if (node instanceof Match match) {
            return match.definitions().values().stream();
        } else if (node instanceof ChangelogNormalize normalize) {
            return Stream.ofNullable(normalize.filterCondition());
        } else if (node instanceof Correlate correlate) {
            return Stream.ofNullable(correlate.condition());
        } else if (node instanceof LookupJoin join) {
            return Stream.of(join.preFilterCondition(), join.joinCondition(), join.filter())
                    .filter(Objects::nonNull);
        }
        return Optional.ofNullable(joinOf(node)).map(join -> join.nonEquiCondition()).stream();
    }

    private static @Nullable JoinSpec joinOf(PlanNode node) {
        if (node instanceof Join join) {
            return join.join();
        } else if (node instanceof IntervalJoin join) {
            return join.join();
        } else if (node instanceof WindowJoin join) {
            return join.join();
        }
        return node instanceof TemporalJoin join ? join.join() : null;
    }

    private static List<Expression> values(PlanNode node) {
        if (node instanceof Calc calc) {
            return calc.projection();
        } else if (node instanceof AsyncCalc calc) {
            return calc.projection();
        } else if (node instanceof Match match) {
            return List.copyOf(match.measures().values());
        }
        return node instanceof Correlate correlate ? List.of(correlate.functionCall()) : List.of();
    }
}
