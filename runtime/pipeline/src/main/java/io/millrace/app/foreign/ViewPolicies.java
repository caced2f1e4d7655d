package io.millrace.app.foreign;

import io.millrace.base.RowPolicy;
import io.millrace.base.SearchPath;
import io.millrace.connect.feed.ForeignAccess.Policy;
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
    private final PolicyInputs inputs;
    private final Map<String, View> views = new HashMap<>();
    private final Map<String, Set<String>> protectedTables = new HashMap<>();

    ViewPolicies(PolicyInputs inputs, List<View> all) {
        this.inputs = inputs;
        all.forEach(view -> views.put(SearchPath.qualified(view.schema(), view.name()), view));
    }

    /** The tables with row-level security that a relation is, or reads at any depth. */
    Set<String> protectedTables(String name) {
        Set<String> known = protectedTables.get(name);
        if (known != null) {
            return known;
        }
        Set<String> found = new TreeSet<>();
        protectedTables.put(name, found); // which ends a cycle
        View view = views.get(name);
        if (view != null) {
            try {
                reads(view).forEach(input -> found.addAll(protectedTables(input)));
                inputs.readByCalls(new PrintedSql(view.query())).forEach(input -> found.addAll(protectedTables(input)));
            } catch (NotEnforceableException e) { // it could read any table
                found.addAll(inputs.protectedTables());
            }
        } else if (inputs.relations().containsKey(name) && inputs.relation(name).policies() != null) {
            found.add(name);
        }
        return found;
    }

    private static List<String> reads(View view) {
        return view.reads().stream()
                .map(name -> name.replaceFirst("^public\\.", ""))
                .toList();
    }

    /**
     * The policies of a relation that has {@link #protectedTables}, in its own columns. Adds what they need.
     *
     * @throws NotEnforceableException if no policies would do
     */
    List<Policy> of(String name, PolicyInputs.Needs needs) {
        View view = views.get(name);
        if (view == null) {
            List<Policy> own = inputs.policiesOf(name, needs);
            if (own.stream().allMatch(Policy::isRestrictive)) {
                throw new NotEnforceableException("No policy of " + name + " lets anyone read it");
            }
            return own;
        }
        List<Policy> all = new ArrayList<>();
        for (ViewLineage.Input input : protectedInputs(view)) {
            List<Policy> moved = of(input.relation(), needs).stream()
                    .map(policy -> moved(policy, input, view))
                    .toList();
            for (Policy policy : all.isEmpty() ? moved : asRestrictions(moved, all, input.relation())) {
                all.add(withFreeName(policy, all));
            }
        }
        return all;
    }

    /** Fails unless a filter can move above the query from each place where it reads protected rows. */
    private List<ViewLineage.Input> protectedInputs(View view) {
        PrintedSql query = new PrintedSql(view.query());
        List<ViewLineage.Input> found = ViewLineage.inputs(view.query()).stream()
                .filter(input -> !protectedTables(input.relation()).isEmpty())
                .toList();
        List<String> others =
                new ArrayList<>(query.relations(SearchPath.DEFAULT.schemas(), inputs.relations()::containsKey));
        reads(view).stream().filter(read -> !others.contains(read)).forEach(others::add);
        found.forEach(input -> others.remove(input.relation()));
        others.addAll(inputs.readByCalls(query));
        Optional<String> hidden = others.stream()
                .filter(other -> !protectedTables(other).isEmpty())
                .findFirst();
        if (hidden.isPresent()) {
            throw new NotEnforceableException(
                    "A row of " + view.name() + " can depend on rows of " + hidden.get()
                            + " that its reader may not see, as through a subquery, an outer join, a window, LIMIT, WITH or UNION");
        }
        return found;
    }

    private Policy moved(Policy policy, ViewLineage.Input input, View view) {
        String condition = new PrintedSql(policy.condition())
                .movedTo(inputs.relation(input.relation()).name(), view.name(), column -> Optional.ofNullable(
                                input.columns().get(column))
                        .orElseThrow(() -> new NotEnforceableException(
                                "Policy \"" + policy.name() + "\" needs the column " + column + " of "
                                        + input.relation() + ", which " + view.name() + " does not have")));
        return new Policy(policy.name(), policy.isRestrictive(), policy.roles(), condition);
    }

    /** A row of a join has to pass the policies of each table, so the permissive ones of a further table become one restrictive policy. */
    private static List<Policy> asRestrictions(List<Policy> further, List<Policy> earlier, String relation) {
        Set<String> readers = new TreeSet<>();
        earlier.stream().filter(policy -> !policy.isRestrictive()).forEach(policy -> readers.addAll(policy.roles()));
        List<Policy> all =
                new ArrayList<>(further.stream().filter(Policy::isRestrictive).toList());
        List<Policy> permissive =
                further.stream().filter(policy -> !policy.isRestrictive()).toList();
        if (!permissive.stream()
                .allMatch(policy -> policy.roles().contains(RowPolicy.PUBLIC)
                        || policy.roles().containsAll(readers))) {
            throw new NotEnforceableException(
                    "It joins " + relation + " with a table whose policies are for other roles");
        }
        all.add(new Policy(
                "rows of " + relation,
                true,
                List.of(RowPolicy.PUBLIC),
                permissive.stream()
                        .map(policy -> "(" + policy.condition() + ")")
                        .collect(Collectors.joining("\n    OR "))));
        return all;
    }

    static Policy withFreeName(Policy policy, List<Policy> others) {
        Set<String> taken = new HashSet<>();
        others.forEach(other -> taken.add(other.name()));
        String name = policy.name();
        for (int n = 2; taken.contains(name); n++) {
            name = policy.name() + "_" + n;
        }
        return new Policy(name, policy.isRestrictive(), policy.roles(), policy.condition());
    }
}
