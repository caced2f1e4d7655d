package io.millrace.sql.session;

import io.millrace.base.SearchPath;
import io.millrace.serve.log.LogUnavailableException;
import io.millrace.serve.rights.BrokerAcls;
import io.millrace.sql.edit.Editor;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.table.Rows;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code CREATE}, {@code DROP} or {@code ALTER} of a table, view or function. It is in the project's dialect, so the project gets the client's
 * text and not its tokens. Files have no transactions: a CREATE takes effect at once and is undone by a rollback, and the others need
 * autocommit.
 */
final class PreparedDdl implements Prepared, ProjectEdits.DdlClient {

    private final Session session;
    private final Writes writes;
    private final Editor editor;
    private final Token verb;
    private final boolean isReversible;
    private final String tag;
    private final String text;
    private boolean isUndoing;

    PreparedDdl(Session session, Writes writes, List<Token> statement, String text) {
        this.session = session;
        this.writes = writes;
        this.editor = writes.editor();
        this.verb = statement.get(0);
        this.isReversible = verb.is("create") && !statement.get(1).is("or");
        this.tag = (verb.text() + " " + kind(statement)).toUpperCase(Locale.ROOT);
        this.text = text;
    }

    static boolean matches(List<Token> statement) {
        return kind(statement) != null;
    }

    private static @Nullable String kind(List<Token> statement) {
        Tokens tokens = new Tokens(statement);
        if (!tokens.take("create", "or", "replace") && !tokens.takeAny("create", "drop", "alter")) {
            return null;
        }
        return Stream.of("table", "view", "materialized view", "function", "schema")
                .filter(kind -> tokens.take(kind.split(" ")))
                .findFirst()
                .orElse(null);
    }

    @Override
    public Rows run(List<@Nullable Object> arguments) {
        editor.requireDdl(tag);
        session.requireWritable(tag);
        if (!isReversible) {
            session.requireAutocommit(verb.is("create") ? tag.replace("CREATE", "CREATE OR REPLACE") : tag);
            writes.keepDefinitions();
        }
        writes.pending().giveUpTurn();
        ProjectEdits.Defined defined;
        try {
            defined = editor.project().define(text, this);
        } catch (SqlFailure e) {
            throw e.offset() < 0
                    ? e
                    : new SqlFailure(e.state(), String.valueOf(e.getMessage()), e.hint(), verb.offset() + e.offset());
        }
        defined.warnings().forEach(session::warn);
        editor.audit(tag, defined.name(), null);
        String undo = defined.undo();
        if (undo != null) {
            writes.onRollback(() -> undo(undo, defined.name()));
        }
        return Rows.done(tag);
    }

    private void undo(String statement, String name) {
        isUndoing = true;
        try {
            editor.project().define(statement, this);
            editor.audit(tag.replace("CREATE", "DROP"), name, "rollback");
        } catch (RuntimeException e) {
            session.warn("The rollback has not removed " + name + ": " + e.getMessage());
        } finally {
            isUndoing = false;
        }
    }

    @Override
    public void checkCanceled() {
        if (!isUndoing) {
            session.checkCanceled();
        }
    }

    @Override
    public void copyRights(String fromTopic, String toTopic) {
        BrokerAcls acls = editor.acls();
        try {
            if (acls != null) {
                acls.copy(fromTopic, toTopic);
            }
        } catch (LogUnavailableException e) {
            throw new SqlFailure(SqlState.SQL_UNAVAILABLE, String.valueOf(e.getMessage()), "Run the statement again.");
        }
    }

    @Override
    public SearchPath searchPath() {
        return isUndoing ? SearchPath.DEFAULT : session.names().path();
    }
}
