package io.millrace.app.rules;

import io.millrace.app.rules.PrivilegeRules.Target;
import io.millrace.base.RowPolicy;
import io.millrace.base.SearchPath;
import io.millrace.base.privileges.Acl;
import io.millrace.base.privileges.Roles;
import io.millrace.data.NearestName;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.postgres.syntax.PrivilegeStatement;
import io.millrace.planner.postgres.syntax.PrivilegeStatement.Scope;
import io.millrace.planner.text.Directive;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The roles and privileges in the files of a project. A file that cannot be read keeps the statements that it had. */
public final class ProjectPrivileges {
    private final ProjectRelationFacts relations;
    private final Set<String> schemas;
    private final List<Declared> declared = new ArrayList<>();
    private final PrivilegeRules rules = PrivilegeRules.empty();
    private final Roles roles;
    private final List<SqlError> warnings = new ArrayList<>();
    private final List<String> unreadable = new ArrayList<>();

    /** @param targets one for each object of a {@link PrivilegeStatement.Change} */
    public record Declared(ProjectFile file, SqlStatement statement, PrivilegeStatement parsed, List<Target> targets) {
        SqlError error(String reason, String hint) {
            return statement.error(reason, hint);
        }

        /** The roles and users that it names, besides one that it creates. */
        public List<String> roles() {
            if (parsed instanceof PrivilegeStatement.Change change) {
                return change.grantees();
            } else if (parsed instanceof PrivilegeStatement.Membership membership) {
                return Stream.concat(membership.roles().stream(), membership.members().stream())
                        .toList();
            }
            return parsed instanceof PrivilegeStatement.CreateRole role
                    ? Stream.concat(role.memberOf().stream(), role.members().stream())
                            .toList()
                    : List.of();
        }

        boolean revokes() {
            return parsed instanceof PrivilegeStatement.Change change && !change.isGrant();
        }
    }

    /** @param previous null at the start */
    public ProjectPrivileges(ProjectCatalog catalog, @Nullable ProjectPrivileges previous) {
        this.relations = new ProjectRelationFacts(catalog);
        this.schemas = catalog.names().schemas();
        Migrations migrations = new Migrations(catalog);
        for (ProjectFile file : catalog.files()) {
            List<Declared> own = read(migrations, file, previous == null ? List.of() : previous.declared);
            PrivilegeRules ofFile = PrivilegeRules.empty();
            for (Declared each : own) {
                if (each.parsed() instanceof PrivilegeStatement.Change change) {
                    Acl acl = Acl.of(change.grantees(), change.privileges());
                    each.targets().forEach(target -> ofFile.apply(change.isGrant(), target, acl, schemas));
                } else if (each.parsed() instanceof PrivilegeStatement.NoEffect none) {
                    warnings.add(each.error(none.reason(), none.hint()));
                }
            }
            declared.addAll(own);
            rules.addAll(ofFile);
        }
        this.roles = readRoles();
    }

    private List<Declared> read(Migrations migrations, ProjectFile file, List<Declared> before) {
        String text = file.source().text().toUpperCase(Locale.ROOT);
        boolean isLenient = migrations.contains(file);
        if (file.error() == null || !file.directives().isEmpty()) {
            return declarations(file).stream()
                    .filter(each -> !isLenient || concernsProject(each))
                    .toList();
        } else if (text.contains("REVOKE") && !isLenient) {
            unreadable.add(file.path());
        }
        return before.stream()
                .filter(each -> each.file().path().equals(file.path()))
                .toList();
    }

    private boolean concernsProject(Declared each) {
        return each.parsed() instanceof PrivilegeStatement.Change
                ? each.targets().stream().anyMatch(this::exists)
                : !(each.parsed() instanceof PrivilegeStatement.NoEffect);
    }

    private List<Declared> declarations(ProjectFile file) {
        List<Declared> found = new ArrayList<>();
        SearchPath path = SearchPath.DEFAULT;
        for (SqlStatement statement : file.directives()) {
            Directive directive = statement.directive().orElseThrow();
            if (directive instanceof Directive.SetPath set) {
                path = set.path();
            } else if (directive instanceof Directive.Privileges privileges) {
                found.add(new Declared(
                        file,
                        statement,
                        privileges.statement(),
                        privileges.statement() instanceof PrivilegeStatement.Change change
                                ? targetsOf(change, path)
                                : List.of()));
            }
        }
        return found;
    }

    public List<Target> targetsOf(PrivilegeStatement.Change change, SearchPath path) {
        return change.objects().isEmpty()
                ? List.of(new Target(change.scope(), ""))
                : change.objects().stream()
                        .map(written -> new Target(
                                change.scope(),
                                change.scope() == Scope.RELATION
                                        ? relations.resolve(written, path)
                                        : spellingOf(written.get(0))))
                        .toList();
    }

    /** Flink's dialect keeps the case of names, and the statement has lost it unless they are quoted. */
    private String spellingOf(String schema) {
        return schemas.contains(schema)
                ? schema
                : schemas.stream().filter(schema::equalsIgnoreCase).findFirst().orElse(schema);
    }

    private Roles readRoles() {
        Set<String> created = new HashSet<>();
        Map<String, Set<String>> members = new HashMap<>();
        Map<String, Set<String>> removed = new HashMap<>();
        for (Declared each : declared) {
            if (each.parsed() instanceof PrivilegeStatement.CreateRole role) {
                created.add(role.name());
                add(members, role.memberOf(), List.of(role.name()));
                add(members, List.of(role.name()), role.members());
            } else if (each.parsed() instanceof PrivilegeStatement.Membership membership) {
                add(membership.isGrant() ? members : removed, membership.roles(), membership.members());
            }
        }
        members.forEach((role, own) -> own.removeAll(removed.getOrDefault(role, Set.of())));
        members.values().removeIf(Set::isEmpty);
        return new Roles(created, members);
    }

    private static void add(Map<String, Set<String>> members, List<String> roles, List<String> added) {
        roles.forEach(
                role -> members.computeIfAbsent(role, first -> new HashSet<>()).addAll(added));
    }

    public boolean exists(Target target) {
        return target.scope() == Scope.RELATION
                ? relations.names().contains(target.name())
                : target.name().isEmpty() || target.name().equals(SearchPath.PUBLIC) || schemas.contains(target.name());
    }

    public List<Declared> declared() {
        return declared;
    }

    public PrivilegeRules rules() {
        return rules;
    }

    public Roles roles() {
        return roles;
    }

    public ProjectRelationFacts relations() {
        return relations;
    }

    /** Those besides {@code public}. */
    public Set<String> schemas() {
        return schemas;
    }

    /** The files that cannot be read, and may revoke something. */
    List<String> unreadable() {
        return unreadable;
    }

    /**
     * An error for each {@code GRANT}, or for each {@code REVOKE}, that names a missing object.
     *
     * @param current gives the name of a relation after its renames
     */
    public List<SqlError> missingObjects(boolean ofRevocations, UnaryOperator<String> current) {
        return declared.stream()
                .filter(each -> each.revokes() == ofRevocations)
                .flatMap(each -> each.targets().stream()
                        .filter(target -> !exists(
                                target.scope() == Scope.RELATION
                                        ? Target.relation(current.apply(target.name()))
                                        : target))
                        .map(target -> each.error(
                                (target.scope() == Scope.RELATION ? "Relation '" : "Schema '") + target.name()
                                        + "' does not exist",
                                NearestName.hint(
                                        target.name(),
                                        target.scope() == Scope.RELATION ? relations.names() : schemas,
                                        "Correct the name, or remove the statement."))))
                .toList();
    }

    /** Statements that do less than they say. */
    public List<SqlError> warnings(Predicate<String> isUser, UnaryOperator<String> current) {
        List<SqlError> all = new ArrayList<>(warnings);
        all.addAll(missingObjects(false, current));
        Set<String> builtIn = Set.of(RowPolicy.PUBLIC, RowPolicy.TOKENS);
        for (Declared each : declared) {
            each.roles().stream()
                    .filter(role -> !builtIn.contains(role) && !roles.created().contains(role) && !isUser.test(role))
                    .forEach(role -> all.add(each.error(
                            "Role '" + role + "' does not exist",
                            NearestName.hint(
                                    role,
                                    Stream.concat(builtIn.stream(), roles.created().stream())
                                            .collect(Collectors.toSet()),
                                    "Write CREATE ROLE, or add the user with 'millrace secure --add'."))));
            if (isOverridden(each)) {
                all.add(each.error("Another file revokes what this statement grants", "Remove one of the two."));
            }
        }
        return all;
    }

    private boolean isOverridden(Declared each) {
        if (!(each.parsed() instanceof PrivilegeStatement.Change change) || !change.isGrant()) {
            return false;
        }
        return each.targets().stream().anyMatch(target -> {
            Acl granted = Acl.of(change.grantees(), change.privileges());
            Acl left = granted.minus(granted.minus(rules.granted().getOrDefault(target, Acl.EMPTY)));
            return !left.minus(rules.revoked().getOrDefault(target, Acl.EMPTY)).equals(left);
        });
    }
}
