package io.millrace.sql.edit;

import io.millrace.access.Access;
import io.millrace.access.Audit;
import io.millrace.access.AuditEntry;
import io.millrace.access.Role;
import io.millrace.access.User;
import io.millrace.serve.rights.BrokerAcls;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client that may ask for changes.
 *
 * @param user with the role that it has now; null if the client was not asked to log in
 * @param access null if the server has no users
 * @param acls those of the broker; null if it has none
 * @param limit what {@code SET ROLE} has left the client
 */
public record Editor(
        ProjectEdits project,
        Supplier<@Nullable User> user,
        String address,
        @Nullable Access access,
        @Nullable BrokerAcls acls,
        Supplier<Role> limit) {
    public Editor(
            ProjectEdits project,
            Supplier<@Nullable User> user,
            String address,
            @Nullable Access access,
            @Nullable BrokerAcls acls) {
        this(project, user, address, access, acls, () -> Role.OPERATE);
    }

    public Editor limitedTo(Supplier<Role> role) {
        return new Editor(project, user, address, access, acls, role);
    }

    /** Fails unless the client has a role, or needs no login. */
    public void require(Role role, String action, String target) {
        User known = user.get();
        if (known != null && !known.role().includes(role)) {
            Audit.record(new AuditEntry(known.name(), address, "sql", action, target, false, null));
            throw new SqlFailure(
                    SqlState.NOT_ALLOWED,
                    action + " needs the role " + role.word() + ", and " + known.name() + " has the role "
                            + known.role().word(),
                    "'millrace secure' changes roles.");
        } else if (!limit.get().includes(role)) {
            throw new SqlFailure(
                    SqlState.NOT_ALLOWED,
                    action + " needs the role " + role.word() + ", which the session has given up with SET ROLE",
                    "Send RESET ROLE.");
        }
    }

    /** Whether the client has the role to write tables. */
    public boolean mayWrite() {
        User known = user.get();
        return (known == null || known.role().includes(Role.WRITE))
                && limit.get().includes(Role.WRITE);
    }

    public boolean isEditable(String table) {
        try {
            project.table(table);
            return true;
        } catch (SqlFailure notEditable) {
            return false;
        }
    }

    public void requireDdl(String action) {
        require(Role.OPERATE, action, "project");
        if (user.get() == null && !project.allowsAnonymousDdl()) {
            throw new SqlFailure(
                    SqlState.NOT_ALLOWED,
                    action + " changes the project's files, which is off for clients without a login",
                    "Start the server with 'millrace up --allow-ddl', or edit the files.");
        }
    }

    public void requirePython() {
        require(Role.OPERATE, "CREATE FUNCTION", "project");
        if (user.get() == null || !project.allowsPython()) {
            throw new SqlFailure(
                    SqlState.NOT_ALLOWED,
                    "a Python function runs any code on the server, so creating one needs a login with the role operate, and 'millrace up --allow-python'",
                    "Or put the function into a file of the project.");
        }
    }

    /** Records a change that was made. */
    public void audit(String action, String target, @Nullable String detail) {
        Audit.record(entry(action, target, detail));
    }

    AuditEntry entry(String action, String target, @Nullable String detail) {
        User known = user.get();
        return new AuditEntry(known == null ? null : known.name(), address, "sql", action, target, true, detail);
    }
}
