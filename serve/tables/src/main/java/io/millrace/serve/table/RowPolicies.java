package io.millrace.serve.table;

import io.millrace.base.RowPolicy;
import io.millrace.base.privileges.Privileges;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The row-level security of a project, with its privileges, so that a reader sees both change at one moment.
 *
 * @param byTable only operators read such a table whole, even if its list is empty
 * @param topics those of these tables
 * @param problems what is wrong with the statements, for the health check
 * @param heldBack the tables whose earlier policies still apply too
 */
public record RowPolicies(
        Map<String, List<RowPolicy>> byTable,
        Set<String> topics,
        List<String> problems,
        Set<String> heldBack,
        Privileges privileges) {
    public static final RowPolicies NONE = new RowPolicies(Map.of(), Set.of(), List.of(), Set.of(), Privileges.CLOSED);

    /** @param policies null if the table has no row-level security */
    public RowPolicies with(TableDescriptor table, @Nullable List<RowPolicy> policies) {
        Map<String, List<RowPolicy>> tables = new HashMap<>(byTable);
        Set<String> newTopics = new HashSet<>(topics);
        if (policies == null) {
            tables.remove(table.name());
            newTopics.remove(table.topic());
        } else {
            tables.put(table.name(), policies);
            newTopics.add(table.topic());
        }
        return new RowPolicies(tables, newTopics, problems, heldBack, privileges);
    }

    /** Those that are meant for a reader; null if the table has no row-level security. */
    public @Nullable List<RowPolicy> of(String table, PolicyReader reader) {
        List<RowPolicy> all = byTable.get(table);
        return all == null
                ? null
                : all.stream().filter(policy -> policy.appliesTo(reader.user())).toList();
    }

    public RowPolicies withProblem(String problem) {
        return new RowPolicies(
                byTable,
                topics,
                Stream.concat(problems.stream(), Stream.of(problem)).toList(),
                heldBack,
                privileges);
    }

    public RowPolicies withPrivileges(Privileges others) {
        return new RowPolicies(byTable, topics, problems, heldBack, others);
    }

    /** With the topic that a table is served from, which during an edit may not be the one that its file names. */
    RowPolicies covering(TableDescriptor table) {
        List<RowPolicy> policies = byTable.get(table.name());
        return policies == null || topics.contains(table.topic()) ? this : with(table, policies);
    }
}
