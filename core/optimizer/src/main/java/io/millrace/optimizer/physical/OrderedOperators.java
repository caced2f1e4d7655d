package io.millrace.optimizer.physical;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.zip;

import io.millrace.optimizer.logical.Aggregation;
import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.Keys;
import io.millrace.optimizer.logical.MatchNode;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.optimizer.logical.SortKey;
import io.millrace.optimizer.logical.SortNode;
import io.millrace.optimizer.logical.WindowNode;
import io.millrace.plan.Match;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.Sort;
import io.millrace.plan.TemporalSort;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.OverGroup;
import io.millrace.plan.spec.SortField;
import io.millrace.plan.spec.WindowBound;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.flink.table.api.config.ExecutionConfigOptions;
import org.apache.flink.table.types.logical.TimestampKind;
import org.apache.flink.table.types.logical.YearMonthIntervalType;

/** The operators that see rows in order: window functions, sorts and patterns. */
final class OrderedOperators {
    private final Lowering lowering;

    OrderedOperators(Lowering lowering) {
        this.lowering = lowering;
    }

    static List<String> describe(List<SortKey> order) {
        return map(order, key -> key.column().name() + (key.isAscending() ? " ASC" : " DESC"));
    }

    /** In the order of time, over events, each row is emitted once. Any other window keeps all rows, and updates their results. */
    RowStream over(WindowNode node, Goal goal) {
        RowStream events = over(node, lowering.lower(node.input(), Goal.APPEND_ONLY));
        return events.traits().isInsertOnly() ? events : over(node, lowering.lower(node.input(), goal));
    }

    private RowStream over(WindowNode node, RowStream given) {
        List<Assignment> computed = new ArrayList<>();
        List<Aggregation> calls = map(
                node.calls(),
                call -> call.withArguments(map(call.arguments(), value -> {
                    boolean isProctime = TimeAttributes.kind(
                                    TimeAttributes.bind(value, given.columns()).type())
                            == TimestampKind.PROCTIME;
                    return value instanceof Literal
                            ? value
                            : lowering.context
                                    .columnFor(
                                            isProctime ? TimeAttributes.ordinary(value, given) : value,
                                            given.columns(),
                                            computed)
                                    .reference();
                })));
        RowStream input = lowering.calcs.extend(given, computed);
        int width = input.columns().size();
        List<Literal> constants = new ArrayList<>();
        Function<Expression, Integer> position = value -> {
            if (value instanceof Literal literal && !constants.contains(literal)) {
                constants.add(literal);
            }
            return value instanceof Literal literal
                    ? width + constants.indexOf(literal)
                    : input.position(((InputReference) value).index());
        };
        List<AggregateCall> bound = map(calls, call -> AggregateInput.bind(call, position));
        OverGroup group = new OverGroup(
                input.order(node.order()),
                node.frame().isRows(),
                bind(node.frame().lower(), position),
                bind(node.frame().upper(), position),
                bound,
                node.frame().exclusion());
        boolean changes = !input.traits().isInsertOnly();
        boolean keepsAllRows = !node.frame().isPlain()
                || calls.stream().anyMatch(OrderedOperators::hasUnusualOffset)
                || (changes
                        && (node.order().isEmpty()
                                || input.isTime(node.order().get(0).column())));
        boolean isFinal = !changes && !keepsAllRows && group.followsTime(Drafts.rowType(input.columns()));
        int version = lowering.context.settings().get(ExecutionConfigOptions.UNBOUNDED_OVER_VERSION);
        Keys keys = input.traits().upsertKeys().containing(Column.ids(node.partition()));
        RowStream rows = lowering.drafts
                .create("stream-exec-over-aggregate", concat(input.columns(), map(calls, Aggregation::result)))
                .readingByKey(input, node.partition())
                .describe("partitionBy", Drafts.names(node.partition()))
                .describe("orderBy", describe(node.order()))
                .describe("calls", map(bound, AggregateCall::displayName))
                .build(
                        isFinal
                                ? StreamTraits.INSERTS.withKeys(keys)
                                : StreamTraits.of(true, true, Encoding.RETRACTIONS, keys),
                        header -> {
                            OverAggregate over = new OverAggregate(
                                    header,
                                    input.positions(node.partition()),
                                    List.of(group),
                                    constants,
                                    width,
                                    version);
                            return keepsAllRows ? over.overChangingRows() : over;
                        });
        return lowering.calcs.select(rows, node.columns(), node.columns());
    }

    /** Only a constant offset of 0 or more says which rows can be forgotten. */
    private static boolean hasUnusualOffset(Aggregation call) {
        return call.calls("LAG", "LEAD")
                && call.arguments().size() > 1
                && !(call.arguments().get(1) instanceof Literal offset
                        && offset.value() instanceof Number rows
                        && rows.longValue() >= 0);
    }

    private WindowBound bind(WindowBound bound, Function<Expression, Integer> position) {
        if (!(bound instanceof WindowBound.Bounded bounded)) {
            return bound;
        }
        Literal offset = bounded.offset() instanceof Literal literal
                ? literal
                : lowering.context
                        .evaluate(bounded.offset())
                        .orElseThrow(() -> new PlanningException(
                                PlanningException.Clause.OVER,
                                "The bounds of an OVER window must be constants",
                                "Write a number or an interval."));
        if (offset.type() instanceof YearMonthIntervalType) {
            throw new PlanningException(
                    PlanningException.Clause.OVER, "A RANGE cannot be measured in months or years", "Give it in days.");
        }
        return new WindowBound.Bounded(
                bounded.isPreceding(), new InputReference(position.apply(offset), offset.type()));
    }

    RowStream sort(SortNode node) {
        RowStream input = lowering.lower(node.input(), Goal.APPEND_ONLY);
        boolean isByTime = input.isTime(node.order().get(0).column())
                && node.order().get(0).isAscending()
                && input.traits().isInsertOnly();
        List<SortField> order = input.order(node.order());
        return lowering.drafts
                .create(isByTime ? "stream-exec-temporal-sort" : "stream-exec-sort", input.columns())
                .readingByKey(input, List.of())
                .describe("orderBy", describe(node.order()))
                .build(
                        StreamTraits.INSERTS.withKeys(input.traits().upsertKeys()),
                        header -> isByTime ? new TemporalSort(header, order) : new Sort(header, order));
    }

    RowStream match(MatchNode node) {
        RowStream input = lowering.calcs
                .select(lowering.lower(node.input(), Goal.APPEND_ONLY), node.operands(), node.operands())
                .requireInsertOnly(PlanningException.Clause.MATCH, "MATCH_RECOGNIZE");
        if (node.order().isEmpty() || !node.order().get(0).isAscending()) {
            throw new PlanningException(
                    PlanningException.Clause.MATCH,
                    "MATCH_RECOGNIZE must be ordered by time",
                    "Begin its ORDER BY with a time attribute, ascending.");
        }
        input.requireTime(
                node.order().get(0).column(), PlanningException.Clause.MATCH, "The ORDER BY of MATCH_RECOGNIZE");
        MatchNode.Clauses clauses = node.clauses();
        return lowering.drafts
                .create(
                        "stream-exec-match",
                        zip(node.columns(), node.resultType().getChildren(), Column::withType))
                .readingByKey(input, node.partition())
                .describe("partitionBy", Drafts.names(node.partition()))
                .describe("orderBy", describe(node.order()))
                .describe("measures", List.copyOf(clauses.measures().keySet()))
                .marked(Match.STANDARD_SEMANTICS)
                .build(
                        StreamTraits.INSERTS,
                        header -> new Match(
                                header,
                                clauses.pattern(),
                                clauses.definitions(),
                                clauses.measures(),
                                clauses.after(),
                                clauses.subsets(),
                                clauses.allRows(),
                                input.positions(node.partition()),
                                input.order(node.order()),
                                clauses.interval()));
    }
}
