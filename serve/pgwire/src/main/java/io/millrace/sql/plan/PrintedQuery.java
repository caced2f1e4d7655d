package io.millrace.sql.plan;

import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.RecursionNode;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.optimizer.logical.SharedNode;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.postgres.Kernel;
import io.millrace.plan.type.NamedType;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.BoundRead;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.value.CatalogValues;
import io.millrace.sql.type.SqlType;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.VarCharType;
import org.jspecify.annotations.Nullable;

/** A bound query as DuckDB runs it. */
public final class PrintedQuery {
    private static final int LONG_TEXT_BYTES = 4_096;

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

        this.kernels = new KernelCalls(maxValueBytes, anyNode(rows, PrintedQuery::buildsLargeTexts, new HashSet<>()));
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
                    return ReadCatalog.systemRelationOf(scan)
                            .map(relation -> systemRows(relation, scan))
                            .orElseGet(() -> scans.apply(ReadCatalog.nameOf(scan), scanned.size() - 1));
                })
                .query(items, rows, query.order());
    }

    private static String systemRows(SystemCatalog.Relation relation, ScanNode scan) {
        List<String> names = scan.source().rowType().getFieldNames();
        return scan.positions().stream()
                .map(position -> ", " + Token.identifier(names.get(position)) + " AS c" + position)
                .collect(Collectors.joining(
                        "",
                        "(SELECT 1",
                        " FROM " + SystemCatalog.SCHEMA + "." + Token.identifier(relation.name()) + ")"));
    }

    /** Whether a plan reads a relation of the {@link SystemCatalog}, or calls a function over them. */
    public static boolean readsCatalog(LogicalNode rows) {
        return anyNode(
                rows,
                node -> (node instanceof ScanNode scan
                                && ReadCatalog.systemRelationOf(scan).isPresent())
                        || hasCall(node, call -> call.calls(CatalogValues.CALL)),
                new HashSet<>());
    }

    /** Whether a text can be far larger than the stored ones. */
    private static boolean buildsLargeTexts(LogicalNode node) {
        return node instanceof RecursionNode
                || hasCall(
                        node,
                        call -> Kernel.of(call.function())
                                        .filter(kernel ->
                                                kernel.method().getName().equals("repeat"))
                                        .isPresent()
                                || (call.calls("||")
                                        && (call.operands()
                                                        .get(0)
                                                        .equals(call.operands().get(1))
                                                || call.operands().stream().anyMatch(PrintedQuery::isLong))));
    }

    private static boolean isLong(Expression value) {
        return value instanceof Literal literal
                && literal.value() instanceof StringData text
                && text.toBytes().length > LONG_TEXT_BYTES;
    }

    private static boolean hasCall(LogicalNode node, Predicate<Call> test) {
        return node.expressions().stream().anyMatch(value -> Scalars.hasCall(value, test));
    }

    private static boolean anyNode(LogicalNode node, Predicate<LogicalNode> test, Set<SharedNode.Definition> seen) {
        return test.test(node)
                || (node instanceof SharedNode reader
                        && seen.add(reader.definition())
                        && anyNode(reader.definition().root(), test, seen))
                || node.inputs().stream().anyMatch(input -> anyNode(input, test, seen));
    }

    public List<SystemCatalog.Relation> systemRelations() {
        return scanned.stream()
                .flatMap(scan -> ReadCatalog.systemRelationOf(scan).stream())
                .toList();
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
