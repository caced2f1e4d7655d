package io.millrace.app.deploy;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.deploy.SimulatedFiles.View;
import io.millrace.app.deploy.SimulatedWorld.State;
import io.millrace.app.job.JobSpec;
import io.millrace.app.job.JobStart;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.result.PlannedScript;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** {@code millrace up} and its state folders. It runs the views that the records leave to it, and applies their edits. */
final class SimulatedServer implements LocalStates {
    private final SimulatedWorld world;

    /** By pipeline. */
    final Map<String, State> folders = new HashMap<>();

    final Set<String> running = new HashSet<>();

    SimulatedServer(SimulatedWorld world) {
        this.world = world;
    }

    long writersOf(int view) {
        return running.stream()
                .filter(name -> requireNonNull(folders.get(name)).view() == view)
                .count();
    }

    void step() {
        Deployments records = world.deployments();
        List<Deployment> jobs = records.all();
        running.removeIf(name -> !isLocal(name, jobs));
        for (Deployment job : jobs) {
            if (!records.has(job, Deployments.Mark.RELEASED)) {
                records.set(job, Deployments.Mark.RELEASED);
            }
        }
        world.files.views.forEach((name, view) -> {
            if (isLocal(name, jobs) && !world.oneIn(3)) {
                run(name, view);
            }
        });
    }

    private boolean isLocal(String name, List<Deployment> jobs) {
        View view = world.files.views.get(name);
        return view != null
                && jobs.stream()
                        .noneMatch(job -> job.pipelines().contains(name)
                                || (job.files().contains(view.file())
                                        && !job.local().contains(name)));
    }

    private void run(String name, View view) {
        State state = folders.get(name);
        if (state == null) {
            assertThat(world.tables)
                    .as("the tables when %s starts without state", name)
                    .doesNotContainKey(view.id());
            state = new State(view.id(), view.version(), 0);
        }
        assertThat(state.view()).isEqualTo(view.id());
        world.requireCurrent("the server", state);
        State next = new State(view.id(), world.oneIn(3) ? view.version() : state.version(), world.input);
        folders.put(name, next);
        running.add(name);
        world.write("the server", next);
    }

    @Override
    public boolean hasRun(String pipeline) {
        return folders.containsKey(pipeline);
    }

    @Override
    public boolean lacksState(String pipeline, PlannedScript script) {
        State state = folders.get(pipeline);
        return state == null || state.version() != View.of(script).version();
    }

    @Override
    public boolean isPreparing(String pipeline, PlannedScript script) {
        return running.contains(pipeline);
    }

    @Override
    public void forget(String pipeline) {
        world.step("forgetting " + pipeline);
        assertThat(running).doesNotContain(pipeline);
        folders.remove(pipeline);
    }

    @Override
    public JobStart upload(Deployment job, Map<String, JobStart.Origin> carried) {
        String run = job.progress().run();
        JobSpec spec = world.deployments().spec(job);
        Map<String, JobStart.Origin> origins =
                new TreeMap<>(JobStart.fromScratch(run, spec.allNames(), 1).pipelines());
        origins.putAll(carried);
        Map<String, State> uploaded = new HashMap<>();
        for (JobSpec.Pipeline each : spec.pipelines()) {
            if (!carried.containsKey(each.name())) {
                assertThat(running).doesNotContain(each.name());
                if (lacksState(each.name(), each.script())) {
                    throw new MillraceException(ErrorCode.UNAVAILABLE, each.name() + " has no state for this SQL");
                }
                uploaded.put(each.name(), folders.get(each.name()));
            }
        }
        world.call("upload", () -> world.imports.put(run, uploaded) == null);
        return new JobStart(run, uploaded.size(), origins);
    }

    @Override
    public Download beginDownload(Deployment stopped, boolean returnsAny) {
        String topic = UUID.randomUUID().toString();
        return new Download() {
            private SimulatedCluster.@Nullable Export export;

            @Override
            public String topic() {
                return topic;
            }

            @Override
            public @Nullable TransferFolder shared() {
                return null;
            }

            @Override
            public boolean readSome(MoveProgress progress) {
                export = world.call("download", () -> Optional.ofNullable(world.cluster.exports.get(topic)))
                        .orElse(null);
                return export != null;
            }

            @Override
            public boolean isComplete() {
                return export != null;
            }

            private boolean hasState(String pipeline) {
                return requireNonNull(export).hasRun()
                        || stopped.start().of(pipeline).carried() != null;
            }

            @Override
            public void install(Set<String> except) {
                for (String name : stopped.pipelines()) {
                    if (hasState(name) && !except.contains(name)) {
                        assertThat(running).doesNotContain(name);
                        world.step("installing " + name);
                        folders.put(
                                name,
                                requireNonNull(requireNonNull(export).returned().get(name)));
                    }
                }
            }

            @Override
            public Map<String, JobStart.Origin> origins(JobStart.Carry carry) {
                List<String> names = world.deployments().spec(stopped).allNames();
                Map<String, JobStart.Origin> origins = new TreeMap<>();
                for (String name : carry.pipelines()) {
                    if (hasState(name)) {
                        JobStart.Origin first = stopped.start().of(name);
                        JobStart.Carried place = new JobStart.Carried(carry.folder(), names.indexOf(name), 0, null);
                        origins.put(name, new JobStart.Origin(first.lineage(), first.position(), List.of(), place));
                    }
                }
                return origins;
            }

            @Override
            public void close() {}
        };
    }
}
