package io.millrace.server.running;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStarter;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.RestartPolicy;
import io.millrace.app.pipeline.RunningPipeline;
import io.millrace.app.pipeline.StateTransitions;
import io.millrace.app.pipeline.WarmingRun;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.plan.OnChange;
import io.millrace.planner.result.PlannedScript;
import io.millrace.server.change.HeldVersions;
import io.millrace.server.change.Inheritance;
import io.millrace.server.change.StateCheck;
import io.millrace.server.change.StoredFacts;
import io.millrace.server.change.VersionChanges;
import io.millrace.server.decision.Consent;
import io.millrace.server.decision.StartDecision;
import io.millrace.server.decision.VersionLifecycle;
import io.millrace.server.project.Notices;
import io.millrace.server.project.Project;
import io.millrace.server.project.ProjectGraph;
import io.millrace.server.project.ProjectPlans;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Carries out on the stored states and the engine what has been decided about a version. Thread-safe. */
final class StoredPipelines implements VersionLifecycle.Pipelines<StoredFacts> {
    private final ProjectPipelineFactory factory;
    private final PipelineRuntime runtime;
    private final Project project;
    private final ProjectPlans plans;
    private final ProjectGraph graph;
    private final StateTransitions transitions;
    private final VersionStarts starts;
    private final VersionChanges changes;
    private final Inheritance inheritance;
    private final StateCheck stateCheck;
    private final Notices notices;

    /** By pipeline; see {@link PipelineFactory#invalidate}. */
    private final Map<String, PlannedScript> invalidated = new ConcurrentHashMap<>();

    StoredPipelines(
            ProjectPipelineFactory factory,
            VersionChanges changes,
            Inheritance inheritance,
            StateCheck stateCheck,
            Notices notices) {
        this.factory = factory;
        this.runtime = factory.plans().runtime();
        this.project = factory.project();
        this.plans = factory.plans();
        this.graph = factory.graph();
        this.transitions = factory.changeContext().transitions();
        this.starts = factory.starts();
        this.changes = changes;
        this.inheritance = inheritance;
        this.stateCheck = stateCheck;
        this.notices = notices;
    }

    @Override
    public String idOf(PlannedScript script) {
        return project.states().id(script);
    }

    @Override
    public boolean isCurrent(String name, PlannedScript script) {
        return project.states().has(name, script);
    }

    @Override
    public PipelineStates.Versions choose(String name, PlannedScript ofFile) {
        return new HeldVersions(project.states(), runtime).choose(name, ofFile);
    }

    void invalidate(String name, PlannedScript script) {
        invalidated.put(name, script);
    }

    @Override
    public StoredFacts facts(
            String name,
            PlannedScript ofFile,
            PipelineStates.Versions chosen,
            Consent consent,
            @Nullable String inputChange) {
        return changes.facts(
                name,
                ofFile,
                chosen,
                consent,
                inputChange,
                last -> starts.isRunning(name) ? null : stateCheck.examine(name, last));
    }

    @Override
    public void awaitOthers(StoredFacts facts) {
        String name = facts.name();
        if (facts.inputChange() != null) {
            if (factory.redefinitions().postpone(plans.catalog(), name)) {
                throw new MillraceException(
                        ErrorCode.IN_USE, name + " waits for a client that is replacing the relations which it reads");
            }
            changes.renames().awaitCopies(name, facts.last(), facts.wanted(), true);
            return;
        }
        beginVersion(name, facts.wanted());
        boolean mayStart = facts.isEdit()
                ? facts.doubt() == null
                        && (facts.consent().choice() != OnChange.WAIT
                                || facts.writerWithAnotherQuery().isEmpty())
                : facts.hasPredecessor() && !facts.isUnchangedReturn();
        if (mayStart) {
            inheritance.requireReleased(name, facts.predecessors());
            changes.renames()
                    .awaitCopies(
                            name,
                            facts.isEdit()
                                    ? facts.last()
                                    : facts.predecessors().get(0).version().script(),
                            facts.wanted(),
                            false);
        }
    }

    private void beginVersion(String name, PlannedScript wanted) {
        starts.forget(name);
        graph.planned(name, wanted);
        PlannedScript invalid = invalidated.get(name);
        if (invalid != null) {
            transitions.discard(name, invalid);
            invalidated.remove(name);
        }
    }

    @Override
    public void carryOut(StoredFacts facts, StartDecision decision) {
        String name = facts.name();
        if (decision instanceof StartDecision.Wait wait) {
            if (wait.meanwhile() == StartDecision.Meanwhile.SERVES_LAST_ROWS) {
                factory.show(name, facts.last());
            }
            return;
        }
        StartDecision.Way way = ((StartDecision.Go) decision).way();
        Optional<VersionChanges.Verdict> verdict = facts.verdict(way);
        switch (way) {
            case START -> {}
            case RESTART -> {
                notices.say(
                        name,
                        transitions.hasCopies(name, facts.last(), runtime)
                                ? name
                                        + " is computed again from the topics of its tables, which it now shares with other views."
                                        + " Until it has caught up, reads get its last rows."
                                : name + " restarts from scratch: " + facts.inputChange());
                transitions.reset(name);
                dropped(name);
            }
            case RETURN -> project.states().tookOver(name, facts.wanted());
            case FOLLOW_COPY -> graph.planned(name, facts.wanted());
            default -> inheritance.begin(name, facts.wanted(), facts.predecessors(), facts.restartedSinks());
        }
        verdict.ifPresent(needed -> starts.decided(name, facts.wanted(), needed));
    }

    /** The state of a pipeline was dropped on purpose. */
    void dropped(String name) {
        starts.forget(name);
        stateCheck.dropped(name);
    }

    @Override
    public RunningPipeline start(String name, PlannedScript script, boolean isNext, boolean acceptsLoss) {
        MillraceException mismatch = runtime.functionJars().mismatch(name, script);
        if (mismatch != null) {
            throw mismatch;
        }
        factory.claim(name, script);
        starts.prepare(name, script, plans.maintainedBy(name), isNext, acceptsLoss);
        if (!isNext) {
            factory.show(name, script);
        }
        if (ProjectGraph.readsServedTables(script)) {
            factory.prepareUpstream(name, script);
        }
        RunningPipeline run;
        try {
            run = run(name, script, isNext);
        } finally {
            if (isCurrent(name, script)) { // also if it has failed after it became the current version
                inheritance.complete(name, script);
                changes.applied(name, script);
            }
        }
        if (isNext && !RestartPolicy.of(script, runtime.traits()).allowsShadow()) {
            run = new WarmingRun(run, () -> run(name, script, false));
        }
        starts.runs(name, script, run);
        return run;
    }

    private RunningPipeline run(String name, PlannedScript script, boolean isNext) {
        PipelineStarter.Place place =
                new PipelineStarter.Place(isNext, graph.alignment(name, script, plans.readByName(name)), transitions);
        RunningPipeline run = runtime.resume(name, script, project.workers(), project.states(), place);
        stateCheck.started(name, script);
        return run;
    }
}
