package io.millrace.sql.plan;

import io.millrace.optimizer.Optimizer;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.type.NamedType;
import io.millrace.planner.postgres.BoundRead;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.type.SqlType;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.VarCharType;
import org.jspecify.annotations.Nullable;

/** A bound query as DuckDB runs it. */
public final class PrintedQuery {
    private final KernelCalls kernels;
    private final ReadCatalog catalog;
    private final String sql;
    private final List<LogicalType> types = new ArrayList<>();

    /**
     * @param scans by the name of a table, gives the FROM item with its columns {@code c0}, {@code c1}, …
     * @throws UnprintableException if only the engine can run it
     */
    public PrintedQuery(BoundRead query, ReadCatalog catalog, UnaryOperator<String> scans, long maxValueBytes) {
        this.catalog = catalog;
        this.kernels = new KernelCalls(maxValueBytes);
        List<String> items = new ArrayList<>();
        for (Column column : query.columns()) {
            LogicalType type = NamedType.erased(column.type());
            boolean isNested = type instanceof ArrayType
                    && !SqlType.ofFlink(type.asSummaryString()).isArray();
            String name = NodePrinter.name(column);
            types.add(isNested ? VarCharType.STRING_TYPE : type);
            items.add(
                    isNested
                            ? Representation.asJson(name, type) + "::VARCHAR"
                            : type instanceof ArrayType ? kernels.transported(name, type) : name);
        }
        this.sql = new NodePrinter(kernels, scans)
                .query(items, Optimizer.forRead(query.rows(), catalog.context()), query.order());
    }

    public String sql() {
        return sql;
    }

    /** The result of the engine, if that is all that it reads. */
    public Optional<ProjectRelations.Computed> computed() {
        return catalog.computed();
    }

    public KernelCalls kernels() {
        return kernels;
    }

    /** The present row, with values as {@link BaseType} describes them. */
    public @Nullable Object[] row(ResultSet result) throws SQLException {
        @Nullable Object[] row = new Object[types.size()];
        for (int i = 0; i < row.length; i++) {
            Object value = result.getObject(i + 1);
            row[i] = Representation.forClient(
                    value instanceof String text ? Representation.parse(text, types.get(i)) : value, types.get(i));
        }
        return row;
    }
}
