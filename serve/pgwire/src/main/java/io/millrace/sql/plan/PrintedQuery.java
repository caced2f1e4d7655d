package io.millrace.sql.plan;

import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.RecursionNode;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.optimizer.logical.SharedNode;
import io.millrace.plan.postgres.Kernel;
import io.millrace.plan.type.NamedType;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.BoundRead;
import io.millrace.sql.type.SqlType;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.VarCharType;
import org.jspecify.annotations.Nullable;

/** A bound query as DuckDB runs it. */
public final class PrintedQuery {
    private final KernelCalls kernels;
    private final List<ScanNode> scanned = new ArrayList<>();
    private final String sql;
    private final List<LogicalType> types = new ArrayList<>();

    /**
     * @param rows the optimized plan
     * @param scans by the name of a table and the number of its scan, gives the FROM item with its columns {@code c0}, {@code c1}, …
     * @throws UnprintableException if only the engine can run it
     */
    public PrintedQuery(
            BoundRead query, LogicalNode rows, BiFunction<String, Integer, String> scans, long maxValueBytes) {

        this.kernels = new KernelCalls(maxValueBytes, buildsLargeTexts(rows, new HashSet<>()));
        List<String> items = new ArrayList<>();
        for (Column column : query.columns()) {
            LogicalType type = NamedType.erased(column.type());
            boolean isNested =
                    type instanceof ArrayType && !SqlType.stored(Type.of(type)).isArray();
            String name = NodePrinter.name(column);
            types.add(isNested ? VarCharType.STRING_TYPE : type);
            items.add(
                    isNested
                            ? Representation.asJson(name, type) + "::VARCHAR"
                            : type instanceof ArrayType ? kernels.transported(name, type) : name);
        }
        this.sql = new NodePrinter(kernels, scan -> {
                    scanned.add(scan);
                    return scans.apply(ReadCatalog.nameOf(scan), scanned.size() - 1);
                })
                .query(items, rows, query.order());
    }

    /** Whether a text can be far larger than the stored ones. */
    private static boolean buildsLargeTexts(LogicalNode node, Set<SharedNode.Definition> seen) {
        return node instanceof RecursionNode
                || node.expressions().stream()
                        .anyMatch(value -> Scalars.hasCall(
                                value,
                                call -> Kernel.of(call.function())
                                        .filter(kernel ->
                                                kernel.method().getName().equals("repeat"))
                                        .isPresent()))
                || (node instanceof SharedNode reader
                        && seen.add(reader.definition())
                        && buildsLargeTexts(reader.definition().root(), seen))
                || node.inputs().stream().anyMatch(input -> buildsLargeTexts(input, seen));
    }

    public String sql() {
        return sql;
    }

    public ScanNode scan(int number) {
        return scanned.get(number);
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
