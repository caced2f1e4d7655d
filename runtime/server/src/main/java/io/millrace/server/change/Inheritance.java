package io.millrace.server.change;

import io.millrace.app.pipeline.MovedTables;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.StateTransitions;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.delivery.Destination;
import io.millrace.planner.result.PlannedScript;
import io.millrace.server.change.Predecessors.Predecessor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Records that tables have moved from their {@linkplain Predecessors predecessors} to another pipeline. Thread-safe. */
public final class Inheritance {
    private final VersionChange.Context context;
    private final Predecessors predecessors;
    private final PipelineStates states;
    private final StateTransitions transitions;

    public Inheritance(VersionChange.Context context, Predecessors predecessors) {
        this.context = context;
        this.predecessors = predecessors;
        this.states = context.project().states();
        this.transitions = context.transitions();
    }

    /**
     * Gives a pipeline the records of what its tables have received from their predecessors. Can be repeated.
     *
     * @param restarted the sinks that get all rows, whatever they have received
     */
    public synchronized void begin(
            String pipeline, PlannedScript script, List<Predecessor> found, Set<String> restarted) {
        requireReleased(pipeline, found);
        for (Predecessor predecessor : found) {
            if (predecessor.version().isCurrent()) {
                end(predecessor.pipeline()); // its file was removed while no server ran
            }
            if (!predecessor.pipeline().equals(pipeline)) {
                List<Destination> continued = predecessor.tables().stream()
                        .filter(table -> !restarted.contains(table.table()))
                        .toList();
                // Only the old sources can check positions in the topics of renamed tables.
                PlannedScript checker = !continued.isEmpty()
                                && predecessor.overRenamedSources().get().isPresent()
                        ? predecessor.version().script()
                        : script;
                transitions.copyDeliveries(predecessor.pipeline(), pipeline, checker, continued, context.runtime());
            }
        }
        Map<String, List<Destination>> taken = new HashMap<>();
        found.forEach(each -> taken.computeIfAbsent(each.pipeline(), name -> new ArrayList<>())
                .addAll(each.tables()));
        new MovedTables(states, pipeline).expect(script, taken);
    }

    /** Fails if a predecessor still writes its tables. The start is retried then. */
    public void requireReleased(String pipeline, List<Predecessor> found) {
        for (Predecessor predecessor : found) {
            if (predecessors.isActive(predecessor.version())) {
                throw new MillraceException(
                        ErrorCode.IN_USE,
                        "The table " + predecessor.tables().get(0).table()
                                + " is still written by the running version of " + predecessor.pipeline(),
                        "It moves to " + pipeline + " when that version has been replaced; see 'millrace status'.",
                        null);
            }
        }
    }

    /** Ends a pipeline whose file is gone. Its state stays for a successor. */
    public synchronized void end(String pipeline) {
        try {
            states.atomically(pipeline, () -> {
                transitions.retire(pipeline);
                states.end(pipeline);
            });
        } catch (RuntimeException e) {
            states.end(pipeline);
            throw e;
        }
    }

    /** A version has become the current one, or the pipeline was reset: the state of its predecessors is outdated from now on. */
    public synchronized void complete(String pipeline, PlannedScript script) {
        new MovedTables(states, pipeline).complete(script, transitions.destinations(script));
    }
}
