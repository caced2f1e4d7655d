package io.millrace.app.deploy;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.deploy.SimulatedFiles.View;
import io.millrace.app.deploy.SimulatedWorld.State;
import io.millrace.app.job.JobSpec;
import io.millrace.app.job.JobStart;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.job.JobStatus;
import io.millrace.flink.cluster.FlinkCluster;
import io.millrace.flink.cluster.JobView;
import io.millrace.flink.cluster.SessionCluster;
import io.millrace.flink.job.JobJar;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.flink.runtime.util.EnvironmentInformation;
import org.jspecify.annotations.Nullable;

/** A session cluster whose jobs follow the protocol of the real tasks: they deliver only complete checkpoints, and then delete what they began with. */
final class SimulatedCluster implements SessionCluster {
    private static final String RUNNING = "RUNNING";

    private final SimulatedWorld world;
    private final Map<String, Job> jobs = new LinkedHashMap<>();

    /** Checkpoints and savepoints, by their paths. */
    private final Map<String, Snapshot> snapshots = new HashMap<>();

    /** By folder and index. */
    private final Map<String, Map<Integer, State>> carried = new HashMap<>();

    /** By topic. */
    final Map<String, Export> exports = new HashMap<>();

    record Export(boolean hasRun, Map<String, State> returned) {}

    /**
     * @param epoch also its number among the checkpoints
     * @param states by name within the job
     */
    private record Snapshot(String run, long epoch, Map<String, State> states) {}

    private final class Job {
        final String id;
        final JobSpec spec;
        final JobStart start;
        final Map<String, String> options;
        final List<FlinkCluster.JobException> failures = new ArrayList<>();
        String state = RUNNING;

        /** What it has started from; null for its initial state. */
        @Nullable
        Snapshot restored;

        /** Null until its tasks run. */
        @Nullable
        Snapshot now;

        @Nullable
        String checkpoint;

        @Nullable
        String savepoint;

        /** A checkpoint waits for the delivery of the one before. */
        boolean isDelivering;

        /** Whether it fails at every attempt. */
        boolean isBroken;

        Job(String id, JobSpec spec, Map<String, String> options) throws IOException {
            this.id = id;
            this.spec = spec;
            this.options = options;
            this.start = Json.mapper().readValue(options.get(JobStart.OPTION), JobStart.class);
        }

        boolean exports() {
            return options.containsKey(JobStart.EXPORT_OPTION);
        }

        void step() throws IOException {
            Snapshot before = now;
            if (isBroken || (before != null && world.isFault())) {
                failures.add(new FlinkCluster.JobException(Instant.ofEpochMilli(failures.size()), "a task has failed"));
                state = exports() ? "FAILED" : state;
                now = null;
            } else if (before == null) {
                now = open();
            } else if (exports()) {
                export(before);
            } else {
                if (isDelivering) {
                    deliver(before, true);
                }
                Snapshot taken = run(before);
                snapshots.remove(checkpoint);
                checkpoint = checkpointFolder() + "/" + id + "/chk-" + taken.epoch();
                snapshots.put(checkpoint, taken);
                restored = taken;
                isDelivering = world.oneIn(4);
                if (!isDelivering) {
                    deliver(taken, true);
                }
            }
        }

        private Snapshot open() {
            Snapshot first = restored == null ? new Snapshot(start.run(), 0, initialStates()) : restored;
            assertThat(first.run()).as("the run of the savepoint").isEqualTo(start.run());
            spec.pipelineNames().forEach(name -> world.requireCurrent("job " + id, stateOf(first, name)));
            if (first.epoch() > 0) {
                deliver(first, false);
            }
            return first;
        }

        private Map<String, State> initialStates() {
            Map<String, State> states = new HashMap<>();
            for (int index = 0; index < spec.all().size(); index++) {
                String name = spec.allNames().get(index);
                View view = View.of(spec.all().get(index).script());
                JobStart.Carried from = start.of(name).carried();
                State state = from != null
                        ? carried.getOrDefault(from.folder(), Map.of()).get(from.index())
                        : index >= spec.pipelines().size()
                                ? new State(view.id(), view.version(), 0)
                                : world.imports
                                        .getOrDefault(start.run(), Map.of())
                                        .get(name);
                assertThat(state)
                        .as("the state that %s begins with in job %s", name, id)
                        .isNotNull();
                if (start.of(name).migration() != null) {
                    state = new State(state.view(), view.version(), state.events());
                }
                assertThat(state).isEqualTo(new State(view.id(), view.version(), state.events()));
                states.put(name, state);
            }
            return states;
        }

        Snapshot run(Snapshot before) {
            Map<String, State> states = new HashMap<>(before.states());
            states.replaceAll((name, each) -> each.at(world.input));
            now = new Snapshot(start.run(), before.epoch() + 1, states);
            return now;
        }

        private State stateOf(Snapshot snapshot, String name) {
            return requireNonNull(snapshot.states().get(name));
        }

        /** @param knowsNumber false for the snapshot that it was restored from */
        void deliver(Snapshot snapshot, boolean knowsNumber) {
            spec.pipelineNames().forEach(name -> world.write("job " + id, stateOf(snapshot, name)));
            JobStatus.Point point = new JobStatus.Point(
                    snapshot.epoch(),
                    0,
                    true,
                    true,
                    false,
                    null,
                    Map.of(),
                    Map.of(),
                    Map.of(),
                    snapshot.epoch() > 2,
                    Map.of());
            JobStatus last = world.statuses.get(start.run());
            long number = knowsNumber ? snapshot.epoch() : last == null ? 0 : last.checkpoint();
            world.statuses.put(start.run(), new JobStatus(number, 0, snapshot.epoch(), Map.of(), null, point));
            start.pipelines().values().stream()
                    .flatMap(origin -> Stream.ofNullable(origin.carried()))
                    .forEach(from -> carried.remove(from.folder()));
        }

        private void export(Snapshot snapshot) throws IOException {
            String topic = requireNonNull(options.get(JobStart.EXPORT_OPTION));
            String option = options.get(JobStart.CARRY_OPTION);
            if (option != null && !exports.containsKey(topic)) {
                JobStart.Carry carry = Json.mapper().readValue(option, JobStart.Carry.class);
                Map<Integer, State> files = carried.computeIfAbsent(carry.folder(), first -> new HashMap<>());
                carry.pipelines().forEach(name -> files.put(spec.allNames().indexOf(name), stateOf(snapshot, name)));
            }
            exports.put(topic, new Export(snapshot.epoch() > 0, snapshot.states()));
        }
    }

    SimulatedCluster(SimulatedWorld world) {
        this.world = world;
    }

    private Stream<Job> running() {
        return jobs.values().stream().filter(job -> job.state.equals(RUNNING));
    }

    List<String> runningJobs() {
        return running().map(job -> job.id).toList();
    }

    long writersOf(int view) {
        return running()
                .filter(job -> job.spec.scripts().values().stream()
                        .anyMatch(script -> View.of(script).id() == view))
                .count();
    }

    void step() {
        try {
            for (Job job : running().toList()) {
                job.step();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** It forgets its jobs, but keeps their files. */
    void restart() {
        jobs.clear();
    }

    /** Removes the cause of all failures, and lets the jobs that have had any recover. */
    void repair() {
        jobs.values().forEach(job -> job.isBroken = false);
        if (running().anyMatch(job -> !job.failures.isEmpty())) {
            step();
        }
    }

    private <T> T ask(String request, String jobId, Function<Job, T> answer) {
        return world.call(request, () -> {
            Job job = jobs.get(jobId);
            if (job == null) {
                throw new MillraceException(ErrorCode.NOT_FOUND, "the cluster does not know the job");
            }
            return answer.apply(job);
        });
    }

    @Override
    public URI address() {
        return URI.create("http://flink.invalid:8081");
    }

    @Override
    public FlinkCluster.Description describe() {
        return world.call(
                "describe",
                () -> new FlinkCluster.Description(
                        EnvironmentInformation.getVersion(),
                        true,
                        List.of(),
                        List.of(),
                        world.project + "/savepoints",
                        1));
    }

    @Override
    public void start(Path jar, FlinkCluster.Start how) throws FileNotFoundException {
        Job job;
        try {
            job = new Job(how.jobId(), JobSpec.parse(JobJar.read(jar, JobSpec.FILE)), how.options());
        } catch (IOException e) {
            throw new AssertionError("the jar " + jar + " cannot be read", e);
        }
        job.restored = snapshots.get(how.savepoint());
        job.isBroken = world.isFault();
        if (!job.isBroken) { // twice as likely as other faults
            job.isBroken = world.isFault();
        }
        world.call("start", () -> {
            assertThat(jobs).doesNotContainKey(job.id);
            if (how.savepoint() != null && job.restored == null) {
                throw new Refusal(ErrorCode.UNAVAILABLE, "there is no " + how.savepoint());
            }
            world.story.add((job.exports() ? "export " : "job ")
                    + job.id.substring(0, 4)
                    + job.spec.allNames()
                    + (job.isBroken ? " fails" : ""));
            jobs.put(job.id, job);
        });
    }

    private String savepoint(Job job, boolean isDelivered) {
        Snapshot before = job.now;
        if (!job.state.equals(RUNNING) || before == null) {
            throw new MillraceException(ErrorCode.UNAVAILABLE, "the savepoint failed");
        }
        Snapshot taken = job.run(before);
        job.savepoint = "savepoint-" + job.id;
        snapshots.put(job.savepoint, taken);
        if (isDelivered && world.random.nextBoolean()) {
            job.deliver(taken, true);
        }
        job.state = isDelivered ? "FINISHED" : "CANCELED";
        return job.savepoint;
    }

    @Override
    public String stop(String jobId, @Nullable String folder) {
        return ask("stop", jobId, job -> savepoint(job, true));
    }

    @Override
    public String cancelWithSavepoint(String jobId, @Nullable String folder) {
        return ask("suspend", jobId, job -> savepoint(job, false));
    }

    @Override
    public void cancel(String jobId) {
        var unused = ask("cancel", jobId, job -> {
            if (!job.state.equals(RUNNING) && !job.state.equals("CANCELED")) {
                throw new MillraceException(ErrorCode.UNAVAILABLE, "the job has ended without being canceled");
            }
            job.state = "CANCELED";
            return job;
        });
    }

    @Override
    public boolean isFailing(String jobId) {
        return ask("failing", jobId, job -> job.now == null && !job.failures.isEmpty());
    }

    @Override
    public boolean retainsCheckpoint(String jobId) {
        return ask("retention", jobId, job -> true);
    }

    @Override
    public @Nullable String stopAtCheckpoint(String jobId) {
        if (state(jobId).equals(RUNNING)) {
            cancel(jobId);
        }
        return newestCheckpoint(jobId);
    }

    @Override
    public String state(String jobId) {
        return ask("state", jobId, job -> job.state);
    }

    @Override
    public boolean hasFinished(String jobId) {
        return state(jobId).equals("FINISHED");
    }

    @Override
    public JobView job(String jobId) {
        return ask("job", jobId, job -> new JobView(job.state, job.now == null, 0, 0, 0, 0, null));
    }

    @Override
    public boolean isRestoring(String jobId) {
        return false;
    }

    @Override
    public @Nullable String newestCheckpoint(String jobId) {
        return ask("checkpoint", jobId, job -> Optional.ofNullable(job.checkpoint))
                .orElse(null);
    }

    @Override
    public @Nullable String lastSavepoint(String jobId) {
        return ask("savepoint", jobId, job -> Optional.ofNullable(job.savepoint))
                .orElse(null);
    }

    @Override
    public String checkpointFolder() {
        return "checkpoints";
    }

    @Override
    public List<FlinkCluster.JobException> exceptions(String jobId) {
        return ask("exceptions", jobId, job -> List.copyOf(job.failures));
    }
}
