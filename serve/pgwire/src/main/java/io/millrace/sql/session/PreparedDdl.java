package io.millrace.sql.session;

import io.millrace.base.SearchPath;
import io.millrace.plan.OnChange;
import io.millrace.serve.log.LogUnavailableException;
import io.millrace.serve.rights.BrokerAcls;
import io.millrace.sql.edit.Editor;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.edit.RowExpression;
import io.millrace.sql.table.Rows;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code CREATE}, {@code DROP} or {@code ALTER} of a definition. It is in the project's dialect, so the project gets the client's
 * text and not its tokens. A change takes effect at once, and is undone by a rollback or a crash. What deletes or
 * replaces a file needs autocommit.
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
            "sequence",
            "index",
            "extension",
            "statistics",
            "trigger",
            "event trigger",
            "procedure",
            "rule",
            "policy");

    private final Session session;
    private final List<Token> statement;
    private final Writes writes;
    private final Editor editor;
    private final Token verb;
    private final boolean isReversible;
    private final String tag;
    private final String text;

    PreparedDdl(Session session, Writes writes, List<Token> statement, String text) {
        this.session = session;
        this.writes = writes;
        this.editor = writes.editor();
        this.verb = statement.get(0);
        this.statement = statement;
        int size = statement.size();
        boolean renames = size > 3
                && statement.get(size - 3).is("rename")
                && statement.get(size - 2).is("to");
        this.isReversible = verb.is("drop")
                ? statement.get(1).is("index")
                : !renames && !new Tokens(statement).take("create", "or");
        this.tag = (verb.text() + " " + kind(statement)).strip().toUpperCase(Locale.ROOT);
        this.text = text;
    }

    static boolean matches(List<Token> statement) {
        return kind(statement) != null;
    }

    private static @Nullable String kind(List<Token> statement) {
        Tokens tokens = new Tokens(statement);
        if (tokens.takeAny("comment", "do")) {
            return "";
        } else if (!tokens.takeAny("create", "drop", "alter")) {
            return null;
        }
        tokens.take("or", "replace");
        tokens.takeAny("unique", "unlogged", "constraint");
        return KINDS.stream()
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
        alteredTable().filter(editor::isEditable).ifPresent(table -> writes.lockTable(tag, table, true));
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
        if (defined.uncommitted() != null) {
            writes.enlist(
                    defined.uncommitted(),
                    () -> editor.audit(tag.replace("CREATE", "DROP"), defined.name(), "rollback"));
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

    /** It is locked before the project is, since the transaction that has it may send DDL too. */
    private Optional<String> alteredTable() {
        Tokens tokens = new Tokens(statement);
        if (tokens.take("create", "unique")) {
            tokens.until(Set.of("on"));
            tokens.take("on");
        } else if (!isReversible || !tokens.take("alter", "table")) {
            return Optional.empty();
        }
        tokens.take("if", "exists");
        tokens.take("only");
        return session.names().resolve(tokens.path());
    }

    @Override
    public void requireExclusive(String table) {
        if (writes.pending().hasChanged(table)) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "cannot alter \"" + table + "\" in the transaction that has written its rows",
                    "Commit them first.");
        }
        writes.lockTable(tag, table, false);
    }

    @Override
    public String transactionId() {
        return writes.pending().transactionId();
    }

    @Override
    public boolean isInTransactionBlock() {
        return session.transaction().isOpen();
    }

    @Override
    public RowExpression.Environment environment() {
        return session.functions();
    }
}
