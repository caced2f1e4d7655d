package io.millrace.app.foreign;

import io.millrace.base.RowPolicy;
import io.millrace.base.SearchPath;
import io.millrace.connect.feed.ForeignAccess;
import io.millrace.connect.feed.ForeignSchema.View;
import io.millrace.planner.postgres.syntax.Clause;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The roles and grants of imported views. They are the database's, unless it grants nothing to anyone: then an application connects as the owner. */
public final class AccessFile {
    public static final String PATH = "access.sql";

    /** What a new project begins with. */
    public static final String CLOSED = """
            -- On a server with logins, a user can read only what is granted. Operators read everything.
            ALTER DEFAULT PRIVILEGES REVOKE SELECT ON TABLES FROM PUBLIC;
            """;

    private final Map<String, List<String>> readers = new HashMap<>();
    private final boolean hasGrants;
    private final boolean isNewProject;

    /** @param isNewProject whether it is {@link #CLOSED}; what another project allows by default is its own decision */
    AccessFile(ForeignAccess access, boolean isNewProject) {
        access.relations()
                .forEach(each -> readers.put(SearchPath.qualified(each.schema(), each.name()), each.readers()));
        this.hasGrants = readers.values().stream().anyMatch(roles -> !roles.isEmpty());
        this.isNewProject = isNewProject;
    }

    /** Whether a new table has to be revoked from everyone. */
    boolean needsRevoking() {
        return hasGrants && !isNewProject;
    }

    boolean isGrantedToTokens(String relation) {
        return !hasGrants
                || readers.getOrDefault(relation, List.of()).stream()
                        .anyMatch(role -> role.equals(RowPolicy.PUBLIC) || role.equals(RowPolicy.TOKENS));
    }

    /**
     * Empty if there is nothing to say.
     *
     * @param closed the names of views that get no grant
     * @param ofPolicies the roles that policies name
     */
    String statements(Collection<View> views, Set<String> closed, Set<String> ofPolicies) {
        Set<String> roles = new TreeSet<>(ofPolicies);
        StringBuilder grants = new StringBuilder();
        for (View view : views) {
            String name = SearchPath.qualified(view.schema(), view.name());
            String on = "SELECT ON " + SchemaFile.name(view.schema(), view.name());
            List<String> granted = closed.contains(name)
                    ? List.of()
                    : !hasGrants && isNewProject ? List.of(RowPolicy.PUBLIC) : readers.getOrDefault(name, List.of());
            if (needsRevoking() && !granted.contains(RowPolicy.PUBLIC)) {
                grants.append("REVOKE " + on + " FROM PUBLIC;\n");
            }
            if (!granted.isEmpty()) {
                grants.append("GRANT " + on + " TO " + roleList(granted) + ";\n");
            }
            roles.addAll(granted);
        }
        roles.removeAll(Set.of(RowPolicy.PUBLIC, RowPolicy.TOKENS));
        String created = roles.stream()
                .map(role -> "CREATE ROLE " + Clause.quoted(role) + ";\n")
                .collect(Collectors.joining());
        return SchemaFile.escaped((roles.isEmpty()
                        ? ""
                        : "\n-- The database's roles. GRANT role TO user gives one to a user.\n" + created)
                + (grants.isEmpty() ? "" : "\n" + grants));
    }

    static String roleList(List<String> roles) {
        return roles.stream()
                .map(role -> role.equals(RowPolicy.PUBLIC) ? "PUBLIC" : Clause.quoted(role))
                .collect(Collectors.joining(", "));
    }
}
