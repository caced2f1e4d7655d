package io.millrace.sql.exec;

import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.plan.spec.JoinType;
import io.millrace.serve.store.Restriction;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Derives from the plan of a {@link RowTest} which rows can pass it. A join with a subquery gives one alternative for each of its rows. Thread-safe. */
final class RowCandidates {
    /** Lists of one column's values count as one. Other alternatives are tested in turn. */
    private static final int MAX_ALTERNATIVES = 256;

    private final ReadTables.Served table;
    private final TermCompiler terms;
    private final Predicate<LogicalNode> isSubquery;
    private final Narrowing root;

    private interface Narrowing {
        Restriction of(Frame frame, Function<LogicalNode, SubqueryRows> subqueries);
    }

    /** @param ids exceeds the ids of all columns, which serve as registers */
    RowCandidates(LogicalNode plan, ReadTables.Served table, int ids, Predicate<LogicalNode> isSubquery) {
        this.table = table;
        this.terms = TermCompiler.forRows(ids);
        this.isSubquery = isSubquery;
        this.root = narrow(plan, Demand.ALL);
    }

    Restriction of(ReadEnvironment environment, Function<LogicalNode, SubqueryRows> subqueries) {
        try {
            Restriction found = root.of(new Frame(terms.registers(), environment), subqueries);
            return found.alternatives().size() > MAX_ALTERNATIVES ? Restriction.ALL : found;
        } catch (NotDirectException e) {
            return Restriction.ALL;
        }
    }

    private Narrowing narrow(LogicalNode node, Demand demand) {
        if (node instanceof ScanNode scan && RowTest.readsRow(scan)) {
            ScanCondition condition = ScanCondition.of(
                    demand.conditions(),
                    new ScanColumns(scan, table.descriptor(), table.indexes(), id -> id, false),
                    demand.outer(),
                    terms);
            return (frame, subqueries) -> condition.restriction().apply(frame);
        } else if (node instanceof FilterNode filter) {
            return narrow(filter.input(), demand.and(filter.condition()));
        } else if (node instanceof ProjectNode project) {
            return narrow(project.input(), demand.inlining(Assignment.byId(project.assignments())));
        } else if (node instanceof JoinNode join) {
            if (join.type() == JoinType.INNER && isSubquery.test(join.left())) {
                return joined(join, join.right(), join.left(), demand);
            } else if (join.type() != JoinType.RIGHT && join.type() != JoinType.FULL) {
                return join.type() != JoinType.ANTI && isSubquery.test(join.right())
                        ? joined(join, join.left(), join.right(), demand)
                        : narrow(join.left(), demand);
            }
        }
        return (frame, subqueries) -> Restriction.ALL;
    }

    private Narrowing joined(JoinNode join, LogicalNode rows, LogicalNode subquery, Demand demand) {
        int[] registers = subquery.columns().stream().mapToInt(Column::id).toArray();
        Demand within = demand.within(registers, true);
        Narrowing matched = narrow(rows, within.and(join.condition()));
        Narrowing unmatched =
                join.type() == JoinType.LEFT ? narrow(rows, within) : (frame, subqueries) -> Restriction.NONE;
        return (frame, subqueries) -> {
            List<@Nullable Object[]> all = subqueries.apply(subquery).all();
            frame.spendRows(all.size());
            List<Restriction> alternatives = new ArrayList<>();
            for (@Nullable Object[] row : all) {
                frame.load(registers, row);
                alternatives.add(matched.of(frame, subqueries));
            }
            frame.clear(registers);
            alternatives.add(unmatched.of(frame, subqueries));
            return Restriction.anyOf(alternatives);
        };
    }
}
