package io.millrace.sql.session;

import io.millrace.sql.edit.Editor;
import io.millrace.sql.table.Rows;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Tokens;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** {@code CREATE INDEX} on an editable table, as pandas sends it after {@code CREATE TABLE}. No result depends on it, so it only warns. */
final class SkippedIndex implements Prepared {
    private static final String TAG = "CREATE INDEX";

    private final Session session;
    private final Editor editor;
    private final String table;

    /** @param tokens those after the two words */
    SkippedIndex(Session session, Editor editor, Tokens tokens) {
        this.session = session;
        this.editor = editor;
        tokens.until(Set.of("on"));
        tokens.expect("on");
        tokens.take("only");
        tokens.take("public", ".");
        this.table = tokens.name();
    }

    @Override
    public Rows run(List<@Nullable Object> arguments) {
        editor.requireDdl(TAG);
        session.requireWritable(TAG);
        if (!editor.isEditable(table)) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "cannot create an index on \"" + table + "\"",
                    "Give a materialized view the option 'indexes' in its file.");
        }
        session.warn("No index is built: a query of the editable table " + table
                + " by other columns than its key reads all rows.");
        return Rows.done(TAG);
    }
}
