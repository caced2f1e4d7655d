package io.millrace.rewrite.calcite;

import io.millrace.plan.PlanCorrection;
import io.millrace.plan.PlanException;
import io.millrace.plan.expression.ConstantEvaluator;
import io.millrace.plan.expression.ConstantEvaluator.Comparison;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.json.PlanReader;
import io.millrace.rewrite.AppliedCorrections;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexExecutor;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.flink.table.planner.delegation.PlannerBase;
import org.apache.flink.table.planner.plan.nodes.exec.serde.CompiledPlanSerdeUtil;

/**
 * Folds a constant expression only if the engine computes the same value for it. Otherwise the engine computes it for each row that needs it, as it
 * does if folding fails: perhaps no row ever asks for the second argument of {@code COALESCE(a, 1 / 0)}.
 */
final class ConstantFolding implements RexExecutor {
    /** No release has folded these, so their plans stay the same and need no correction. */
    private static final Set<String> NEVER_FOLDED = Set.of("OVERLAY", "TO_TIMESTAMP_LTZ", "FLOOR", "CEIL");

    private static final ConstantEvaluator ENGINE = ConstantEvaluator.load();

    private final PlannerBase planner;
    private final RexExecutor flink;

    /** For pairs of an expression and its literal. Rules offer the same constant many times, and each comparison compiles a class. */
    private final Map<List<RexNode>, Comparison> compared = new HashMap<>();

    private Map<String, String> settingsOfCompared = Map.of();

    ConstantFolding(PlannerBase planner, RexExecutor flink) {
        this.planner = planner;
        this.flink = flink;
    }

    @Override
    public void reduce(RexBuilder builder, List<RexNode> expressions, List<RexNode> reduced) {
        Map<String, String> settings =
                planner.getTableConfig().getConfiguration().toMap();
        if (!settings.equals(settingsOfCompared)) {
            compared.clear();
            settingsOfCompared = settings;
        }
        Iterator<RexNode> literals = foldedByFlink(
                        builder,
                        expressions.stream().filter(ConstantFolding::isFoldable).toList())
                .iterator();
        for (RexNode expression : expressions) {
            RexNode literal = isFoldable(expression) ? literals.next() : expression;
            if (agrees(builder, expression, literal)) {
                reduced.add(literal);
            } else {
                AppliedCorrections.add(planner.getTableConfig(), PlanCorrection.CONSTANT);
                reduced.add(expression);
            }
        }
    }

    private static boolean isFoldable(RexNode expression) {
        return !(expression instanceof RexCall call)
                || (!NEVER_FOLDED.contains(call.getOperator().getName())
                        && call.getOperands().stream().allMatch(ConstantFolding::isFoldable));
    }

    /** All at once, or one by one if one of them fails. */
    private List<RexNode> foldedByFlink(RexBuilder builder, List<RexNode> expressions) {
        List<RexNode> literals = new ArrayList<>();
        try {
            if (!expressions.isEmpty()) {
                flink.reduce(builder, expressions, literals);
            }
            return literals;
        } catch (RuntimeException e) {
            return expressions.size() == 1
                    ? expressions
                    : expressions.stream()
                            .map(each -> foldedByFlink(builder, List.of(each)).get(0))
                            .toList();
        }
    }

    private boolean agrees(RexBuilder builder, RexNode expression, RexNode literal) {
        if (expression.equals(literal) || isSameValue(RexUtil.removeCast(expression), RexUtil.removeCast(literal))) {
            return true;
        }
        Comparison comparison = compare(expression, literal);
        if (comparison != Comparison.UNKNOWN || !(expression instanceof RexCall call)) {
            return comparison != Comparison.DIFFERENT;
        }
        // A user's function is the same code for both. What stands within and around it is still compared.
        List<RexNode> operands = new ArrayList<>();
        for (RexNode operand : call.getOperands()) {
            RexNode folded = operand instanceof RexCall
                    ? foldedByFlink(builder, List.of(operand)).get(0)
                    : operand;
            if (!agrees(builder, operand, folded)) {
                return false;
            }
            operands.add(folded);
        }
        return compare(call.clone(call.getType(), operands), literal) != Comparison.DIFFERENT;
    }

    /** Most constants are casts that leave a literal as it is. */
    private static boolean isSameValue(RexNode before, RexNode after) {
        return before instanceof RexLiteral one
                && after instanceof RexLiteral other
                && one.getTypeName() == other.getTypeName()
                && Objects.equals(one.getValue(), other.getValue());
    }

    private Comparison compare(RexNode expression, RexNode literal) {
        return compared.computeIfAbsent(List.of(expression, literal), pair -> {
            try {
                return ENGINE.compare(asPlanned(expression), asPlanned(literal), planner.getTableConfig());
            } catch (IOException
                    | PlanException e) { // No plan can hold this expression, so the engine never computes it.
                return Comparison.UNKNOWN;
            }
        });
    }

    private Expression asPlanned(RexNode expression) throws IOException {
        return PlanReader.readExpression(
                CompiledPlanSerdeUtil.createJsonObjectWriter(planner.createSerdeContext())
                        .writeValueAsString(expression),
                planner.getFlinkContext().getClassLoader());
    }
}
