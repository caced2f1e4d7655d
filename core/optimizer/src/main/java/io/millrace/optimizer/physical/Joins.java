package io.millrace.optimizer.physical;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.without;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.and;
import static io.millrace.optimizer.logical.Scalars.conjuncts;

import io.millrace.optimizer.logical.AggregateNode;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.Equality;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.Keys;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.optimizer.logical.TemporalJoinNode;
import io.millrace.plan.IntervalJoin;
import io.millrace.plan.Join;
import io.millrace.plan.TemporalJoin;
import io.millrace.plan.WindowJoin;
import io.millrace.plan.changelog.ClockConditions;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.spec.JoinSpec;
import io.millrace.plan.spec.JoinType;
import io.millrace.plan.spec.WindowSpec;
import io.millrace.plan.spec.WindowingStrategy;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.flink.table.api.config.ExecutionConfigOptions;
import org.apache.flink.table.api.config.TableConfigOptions;
import org.apache.flink.table.types.logical.TimestampKind;

/** Chooses among window, interval, regular and temporal joins. */
final class Joins {
    private final Lowering lowering;

    Joins(Lowering lowering) {
        this.lowering = lowering;
    }

    /** Two inputs with the keys by which they are partitioned. */
    private record Sides(JoinType type, RowStream left, RowStream right, List<Equality> keys, Expression condition) {
        static Sides of(JoinType type, RowStream left, RowStream right, Expression condition) {
            return new Sides(type, left, right, Equality.joinKeys(left.ids(), right.ids(), condition), condition);
        }

        List<Column> leftKeys() {
            return map(keys, key -> left.column(key.leftId()));
        }

        List<Column> rightKeys() {
            return map(keys, key -> right.column(key.rightId()));
        }

        List<Column> both() {
            return concat(left.columns(), right.columns());
        }

        JoinSpec spec() {
            Expression rest = and(without(conjuncts(condition), map(keys, Equality::conjunct)));
            return new JoinSpec(
                    type,
                    left.positions(leftKeys()),
                    right.positions(rightKeys()),
                    map(keys, key -> !key.matchesNulls()),
                    Calcs.condition(rest, both()));
        }

        /** The exchange keeps the order only of those keys that contain the join key. */
        Keys upsertKeys() {
            Set<Integer> leftIds = Column.ids(leftKeys());
            Set<Integer> rightIds = Column.ids(rightKeys());
            Keys ofLeft = left.traits().upsertKeys();
            Keys ofRight = right.traits().upsertKeys();
            return Keys.joined(
                    type,
                    ofLeft.containing(leftIds),
                    ofRight.containing(rightIds),
                    ofLeft.areIn(leftIds),
                    ofRight.areIn(rightIds));
        }
    }

    private Drafts.Builder create(String type, Sides sides, List<Column> rightColumns) {
        if (lowering.context.effects().hasAsyncCall(sides.condition)) {
            throw new PlanningException(
                    PlanningException.Clause.JOIN,
                    "The condition of this join cannot call an asynchronous function or one in Python",
                    "Call it in the SELECT list of one input, or in WHERE.");
        }
        return lowering.drafts
                .create(type, JoinNode.joined(sides.type, sides.left.columns(), rightColumns))
                .describe("joinType", sides.type)
                .describeCondition(Calcs.condition(sides.condition, sides.both()), sides.both());
    }

    private Drafts.Builder partitioned(String type, Sides sides) {
        return create(type, sides, sides.right.columns())
                .readingByKey(sides.left, sides.leftKeys())
                .readingByKey(sides.right, sides.rightKeys());
    }

    RowStream join(JoinNode node, Goal goal) {
        List<Expression> afterwards = matching(
                conjuncts(node.condition()),
                test -> node.type() == JoinType.INNER
                        && (lowering.context.effects().hasAsyncCall(test)
                                || (goal.filtersByClock()
                                        && ClockConditions.of(test).isTemporal())));
        Expression condition = and(without(conjuncts(node.condition()), afterwards));
        Sides events = Sides.of(
                node.type(),
                lowering.lower(node.left(), Goal.APPEND_ONLY),
                lowering.lower(node.right(), Goal.APPEND_ONLY),
                condition);
        Optional<RowStream> bounded =
                events.left.traits().isInsertOnly() && events.right.traits().isInsertOnly()
                        ? byWindow(events).or(() -> byInterval(events))
                        : Optional.empty();
        return lowering.filter(bounded.orElseGet(() -> regular(node, condition, goal)), and(afterwards), goal);
    }

    private Optional<RowStream> byWindow(Sides given) {
        Map<Integer, StreamTraits.WindowColumn> ofLeft = given.left.traits().windows();
        Map<Integer, StreamTraits.WindowColumn> ofRight = given.right.traits().windows();
        List<Equality> bounds = matching(
                given.keys,
                key -> ofLeft.containsKey(key.leftId())
                        && Objects.equals(ofLeft.get(key.leftId()), ofRight.get(key.rightId())));
        Sides windows = new Sides(given.type, given.left, given.right, bounds, TRUE);
        return given.left
                .windowIn(windows.leftKeys())
                .filter(found -> found.isRowtime() && !(found.window() instanceof WindowSpec.Session))
                .map(left -> {
                    Sides sides = Sides.of(
                            given.type,
                            given.left,
                            given.right,
                            and(without(conjuncts(given.condition), map(bounds, Equality::conjunct))));
                    WindowingStrategy right =
                            given.right.windowIn(windows.rightKeys()).orElseThrow();
                    Map<Integer, StreamTraits.WindowColumn> neverPadded = new HashMap<>(
                            given.type == JoinType.RIGHT || given.type == JoinType.FULL ? Map.of() : ofLeft);
                    neverPadded.putAll(
                            given.type == JoinType.INNER || given.type == JoinType.RIGHT ? ofRight : Map.of());
                    return partitioned("stream-exec-window-join", sides)
                            .keeping(TableConfigOptions.LOCAL_TIME_ZONE)
                            .describe("window", TimeWindows.describe(left.window()))
                            .build(
                                    StreamTraits.INSERTS
                                            .withKeys(given.upsertKeys())
                                            .withWindows(neverPadded),
                                    header -> new WindowJoin(header, sides.spec(), left, right));
                });
    }

    private Optional<RowStream> byInterval(Sides given) {
        return TimeBounds.of(given.left, given.right, given.condition)
                .filter(bounds -> given.type != JoinType.SEMI && given.type != JoinType.ANTI)
                .map(bounds -> {
                    Sides sides = Sides.of(given.type, given.left, given.right, bounds.rest());
                    boolean isEventTime = sides.left.timeKind(bounds.left()) == TimestampKind.ROWTIME;
                    return partitioned("stream-exec-interval-join", sides)
                            .describe(
                                    "bounds",
                                    bounds.left().name() + " - "
                                            + bounds.right().name() + " from " + bounds.lower() + " to "
                                            + bounds.upper() + " ms")
                            .build(
                                    StreamTraits.INSERTS.withKeys(sides.upsertKeys()),
                                    header -> new IntervalJoin(
                                            header,
                                            sides.spec(),
                                            isEventTime,
                                            bounds.lower(),
                                            bounds.upper(),
                                            sides.left.position(bounds.left()),
                                            sides.right.position(bounds.right())));
                });
    }

    private RowStream regular(JoinNode node, Expression condition, Goal goal) {
        RowStream left = lowering.calcs.ordinary(lowering.lower(node.left(), goal), column -> true);
        RowStream given = lowering.calcs.ordinary(lowering.lower(node.right(), goal), column -> true);
        RowStream right = distinctIfHalf(node, Sides.of(node.type(), left, given, condition), goal);
        Sides sides = Sides.of(node.type(), left, right, condition);
        JoinSpec spec = sides.spec();
        boolean upserts = spec.nonEquiCondition() == null
                && (node.type() == JoinType.INNER || node.type() == JoinType.LEFT || node.type() == JoinType.RIGHT)
                && replacesByKey(left, sides.leftKeys())
                && replacesByKey(right, sides.rightKeys());
        boolean onlyInserts = (node.type() == JoinType.INNER || node.type() == JoinType.SEMI)
                && left.traits().isInsertOnly()
                && right.traits().isInsertOnly();
        Encoding cheapest = upserts || onlyInserts
                ? Collections.min(
                        List.of(left.traits().cheapest(), right.traits().cheapest()))
                : Encoding.RETRACTIONS;
        Drafts.Builder join = upserts
                ? create("stream-exec-join", sides, right.columns())
                        .passingByKey(left, sides.leftKeys())
                        .passingByKey(right, sides.rightKeys())
                : partitioned("stream-exec-join", sides);
        return join.state("leftState", node.ttlMillis().get(0))
                .state("rightState", node.ttlMillis().get(1))
                .build(
                        StreamTraits.of(
                                left.traits().updates() || right.traits().updates(),
                                !onlyInserts,
                                cheapest,
                                sides.upsertKeys()),
                        header -> new Join(
                                header,
                                spec,
                                map(left.traits().upsertKeys().sets(), left::keyPositions),
                                map(right.traits().upsertKeys().sets(), right::keyPositions)));
    }

    /**
     * The right input of a regular join. A semi or anti join on equalities gets each key once, since it would otherwise count all rows of a key for each
     * change. Not if neither input has updates: the result would be taken to have them.
     */
    private RowStream distinctIfHalf(JoinNode node, Sides sides, Goal goal) {
        Set<Integer> ids = Column.ids(sides.rightKeys());
        boolean isWorthwhile = (node.type() == JoinType.SEMI || node.type() == JoinType.ANTI)
                && !ids.isEmpty()
                && sides.spec().nonEquiCondition() == null
                && !Keys.of(node.right()).areIn(ids)
                && (sides.left.traits().updates() || sides.right.traits().updates())
                && node.ttlMillis().isEmpty()
                && lowering.context
                        .settings()
                        .get(ExecutionConfigOptions.IDLE_STATE_RETENTION)
                        .isZero();
        return isWorthwhile
                ? lowering.calcs.ordinary(
                        lowering.lower(
                                new AggregateNode(
                                        node.right(),
                                        matching(node.right().columns(), column -> ids.contains(column.id())),
                                        List.of()),
                                goal),
                        column -> true)
                : sides.right;
    }

    /** Whether the join finds the old row of each update in its own state. */
    private static boolean replacesByKey(RowStream input, List<Column> keys) {
        StreamTraits traits = input.traits();
        return traits.isInsertOnly()
                || (traits.cheapest() != Encoding.RETRACTIONS
                        && traits.upsertKeys().sets().contains(Column.ids(keys)));
    }

    RowStream temporal(TemporalJoinNode node) {
        List<Column> times = node.times();
        RowStream left = lowering.lower(node.left(), Goal.PLAIN);
        RowStream right = lowering.calcs.ordinary(
                lowering.lower(node.right(), times.isEmpty() ? Goal.PLAIN : Goal.VERSIONS),
                column -> !times.contains(column));
        for (int side = 0; side < times.size(); side++) {
            (side == 0 ? left : right)
                    .requireTime(times.get(side), PlanningException.Clause.TEMPORAL_JOIN, "FOR SYSTEM_TIME AS OF");
        }
        List<Equality> equalities = Equality.joinKeys(left.ids(), right.ids(), node.condition());
        Set<Integer> key = right.traits()
                .upsertKeys()
                .within(map(equalities, Equality::rightId))
                .shortest()
                .orElseThrow(() -> new PlanningException(
                        PlanningException.Clause.TEMPORAL_JOIN,
                        "A temporal join must compare the whole primary key of the versioned table with =",
                        "Declare a PRIMARY KEY for that table, and name each of its columns in ON."));
        Sides sides = new Sides(
                node.type(), left, right, matching(equalities, each -> key.contains(each.rightId())), node.condition());
        return create(
                        "stream-exec-temporal-join",
                        sides,
                        map(right.columns(), column -> column.withType(TimeAttributes.regular(column.type()))))
                .readingByKey(left, sides.leftKeys())
                .readingByKey(right, sides.rightKeys(), Encoding.KEYED_DELETES)
                .build(
                        left.traits().retracting(left.traits().upsertKeys().containing(Column.ids(sides.leftKeys()))),
                        header -> new TemporalJoin(
                                header,
                                sides.spec(),
                                false,
                                times.isEmpty() ? -1 : left.position(times.get(0)),
                                times.isEmpty() ? -1 : right.position(times.get(1))));
    }
}
