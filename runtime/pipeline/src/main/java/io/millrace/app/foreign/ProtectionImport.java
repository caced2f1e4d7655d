package io.millrace.app.foreign;

import io.millrace.app.check.Diagnostic;
import io.millrace.app.check.OfflineProject;
import io.millrace.app.foreign.PolicyInputs.Needs;
import io.millrace.base.RowPolicy;
import io.millrace.base.SearchPath;
import io.millrace.connect.feed.ForeignAccess;
import io.millrace.connect.feed.ForeignAccess.Policy;
import io.millrace.connect.feed.ForeignSchema.View;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.text.StatementNames;
import java.util.ArrayList;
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

/** Gives each imported view above a table with row-level security that table's policies, or else closes it. */
final class ProtectionImport {
    private final ForeignServer server;
    private final PolicyInputs inputs;
    private final ViewPolicies derived;
    private final AccessFile grants;
    private final NewFiles files;

    /** By the path of the view's file. */
    private final Map<String, Candidate> candidates = new TreeMap<>();

    /** By the database's names. */
    private final Map<String, String> copyPaths = new HashMap<>();

    private final Map<String, String> functionPaths = new HashMap<>();
    private final Map<String, List<Policy>> copyPolicies = new HashMap<>();
    private final Map<String, String> texts = new TreeMap<>();
    private final Map<String, String> closed = new TreeMap<>();

    private record Candidate(View view, List<Policy> policies, Needs needs) {}

    /**
     * @param files new texts of the views' files, and the files that their policies need, by path
     * @param filtered the tables whose policies a view has, by its name
     * @param closed why only operators can read a view, by its name
     * @param roles those that the policies name
     */
    record Result(
            Map<String, String> files,
            Map<String, Set<String>> filtered,
            Map<String, String> closed,
            Set<String> roles) {}

    ProtectionImport(ForeignServer server, PolicyInputs inputs, List<View> all, AccessFile grants, NewFiles files) {
        this.server = server;
        this.inputs = inputs;
        this.derived = new ViewPolicies(inputs, all);
        this.grants = grants;
        this.files = files;
    }

    /** @param views those that can run, by the paths of their files */
    Result protect(Map<String, View> views, OfflineProject project) {
        Needs all = new Needs();
        views.forEach((path, view) -> {
            if (!derived.protectedTables(nameOf(view)).isEmpty()) {
                try {
                    Needs needs = new Needs();
                    candidates.put(path, new Candidate(view, derived.of(nameOf(view), needs), needs));
                    all.addAll(needs);
                } catch (NotEnforceableException e) {
                    close(path, view, String.valueOf(e.getMessage()));
                }
            }
        });
        addInputs(all);
        Map<String, String> trial = new TreeMap<>(files.texts());
        candidates.forEach((path, each) -> trial.put(path, withPolicies(path, each)));
        Map<String, Diagnostic> errors = candidates.isEmpty() ? Map.of() : check(project.with(trial), all);
        Map<String, Set<String>> filtered = new TreeMap<>();
        Set<String> roles = new TreeSet<>();
        candidates.forEach((path, each) -> {
            List<String> needed = pathsOf(each.needs);
            Optional<Diagnostic> error = Stream.concat(needed.stream(), Stream.of(path))
                    .flatMap(file -> Stream.ofNullable(errors.get(file)))
                    .findFirst();
            if (error.isPresent()) {
                close(path, each.view, error.get().message());
                return;
            }
            texts.put(path, withPolicies(path, each));
            needed.forEach(file -> texts.put(file, files.text(file)));
            filtered.put(nameOf(each.view), derived.protectedTables(nameOf(each.view)));
            Stream.concat(
                            each.policies.stream(),
                            each.needs.tables.keySet().stream()
                                    .flatMap(table -> copyPolicies.getOrDefault(table, List.of()).stream()))
                    .forEach(policy -> roles.addAll(policy.roles()));
        });
        return new Result(texts, filtered, closed, roles);
    }

    private void addInputs(Needs all) {
        all.tables.forEach((name, read) -> {
            ForeignAccess.Relation table = inputs.relation(name);
            String schema = PolicyInputs.PREFIX + table.schema();
            if (!server.defines(StatementNames.Kind.RELATION, schema, table.name())) {
                Needs own = new Needs();
                List<Policy> policies = all.filtered.contains(name) ? inputs.policiesOf(name, own) : List.of();
                copyPolicies.put(name, policies);
                String protection =
                        table.policies() == null ? "" : statements(schema, table.name(), name, policies, own);
                copyPaths.put(
                        name,
                        files.add("views", schema + "." + table.name(), inputs.copyStatement(name, read) + protection));
            }
        });
        for (String name : all.functions) {
            ForeignAccess.Function function = inputs.function(name);
            String schema = PolicyInputs.PREFIX + function.schema();
            if (!server.defines(StatementNames.Kind.FUNCTION, schema, function.name())) {
                functionPaths.put(
                        name, files.add("functions", schema + "." + function.name(), inputs.functionStatement(name)));
            }
        }
    }

    /** The first error of each file. */
    private Map<String, Diagnostic> check(OfflineProject project, Needs all) {
        Set<String> paths = new HashSet<>(candidates.keySet());
        paths.addAll(pathsOf(all));
        Set<String> copies = all.tables.keySet().stream()
                .map(inputs::relation)
                .map(table -> PolicyInputs.PREFIX + table.schema() + "." + table.name())
                .collect(Collectors.toSet());
        return project.checkPolicies(paths, copies);
    }

    private List<String> pathsOf(Needs needs) {
        return Stream.concat(
                        needs.functions.stream().flatMap(name -> Stream.ofNullable(functionPaths.get(name))),
                        needs.tables.keySet().stream().flatMap(name -> Stream.ofNullable(copyPaths.get(name))))
                .toList();
    }

    private String withPolicies(String path, Candidate candidate) {
        View view = candidate.view;
        return files.text(path)
                + SchemaFile.escaped(
                        statements(view.schema(), view.name(), nameOf(view), candidate.policies, candidate.needs));
    }

    /** @param original the database's relation, whose grants count */
    private String statements(String schema, String name, String original, List<Policy> policies, Needs needs) {
        String table = Clause.quoted(schema) + "." + Clause.quoted(name);
        List<Policy> all = new ArrayList<>(policies);
        if (!policies.isEmpty() && !grants.isGrantedToTokens(original)) {
            all.add(ViewPolicies.withFreeName(
                    new Policy("not granted to tokens", true, List.of(RowPolicy.TOKENS), "false"), all));
        }
        StringBuilder text = new StringBuilder("\n");
        if (!needs.isEmpty()) {
            text.append(PolicyInputs.searchPath(SearchPath.DEFAULT.schemas()) + ";\n");
        }
        text.append("ALTER TABLE " + table + " ENABLE ROW LEVEL SECURITY;\n");
        for (Policy policy : all) {
            text.append("CREATE POLICY " + Clause.quoted(policy.name()) + " ON " + table
                    + (policy.isRestrictive() ? " AS RESTRICTIVE" : "") + " FOR SELECT TO "
                    + AccessFile.roleList(policy.roles())
                    + "\n  USING (" + policy.condition() + ");\n");
        }
        return text.toString();
    }

    private void close(String path, View view, String reason) {
        String sentence = reason.replaceAll("\\s+", " ");
        closed.put(nameOf(view), sentence);
        texts.put(
                path,
                files.text(path)
                        + SchemaFile.escaped(
                                "\n-- Only operators can read this view, because it cannot have the database's policies. "
                                        + sentence
                                        + ".\n-- Write a policy for it, or change ENABLE to DISABLE.\nALTER TABLE "
                                        + SchemaFile.name(view.schema(), view.name())
                                        + " ENABLE ROW LEVEL SECURITY;\n"));
    }

    private static String nameOf(View view) {
        return SearchPath.qualified(view.schema(), view.name());
    }
}
