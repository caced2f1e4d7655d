package io.millrace.app.pipeline;

import io.millrace.planner.PlannedScript;
import io.millrace.planner.SqlLexer;
import io.millrace.planner.SqlToken;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A file that was rolled back gets another plan when something that it uses changes. This tells whether it is still that file.
 *
 * @param held the version that runs in place of the undone one; null if its plan is gone
 */
record Rollback(PlannedScript undone, @Nullable PlannedScript held, Addresses addresses) {
    boolean holdsFor(PlannedScript ofFile) {
        return InputDeclarations.areOnlyDifference(undone, ofFile) || hasOtherDefinitions(ofFile);
    }

    /** Whether an edit of the file itself was undone and is still in it, but more than the columns of its inputs has changed elsewhere. */
    boolean hasOtherDefinitions(PlannedScript ofFile) {
        return held != null
                && ownText(undone).equals(ownText(ofFile))
                && !ownText(undone).equals(ownText(held))
                && !InputDeclarations.areOnlyDifference(undone, ofFile);
    }

    /** The tokens of its own file. A version is not stored again for an edit of comments or layout, so those must not count. */
    private List<String> ownText(PlannedScript script) {
        // A stored version has today's addresses where its file had their variables.
        String text = addresses.named(
                script.files().isEmpty() ? "" : script.files().get(0).text());
        try {
            return SqlLexer.tokens(text).stream().map(SqlToken::text).toList();
        } catch (SqlLexer.UnclosedException e) {
            return List.of(text);
        }
    }
}
