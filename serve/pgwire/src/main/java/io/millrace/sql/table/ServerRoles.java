package io.millrace.sql.table;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.millrace.access.Access;
import io.millrace.access.Claims;
import io.millrace.access.Role;
import io.millrace.access.User;
import io.millrace.base.RowPolicy;
import io.millrace.base.privileges.Acl;
import io.millrace.base.privileges.Privileges;
import io.millrace.serve.rights.BrokerAcls;
import io.millrace.serve.rights.UserRights;
import io.millrace.serve.table.ServedTables;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The users and roles that a client can see in the catalog, and take with {@code SET ROLE}.
 *
 * @param tables null where there are none
 * @param acls null if the client cannot take another role
 * @param access null if the server has no users
 */
public record ServerRoles(
        @Nullable ServedTables tables,
        @Nullable BrokerAcls acls,
        @Nullable Access access,
        String address) {
    public static final ServerRoles NONE = new ServerRoles(null, null, null, "");

    public Privileges privileges() {
        return tables == null ? Privileges.CLOSED : tables.policies().privileges();
    }

    public Map<String, Role> logins() {
        Map<String, Role> all = new TreeMap<>();
        if (access != null) {
            access.users().all().forEach(user -> all.put(user.name(), user.role()));
        }
        return all;
    }

    /** A server without logins knows users only from the statements that name them. */
    public Set<String> names() {
        Privileges project = privileges();
        Set<String> all = new TreeSet<>(logins().keySet());
        all.addAll(project.roles().created());
        all.addAll(project.roles().members().keySet());
        project.roles().members().values().forEach(all::addAll);
        project.relations().values().forEach(each -> all.addAll(each.effective().grantees()));
        all.removeIf(Acl::isEverybody);
        all.add(RowPolicy.TOKENS);
        return all;
    }

    /**
     * The rights of a client that has taken a role. An operator can take any, and a user those of which it is a member.
     *
     * @param claims count only for an operator that takes the role of tokens
     */
    public UserRights taken(UserRights own, String role, JsonNode claims) {
        if (acls == null || tables == null) {
            throw new SqlFailure(SqlState.NOT_SUPPORTED, "the role can be set only on the SQL port");
        } else if (!own.isOperator()) {
            if (role.equals(RowPolicy.TOKENS) || !privileges().roles().belongsTo(own.user(), role)) {
                throw new SqlFailure(SqlState.NOT_ALLOWED, "permission denied to set role \"" + role + "\"");
            }
            return acls.as(access, role, own.role(), address);
        }
        return role.equals(RowPolicy.TOKENS)
                ? UserRights.ofToken(new Claims(claims, Instant.MAX), tables)
                : rightsOf(role);
    }

    /** A role of the project is limited by its privileges alone. */
    public UserRights rightsOf(String role) {
        if (role.equals(RowPolicy.TOKENS)) {
            return UserRights.ofToken(
                    new Claims(MissingNode.getInstance(), Instant.MAX), Objects.requireNonNull(tables));
        }
        Role ofLogin = access == null
                ? Role.WRITE
                : access.users().find(role).map(User::role).orElse(Role.WRITE);
        return Objects.requireNonNull(acls).as(access, role, ofLogin, address);
    }

    /** Any name can be a user's on a server without logins. */
    public void requireExists(String role) {
        if (access != null && !names().contains(role)) {
            throw new SqlFailure(
                    SqlState.BAD_SETTING,
                    "role \"" + role + "\" does not exist",
                    "psql's \\du lists the users and roles.");
        }
    }
}
