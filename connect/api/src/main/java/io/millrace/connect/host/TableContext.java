package io.millrace.connect.host;

import io.millrace.dataflow.TableDefinition;
import io.millrace.plan.postgres.JsonStrings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.catalog.CatalogTable;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.catalog.UniqueConstraint;
import org.apache.flink.table.factories.DynamicTableFactory;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.utils.TypeConversions;

/** A table as Flink's factories are told of it. */
final class TableContext {
    private TableContext() {}

    static DynamicTableFactory.Context of(TableDefinition table, ClassLoader classLoader) {
        return new FactoryUtil.DefaultDynamicTableContext(
                identifier(table), resolved(table), Map.of(), new Configuration(), classLoader, true);
    }

    /** From {@code `catalog`.`database`.`table`}. */
    static ObjectIdentifier identifier(TableDefinition table) {
        String quoted = table.identifier();
        String[] parts = quoted.substring(1, quoted.length() - 1).split("`\\.`", 3);
        return ObjectIdentifier.of(
                parts[0].replace("``", "`"), parts[1].replace("``", "`"), parts[2].replace("``", "`"));
    }

    static ResolvedCatalogTable resolved(TableDefinition table) {
        RowType type = table.physicalType();
        List<Column> columns = new ArrayList<>();
        for (RowType.RowField field : type.getFields()) {
            columns.add(Column.physical(field.getName(), TypeConversions.fromLogicalToDataType(field.getType())));
        }
        UniqueConstraint key =
                table.primaryKey().isEmpty() ? null : UniqueConstraint.primaryKey("PK", table.primaryKey());
        CatalogTable declared = CatalogTable.newBuilder()
                .schema(Schema.newBuilder()
                        .fromRowDataType(TypeConversions.fromLogicalToDataType(type))
                        .build())
                .partitionKeys(table.partitionKeys())
                .options(JsonStrings.without(table.options()))
                .build();
        return new ResolvedCatalogTable(declared, new ResolvedSchema(columns, List.of(), key, List.of()));
    }
}
