package io.millrace.planner;

import org.apache.flink.table.annotation.ArgumentHint;
import org.apache.flink.table.annotation.ArgumentTrait;
import org.apache.flink.table.annotation.DataTypeHint;
import org.apache.flink.table.annotation.StateHint;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.functions.ChangelogFunction;
import org.apache.flink.table.functions.ProcessTableFunction;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/**
 * Numbers equal rows from 1, in a table that is partitioned by all its columns. Flink runs this class; the native engine has an operator
 * for it. Stored plans contain its name: see {@code RowOrdinals.FUNCTION}.
 */
@DataTypeHint("ROW<`" + RowOrdinalsFunction.COLUMN + "` BIGINT NOT NULL>")
public final class RowOrdinalsFunction extends ProcessTableFunction<Row> implements ChangelogFunction {
    private static final long serialVersionUID = 1;

    static final String COLUMN = "$n";

    /** The state of a row. Flink removes it when its field is null. */
    public static final class Copies {
        public @Nullable Long count;
    }

    public void eval(
            @StateHint(ttl = "0") Copies copies,
            @ArgumentHint({
                        ArgumentTrait.SET_SEMANTIC_TABLE,
                        ArgumentTrait.SUPPORT_UPDATES,
                        ArgumentTrait.REQUIRE_UPDATE_BEFORE,
                        ArgumentTrait.REQUIRE_FULL_DELETE
                    })
                    Row input) {
        long count = copies.count == null ? 0 : copies.count;
        if (input.getKind() == RowKind.INSERT || input.getKind() == RowKind.UPDATE_AFTER) {
            collect(Row.ofKind(RowKind.INSERT, ++count));
        } else if (count > 0) {
            collect(Row.ofKind(RowKind.DELETE, count--));
        }
        copies.count = count == 0 ? null : count;
    }

    @Override
    public ChangelogMode getChangelogMode(ChangelogContext context) {
        return ChangelogMode.all();
    }
}
