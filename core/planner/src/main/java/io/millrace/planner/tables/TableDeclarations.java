package io.millrace.planner.tables;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;

import io.millrace.base.SearchPath;
import io.millrace.optimizer.physical.TimeAttributes;
import io.millrace.plan.spec.TableColumn;
import io.millrace.plan.spec.WatermarkDeclaration;
import io.millrace.planner.logical.BoundExpression;
import io.millrace.planner.logical.FlinkEnvironment;
import io.millrace.planner.logical.Rewrites;
import io.millrace.planner.postgres.catalog.DeclaredTable;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlStatement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.catalog.CatalogTable;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.catalog.UniqueConstraint;
import org.apache.flink.table.catalog.UnresolvedIdentifier;
import org.apache.flink.table.catalog.WatermarkSpec;
import org.apache.flink.table.operations.ddl.CreateTableOperation;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.TimestampKind;

/** Puts a {@link DeclaredTable} into the form that the catalog has. */
public final class TableDeclarations {
    private TableDeclarations() {}

    /** The table with the options that Flink's connectors expect. */
    public static CreateTableOperation forFlink(CreateTableOperation create, SqlStatement statement) {
        return TransactionPrefix.addTo(RetentionOption.removeFrom(create, statement));
    }

    public static ResolvedCatalogTable resolved(FlinkEnvironment flink, DeclaredTable table) {
        WatermarkDeclaration watermark = table.watermark();
        List<Column> columns = new ArrayList<>();
        Schema.Builder written = Schema.newBuilder(); // for LIKE in Flink's dialect, which resolves it again
        for (TableColumn declared : table.columns()) {
            Column column = column(flink, table, declared, written);
            boolean isEventTime =
                    watermark != null && watermark.rowtimeAttribute().equals(declared.name());
            columns.add(
                    isEventTime
                            ? column.copy(DataTypes.of(TimeAttributes.as(TimestampKind.ROWTIME, declared.type())))
                            : column);
        }
        List<WatermarkSpec> watermarks = new ArrayList<>();
        if (watermark != null) {
            RowType row = row(table.columns());
            LogicalType time = row.getTypeAt(row.getFieldIndex(watermark.rowtimeAttribute()));
            written.watermark(watermark.rowtimeAttribute(), watermark.text());
            watermarks.add(WatermarkSpec.of(
                    watermark.rowtimeAttribute(),
                    new BoundExpression(
                            watermark.expression(),
                            table.effects(),
                            watermark.text(),
                            () -> flink.getParser().parseSqlExpression(watermark.text(), row, time))));
        }
        UniqueConstraint key = table.key().isEmpty()
                ? null
                : UniqueConstraint.primaryKey("PK_" + String.join("_", table.key()), table.key());
        if (key != null) {
            written.primaryKeyNamed(key.getName(), table.key());
        }
        return new ResolvedCatalogTable(
                CatalogTable.newBuilder()
                        .schema(written.build())
                        .partitionKeys(table.partitionColumns())
                        .options(table.options())
                        .build(),
                new ResolvedSchema(columns, watermarks, key, List.of(), null));
    }

    /** @param written gets it too */
    private static Column column(
            FlinkEnvironment flink, DeclaredTable table, TableColumn column, Schema.Builder written) {
        DataType type = DataTypes.of(column.type());
        if (column instanceof TableColumn.Computed computed) {
            RowType input = row(matching(table.columns(), each -> !(each instanceof TableColumn.Computed)));
            written.columnByExpression(column.name(), computed.text());
            return Column.computed(
                    column.name(),
                    new BoundExpression(
                            computed.expression(),
                            table.effects(),
                            computed.text(),
                            () -> Rewrites.of(flink).generated(flink, computed.text(), input, column.type())));
        } else if (column instanceof TableColumn.Metadata metadata) {
            String key = metadata.metadataKey().equals(column.name()) ? null : metadata.metadataKey();
            written.columnByMetadata(column.name(), type, key, metadata.isVirtual());
            return Column.metadata(column.name(), type, key, metadata.isVirtual());
        }
        written.column(column.name(), table.key().contains(column.name()) ? type.notNull() : type);
        return Column.physical(column.name(), type);
    }

    private static RowType row(List<TableColumn> columns) {
        return new RowType(map(columns, column -> new RowType.RowField(column.name(), column.type())));
    }

    /** In PostgreSQL's dialect, the schema {@code public} is the current database. */
    public static ObjectIdentifier identifier(FlinkEnvironment flink, SqlDialect dialect, List<String> written) {
        List<String> path = dialect == SqlDialect.POSTGRES && written.size() > 1
                ? SearchPath.DEFAULT
                        .resolve(written, Set.of(), any -> true)
                        .map(List::of)
                        .orElse(written)
                : written;
        return flink.getCatalogManager().qualifyIdentifier(UnresolvedIdentifier.of(path));
    }

    /** That of what a statement creates or fills. */
    public static ObjectIdentifier identifier(FlinkEnvironment flink, SqlStatement definition) {
        return identifier(flink, definition.dialect(), definition.head().path());
    }
}
