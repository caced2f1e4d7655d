package io.millrace.server.change;

import io.millrace.app.pipeline.StoredVersions.Version;
import io.millrace.dataflow.SourceCoverage;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.server.project.ProjectGraph;
import io.millrace.server.project.ProjectPlans;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Compares the events that a stored version includes with those that another one would get, when they reach the same source through
 * different layers of tables. It changes nothing.
 */
final class LayerHistory {
    private final VersionChange.Context context;
    private final SourceHistory history;
    private final ProjectPlans plans;
    private final Predecessors predecessors;

    /** The sources of the earlier version, and of the versions that have written the tables among them, and so on. */
    private final List<Input> earlier = new ArrayList<>();

    private record Input(PlannedTable table, Version reader) {}

    LayerHistory(VersionChange.Context context, ProjectPlans plans, Predecessors predecessors, Version version) {
        this.context = context;
        this.history = context.history();
        this.plans = plans;
        this.predecessors = predecessors;
        collect(version, new HashSet<>());
    }

    private void collect(Version version, Set<String> seen) {
        if (!seen.add(version.pipeline())) {
            return;
        }
        for (PlannedTable source : version.script().sources()) {
            earlier.add(new Input(source, version));
            Version writer = source.isServed() ? predecessors.lastWriter(source) : null;
            if (writer != null) {
                collect(writer, seen);
            }
        }
    }

    /** Why these sources, read from their start, would lack events that the earlier version includes; null if they would not. */
    @Nullable
    String loss(List<PlannedTable> sources) {
        return sources.stream()
                .map(source -> compare(source, null, new HashSet<>()).loss())
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Whether another stored version includes every event of the earlier one that cannot be read again. */
    boolean isIncludedIn(Version other) {
        return other.script().sources().stream()
                .allMatch(source -> compare(source, other, new HashSet<>()).loss() == null);
    }

    /** @param isShared whether the source has, at some depth, events that the earlier version has read */
    private record Comparison(boolean isShared, @Nullable String loss) {
        static final Comparison UNRELATED = new Comparison(false, null);

        Comparison and(Comparison other) {
            return new Comparison(isShared || other.isShared, loss != null ? loss : other.loss);
        }
    }

    /** @param reader the stored version that has read the source already; null if it is read from its start now */
    private Comparison compare(PlannedTable source, @Nullable Version reader, Set<String> path) {
        Comparison result = Comparison.UNRELATED;
        for (Input input : earlier) {
            if (history.overlap(source, input.table())) {
                result = result.and(new Comparison(true, loss(source, reader, input.reader())));
            }
        }
        if (result.isShared() || !source.isServed() || !path.add(ProjectGraph.topic(source))) {
            return result;
        }
        result = compareInputsOf(source, path);
        path.remove(ProjectGraph.topic(source));
        // A table with a retention has forgotten some of what its writer includes.
        return result.isShared() && reader == null ? result.and(new Comparison(true, history.loss(source))) : result;
    }

    private @Nullable String loss(PlannedTable source, @Nullable Version reader, Version earlierReader) {
        if (reader != null && reader.pipeline().equals(earlierReader.pipeline())) {
            return null;
        }
        String loss = predecessors
                .contextOf(earlierReader)
                .history()
                .loss(source, earlierReader.pipeline(), earlierReader.script());
        return loss == null || (reader != null && includesAsMuch(reader, earlierReader, source)) ? null : loss;
    }

    private boolean includesAsMuch(Version reader, Version earlierReader, PlannedTable source) {
        List<SourceCoverage> has = coverage(source, reader);
        List<SourceCoverage> needed = coverage(source, earlierReader);
        return !has.isEmpty()
                && !needed.isEmpty()
                && has.stream()
                        .allMatch(one -> needed.stream()
                                .allMatch(other -> context.runtime().traits().includes(source, one, other)));
    }

    private List<SourceCoverage> coverage(PlannedTable source, Version version) {
        return predecessors.contextOf(version).history().coverage(source, version.pipeline(), version.script());
    }

    private Comparison compareInputsOf(PlannedTable table, Set<String> path) {
        Pipeline writer = plans.catalog().pipelines().stream()
                .filter(pipeline -> pipeline.writes().contains(table.name()))
                .findFirst()
                .orElse(null);
        Version state = predecessors.lastWriter(table);
        PlannedScript script = state == null ? null : state.script();
        if (script == null && writer != null) {
            script = plans.plan(writer.name());
            state = script == null
                    ? null
                    : predecessors.of(writer.name(), script).stream()
                            .filter(Predecessors.Predecessor::canFork)
                            .map(Predecessors.Predecessor::version)
                            .findFirst()
                            .orElse(null);
        }
        Comparison result = Comparison.UNRELATED;
        for (PlannedTable source : script == null ? List.<PlannedTable>of() : script.sources()) {
            result = result.and(compare(source, state, path));
        }
        return result;
    }
}
