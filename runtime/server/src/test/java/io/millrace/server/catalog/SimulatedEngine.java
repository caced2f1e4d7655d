package io.millrace.server.catalog;

import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.RunSummary;
import io.millrace.app.pipeline.RunningPipeline;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.ChangedInputException;
import io.millrace.plan.OnChange;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.SqlFile;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.server.catalog.SimulatedViews.State;
import io.millrace.server.catalog.SimulatedViews.Version;
import io.millrace.server.catalog.SimulatedWorld.Fault;
import io.millrace.server.decision.Consent;
import io.millrace.server.decision.StartDecision;
import io.millrace.server.decision.StartDecision.Way;
import io.millrace.server.decision.VersionLifecycle;
import io.millrace.server.project.TableOwners;
import io.millrace.server.supervisor.DependencyProbe;
import io.millrace.server.supervisor.PipelineFactory;
import io.millrace.server.supervisor.SteppedSupervisor;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The pipelines of one simulated process: real supervisors, decisions and table owners, over views that only pretend to run. */
final class SimulatedEngine implements PipelineFactory, VersionLifecycle.Pipelines<SimulatedFacts> {
    final Map<String, SteppedSupervisor> supervisors = new TreeMap<>();
    final VersionLifecycle<SimulatedFacts> lifecycle;

    private final SimulatedMachine machine;
    private final SimulatedViews views;
    private final TableOwners owners = new TableOwners();
    private final Map<String, Version> saved = new HashMap<>();

    /** By pipeline: whether its last decision keeps the table's state. */
    private final Map<String, Boolean> keepsState = new HashMap<>();

    private final Set<Run> runs = new LinkedHashSet<>();

    SimulatedEngine(SimulatedMachine machine) {
        this.machine = machine;
        this.views = machine.world.views;
        this.lifecycle = new VersionLifecycle<>(
                machine.world.fault == Fault.CHOICES_STAY_IN_MEMORY ? new CatalogStore() : machine.store,
                this,
                () -> machine.world.fault == Fault.DECISIONS_NEVER_EXPIRE ? 0 : TimeUnit.DAYS.toNanos(views.earliest));
    }

    /** Hands the files to the supervisors, as the control thread does, and lets time pass. */
    void step() {
        for (String name : SimulatedEditor.PIPELINES) {
            if (!views.files.containsKey(name)) {
                saved.remove(name);
                Optional.ofNullable(supervisors.remove(name)).ifPresent(SteppedSupervisor::end);
                forget(name);
                end(name);
            }
        }
        new TreeMap<>(views.files).forEach((name, version) -> {
            SteppedSupervisor supervisor =
                    supervisors.computeIfAbsent(name, first -> new SteppedSupervisor(name, this));
            if (!version.equals(saved.put(name, version))) {
                supervisor.save(version.toString());
            }
            supervisor.tick();
        });
    }

    private void claim(String name, Version version) {
        if (machine.world.fault != Fault.TABLES_HAVE_NO_OWNER) {
            owners.claim(name, Map.of(version.table(), version.table()));
        }
    }

    @Override
    public PlannedScript plan(String name, SqlFile file, boolean thoroughly) {
        claim(name, Version.parse(file.text()));
        return Version.parse(file.text()).script();
    }

    @Override
    public boolean isStopped(String name) {
        return machine.store.has(name, PipelineOrders.Flag.STOPPED);
    }

    @Override
    public void setStopped(String name, boolean isStopped) {
        machine.store.set(name, PipelineOrders.Flag.STOPPED, isStopped);
    }

    @Override
    public void prepare(String name, PlannedScript script) {
        machine.fenced(() -> {});
    }

    @Override
    public void choose(String name, PlannedScript newest, OnChange choice) {
        lifecycle.choose(name, newest, choice);
    }

    @Override
    public PipelineStates.Versions choose(String name, PlannedScript ofFile) {
        Version wanted = views.wanted(name, Version.of(ofFile));
        return new PipelineStates.Versions(
                views.stateOf(name)
                        .map(State::version)
                        .filter(now -> !now.equals(wanted))
                        .map(Version::script)
                        .orElse(null),
                wanted.script(),
                !wanted.equals(Version.of(ofFile)));
    }

    @Override
    public Versions versions(String name, PlannedScript newest) {
        return lifecycle.versions(name, newest);
    }

    @Override
    public String idOf(PlannedScript script) {
        return machine.world.fault == Fault.CHOICE_FITS_ANY_VERSION ? "" : script.sql();
    }

    @Override
    public boolean isCurrent(String name, PlannedScript script) {
        return views.stateOf(name).map(State::version).equals(Optional.of(Version.of(script)));
    }

    @Override
    public SimulatedFacts facts(
            String name,
            PlannedScript ofFile,
            PipelineStates.Versions chosen,
            Consent consent,
            @Nullable String inputChange) {
        return new SimulatedFacts(views, name, Version.of(chosen.wanted()), consent, inputChange);
    }

    @Override
    public void awaitOthers(SimulatedFacts facts) {
        requireReleased(facts.name(), facts.wanted());
    }

    private void requireReleased(String name, Version wanted) {
        if (views.isTaken(wanted.table(), name)) {
            throw new MillraceException(ErrorCode.IN_USE, "another pipeline has its table");
        }
        claim(name, wanted);
    }

    @Override
    public void carryOut(SimulatedFacts facts, StartDecision decision) {
        if (decision instanceof StartDecision.Go go) {
            if (go.way() != Way.START) {
                machine.world.story.add("(" + facts.name() + " " + go.way() + ")");
            }
            keepsState.put(
                    facts.name(),
                    go.way() == Way.KEEP_STATE
                            || go.way() == Way.RETURN
                            || (go.way() == Way.SUCCEED && facts.hasSameQuery()));
            if (go.way() == Way.RESTART) {
                dropState(facts.name(), facts.wanted());
            }
        }
    }

    private void dropState(String name, Version version) {
        machine.fenced(() -> views.install(new State(name, version, views.earliest, views.generation), false, true));
    }

    @Override
    public RunningPipeline start(String name, PlannedScript script, boolean isNext) {
        return lifecycle.start(name, script, isNext);
    }

    @Override
    public RunningPipeline start(String name, PlannedScript script, boolean isNext, boolean acceptsLoss) {
        Version version = Version.of(script);
        claim(name, version);
        boolean isKept = isCurrent(name, script) || keepsState.getOrDefault(name, false);
        State old = isKept ? views.states.get(version.table()) : null;
        Run run = new Run(
                old == null
                        ? new State(name, version, views.earliest, views.generation)
                        : new State(name, version, old.from(), old.generation()));
        machine.fenced(() -> {
            if (runs.stream()
                    .anyMatch(other -> !other.state.pipeline().equals(name)
                            && other.state.version().table().equals(version.table()))) {
                throw new AssertionError("table " + version.table() + " has two writers");
            } else if (!isNext) {
                views.install(run.state, isKept, false);
            }
        });
        var unused = run.await(0);
        if (!isNext) {
            show(name, script);
        }
        runs.add(run);
        return run;
    }

    @Override
    public void tookOver(String name, PlannedScript script) {
        Run run = runs.stream()
                .filter(each -> each.state.pipeline().equals(name))
                .findFirst()
                .orElseThrow();
        machine.fenced(() -> views.install(run.state, false, false));
        lifecycle.tookOver(name, script);
    }

    @Override
    public void show(String name, PlannedScript script) {
        owners.keepOnly(
                name,
                Stream.concat(
                                Stream.of(Version.of(script)),
                                runs.stream()
                                        .filter(run -> run.state.pipeline().equals(name))
                                        .map(run -> run.state.version()))
                        .map(Version::table)
                        .collect(Collectors.toSet()));
    }

    @Override
    public void rollBack(String name, PlannedScript newest) {
        machine.fenced(() -> {
            if (views.rollbacks.remove(name) == null && views.previous.containsKey(name)) {
                views.rollbacks.put(name, List.of(Version.of(newest), views.previous.get(name)));
            }
        });
    }

    @Override
    public void inputChanged(String name, String cause) {
        lifecycle.inputChanged(name, cause);
    }

    @Override
    public void clear(String name, PlannedScript script) {
        Version wanted = views.wanted(name, Version.of(script));
        requireReleased(name, wanted);
        dropState(name, wanted);
        lifecycle.stateDropped(name);
    }

    @Override
    public DependencyProbe probe(List<PlannedTable> tables) {
        return new DependencyProbe() {
            @Override
            public boolean hasChanged() {
                return false;
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void showElsewhere(String name, List<PlannedTable> tables) {
        throw new AssertionError("not a supervisor's call");
    }

    @Override
    public void end(String name) {
        lifecycle.end(name);
        if (views.current.containsKey(name)) {
            machine.fenced(() ->
                    List.of(views.current, views.previous, views.rollbacks).forEach(each -> each.remove(name)));
        }
    }

    @Override
    public void forget(String name) {
        owners.keepOnly(name, Set.of());
    }

    private final class Run implements RunningPipeline {
        private final State state;
        private int pollsLeft = machine.world.random.nextInt(6);

        Run(State state) {
            this.state = state;
        }

        @Override
        public boolean await(long timeoutMillis) {
            if (state.generation() != views.generation) {
                throw new ChangedInputException("its input was replaced");
            }
            pollsLeft--;
            return false;
        }

        @Override
        public boolean isReadyToTakeOver() {
            return pollsLeft <= 0;
        }

        @Override
        public PipelineStatus status() {
            return PipelineStatus.notStarted(state.pipeline());
        }

        @Override
        public RunSummary summary() {
            throw new AssertionError("it has no end");
        }

        @Override
        public void close() {
            runs.remove(this);
        }
    }
}
