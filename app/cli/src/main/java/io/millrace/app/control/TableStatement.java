package io.millrace.app.control;

import static org.apache.flink.table.types.logical.utils.LogicalTypeChecks.getFieldNames;
import static org.apache.flink.table.types.logical.utils.LogicalTypeChecks.getPrecision;
import static org.apache.flink.table.types.logical.utils.LogicalTypeChecks.getScale;

import io.millrace.connect.registry.RegisteredSchema;
import io.millrace.connect.registry.TableOfSchema;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.plan.spec.KafkaDefaults;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.text.SqlDialect;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;
import org.jspecify.annotations.Nullable;

/** The statement that reads a topic, by its schema: ready to be put into a file and edited. */
final class TableStatement {
    private TableStatement() {}

    /** @param key the schema of the topic's keys: those of changes are the primary key */
    static String of(String topic, RegisteredSchema schema, Optional<RegisteredSchema> key, SqlDialect dialect) {
        TableOfSchema.Description table = describe(schema);
        List<String> primaryKey = key.filter(known -> table.format().startsWith("debezium"))
                .map(known -> primaryKey(known, table))
                .orElse(List.of());
        return statement(topic, table, primaryKey, dialect);
    }

    /** @param columns their definitions in Flink's dialect */
    static String ofJson(String topic, String columns, SqlDialect dialect) {
        RowType row = (RowType) LogicalTypeParser.parse("ROW<" + columns + ">", TableStatement.class.getClassLoader());
        TableOfSchema.Description table = new TableOfSchema.Description(
                "json",
                row.getFields().stream()
                        .map(field -> new TableOfSchema.Column(field.getName(), field.getType(), null))
                        .toList(),
                List.of("The columns are inferred from the newest events."));
        return statement(topic, table, List.of(), dialect);
    }

    private static String statement(
            String topic, TableOfSchema.Description table, List<String> key, SqlDialect dialect) {
        boolean isFlink = dialect == SqlDialect.FLINK;
        if (!isFlink
                && table.columns().stream()
                        .anyMatch(column -> postgresType(column.type()).isEmpty())) {
            return "-- Only Flink's dialect has all of these types.\nSET '" + SqlDialect.KEY + "' = 'flink';\n"
                    + statement(topic, table, key, SqlDialect.FLINK) + "RESET '" + SqlDialect.KEY + "';\n";
        }
        UnaryOperator<String> quoted = isFlink ? SqlDialect.FLINK::quoted : Clause::quoted;
        List<String> lines = new ArrayList<>();
        table.columns().forEach(column -> lines.add(isFlink ? flinkColumn(column) : postgresColumn(column)));
        if (!key.isEmpty()) {
            lines.add(key.stream()
                    .map(quoted)
                    .collect(Collectors.joining(", ", "PRIMARY KEY (", isFlink ? ") NOT ENFORCED" : ")")));
        }
        Map<String, String> options = new LinkedHashMap<>();
        options.put("connector", "kafka");
        Map<String, String> defaults = KafkaDefaults.missing(topic, options, null);
        options.put("topic", topic);
        options.put("format", table.format());
        options.entrySet().removeAll(defaults.entrySet());

        if (table.format().endsWith("confluent")) { // JSON says itself what is in it
            options.put(table.format() + ".url", "${REGISTRY}");
        }
        return table.notes().stream().map(note -> "-- " + note + "\n").collect(Collectors.joining())
                + "CREATE TABLE " + quoted.apply(topic) + " (\n  " + String.join(",\n  ", lines) + "\n) WITH (\n  "
                + options.entrySet().stream()
                        .map(option -> (isFlink ? Token.literal(option.getKey()) : option.getKey()) + " = "
                                + Token.literal(option.getValue()))
                        .collect(Collectors.joining(",\n  "))
                + "\n);\n";
    }

    private static String flinkColumn(TableOfSchema.Column column) {
        return SqlDialect.FLINK.quoted(column.name()) + " " + column.type().asSummaryString()
                + comment(column).map(text -> " COMMENT " + Token.literal(text)).orElse("");
    }

    private static String postgresColumn(TableOfSchema.Column column) {
        return comment(column).map(text -> "-- " + text + "\n  ").orElse("") + Clause.quoted(column.name()) + " "
                + postgresType(column.type()).orElseThrow() + (column.type().isNullable() ? "" : " NOT NULL");
    }

    private static Optional<String> comment(TableOfSchema.Column column) {
        return Optional.ofNullable(column.comment()).map(text -> text.replaceAll("\\s+", " "));
    }

    /** Empty if no type of that dialect has the same values. */
    private static Optional<String> postgresType(LogicalType type) {
        List<String> parts = type.getChildren().stream()
                .flatMap(part -> postgresType(part).stream())
                .toList();
        if (parts.size() < type.getChildren().size()) {
            return Optional.empty();
        }
        return Optional.ofNullable(
                switch (type.getTypeRoot()) {
                    case BOOLEAN -> "boolean";
                    case TINYINT, SMALLINT -> "smallint";
                    case INTEGER -> "integer";
                    case BIGINT -> "bigint";
                    case DECIMAL -> "numeric(" + getPrecision(type) + ", " + getScale(type) + ")";
                    case FLOAT -> "real";
                    case DOUBLE -> "double precision";
                    case CHAR, VARCHAR -> "text";
                    case BINARY, VARBINARY -> "bytea";
                    case DATE -> "date";
                    case TIME_WITHOUT_TIME_ZONE -> withPrecision("time", type, 3);
                    case TIMESTAMP_WITHOUT_TIME_ZONE -> withPrecision("timestamp", type, 6);
                    case TIMESTAMP_WITH_LOCAL_TIME_ZONE -> withPrecision("timestamptz", type, 6);
                    case ARRAY -> parts.get(0).endsWith("[]") ? null : parts.get(0) + "[]";
                    case MAP -> "map(" + String.join(", ", parts) + ")";
                    case ROW ->
                        parts.isEmpty()
                                ? null
                                : IntStream.range(0, parts.size())
                                        .mapToObj(i -> Clause.quoted(
                                                        getFieldNames(type).get(i)) + " " + parts.get(i))
                                        // Two closing brackets in a row would be an operator.
                                        .collect(Collectors.joining(
                                                ", ", "struct<", parts.getLast().endsWith(">") ? " >" : ">"));
                    default -> null;
                });
    }

    private static @Nullable String withPrecision(String name, LogicalType type, int most) {
        return getPrecision(type) > most ? null : name + "(" + getPrecision(type) + ")";
    }

    private static List<String> primaryKey(RegisteredSchema key, TableOfSchema.Description table) {
        List<String> names =
                table.columns().stream().map(TableOfSchema.Column::name).toList();
        List<String> ofKey =
                describe(key).columns().stream().map(TableOfSchema.Column::name).toList();
        return names.containsAll(ofKey) ? ofKey : List.of();
    }

    /** Whether {@link #of} reads schemas of a type as {@link io.millrace.connect.registry.SchemaRegistry#withDescriptors} gives them. */
    static boolean needsDescriptor(String type) {
        return find(type).map(TableOfSchema::needsDescriptor).orElse(false);
    }

    private static Optional<TableOfSchema> find(String type) {
        return ServiceLoader.load(TableOfSchema.class, TableOfSchema.class.getClassLoader()).stream()
                .map(ServiceLoader.Provider::get)
                .filter(kind -> kind.schemaType().equals(type))
                .findFirst();
    }

    private static TableOfSchema.Description describe(RegisteredSchema schema) {
        return find(schema.type())
                .orElseThrow(() -> new MillraceException(
                        ErrorCode.DATA,
                        "The schema is of type " + schema.type() + ", for which no statement can be written",
                        "docs/reference/formats.md says how such events are read.",
                        null))
                .describe(schema);
    }
}
