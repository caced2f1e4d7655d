package io.millrace.connect.cdc;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.connect.cdc.SourceTable.Column;
import io.millrace.connect.cdc.SourceTable.Kind;
import io.millrace.dataflow.TableDefinition;
import io.millrace.plan.postgres.TextType;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/** Finds the columns whose declared type takes the database's values, but changes them or their meaning. */
final class Conversions {
    private static final Pattern DECIMAL = Pattern.compile("(?:numeric|decimal)\\((\\d+),(\\d+)\\).*");
    private static final Pattern TIME =
            Pattern.compile("(?:time|timestamp|datetime)(?:\\((\\d)\\))?( with.*)?(?:\\[])?");
    private static final String OR_IGNORE =
            ", or accept this with '" + DatabaseOptions.IGNORE_CONVERSIONS.key() + "' = 'true'.";

    /** Numbers are rounded. */
    final List<Finding> rounded = new ArrayList<>();

    /** Values are kept, and compare differently. */
    final List<Finding> reinterpreted = new ArrayList<>();

    /** Values get the lower precision or range that the declaration asks for, as an event time has to. */
    final List<Finding> coarsened = new ArrayList<>();

    /** @param places by column, the most decimal places that a value has had */
    Conversions(TableDefinition declaration, List<SourceTable> tables, Map<String, Integer> places) {
        if (Boolean.parseBoolean(declaration.options().get(DatabaseOptions.IGNORE_CONVERSIONS.key()))) {
            return;
        }
        for (RowType.RowField field : declaration.physicalType().getFields()) {
            for (SourceTable table : tables) {
                table.column(field.getName())
                        .ifPresent(column ->
                                check(table, column, element(field.getType()), places.getOrDefault(column.name(), 0)));
            }
        }
    }

    private static LogicalType element(LogicalType type) {
        return type instanceof ArrayType array ? element(array.getElementType()) : type;
    }

    private void check(SourceTable table, Column column, LogicalType declared, int placesSeen) {
        String subject = "column " + column.name() + " of " + table.name() + " has type " + column.type();
        String fix = "Declare it with that type" + OR_IGNORE;
        Matcher time = TIME.matcher(column.type());
        if (declared instanceof DecimalType decimal && Math.max(placesSeen, scale(column)) > decimal.getScale()) {
            rounded.add(Finding.inDeclaration(
                    subject + ", and its values are rounded to the declared " + decimal.getScale() + " decimal places",
                    "Declare it with " + Math.max(placesSeen, scale(column)) + " places" + OR_IGNORE));
        } else if (declared.is(LogicalTypeRoot.FLOAT) && column.type().startsWith("double")) {
            rounded.add(Finding.inDeclaration(subject + ", and its values are rounded to single precision", fix));
        } else if (declared.is(LogicalTypeFamily.APPROXIMATE_NUMERIC)
                && !column.type().matches("(real|float|double|smallint|tinyint).*")) {
            coarsened.add(Finding.inDeclaration(
                    subject + ", and is read as a floating-point number, which may lose digits", fix));
        } else if (declared.isAnyOf(LogicalTypeFamily.TIME, LogicalTypeFamily.TIMESTAMP) && time.matches()) {
            // Without a precision, PostgreSQL has microseconds and MySQL seconds.
            int digits = time.group(1) != null ? Integer.parseInt(time.group(1)) : time.group(2) != null ? 6 : 0;
            if (digits > LogicalTypeChecks.getPrecision(declared)) {
                coarsened.add(Finding.inDeclaration(
                        subject + ", and is read with " + LogicalTypeChecks.getPrecision(declared) + " of its " + digits
                                + " fractional digits",
                        (declared.is(LogicalTypeFamily.TIME)
                                        ? "Declare it as text"
                                        : "Declare more digits unless it is an event time")
                                + OR_IGNORE));
            }
        } else if (declared.is(LogicalTypeFamily.INTEGER_NUMERIC)
                && !declared.is(LogicalTypeRoot.BIGINT)
                && column.type().startsWith("bigint")) {
            coarsened.add(Finding.inDeclaration(
                    subject + ", so rows with values beyond the declared type become dead letters", fix));
        } else if (column.comparison() != null
                && declared.is(LogicalTypeFamily.CHARACTER_STRING)
                && TextType.of(declared)
                        .filter(type -> type.family() == column.comparison())
                        .isEmpty()) {
            reinterpreted.add(Finding.inDeclaration(
                    subject + ", but is declared as text, which compares and sorts differently",
                    "Declare it with that type in PostgreSQL's dialect" + OR_IGNORE));
        }
    }

    /** 0 for a type that cannot be declared exactly. Its values are judged instead. */
    private static int scale(Column column) {
        Matcher decimal = DECIMAL.matcher(column.type());
        return decimal.matches() && Integer.parseInt(decimal.group(1)) <= DecimalType.MAX_PRECISION
                ? Integer.parseInt(decimal.group(2))
                : 0;
    }

    /** The columns whose {@link #places} have to be counted. */
    static List<String> withFreeScale(List<SourceTable> tables) {
        return tables.stream()
                .flatMap(table -> table.columns().stream())
                .filter(column ->
                        column.kind() == Kind.FRACTION || column.kind() == Kind.INTEGER || column.kind() == Kind.ARRAY)
                .filter(column -> scale(column) == 0
                        && !column.type().matches("((tiny|small|medium|big)?int(eger)?|text|uuid|character)\\b.*"))
                .map(Column::name)
                .distinct()
                .toList();
    }

    /** The decimal places of a number without its trailing zeros, or the most in an array of numbers. */
    static int places(JsonNode value) {
        if (value.isArray()) {
            return value.valueStream().mapToInt(Conversions::places).max().orElse(0);
        }
        String text = value.asText();
        try {
            return text.indexOf('.') < 0
                    ? 0
                    : new BigDecimal(text).stripTrailingZeros().scale();
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}
