package io.millrace.testkit;

import io.millrace.base.privileges.Acl;
import io.millrace.base.privileges.Privileges;
import io.millrace.base.privileges.RelationPrivileges;
import io.millrace.base.privileges.Roles;
import java.util.Map;
import java.util.Set;

/** Default privileges that give everybody everything, for tests of what else restricts a user: roles, ACLs and policies. */
public final class AllGranted {
    public static final String SQL = "ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO PUBLIC;";

    /** The same for a server or broker without a project. */
    public static final Privileges PRIVILEGES = new Privileges(
            Map.of(),
            Map.of(),
            Map.of("public", new RelationPrivileges(Acl.EMPTY, Acl.UNRESTRICTED, Set.of())),
            Roles.NONE,
            Map.of(),
            Map.of(),
            Set.of());

    private AllGranted() {}
}
