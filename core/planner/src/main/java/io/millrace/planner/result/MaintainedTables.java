package io.millrace.planner.result;

import io.millrace.optimizer.logical.Scalars;
import io.millrace.plan.spec.WatermarkDeclaration;
import io.millrace.planner.postgres.catalog.DeclaredTable;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlStatement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;

/** How one script reads a served table that another one writes.  Does not load Flink's planner. */
public final class MaintainedTables {
    /** The option that has the order in which a table's rows are shown. */
    public static final String ORDER = "default-order";

    private MaintainedTables() {}

    /**
     * The {@code CREATE TABLE} statement, without a semicolon, by which other scripts read a served table. It has the table's stored
     * columns, key, event time and location. Options that only concern the writer or the server are left out, so that changing them does
     * not change the plans of readers.
     *
     * @throws IllegalArgumentException if the table is not served
     */
    public static String declaration(PlannedTable table) {
        if (!table.isServed()) {
            throw new IllegalArgumentException(table.identifier() + " is not a served table");
        }
        List<String> elements = new ArrayList<>();
        for (PlannedTable.Column column : table.columns()) {
            if (column.kind() == PlannedTable.Kind.PHYSICAL) {
                elements.add(definition(column, table.primaryKey().contains(column.name())));
            }
        }
        if (table.eventTime() != null) {
            elements.add("WATERMARK FOR " + SqlDialect.FLINK.quoted(table.eventTime()) + " AS SOURCE_WATERMARK()");
        }
        if (!table.primaryKey().isEmpty()) {
            elements.add("PRIMARY KEY (" + quoted(table.primaryKey()) + ") NOT ENFORCED");
        }
        return "CREATE TABLE " + path(table) + " (" + String.join(", ", elements) + ") WITH (" + options(table) + ")";
    }

    /** The {@link #declaration} as a statement. */
    public static SqlStatement statement(PlannedTable table) {
        return Script.of("the declaration of " + table.name(), declaration(table))
                .statements()
                .get(0)
                .declaring(declared(table, optionsOfReaders(table)));
    }

    /** How another script reads a table. Empty if a type is one that only Flink's parser reads. */
    public static Optional<DeclaredTable> declared(PlannedTable table, Map<String, String> options) {
        RowType row;
        try {
            row = new RowType(table.columns().stream()
                    .filter(column -> column.kind() == PlannedTable.Kind.PHYSICAL)
                    .map(column -> new RowType.RowField(
                            column.name(),
                            LogicalTypeParser.parse(type(column), MaintainedTables.class.getClassLoader())))
                    .toList());
        } catch (ValidationException e) {
            return Optional.empty();
        }
        String time = table.eventTime();
        WatermarkDeclaration watermark = time == null
                ? null
                : new WatermarkDeclaration(
                        time,
                        Scalars.builtIn("SOURCE_WATERMARK", row.getTypeAt(row.getFieldIndex(time))),
                        "`SOURCE_WATERMARK`()");
        return LogicalTypeChecks.hasNested(
                        row, type -> type.isAnyOf(LogicalTypeRoot.UNRESOLVED, LogicalTypeRoot.STRUCTURED_TYPE))
                ? Optional.empty()
                : Optional.of(DeclaredTable.of(row, table.primaryKey(), watermark, options));
    }

    /** Whether a key column only completes the key: it is stored in the topic, and readers do not see it. */
    public static boolean isHidden(String keyColumn) {
        return keyColumn.startsWith("$");
    }

    private static String path(PlannedTable table) {
        return table.identifier().equals(Definitions.DEFAULT_PATH + table.name())
                ? SqlDialect.FLINK.quoted(table.name())
                : List.of(table.identifier().split("\\.", 3)).stream()
                        .map(SqlDialect.FLINK::quoted)
                        .collect(Collectors.joining("."));
    }

    /** The type of the empty string literal cannot be written in SQL. */
    private static String type(PlannedTable.Column column) {
        return column.type().replaceAll("\\b(VAR)?CHAR\\(0\\)", "STRING");
    }

    private static String definition(PlannedTable.Column column, boolean isKey) {
        String type = type(column);
        return SqlDialect.FLINK.quoted(column.name()) + " " + type
                + (isKey && !type.endsWith(" NOT NULL") ? " NULL" : "");
    }

    private static Map<String, String> optionsOfReaders(PlannedTable table) {
        Map<String, String> options = new TreeMap<>(table.options());
        options.keySet().removeIf(key -> !isForReaders(key));
        return options;
    }

    private static String options(PlannedTable table) {
        return optionsOfReaders(table).entrySet().stream()
                .map(option -> Token.literal(option.getKey()) + " = " + Token.literal(option.getValue()))
                .collect(Collectors.joining(", "));
    }

    /** A reader that starts before the writer creates the topic, so it needs {@code partitions} and {@code retention} as well. */
    private static boolean isForReaders(String option) {
        return List.of("connector", "topic", "partitions", "retention").contains(option)
                || option.matches("properties\\.(bootstrap\\.servers|security\\..*|sasl\\..*|ssl\\..*)");
    }

    public static String quoted(List<String> names) {
        return names.stream().map(SqlDialect.FLINK::quoted).collect(Collectors.joining(", "));
    }
}
