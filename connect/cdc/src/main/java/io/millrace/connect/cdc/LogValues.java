package io.millrace.connect.cdc;

import io.debezium.config.CommonConnectorConfig;
import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.connector.postgresql.PostgresType;
import io.debezium.connector.postgresql.PostgresValueConverter;
import io.debezium.connector.postgresql.TypeRegistry;
import io.debezium.connector.postgresql.connection.PostgresConnection;
import io.debezium.connector.postgresql.connection.pgoutput.PgOutputReplicationMessage;
import io.debezium.relational.Column;
import io.debezium.relational.ColumnEditor;
import io.debezium.relational.CustomConverterRegistry;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import io.debezium.relational.TableSchema;
import io.debezium.relational.TableSchemaBuilder;
import io.debezium.spi.converter.ConvertedField;
import io.debezium.spi.converter.CustomConverter;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.postgresql.core.BaseConnection;

/**
 * Converts values in PostgreSQL's text format with the classes that Debezium uses for the log, which has that format. So a copy supports
 * every type and every handling mode that the log does. Used by one thread.
 */
final class LogValues {
    private final PostgresConnectorConfig config;
    private final BaseConnection connection;
    private final TypeRegistry types;
    private final TableSchemaBuilder schemas;

    LogValues(Map<String, String> settings, PostgresConnectorConfig config, PostgresConnection database)
            throws SQLException {
        this.config = config;
        this.connection = database.connection().unwrap(BaseConnection.class);
        this.types = new TypeRegistry(database);
        this.schemas = new TableSchemaBuilder(
                PostgresValueConverter.of(config, database.getDatabaseCharset(), types),
                null,
                config.schemaNameAdjuster(),
                new CustomConverterRegistry(List.of(ownConverter(settings))),
                config.getSourceInfoStructMaker().schema(),
                config.getFieldNamer(),
                false,
                config.getEventConvertingFailureHandlingMode());
    }

    @SuppressWarnings("unchecked") // the registry passes only RelationalColumns
    private static CustomConverter<SchemaBuilder, ConvertedField> ownConverter(Map<String, String> settings) {
        CustomConverter<SchemaBuilder, ?> converter = new PostgresValues();
        converter.configure(Configuration.from(settings)
                .subset(DatabaseOptions.CONVERTER + ".", true)
                .asProperties());
        return (CustomConverter<SchemaBuilder, ConvertedField>) converter;
    }

    /** The SQL for a column's text. A cast can give another one, and {@code IS NULL} is also true of a row of NULLs. */
    static String expression(String quotedColumn) {
        return "CASE num_nulls(%1$s) WHEN 0 THEN concat(%1$s) END".formatted(quotedColumn);
    }

    /** Decodes the result of {@link #expression}. */
    BinaryValues.Decoder decoder(TableId table, String name, int oid, int modifier, Catalog.Inspection inspection) {
        PostgresType type = types.get(oid);
        Column column = column(name, type, modifier);
        TableSchema schema = schemas.create(
                config.getTopicNamingStrategy(CommonConnectorConfig.TOPIC_NAMING_STRATEGY),
                Table.editor().tableId(table).addColumn(column).create(),
                null,
                null,
                null);
        Field field = schema.valueSchema().fields().get(0);
        return text -> {
            Object value = PgOutputReplicationMessage.getValue(
                    name, type, column.typeExpression(), BinaryValues.text(text), () -> connection, true, types);
            return ChangeRecords.value(
                    schema.valueFromColumnData(new Object[] {value}), field, inspection.hasNumericIntervals());
        };
    }

    /** The log describes a column only by its type and modifier. */
    private static Column column(String name, PostgresType type, int modifier) {
        ColumnEditor column = Column.editor()
                .name(name)
                .type(type.getName())
                .jdbcType(type.getRootType().getJdbcId())
                .nativeType(type.getRootType().getOid())
                .optional(true);
        if (type.isVector()) {
            column.length(modifier).scale(0);
        } else if (modifier == TypeRegistry.NO_TYPE_MODIFIER) {
            column.length(type.getDefaultLength()).scale(type.getDefaultScale());
        } else {
            column.length(type.getTypeInfo().getPrecision(type.getOid(), modifier))
                    .scale(type.getTypeInfo().getScale(type.getOid(), modifier));
        }
        return column.create();
    }
}
