package io.millrace.app.pipeline;

import io.millrace.connect.FollowedByDigest;
import io.millrace.plan.TableSourceScan;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the tables that a pipeline {@linkplain FollowedByDigest follows by their digest}. */
public final class FollowedTables {
    private FollowedTables() {}

    /** A sink outside Millrace would get all rows again, so only views follow a table. A lookup always reads the current rows. */
    public static List<PlannedTable> of(PlannedScript script, TableTraits traits) {
        List<PlannedTable> tables = script.sources().stream()
                .filter(table -> !table.isServed() && traits.hasDigest(table))
                .toList();
        if (tables.isEmpty()
                || script.sinks().isEmpty()
                || !script.sinks().stream().allMatch(PlannedTable::isServed)) {
            return List.of();
        }
        Set<String> scanned = script.compiled().plan().nodes().stream()
                .filter(TableSourceScan.class::isInstance)
                .map(scan -> ((TableSourceScan) scan).source().table().displayName())
                .map(MarkedSources::unquoted)
                .collect(Collectors.toSet());
        return tables.stream()
                .filter(table -> scanned.contains(MarkedSources.unquoted(table.identifier())))
                .toList();
    }
}
