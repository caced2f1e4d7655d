package io.millrace.optimizer.physical;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.without;
import static io.millrace.optimizer.logical.Scalars.and;
import static io.millrace.optimizer.logical.Scalars.builtIn;
import static io.millrace.optimizer.logical.Scalars.conjuncts;
import static io.millrace.optimizer.logical.Scalars.readsOnly;

import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.Equality;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.Keys;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.LookupJoinNode;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.plan.LookupJoin;
import io.millrace.plan.changelog.Fallibility;
import io.millrace.plan.changelog.UniqueKeys;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.spec.AsyncOptions;
import io.millrace.plan.spec.LookupKey;
import io.millrace.plan.spec.SourceTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.table.connector.ChangelogMode;

/** Looks rows up by the columns of a table that the condition equates with the left row or with constants. */
final class LookupJoins {
    private final Lowering lowering;

    LookupJoins(Lowering lowering) {
        this.lowering = lowering;
    }

    RowStream join(LookupJoinNode node) {
        List<Expression> filters = new ArrayList<>();
        ProjectNode right = flattened(node.right(), filters);
        ScanNode scan = (ScanNode) right.input();
        Scans.Projection table = new Scans(lowering).projection(scan);
        RowStream given = lowering.lower(node.left(), Goal.PLAIN);
        List<Expression> rest = new ArrayList<>(conjuncts(node.condition()));
        Map<Integer, Expression> values = keys(node, right, table.columns(), rest);
        List<Assignment> computed = new ArrayList<>();
        Map<Integer, LookupKey> keys = new TreeMap<>();
        values.forEach((position, value) -> {
            Column column =
                    value instanceof Literal ? null : lowering.context.columnFor(value, given.columns(), computed);
            keys.put(
                    position,
                    column == null
                            ? new LookupKey.Constant(
                                    table.columns().get(position).type(), (Literal) value)
                            : new LookupKey.Field(concat(given.columns(), map(computed, Assignment::column))
                                    .indexOf(column)));
        });
        RowStream left = lowering.calcs.extend(given, computed);
        List<String> names =
                map(keys.keySet(), position -> table.columns().get(position).name());
        List<String> primaryKey = scan.source().definition().primaryKey();
        boolean findsOneRow = !primaryKey.isEmpty() && names.containsAll(primaryKey);
        List<Expression> before = matching(rest, test -> readsOnly(test, left.ids()) && !Fallibility.canFail(test));
        Expression preFilter = Calcs.condition(and(before), left.columns());
        List<Column> columns = JoinNode.joined(node.type(), left.columns(), right.columns());
        Expression condition = Calcs.condition(and(without(rest, before)), columns);
        List<Expression> projection = filters.isEmpty() && right.columns().equals(table.columns())
                ? List.of()
                : map(
                        right.expressions(),
                        value -> TimeAttributes.materialized(TimeAttributes.bind(value, table.columns())));
        ChangelogMode changes = left.traits().mode(Encoding.RETRACTIONS);
        AsyncOptions async = node.lookups().asyncOptions(names, changes);
        Keys leftKeys = left.traits().upsertKeys();
        List<Integer> inputKey = leftKeys.shortest()
                .filter(key -> !key.isEmpty())
                .map(left::keyPositions)
                .orElse(null);
        Keys upsertKeys = Keys.joined(node.type(), leftKeys, Keys.of(right), false, findsOneRow);
        RowStream joined = lowering.drafts
                .create("stream-exec-lookup-join", columns)
                .reading(left)
                .describe("table", scan.source().table().displayName())
                .describe("joinType", node.type())
                .describe("lookup", names)
                .describeCondition(condition, columns)
                .build(
                        left.traits()
                                .retracting(upsertKeys)
                                .withWindows(left.traits().windows()),
                        header -> new LookupJoin(
                                header,
                                node.type(),
                                preFilter,
                                condition,
                                new SourceTable(scan.source().table(), table.abilities()),
                                Drafts.rowType(table.columns()),
                                keys,
                                projection,
                                Calcs.condition(and(filters), table.columns()),
                                findsOneRow,
                                false,
                                async,
                                node.retries(),
                                changes,
                                inputKey,
                                false));
        return lowering.calcs.select(joined, node.columns(), node.columns());
    }

    /** @param filters gets the conditions on the rows of the scan, innermost first */
    private static ProjectNode flattened(LogicalNode node, List<Expression> filters) {
        if (node instanceof FilterNode filter) {
            ProjectNode rows = flattened(filter.input(), filters);
            filters.add(rows.inline(filter.condition()));
            return rows;
        }
        if (!(node instanceof ProjectNode project)) {
            return new ProjectNode(node, Assignment.identities(node.columns()));
        }
        ProjectNode lower = flattened(project.input(), filters);
        return new ProjectNode(lower.input(), map(project.assignments(), each -> each.rewrite(lower::inline)));
    }

    /** The value to look up for each position of the table. Removes the conjuncts that the lookup guarantees. */
    private Map<Integer, Expression> keys(
            LookupJoinNode node, ProjectNode right, List<Column> table, List<Expression> conjuncts) {
        Map<Integer, Expression> keys = new TreeMap<>();
        for (Equality equality : Equality.of(right.ids(), node.left().ids(), node.condition())) {
            Expression side = right.inline(equality.left());
            for (int position = 0; position < table.size(); position++) {
                Column column = table.get(position);
                Equality direct = equality.with(column.reference(), equality.right());
                if (equality.matchesNulls()
                        || keys.containsKey(position)
                        || !UniqueKeys.isCopyOf(side, column.id())
                        || direct.coerced().isEmpty()
                        || lowering.context.effects().isVolatile(equality.right())) {
                    continue;
                }
                if (direct.hasOneType()) {
                    keys.put(position, equality.right());
                    conjuncts.remove(equality.conjunct());
                } else {
                    // A value that does not fit finds nothing. One that is rounded finds rows that the conjunct then
                    // rejects.
                    Expression converted = builtIn("TRY_CAST", column.nullable().type(), equality.right());
                    keys.put(
                            position,
                            equality.right() instanceof Literal
                                    ? lowering.context
                                            .evaluate(converted)
                                            .<Expression>map(literal -> literal)
                                            .orElse(converted)
                                    : converted);
                }
            }
        }
        if (keys.isEmpty()) {
            throw new PlanningException(
                    PlanningException.Clause.TEMPORAL_JOIN,
                    "A lookup join needs an equality on a column of the table that is looked up",
                    "Compare a stored column of that table with = in ON.");
        }
        return keys;
    }
}
