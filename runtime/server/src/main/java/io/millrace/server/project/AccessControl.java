package io.millrace.server.project;

import io.millrace.access.Access;
import io.millrace.serve.http.HttpAddress;
import io.millrace.serve.rights.BrokerAcls;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * The server's users and their rights, as far as a project's edits concern them.
 *
 * @param isUser whether a policy may name a role
 * @param copyRights gives the second topic the ACLs of the first
 * @param hasAcl whether an ACL names just this user and this topic
 */
public record AccessControl(
        Predicate<String> isUser, BiConsumer<String, String> copyRights, BiPredicate<String, String> hasAcl) {
    /** Of a server that has neither logins nor tokens, so that every client reads all rows. */
    public static final AccessControl NONE = new AccessControl(role -> true, (from, to) -> {}, (user, topic) -> false);

    public static AccessControl of(HttpAddress address, BrokerAcls acls) {
        Access access = address.access();
        if (access == null) {
            return address.browsers() == null ? NONE : new AccessControl(role -> false, NONE.copyRights, NONE.hasAcl);
        }
        return new AccessControl(role -> access.users().find(role).isPresent(), acls::copy, acls::names);
    }
}
