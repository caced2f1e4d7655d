package io.millrace.connect.cdc;

import io.millrace.connect.cdc.SourceTable.Column;
import io.millrace.dataflow.TableDefinition;
import io.millrace.plan.postgres.TextType;
import java.util.ArrayList;
import java.util.List;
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
    private static final int EVENT_TIME_DIGITS = 3;
    private static final String OR_IGNORE =
            ", or accept this with '" + DatabaseOptions.IGNORE_CONVERSIONS.key() + "' = 'true'.";

    /** The declared type is narrower than the column's, so the table is not read. */
    final List<Finding> narrowed = new ArrayList<>();

    /** Values are kept, and compare differently. */
    final List<Finding> reinterpreted = new ArrayList<>();

    /** Values get the lower precision that the declaration asks for, as an event time has to. */
    final List<Finding> coarsened = new ArrayList<>();

    Conversions(TableDefinition declaration, List<SourceTable> tables) {
        if (Boolean.parseBoolean(declaration.options().get(DatabaseOptions.IGNORE_CONVERSIONS.key()))) {
            return;
        }
        for (RowType.RowField field : declaration.physicalType().getFields()) {
            for (SourceTable table : tables) {
                table.column(field.getName()).ifPresent(column -> check(table, column, element(field.getType())));
            }
        }
    }

    private static LogicalType element(LogicalType type) {
        return type instanceof ArrayType array ? element(array.getElementType()) : type;
    }

    private void check(SourceTable table, Column column, LogicalType declared) {
        String subject = "column " + column.name() + " of " + table.name() + " has type " + column.type();
        String fix = "Declare it with that type" + OR_IGNORE;
        Matcher time = TIME.matcher(column.type());
        if (declared instanceof DecimalType decimal && scale(column) > decimal.getScale()) {
            narrowed.add(Finding.inDeclaration(
                    subject + ", whose values would be rounded to the declared " + decimal.getScale()
                            + " decimal places",
                    "Declare it with " + scale(column) + " places" + OR_IGNORE));
        } else if (declared.is(LogicalTypeRoot.FLOAT) && column.type().startsWith("double")) {
            narrowed.add(Finding.inDeclaration(subject + ", whose values would be rounded to single precision", fix));
        } else if (declared.is(LogicalTypeFamily.APPROXIMATE_NUMERIC)
                && !column.type().matches("(real|float|double|smallint|tinyint).*")) {
            coarsened.add(Finding.inDeclaration(
                    subject + ", and is read as a floating-point number, which may lose digits", fix));
        } else if (declared.isAnyOf(LogicalTypeFamily.TIME, LogicalTypeFamily.TIMESTAMP) && time.matches()) {
            // Without a precision, PostgreSQL has microseconds and MySQL seconds.
            int digits = time.group(1) != null ? Integer.parseInt(time.group(1)) : time.group(2) != null ? 6 : 0;
            int kept = LogicalTypeChecks.getPrecision(declared);
            if (kept < Math.min(digits, EVENT_TIME_DIGITS)) {
                narrowed.add(Finding.inDeclaration(
                        subject + ", whose values would be cut to " + kept + " fractional digits", fix));
            } else if (kept < digits && declared.is(LogicalTypeFamily.TIMESTAMP)) {
                coarsened.add(Finding.inDeclaration(
                        subject + ", and is read with " + kept + " of its " + digits + " fractional digits",
                        "Declare more digits unless it is an event time" + OR_IGNORE));
            }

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

    /** 0 for a type that cannot be declared exactly. A value with more places is then an error of its row. */
    private static int scale(Column column) {
        Matcher decimal = DECIMAL.matcher(column.type());
        return decimal.matches() && Integer.parseInt(decimal.group(1)) <= DecimalType.MAX_PRECISION
                ? Integer.parseInt(decimal.group(2))
                : 0;
    }
}
