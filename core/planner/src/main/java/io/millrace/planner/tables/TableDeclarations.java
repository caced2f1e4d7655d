package io.millrace.planner.tables;

import io.millrace.optimizer.physical.TimeAttributes;
import io.millrace.planner.postgres.catalog.PlainTable;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import io.millrace.rewrite.BoundExpression;
import io.millrace.rewrite.FlinkEnvironment;
import java.util.List;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.catalog.CatalogTable;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.catalog.UnresolvedIdentifier;
import org.apache.flink.table.catalog.WatermarkSpec;
import org.apache.flink.table.operations.ddl.CreateTableOperation;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.TimestampKind;

/** Resolves {@code CREATE TABLE}: a {@link PlainTable} directly, and any other with Flink's planner. */
public final class TableDeclarations {
    private TableDeclarations() {}

    /** @param text what Flink's parser gets for the statement */
    public static CreateTableOperation resolve(FlinkEnvironment flink, SqlStatement statement, String text) {
        return statement
                .plainTable()
                .filter(table -> !statement.hasLeading("TEMPORARY"))
                .map(table -> of(flink, statement, table))
                .orElseGet(() -> forFlink(
                        (CreateTableOperation) flink.getParser().parse(text).get(0), statement));
    }

    /** Whether {@link #forFlink} may change the table of a statement. */
    public static boolean mayDifferForFlink(SqlStatement statement) {
        return TransactionPrefix.mayBeMissing(statement)
                || (statement.kind() == StatementKind.CREATE_TABLE && RetentionOption.isIn(statement));
    }

    /** The table with the options that Flink's connectors expect. */
    public static CreateTableOperation forFlink(CreateTableOperation create, SqlStatement statement) {
        return TransactionPrefix.addTo(RetentionOption.removeFrom(create, statement));
    }

    /** @param statement gives the name */
    public static CreateTableOperation of(FlinkEnvironment flink, SqlStatement statement, PlainTable table) {
        PlainTable.Watermark watermark = table.watermark();
        Schema.Builder declared = Schema.newBuilder();
        for (RowType.RowField column : table.columns().getFields()) {
            DataType type = DataTypes.of(column.getType());
            declared.column(column.getName(), table.key().contains(column.getName()) ? type.notNull() : type);
        }
        if (!table.key().isEmpty()) {
            declared.primaryKey(table.key());
        }
        ResolvedSchema schema =
                declared.build().resolve(flink.getCatalogManager().getSchemaResolver());
        if (watermark != null) {
            declared.watermark(watermark.column(), watermark.sql());
            schema = withWatermark(flink, schema, table.columns(), watermark);
        }
        return forFlink(
                new CreateTableOperation(
                        identifier(flink, statement.definedPath().orElseThrow()),
                        new ResolvedCatalogTable(
                                CatalogTable.newBuilder()
                                        .schema(declared.build())
                                        .options(table.options())
                                        .build(),
                                schema),
                        statement.hasLeading("IF"),
                        false),
                statement);
    }

    private static ResolvedSchema withWatermark(
            FlinkEnvironment flink, ResolvedSchema schema, RowType row, PlainTable.Watermark watermark) {
        LogicalType time = row.getTypeAt(row.getFieldIndex(watermark.column()));
        List<Column> columns = schema.getColumns().stream()
                .map(column -> column.getName().equals(watermark.column())
                        ? column.copy(DataTypes.of(TimeAttributes.as(
                                TimestampKind.ROWTIME, column.getDataType().getLogicalType())))
                        : column)
                .toList();
        BoundExpression value = new BoundExpression(
                watermark.value(),
                watermark.sql(),
                () -> flink.getParser().parseSqlExpression(watermark.sql(), row, time));
        return new ResolvedSchema(
                columns,
                List.of(WatermarkSpec.of(watermark.column(), value)),
                schema.getPrimaryKey().orElse(null),
                List.of(),
                null);
    }

    public static ObjectIdentifier identifier(FlinkEnvironment flink, SqlStatement.Path path) {
        return flink.getCatalogManager().qualifyIdentifier(UnresolvedIdentifier.of(path.names()));
    }
}
