package io.millrace.optimizer.physical;

import static io.millrace.optimizer.logical.Lists.append;
import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.distinct;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.and;
import static io.millrace.optimizer.logical.Scalars.cast;
import static io.millrace.optimizer.logical.Scalars.conjuncts;
import static io.millrace.optimizer.logical.Scalars.mapChildren;
import static io.millrace.optimizer.logical.Scalars.readsOnly;
import static io.millrace.optimizer.logical.Scalars.references;

import io.millrace.optimizer.clock.ClockSteps;
import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.Effects;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.Keys;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.LogicalPlan;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.SharedNode;
import io.millrace.plan.ClockColumns;
import io.millrace.plan.TemporalFilter;
import io.millrace.plan.changelog.ClockConditions;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.ExpressionText;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.expression.Symbol;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.flink.table.types.logical.TimestampKind;

/** Maintains conditions and values as time passes, with {@link TemporalFilter}s and {@link ClockColumns}. */
final class ClockFilters {
    private final Lowering lowering;
    private final Calcs calcs;
    private final Effects effects;
    private final Goal goal;

    /** Rows, and expressions over them that read their time in place of the clock. */
    private record Timed(RowStream rows, List<Expression> values) {}

    ClockFilters(Lowering lowering, Goal goal) {
        this.lowering = lowering;
        this.calcs = lowering.calcs;
        this.effects = lowering.context.effects();
        this.goal = goal;
    }

    /**
     * A table of events stays append-only if its query stamps them: with a value that a retraction could not repeat, or with the date beside their
     * event time, which its readers may need.
     */
    static Goal goalOf(LogicalNode query, Lowering lowering) {
        LogicalPlan plan = new LogicalPlan(List.of(query));
        List<Expression> all = new ArrayList<>();
        append(map(plan.readers().keySet(), SharedNode.Definition::root), query)
                .forEach(tree -> addExpressions(tree, all));
        if (all.stream().noneMatch(ClockConditions::readsClock)) {
            return Goal.MAINTAINED;
        }
        RowStream rows = lowering.lower(query, Goal.FILTERED);
        boolean hasEventTime =
                rows.columns().stream().anyMatch(column -> rows.timeKind(column) == TimestampKind.ROWTIME);
        boolean stamps = all.stream()
                .anyMatch(value -> lowering.context.effects().isVolatileApartFromPython(value)
                        || (ClockConditions.readsClock(value)
                                && (ClockSteps.of(value).isEmpty()
                                        || (hasEventTime && references(value).isEmpty()))));
        return stamps && rows.traits().isInsertOnly() ? Goal.FILTERED : Goal.MAINTAINED;
    }

    private static void addExpressions(LogicalNode node, List<Expression> all) {
        all.addAll(node.expressions());
        node.inputs().forEach(input -> addExpressions(input, all));
    }

    RowStream filter(RowStream input, Expression condition) {
        ClockConditions split = ClockConditions.of(condition);
        if (!split.isTemporal()) {
            return filterBySteps(input, condition);
        }
        Column instant = lowering.context.column("NOW()", TemporalFilter.INSTANT);
        Column seconds = lowering.context.column("UNIX_TIMESTAMP()", TemporalFilter.SECONDS);
        List<Assignment> operands = new ArrayList<>();
        UnaryOperator<Expression> precomputed = value ->
                lowering.context.columnFor(value, input.columns(), operands).reference();
        Expression begins = overClock(and(split.rising()), instant.reference(), seconds.reference(), precomputed);
        Expression lasts = overClock(and(split.falling()), instant.reference(), seconds.reference(), precomputed);
        RowStream extended = calcs.extend(filterBySteps(input, and(split.others())), operands);
        RowStream rows = calcs.ordinary(extended, column -> extended.timeKind(column) == TimestampKind.PROCTIME);
        List<Column> visible = concat(rows.columns(), List.of(instant, seconds));
        Drafts.Builder filter = lowering.drafts
                .create("temporal-filter", rows.columns())
                .describeCondition(Calcs.condition(and(begins, lasts), visible), visible);
        Keys keys = addInput(filter, rows, references(List.of(begins, lasts)));
        RowStream valid = filter.build(
                StreamTraits.of(rows.traits().updates(), true, Encoding.RETRACTIONS, keys),
                header ->
                        new TemporalFilter(header, Calcs.condition(begins, visible), Calcs.condition(lasts, visible)));
        return calcs.select(valid, input.columns(), input.columns());
    }

    /** Returns the upsert keys that remain. */
    private static Keys addInput(Drafts.Builder operator, RowStream rows, Set<Integer> otherwiseBy) {
        Keys keys = rows.traits().upsertKeys();
        if (rows.operator().isSharded) {
            operator.reading(rows);
            return keys;
        }
        // A retraction can come from another split than its row, and a split can end before its rows expire.
        Set<Integer> by = keys.shortest().orElse(otherwiseBy);
        operator.readingByKey(rows, matching(rows.columns(), column -> by.contains(column.id())));
        return keys.containing(by);
    }

    /** For conditions that can change more than twice, such as those on the day of the week. */
    private RowStream filterBySteps(RowStream input, Expression condition) {
        List<Expression> parts = conjuncts(condition);
        if (goal != Goal.MAINTAINED || parts.stream().noneMatch(ClockSteps::changesRarely)) {
            return calcs.filter(input, condition);
        }
        List<Expression> first = parts.stream()
                .takeWhile(part -> !ClockConditions.readsClock(part))
                .toList();
        Timed timed = timed(calcs.filter(input, and(first)), parts.subList(first.size(), parts.size()));
        return calcs.select(calcs.filter(timed.rows, and(timed.values)), input.columns(), input.columns());
    }

    /** Replaces each clock by a value, and changes the largest parts that read no clock. */
    private static Expression overClock(
            Expression expression, Expression instant, Expression seconds, UnaryOperator<Expression> ofRest) {
        if (!ClockConditions.readsClock(expression)) {
            return expression instanceof Literal || expression instanceof Symbol
                    ? expression
                    : ofRest.apply(expression);
        }
        if (expression instanceof Call call && ClockConditions.isClock(call)) {
            return call.calls("UNIX_TIMESTAMP") ? seconds : cast(instant, call.type());
        }
        return mapChildren(expression, child -> overClock(child, instant, seconds, ofRest));
    }

    /** Over a temporal filter, values such as {@code RAND()} are computed first, so that a row leaves as it has entered. */
    RowStream project(ProjectNode node) {
        List<Assignment> rest = node.assignments();
        RowStream rows;
        if (node.input() instanceof FilterNode filter
                && ClockConditions.of(filter.condition()).isTemporal()) {
            ClockConditions split = ClockConditions.of(filter.condition());
            List<Assignment> early = matching(
                    rest,
                    each -> !effects.isImmutable(each.value())
                            && !isFollowed(each.value())
                            && readsOnly(each.value(), filter.ids()));
            rows = early.isEmpty()
                    ? lowering.lower(filter, goal)
                    : filter(
                            calcs.extend(lowering.lower(filter.input().filter(and(split.others())), goal), early),
                            and(concat(split.rising(), split.falling())));
            rest = map(
                    rest,
                    each -> early.contains(each)
                            ? new Assignment(each.column(), each.column().reference())
                            : each);
        } else {
            rows = lowering.lower(node.input(), goal);
        }
        Timed timed = timed(rows, map(rest, Assignment::value));
        return calcs.project(
                timed.rows, zip(rest, timed.values, (each, value) -> new Assignment(each.column(), value)));
    }

    private boolean isFollowed(Expression value) {
        return goal == Goal.MAINTAINED && ClockSteps.changesRarely(value);
    }

    /** The values that change continuously keep the clock. */
    private Timed timed(RowStream input, List<Expression> given) {
        if (given.stream().noneMatch(this::isFollowed)) {
            return new Timed(input, given);
        }
        Column instant = lowering.context.column("NOW()", TemporalFilter.INSTANT);
        Column seconds = lowering.context.column("UNIX_TIMESTAMP()", TemporalFilter.SECONDS);
        List<Assignment> operands = new ArrayList<>();
        // A search evaluates a step many times. Other operands stay in place, where a CASE may keep them from failing.
        UnaryOperator<Expression> once = value -> effects.isVolatile(value) || Effects.callsUserCode(value)
                ? lowering.context.columnFor(value, input.columns(), operands).reference()
                : value;
        List<Expression> steps = distinct(given.stream()
                .flatMap(value -> ClockSteps.of(value).orElse(List.of()).stream())
                .map(step -> overClock(step, instant.reference(), seconds.reference(), once))
                .toList());
        UnaryOperator<Expression> computed =
                value -> matching(operands, each -> each.value().equals(value)).stream()
                        .findFirst()
                        .map(each -> each.column().reference())
                        .orElse(value);
        RowStream rows = calcs.ordinary(calcs.extend(input, operands), column -> true);
        List<Column> columns = concat(rows.columns(), List.of(instant, seconds));
        List<Expression> bound = map(steps, step -> TimeAttributes.bind(step, columns));
        Drafts.Builder operator = lowering.drafts
                .create("millrace-clock-columns", columns)
                .describe("steps", map(bound, step -> ExpressionText.of(step, Drafts.names(columns))));
        Keys keys = addInput(
                operator,
                rows,
                Column.ids(matching(
                        rows.columns(), column -> column.type().getChildren().isEmpty())));
        return new Timed(
                operator.build(
                        StreamTraits.of(true, true, Encoding.RETRACTIONS, keys),
                        header -> new ClockColumns(header, bound)),
                map(
                        given,
                        value -> isFollowed(value)
                                ? overClock(value, instant.reference(), seconds.reference(), computed)
                                : value));
    }
}
