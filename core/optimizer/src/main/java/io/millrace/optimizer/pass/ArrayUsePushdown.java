package io.millrace.optimizer.pass;

import static io.millrace.optimizer.logical.Scalars.children;
import static io.millrace.optimizer.logical.Scalars.operator;

import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.LogicalPlan;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.optimizer.logical.SharedNode;
import io.millrace.optimizer.logical.TableFunctionNode;
import io.millrace.plan.ArrayUses;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.postgres.Kernel;
import io.millrace.plan.spec.CatalogTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.table.types.logical.ArrayType;

/** Tells the scans of PostgreSQL's tables {@linkplain ArrayUses how their arrays are used}. */
public final class ArrayUsePushdown {
    /** Their results do not depend on the bounds of an array. */
    private static final Set<String> ELEMENT_KERNELS =
            Set.of("cardinality", "arrayLength", "arrayContains", "arraysOverlap", "quantified", "arrayToString");

    /** An array may be padded up to its highest subscript. */
    private static final int MAX_SUBSCRIPT = 10_000;

    /** A use that needs the bounds, or uses that no array serves together. */
    private static final int WHOLE = -1;

    /** By the id of a column. */
    private final Map<Integer, Integer> uses = new HashMap<>();

    private ArrayUsePushdown() {}

    public static LogicalPlan apply(LogicalPlan plan) {
        ArrayUsePushdown pass = new ArrayUsePushdown();
        plan.roots().forEach(pass::collect);
        List<SharedNode.Definition> shared = List.copyOf(plan.readers().keySet());
        for (int i = shared.size() - 1; i >= 0; i--) {
            pass.collect(shared.get(i).root());
        }
        return plan.mapTrees(tree -> tree.bottomUp(node -> node instanceof ScanNode scan ? pass.marked(scan) : node));
    }

    /** Readers come before what they read, so the uses of a renamed column are known when its assignment is reached. */
    private void collect(LogicalNode node) {
        node.operands().forEach(column -> add(column.id(), WHOLE));
        if (node instanceof ProjectNode project) {
            project.assignments().forEach(this::collect);
        } else if (node instanceof SharedNode shared) {
            shared.assignments().forEach(this::collect);
        } else if (node instanceof TableFunctionNode call && isUnnest(call)) {
            call.arguments().forEach(array -> collect(array, ArrayUses.ELEMENTS));
            collect(call.condition(), WHOLE);
        } else {
            node.expressions().forEach(value -> collect(value, WHOLE));
        }
        node.inputs().forEach(this::collect);
    }

    private static boolean isUnnest(TableFunctionNode call) {
        return call.target() instanceof TableFunctionNode.Routine routine
                && Set.of(
                                FunctionIdentifier.BuiltIn.of("UNNEST_ROWS"),
                                FunctionIdentifier.BuiltIn.of("UNNEST_ROWS_WITH_ORDINALITY"))
                        .contains(routine.function());
    }

    private void collect(Assignment assignment) {
        Integer use = uses.get(assignment.column().id());
        if (use != null || !(assignment.value() instanceof InputReference)) {
            collect(assignment.value(), use == null ? WHOLE : use);
        }
    }

    private void collect(Expression value, int use) {
        if (value instanceof InputReference column) {
            add(column.index(), use);
        } else if (!isNullTest(value)) {
            int ofOperands = useOfOperands(value);
            children(value).forEach(operand -> collect(operand, ofOperands));
        }
    }

    private static boolean isNullTest(Expression value) {
        return Set.of("IS NULL", "IS NOT NULL").contains(operator(value))
                && children(value).get(0) instanceof InputReference;
    }

    private static int useOfOperands(Expression value) {
        if (operator(value).equals("ITEM")) {
            return children(value).get(1) instanceof Literal index
                            && index.value() instanceof Integer subscript
                            && subscript >= 1
                            && subscript <= MAX_SUBSCRIPT
                    ? subscript
                    : WHOLE;
        }
        return value instanceof Call call
                        && Kernel.of(call.function())
                                .filter(kernel ->
                                        ELEMENT_KERNELS.contains(kernel.method().getName()))
                                .isPresent()
                ? ArrayUses.ELEMENTS
                : WHOLE;
    }

    private void add(int column, int use) {
        uses.merge(
                column,
                use,
                (one, other) -> Integer.signum(one) == Integer.signum(other) ? Math.max(one, other) : WHOLE);
    }

    private ScanNode marked(ScanNode scan) {
        ScanNode.Source source = scan.source();
        CatalogTable.Definition table = source.table().definition();
        if (table == null || !"postgres-cdc".equals(table.options().get("connector"))) {
            return scan;
        }
        Map<String, Integer> byName = new HashMap<>();
        for (int i = 0; i < scan.columns().size(); i++) {
            Column column = scan.columns().get(i);
            int use = uses.getOrDefault(column.id(), ArrayUses.ELEMENTS);
            if (column.type() instanceof ArrayType && use != WHOLE) {
                byName.put(source.rowType().getFieldNames().get(scan.positions().get(i)), use);
            }
        }
        if (byName.isEmpty()) {
            return scan;
        }
        CatalogTable marked =
                new CatalogTable(source.table().identifier(), table.with(new ArrayUses(byName).asOptions()));
        return new ScanNode(
                new ScanNode.Source(marked, source.rowType(), source.metadataKeys(), source.connector()),
                scan.columns(),
                scan.positions());
    }
}
