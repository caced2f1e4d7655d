package io.millrace.server.ddl;

import io.millrace.app.rules.PrivilegeRules.Target;
import io.millrace.app.rules.ProjectPrivileges;
import io.millrace.app.rules.ProjectPrivileges.Declared;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.postgres.syntax.PrivilegeStatement;
import io.millrace.planner.postgres.syntax.PrivilegeStatement.Change;
import io.millrace.planner.text.Directive;
import io.millrace.planner.text.StatementKind;
import io.millrace.server.running.ProjectPipelineFactory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Edits the statements about privileges where they stand, and adds new ones to {@code access.sql}. For one statement of a client. */
final class PrivilegeFiles {
    private static final List<String> HOMES = List.of("access", "privileges");

    private final FileChanges files;
    private final ProjectCatalog catalog;
    private final ProjectPrivileges declared;
    private final UnaryOperator<String> names;

    PrivilegeFiles(ProjectPipelineFactory factory, FileChanges files, ProjectCatalog catalog) {
        this.files = files;
        this.catalog = catalog;
        this.declared = new ProjectPrivileges(catalog, null);
        this.names = factory.policies().protection().privileges().namesIn(declared);
    }

    ProjectPrivileges declared() {
        return declared;
    }

    /** With the present names of relations that have been renamed in the files. */
    List<Target> targetsOf(Declared statement) {
        return statement.targets().stream()
                .map(target -> target.scope() == PrivilegeStatement.Scope.RELATION
                        ? Target.relation(names.apply(target.name()))
                        : target)
                .toList();
    }

    /** The same statement about other targets; empty if there are none. */
    Optional<Change> about(Change change, List<Target> targets) {
        return targets.isEmpty()
                        || change.privileges().isEmpty()
                        || change.grantees().isEmpty()
                ? Optional.empty()
                : Optional.of(new Change(
                        change.isGrant(),
                        change.scope(),
                        targets.stream()
                                .flatMap(target -> target.objects(declared.schemas()).stream())
                                .toList(),
                        change.privileges(),
                        change.grantees(),
                        false));
    }

    /** @param change gives the targets that take the place of one */
    private List<ProjectFile> withTargets(
            Function<Declared, List<Target>> targetsOf, Function<Target, Stream<Target>> change) throws IOException {
        return edited(
                each -> {
                    List<Target> targets = targetsOf.apply(each);
                    List<Target> next = targets.stream().flatMap(change).toList();
                    return next.equals(targets)
                            ? Optional.empty()
                            : Optional.of(about((Change) each.parsed(), next).map(Change::sql).stream()
                                    .toList());
                },
                List.of());
    }

    /** For a catalog that has the relation under its new name. */
    List<ProjectFile> renamed(String from, String to) throws IOException {
        return withTargets(
                Declared::targets,
                target -> Stream.of(
                        target.scope() == PrivilegeStatement.Scope.RELATION
                                        && names.apply(target.name()).equals(names.apply(from))
                                ? Target.relation(to)
                                : target));
    }

    /** The files without what they say about some relations, or about a schema. */
    List<ProjectFile> without(Set<String> relations, String schema) throws IOException {
        return withTargets(
                this::targetsOf,
                target -> Stream.of(target)
                        .filter(kept -> kept.scope() == PrivilegeStatement.Scope.RELATION
                                ? !relations.contains(kept.name())
                                : schema.isEmpty() || !kept.name().equals(schema)));
    }

    /**
     * A file that is left with nothing is deleted.
     *
     * @param replacement gives the statements that take the place of one; empty to keep it
     */
    List<ProjectFile> edited(Function<Declared, Optional<List<String>>> replacement, List<String> added)
            throws IOException {
        Map<String, String> texts = new LinkedHashMap<>();
        List<Declared> lastFirst = new ArrayList<>(declared.declared());
        lastFirst.sort(Comparator.comparing(each -> -each.statement().position().offset()));
        for (Declared each : lastFirst) {
            Optional<List<String>> next = replacement.apply(each);
            if (next.isPresent()) {

                String text = texts.getOrDefault(
                        each.file().path(), each.file().source().text());
                texts.put(each.file().path(), FileChanges.replaced(text, each.statement(), next.get()));
            }
        }
        Map<String, ProjectFile> changed = new LinkedHashMap<>();
        texts.forEach((path, text) -> changed.put(path, files.fileUnlessEmpty(path, text)));
        if (!added.isEmpty()) {
            ProjectFile home = home();
            home = changed.getOrDefault(home.path(), home);
            String sql = String.join(";\n", added);
            changed.put(
                    home.path(),
                    home.source().text().isBlank()
                            ? files.file(home.path(), FileChanges.DIALECT + sql + ";\n")
                            : files.appended(home, sql));
        }
        return List.copyOf(changed.values());
    }

    /** A file of that name may be about something else, such as an access log. */
    private ProjectFile home() throws IOException {
        for (String name : HOMES) {
            ProjectFile file = catalog.files().stream()
                    .filter(each -> each.path().equals(name + ".sql"))
                    .findFirst()
                    .orElse(null);
            if (file == null || file.source().text().isEmpty()) {
                return files.deleted(files.freePath(name));
            }
            FileChanges.readable(file);
            if (hasOnlyAccessRules(file)) {

                return file;
            }
        }
        return files.deleted(files.freePath(HOMES.get(1)));
    }

    private static boolean hasOnlyAccessRules(ProjectFile file) {
        return Objects.requireNonNull(file.script()).statements().stream()
                        .allMatch(each -> each.kind() == StatementKind.SET)
                && file.directives().stream()
                        .map(each -> each.directive().orElseThrow())
                        .allMatch(each -> each instanceof Directive.Privileges
                                || each instanceof Directive.Policy
                                || each instanceof Directive.SetPath);
    }
}
