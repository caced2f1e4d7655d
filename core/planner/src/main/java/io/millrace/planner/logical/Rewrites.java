package io.millrace.planner.logical;

import io.millrace.optimizer.logical.Place;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.flink.table.api.Table;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.delegation.Planner;
import org.apache.flink.table.expressions.ResolvedExpression;
import org.apache.flink.table.operations.QueryOperation;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/** All that needs the classes of Flink's planner, which only the package {@code calcite} can see. */
public interface Rewrites {
    /** A call in the text of a query. Lines and columns are counted from 1. */
    record CallPlace(String function, int line, int column) {}

    /** A part of the text of a query, with its last character. */
    record TextRange(int line, int column, int endLine, int endColumn) {}

    static Rewrites of(TableEnvironment environment) {
        return RewriteLoader.load(
                ((TableEnvironmentImpl) environment).getPlanner().getClass().getClassLoader());
    }

    /** Corrects the types that the validator derives and the tree that the converter builds. Call it once for each environment. */
    void prepareValidator(Planner planner);

    /** The text that Flink would store for a view, with every name qualified; empty if the query is invalid. It makes no relational tree. */
    Optional<String> validatedText(TableEnvironment environment, String query);

    /** The calls with one argument that take or give an integer; none if the query is invalid. */
    List<CallPlace> integerCalls(TableEnvironment environment, String query);

    OuterOrder outerOrder(TableEnvironment environment, Table query);

    /** For the parts of one plan that are written in Flink's dialect. */
    Importer importer(TableEnvironment environment, PlanBuilder plan);

    /** A generated column of PostgreSQL's dialect for Calcite, which needs it to have exactly the column's type. */
    ResolvedExpression generated(TableEnvironment environment, String sql, RowType input, LogicalType type);

    /** A bound query as a leaf of Calcite's trees. */
    QueryOperation leaf(TableEnvironment environment, BoundOperation query);

    /** A query whose logical nodes have places in its text; empty if it is invalid. */
    Optional<BoundOperation> withPlaces(FlinkEnvironment environment, String query, Function<TextRange, Place> places);
}
