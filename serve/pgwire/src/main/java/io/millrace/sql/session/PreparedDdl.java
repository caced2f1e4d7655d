package io.millrace.sql.session;

import io.millrace.base.SearchPath;
import io.millrace.plan.OnChange;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Tokens;
import io.millrace.serve.log.LogUnavailableException;
import io.millrace.serve.rights.BrokerAcls;
import io.millrace.sql.edit.Editor;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.edit.RowExpression;
import io.millrace.sql.table.Rows;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code CREATE}, {@code DROP} or {@code ALTER} of a definition. It is in the project's dialect, so the project gets the client's
 * text and not its tokens. A change takes effect when its transaction commits. {@code RENAME TO} needs autocommit.
 */
final class PreparedDdl implements Prepared, ProjectEdits.DdlClient {

    /** With those that the project refuses by name. */
    private static final List<String> KINDS = List.of(
            "table",
            "view",
            "materialized view",
            "function",
            "schema",
            "type",
            "domain",
            "collation",
            "sequence",
            "index",
            "extension",
            "statistics",
            "trigger",
            "event trigger",
            "procedure",
            "rule",
            "policy",
            "role",
            "default privileges");

    private final Session session;

    private final Writes writes;
    private final Editor editor;
    private final Token verb;
    private final boolean renames;
    private final String tag;
    private final String text;

    PreparedDdl(Session session, Writes writes, List<Token> statement, String text) {
        this.session = session;
        this.writes = writes;
        this.editor = writes.editor();
        this.verb = statement.get(0);

        int size = statement.size();
        this.renames = size > 3
                && statement.get(size - 3).is("rename")
                && statement.get(size - 2).is("to");

        this.tag = (verb.text() + " " + kind(statement)).strip().toUpperCase(Locale.ROOT);
        this.text = text;
    }

    static boolean matches(List<Token> statement) {
        return kind(statement) != null;
    }

    private static @Nullable String kind(List<Token> statement) {
        Tokens tokens = new Tokens(statement);
        if (tokens.acceptAny("comment", "do", "grant", "revoke")) {
            return "";
        } else if (!tokens.acceptAny("create", "drop", "alter")) {
            return null;
        }
        tokens.accept("or", "replace");
        tokens.acceptAny("unique", "unlogged", "constraint");
        return KINDS.stream()
                .filter(kind -> tokens.accept(kind.split(" ")))
                .findFirst()
                .orElse(null);
    }

    @Override
    public Rows run(List<@Nullable Object> arguments) {
        editor.requireDdl(tag);
        return define(null);
    }

    String tag() {
        return tag;
    }

    /** @param detail for the audit log */
    Rows define(@Nullable String detail) {
        session.requireWritable(tag);
        if (renames) {
            session.requireAutocommit(tag + " ... RENAME TO");
        }
        writes.pending().giveUpTurn();

        ProjectEdits.Defined defined;
        try {
            defined = writes.pending().beginDdl().define(text, this);
        } catch (SqlFailure e) {
            throw e.offset() < 0
                    ? e
                    : new SqlFailure(e.state(), String.valueOf(e.getMessage()), e.hint(), verb.start() + e.offset());
        }
        if (!defined.newKeys().isEmpty()) {
            writes.foreignKeys().validate(defined.name(), defined.newKeys());
        }
        defined.warnings().forEach(session::warn);
        writes.pending().auditDdl(tag, defined.name(), detail);
        if (renames) {
            writes.commit();
        }
        return Rows.done(tag);
    }

    @Override
    public void requirePython() {
        editor.requirePython();
    }

    @Override
    public void checkCanceled() {
        session.checkCanceled();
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
        return session.names().path();
    }

    @Override
    public OnChange onChange() {
        return OnChange.valueOf(session.settings()
                .get(Settings.ON_CHANGE)
                .toUpperCase(Locale.ROOT)
                .replace('-', '_'));
    }

    @Override
    public Set<String> redefining() {
        return Stream.of(session.settings().get(Settings.REDEFINING).split(","))
                .map(name -> name.strip().replaceFirst("^public\\.", ""))
                .collect(Collectors.toSet());
    }

    @Override
    public boolean tryLock(String table) {
        return writes.pending().lockTable(table, null);
    }

    @Override
    public void lock(String table) {
        var unused = writes.pending().lockTable(table, writes.waiting());
    }

    @Override
    public Collection<ProjectEdits.Change> writesTo(String table) {
        return writes.pending().changesOf(table);
    }

    @Override
    public void forgetWrites(String table) {
        writes.pending().forget(table);
    }

    @Override
    public RowExpression.Environment environment() {
        return session.functions();
    }
}
