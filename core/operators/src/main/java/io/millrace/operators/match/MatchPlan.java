package io.millrace.operators.match;

import io.millrace.data.NotNativeException;
import io.millrace.expression.Compiled;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.CompiledFilter;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.SortOrder;
import io.millrace.plan.Match;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.spec.Columns;
import io.millrace.plan.spec.SortField;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.jspecify.annotations.Nullable;

/** A {@link Match} checked and compiled: what all instances share. */
final class MatchPlan {
    final RowType rowType;
    final int[] partition;
    /** Column of the event time, or -1: rows come in the order of processing time. */
    final int rowtimeColumn;

    final List<SortField> furtherKeys;
    /** In the order of their first occurrence in the pattern. */
    final List<String> variables = new ArrayList<>();

    final Matcher matcher;
    /** How many rows before the first one of a match {@code PREV} can read. */
    final int lookBehind;
    /** Whether the output has an event time, which the watermark must not pass while a complete match waits. */
    final boolean holdsWatermark;

    final SkipStrategy skip;
    final long windowMillis;
    /** By variable. */
    final List<Definition> definitions = new ArrayList<>();

    /** What {@link #measures} reads, before the columns of the partition. */
    final List<Navigations.Value> measured;

    final List<LogicalType> measuredTypes;
    final Compiled<CompiledCalc> measures;
    final ExpressionCompiler compiler;

    /**
     * When a row can be taken for a variable.
     *
     * @param condition over the columns of the navigations; null: always
     */
    record Definition(
            List<Navigations.Value> navigations,
            List<LogicalType> types,
            @Nullable Compiled<CompiledFilter> condition) {}

    MatchPlan(Match node, RowType rowType, ExpressionCompiler compiler) {
        if (node.allRows()) {
            throw new NotNativeException(
                    "ALL ROWS PER MATCH",
                    "Use ONE ROW PER MATCH, and join the matches with their rows by the times of the first and the last.");
        }
        if (!node.subsets().isEmpty()) {
            throw new NotNativeException(
                    "SUBSET in MATCH_RECOGNIZE",
                    "Give each variable a measure of its own, and combine those in the outer query.");
        }
        this.rowType = rowType;
        this.partition = Columns.toArray(node.partition());
        int time = node.orderBy().get(0).index();
        this.rowtimeColumn = LogicalTypeChecks.isRowtimeAttribute(rowType.getTypeAt(time)) ? time : -1;
        this.furtherKeys = node.orderBy().subList(1, node.orderBy().size());
        SortOrder.check(furtherKeys, rowType);
        RowPattern pattern = RowPattern.of(node.pattern(), variables);
        this.skip = SkipStrategy.of(node.after(), variables);
        this.windowMillis = windowMillis(node.interval());
        for (String variable : variables) {
            definitions.add(definition(node.definitions().get(variable), time, compiler));
        }
        Navigations navigations = new Navigations(variables, rowType, time, compiler);
        List<Expression> measured = new ArrayList<>();
        RowType output = node.outputType();
        for (String name : output.getFieldNames().subList(partition.length, output.getFieldCount())) {
            Expression measure = node.measures().get(name);
            if (measure == null) {
                throw new NotNativeException("column " + name + " of MATCH_RECOGNIZE, which is not a measure");
            }
            measured.add(navigations.rewrite(measure));
        }
        this.measured = navigations.list();
        this.measuredTypes = new ArrayList<>(navigations.type().getChildren());
        List<Expression> projection = new ArrayList<>();
        for (int column : partition) {
            projection.add(new InputReference(measuredTypes.size(), rowType.getTypeAt(column)));
            measuredTypes.add(rowType.getTypeAt(column));
        }
        projection.addAll(measured);
        this.compiler = compiler;
        this.measures = compiler.compileCalc(RowType.of(measuredTypes.toArray(LogicalType[]::new)), projection, null);
        this.matcher = matcher(node, pattern);
        this.lookBehind = matcher instanceof StandardMatcher standard ? lookBehind(standard.automaton) : 0;
        this.holdsWatermark = matcher.isStandard()
                && rowtimeColumn >= 0
                && output.getChildren().stream()
                        .anyMatch(type -> LogicalTypeChecks.canBeTimeAttributeType(type)
                                && LogicalTypeChecks.isRowtimeAttribute(type));
    }

    /** The choice depends only on the node, so its fingerprint determines the semantics and the layout of the state. */
    private Matcher matcher(Match node, RowPattern pattern) {
        List<List<Navigations.Value>> read =
                definitions.stream().map(Definition::navigations).toList();
        boolean hasPrev = Stream.concat(read.stream().flatMap(List::stream), measured.stream())
                .anyMatch(value -> value instanceof Navigations.Navigation it && it.back() > 0);
        Optional<Matcher> flink = hasPrev || node.configuration().containsKey(Match.STANDARD_SEMANTICS)
                ? Optional.empty()
                : FlinkMatcher.of(pattern, variables.size());
        return flink.orElseGet(() -> new StandardMatcher(new PatternAutomaton(pattern), read, skip, windowMillis > 0));
    }

    private int lookBehind(PatternAutomaton automaton) {
        int[] earliest = automaton.earliestRows(variables.size());
        int rows = lookBehind(measured, 0, earliest);
        for (int variable = 0; variable < earliest.length; variable++) {
            rows = Math.max(rows, lookBehind(definitions.get(variable).navigations(), earliest[variable], earliest));
        }
        return rows;
    }

    /** @param earliestCurrent how many rows of the match at least precede the one at which the values are read */
    private static int lookBehind(List<Navigations.Value> values, int earliestCurrent, int[] earliest) {
        int rows = 0;
        for (Navigations.Value value : values) {
            if (value instanceof Navigations.Navigation it) {
                int ofAll = it.isFirst() ? it.offset() : Math.max(0, earliestCurrent - it.offset());
                rows = Math.max(rows, it.back() - (it.variable() == Navigations.ALL ? ofAll : earliest[it.variable()]));
            }
        }
        return rows;
    }

    private Definition definition(@Nullable Expression expression, int time, ExpressionCompiler compiler) {
        if (expression == null) {
            return new Definition(List.of(), List.of(), null);
        }
        Navigations navigations = new Navigations(variables, rowType, time, compiler);
        Expression condition = navigations.rewrite(expression);
        RowType type = navigations.type();
        return new Definition(navigations.list(), type.getChildren(), compiler.compileFilter(type, condition));
    }

    private static long windowMillis(@Nullable Expression interval) {
        if (interval == null) {
            return 0;
        } else if (interval instanceof Literal literal && literal.value() instanceof Long millis) {
            return millis;
        }
        throw new NotNativeException("WITHIN " + interval + " in MATCH_RECOGNIZE");
    }
}
