package io.millrace.planner;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.flink.table.api.Table;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.api.internal.TableEnvironmentInternal;
import org.apache.flink.table.api.internal.TableImpl;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.operations.QueryOperation;
import org.jspecify.annotations.Nullable;

/**
 * What {@code ORDER BY} and {@code LIMIT} at the end of a query say, for whoever shows its rows: changes come in no order,
 * and Flink sorts no stream but by time. The tree of a query is Calcite's, which only Flink's planner sees, so it is read by
 * reflection.
 *
 * @param query the query, with the columns by which it is ordered even where they are not selected, and without an order that
 *     is not needed to tell which rows are in the result
 * @param order the columns by which rows are to be sorted; empty: in any order
 * @param limit how many rows there are at most; {@link Long#MAX_VALUE} if the query does not say
 */
record OuterOrder(Table query, List<PlannedQuery.SortColumn> order, long limit) {

    static OuterOrder of(TableEnvironmentInternal environment, Table query) {
        QueryOperation operation = ((TableImpl) query).getQueryOperation();
        int columns = operation.getResolvedSchema().getColumnCount();
        try {
            Object root = call(operation, "getCalciteTree");
            Object top = root;
            if (isNode(top, "LogicalProject") && selectsFirst(top, columns)) {
                top = input(top);
            }
            if (!isNode(top, "LogicalSort")) {
                return new OuterOrder(query, List.of(), Long.MAX_VALUE);
            }
            Object fetch = field(top, "fetch");
            boolean choosesRows = fetch != null || field(top, "offset") != null;
            List<PlannedQuery.SortColumn> order =
                    order(top, operation(operation, top).getResolvedSchema());
            long limit = fetch == null
                    ? Long.MAX_VALUE
                    : Long.parseLong(fetch.toString().replaceAll("[^0-9].*", ""));
            Object kept = order.isEmpty() ? root : choosesRows ? top : input(top);
            Table table =
                    kept == root ? query : ((TableEnvironmentImpl) environment).createTable(operation(operation, kept));
            return new OuterOrder(table, order, limit);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Flink's tree of a query is not that of Flink 2.3", e);
        }
    }

    private static boolean isNode(Object node, String name) {
        return node.getClass().getSimpleName().equals(name);
    }

    /** Whether a projection only leaves out the last columns of its input. */
    private static boolean selectsFirst(Object project, int columns) throws ReflectiveOperationException {
        List<?> projects = (List<?>) call(project, "getProjects");
        for (int i = 0; i < columns; i++) {
            if (!projects.get(i).toString().equals("$" + i)) {
                return false;
            }
        }
        return true;
    }

    private static List<PlannedQuery.SortColumn> order(Object sort, ResolvedSchema schema)
            throws ReflectiveOperationException {
        List<PlannedQuery.SortColumn> order = new ArrayList<>();
        for (Object field : (List<?>) call(call(sort, "getCollation"), "getFieldCollations")) {
            int index = (Integer) call(field, "getFieldIndex");
            order.add(new PlannedQuery.SortColumn(
                    index,
                    PlannedTables.describe(schema.getColumns().get(index)).type(),
                    String.valueOf(field(field, "direction")).contains("DESCENDING"),
                    String.valueOf(field(field, "nullDirection")).equals("LAST")));
        }
        return order;
    }

    private static QueryOperation operation(QueryOperation like, Object node) throws ReflectiveOperationException {
        Supplier<String> text = like::asSerializableString;
        return (QueryOperation) like.getClass().getConstructors()[0].newInstance(node, text);
    }

    private static Object input(Object node) throws ReflectiveOperationException {
        return ((List<?>) call(node, "getInputs")).get(0);
    }

    private static Object call(Object target, String method) throws ReflectiveOperationException {
        return target.getClass().getMethod(method).invoke(target);
    }

    private static @Nullable Object field(Object target, String name) throws ReflectiveOperationException {
        return target.getClass().getField(name).get(target);
    }
}
