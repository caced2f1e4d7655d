package io.millrace.planner;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.planner.collect.CollectTableFactory;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.api.Table;
import org.apache.flink.table.api.TableDescriptor;
import org.apache.flink.table.api.TablePipeline;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.api.internal.TableEnvironmentInternal;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.operations.CreateTableASOperation;
import org.apache.flink.table.operations.Operation;
import org.apache.flink.table.operations.ddl.CreateTableOperation;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.utils.DataTypeUtils;

/**
 * {@code CREATE TABLE name AS SELECT}: the table has the columns of the query. Where it names no connector it is a served one,
 * and what tells the query's rows apart is its primary key: the shortest pipeline that fills a live table.
 */
final class TableAsQuery {
    private static final String CONNECTOR = "connector";
    static final String SERVED = "served";
    private static final String TRIAL = ErrorTranslation.DEFAULT_PATH + "table_as_query";

    private TableAsQuery() {}

    /** Creates the table; what is given back fills it. */
    static TablePipeline create(TableEnvironmentInternal flink, SqlStatement statement) throws Exception {
        Operation operation =
                flink.getParser().parse(StatementText.of(flink, statement)).get(0);
        if (!(operation instanceof CreateTableASOperation both)) {
            throw SqlError.in(
                    statement,
                    statement.tokens().get(0),
                    "A stream cannot replace a table",
                    "Write CREATE TABLE ... AS, without OR REPLACE.");
        }
        CreateTableOperation create = both.getCreateTableOperation();
        Table query = ((TableEnvironmentImpl) flink).createTable(both.getChild());
        String path = create.getTableIdentifier().asSerializableString();
        ResolvedCatalogTable table = create.getCatalogTable();
        if (table.getOptions().containsKey(CONNECTOR)) {
            flink.executeInternal(create);
        } else {
            flink.createTable(path, served(flink, table, query), create.isIgnoreIfExists());
        }
        return query.insertInto(path);
    }

    private static TableDescriptor served(TableEnvironmentInternal flink, ResolvedCatalogTable table, Table query)
            throws Exception {
        List<String> key = table.getResolvedSchema()
                .getPrimaryKey()
                .map(declared -> declared.getColumns())
                .orElse(List.of());
        if (key.isEmpty()) {
            key = keyOf(flink, query);
        }
        Schema.Builder schema = Schema.newBuilder();
        for (Column column : table.getResolvedSchema().getColumns()) {
            DataType type = DataTypeUtils.removeTimeAttribute(column.getDataType());
            schema.column(column.getName(), key.contains(column.getName()) ? type.notNull() : type);
        }
        if (!key.isEmpty()) {
            schema.primaryKey(key);
        }
        TableDescriptor.Builder descriptor =
                TableDescriptor.forConnector(SERVED).schema(schema.build());
        table.getOptions().forEach(descriptor::option);
        return descriptor.build();
    }

    /** The columns that tell the rows of a query apart, as far as the planner knows them. */
    private static List<String> keyOf(TableEnvironmentInternal flink, Table query) throws Exception {
        flink.createTable(TRIAL, CollectTableFactory.table(query.getResolvedSchema(), TRIAL));
        try {
            String json = PlannerRules.plan(flink, () -> query.insertInto(TRIAL).compilePlan());
            List<String> names = query.getResolvedSchema().getColumnNames();
            List<String> key = new ArrayList<>();
            for (JsonNode node : CompiledPlanJson.parse(json).nodes()) {
                node.path("inputUpsertKey").forEach(index -> key.add(names.get(index.asInt())));
            }
            return key;
        } finally {
            flink.dropTable(TRIAL, true);
        }
    }
}
