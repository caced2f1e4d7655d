package io.millrace.optimizer.build;

import static io.millrace.optimizer.logical.Lists.distinct;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.FALSE;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.bigint;
import static io.millrace.optimizer.logical.Scalars.predicate;

import io.millrace.optimizer.logical.Aggregation;
import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.SharedNode;
import io.millrace.optimizer.logical.SortKey;
import io.millrace.optimizer.logical.TableFunctionNode;
import io.millrace.optimizer.logical.TopNNode;
import io.millrace.optimizer.logical.WindowNode;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.spec.JoinType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.jspecify.annotations.Nullable;

/**
 * The result of a query or table, as a front end sees it.
 *
 * @param columns in the order of the select list; the node may have others too, and one column may occur several times
 */
public record Relation(LogicalNode node, List<Column> columns) {
    public Relation(LogicalNode node) {
        this(node, node.columns());
    }

    /** A new reader of a shared result. */
    public static Relation reading(PlanningContext context, SharedNode.Definition definition, List<Column> columns) {
        return new Relation(new SharedNode(definition, context.copies(columns), columns));
    }

    /** A value that is a column of the rows keeps its id. */
    public static Relation selecting(
            PlanningContext context, LogicalNode rows, List<Expression> values, List<String> names) {
        Set<Integer> available = rows.ids();
        List<Assignment> fields = zip(
                values,
                names,
                (value, name) -> value instanceof InputReference reference && available.contains(reference.index())
                        ? new Assignment(new Column(reference.index(), name, value.type()), value)
                        : context.assign(name, value));
        return new Relation(new ProjectNode(rows, distinct(fields)), map(fields, Assignment::column));
    }

    /** The same with a new id for one column. A generated column can repeat another one, but only one of them is the event time. */
    public Relation withOwnColumn(PlanningContext context, int position) {
        List<Assignment> fields = new ArrayList<>(Assignment.identities(columns));
        fields.set(
                position,
                context.assign(
                        columns.get(position).name(), columns.get(position).reference()));
        return new Relation(new ProjectNode(node, distinct(fields)), map(fields, Assignment::column));
    }

    /** {@code UNNEST} of an array, map or multiset: the fields of an element, and then its position if that is asked for. */
    public static Relation unnest(
            PlanningContext context,
            LogicalNode input,
            Expression collection,
            RowType type,
            List<String> names,
            boolean hasOrdinality) {
        LogicalType element = collection.type().getChildren().get(0);
        boolean hasNullRows = element.isNullable() && LogicalTypeChecks.isCompositeType(element);
        List<Column> results = zip(
                names,
                type.getChildren(),
                (name, field) -> context.column(name, hasNullRows ? field.copy(true) : field));
        FunctionIdentifier function =
                FunctionIdentifier.BuiltIn.of(hasOrdinality ? "UNNEST_ROWS_WITH_ORDINALITY" : "UNNEST_ROWS");
        return new Relation(
                new TableFunctionNode(
                        JoinType.INNER,
                        input,
                        new TableFunctionNode.Routine(function, type),
                        List.of(collection),
                        results,
                        TRUE),
                results);
    }

    public Relation with(LogicalNode other) {
        return new Relation(other, columns);
    }

    public List<Column> at(List<Integer> positions) {
        return map(positions, columns::get);
    }

    /** @param limit null for all rows after the offset */
    public Relation limited(PlanningContext context, List<SortKey> order, long offset, @Nullable Long limit) {
        if (limit != null) {
            return with(
                    limit == 0
                            ? node.filter(FALSE)
                            : new TopNNode(node, List.of(), order, offset + 1, offset + limit, null));
        }
        Column number = context.column("row_number", new BigIntType(false));
        return with(new WindowNode(
                        node,
                        List.of(),
                        order,
                        WindowNode.Frame.ROWS_SO_FAR,
                        List.of(Aggregation.of(number, "ROW_NUMBER")))
                .filter(predicate(">", number.reference(), bigint(offset))));
    }
}
