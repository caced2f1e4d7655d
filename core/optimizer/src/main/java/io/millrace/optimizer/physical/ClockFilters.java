package io.millrace.optimizer.physical;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.FALSE;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.and;
import static io.millrace.optimizer.logical.Scalars.bigint;
import static io.millrace.optimizer.logical.Scalars.cast;
import static io.millrace.optimizer.logical.Scalars.check;
import static io.millrace.optimizer.logical.Scalars.isComparison;
import static io.millrace.optimizer.logical.Scalars.mapChildren;
import static io.millrace.optimizer.logical.Scalars.nullOf;
import static io.millrace.optimizer.logical.Scalars.predicate;
import static io.millrace.optimizer.logical.Scalars.readsOnly;
import static io.millrace.optimizer.logical.Scalars.references;

import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.Keys;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.plan.TemporalFilter;
import io.millrace.plan.changelog.ClockConditions;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.expression.Symbol;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.TimestampKind;

/** Maintains conditions on the clock as time passes, with {@link TemporalFilter}s. */
final class ClockFilters {
    private final Lowering lowering;
    private final Calcs calcs;

    ClockFilters(Lowering lowering) {
        this.lowering = lowering;
        this.calcs = lowering.calcs;
    }

    RowStream filter(RowStream input, Expression condition) {
        ClockConditions split = ClockConditions.of(condition);
        if (!split.isTemporal()) {
            return calcs.filter(input, condition);
        }
        Column instant = lowering.context.column("NOW()", TemporalFilter.INSTANT);
        Column seconds = lowering.context.column("UNIX_TIMESTAMP()", TemporalFilter.SECONDS);
        List<Assignment> operands = new ArrayList<>();
        UnaryOperator<Expression> precomputed = value ->
                lowering.context.columnFor(value, input.columns(), operands).reference();
        Expression begins = overClock(and(split.rising()), instant.reference(), seconds.reference(), precomputed);
        Expression lasts = overClock(and(split.falling()), instant.reference(), seconds.reference(), precomputed);
        Set<Integer> read = references(List.of(begins, lasts));
        RowStream extended = calcs.extend(calcs.filter(input, and(split.others())), operands);
        RowStream rows = calcs.ordinary(extended, column -> extended.timeKind(column) == TimestampKind.PROCTIME);
        List<Column> visible = concat(rows.columns(), List.of(instant, seconds));
        Drafts.Builder filter = lowering.drafts
                .create("temporal-filter", rows.columns())
                .describeCondition(Calcs.condition(and(begins, lasts), visible), visible);
        Keys keys = rows.traits().upsertKeys();
        if (rows.operator().isSharded) {
            filter.reading(rows);
        } else {
            // A retraction can come from another split than its row, and a split can end before its rows expire.
            Set<Integer> by = keys.shortest().orElse(read);
            filter.readingByKey(rows, matching(rows.columns(), column -> by.contains(column.id())));
            keys = keys.containing(by);
        }
        RowStream valid = filter.build(
                StreamTraits.of(rows.traits().updates(), true, Encoding.RETRACTIONS, keys),
                header ->
                        new TemporalFilter(header, Calcs.condition(begins, visible), Calcs.condition(lasts, visible)));
        return calcs.select(valid, input.columns(), input.columns());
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

    /** A projection whose comparisons with the clock are maintained, as in {@code COUNT(*) FILTER (WHERE ts > NOW() - …)}. */
    RowStream arguments(ProjectNode node) {
        List<Assignment> comparisons = new ArrayList<>();
        return project((ProjectNode) node.rewrite(value -> extractComparisons(value, comparisons)), comparisons);
    }

    /**
     * Over a temporal filter, values such as {@code RAND()} are computed first, so that a row leaves as it has entered.
     *
     * @param comparisons further columns that the projection reads
     */
    RowStream project(ProjectNode node, List<Assignment> comparisons) {
        List<Assignment> rest = node.assignments();
        RowStream rows;
        if (node.input() instanceof FilterNode filter
                && ClockConditions.of(filter.condition()).isTemporal()) {
            ClockConditions split = ClockConditions.of(filter.condition());
            List<Assignment> early = matching(
                    rest,
                    each -> !lowering.context.effects().isImmutable(each.value())
                            && readsOnly(each.value(), filter.ids()));
            rows = early.isEmpty()
                    ? lowering.lower(filter, Goal.MAINTAINED)
                    : filter(
                            calcs.extend(
                                    lowering.lower(filter.input().filter(and(split.others())), Goal.MAINTAINED), early),
                            and(concat(split.rising(), split.falling())));
            rest = map(
                    rest,
                    each -> early.contains(each)
                            ? new Assignment(each.column(), each.column().reference())
                            : each);
        } else {
            rows = lowering.lower(node.input(), Goal.MAINTAINED);
        }
        for (Assignment comparison : comparisons) {
            rows = withTruthValue(rows, comparison);
        }
        return calcs.project(rows, rest);
    }

    private Expression extractComparisons(Expression value, List<Assignment> found) {
        if (!isComparison(value) || !ClockConditions.of(value).isTemporal()) {
            return mapChildren(value, child -> extractComparisons(child, found));
        }
        ClockConditions bounds = ClockConditions.of(value);
        return and(map(
                concat(bounds.rising(), bounds.falling()),
                bound -> lowering.context.columnFor(bound, List.of(), found).reference()));
    }

    /** A row is in one branch for each truth value, and moves to another one when its time has come. */
    private RowStream withTruthValue(RowStream rows, Assignment comparison) {
        Expression test = comparison.value();
        Expression atAnyTime = overClock(
                test,
                new Literal(TimestampData.fromEpochMillis(0), TemporalFilter.INSTANT),
                bigint(0),
                UnaryOperator.identity());
        return lowering.union(zip(
                List.of(test, predicate("NOT", test), check("IS NULL", atAnyTime)),
                List.of(TRUE, FALSE, nullOf(test.type())),
                (condition, value) ->
                        calcs.extend(filter(rows, condition), List.of(new Assignment(comparison.column(), value)))));
    }
}
