package io.millrace.server.change;

import io.millrace.app.pipeline.PipelineStates;
import io.millrace.data.MillraceException;
import io.millrace.plan.OnChange;
import io.millrace.planner.result.PlannedScript;
import io.millrace.server.catalog.CatalogStore;
import io.millrace.server.catalog.PipelineOrders.Flag;
import io.millrace.server.change.Predecessors.Predecessor;
import io.millrace.server.change.StartDecision.Meanwhile;
import io.millrace.server.project.ProjectPlans;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The one place that makes a {@link StartDecision}. It reads the catalog, the stored states and the topics, and changes nothing. Thread-safe. */
public final class StartDecider {
    private final VersionChange.Context context;
    private final ProjectPlans plans;
    private final CatalogStore catalog;
    private final HeldVersions held;
    private final Predecessors predecessors;
    private final VersionChanges changes;
    private final DroppedState droppedState;
    private final InputRestarts restarts;

    /**
     * @param now the current version, unless that is the wanted one
     * @param inputChange why its state no longer fits its input
     * @param doubt why its state or its code cannot be trusted
     * @param predecessors those that have written its tables; none after an input change or a doubt
     */
    public record Facts(
            String name,
            @Nullable PlannedScript now,
            PlannedScript wanted,
            @Nullable String inputChange,
            @Nullable MillraceException doubt,
            List<Predecessor> predecessors) {
        public PlannedScript last() {
            return now == null ? wanted : now;
        }
    }

    public StartDecider(
            VersionChange.Context context,
            ProjectPlans plans,
            CatalogStore catalog,
            Predecessors predecessors,
            VersionChanges changes,
            DroppedState droppedState,
            InputRestarts restarts) {
        this.context = context;
        this.plans = plans;
        this.catalog = catalog;
        this.held = new HeldVersions(context.project().states(), context.runtime());
        this.predecessors = predecessors;
        this.changes = changes;
        this.droppedState = droppedState;
        this.restarts = restarts;
    }

    /** @param stateCheck given the last version; see {@link StateCheck#examine} */
    public Facts facts(
            String name,
            PlannedScript ofFile,
            PipelineStates.Versions chosen,
            Function<PlannedScript, @Nullable MillraceException> stateCheck) {
        PlannedScript wanted = chosen.wanted();
        String inputChange = restarts.cause(name);
        if (inputChange != null) {
            return new Facts(name, chosen.now(), wanted, inputChange, null, List.of());
        }
        MillraceException doubt = stateCheck.apply(Objects.requireNonNullElse(chosen.now(), wanted));
        doubt = doubt != null ? doubt : held.outdatedRollback(name, ofFile);
        doubt = doubt != null ? doubt : context.runtime().functionJars().mismatch(name, wanted);
        boolean inherits = doubt == null && !catalog.has(name, Flag.STARTS_EMPTY);
        return new Facts(name, chosen.now(), wanted, null, doubt, inherits ? predecessors.of(name, wanted) : List.of());
    }

    /** @throws MillraceException if the pipeline cannot start, whatever the user decides by a command */
    public StartDecision decide(Facts facts) {
        if (facts.inputChange() != null) {
            return afterInputChange(facts, facts.inputChange());
        } else if (facts.doubt() != null) {
            return new StartDecision.Wait(facts.doubt(), Meanwhile.RUNS_IF_IT_CAN, null);
        } else if (facts.now() != null) {
            return ofEdit(facts);
        }
        return facts.predecessors().isEmpty() ? withoutPredecessor(facts.name(), facts.wanted()) : ofSuccessor(facts);
    }

    private VersionChange compare(Facts facts) {
        return changes.compare(facts.name(), facts.last(), facts.wanted(), plans.maintainedBy(facts.name()));
    }

    private static StartDecision blocked(MillraceException reason) {
        return new StartDecision.Wait(reason, Meanwhile.DOES_NOT_START, null);
    }

    private StartDecision afterInputChange(Facts facts, String cause) {
        String name = facts.name();
        VersionChange change = compare(facts);
        VersionChanges.Verdict inCopy = changes.decideAfterReplacement(name, change);
        if (inCopy != null) {
            return inCopy instanceof VersionChanges.Wait wait
                    ? blocked(wait.reason())
                    : new StartDecision.Edit(change, inCopy, false);
        }
        MillraceException obstacle =
                restarts.isAccepted(name) || changes.choiceFor(name, facts.wanted()) == OnChange.REBUILD
                        ? null
                        : restarts.obstacle(name, facts.last(), plans.maintainedBy(name));
        return obstacle == null ? new StartDecision.Restart(cause) : blocked(obstacle);
    }

    private StartDecision withoutPredecessor(String name, PlannedScript script) {
        changes.requireNoCopy(name, script);
        MillraceException obstacle = catalog.has(name, Flag.STARTS_EMPTY)
                ? null
                : droppedState.obstacle(name, script, changes.choiceFor(name, script));
        return obstacle == null ? new StartDecision.Start() : blocked(obstacle);
    }

    private StartDecision ofSuccessor(Facts facts) {
        String name = facts.name();
        if (predecessors.isUnchangedReturn(name, facts.wanted(), facts.predecessors())) {
            return new StartDecision.Return(facts.predecessors().get(0));
        }
        VersionChanges.Verdict verdict =
                changes.decideStart(name, facts.wanted(), plans.maintainedBy(name), facts.predecessors());
        return verdict instanceof VersionChanges.Wait wait
                ? blocked(wait.reason())
                : new StartDecision.Succeed((VersionChanges.Inherit) verdict);
    }

    private StartDecision ofEdit(Facts facts) {
        VersionChange change = compare(facts);
        MillraceException sinks = changes.undecidedSinks(facts.name(), facts.wanted(), facts.predecessors());
        if (sinks != null) {
            return new StartDecision.Wait(sinks, Meanwhile.RUNS_IF_IT_CAN, change);
        }
        VersionChanges.Verdict verdict = changes.decide(facts.name(), change);
        boolean canOldRun = context.runtime().functionJars().mismatch(facts.name(), facts.last()) == null;
        if (verdict instanceof VersionChanges.Wait wait) {
            return new StartDecision.Wait(
                    wait.reason(), canOldRun ? Meanwhile.RUNS_IF_IT_CAN : Meanwhile.SERVES_LAST_ROWS, change);
        }
        boolean canRunBeside = verdict instanceof VersionChanges.Resume
                || (verdict instanceof VersionChanges.Rebuild rebuild
                        && rebuild.change().canRunBeside());
        return new StartDecision.Edit(change, verdict, canRunBeside && canOldRun);
    }
}
