package io.millrace.planner;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.planner.collect.CollectTableFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.api.Table;
import org.apache.flink.table.api.TablePipeline;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.api.internal.TableEnvironmentInternal;
import org.apache.flink.table.catalog.CatalogTable;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.catalog.UniqueConstraint;
import org.apache.flink.table.operations.CreateTableASOperation;
import org.apache.flink.table.operations.Operation;
import org.apache.flink.table.operations.ddl.CreateTableOperation;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.utils.DataTypeUtils;

/**
 * {@code CREATE TABLE ... AS}, {@code CREATE MATERIALIZED TABLE} and {@code CREATE MATERIALIZED VIEW}: the table has the columns of the
 * query. Unless it names a connector, it is a maintained table: served, and keyed by what tells the query's rows apart.
 */
final class TableAsQuery {
    private static final String CONNECTOR = "connector";
    static final String SERVED = "served";
    private static final String TRIAL = ErrorTranslation.DEFAULT_PATH + "table_as_query";

    private final TableEnvironmentInternal flink;
    private final ServedCatalog served;

    TableAsQuery(TableEnvironmentInternal flink, ServedCatalog served) {
        this.flink = flink;
        this.served = served;
    }

    /** Creates the table; what is given back fills it. */
    TablePipeline create(SqlStatement given) throws Exception {
        MaterializedSyntax syntax = given.isMaterialized() ? new MaterializedSyntax(given) : null;
        SqlStatement statement = syntax == null ? given : syntax.asCreateTable();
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
        ObjectIdentifier identifier = create.getTableIdentifier();
        String connector = create.getCatalogTable().getOptions().get(CONNECTOR);
        if (syntax == null && connector != null) {
            flink.executeInternal(create);
            return query.insertInto(identifier.asSerializableString());
        } else if (connector != null && !connector.equals(SERVED)) {
            throw SqlError.in(
                    statement,
                    statement.optionValue(CONNECTOR).orElse(statement.tokens().get(0)),
                    "A materialized table is a served table, and cannot have connector '" + connector + "'",
                    "Remove the option, or write CREATE TABLE ... WITH (...) AS.");
        }
        List<String> names = create.getCatalogTable().getResolvedSchema().getColumnNames();
        if (syntax != null) {
            names = renamed(names, syntax.viewColumns(), given);
            if (syntax.replaces()) {
                flink.getCatalogManager().dropTable(identifier, true);
                served.forgetDropped();
            }
        }
        return maintained(create, query, names, syntax != null);
    }

    /** As in PostgreSQL, the list may name only the first columns. */
    private static List<String> renamed(List<String> columns, List<SqlToken> newNames, SqlStatement statement) {
        if (newNames.size() > columns.size()) {
            throw SqlError.in(
                    statement,
                    newNames.get(columns.size()),
                    "The view names " + newNames.size() + " columns, but its query has " + columns.size(),
                    "Name at most one column for each column of the query.");
        }
        List<String> names = new ArrayList<>(columns);
        for (int i = 0; i < newNames.size(); i++) {
            SqlToken name = newNames.get(i);
            if (columns.lastIndexOf(name.value()) >= newNames.size()) {
                throw SqlError.in(
                        statement, name, "Column '" + name.value() + "' is named twice", "Name all columns.");
            }
            names.set(i, name.value());
        }
        return names;
    }

    private TablePipeline maintained(CreateTableOperation create, Table query, List<String> names, boolean hasComment)
            throws Exception {
        ResolvedCatalogTable table = create.getCatalogTable();
        List<String> key = table.getResolvedSchema()
                .getPrimaryKey()
                .map(UniqueConstraint::getColumns)
                .orElse(List.of());
        if (key.isEmpty()) {
            key = keyOf(query, names);
        }
        Schema.Builder schema = Schema.newBuilder();
        List<String> nullable = new ArrayList<>();
        List<Column> columns = table.getResolvedSchema().getColumns();
        for (int i = 0; i < columns.size(); i++) {
            DataType type = DataTypeUtils.removeTimeAttribute(columns.get(i).getDataType());
            schema.column(names.get(i), key.contains(names.get(i)) ? type.notNull() : type);
            if (type.getLogicalType().isNullable()) {
                nullable.add(names.get(i));
            }
        }
        if (!key.isEmpty()) {
            schema.primaryKey(key);
        }
        Map<String, String> options = new HashMap<>(table.getOptions());
        options.put(CONNECTOR, SERVED);
        CatalogTable definition = CatalogTable.newBuilder()
                .schema(schema.build())
                .options(options)
                .comment(hasComment && !table.getComment().isEmpty() ? table.getComment() : null)
                .build();
        ObjectIdentifier identifier = create.getTableIdentifier();
        served.create(
                identifier,
                flink.getCatalogManager().resolveCatalogTable(definition),
                nullable,
                create.isIgnoreIfExists());
        return query.insertInto(identifier.asSerializableString());
    }

    /** The columns that tell the rows of a query apart, as far as the planner knows them. */
    private List<String> keyOf(Table query, List<String> names) throws Exception {
        flink.createTable(TRIAL, CollectTableFactory.table(query.getResolvedSchema(), TRIAL));
        try {
            String json = PlannerRules.plan(flink, () -> query.insertInto(TRIAL).compilePlan());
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
