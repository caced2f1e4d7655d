package io.millrace.optimizer;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.forEachReference;
import static io.millrace.optimizer.logical.Scalars.isSameType;

import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.DependentJoinNode;
import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.LogicalPlan;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.optimizer.logical.SetOperationNode;
import io.millrace.optimizer.logical.SharedNode;
import io.millrace.optimizer.logical.TableFunctionNode;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.type.NamedType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.LogicalType;

/** Checks that a logical plan is well formed: every reference has one column, of its type, and no type denies a possible NULL. */
public final class PlanChecker {
    private final List<String> violations = new ArrayList<>();

    private final boolean allowsNamedTypes;

    private PlanChecker(boolean allowsNamedTypes) {
        this.allowsNamedTypes = allowsNamedTypes;
    }

    /** Empty for a valid plan. */
    public static List<String> violations(LogicalPlan plan, boolean allowsNamedTypes) {
        PlanChecker checker = new PlanChecker(allowsNamedTypes);
        concat(map(plan.readers().keySet(), SharedNode.Definition::root), plan.roots())
                .forEach(tree -> checker.visit(tree, List.of()));
        return checker.violations;
    }

    private void visit(LogicalNode node, List<Column> outer) {
        Map<Integer, Column> visible = new HashMap<>();
        List<Column> scope = outer;
        for (LogicalNode input :
                node instanceof SharedNode shared ? List.of(shared.definition().root()) : node.inputs()) {
            if (!(node instanceof SharedNode)) {
                visit(input, scope);
            }
            input.columns()
                    .forEach(column ->
                            require(visible.put(column.id(), column) == null, node, "gets " + column + " twice"));
            scope = node instanceof DependentJoinNode ? concat(outer, input.columns()) : outer;
        }
        (node instanceof SharedNode shared ? shared.sources() : node.operands())
                .forEach(column -> resolve(node, column.reference(), visible));
        outer.forEach(column -> visible.putIfAbsent(column.id(), column));
        if (node instanceof TableFunctionNode call) {
            call.results().forEach(column -> visible.put(column.id(), column));
        }
        node.expressions().forEach(expression -> resolve(node, expression, visible));
        require(allowsNamedTypes || !hasNamedTypes(node), node, "has a named type");
        if (node instanceof ProjectNode project) {
            for (Assignment each : project.assignments()) {
                require(
                        holds(each.column().type(), each.value().type()),
                        node,
                        "assigns " + each.value().type() + " to " + each.column() + " of "
                                + each.column().type());
            }
        } else if (node instanceof SetOperationNode set) {
            set.arguments()
                    .forEach(arguments -> require(
                            arguments.size() == set.columns().size()
                                    && !zip(
                                                    set.columns(),
                                                    arguments,
                                                    (column, argument) -> holds(column.type(), argument.type()))
                                            .contains(false),
                            node,
                            "has other types than " + arguments));
        } else if (node instanceof FilterNode || node instanceof JoinNode || node instanceof DependentJoinNode) {
            require(
                    node.expressions().get(0).type() instanceof BooleanType,
                    node,
                    "has a condition that is not Boolean");
        }
    }

    private void resolve(LogicalNode node, Expression expression, Map<Integer, Column> visible) {
        forEachReference(expression, reference -> {
            Column column = visible.get(reference.index());
            if (column == null) {
                require(false, node, "reads the missing column #" + reference.index());
            } else if (!holds(reference.type(), column.type())) {
                require(false, node, "reads " + column + " of " + column.type() + " as " + reference.type());
            }
        });
    }

    private static boolean hasNamedTypes(LogicalNode node) {
        return concat(node.columns(), node.operands()).stream().anyMatch(column -> NamedType.isIn(column.type()))
                || node.expressions().stream()
                        .anyMatch(value -> !Scalars.erased(value).equals(value));
    }

    /** A column of Flink's catalog or dialect has a storage type, and can be read as the named one. */
    private static boolean holds(LogicalType declared, LogicalType actual) {
        return isSameType(NamedType.erased(declared), NamedType.erased(actual))
                && (declared.isNullable() || !actual.isNullable());
    }

    private void require(boolean condition, LogicalNode node, String problem) {
        if (!condition) {
            violations.add(PlanPrinter.kind(node) + " " + problem);
        }
    }
}
