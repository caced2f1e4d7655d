package io.millrace.app.foreign;

import static io.millrace.app.foreign.DatabaseDefinitions.nameOf;

import io.millrace.app.check.Diagnostic;
import io.millrace.app.check.OfflineProject;
import io.millrace.app.foreign.PolicyInputs.Needs;
import io.millrace.connect.feed.ForeignAccess;
import io.millrace.connect.feed.ForeignSchema.View;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.text.StatementNames;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gives each imported view the readers that it has in the database and the policies of its tables, or else closes it. */
final class ProtectionImport {
    private final ForeignServer server;
    private final DatabaseDefinitions database;
    private final PolicyInputs inputs;
    private final ViewPolicies derived;
    private final OfflineProject project;
    private final NewFiles files;

    /** The project's files, by path. */
    private final Map<String, ProjectFile> existing = new HashMap<>();

    /** By the path of the view's file. */
    private final Map<String, Candidate> candidates = new TreeMap<>();

    /** By the database's names. */
    private final Map<String, String> copyPaths = new HashMap<>();

    private final Map<String, String> functionPaths = new HashMap<>();
    private final Map<String, List<ImportedPolicy>> copyPolicies = new HashMap<>();
    private final Result result =
            new Result(new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), new TreeSet<>());

    /** @param policies null if it needs none */
    private record Candidate(View view, @Nullable List<ImportedPolicy> policies, Needs needs) {}

    /**
     * @param files new texts of the views' files, and the files that their policies need, by path
     * @param filtered the tables whose policies a view has, by its name
     * @param closed why only operators can read a view, by its name
     * @param granted the rights on each other view, by its name
     * @param roles those that the files name
     */
    record Result(
            Map<String, String> files,
            Map<String, Set<String>> filtered,
            Map<String, String> closed,
            Map<String, ViewRights> granted,
            Set<String> roles) {}

    ProtectionImport(
            ForeignServer server,
            DatabaseDefinitions database,
            PolicyInputs inputs,
            OfflineProject project,
            NewFiles files) {
        this.server = server;
        this.database = database;
        this.inputs = inputs;
        this.derived = new ViewPolicies(database, inputs);
        this.project = project;
        this.files = files;
        project.catalog().files().forEach(file -> existing.put(file.path(), file));
    }

    /**
     * @param views those that can run, by the paths of their files
     * @param plain the names of those that cannot have row-level security
     */
    Result protect(Map<String, View> views, Set<String> plain) {
        Needs all = needsOfEarlierViews();
        views.forEach((path, view) -> {
            try {
                Candidate candidate = candidate(view);
                candidates.put(path, candidate);
                all.addAll(candidate.needs);
            } catch (NotEnforceableException e) {
                close(path, view, String.valueOf(e.getMessage()), plain.contains(nameOf(view)));
            }
        });
        addInputs(all);
        Map<String, Diagnostic> errors = check(all);
        candidates.forEach((path, each) -> {
            Optional<Diagnostic> error = Stream.concat(pathsOf(each.needs).stream(), Stream.of(path))
                    .flatMap(file -> Stream.ofNullable(errors.get(file)))
                    .findFirst();
            if (error.isPresent()) {
                close(path, each.view, error.get().message(), false);
            } else {
                open(path, each);
            }
        });
        return result;
    }

    private Candidate candidate(View view) {
        String name = nameOf(view);
        String obstacle = rightsOf(view).obstacle();
        if (obstacle != null) {
            throw new NotEnforceableException(obstacle);
        }
        Needs needs = new Needs();
        return new Candidate(view, derived.protectedTables(name).isEmpty() ? null : derived.of(name, needs), needs);
    }

    private ViewRights rightsOf(View view) {
        return database.rights(nameOf(view)).orElseThrow();
    }

    /** The inputs of policies are shared, and are written again. */
    private Needs needsOfEarlierViews() {
        Needs all = new Needs();
        for (ImportStamp stamp : Drift.stamped(project.catalog(), server).values()) {
            View view = stamp.kind().equals(ImportStamp.VIEW) ? database.views().get(stamp.name()) : null;
            try {
                all.addAll(view == null ? new Needs() : candidate(view).needs);
            } catch (NotEnforceableException e) {
                // It is closed, and needs nothing.
            }
        }
        return all;
    }

    private void addInputs(Needs all) {
        all.tables.forEach((name, read) -> {
            ForeignAccess.Relation table = database.access().relation(name);
            String schema = PolicyInputs.PREFIX + table.schema();
            pathOf(StatementNames.Kind.RELATION, "views", schema, table.name()).ifPresent(path -> {
                Needs own = new Needs();
                List<ImportedPolicy> policies = all.filtered.contains(name) ? inputs.policiesOf(name, own) : List.of();
                copyPolicies.put(name, policies);
                String protection = ImportedPolicy.statements(
                        SchemaFile.name(schema, table.name()),
                        table.policies() == null ? null : policies,
                        !own.isEmpty(),
                        existing.get(path));
                copyPaths.put(name, files.put(path, inputs.copyStatement(name, read) + protection));
            });
        });
        for (String name : all.functions) {
            ForeignAccess.Function function = inputs.function(name);
            pathOf(StatementNames.Kind.FUNCTION, "functions", PolicyInputs.PREFIX + function.schema(), function.name())
                    .ifPresent(path -> functionPaths.put(name, files.put(path, inputs.functionStatement(name))));
        }
    }

    /** The file for an input of policies. Empty if the project defines its own, outside the files of an import. */
    private Optional<String> pathOf(StatementNames.Kind kind, String subfolder, String schema, String name) {
        if (!server.defines(kind, schema, name)) {
            return Optional.of(files.freePath(subfolder, schema + "." + name));
        }
        String stem = NewFiles.stem(subfolder, schema + "." + name);
        return project.catalog().definitions().all().stream()
                .filter(each -> each.place().name().equals(StatementNames.Name.of(kind, schema + "." + name)))
                .map(each -> project.catalog().fileOf(each).path())
                .filter(path -> path.startsWith(stem) && path.endsWith(ProjectFiles.ENDING))
                .findFirst();
    }

    /** The first error of each file that has policies, or that they need. */
    private Map<String, Diagnostic> check(Needs all) {
        Map<String, String> trial = new TreeMap<>(files.texts());
        Set<String> paths = new HashSet<>();
        candidates.forEach((path, each) -> {
            if (each.policies != null) {
                trial.put(path, textOf(path, each));
                paths.add(path);
            }
        });
        if (paths.isEmpty()) {
            return Map.of();
        }
        paths.addAll(pathsOf(all));
        Set<String> copies = all.tables.keySet().stream()
                .map(database.access()::relation)
                .map(table -> PolicyInputs.PREFIX + table.schema() + "." + table.name())
                .collect(Collectors.toSet());
        Map<String, Diagnostic> errors = new HashMap<>(project.with(trial).checkPolicies(paths, copies));
        errors.keySet().retainAll(paths);
        return errors;
    }

    private List<String> pathsOf(Needs needs) {
        return Stream.concat(
                        needs.functions.stream().flatMap(name -> Stream.ofNullable(functionPaths.get(name))),
                        needs.tables.keySet().stream().flatMap(name -> Stream.ofNullable(copyPaths.get(name))))
                .toList();
    }

    private String textOf(String path, Candidate candidate) {
        String table = SchemaFile.name(candidate.view.schema(), candidate.view.name());
        List<String> readers = rightsOf(candidate.view).readers();
        return files.text(path)
                + SchemaFile.escaped((readers.isEmpty()
                                ? ""
                                : "\nGRANT SELECT ON " + table + " TO " + AccessFile.roleList(readers) + ";\n")
                        + ImportedPolicy.statements(
                                withSchema(candidate.view),
                                candidate.policies,
                                !candidate.needs.isEmpty(),
                                existing.get(path)));
    }

    /** The search path of the policies may have a table of the same name. */
    private static String withSchema(View view) {
        return Clause.quoted(view.schema()) + "." + Clause.quoted(view.name());
    }

    private void open(String path, Candidate candidate) {
        String name = nameOf(candidate.view);
        result.files.put(path, textOf(path, candidate));
        pathsOf(candidate.needs).forEach(file -> result.files.put(file, files.text(file)));
        result.granted.put(name, rightsOf(candidate.view));
        result.roles.addAll(rightsOf(candidate.view).readers());
        if (candidate.policies != null) {
            result.filtered.put(name, derived.protectedTables(name));
            Stream.concat(
                            candidate.policies.stream(),
                            candidate.needs.tables.keySet().stream()
                                    .flatMap(table -> copyPolicies.getOrDefault(table, List.of()).stream()))
                    .forEach(policy -> result.roles.addAll(policy.roles()));
        }
    }

    /** Row-level security without a policy also holds against a grant on all tables. */
    private void close(String path, View view, String reason, boolean isPlain) {
        String sentence = reason.replaceAll("\\s+", " ");
        result.closed.put(nameOf(view), sentence);
        String comment =
                "\n-- Only operators can read this view, because it cannot give each reader the database's rows. "
                        + sentence + ".\n-- To open it, grant it"
                        + (isPlain ? "." : ", and write a policy for it or change ENABLE to DISABLE.");
        result.files.put(
                path,
                files.text(path)
                        + SchemaFile.escaped(comment
                                + (isPlain
                                        ? "\n"
                                        : ImportedPolicy.statements(
                                                withSchema(view), List.of(), false, existing.get(path)))));
    }
}
