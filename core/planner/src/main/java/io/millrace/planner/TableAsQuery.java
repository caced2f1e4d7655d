package io.millrace.planner;

import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.OrdinalsNode;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Sort;
import io.millrace.plan.changelog.ConstantColumns;
import io.millrace.plan.changelog.UniqueKeys;
import io.millrace.plan.expression.Literal;
import io.millrace.planner.analysis.PlanAnalysis;
import io.millrace.planner.analysis.RowIdentity;
import io.millrace.planner.logical.BoundOperation;
import io.millrace.planner.logical.FlinkEnvironment;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Option;
import io.millrace.planner.result.MaintainedTables;
import io.millrace.planner.tables.ServedCatalog;
import io.millrace.planner.tables.TableDeclarations;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.SqlWarning;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.flink.table.api.ApiExpression;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.api.Expressions;
import org.apache.flink.table.api.InsertConflictStrategy;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.api.Table;
import org.apache.flink.table.catalog.CatalogTable;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.expressions.Expression;
import org.apache.flink.table.operations.ModifyOperation;
import org.apache.flink.table.operations.ddl.CreateTableOperation;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.apache.flink.table.types.utils.DataTypeUtils;
import org.jspecify.annotations.Nullable;

/**
 * {@code CREATE TABLE ... AS}, {@code CREATE MATERIALIZED TABLE} and {@code CREATE MATERIALIZED VIEW}: the table has the columns of the
 * query. Unless it names a connector, it is a maintained table: served, and keyed by what tells the query's rows apart.
 */
public final class TableAsQuery {
    private static final String CONNECTOR = "connector";

    private final FlinkEnvironment flink;
    private final ServedCatalog served;
    private final PlanAnalysis analysis;

    /**
     * What fills a table.
     *
     * @param identity null unless it is a maintained table
     */
    public record Insert(
            ModifyOperation operation, @Nullable RowIdentity identity) {}

    TableAsQuery(FlinkEnvironment flink, ServedCatalog served, PlanAnalysis analysis) {
        this.analysis = analysis;
        this.flink = flink;
        this.served = served;
    }

    /** Whether a maintained table of this query would have to sort it. An order by event time does not count: it delays rows until the watermark, and stays. */
    public boolean wouldSort(SqlStatement statement, CreateTableOperation create, Table query) {
        return (statement.isMaterialized()
                        || !create.getCatalogTable().getOptions().containsKey(CONNECTOR))
                && !(create.isIgnoreIfExists()
                        && served.table(create.getTableIdentifier()).isPresent())
                && trialPlan(query).nodes().stream().anyMatch(Sort.class::isInstance);
    }

    /**
     * Creates the table; what is given back fills it.
     *
     * @param names those of a maintained table's columns
     * @param shownBy its default order; empty for none
     */
    public Insert create(
            SqlStatement statement,
            CreateTableOperation written,
            Table query,
            List<String> names,
            boolean replaces,
            String shownBy) {
        CreateTableOperation create = TableDeclarations.forFlink(written, statement);
        ObjectIdentifier identifier = create.getTableIdentifier();
        String connector = create.getCatalogTable().getOptions().get(CONNECTOR);
        if (!statement.isMaterialized() && connector != null) {
            flink.executeInternal(create);
            // The statement has no place for ON CONFLICT.
            boolean keepsNewest = query.getQueryOperation() instanceof BoundOperation
                    && create.getCatalogTable()
                            .getResolvedSchema()
                            .getPrimaryKey()
                            .isPresent();
            return new Insert(
                    flink.insert(
                            identifier,
                            query.getQueryOperation(),
                            keepsNewest ? InsertConflictStrategy.deduplicate() : null),
                    null);
        } else if (connector != null && !connector.equals(Definitions.SERVED)) {
            throw SqlError.in(
                    statement,
                    statement
                            .findOption(CONNECTOR)
                            .map(Option::value)
                            .orElse(statement.tokens().get(0)),
                    "A materialized table is a served table, and cannot have connector '" + connector + "'",
                    "Remove the option, or write CREATE TABLE ... WITH (...) AS.");
        }
        if (replaces) {
            flink.getCatalogManager().dropTable(identifier, true);
            served.forgetDropped();
        }
        return maintained(create, query, names, statement, shownBy);
    }

    /** A materialized table refuses this clause. {@code CREATE TABLE ... AS} has always accepted it. */
    static Optional<SqlWarning> ignoredWatermark(SqlStatement statement) {
        List<Token> tokens = statement.tokens();
        return IntStream.range(1, tokens.size())
                .filter(at ->
                        tokens.get(at - 1).is("WATERMARK") && tokens.get(at).is("FOR"))
                .mapToObj(at -> new SqlWarning(
                        SqlWarning.Kind.IGNORED_CLAUSE,
                        statement.position(tokens.get(at - 1)),
                        "WATERMARK has no effect in a materialized view",
                        "Select the event-time column or window_time: the table then has the watermark of its query."))
                .findFirst();
    }

    private Insert maintained(
            CreateTableOperation create, Table query, List<String> names, SqlStatement statement, String shownBy) {
        ObjectIdentifier identifier = create.getTableIdentifier();
        String path = identifier.asSerializableString();
        if (create.isIgnoreIfExists() && served.table(identifier).isPresent()) {
            return new Insert(flink.insert(identifier, query.getQueryOperation(), null), null);
        }
        ResolvedCatalogTable table = create.getCatalogTable();
        List<Integer> declaredKey = Arrays.stream(table.getResolvedSchema().getPrimaryKeyIndexes())
                .boxed()
                .toList();
        Plan plan = trialPlan(query);
        RowIdentity identity = RowIdentity.of(plan, declaredKey, statement, analysis);

        RowType derived = plan.roots().get(0).outputType();

        Map<String, DataType> columns = new LinkedHashMap<>();
        for (Column column : table.getResolvedSchema().getColumns()) {
            DataType type = DataTypeUtils.removeTimeAttribute(column.getDataType());
            boolean isRelaxed = derived.getTypeAt(columns.size()).isNullable() && !declaredKey.contains(columns.size());
            columns.put(names.get(columns.size()), isRelaxed ? type.nullable() : type);
        }
        List<String> key =
                new ArrayList<>(identity.key().stream().map(names::get).toList());
        Table rows = query;
        if (identity.kind() == RowIdentity.Kind.SINGLE_ROW) {
            addHidden(UniqueKeys.SINGLE_ROW, DataTypes.INT(), columns, key, statement);
            rows = query.getQueryOperation() instanceof BoundOperation bound
                    ? flink.createTable(bound.plus(
                            UniqueKeys.SINGLE_ROW,
                            new IntType(false),
                            (input, zero) ->
                                    input.node().extend(List.of(new Assignment(zero, new Literal(0, zero.type()))))))
                    : query.addColumns(Expressions.lit(0).as(UniqueKeys.SINGLE_ROW));
        } else if (identity.kind() == RowIdentity.Kind.ORDINALS) {
            addHidden(RowOrdinalsFunction.COLUMN, DataTypes.BIGINT(), columns, key, statement);
            rows = query.getQueryOperation() instanceof BoundOperation bound
                    ? flink.createTable(bound.plus(
                            RowOrdinalsFunction.COLUMN,
                            new BigIntType(false),
                            (input, ordinal) -> new OrdinalsNode(input.node(), input.columns(), ordinal)))
                    : withOrdinals(query, path);
        }

        ResolvedCatalogTable declared = withAlertKey(table, identity, plan, names);
        register(identifier, declared, columns, key, shownBy, statement.isMaterialized());
        ModifyOperation insert = flink.insert(
                identifier,
                rows.getQueryOperation(),
                identity.needsConflictClause() ? InsertConflictStrategy.deduplicate() : null);
        if (rows != query) {
            served.hideColumns(identifier);
        }
        return new Insert(insert, identity);
    }

    /**
     * In {@code WHERE key = 'constant'}, Flink replaces the key by the constant, and the table's key is then all its columns. Its alerts must
     * still not end whenever a value changes.
     */
    private static ResolvedCatalogTable withAlertKey(
            ResolvedCatalogTable table, RowIdentity identity, Plan plan, List<String> names) {
        Map<String, String> options = new HashMap<>(table.getOptions());
        if (identity.kind() != RowIdentity.Kind.ORDINALS || !Boolean.parseBoolean(options.get("alert"))) {
            return table;
        }
        PlanNode sink = plan.roots().get(0);
        UniqueKeys.omittingConstants(plan).shortest(sink).ifPresent(key -> {
            BitSet columns = ConstantColumns.of(plan, sink);
            key.forEach(columns::set);
            List<String> named = columns.stream().mapToObj(names::get).toList();
            if (named.stream().allMatch(name -> name.matches("[^,;]+") && name.equals(name.strip()))) {
                options.putIfAbsent("alert.key", String.join(",", named));
            }
        });
        return table.copy(options);
    }

    private static void addHidden(
            String name, DataType type, Map<String, DataType> columns, List<String> key, SqlStatement statement) {
        for (String column : columns.keySet()) {
            if (column.equals(name) || (key.contains(column) && MaintainedTables.isHidden(column))) {
                throw SqlError.in(
                        statement,
                        statement.identifier(column).orElse(statement.tokens().get(0)),
                        "The name of column '" + column + "' starts with $, which is reserved for hidden key columns",
                        "Give it another name with AS.");
            }
        }
        columns.put(name, type.notNull());
        key.add(name);
    }

    /** The rows of a query, each with its ordinal among equal rows. */
    private static Table withOrdinals(Table query, String table) {
        List<Column> columns = query.getResolvedSchema().getColumns();
        Expression[] values = new Expression[columns.size()];
        Expression[] names = new Expression[columns.size()];
        for (int i = 0; i < values.length; i++) {
            Column column = columns.get(i);
            DataType type = DataTypeUtils.removeTimeAttribute(column.getDataType());
            ApiExpression value = Expressions.$(column.getName());
            boolean isTime = LogicalTypeChecks.canBeTimeAttributeType(type.getLogicalType())
                    && LogicalTypeChecks.isTimeAttribute(column.getDataType().getLogicalType());
            values[i] = isTime ? value.cast(type).as(column.getName()) : value;
            names[i] = value;
        }
        String uid = "ordinals-" + UUID.nameUUIDFromBytes(table.getBytes(StandardCharsets.UTF_8));
        return query.select(values)
                .partitionBy(names)
                .process(RowOrdinalsFunction.class, Expressions.lit(uid).asArgument("uid"));
    }

    private void register(
            ObjectIdentifier identifier,
            ResolvedCatalogTable declared,
            Map<String, DataType> columns,
            List<String> key,
            String defaultOrder,
            boolean keepsComment) {
        Schema.Builder schema = Schema.newBuilder();
        columns.forEach((name, type) -> schema.column(name, key.contains(name) ? type.notNull() : type));
        if (!key.isEmpty()) {
            schema.primaryKey(key);
        }
        Map<String, String> options = new HashMap<>(declared.getOptions());
        options.put(CONNECTOR, Definitions.SERVED);
        if (!defaultOrder.isEmpty()) {
            options.putIfAbsent(MaintainedTables.ORDER, defaultOrder);
        }
        String comment = declared.getComment();
        CatalogTable table = CatalogTable.newBuilder()
                .schema(schema.build())
                .options(options)
                .comment(keepsComment && !comment.isEmpty() ? comment : null)
                .build();
        List<String> nullable = columns.keySet().stream()
                .filter(name -> columns.get(name).getLogicalType().isNullable())
                .toList();
        flink.getCatalogManager()
                .createTable(
                        ServedCatalog.relaxed(flink.getCatalogManager().resolveCatalogTable(table), nullable),
                        identifier,
                        false);
    }

    /** The plan of a query into a sink that takes all changes. */
    private Plan trialPlan(Table query) {
        return NativePlanner.planQuery(flink, query.getQueryOperation(), true, (name, stage) -> {});
    }
}
