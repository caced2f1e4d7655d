package io.millrace.server.plan;

import io.millrace.engine.change.GraphVersion;
import io.millrace.engine.change.RefillPlan;
import io.millrace.engine.change.StateMapping;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.ResultsInState;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.serve.pipeline.ChangePlan.Effect;
import io.millrace.serve.pipeline.ChangePlan.Part;
import io.millrace.server.change.SourceHistory;
import io.millrace.server.change.VersionChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Lists what a change does to each source, stateful operator and table of a version. */
final class PlanParts {
    private static final String SOURCE = "source";
    private static final String OPERATOR = "operator";
    private static final String TABLE = "table";

    private final SourceHistory history;
    private final PlannedScript script;
    private final Map<String, Optional<Long>> events = new HashMap<>();

    PlanParts(SourceHistory history, PlannedScript script) {
        this.history = history;
        this.script = script;
    }

    static List<Part> removed(PlannedScript script) {
        return script.sinks().stream()
                .map(table -> new Part(TABLE, table.name(), List.of(table.name()), Effect.DROPPED, null))
                .toList();
    }

    /** For a version that starts without state, whose operators are not compared. */
    List<Part> withoutState(Set<String> continued, boolean waits) {
        List<String> tables = script.sinks().stream().map(PlannedTable::name).toList();
        List<String> sources = script.sources().stream().map(PlannedTable::name).toList();
        List<Part> parts = new ArrayList<>();
        sources.forEach(
                source -> parts.add(new Part(SOURCE, source, tables, Effect.READ_AGAIN, events(List.of(source)))));
        for (String table : tables) {
            parts.add(
                    continued.contains(table)
                            ? new Part(TABLE, table, List.of(table), Effect.CONTINUES, null)
                            : new Part(
                                    TABLE,
                                    table,
                                    List.of(table),
                                    waits ? Effect.NEEDS_DECISION : Effect.READ_AGAIN,
                                    events(sources)));
        }
        return parts;
    }

    List<Part> continued(VersionChange change) {
        return list(
                change,
                node -> node instanceof GraphNode.SinkNode sink && change.isLog(sink.table())
                        ? Effect.CONTINUES
                        : Effect.KEPT,
                Set.of());
    }

    /** @param waits whether the rebuild needs a decision */
    List<Part> rebuilt(VersionChange change, boolean waits) {
        RefillPlan refill = change.refill();
        if (refill == null) {
            return withoutState(change.continued(), waits);
        }
        Function<GraphNode, Effect> effects = node -> {
            if (node instanceof GraphNode.SinkNode sink
                    && change.isLog(sink.table())
                    && change.continued().contains(sink.table())) {
                return Effect.CONTINUES;
            }
            return switch (refill.origin(node)) {
                case KEPT -> Effect.KEPT;
                case FILLED_FROM_STATE -> Effect.FILLED_FROM_STATE;
                case READ_AGAIN, STARTS_EMPTY ->
                    waits && !(node instanceof GraphNode.SourceNode) ? Effect.NEEDS_DECISION : Effect.READ_AGAIN;
            };
        };
        return list(change, effects, refill.rereadSources());
    }

    private List<Part> list(VersionChange change, Function<GraphNode, Effect> effects, Set<String> reread) {
        StateMapping mapping = Objects.requireNonNull(change.mapping());
        GraphVersion version = mapping.to();
        Set<Part> parts = new LinkedHashSet<>();
        for (GraphNode node : version.graph().nodes()) {
            Effect effect = effects.apply(node);
            Set<String> read = new TreeSet<>(version.sourcesOf(node.index()));
            read.retainAll(effect == Effect.READ_AGAIN || effect == Effect.NEEDS_DECISION ? reread : Set.<String>of());
            List<String> tables = version.tablesOf(node.index());
            if (node instanceof GraphNode.SourceNode source) {
                parts.add(new Part(SOURCE, source.table(), tables, effect, events(read)));
            } else if (node instanceof GraphNode.SinkNode sink) {
                parts.add(new Part(TABLE, sink.table(), tables, effect, events(read)));
            } else if (ResultsInState.isStateful(node)) {
                parts.add(new Part(OPERATOR, version.graph().keys().get(node.index()), tables, effect, events(read)));
            }
        }
        GraphVersion old = mapping.from();
        for (GraphNode node : old.graph().nodes()) {
            List<String> tables = old.tablesOf(node.index());
            if (tables.stream().allMatch(table -> version.graph().sinksOf(table).isEmpty())) {
                if (node instanceof GraphNode.SinkNode sink) {
                    parts.add(new Part(TABLE, sink.table(), tables, Effect.DROPPED, null));
                } else if (mapping.isDropped(node.index())) {
                    parts.add(new Part(OPERATOR, node.name(), tables, Effect.DROPPED, null));
                }
            }
        }
        return List.copyOf(parts);
    }

    /** Null if there are no sources, or one of them is not in Kafka. */
    private @Nullable Long events(Collection<String> sources) {
        List<Optional<Long>> counts = sources.stream()
                .map(source -> events.computeIfAbsent(source, this::count))
                .toList();
        return counts.isEmpty() || counts.contains(Optional.<Long>empty())
                ? null
                : counts.stream().mapToLong(Optional::orElseThrow).sum();
    }

    private Optional<Long> count(String source) {
        return script.sources().stream()
                .filter(table -> table.name().equals(source))
                .findFirst()
                .flatMap(history::retainedEvents);
    }
}
