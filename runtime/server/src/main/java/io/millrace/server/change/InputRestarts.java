package io.millrace.server.change;

import io.millrace.app.pipeline.PipelineStates;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.plan.OnChange;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.server.catalog.CatalogStore;
import io.millrace.server.catalog.PipelineOrders.Flag;
import io.millrace.server.project.ProjectGraph;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a pipeline may drop its state because its input has been replaced, as when a table that it reads was computed again.
 * Thread-safe.
 */
public final class InputRestarts {
    private final VersionChange.Context context;
    private final ProjectGraph graph;
    private final PipelineStates states;
    private final HistoryRule rule;

    /** By pipeline: why its state no longer fits its input. */
    private final Map<String, String> causes = new ConcurrentHashMap<>();

    private final CatalogStore catalog;

    /** The readers whose restart was accepted since this process began. */
    private final Set<String> acceptedHere = ConcurrentHashMap.newKeySet();

    public InputRestarts(VersionChange.Context context, ProjectGraph graph, CatalogStore catalog) {
        this.catalog = catalog;
        this.context = context;
        this.graph = graph;
        this.rule = context.rule();
        this.states = context.project().states();
    }

    public void inputChanged(String pipeline, String cause) {
        causes.put(pipeline, cause);
    }

    /** By pipeline; see {@link #cause}. */
    public Map<String, String> causes() {
        return Map.copyOf(causes);
    }

    /** Why a pipeline has to restart from scratch; null if it does not. */
    public @Nullable String cause(String pipeline) {
        return causes.get(pipeline);
    }

    /** The user has decided to replace these tables, whatever that costs their readers. */
    public void acceptForReadersOf(List<PlannedTable> tables) {
        for (PlannedTable table : tables) {
            graph.readersOf(ProjectGraph.topic(table)).forEach((reader, script) -> {
                if (states.hasResumableState(reader, script, context.runtime().traits())) {
                    acceptedHere.add(reader);
                    catalog.set(reader, Flag.MAY_RESTART, true);
                }
            });
        }
    }

    /** A pipeline has resumed. A consent from an earlier process was not needed then, and must not apply to a later change. */
    public void resumed(String pipeline) {
        if (!acceptedHere.contains(pipeline)) {
            catalog.set(pipeline, Flag.MAY_RESTART, false);
        }
    }

    boolean isAccepted(String pipeline) {
        return catalog.has(pipeline, Flag.MAY_RESTART);
    }

    /** The pipeline's state is gone. */
    public void dropped(String pipeline) {
        causes.remove(pipeline);
        catalog.set(pipeline, Flag.MAY_RESTART, false);
    }

    /**
     * Why a pipeline whose input has changed waits for a decision; null if a restart from scratch loses and repeats nothing.
     *
     * @param script the version that has the state
     * @param maintained the names of the tables that it defines by a query
     */
    @Nullable
    MillraceException obstacle(String pipeline, PlannedScript script, Set<String> maintained) {
        Harms harms = rule.ofRestart(pipeline, script, maintained);
        return harms.isEmpty()
                ? null
                : new MillraceException(
                        ErrorCode.DATA,
                        pipeline + " waits for a decision, because " + causes.get(pipeline)
                                + ". If it restarted from scratch, " + harms.describe(),
                        "millrace apply " + pipeline + " --rebuild   computes its tables from the input that is left",
                        null);
    }

    /**
     * Fails if the readers of a pipeline's tables could not be computed again without harm. They cannot keep their state afterwards, so this is
     * the last moment at which the user has a choice.
     *
     * @param resends whether the user has asked to send all rows again
     */
    public void requireResettable(String pipeline, PlannedScript script, boolean resends) {
        List<PlannedTable> tables =
                script.sinks().stream().filter(PlannedTable::isServed).toList();
        Harms harms = rule.forReaders(tables, resends);
        if (!harms.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    pipeline + " cannot be reset: the pipelines that read its tables would restart from scratch, and "
                            + harms.describe(),
                    harms.loss() == null
                            ? "Add --resend to accept that."
                            : "To accept the loss, put SET '" + OnChange.OPTION.key()
                                    + "' = 'rebuild' into that pipeline's file.",
                    null);
        }
    }
}
