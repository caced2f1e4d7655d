package io.millrace.sql.exec;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Scalars.readsOnly;
import static io.millrace.optimizer.logical.Scalars.references;

import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.optimizer.logical.SharedNode;
import io.millrace.optimizer.logical.TopNNode;
import io.millrace.plan.expression.Expression;
import io.millrace.serve.store.Restriction;
import io.millrace.serve.store.Row;
import io.millrace.serve.store.Selection;
import io.millrace.serve.store.SortKey;
import io.millrace.sql.plan.KernelCalls;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.time.DateTimeException;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** For a query that DuckDB runs: which rows each scan has to hand it. DuckDB still applies all conditions. */
public final class ScanSelections {
    public static final ScanSelections NONE = new ScanSelections(new ReadTables(Map.of()), ReadEnvironment.NONE);

    private static final Selection ALL = Selection.of(Restriction.ALL);
    private static final int MAX_TOP_ROWS = 100_000;

    private final ReadTables tables;
    private final ReadEnvironment environment;
    private final IdentityHashMap<ScanNode, Selection> byScan = new IdentityHashMap<>();

    private final Set<SharedNode.Definition> visited = new HashSet<>();

    private ScanSelections(ReadTables tables, ReadEnvironment environment) {
        this.tables = tables;
        this.environment = environment;
    }

    static ScanSelections of(LogicalNode plan, ReadTables tables, ReadEnvironment environment) {
        ScanSelections selections = new ScanSelections(tables, environment);
        selections.visit(plan, Demand.ALL);
        return selections;
    }

    public Selection ofScan(ScanNode scan) {
        return byScan.getOrDefault(scan, ALL);
    }

    /** Here, the ids of columns serve as registers. */
    private void visit(LogicalNode node, Demand demand) {
        if (node instanceof ScanNode scan) {
            tables.of(scan).ifPresent(table -> {
                Selection wanted =
                        selection(new ScanColumns(scan, table.descriptor(), table.indexes(), id -> id), demand);
                byScan.merge(scan, wanted, (one, other) -> ALL);
            });
        } else if (node instanceof FilterNode filter) {
            visit(filter.input(), demand.and(filter.condition()));
        } else if (node instanceof ProjectNode project) {
            visit(project.input(), demand.inlining(Assignment.byId(project.assignments())));
        } else if (node instanceof TopNNode top
                && top.partition().isEmpty()
                && !top.order().isEmpty()
                && top.last() > 0
                && top.last() <= MAX_TOP_ROWS) {
            visit(top.input(), Demand.ALL.wanting(new Demand.Top(map(top.order(), OrderTerm::of), top.last(), -1)));
        } else if (node instanceof SharedNode reader && visited.add(reader.definition())) {
            visit(reader.definition().root(), Demand.ALL);
        } else {
            node.inputs().forEach(input -> visit(input, Demand.ALL));
        }
    }

    private Selection selection(ScanColumns columns, Demand demand) {
        TermCompiler terms = TermCompiler.forRows(columns.registers().stream().reduce(0, Math::max) + 1);
        ScanCondition condition = ScanCondition.of(demand.conditions(), columns, Set.of(), terms);
        Restriction where = condition.restriction().apply(new Frame(terms.registers(), environment));
        Demand.Top top = demand.top();
        Expression exact = Scalars.and(demand.conditions());
        List<SortKey> order = top == null ? List.of() : columns.order(top.order());
        if (top == null
                || order.size() < top.order().size()
                || TermCompiler.isVolatile(exact)
                || !readsOnly(exact, columns.registers())) {
            return Selection.of(where);
        }
        try {
            return new Selection(where.and(Restriction.of(test(exact, columns, terms))), order, top.limit());
        } catch (NotDirectException e) {
            return Selection.of(where);
        }
    }

    private Predicate<Row> test(Expression condition, ScanColumns columns, TermCompiler terms) {
        Term term = terms.condition(condition);
        BiConsumer<Row, Frame> load = columns.loader(references(condition));
        Frame frame = new Frame(terms.registers(), environment);
        return row -> {
            load.accept(row, frame);
            try {
                return term.holds(frame);
            } catch (NotDirectException e) {
                throw new SqlFailure(
                        SqlState.OUT_OF_MEMORY,
                        "the query needs too much memory: a condition computes too large a value");
            } catch (ArithmeticException | IllegalArgumentException | DateTimeException e) {
                throw KernelCalls.failureOf(e, -1);
            }
        };
    }
}
