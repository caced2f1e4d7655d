package io.millrace.server.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.plan.OnChange;
import io.millrace.planner.result.PlannedScript;
import io.millrace.serve.pipeline.PipelineControl.Action;
import io.millrace.server.catalog.SimulatedViews.Permit;
import io.millrace.server.catalog.SimulatedViews.Version;
import io.millrace.server.catalog.SimulatedWorld.Fault;
import io.millrace.server.decision.Consent;
import io.millrace.server.decision.StartDecider;
import io.millrace.server.decision.StartDecision;
import io.millrace.server.supervisor.SteppedSupervisor;
import io.millrace.server.supervisor.SupervisorState;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A user who edits, renames, copies and removes the files of views and sends commands, while the views' input expires or is replaced. */
final class SimulatedEditor {
    static final List<String> PIPELINES = List.of("p", "q", "r");
    private static final List<String> TABLES = List.of("w", "x", "y", "z");

    private final List<String> story;

    private final SimulatedWorld world;
    private final SimulatedViews views;

    /** By pipeline, the last stop or rebuild that was acknowledged, while nothing has outdated it. */
    private final Map<String, Action> acknowledged = new TreeMap<>();

    SimulatedEditor(SimulatedWorld world) {
        this.world = world;
        this.story = world.story;
        this.views = world.views;
    }

    private <T> T any(List<T> all) {
        return all.get(world.random.nextInt(all.size()));
    }

    void step(SimulatedMachine machine) {
        machine.engine.step();
        if (!machine.isLeader()) {
            return;
        }
        check(machine);
        String name = any(PIPELINES);
        switch (world.random.nextInt(16)) {
            case 0, 1, 2, 3 -> edit();
            case 4, 5 -> story.add("events expire up to " + ++views.earliest);
            case 6 -> replaceInput(machine);
            case 7, 8 -> command(machine, name, any(List.of(Action.values())));
            case 9, 10, 11, 12 ->
                command(machine, name, any(List.of(Action.REBUILD, Action.REBUILD, Action.KEEP_STATE, Action.START)));
            default -> {}
        }
    }

    void edit() {
        String name = any(PIPELINES);
        Version old = views.files.get(name);
        switch (old == null ? 0 : world.random.nextInt(12)) {
            case 0 -> save(name, new Version(any(TABLES), world.random.nextInt(3), 0));
            case 1 -> save(name, null);
            case 2 -> save(any(PIPELINES), old);
            case 3 -> {
                save(name, null);
                save(any(PIPELINES), old);
            }
            case 4 -> save(name, new Version(old.table(), old.query(), 1 - old.setting()));
            default -> save(name, new Version(old.table(), world.random.nextInt(3), old.setting()));
        }
    }

    private void save(String name, @Nullable Version version) {
        story.add(name + " = " + version);
        views.files.compute(name, (same, old) -> version);
        acknowledged.computeIfPresent(name, (same, action) -> action == Action.STOP && version != null ? action : null);
    }

    /** As a reset of the input's pipeline does, which the user may have accepted for its readers. */
    private void replaceInput(SimulatedMachine machine) {
        boolean isAccepted = world.random.nextBoolean();
        story.add("the input is replaced" + (isAccepted ? ", with consent" : ""));
        views.generation++;
        acknowledged.values().removeIf(Action.REBUILD::equals);
        for (String name : isAccepted ? List.copyOf(views.current.keySet()) : List.<String>of()) {
            views.permits.add(new Permit(name, null, OnChange.REBUILD));
            machine.engine.lifecycle.acceptRestart(name);
        }
    }

    private void command(SimulatedMachine machine, String name, Action action) {
        SteppedSupervisor supervisor = machine.engine.supervisors.get(name);
        PlannedScript script = supervisor == null ? null : supervisor.state().script();
        boolean isChoice = action == Action.REBUILD || action == Action.KEEP_STATE;
        if (script == null || (isChoice && supervisor.state().waiting() == null)) {
            return;
        } else if (isChoice) {
            views.permits.add(
                    new Permit(name, views.wanted(name, Version.of(script)), OnChange.valueOf(action.name())));
        } else if (action == Action.RESET) {
            views.permits.add(new Permit(name, null, OnChange.REBUILD));
        }
        story.add(action + " " + name);
        acknowledged.remove(name);
        if (supervisor.order(action)
                && machine.isLeader()
                && machine.store.isDurable()
                && supervisor.state().fileProblem() == null) {
            acknowledged.put(name, action);
        }
    }

    /** A consent ends when the user has seen its pipeline run the version that is wanted. */
    private void check(SimulatedMachine machine) {
        machine.engine.supervisors.forEach((name, supervisor) -> {
            SupervisorState state = supervisor.state();
            Action action = acknowledged.get(name);
            if ((action == Action.STOP && state.isOpen()) || (action == Action.REBUILD && state.waiting() != null)) {
                throw new AssertionError(action + " of " + name + " was acknowledged, and is lost");
            } else if (runsItsFile(state) && machine.store.isDurable()) {
                views.permits.removeIf(permit -> permit.pipeline().equals(name));
            }
        });
    }

    private boolean runsItsFile(SupervisorState state) {
        return state.isOpen()
                && state.next() == null
                && state.waiting() == null
                && state.fileProblem() == null
                && Version.of(state.main()).equals(views.wanted(state.name(), views.files.get(state.name())));
    }

    /**
     * What {@code millrace plan} says about a stopped project: by pipeline, whether it waits for a decision. Left out are those that are stopped, that compete for a
     * table, or that have yet to find out that their input was replaced.
     */
    Map<String, Boolean> plan() {
        CatalogImage catalog = CatalogEntry.replay(world.log);
        Map<String, Boolean> waits = new TreeMap<>();
        views.files.forEach((name, ofFile) -> {
            Version wanted = views.wanted(name, ofFile);
            if (!catalog.orders(name).has(PipelineOrders.Flag.STOPPED)
                    && PIPELINES.stream()
                            .allMatch(other ->
                                    other.equals(name) || Collections.disjoint(tablesOf(name), tablesOf(other)))
                    && tablesOf(name).stream()
                            .map(views.states::get)
                            .allMatch(state -> state == null || state.generation() == views.generation)) {
                PipelineOrders orders =
                        world.fault == Fault.PLAN_IGNORES_THE_CATALOG ? PipelineOrders.NONE : catalog.orders(name);
                Consent consent = Consent.of(orders, wanted.script(), PlannedScript::sql, false);
                waits.put(
                        name,
                        StartDecider.decide(new SimulatedFacts(views, name, wanted, consent, null))
                                instanceof StartDecision.Wait);
            }
        });
        return waits;
    }

    private List<String> tablesOf(String name) {
        return Stream.ofNullable(views.files.get(name))
                .flatMap(file -> Stream.of(
                        file.table(), views.wanted(name, file).table(), views.current.getOrDefault(name, file.table())))
                .toList();
    }

    /** After a time without failures. */
    void requireOutcome(Map<String, Boolean> plan, SimulatedMachine machine) {
        check(machine);
        plan.forEach((name, waits) -> {
            SupervisorState state = machine.engine.supervisors.get(name).state();
            assertThat(waits ? state.waiting() != null : runsItsFile(state))
                    .as("plan has said that %s %s; it is %s", name, waits ? "waits" : "runs", state)
                    .isTrue();
        });
    }
}
