package io.millrace.connect.cdc;

import io.millrace.connect.cdc.SourceTable.Column;
import io.millrace.connect.cdc.SourceTable.Kind;
import io.millrace.data.NearestName;
import io.millrace.dataflow.TableDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Compares the columns that a table declares with those in the database. */
final class DeclaredColumns {
    /** With these, the user chooses the form of values, and the database's type no longer tells it. */
    private static final Pattern OWN_FORMS =
            Pattern.compile("debezium\\.((binary|hstore)\\.handling\\.mode|time\\.precision\\.mode|converters)");

    private DeclaredColumns() {}

    static List<Finding> check(TableDefinition declaration, List<SourceTable> tables) {
        return check(declaration, tables, null);
    }

    /**
     * Text may be declared as any type. But when a migration turns a column into text, its old declaration would lose the rows that no longer
     * fit, so the reader stops with the rows that it has.
     *
     * @param copied null if the table has not been copied
     */
    static List<Finding> check(TableDefinition declaration, List<SourceTable> tables, @Nullable CopiedSchema copied) {
        boolean checksTypes = declaration.options().keySet().stream().noneMatch(OWN_FORMS.asMatchPredicate());
        List<Finding> findings = new ArrayList<>();
        for (RowType.RowField declared : declaration.physicalType().getFields()) {
            for (SourceTable table : tables) {
                Column column = table.column(declared.getName()).orElse(null);
                if (column == null) {
                    findings.add(missing(declared.getName(), table));
                } else if (column.unreadable() != null) {
                    findings.add(column.unreadable());
                } else if (checksTypes
                        && (!fits(column.kind(), declared.getType())
                                || (isParsed(column, declared.getType())
                                        && (column.type().equals("uuid")
                                                || (copied != null && copied.hasChanged(column.name(), tables)))))) {
                    findings.add(Finding.inDeclaration(
                            "column " + column.name() + " of " + table.name() + " has type " + column.type()
                                    + ", which cannot be read as "
                                    + declared.getType().copy(true).asSummaryString(),
                            "Declare " + column.name() + " as " + suggestion(column.kind())
                                    + ", and CAST it in the query if you need another type."));
                }
            }
        }
        return findings;
    }

    private static boolean isParsed(Column column, LogicalType declared) {
        return (column.kind() == Kind.TEXT || column.kind() == Kind.OTHER)
                && declared.isAnyOf(LogicalTypeFamily.NUMERIC, LogicalTypeFamily.DATETIME);
    }

    private static Finding missing(String name, SourceTable table) {
        List<String> names = table.columns().stream().map(Column::name).toList();
        Optional<String> nearest = names.stream()
                .filter(other -> other.replace("_", "").equalsIgnoreCase(name.replace("_", "")))
                .findFirst()
                .or(() -> NearestName.of(name, names));
        return Finding.inDatabase(
                table.name() + " has no column " + name,
                nearest.map(other -> "Did you mean `" + other + "`?")
                        .orElse("Its columns are " + String.join(", ", names) + ". Remove " + name
                                + " from the declaration, or run: ALTER TABLE " + table.sqlName() + " ADD COLUMN "
                                + name + " ..."));
    }

    /** Whether values of a kind can fit a type at all. A single value that does not, such as too large a number, is a dead letter. */
    private static boolean fits(Kind kind, LogicalType type) {
        if (kind == Kind.OTHER || kind == Kind.PRINTED) {
            return kind == Kind.OTHER || PrintedValues.isAskedBy(type);
        }
        return switch (type.getTypeRoot()) {
            case BOOLEAN -> kind == Kind.BOOLEAN || kind == Kind.INTEGER || kind == Kind.TEXT;
            case TINYINT, SMALLINT, INTEGER, BIGINT -> kind == Kind.INTEGER || kind == Kind.TEXT;
            case DECIMAL, FLOAT, DOUBLE -> kind == Kind.INTEGER || kind == Kind.FRACTION || kind == Kind.TEXT;
            case BINARY, VARBINARY -> kind == Kind.BINARY;
            case DATE -> kind == Kind.DATE || kind == Kind.TEXT;
            case TIME_WITHOUT_TIME_ZONE -> kind == Kind.TIME || kind == Kind.TEXT;
            case TIMESTAMP_WITHOUT_TIME_ZONE ->
                kind == Kind.TIMESTAMP || kind == Kind.INSTANT || kind == Kind.DATE || kind == Kind.TEXT;
            case TIMESTAMP_WITH_LOCAL_TIME_ZONE -> kind == Kind.INSTANT || kind == Kind.TEXT;
            case ARRAY -> kind == Kind.ARRAY;
            case MAP, MULTISET, ROW -> false;
            default -> true;
        };
    }

    private static String suggestion(Kind kind) {
        return switch (kind) {
            case BOOLEAN, DATE -> kind.name();
            case INTEGER -> "BIGINT";
            case FRACTION -> "DECIMAL(p, s) or DOUBLE";
            case BINARY -> "BYTES";
            case TIME -> "TIME(3)";
            case TIMESTAMP -> "TIMESTAMP(6)";
            case INSTANT -> "TIMESTAMP_LTZ(6)";
            case ARRAY -> "ARRAY<...>";
            case PRINTED -> "that type, as another table of its feed does";
            case TEXT, OTHER -> "STRING";
        };
    }
}
