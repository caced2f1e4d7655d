package io.millrace.sql.session;

import io.millrace.access.Access;
import io.millrace.access.Role;
import io.millrace.base.RowPolicy;
import io.millrace.base.SearchPath;
import io.millrace.base.privileges.Privilege;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.PrivilegeStatement;
import io.millrace.planner.postgres.syntax.PrivilegeStatement.Change;
import io.millrace.planner.postgres.syntax.PrivilegeStatement.Scope;
import io.millrace.serve.log.LogUnavailableException;
import io.millrace.serve.rights.BrokerAcls;
import io.millrace.serve.rights.UserRights;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.edit.Editor;
import io.millrace.sql.table.Rows;
import io.millrace.sql.table.SqlTables;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A statement about roles or privileges. It is DDL, and changes the project's files. Where those are read-only, {@code SELECT} on served tables is granted and
 * revoked in the ACLs of their topics, as in earlier releases.
 */
final class PreparedGrant implements Prepared {
    private final Session session;

    private final Editor editor;
    private final PreparedDdl ddl;
    private final PrivilegeStatement statement;

    PreparedGrant(Session session, Writes writes, List<Token> tokens, String text) {
        this.session = session;

        this.editor = writes.editor();
        this.ddl = new PreparedDdl(session, writes, tokens, text);
        try {
            this.statement = PrivilegeStatement.parse(text, 0);
        } catch (Refusal e) {
            throw new SqlFailure(
                    SqlState.SYNTAX,
                    String.valueOf(e.getMessage()),
                    e.hint(),
                    tokens.get(0).start() + e.at().start());
        }
    }

    @Override
    public Rows run(List<@Nullable Object> arguments) {
        Change change = statement instanceof Change own
                        && own.privileges().contains(Privilege.SELECT)
                        && !own.scope().isDefault()
                ? own
                : null;
        if (change != null && !editor.project().canChangeFiles()) {
            return changeAcls(change);
        }
        // Local clients could always do this on a server with logins.
        if (editor.access() == null) {
            editor.requireDdl(ddl.tag());
        }
        editor.require(Role.OPERATE, ddl.tag(), "project");
        Rows done = ddl.define(detail());
        if (change != null && change.isGrant() && change.grantees().contains(RowPolicy.PUBLIC)) {
            openAcls(change);
        }
        return done;
    }

    private @Nullable String detail() {
        if (statement instanceof Change change) {
            return change.sql();
        } else if (statement instanceof PrivilegeStatement.Membership membership) {
            return membership.sql();
        }
        return statement instanceof PrivilegeStatement.CreateRole role ? role.sql() : null;
    }

    /** A grant to {@code PUBLIC} does not override ACLs. */
    private void openAcls(Change change) {
        BrokerAcls acls = editor.acls();
        Access access = editor.access();
        if (acls == null || access == null || !access.guardsBroker()) {
            return;
        }
        for (TableDescriptor table : tables(change, false)) {
            if (available(() -> acls.restricts(table.topic()))) {
                session.requireAutocommit("GRANT TO PUBLIC on a table with ACLs");
                store(acls, true, table, List.of(BrokerAcls.PUBLIC));
            }
        }
    }

    private Rows changeAcls(Change change) {
        String tag = ddl.tag();
        editor.require(Role.OPERATE, tag, "project");
        session.requireAutocommit(tag);
        Access access = editor.access();
        BrokerAcls acls = editor.acls();
        if (acls == null
                || access == null
                || !access.guardsBroker()
                || change.privileges().size() > 1) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "the project's files are read-only, so only SELECT on served tables can be changed, on a broker in this process that has users",
                    "Write the statement into a file of the project.");
        }
        List<TableDescriptor> tables = tables(change, true);
        List<String> readers = change.grantees().stream()
                .map(role -> role.equals(RowPolicy.PUBLIC) ? BrokerAcls.PUBLIC : role)
                .toList();
        for (String reader : readers) {
            // A user who was removed can still be revoked.
            if (change.isGrant()
                    && !reader.equals(BrokerAcls.PUBLIC)
                    && access.users().find(reader).isEmpty()) {
                throw new SqlFailure(
                        SqlState.UNKNOWN_SETTING,
                        "there is no user \"" + reader + "\"",
                        "'millrace secure' lists and adds users. The project's files are read-only, so roles cannot be named here.");
            }
        }
        for (TableDescriptor table : tables) {
            store(acls, change.isGrant(), table, readers);
            editor.audit(tag, table.name(), String.join(", ", readers));
            for (String reader : readers) {
                boolean isPublic = reader.equals(BrokerAcls.PUBLIC);
                UserRights rights = isPublic
                        ? acls.as(access, RowPolicy.PUBLIC, Role.READ, editor.address())
                        : acls.of(access, reader, editor.address());
                if (rights.mayKnowOf(table) != change.isGrant()) {
                    session.warn((isPublic ? "PUBLIC" : reader)
                            + (change.isGrant() ? " still cannot read " : " can still read ") + table.name()
                            + ", because of its role, the project's files, PUBLIC or another ACL.");
                }
            }
        }
        return Rows.done(tag);
    }

    private static void store(BrokerAcls acls, boolean isGrant, TableDescriptor table, List<String> readers) {
        var unused = available(() -> {
            if (isGrant) {
                acls.grant(table.topic(), readers);
            } else {
                acls.revoke(table.topic(), readers);
            }
            return true;
        });
    }

    private static boolean available(BooleanSupplier request) {
        try {
            return request.getAsBoolean();
        } catch (LogUnavailableException e) {
            throw new SqlFailure(SqlState.SQL_UNAVAILABLE, String.valueOf(e.getMessage()), "Run the statement again.");
        }
    }

    /** @param needsAll whether it fails for a name that is not a served table's or a schema's */
    private List<TableDescriptor> tables(Change change, boolean needsAll) {
        Set<String> schemas = session.names().schemas();
        List<TableDescriptor> all = session.tables().descriptors().toList();
        List<String> names = all.stream().map(TableDescriptor::name).toList();
        List<TableDescriptor> found = new ArrayList<>();
        for (List<String> written : change.objects()) {
            if (change.scope() == Scope.ALL_TABLES) {
                String schema = written.get(0);
                if (needsAll && !schemas.contains(schema) && !schema.equals(SearchPath.PUBLIC)) {
                    throw new SqlFailure(SqlState.UNKNOWN_SCHEMA, "schema \"" + schema + "\" does not exist");
                }
                all.stream()
                        .filter(each ->
                                SearchPath.schemaOf(each.name(), schemas).equals(schema))
                        .forEach(found::add);
                continue;
            }
            String name = session.names()
                    .path()
                    .resolve(written, schemas, names::contains)
                    .orElse(String.join(".", written));
            Optional<TableDescriptor> table = all.stream()
                    .filter(each -> each.name().equalsIgnoreCase(name))
                    .max(Comparator.comparing(each -> each.name().equals(name)));
            if (table.isEmpty() && needsAll) {
                throw SqlTables.unknown(name, names, -1);
            }
            table.ifPresent(found::add);
        }
        return found;
    }
}
