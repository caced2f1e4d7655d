package io.millrace.connect.cdc;

import io.debezium.config.CommonConnectorConfig;
import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.connector.postgresql.PostgresType;
import io.debezium.connector.postgresql.PostgresValueConverter;
import io.debezium.connector.postgresql.TypeRegistry;
import io.debezium.connector.postgresql.UnchangedToastedReplicationMessageColumn;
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
import io.millrace.connect.format.TemporalText;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.Oid;

/**
 * Converts values in PostgreSQL's text format with the classes that Debezium uses for the log, which has that format. So a copy supports
 * every type and every handling mode that the log does. Used by one thread.
 */
final class LogValues {
    private static final int YEAR_DIGITS = 4;

    private final PostgresConnectorConfig config;
    private final BaseConnection connection;
    private final TypeRegistry types;
    private final TableSchemaBuilder schemas;
    private final TemporalText times = new TemporalText();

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
        Rows rows = rows(table, List.of(new Definition(name, oid, modifier)));
        Field field = rows.schema().fields().get(0);
        return text -> ChangeRecords.value(
                rows.convert(new Object[] {rows.parse(0, BinaryValues.text(text))}),
                field,
                inspection.hasNumericIntervals());
    }

    /** @param oid of the column's type */
    record Definition(String name, int oid, int modifier) {}

    Rows rows(TableId table, List<Definition> columns) {
        return new Rows(table, columns);
    }

    /** Converts the rows of one table. */
    final class Rows {
        private final List<PostgresType> columnTypes = new ArrayList<>();
        private final List<Column> columns = new ArrayList<>();
        private final TableSchema schema;

        private Rows(TableId id, List<Definition> definitions) {
            for (Definition definition : definitions) {
                PostgresType type = types.get(definition.oid());
                columnTypes.add(type);
                columns.add(column(definition.name(), type, definition.modifier()));
            }
            Table table = Table.editor().tableId(id).addColumns(columns).create();
            if (table.columns().size() < columns.size()) {
                throw new MillraceException(
                        ErrorCode.UNAVAILABLE,
                        id + " has columns whose names differ only in case",
                        "Rename one of them.",
                        null);
            }
            this.schema = schemas.create(
                    config.getTopicNamingStrategy(CommonConnectorConfig.TOPIC_NAMING_STRATEGY),
                    table,
                    null,
                    null,
                    null);
        }

        Schema schema() {
            return schema.valueSchema();
        }

        @Nullable
        Object parse(int column, String text) {
            int oid = columnTypes.get(column).getOid();
            if ((oid == Oid.DATE || oid == Oid.TIMESTAMP || oid == Oid.TIMESTAMPTZ) && hasUsualYear(text)) {
                return time(oid, text);
            }
            Column described = columns.get(column);
            return PgOutputReplicationMessage.getValue(
                    described.name(),
                    columnTypes.get(column),
                    described.typeExpression(),
                    text,
                    () -> connection,
                    true,
                    types);
        }

        /** Stands for a large value that the log has left out. */
        Object unchanged(int column) {
            Column described = columns.get(column);
            return new UnchangedToastedReplicationMessageColumn(
                            described.name(), columnTypes.get(column), described.typeExpression(), true)
                    .getValue(() -> connection, true);
        }

        /** @param values for each column, the result of {@link #parse} or {@link #unchanged}, or null */
        Struct convert(@Nullable Object[] values) {
            return schema.valueFromColumnData(values);
        }
    }

    private static boolean hasUsualYear(String time) {
        return time.indexOf('-') == YEAR_DIGITS && !time.endsWith("BC");
    }

    /** What Debezium parses it to, without its date formats. */
    private Object time(int oid, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        if (oid == Oid.DATE) {
            return LocalDate.ofEpochDay(times.date(bytes, 0, bytes.length));
        }
        int end = oid == Oid.TIMESTAMP ? bytes.length : Math.max(text.lastIndexOf('+'), text.lastIndexOf('-'));
        times.readTimestamp(bytes, 0, end, false);
        Instant time = times.timestamp().toInstant();
        return oid == Oid.TIMESTAMP
                ? time
                : time.minusSeconds(ZoneOffset.of(text.substring(end)).getTotalSeconds())
                        .atOffset(ZoneOffset.UTC);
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
