package io.millrace.sql.edit;

import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.List;

/** What one row has in one unique constraint. */
public record UniqueValue(TableRules.Unique constraint, List<String> parts) {
    public SqlFailure duplicate() {
        return duplicate(constraint.name(), toString());
    }

    static SqlFailure duplicate(String constraint, String key) {
        return new SqlFailure(
                        SqlState.UNIQUE_VIOLATION,
                        "duplicate key value violates unique constraint \"" + constraint + "\"",
                        "Key " + key + " already exists.")
                .ofConstraint(constraint);
    }

    @Override
    public String toString() {
        return "(" + String.join(", ", constraint.keys()) + ")=(" + String.join(", ", parts) + ")";
    }
}
