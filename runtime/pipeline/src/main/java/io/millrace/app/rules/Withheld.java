package io.millrace.app.rules;

import io.millrace.base.privileges.Acl;
import io.millrace.base.privileges.Privilege;
import io.millrace.base.privileges.RelationPrivileges;
import io.millrace.base.privileges.Roles;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * An imported view that its database has restricted since the import. It overrides the project's grants. This is a part of {@link Protection},
 * and a stored format.
 *
 * @param roles those that cannot read it, with their members in the project
 * @param others the other roles of the database. They take the place of a grant to {@code PUBLIC}
 * @param isLifted whether it only waits until the view has the rows of its new SQL
 */
public record Withheld(String server, boolean isFromAll, Set<String> roles, Set<String> others, boolean isLifted) {
    public Withheld {
        roles = Collections.unmodifiableSet(new TreeSet<>(roles));
        others = Collections.unmodifiableSet(new TreeSet<>(others));
    }

    /** Only operators can read the view. */
    public static Withheld fromAll(String server) {
        return new Withheld(server, true, Set.of(), Set.of(), false);
    }

    public static Withheld from(String server, Set<String> roles, Set<String> others) {
        return new Withheld(server, false, roles, others, false);
    }

    Withheld lifted() {
        return new Withheld(server, isFromAll, roles, others, true);
    }

    /** The most that it leaves of some privileges. */
    RelationPrivileges limit(RelationPrivileges privileges, Roles ofProject) {
        Set<String> left = new HashSet<>();
        if (!isFromAll) {
            left.addAll(privileges.effective().grantees());
            left.addAll(others);
            left.addAll(ofProject.membersOf(others));
            left.removeAll(roles);
            left.removeAll(ofProject.membersOf(roles));
            left.removeIf(Acl::isEverybody);
        }
        return new RelationPrivileges(privileges.granted(), Acl.of(left, List.of(Privilege.values())), Set.of());
    }
}
