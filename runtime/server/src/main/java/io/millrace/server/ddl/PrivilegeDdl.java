package io.millrace.server.ddl;

import io.millrace.app.rules.PrivilegeRules;
import io.millrace.app.rules.PrivilegeRules.Target;
import io.millrace.app.rules.ProjectPrivileges;
import io.millrace.app.rules.ProjectPrivileges.Declared;
import io.millrace.base.RowPolicy;
import io.millrace.base.SearchPath;
import io.millrace.base.privileges.Acl;
import io.millrace.base.privileges.Privilege;
import io.millrace.data.NearestName;
import io.millrace.kafka.ServedFormat;
import io.millrace.planner.ClientDdl;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.postgres.syntax.PrivilegeStatement;
import io.millrace.planner.postgres.syntax.PrivilegeStatement.Change;
import io.millrace.planner.postgres.syntax.PrivilegeStatement.Scope;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs a client's {@code GRANT}, {@code REVOKE} or {@code ALTER DEFAULT PRIVILEGES}, so that the files say the same as PostgreSQL's catalog would. */
final class PrivilegeDdl {
    private final ProjectPipelineFactory factory;
    private final FileChanges files;
    private final ProjectEdits.DdlClient client;
    private final List<String> warnings = new ArrayList<>();

    PrivilegeDdl(ProjectPipelineFactory factory, FileChanges files, ProjectEdits.DdlClient client) {
        this.factory = factory;
        this.files = files;
        this.client = client;
    }

    ProjectEdits.Defined run(PrivilegeStatement statement) throws IOException {
        if (statement instanceof PrivilegeStatement.NoEffect none) {
            if (none.isAboutColumns()) {
                throw new SqlFailure(SqlState.NOT_SUPPORTED, none.reason(), none.hint());
            }
            return new ProjectEdits.Defined("", List.of(none.reason() + ". " + none.hint()));
        }
        return statement instanceof Change change ? change(change) : new RoleDdl(factory, files).run(statement);
    }

    private PrivilegeFiles current() {
        return new PrivilegeFiles(factory, files, files.catalog());
    }

    private PrivilegeRules rules(ProjectPrivileges declared) {
        return factory.policies().protection().privileges().rulesWith(declared);
    }

    private ProjectEdits.Defined change(Change change) throws IOException {
        ProjectPrivileges before = current().declared();
        List<Target> written = before.targetsOf(change, client.searchPath());
        written.forEach(target -> requireExists(before, target));
        // A user who was removed can still be revoked.
        change.grantees().stream()
                .filter(role -> change.isGrant() || !RoleDdl.isNamed(before, role))
                .filter(role -> change.isGrant() || !hasAcl(role, written))
                .forEach(role -> RoleDdl.requireExists(factory, before, role));
        if (change.hasGrantOption()) {
            warnings.add("The grant option is not given, because only operators grant privileges.");
        }
        // As in PostgreSQL, this means the relations that exist now.
        List<Target> targets = change.scope() != Scope.ALL_TABLES
                ? written
                : written.stream()
                        .flatMap(schema -> relationsOf(before, schema.name()))
                        .toList();
        if (change.scope() == Scope.RELATION) {
            files.dependOn(targets.stream()
                    .flatMap(target -> Stream.ofNullable(
                            DefinitionFiles.find(files.catalog(), ClientDdl.Kind.TABLE, target.name())))
                    .toList());
        }
        apply(change.isGrant(), targets, change.privileges(), change.grantees());
        if (change.scope().isDefault()) {
            keepExisting(before, change);
        } else if (!change.isGrant()) {
            warnOfRemaining(change, targets);
        } else {
            Set<String> edited = factory.policies().protection().privileges().edited(before);
            targets.stream()
                    .filter(target -> target.scope() == Scope.RELATION && edited.contains(target.name()))
                    .forEach(target -> warnings.add(
                            "The grant applies when " + target.name() + " has the rows of its present SQL."));
        }
        String objects = written.stream().map(Target::name).collect(Collectors.joining(", "));
        return new ProjectEdits.Defined(objects.isEmpty() ? "project" : objects, warnings);
    }

    private static Stream<Target> relationsOf(ProjectPrivileges project, String schema) {
        return project.relations().names().stream()
                .filter(name -> schema.isEmpty()
                        || SearchPath.schemaOf(name, project.schemas()).equals(schema))
                .map(Target::relation);
    }

    private static void requireExists(ProjectPrivileges project, Target target) {
        if (project.exists(target)) {
            return;
        } else if (target.scope() != Scope.RELATION) {
            throw new SqlFailure(SqlState.UNKNOWN_SCHEMA, "schema \"" + target.name() + "\" does not exist");
        }
        throw new SqlFailure(
                SqlState.UNKNOWN_TABLE,
                "relation \"" + target.name() + "\" does not exist",
                NearestName.hint(target.name(), project.relations().names(), "psql's \\d lists the relations."));
    }

    private boolean hasAcl(String user, List<Target> targets) {
        return targets.stream()
                .filter(target -> target.scope() == Scope.RELATION)
                .anyMatch(target -> factory.policies().access().hasAcl().test(user, ServedFormat.topic(target.name())));
    }

    /** Takes the opposite out of every statement that has it, and adds what is still missing then. */
    private void apply(boolean isGrant, List<Target> targets, List<Privilege> privileges, List<String> grantees)
            throws IOException {
        PrivilegeFiles edits = current();
        write(edits.edited(
                each -> each.parsed() instanceof Change other && other.isGrant() != isGrant
                        ? without(edits, each, other, targets, privileges, grantees)
                        : Optional.empty(),
                List.of()));
        PrivilegeFiles rest = current();
        ProjectPrivileges project = rest.declared();
        PrivilegeRules rules = rules(project);
        List<String> added = new ArrayList<>();
        for (Target target : targets) {
            Acl held = rules.aclOf(target, project.schemas());
            Acl granted = rules.granted().getOrDefault(target, Acl.EMPTY);
            Acl revoked = project.rules().revoked().getOrDefault(target, Acl.EMPTY);
            for (String grantee : grantees) {
                // A revocation from PUBLIC is always written, so that it outlasts the defaults.
                List<Privilege> missing = privileges.stream()
                        .filter(privilege -> isGrant
                                ? !granted.names(grantee, privilege)
                                : !revoked.names(grantee, privilege)
                                        && (grantee.equals(RowPolicy.PUBLIC)
                                                || held.names(grantee, privilege)
                                                || hasAcl(grantee, List.of(target))))
                        .toList();
                rest.about(
                                new Change(isGrant, target.scope(), List.of(), missing, List.of(grantee), false),
                                List.of(target))
                        .ifPresent(statement -> added.add(statement.sql()));
            }
        }
        write(rest.edited(each -> Optional.empty(), added));
    }

    private void write(List<ProjectFile> changed) throws IOException {
        if (!changed.isEmpty()) {
            files.write(changed, List.of());
        }
    }

    /** What is left of a statement; empty if that is all of it. */
    private static Optional<List<String>> without(
            PrivilegeFiles edits,
            Declared statement,
            Change old,
            List<Target> targets,
            List<Privilege> privileges,
            List<String> grantees) {
        Map<Boolean, List<Target>> objects = split(edits.targetsOf(statement), targets);
        Map<Boolean, List<String>> roles = split(old.grantees(), grantees);
        Map<Boolean, List<Privilege>> rights = split(old.privileges(), privileges);
        List<Target> hit = objects.getOrDefault(true, List.of());
        if (hit.isEmpty() || !roles.containsKey(true) || !rights.containsKey(true)) {
            return Optional.empty();
        }
        return Optional.of(Stream.of(
                        edits.about(old, objects.getOrDefault(false, List.of())),
                        edits.about(part(old, old.privileges(), roles.getOrDefault(false, List.of())), hit),
                        edits.about(
                                part(old, rights.getOrDefault(false, List.of()), roles.getOrDefault(true, List.of())),
                                hit))
                .flatMap(Optional::stream)
                .map(Change::sql)
                .toList());
    }

    private static <T> Map<Boolean, List<T>> split(List<T> all, List<T> some) {
        return all.stream().collect(Collectors.groupingBy(Set.copyOf(some)::contains));
    }

    private static Change part(Change whole, List<Privilege> privileges, List<String> grantees) {
        return new Change(whole.isGrant(), whole.scope(), List.of(), privileges, grantees, false);
    }

    /**
     * In a file, a default concerns all objects. A client expects that of new ones only, so the others get statements that keep their privileges.
     * What is revoked from {@code PUBLIC} is the exception, since in PostgreSQL they would never have had it.
     */
    private void keepExisting(ProjectPrivileges before, Change change) throws IOException {
        PrivilegeRules old = rules(before);
        PrivilegeRules now = rules(current().declared());
        List<Target> objects = change.scope() == Scope.DEFAULT_TABLES
                ? relationsOf(before, "").toList()
                : Stream.concat(Stream.of(SearchPath.PUBLIC), before.schemas().stream())
                        .map(schema -> new Target(Scope.SCHEMA, schema))
                        .toList();
        for (String grantee : change.grantees()) {
            boolean isPublic = grantee.equals(RowPolicy.PUBLIC);
            Map<List<Privilege>, List<Target>> changed = new LinkedHashMap<>();
            for (Target object : isPublic && !change.isGrant() ? List.<Target>of() : objects) {
                List<Privilege> differing = change.privileges().stream()
                        .filter(privilege -> holds(old.aclOf(object, before.schemas()), grantee, privilege)
                                != holds(now.aclOf(object, before.schemas()), grantee, privilege))
                        .toList();
                changed.computeIfAbsent(differing, first -> new ArrayList<>()).add(object);
            }
            changed.remove(List.<Privilege>of());
            for (Map.Entry<List<Privilege>, List<Target>> each : changed.entrySet()) {
                apply(!change.isGrant(), each.getValue(), each.getKey(), List.of(grantee));
            }
        }
    }

    private static boolean holds(Acl acl, String grantee, Privilege privilege) {
        return acl.names(grantee, privilege)
                || (grantee.equals(RowPolicy.PUBLIC) && acl.names(Acl.BY_DEFAULT, privilege));
    }

    private void warnOfRemaining(Change change, List<Target> targets) {
        ProjectPrivileges project = current().declared();
        PrivilegeRules rules = rules(project);
        for (Target target : change.privileges().contains(Privilege.SELECT) ? targets : List.<Target>of()) {
            Acl left = rules.aclOf(target, project.schemas());
            for (String grantee : change.grantees()) {
                left.grantees().stream()
                        .filter(role -> left.names(role, Privilege.SELECT))
                        .filter(role -> Acl.isEverybody(role) || project.roles().belongsTo(grantee, role))
                        .findFirst()
                        .ifPresent(role -> warnings.add(grantee + " can still read " + target.name() + ", through "
                                + (Acl.isEverybody(role) ? "PUBLIC" : "the role " + role) + "."));
            }
        }
    }
}
