package io.millrace.server.plan;

import io.millrace.app.rules.AcceptedPrivileges;
import io.millrace.app.rules.PrivilegeChanges;
import io.millrace.app.rules.ProjectPolicies;
import io.millrace.app.rules.ProjectPrivileges;
import io.millrace.app.rules.Protection;
import io.millrace.base.RowPolicy;
import io.millrace.base.privileges.Privilege;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.serve.pipeline.ChangePlan;
import io.millrace.server.project.Project;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** Who would gain and lose access, once all relations have the rows of a catalog's SQL. */
final class AccessPlan {
    private AccessPlan() {}

    static List<ChangePlan.Access> of(Project project, ProjectCatalog catalog) {
        ProjectPolicies files = new ProjectPolicies(project.folder(), catalog, null);
        Protection before =
                Protection.read(Protection.fileBeside(project.states().root())).orElse(Protection.NONE);
        ProjectPrivileges declared = files.privileges();
        AcceptedPrivileges after = before.privileges()
                .declare(declared, relation -> "")
                .accept(declared.relations().names(), declared);
        List<ChangePlan.Access> changes = new ArrayList<>();
        PrivilegeChanges.between(before.privileges(), after)
                .forEach(each -> changes.add(new ChangePlan.Access(
                        each.relation(),
                        each.isGain(),
                        each.grantees(),
                        each.privileges().stream().map(Privilege::name).toList(),
                        null)));
        Protection policies = before.declare(files, table -> "");
        for (String table : Set.copyOf(policies.tables().keySet())) {
            policies = policies.accept(table, files);
        }
        for (String table : declared.relations().names()) {
            addPolicies(changes, table, policiesOf(before, table), policiesOf(policies, table));
        }
        changes.sort(Comparator.comparing(ChangePlan.Access::relation));
        return changes;
    }

    private static List<RowPolicy> policiesOf(Protection protection, String table) {
        Protection.Table known = protection.tables().get(table);
        return known != null
                ? known.policies()
                : protection.known().contains(table) ? RowPolicy.unrestricted() : List.of();
    }

    /** Conditions are not compared by their meaning, so an edited policy counts as both a loss and a gain. */
    private static void addPolicies(
            List<ChangePlan.Access> changes, String table, List<RowPolicy> before, List<RowPolicy> after) {
        if (before.isEmpty() && after.equals(RowPolicy.unrestricted())) {
            return;
        }
        before.stream()
                .filter(policy -> !after.contains(policy))
                .forEach(policy -> changes.add(change(table, policy.restrictive(), policy)));
        after.stream()
                .filter(policy -> !before.contains(policy))
                .forEach(policy -> changes.add(change(table, !policy.restrictive(), policy)));
    }

    private static ChangePlan.Access change(String table, boolean isGain, RowPolicy policy) {
        List<String> roles = new ArrayList<>(policy.roles());
        roles.addAll(policy.members());
        return new ChangePlan.Access(
                table,
                isGain,
                roles,
                List.of(Privilege.SELECT.name()),
                RowPolicy.unrestricted().contains(policy) ? null : policy.name());
    }
}
