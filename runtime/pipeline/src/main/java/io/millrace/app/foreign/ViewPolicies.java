package io.millrace.app.foreign;

import io.millrace.base.RowPolicy;
import io.millrace.base.SearchPath;
import io.millrace.connect.feed.ForeignAccess.Kind;
import io.millrace.connect.feed.ForeignAccess.Relation;
import io.millrace.connect.feed.ForeignSchema.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Derives the policies that give a view's readers the rows which they would compute from their own rows of its tables. */
final class ViewPolicies {
    private final AccessCatalog database;
    private final PolicyInputs inputs;
    private final Map<String, View> views;
    private final Map<String, Set<String>> protectedTables = new HashMap<>();

    ViewPolicies(DatabaseDefinitions definitions, PolicyInputs inputs) {
        this.database = definitions.access();
        this.inputs = inputs;
        this.views = definitions.views();
    }

    /**
     * The tables that a relation is, or reads at any depth, under the policies of its reader. {@link ReadDemands} decides about those that it
     * reads as an owner or in a function.
     */
    Set<String> protectedTables(String name) {
        Set<String> known = protectedTables.get(name);
        if (known != null) {
            return known;
        }
        Set<String> found = new TreeSet<>();
        protectedTables.put(name, found); // which ends a cycle
        View view = views.get(name);
        Relation relation = database.relations().get(name);
        if (view != null) {
            DatabaseDefinitions.inputsOf(view).stream()
                    .filter(input -> isFiltered(input, view))
                    .forEach(input -> found.addAll(protectedTables(input)));
        } else if (relation != null && relation.policies() != null) {
            found.add(name);
        }
        return found;
    }

    /** Whether the reader of a view gets one of its inputs under its own policies. */
    private boolean isFiltered(String input, View view) {
        Kind kind = database.relation(DatabaseDefinitions.nameOf(view)).kind();
        return (kind == Kind.INVOKER_VIEW || (kind == Kind.VIEW && views.containsKey(input)))
                && !protectedTables(input).isEmpty();
    }

    /**
     * The policies of a relation that has {@link #protectedTables}, in its own columns. Adds what they need.
     *
     * @throws NotEnforceableException if no policies would do
     */
    List<ImportedPolicy> of(String name, PolicyInputs.Needs needs) {
        View view = views.get(name);
        if (view == null) {
            List<ImportedPolicy> own = inputs.policiesOf(name, needs);
            if (own.stream().allMatch(ImportedPolicy::isRestrictive)) {
                throw new NotEnforceableException("No policy of " + name + " lets anyone read it");
            }
            return own;
        }
        List<ImportedPolicy> all = new ArrayList<>();
        for (ViewLineage.Input input : protectedInputs(view)) {
            List<ImportedPolicy> moved = of(input.relation(), needs).stream()
                    .map(policy -> moved(policy, input, view))
                    .toList();
            for (ImportedPolicy policy : all.isEmpty() ? moved : asRestrictions(moved, all, input.relation())) {
                all.add(withFreeName(policy, all));
            }
        }
        return all;
    }

    /** Fails unless a filter can move above the query from each place where it reads protected rows. */
    private List<ViewLineage.Input> protectedInputs(View view) {
        PrintedSql query = new PrintedSql(view.query());
        List<ViewLineage.Input> found = ViewLineage.inputs(view.query()).stream()
                .filter(input -> isFiltered(input.relation(), view))
                .toList();
        List<String> others =
                new ArrayList<>(query.relations(SearchPath.DEFAULT.schemas(), database.relations()::containsKey));
        DatabaseDefinitions.inputsOf(view).stream()
                .filter(read -> !others.contains(read))
                .forEach(others::add);
        found.forEach(input -> others.remove(input.relation()));
        Optional<String> hidden =
                others.stream().filter(other -> isFiltered(other, view)).findFirst();
        if (hidden.isPresent()) {
            throw new NotEnforceableException(
                    "A row of " + view.name() + " can depend on rows of " + hidden.get()
                            + " that its reader may not see, as through a subquery, an outer join, a window, LIMIT, WITH or UNION");
        }
        return found;
    }

    private ImportedPolicy moved(ImportedPolicy policy, ViewLineage.Input input, View view) {
        String condition = new PrintedSql(policy.condition())
                .movedTo(
                        database.relation(input.relation()).name(),
                        view.name(),
                        column -> Optional.ofNullable(input.columns().get(column))
                                .orElseThrow(() -> new NotEnforceableException(
                                        "Policy \"" + policy.name() + "\" needs the column " + column + " of "
                                                + input.relation() + ", which " + view.name() + " does not have")));
        return new ImportedPolicy(policy.name(), policy.isRestrictive(), policy.roles(), condition);
    }

    /** A row of a join has to pass the policies of each table, so the permissive ones of a further table become one restrictive policy. */
    private static List<ImportedPolicy> asRestrictions(
            List<ImportedPolicy> further, List<ImportedPolicy> earlier, String relation) {
        Set<String> readers = new TreeSet<>();
        earlier.stream().filter(policy -> !policy.isRestrictive()).forEach(policy -> readers.addAll(policy.roles()));
        List<ImportedPolicy> all = new ArrayList<>(
                further.stream().filter(ImportedPolicy::isRestrictive).toList());
        List<ImportedPolicy> permissive =
                further.stream().filter(policy -> !policy.isRestrictive()).toList();
        if (!permissive.stream()
                .allMatch(policy -> policy.roles().contains(RowPolicy.PUBLIC)
                        || policy.roles().containsAll(readers))) {
            throw new NotEnforceableException(
                    "It joins " + relation + " with a table whose policies are for other roles");
        }
        all.add(new ImportedPolicy(
                "rows of " + relation,
                true,
                List.of(RowPolicy.PUBLIC),
                permissive.stream()
                        .map(policy -> "(" + policy.condition() + ")")
                        .collect(Collectors.joining("\n    OR "))));
        return all;
    }

    private static ImportedPolicy withFreeName(ImportedPolicy policy, List<ImportedPolicy> others) {
        Set<String> taken = new HashSet<>();
        others.forEach(other -> taken.add(other.name()));
        String name = policy.name();
        for (int n = 2; taken.contains(name); n++) {
            name = policy.name() + "_" + n;
        }
        return new ImportedPolicy(name, policy.isRestrictive(), policy.roles(), policy.condition());
    }
}
