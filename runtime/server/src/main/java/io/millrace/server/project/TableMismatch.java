package io.millrace.server.project;

import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Compares the declaration by which a script reads a served table with the table that is written. */
final class TableMismatch {
    private static final Pattern ALL_COLUMNS = Pattern.compile("(?i)(SELECT|DISTINCT|[,./]) \\*(?! /)|NATURAL");

    private TableMismatch() {}

    /**
     * Why the reader would compute wrong rows; empty if it would not.
     *
     * @param isExact whether types and key have to be equal. A declaration that someone wrote may differ on purpose
     */
    static Optional<String> of(PlannedScript reader, PlannedTable declared, PlannedTable written, boolean isExact) {
        for (PlannedTable.Column column : declared.columns()) {
            if (column.kind() != PlannedTable.Kind.PHYSICAL || !isUsed(reader, column.name())) {
                continue;
            }
            Optional<PlannedTable.Column> actual = written.columns().stream()
                    .filter(each -> each.name().equals(column.name()))
                    .findFirst();
            if (actual.isEmpty()) {
                return Optional.of("The table " + written.name() + " has no column '" + column.name() + "'");
            } else if (isExact && !holds(column.type(), actual.get().type())) {
                return Optional.of("The column '" + column.name() + "' of " + written.name() + " is now "
                        + actual.get().type() + ", not " + column.type());
            }
        }
        if (isExact && !Set.copyOf(declared.primaryKey()).equals(Set.copyOf(written.primaryKey()))) {
            return Optional.of("The key of " + written.name() + " is now " + written.primaryKey() + ", not "
                    + declared.primaryKey());
        }
        return Optional.empty();
    }

    private static boolean holds(String declared, String written) {
        return written.equals(declared) || written.equals(declared + " NOT NULL") || written.contains("CHAR(0)");
    }

    /** Errs on the side of yes: the name occurs besides its declaration, or the script selects all columns of something. */
    private static boolean isUsed(PlannedScript reader, String column) {
        Pattern name = Pattern.compile("(?<![\\w$])" + Pattern.quote(column) + "(?![\\w$])");
        return name.matcher(reader.sql()).results().count() != 1
                || ALL_COLUMNS.matcher(reader.sql()).find();
    }
}
