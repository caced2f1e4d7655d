package io.millrace.sql.session;

import io.millrace.sql.edit.Editor;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.table.Rows;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** {@code CREATE} or {@code DROP MATERIALIZED VIEW}. It is Flink SQL, so the project gets the client's text and not its tokens. */
final class PreparedDdl implements Prepared {
    private final Session session;
    private final Editor editor;
    private final Token verb;
    private final String text;

    PreparedDdl(Session session, Editor editor, Token verb, String text) {
        this.session = session;
        this.editor = editor;
        this.verb = verb;
        this.text = text;
    }

    static boolean matches(List<Token> statement) {
        Tokens tokens = new Tokens(statement);
        return (tokens.take("create", "or", "replace") || tokens.takeAny("create", "drop"))
                && tokens.take("materialized", "view");
    }

    @Override
    public Rows run(List<@Nullable Object> arguments) {
        String tag = verb.text().toUpperCase(Locale.ROOT) + " MATERIALIZED VIEW";
        editor.requireDdl(tag);
        session.requireAutocommit(tag);
        ProjectEdits.Defined defined;
        try {
            defined = editor.project().define(text, session::checkCanceled);
        } catch (SqlFailure e) {
            throw e.offset() < 0
                    ? e
                    : new SqlFailure(e.state(), String.valueOf(e.getMessage()), e.hint(), verb.offset() + e.offset());
        }
        defined.warnings().forEach(session::warn);
        editor.audit(tag, defined.name(), null);
        return Rows.done(tag);
    }
}
