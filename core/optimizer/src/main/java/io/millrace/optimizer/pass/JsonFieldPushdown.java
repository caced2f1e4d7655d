package io.millrace.optimizer.pass;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Scalars.children;
import static io.millrace.optimizer.logical.Scalars.mapChildren;
import static io.millrace.optimizer.logical.Scalars.operator;
import static io.millrace.optimizer.logical.Scalars.readsOnly;
import static io.millrace.optimizer.logical.Scalars.references;

import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.postgres.Kernel;
import io.millrace.plan.spec.JoinType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * Extracts the fields of a JSON document before a join, if nothing above reads the rest of it. The join then stores the fields instead of the document.
 * An extraction is NULL for NULL, and fails only for a value that is not JSON. It does not move to a side that an outer join pads, where a row
 * that fails would leave a padded one.
 */
public final class JsonFieldPushdown {
    private static final Set<String> EXTRACTIONS = Set.of("jsonMember", "jsonElement", "jsonPath");

    /** Their later operands are not evaluated for every row. */
    private static final Set<String> CONDITIONAL = Set.of("CASE", "IF", "IFNULL", "COALESCE", "AND", "OR");

    private final PlanningContext context;

    public JsonFieldPushdown(PlanningContext context) {
        this.context = context;
    }

    public LogicalNode apply(LogicalNode tree) {
        LogicalNode node = tree;
        if (tree instanceof ProjectNode project
                && project.input() instanceof JoinNode join
                && join.type() != JoinType.FULL) {
            Set<Integer> whole = references(join.condition());
            project.expressions().forEach(value -> addWholeUses(value, whole));
            List<Assignment> left = new ArrayList<>();
            List<Assignment> right = new ArrayList<>();
            if (join.type() != JoinType.RIGHT) {
                node = node.rewrite(value -> extract(value, join.left(), whole, left));
            }
            if (join.type() != JoinType.LEFT) {
                node = node.rewrite(value -> extract(value, join.right(), whole, right));
            }
            Set<Integer> used = references(join.condition());
            node.expressions().forEach(value -> used.addAll(references(value)));
            node = node.withInputs(List.of(
                    join.withInputs(List.of(extend(join.left(), left, used), extend(join.right(), right, used)))));
        }
        return node.withInputs(map(node.inputs(), this::apply));
    }

    /** It drops the documents and merges with a projection, so that the fields can pass the next join too. */
    private LogicalNode extend(LogicalNode input, List<Assignment> fields, Set<Integer> used) {
        if (fields.isEmpty()) {
            return input;
        }
        List<Assignment> all =
                concat(Assignment.identities(matching(input.columns(), column -> used.contains(column.id()))), fields);
        return input instanceof ProjectNode below
                        && context.effects()
                                .canInline(Assignment.byId(below.assignments()), map(all, Assignment::value))
                        && below.expressions().stream().allMatch(context.effects()::isImmutable)
                ? new ProjectNode(below.input(), map(all, each -> each.rewrite(below::inline)))
                : new ProjectNode(input, all);
    }

    private Expression extract(Expression value, LogicalNode input, Set<Integer> whole, List<Assignment> fields) {
        if (!isExtraction(value)) {
            return mapChildren(value, child -> extract(child, input, whole, fields));
        }
        return readsOnly(value, input.ids()) && Collections.disjoint(references(value), whole)
                ? context.columnFor(value, input.columns(), fields).reference()
                : value;
    }

    private static void addWholeUses(Expression value, Set<Integer> whole) {
        if (value instanceof InputReference column) {
            whole.add(column.index());
        } else if (CONDITIONAL.contains(operator(value))) {
            addWholeUses(children(value).get(0), whole);
            children(value).stream().skip(1).forEach(guarded -> whole.addAll(references(guarded)));
        } else if (!isExtraction(value)) {
            children(value).forEach(child -> addWholeUses(child, whole));
        }
    }

    /** Whether it follows a constant path into a column of a JSON type. */
    private static boolean isExtraction(Expression value) {
        return value instanceof Call call
                && Kernel.of(call.function())
                        .filter(kernel -> EXTRACTIONS.contains(kernel.method().getName()))
                        .isPresent()
                && call.operands().stream().skip(1).allMatch(JsonFieldPushdown::isConstant)
                && (call.operands().get(0) instanceof InputReference
                        || isExtraction(call.operands().get(0)));
    }

    private static boolean isConstant(Expression value) {
        return value instanceof Literal
                || (value instanceof Call call
                        && call.calls("ARRAY")
                        && call.operands().stream().allMatch(Literal.class::isInstance));
    }
}
