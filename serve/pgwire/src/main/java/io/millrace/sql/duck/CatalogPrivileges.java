package io.millrace.sql.duck;

import io.millrace.access.Role;
import io.millrace.base.RowPolicy;
import io.millrace.base.SearchPath;
import io.millrace.base.privileges.Acl;
import io.millrace.base.privileges.Privilege;
import io.millrace.base.privileges.Privileges;
import io.millrace.serve.rights.UserRights;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.ServerRoles;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Roles and privileges, as {@code privileges.sql} reads them. As in PostgreSQL, every user can see them. Each part is computed only for a query that may read it. */
final class CatalogPrivileges {
    private static final Pattern ASKING_FOR_GRANTS = Pattern.compile("acl|_grants|table_privileges");
    private static final Pattern ASKING_FOR_RIGHTS = Pattern.compile("(?i)has_\\w+_privilege");
    private static final List<Privilege> WRITES =
            List.of(Privilege.INSERT, Privilege.UPDATE, Privilege.DELETE, Privilege.TRUNCATE);

    /** The owner that the catalog shows for everything. It stands for the operators. */
    private static final String OWNER = "millrace";

    private final QueryContext context;
    private final ServerRoles roles;
    private final Privileges project;

    CatalogPrivileges(QueryContext context, Privileges project) {
        this.context = context;
        this.roles = context.rights().roles();
        this.project = project;
    }

    Map<String, Object> variable(String sql) {
        Map<String, Role> logins = roles.logins();
        List<Map<String, Object>> all = new ArrayList<>();
        List<Map<String, Object>> members = new ArrayList<>();
        Map<String, Map<String, List<String>>> held = new HashMap<>();
        Set<String> names = roles.names();
        for (String name : names) {
            all.add(Map.of(
                    "name",
                    name,
                    "canLogIn",
                    logins.containsKey(name),
                    "isOperator",
                    logins.get(name) == Role.OPERATE,
                    "isReplica",
                    logins.get(name) == Role.REPLICA,
                    "members",
                    List.copyOf(project.roles().membersOf(List.of(name)))));
            project.roles()
                    .members()
                    .getOrDefault(name, Set.of())
                    .forEach(member -> members.add(Map.of("role", name, "member", member)));
        }
        if (ASKING_FOR_RIGHTS.matcher(sql).find()) {
            if (roles.acls() != null) {
                Stream.concat(names.stream(), Stream.of(RowPolicy.PUBLIC))
                        .forEach(name -> held.put(name, rightsOf(roles.rightsOf(name), name, false)));
            }
            UserRights own = context.rights().now();
            String user = SessionValues.currentUser(context);
            held.put(user, rightsOf(own, user, true));
        }
        return Map.of(
                "user",
                SessionValues.currentUser(context),
                "roles",
                all,
                "members",
                members,
                "held",
                held.entrySet().stream()
                        .flatMap(holder -> holder.getValue().entrySet().stream()
                                .map(each -> Map.of(
                                        "holder", holder.getKey(), "object", each.getKey(), "rights", each.getValue())))
                        .toList(),
                "grants",
                ASKING_FOR_GRANTS.matcher(sql).find() ? grants() : List.of());
    }

    /** By relation, and by schema with a dot after its name. The empty name stands for the relations of the catalog. */
    private Map<String, List<String>> rightsOf(UserRights user, String name, boolean isSession) {
        Map<String, List<String>> held = new HashMap<>();
        ProjectRelations relations = context.relations();
        for (ProjectRelations.Relation relation : relations.list()) {
            if (!relation.kind().isServed()
                    && (isSession
                            ? relations.mayRead(relation.name(), user)
                            : user.has(relation.name(), Privilege.SELECT))) {
                held.put(relation.name(), List.of("select"));
            }
        }
        for (TableMoment table : context.tables().values()) {
            String relation = table.descriptor().name();
            Role role = user.role();
            if (user.mayRead(table.descriptor())
                    && (isSession
                            ? context.isWritable().test(relation)
                            : role != null && role.includes(Role.WRITE) && isEditable(relation))) {
                held.put(
                        relation,
                        Stream.concat(
                                        Stream.of(Privilege.SELECT),
                                        WRITES.stream().filter(each -> user.has(relation, each)))
                                .map(each -> each.name().toLowerCase(Locale.ROOT))
                                .toList());
            } else if (user.role() != Role.MONITOR && user.mayKnowOf(table.descriptor())) {
                held.put(relation, List.of("select"));
            }
        }
        held.replaceAll((relation, rights) -> user.has(relation, Privilege.HISTORY)
                ? Stream.concat(rights.stream(), Stream.of("history")).toList()
                : rights);
        Set<String> schemas = new TreeSet<>(relations.schemas());
        schemas.add(SearchPath.PUBLIC);
        for (String schema : schemas) {
            Acl acl = project.schemas().get(schema);
            boolean hasUsage = acl == null
                    || user.isOperator()
                    || acl.grantees().stream()
                            .anyMatch(role -> acl.names(role, Privilege.USAGE)
                                    && (Acl.isEverybody(role) || project.roles().belongsTo(name, role)));
            held.put(schema + ".", hasUsage ? List.of("usage") : List.of());
        }
        held.put("", List.of("select"));
        held.put("pg_catalog.", List.of("usage"));
        held.put("information_schema.", List.of("usage"));
        return held;
    }

    private boolean isEditable(String name) {
        return context.relations().list().stream()
                .anyMatch(each -> each.name().equals(name) && each.kind() == ProjectRelations.Kind.TABLE);
    }

    private List<Map<String, Object>> grants() {
        List<Map<String, Object>> rows = new ArrayList<>();
        Set<String> names = new TreeSet<>(context.tables().keySet());
        context.relations().list().forEach(relation -> names.add(relation.name()));
        for (String name : names) {
            Acl granted = project.of(name).granted();
            add(rows, name, granted, Privilege.ON_RELATIONS, granted.equals(Acl.EMPTY));
        }
        Acl open = Acl.of(List.of(Acl.BY_DEFAULT), Privilege.ON_SCHEMAS);
        project.schemas().forEach((name, acl) -> add(rows, name + ".", acl, Privilege.ON_SCHEMAS, acl.equals(open)));
        return rows;
    }

    /** @param isDefault as in PostgreSQL, such an object has no ACL to show */
    private static void add(
            List<Map<String, Object>> rows, String object, Acl granted, List<Privilege> all, boolean isDefault) {
        Acl shown = granted.passedTo(role -> Stream.of(Acl.isEverybody(role) ? "" : role))
                .plus(Acl.of(List.of(OWNER), all));
        shown.items()
                .forEach((grantee, letters) -> rows.add(Map.of(
                        "object",
                        object,
                        "grantee",
                        grantee.isEmpty() ? "PUBLIC" : grantee,
                        "item",
                        (grantee.matches("\\w*") ? grantee : '"' + grantee.replace("\"", "\"\"") + '"') + "=" + letters
                                + "/" + OWNER,
                        "privileges",
                        shown.of(grantee),
                        "isDefault",
                        isDefault)));
    }
}
