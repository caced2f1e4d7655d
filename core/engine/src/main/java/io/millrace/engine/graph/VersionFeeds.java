package io.millrace.engine.graph;

import io.millrace.plan.ChangelogNormalize;
import io.millrace.plan.Deduplicate;
import io.millrace.plan.GlobalGroupAggregate;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.LocalGroupAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Rank;
import io.millrace.plan.TemporalJoin;
import io.millrace.plan.spec.Input;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Which nodes a temporal join gets its versions from, directly or not. It has to be told of every version, since a row that
 * comes later may ask for an old one: nodes that fold the changes of an epoch must not do so there.
 */
final class VersionFeeds {
    private final Plan plan;
    private final Set<Integer> feeds = new HashSet<>();

    VersionFeeds(Plan plan) {
        this.plan = plan;
        for (PlanNode node : plan.nodes()) {
            if (node instanceof TemporalJoin join && join.rightTimeAttributeIndex() >= 0) {
                add(join.inputs().get(1).sourceId());
            }
        }
    }

    private void add(int id) {
        if (feeds.add(id)) {
            for (Input input : plan.node(id).inputs()) {
                add(input.sourceId());
            }
        }
    }

    /** The key by which a node folds changes although it must not; null if it does not, or may. */
    @Nullable
    List<Integer> foldedKey(PlanNode node) {
        if (!feeds.contains(node.id())) {
            return null;
        } else if (node instanceof ChangelogNormalize normalize) {
            return normalize.uniqueKeys();
        } else if (node instanceof Deduplicate deduplicate) {
            return deduplicate.uniqueKeys();
        } else if (node instanceof Rank rank) {
            return rank.partition();
        } else if (node instanceof GroupAggregate aggregate) {
            return aggregate.grouping();
        } else if (node instanceof LocalGroupAggregate aggregate) {
            return aggregate.grouping();
        } else if (node instanceof GlobalGroupAggregate aggregate) {
            return aggregate.grouping();
        }
        return null;
    }
}
