package io.millrace.rewrite.calcite;

import io.millrace.plan.PlanCorrection;
import io.millrace.rewrite.AppliedCorrections;
import java.util.List;
import java.util.Objects;
import org.apache.calcite.plan.RelOptRuleCall;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.JoinInfo;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.rules.AggregateJoinJoinRemoveRule;
import org.apache.calcite.rel.rules.CoreRules;
import org.apache.calcite.rel.rules.ProjectJoinJoinRemoveRule;
import org.apache.calcite.tools.RuleSets;
import org.apache.calcite.util.ImmutableBitSet;
import org.apache.flink.table.api.TableConfig;
import org.apache.flink.table.planner.plan.optimize.program.FlinkRuleSetProgram;

/**
 * Guards the rules that remove the first of two left joins on the same key if no column of it is selected. They overlook that the condition of
 * the second join can read those columns, which then become others.
 */
final class JoinRemoval {
    private JoinRemoval() {}

    static void guard(FlinkRuleSetProgram<?> rules, TableConfig settings) {
        rules.remove(RuleSets.ofList(CoreRules.PROJECT_JOIN_JOIN_REMOVE, CoreRules.AGGREGATE_JOIN_JOIN_REMOVE));
        rules.add(RuleSets.ofList(
                new ProjectJoinJoinRemoveRule(ProjectJoinJoinRemoveRule.Config.DEFAULT
                        .withDescription("GuardedProjectJoinRemoval")
                        .as(ProjectJoinJoinRemoveRule.Config.class)) {
                    @Override
                    public boolean matches(RelOptRuleCall call) {
                        return isSafe(
                                call, Expressions.inputs(call.<Project>rel(0).getProjects()), settings);
                    }
                },
                new AggregateJoinJoinRemoveRule(AggregateJoinJoinRemoveRule.Config.DEFAULT
                        .withDescription("GuardedAggregateJoinRemoval")
                        .as(AggregateJoinJoinRemoveRule.Config.class)) {
                    @Override
                    public boolean matches(RelOptRuleCall call) {
                        Aggregate aggregate = call.rel(0);
                        return aggregate.getAggCallList().stream().allMatch(AggregateCall::isDistinct)
                                && isSafe(call, ImmutableBitSet.of(RelOptUtil.getAllFields(aggregate)), settings);
                    }
                }));
    }

    /** @param selected the columns of the second join that are read above it */
    private static boolean isSafe(RelOptRuleCall call, ImmutableBitSet selected, TableConfig settings) {
        Join second = call.rel(1);
        Join first = call.rel(2);
        ImmutableBitSet removed = ImmutableBitSet.range(Trees.width(first.getLeft()), Trees.width(first));
        if (!Expressions.inputs(List.of(second.getCondition())).intersects(removed)) {
            return true;
        }
        JoinInfo keys = first.analyzeCondition();
        boolean wasRemoved = !selected.intersects(removed)
                && keys.leftKeys.equals(second.analyzeCondition().leftKeys)
                && (call.rel(0) instanceof Aggregate
                        || Objects.equals(
                                call.getMetadataQuery().areColumnsUnique(first.getRight(), keys.rightSet()), true));
        if (wasRemoved) {
            AppliedCorrections.add(settings, PlanCorrection.REMOVED_JOIN);
        }
        return false;
    }
}
