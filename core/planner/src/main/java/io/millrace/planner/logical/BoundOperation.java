package io.millrace.planner.logical;

import static io.millrace.optimizer.logical.Lists.append;
import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.LogicalNode;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.operations.QueryOperation;
import org.apache.flink.table.operations.QueryOperationVisitor;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/** A query that builds its own logical plan. It can stand wherever Flink takes a query: in an insert, or as a view in its catalog. */
public class BoundOperation implements QueryOperation {
    protected final FlinkEnvironment flink;
    private final RowType type;
    private final Function<PlanBuilder, Relation> rows;

    /** @param type time attributes are marked */
    public BoundOperation(FlinkEnvironment flink, RowType type, Function<PlanBuilder, Relation> rows) {
        this.flink = flink;
        this.type = type;
        this.rows = rows;
    }

    public RowType type() {
        return type;
    }

    /** Gives new columns each time. */
    public Relation rows(PlanBuilder plan) {
        return rows.apply(plan);
    }

    /** The query with one more column, after the others. */
    public BoundOperation plus(String name, LogicalType added, BiFunction<Relation, Column, LogicalNode> node) {
        return new BoundOperation(
                flink, new RowType(false, append(type.getFields(), new RowType.RowField(name, added))), plan -> {
                    Relation input = rows(plan);
                    Column column = plan.context().column(name, added);
                    return new Relation(node.apply(input, column), append(input.columns(), column));
                });
    }

    /** Flink's planner sees a leaf, which the import replaces. */
    @Override
    public <T> T accept(QueryOperationVisitor<T> visitor) {
        return Rewrites.of(flink).leaf(flink, this).accept(visitor);
    }

    @Override
    public ResolvedSchema getResolvedSchema() {
        return ResolvedSchema.physical(type.getFieldNames(), map(type.getChildren(), column -> DataTypes.of(column)));
    }

    @Override
    public List<QueryOperation> getChildren() {
        return List.of();
    }

    @Override
    public String asSummaryString() {
        return "Query of " + type.getFieldNames();
    }
}
