package io.millrace.app.foreign;

import io.millrace.base.SearchPath;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.postgres.syntax.PolicyStatement;
import io.millrace.planner.text.Directive;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A policy of a database, with the names that it has in a project.
 *
 * @param roles with their members
 */
record ImportedPolicy(String name, boolean isRestrictive, List<String> roles, String condition) {
    /**
     * The statements that give a relation exactly these policies. Protection ends only by a statement, so they also remove what it had before.
     *
     * @param table as SQL has it
     * @param policies null for no row-level security
     * @param usesInputs whether they use {@link PolicyInputs}
     * @param before the file that they replace
     */
    static String statements(
            String table, @Nullable List<ImportedPolicy> policies, boolean usesInputs, @Nullable ProjectFile before) {
        List<PolicyStatement> earlier = Stream.<ProjectFile>ofNullable(before)
                .flatMap(file -> file.directives().stream())
                .flatMap(statement -> statement.directive().stream())
                .flatMap(each ->
                        each instanceof Directive.Policy policy ? Stream.of(policy.statement()) : Stream.empty())
                .toList();
        if (policies == null) {
            return earlier.isEmpty() ? "" : "\nALTER TABLE " + table + " DISABLE ROW LEVEL SECURITY;\n";
        }
        StringBuilder text = new StringBuilder("\n");
        if (usesInputs) {
            text.append(PolicyInputs.searchPath(SearchPath.DEFAULT.schemas()) + ";\n");
        }
        text.append("ALTER TABLE " + table + " ENABLE ROW LEVEL SECURITY;\n");
        Set<String> dropped = new TreeSet<>();
        earlier.stream().filter(each -> !each.name().isEmpty()).forEach(each -> dropped.add(each.name()));
        for (ImportedPolicy policy : policies) {
            dropped.remove(policy.name);
            text.append("CREATE POLICY " + Clause.quoted(policy.name) + " ON " + table
                    + (policy.isRestrictive ? " AS RESTRICTIVE" : "") + " FOR SELECT TO "
                    + AccessFile.roleList(policy.roles) + "\n  USING (" + policy.condition + ");\n");
        }
        dropped.forEach(name -> text.append("DROP POLICY IF EXISTS " + Clause.quoted(name) + " ON " + table + ";\n"));
        return text.toString();
    }
}
