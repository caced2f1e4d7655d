package io.millrace.server.ddl;

import io.millrace.app.rules.ProjectPolicies;
import io.millrace.app.rules.ProjectPrivileges;
import io.millrace.base.RowPolicy;
import io.millrace.planner.postgres.syntax.PrivilegeStatement;
import io.millrace.planner.postgres.syntax.PrivilegeStatement.Change;
import io.millrace.planner.postgres.syntax.PrivilegeStatement.CreateRole;
import io.millrace.planner.postgres.syntax.PrivilegeStatement.Membership;
import io.millrace.server.project.AccessControl;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** Runs a client's {@code CREATE ROLE} and {@code DROP ROLE}, and its changes of membership. For one statement. */
final class RoleDdl {
    private final ProjectPipelineFactory factory;
    private final FileChanges files;
    private final PrivilegeFiles edits;
    private final ProjectPrivileges project;

    RoleDdl(ProjectPipelineFactory factory, FileChanges files) {
        this.factory = factory;
        this.files = files;
        this.edits = new PrivilegeFiles(factory, files, files.catalog());
        this.project = edits.declared();
    }

    /** A server without logins takes any name for a user's. */
    static void requireExists(ProjectPipelineFactory factory, ProjectPrivileges project, String role) {
        if (!Set.of(RowPolicy.PUBLIC, RowPolicy.TOKENS).contains(role)
                && !project.roles().created().contains(role)
                && !factory.policies().access().isUser().test(role)) {
            throw unknown(role);
        }
    }

    private static SqlFailure unknown(String role) {
        return new SqlFailure(
                SqlState.UNKNOWN_SETTING,
                "role \"" + role + "\" does not exist",
                "CREATE ROLE creates a group, and 'millrace secure' lists and adds users. A name with capital letters or dots needs double quotes.");
    }

    /** Whether a statement of the files has it. */
    static boolean isNamed(ProjectPrivileges project, String role) {
        return project.declared().stream().anyMatch(each -> each.roles().contains(role));
    }

    ProjectEdits.Defined run(PrivilegeStatement statement) throws IOException {
        if (statement instanceof CreateRole role) {
            return create(role);
        }
        return statement instanceof Membership membership
                ? change(membership)
                : drop((PrivilegeStatement.DropRole) statement);
    }

    private boolean isUser(String name) {
        AccessControl access = factory.policies().access();
        return !access.equals(AccessControl.NONE) && access.isUser().test(name);
    }

    private ProjectEdits.Defined create(CreateRole role) throws IOException {
        if (project.roles().created().contains(role.name())
                || role.name().equals(RowPolicy.TOKENS)
                || isUser(role.name())) {
            throw new SqlFailure(SqlState.DUPLICATE_OBJECT, "role \"" + role.name() + "\" already exists");
        }
        requireAcyclic(role.memberOf(), role.members());
        files.write(edits.edited(each -> Optional.empty(), List.of(role.sql())), List.of());
        return new ProjectEdits.Defined(role.name(), List.of());
    }

    private void requireAcyclic(List<String> roles, List<String> members) {
        Stream.concat(roles.stream(), members.stream()).forEach(each -> requireExists(factory, project, each));
        for (String role : roles) {
            members.stream()
                    .filter(added -> project.roles().membersOf(List.of(added)).contains(role) || added.equals(role))
                    .findFirst()
                    .ifPresent(member -> {
                        throw new SqlFailure(
                                SqlState.INVALID_GRANT, "role \"" + role + "\" is a member of role \"" + member + "\"");
                    });
        }
    }

    private ProjectEdits.Defined change(Membership change) throws IOException {
        List<String> warnings = new ArrayList<>();
        List<String> added = new ArrayList<>();
        if (change.isGrant()) {
            requireAcyclic(change.roles(), change.members());
        } else {
            Stream.concat(change.roles().stream(), change.members().stream())
                    .filter(role -> !isNamed(project, role))
                    .forEach(role -> requireExists(factory, project, role));
        }
        for (String role : change.roles()) {
            for (String member : change.members()) {
                boolean isMember =
                        project.roles().members().getOrDefault(role, Set.of()).contains(member);
                if (isMember == change.isGrant()) {
                    warnings.add("role \"" + member + "\" is " + (isMember ? "already" : "not") + " a member of role \""
                            + role + "\"");
                } else if (change.isGrant()) {
                    added.add(new Membership(true, List.of(role), List.of(member), false).sql());
                }
            }
        }
        if (change.hasAdminOption()) {
            warnings.add("The admin option is not given, because only operators change the members of roles.");
        }
        BiPredicate<String, String> isMeant = (role, member) ->
                change.roles().contains(role) && change.members().contains(member);
        files.write(
                edits.edited(
                        each -> isGranting(each.parsed()) == change.isGrant()
                                ? Optional.empty()
                                : without(each.parsed(), isMeant),
                        added),
                List.of());
        return new ProjectEdits.Defined(String.join(", ", change.roles()), warnings);
    }

    private static boolean isGranting(PrivilegeStatement statement) {
        return !(statement instanceof Membership membership) || membership.isGrant();
    }

    /** What is left of a statement without some pairs of a role and its member; empty if that is all of it. */
    private static Optional<List<String>> without(PrivilegeStatement statement, BiPredicate<String, String> isRemoved) {
        if (statement instanceof CreateRole role) {
            CreateRole rest = new CreateRole(
                    role.name(),
                    role.memberOf().stream()
                            .filter(other -> !isRemoved.test(other, role.name()))
                            .toList(),
                    role.members().stream()
                            .filter(member -> !isRemoved.test(role.name(), member))
                            .toList());
            return rest.equals(role) ? Optional.empty() : Optional.of(List.of(rest.sql()));
        } else if (!(statement instanceof Membership)) {
            return Optional.empty();
        }
        Membership old = (Membership) statement;
        List<Membership> rest = old.roles().stream()
                .map(role -> new Membership(
                        old.isGrant(),
                        List.of(role),
                        old.members().stream()
                                .filter(member -> !isRemoved.test(role, member))
                                .toList(),
                        false))
                .toList();
        return rest.stream().allMatch(each -> each.members().equals(old.members()))
                ? Optional.empty()
                : Optional.of(rest.stream()
                        .filter(each -> !each.members().isEmpty())
                        .map(Membership::sql)
                        .toList());
    }

    private ProjectEdits.Defined drop(PrivilegeStatement.DropRole drop) throws IOException {
        List<String> warnings = new ArrayList<>();
        List<String> dropped = new ArrayList<>();
        for (String role : drop.names()) {
            if (project.roles().created().contains(role)) {
                requireUnused(role);
                dropped.add(role);
            } else if (isUser(role)) {
                throw new SqlFailure(
                        SqlState.NOT_SUPPORTED,
                        "\"" + role + "\" is a user",
                        "Remove it with 'millrace secure --remove " + role + "'.");
            } else if (drop.isConditional()) {
                warnings.add("role \"" + role + "\" does not exist, skipping");
            } else {
                throw unknown(role);
            }
        }
        files.write(edits.edited(each -> withoutRoles(each.parsed(), dropped), List.of()), List.of());
        return new ProjectEdits.Defined(String.join(", ", drop.names()), warnings);
    }

    private static Optional<List<String>> withoutRoles(PrivilegeStatement statement, List<String> dropped) {
        if (statement instanceof CreateRole role && dropped.contains(role.name())) {
            return Optional.of(List.of());
        } else if (statement instanceof Change old && old.grantees().stream().anyMatch(dropped::contains)) {
            List<String> rest = old.grantees().stream()
                    .filter(role -> !dropped.contains(role))
                    .toList();
            Change kept = new Change(old.isGrant(), old.scope(), old.objects(), old.privileges(), rest, false);
            return Optional.of(rest.isEmpty() ? List.of() : List.of(kept.sql()));
        }
        return without(statement, (role, member) -> dropped.contains(role) || dropped.contains(member));
    }

    private void requireUnused(String role) {
        ProjectPolicies policies = new ProjectPolicies(factory.project().folder(), files.catalog(), null);
        Stream<String> grants = project.rules().granted().entrySet().stream()
                .filter(each -> each.getValue().grantees().contains(role) && project.exists(each.getKey()))
                .map(each -> each.getKey().scope().isDefault()
                        ? "default privileges"
                        : "privileges on " + each.getKey().name());
        Stream<String> uses = project.relations().names().stream()
                .flatMap(table -> policies.of(table).stream()
                        .flatMap(each -> Stream.ofNullable(each.parsed().policy()))
                        .filter(policy -> policy.roles().contains(role))
                        .map(policy -> "the policy " + policy.name() + " on " + table));
        List<String> all = Stream.concat(grants, uses).distinct().sorted().toList();
        if (!all.isEmpty()) {
            throw new SqlFailure(
                    SqlState.HAS_DEPENDENTS,
                    "role \"" + role + "\" cannot be dropped because it has " + String.join(", ", all),
                    "Revoke or drop those first.");
        }
    }
}
