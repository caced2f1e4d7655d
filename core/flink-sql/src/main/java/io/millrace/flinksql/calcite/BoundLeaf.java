package io.millrace.flinksql.calcite;

import io.millrace.optimizer.logical.PlanningException;
import io.millrace.planner.logical.BoundOperation;
import org.apache.calcite.plan.Convention;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.plan.RelOptPlanner;
import org.apache.calcite.rel.AbstractRelNode;
import org.apache.calcite.rel.RelWriter;
import org.apache.flink.table.planner.calcite.FlinkTypeFactory;

/** A {@link BoundOperation} in one of Calcite's trees. */
final class BoundLeaf extends AbstractRelNode {
    final BoundOperation query;

    BoundLeaf(RelOptCluster cluster, BoundOperation query) {
        super(cluster, cluster.traitSetOf(Convention.NONE));
        this.query = query;
        this.rowType = ((FlinkTypeFactory) cluster.getTypeFactory()).buildRelNodeRowType(query.type());
    }

    /** Calcite compares nodes by these terms. */
    @Override
    public RelWriter explainTerms(RelWriter writer) {
        return writer.item("id", getId());
    }

    /** Only Flink's optimizer calls it. */
    @Override
    public void register(RelOptPlanner optimizer) {
        throw new PlanningException(
                PlanningException.Clause.QUERY,
                "This pipeline needs Flink's optimizer, which cannot plan a query in PostgreSQL's dialect",
                "Make that query a materialized view, or write it in Flink's dialect.");
    }
}
