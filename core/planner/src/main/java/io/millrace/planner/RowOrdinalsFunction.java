package io.millrace.planner;

import org.apache.flink.table.annotation.ArgumentHint;
import org.apache.flink.table.annotation.ArgumentTrait;
import org.apache.flink.table.annotation.DataTypeHint;
import org.apache.flink.table.annotation.StateHint;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.functions.ChangelogFunction;
import org.apache.flink.table.functions.ProcessTableFunction;
import org.apache.flink.types.Row;
import org.jspecify.annotations.Nullable;

/**
 * Numbers equal rows from 1, in a table that is partitioned by all its columns. Flink's validator reads the signature, and the engine has an operator
 * for it. Stored plans contain its name: see {@code RowOrdinals.FUNCTION}.
 */
@DataTypeHint("ROW<`" + RowOrdinalsFunction.COLUMN + "` BIGINT NOT NULL>")
public final class RowOrdinalsFunction extends ProcessTableFunction<Row> implements ChangelogFunction {
    private static final long serialVersionUID = 1;

    static final String COLUMN = "$n";

    /** The state of a row, which is a part of the signature in stored plans. */
    public static final class Copies {
        public @Nullable Long count;
    }

    @SuppressWarnings("DoNotCallSuggester")
    public void eval(
            @StateHint(ttl = "0") Copies copies,
            @ArgumentHint({
                        ArgumentTrait.SET_SEMANTIC_TABLE,
                        ArgumentTrait.SUPPORT_UPDATES,
                        ArgumentTrait.REQUIRE_UPDATE_BEFORE,
                        ArgumentTrait.REQUIRE_FULL_DELETE
                    })
                    Row input) {
        throw new UnsupportedOperationException("Only the engine numbers rows");
    }

    @Override
    public ChangelogMode getChangelogMode(ChangelogContext context) {
        return ChangelogMode.all();
    }
}
