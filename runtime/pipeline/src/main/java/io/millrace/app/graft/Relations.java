package io.millrace.app.graft;

import static io.millrace.optimizer.logical.Lists.append;
import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.range;
import static java.util.Objects.requireNonNull;

import io.millrace.operators.lateral.Operands;
import io.millrace.optimizer.logical.Effects;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.plan.Calc;
import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.Correlate;
import io.millrace.plan.Deduplicate;
import io.millrace.plan.Exchange;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.IntervalJoin;
import io.millrace.plan.Join;
import io.millrace.plan.LocalGroupAggregate;
import io.millrace.plan.LookupJoin;
import io.millrace.plan.Match;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Rank;
import io.millrace.plan.RowOrdinals;
import io.millrace.plan.Sink;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.TemporalJoin;
import io.millrace.plan.WatermarkAssigner;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FieldAccess;
import io.millrace.plan.spec.Ability;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.spec.JoinSpec;
import io.millrace.plan.spec.JoinType;
import io.millrace.plan.spec.LookupKey;
import io.millrace.plan.spec.RankRange;
import io.millrace.plan.spec.RankStrategy;
import io.millrace.plan.spec.StateMetadata;
import io.millrace.plan.spec.TableColumn;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Derives the {@link Relation} of each node of a plan. A kind of node that has no rule here equals only the same node over the same columns. */
final class Relations {
    /** Keeps the terms of nested projections from growing exponentially. */
    private static final int MAX_TERM_SIZE = 200;

    private final Plan plan;
    private final Terms terms;
    private final Map<Integer, Relation> relations = new HashMap<>();

    Relations(Plan plan, Terms terms) {
        this.plan = plan;
        this.terms = terms;
        plan.nodes().forEach(node -> relations.put(node.id(), derive(node)));
    }

    Plan plan() {
        return plan;
    }

    Relation of(PlanNode node) {
        return requireNonNull(relations.get(node.id()));
    }

    Relation input(PlanNode node) {
        return of(Nodes.input(plan, node));
    }

    private Relation derive(PlanNode node) {
        if (node instanceof TableSourceScan scan) {
            return scan(scan);
        } else if (Nodes.passesRowsOn(node) || node instanceof Sink) {
            return input(node);
        } else if (node instanceof Calc calc) {
            return project(filter(input(calc), calc.condition()), calc.projection());
        } else if (node instanceof RowOrdinals ordinals) {
            List<Expression> columns = input(node).select(ordinals.columns());
            return input(node)
                    .withColumns(append(
                            columns,
                            terms.symbol(
                                    new BigIntType(false),
                                    "ordinal",
                                    input(node).rows(),
                                    columns)));
        } else if (node instanceof Join join) {
            return join(node, join.join(), expiry(node));
        } else if (node instanceof TemporalJoin it) {
            return timedJoin(node, it.join(), it.leftTimeAttributeIndex(), it.rightTimeAttributeIndex());
        } else if (node instanceof IntervalJoin it) {
            return timedJoin(
                    node,
                    it.join(),
                    it.leftTimeIndex(),
                    it.rightTimeIndex(),
                    it.isEventTime(),
                    it.leftLowerBoundMillis(),
                    it.leftUpperBoundMillis());
        } else if (node instanceof Correlate it && it.condition() == null) {
            return correlate(it);
        } else if (node instanceof LookupJoin it
                && it.table().abilities().stream().allMatch(Relations::keepsRowsAndNames)) {
            return lookup(it);
        } else if (node instanceof WatermarkAssigner assigner) {
            return some(
                    node,
                    input(node).term(assigner.watermark()),
                    input(node).columns().get(assigner.rowtimeFieldIndex()));
        } else if (node instanceof ChangelogNormalize normalize) {
            return filter(some(node, keys(node, normalize.uniqueKeys())), normalize.filterCondition());
        } else if (node instanceof Deduplicate it) {
            return some(node, keys(node, it.uniqueKeys()), it.isRowtime(), it.keepLastRow(), it.outputInsertOnly());
        } else if (node instanceof Rank rank && rank.range() instanceof RankRange.Constant) {
            Relation top = some(
                    node,
                    keys(node, rank.partition()),
                    rank.range(),
                    rank.rankType(),
                    rank.strategy() instanceof RankStrategy.AwaitTime,
                    map(
                            rank.orderBy(),
                            key -> List.of(
                                    input(node).columns().get(key.index()), key.isAscending(), key.nullIsLast())));
            return rank.outputRowNumber()
                    ? top.withColumns(append(top.columns(), terms.symbol(new BigIntType(false), "rank", top.rows())))
                    : top;
        } else if (node instanceof GroupAggregate it) {
            return groups(node, node, it.grouping(), it.aggregateCalls());
        } else if (node instanceof GlobalGroupAggregate && before(node) instanceof LocalGroupAggregate local) {
            return groups(node, local, local.grouping(), local.aggregateCalls());
        }
        return opaque(node);
    }

    private PlanNode before(PlanNode node) {
        PlanNode input = Nodes.input(plan, node);
        return input instanceof Exchange ? before(input) : input;
    }

    private Set<String> keys(PlanNode node, List<Integer> positions) {
        return Set.copyOf(map(input(node).select(positions), Terms::text));
    }

    /** Empty if no state of the node expires. */
    private static List<Long> expiry(PlanNode node) {
        List<Long> millis = map(node.state(), StateMetadata::ttlMillis);
        return millis.stream().allMatch(each -> each == 0) ? List.of() : millis;
    }

    /** For a node that passes on some rows of its input. */
    private Relation some(PlanNode node, Object... choice) {
        return input(node).withRows(terms.number(node.getClass(), input(node).rows(), expiry(node), List.of(choice)));
    }

    private Relation scan(TableSourceScan scan) {
        CatalogTable declared = scan.source().table();
        int table = terms.number(declared.displayName(), declared);
        List<TableColumn> physical = Nodes.physicalColumns(declared);
        List<Expression> whole = map(physical, column -> terms.symbol(column.type(), table, column.name()));
        List<Expression> columns = whole;
        List<Expression> metadata = List.of();
        Set<String> conditions = new HashSet<>();
        List<Ability> others = new ArrayList<>();
        for (Ability ability : scan.source().abilities()) {
            if (ability instanceof Ability.ProjectPushDown project) {
                columns = map(project.projectedFields(), path -> field(whole, path));
            } else if (ability instanceof Ability.ReadingMetadata reading) {
                List<String> keys = reading.metadataKeys();
                int first = scan.outputType().getFieldCount() - keys.size();
                metadata = map(
                        range(keys.size()),
                        i -> terms.symbol(
                                scan.outputType().getTypeAt(Math.max(0, first + i)), table, "metadata", keys.get(i)));
            } else if (ability instanceof Ability.FilterPushDown filter) {
                for (Expression test : filter.predicates()) {
                    conditions.addAll(Terms.conjuncts(Nodes.inlined(test, concat(columns, metadata))));
                }
            } else {
                others.add(ability);
            }
        }
        List<Expression> output = concat(columns, metadata);
        List<Object> reading = map(
                others,
                ability -> ability instanceof Ability.WatermarkPushDown it
                        ? Arrays.asList(
                                Nodes.inlined(it.watermark(), output),
                                it.rowtime() == null ? null : Nodes.inlined(it.rowtime(), output))
                        : ability);
        return new Relation(Set.of(terms.number(table, reading)), conditions, output, Set.of(table), Set.of());
    }

    private static Expression field(List<Expression> columns, List<Integer> path) {
        Expression value = columns.get(path.get(0));
        for (int position : path.subList(1, path.size())) {
            RowType row = (RowType) value.type();
            value = new FieldAccess(value, position, row.getFieldNames().get(position), row.getTypeAt(position));
        }
        return value;
    }

    private Relation filter(Relation input, @Nullable Expression condition) {
        if (condition == null || condition.equals(Scalars.TRUE)) {
            return input;
        }
        Expression term = input.term(condition);
        return Terms.isFixedInPlace(condition)
                ? input.withRows(terms.number("filter", input.rows(), term))
                : input.withWorkOf(condition).where(Terms.conjuncts(term));
    }

    private Relation project(Relation input, List<Expression> values) {
        Set<String> work = new HashSet<>(input.work());
        List<Expression> columns = new ArrayList<>();
        for (Expression value : values) {
            Expression term = input.term(value);
            if (Terms.isFixedInPlace(value) || Scalars.sizeOf(term) > MAX_TERM_SIZE) {
                do { // each evaluation is a value of its own
                    term = terms.symbol(value.type(), input.rows(), term);
                } while (!work.add(Terms.text(term)));
            } else if (Effects.canFail(value)) {
                work.add(Terms.text(term));
            }
            columns.add(term);
        }
        return input.withColumns(columns).withWork(work);
    }

    private Relation correlate(Correlate node) {
        Relation input = input(node);
        Call call = node.functionCall();
        int rows = terms.number(
                input.rows(), node.joinType(), call.function(), map(Operands.overInput(call), input::term));
        List<LogicalType> types = node.outputType()
                .getChildren()
                .subList(input.columns().size(), node.outputType().getFieldCount());
        return input.times(origin(rows, map(range(types.size()), i -> terms.symbol(types.get(i), rows, i))))
                .withRows(rows);
    }

    private static boolean keepsRowsAndNames(Ability ability) {
        return ability instanceof Ability.ProjectPushDown project
                ? project.projectedFields().stream().allMatch(path -> path.size() == 1)
                : ability instanceof Ability.FilterPushDown filter
                        && filter.predicates().isEmpty();
    }

    private Relation lookup(LookupJoin node) {
        Relation input = input(node);
        Map<String, Object> keys = new HashMap<>();
        node.lookupKeys()
                .forEach((column, key) -> keys.put(
                        node.tableOutputType().getFieldNames().get(column),
                        key instanceof LookupKey.Field field ? input.columns().get(field.index()) : key));
        CatalogTable table = node.table().table();
        int call = terms.number(
                input.rows(),
                filter(input, node.preFilterCondition()).rows(),
                table.displayName(),
                table,
                keys,
                node.asyncOptions(),
                node.retryOptions());
        Relation found = filter(
                origin(
                        call,
                        map(
                                node.tableOutputType().getFields(),
                                field -> terms.symbol(field.getType(), call, field.getName()))),
                node.filter());
        Relation right = node.projection().isEmpty() ? found : project(found, node.projection());
        int rows = terms.number(
                node.joinType(),
                filter(input.times(right), node.joinCondition()).rows());
        Relation both = input.times(renamed(right, rows)).withRows(rows);
        return both.withColumns(both.columns().subList(0, node.outputType().getFieldCount()));
    }

    private Relation right(PlanNode join) {
        return of(plan.node(join.inputs().get(1).sourceId()));
    }

    /** @param rightTime negative for the current row */
    private Relation timedJoin(PlanNode node, JoinSpec spec, int leftTime, int rightTime, Object... bounds) {
        return join(
                node,
                spec,
                List.of(
                        node.getClass(),
                        input(node).columns().get(leftTime),
                        rightTime < 0 ? "" : right(node).columns().get(rightTime),
                        List.of(bounds)));
    }

    /** @param limits what else decides which rows meet */
    private Relation join(PlanNode node, JoinSpec spec, List<?> limits) {
        JoinType type = spec.joinType();
        Relation left = input(node);
        Relation right = right(node);
        while (!Collections.disjoint(left.origins(), right.origins())) {
            right = renamed(right, terms.number("again", right.rows()));
        }
        Set<String> equalities = new HashSet<>();
        for (int i = 0; i < spec.leftKeys().size(); i++) {
            equalities.add(Terms.text(Scalars.predicate(
                    spec.filterNulls().get(i) ? "=" : "IS NOT DISTINCT FROM",
                    left.columns().get(spec.leftKeys().get(i)),
                    right.columns().get(spec.rightKeys().get(i)))));
        }
        Relation inner = filter(left.times(right).where(equalities), spec.nonEquiCondition());
        if (type == JoinType.INNER && limits.isEmpty()) {
            return inner;
        }
        int rows = terms.number(type, left.rows(), right.rows(), inner.rows(), limits);
        return switch (type) {
            case SEMI, ANTI -> left.withRows(rows).withWork(right.work());
            case LEFT -> left.times(renamed(right, rows)).withRows(rows);
            case INNER, RIGHT, FULL ->
                renamed(left, terms.number("left", rows))
                        .times(renamed(right, rows))
                        .withRows(rows);
        };
    }

    private Relation renamed(Relation input, int rows) {
        return origin(rows, map(input.columns(), term -> terms.symbol(term.type(), rows, term)))
                .withWork(input.work());
    }

    private static Relation origin(int rows, List<Expression> columns) {
        return new Relation(Set.of(rows), Set.of(), columns, Set.of(rows), Set.of());
    }

    /** @param first the phase that reads the rows */
    private Relation groups(PlanNode node, PlanNode first, List<Integer> grouping, List<AggregateCall> calls) {
        Relation input = input(first);
        int rows = terms.number("groups", input.rows(), keys(first, grouping), expiry(node));
        List<Expression> results = map(
                calls,
                call -> terms.symbol(
                        call.type(),
                        rows,
                        Terms.textWithout(call, "name", "arguments", "filterArgument", "type"),
                        call.type().copy(true),
                        input.select(call.arguments()),
                        call.hasFilter() ? Terms.conjuncts(input.columns().get(call.filterArgument())) : null));
        return origin(rows, concat(renamed(input, rows).select(grouping), results))
                .withWork(input.work())
                .withWork(map(results, Terms::text));
    }

    private Relation opaque(PlanNode node) {
        List<Relation> inputs = map(node.inputs(), input -> of(plan.node(input.sourceId())));
        int rows = terms.number(
                node,
                node instanceof Match match
                        ? map(
                                node.outputType().getFieldNames(),
                                name -> Terms.text(match.measures().get(name)))
                        : null,
                Rebinding.tableOf(node).map(CatalogTable::displayName).toList(),
                map(inputs, Relation::rows),
                map(inputs, Relation::columns));
        return origin(
                        rows,
                        map(
                                range(node.outputType().getFieldCount()),
                                column -> terms.symbol(node.outputType().getTypeAt(column), rows, column)))
                .withWork(
                        inputs.stream().flatMap(input -> input.work().stream()).toList());
    }
}
