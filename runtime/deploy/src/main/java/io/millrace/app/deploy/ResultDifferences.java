package io.millrace.app.deploy;

import io.millrace.app.flink.FlinkPlan;
import io.millrace.app.pipeline.TableTraits;
import io.millrace.data.MillraceException;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Sink;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.engines.FlinkDifference;
import io.millrace.plan.engines.FlinkDifferences;
import io.millrace.planner.result.PlannedScript;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** Says which tables of a script can have other rows on Flink than on the native engine, and why. */
final class ResultDifferences {
    static final String HINT = "docs/reference/divergences.md has the details.";

    private final PlannedScript script;
    private final TableTraits traits;

    private ResultDifferences(PlannedScript script, TableTraits traits) {
        this.script = script;
        this.traits = traits;
    }

    /** One clause for each difference; none for a plan that only Flink can run. */
    static List<String> onFlink(PlannedScript script, TableTraits traits) {
        return FlinkPlan.read(script)
                .map(new ResultDifferences(script, traits)::describe)
                .orElse(List.of());
    }

    private List<String> describe(Plan plan) {
        Map<FlinkDifference, Set<String>> tables = new EnumMap<>(FlinkDifference.class);
        for (PlanNode root : plan.roots()) {
            if (root instanceof Sink sink) {
                for (FlinkDifference difference : differences(plan, sink)) {
                    tables.computeIfAbsent(difference, added -> new TreeSet<>())
                            .add(name(sink.sink().table().identifier()));
                }
            }
        }
        return tables.entrySet().stream()
                .map(entry -> String.join(", ", entry.getValue()) + " can differ from 'millrace up': "
                        + entry.getKey().effect() + numbers(entry.getKey()))
                .toList();
    }

    private Set<FlinkDifference> differences(Plan plan, Sink sink) {
        try {
            return FlinkDifferences.of(plan, sink, this::rowKinds);
        } catch (MillraceException e) {
            return Set.of(); // the native engine refuses this query, so it has no result to differ from
        }
    }

    private Set<RowKind> rowKinds(TableSourceScan scan) {
        String name = name(scan.source().table().identifier());
        return script.sources().stream()
                .filter(source -> source.name().equals(name))
                .findFirst()
                .map(traits::rowKinds)
                .orElse(Set.of(RowKind.values()));
    }

    private static String name(@Nullable ObjectIdentifier table) {
        return table == null ? "" : table.getObjectName();
    }

    private static String numbers(FlinkDifference difference) {
        String start = difference.numbers().size() == 1 ? " (difference " : " (differences ";
        return difference.numbers().stream().map(String::valueOf).collect(Collectors.joining(", ", start, ")"));
    }
}
