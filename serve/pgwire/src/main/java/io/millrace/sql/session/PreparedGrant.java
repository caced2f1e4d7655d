package io.millrace.sql.session;

import io.millrace.access.Access;
import io.millrace.access.Role;
import io.millrace.base.SearchPath;
import io.millrace.serve.log.LogUnavailableException;
import io.millrace.serve.rights.BrokerAcls;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.edit.Editor;
import io.millrace.sql.table.Rows;
import io.millrace.sql.table.SqlTables;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** {@code GRANT SELECT ON table TO users} and {@code REVOKE SELECT ON table FROM users}. They change the ACLs of the table's topic. */
final class PreparedGrant implements Prepared {
    private final Session session;
    private final Editor editor;
    private final boolean isGrant;

    /** Whether {@link #table} names a schema, and stands for all its tables. */
    private final boolean isSchema;

    private final Token table;
    private final List<String> readers = new ArrayList<>();

    PreparedGrant(Session session, Editor editor, Tokens tokens) {
        this.session = session;
        this.editor = editor;
        this.isGrant = tokens.next().is("grant");
        if (!tokens.take("select", "on")) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "only SELECT on a table can be granted and revoked",
                    "Write GRANT SELECT ON table TO user. 'millrace secure' sets roles.");
        }
        this.isSchema = tokens.take("all", "tables", "in", "schema");
        tokens.take("table");
        tokens.take("public", ".");
        this.table = tokens.peek();
        tokens.name();
        tokens.expect(isGrant ? "to" : "from");
        do {
            readers.add(tokens.take("public") ? BrokerAcls.PUBLIC : tokens.name());
        } while (tokens.take(","));
        tokens.expectEnd();
    }

    @Override
    public Rows run(List<@Nullable Object> arguments) {
        String tag = isGrant ? "GRANT" : "REVOKE";
        editor.require(Role.OPERATE, tag, table.text());
        session.requireAutocommit(tag);
        Access access = editor.access();
        BrokerAcls acls = editor.acls();
        if (acls == null || access == null || !access.guardsBroker()) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    tag + " needs users, and a broker in this process that asks them to log in",
                    "Run 'millrace secure', and start with --host or --secure. On another broker, put ACLs on the table's topic.");
        }
        List<TableDescriptor> tables = isSchema ? tablesOfSchema() : List.of(table());
        for (String reader : readers) {
            // A user who was removed can still be revoked.
            if (isGrant
                    && !reader.equals(BrokerAcls.PUBLIC)
                    && access.users().find(reader).isEmpty()) {
                throw new SqlFailure(
                        SqlState.UNKNOWN_SETTING,
                        "there is no user \"" + reader + "\"",
                        "'millrace secure' lists and adds users. A name with capital letters or dots needs double quotes.");
            }
        }
        tables.forEach(described -> change(acls, access, described, tag));
        return Rows.done(tag);
    }

    private void change(BrokerAcls acls, Access access, TableDescriptor described, String tag) {
        try {
            if (isGrant) {
                acls.grant(described.topic(), readers);
            } else {
                acls.revoke(described.topic(), readers);
                warnOfRemainingRights(acls, access, described);
            }
        } catch (LogUnavailableException e) {
            throw new SqlFailure(SqlState.SQL_UNAVAILABLE, String.valueOf(e.getMessage()), "Run the statement again.");
        }
        editor.audit(tag, described.name(), String.join(", ", readers));
    }

    private List<TableDescriptor> tablesOfSchema() {
        Set<String> schemas = session.names().schemas();
        if (!schemas.contains(table.text()) && !table.text().equals(SearchPath.PUBLIC)) {
            throw new SqlFailure(
                    SqlState.UNKNOWN_SCHEMA, "schema \"" + table.text() + "\" does not exist", null, table.offset());
        }
        return session.tables()
                .descriptors()
                .filter(each -> SearchPath.schemaOf(each.name(), schemas).equals(table.text()))
                .toList();
    }

    private TableDescriptor table() {
        List<TableDescriptor> all = session.tables().descriptors().toList();
        return all.stream()
                .filter(one -> one.name().equals(table.text()))
                .findFirst()
                .or(() -> all.stream()
                        .filter(one -> one.name().equalsIgnoreCase(table.text()))
                        .findFirst())
                .orElseThrow(() -> SqlTables.unknown(
                        table.text(), all.stream().map(TableDescriptor::name).toList(), table.offset()));
    }

    private void warnOfRemainingRights(BrokerAcls acls, Access access, TableDescriptor described) {
        for (String reader : readers) {
            if (acls.of(access, reader, editor.address()).policiesOf(described) != null) {
                session.warn(reader + " can still read " + described.name()
                        + ": as an operator, through PUBLIC, or by another ACL.");
            }
        }
    }
}
