package io.millrace.server.decision;

import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.RunningPipeline;
import io.millrace.plan.OnChange;
import io.millrace.planner.result.PlannedScript;
import io.millrace.server.catalog.CatalogStore;
import io.millrace.server.catalog.PipelineOrders;
import io.millrace.server.catalog.PipelineOrders.Flag;
import io.millrace.server.supervisor.OutdatedDecisionException;
import io.millrace.server.supervisor.PipelineFactory;
import io.millrace.server.supervisor.PipelineFactory.Versions;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries decisions out for the supervisors, and keeps each consent in the catalog for as long as the change lasts that it was given for. Thread-safe, with one
 * thread at a time for a pipeline.
 *
 * @param <F> the facts that the pipelines give
 */
public final class VersionLifecycle<F extends StartFacts> {
    private static final long DECISION_LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final CatalogStore catalog;
    private final LongSupplier nanoTime;
    private final Pipelines<F> pipelines;

    /** By pipeline: why its state no longer fits its input. A start after a crash finds that again. */
    private final Map<String, String> inputChanges = new ConcurrentHashMap<>();

    /** By pipeline: its last decision, until the wanted version runs. A start after a crash decides again. */
    private final Map<String, Decided> decided = new ConcurrentHashMap<>();

    /** The readers whose restart was accepted since this process began. */
    private final Set<String> acceptedHere = ConcurrentHashMap.newKeySet();

    private volatile boolean needsCommand;

    private record Decided(PlannedScript ofFile, PipelineStates.Versions chosen, StartDecision decision, long nanos) {}

    /** The stored states and the engine. */
    public interface Pipelines<F> {
        String idOf(PlannedScript script);

        /** Which version has run, and which is to run for a file. */
        PipelineStates.Versions choose(String name, PlannedScript ofFile);

        /** Changes nothing. */
        F facts(
                String name,
                PlannedScript ofFile,
                PipelineStates.Versions chosen,
                Consent consent,
                @Nullable String inputChange);

        /** Lets the other pipelines of the same edit release their tables and copy the renamed ones, or fails so that it is retried. */
        void awaitOthers(F facts);

        /** Does what a decision needs before the next start. For {@code RESTART}, it drops the state. */
        void carryOut(F facts, StartDecision decision);

        RunningPipeline start(String name, PlannedScript script, boolean isNext, boolean acceptsLoss);

        boolean isCurrent(String name, PlannedScript script);
    }

    public VersionLifecycle(CatalogStore catalog, Pipelines<F> pipelines, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.catalog = catalog;
        this.pipelines = pipelines;
    }

    /** From now on, no edit takes effect before it is applied by a command. */
    public void waitForApply() {
        needsCommand = true;
    }

    public Consent consent(String name, PlannedScript script) {
        return Consent.of(catalog.image().orders(name), script, pipelines::idOf, needsCommand);
    }

    /** See {@link PipelineFactory#choose}. */
    public void choose(String name, PlannedScript ofFile, OnChange choice) {
        PipelineOrders.Choice given = new PipelineOrders.Choice(
                pipelines.idOf(pipelines.choose(name, ofFile).wanted()), choice);
        catalog.changeOrders(name, orders -> orders.withChoice(given));
    }

    /** See {@link PipelineFactory#versions}. */
    public Versions versions(String name, PlannedScript ofFile) {
        decided.remove(name);
        PipelineStates.Versions chosen = pipelines.choose(name, ofFile);
        if (consent(name, chosen.wanted()).command() == null) {
            forgetChoice(name);
        }
        F facts = facts(name, ofFile, chosen);
        pipelines.awaitOthers(facts);
        StartDecision decision = StartDecider.decide(facts);
        if (decision instanceof StartDecision.Go go && go.way() == StartDecision.Way.RESTART) {
            catalog.set(name, Flag.RESTARTS, true);
            pipelines.carryOut(facts, decision);
            stateDropped(name);
            return versions(name, ofFile);
        }
        pipelines.carryOut(facts, decision);
        decided.put(name, new Decided(ofFile, chosen, decision, nanoTime.getAsLong()));
        PlannedScript last = Objects.requireNonNullElse(chosen.now(), chosen.wanted());
        if (decision instanceof StartDecision.Wait wait) {
            return new Versions(last, null, false, wait.reason());
        } else if (facts.inputChange() != null) {
            forgetInputChange(name);
        }
        return ((StartDecision.Go) decision).isBeside()
                ? new Versions(last, chosen.wanted(), chosen.isUndone())
                : new Versions(chosen.wanted(), null, chosen.isUndone());
    }

    private F facts(String name, PlannedScript ofFile, PipelineStates.Versions chosen) {
        return pipelines.facts(name, ofFile, chosen, consent(name, chosen.wanted()), inputChanges.get(name));
    }

    /** See {@link PipelineFactory#start}. */
    public RunningPipeline start(String name, PlannedScript script, boolean isNext) {
        Decided last = decided.get(name);
        if (last != null
                && last.decision() instanceof StartDecision.Wait wait
                && wait.meanwhile() != StartDecision.Meanwhile.RUNS_IF_IT_CAN) {
            throw wait.reason();
        } else if (last != null && nanoTime.getAsLong() - last.nanos() > DECISION_LIFETIME_NANOS) {
            requireStillHarmless(name, script, last);
        }
        RunningPipeline run;
        try {
            run = pipelines.start(name, script, isNext, consent(name, script).acceptsEmptyStart());
        } finally {
            if (pipelines.isCurrent(name, script)) {
                catalog.changeOrders(
                        name, orders -> orders.with(Flag.STARTS_EMPTY, false).with(Flag.RESTARTS, false));
            }
        }
        if (!acceptedHere.contains(name)) {
            catalog.set(name, Flag.MAY_RESTART, false); // from an earlier process, and it was not needed
        }
        if (pipelines.isCurrent(name, script)) {
            tookOver(name, script);
        }
        return run;
    }

    /** Input may have expired while a start was retried, or had to wait. */
    private void requireStillHarmless(String name, PlannedScript script, Decided last) {
        if (script.equals(last.chosen().wanted())
                && !pipelines.isCurrent(name, script)
                && StartDecider.decide(facts(name, last.ofFile(), pipelines.choose(name, last.ofFile())))
                        instanceof StartDecision.Wait wait
                && wait.harms().loss() != null) {
            throw new OutdatedDecisionException(wait.reason());
        }
    }

    /** A version has become the current one. A choice holds for one change; the same SQL may come back later. */
    public void tookOver(String name, PlannedScript script) {
        Decided last = decided.get(name);
        if (last != null
                && last.decision() instanceof StartDecision.Go go
                && script.equals(last.chosen().wanted())) {
            decided.remove(name);
            if (go.way() == StartDecision.Way.REBUILD || go.way() == StartDecision.Way.SUCCEED) {
                catalog.set(name, Flag.MAY_RESTART, false); // that was given for the state which is gone now
            }
        }
        if (consent(name, script).command() != null) {
            forgetChoice(name);
        }
    }

    private void forgetChoice(String name) {
        catalog.changeOrders(name, orders -> orders.withChoice(null));
    }

    /** See {@link PipelineFactory#inputChanged}. */
    public void inputChanged(String name, String cause) {
        inputChanges.put(name, cause);
    }

    /** The causes, by pipeline. */
    public Map<String, String> inputChanges() {
        return Map.copyOf(inputChanges);
    }

    /** The user has decided to replace a table that a pipeline reads, whatever that costs it. */
    public void acceptRestart(String reader) {
        acceptedHere.add(reader);
        catalog.set(reader, Flag.MAY_RESTART, true);
    }

    private void forgetInputChange(String name) {
        inputChanges.remove(name);
        catalog.set(name, Flag.MAY_RESTART, false);
    }

    /** The state of a pipeline was dropped on purpose, so it takes no other in its place. */
    public void stateDropped(String name) {
        forgetInputChange(name);
        catalog.set(name, Flag.STARTS_EMPTY, true);
    }

    /** The pipeline's file is gone. */
    public void end(String name) {
        catalog.changeOrders(name, orders -> PipelineOrders.NONE);
        inputChanges.remove(name);
        decided.remove(name);
    }
}
