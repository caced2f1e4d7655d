package io.millrace.app.deploy;

import static java.util.Objects.requireNonNull;

import io.millrace.app.job.JobSpec;
import io.millrace.app.pipeline.Addresses;
import io.millrace.base.Json;
import io.millrace.engine.job.CarriedInput;
import io.millrace.engine.job.JobPipeline;
import io.millrace.engine.job.JobStatus;
import io.millrace.engine.job.Migration;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.server.project.RemotePipelines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/** The SQL files of a simulated project. A script is only the description of a {@link View}. */
final class SimulatedFiles implements JobPlanner {
    private static final Addresses ADDRESSES = new Addresses("broker.invalid:9092", "http://registry.invalid");

    private final SimulatedWorld world;

    /** By name, each after the one that it reads. */
    final Map<String, View> views = new LinkedHashMap<>();

    /** Of Millrace. */
    int release;

    /**
     * @param input the id of the view that it reads; -1 for none
     * @param way how the cluster can get to this version from the one before
     */
    record View(int id, int version, String file, int input, ClusterEdit.Way way) {
        static View of(PlannedScript script) {
            List<String> words = List.of(script.sql().split(" ", -1));
            return new View(
                    Integer.parseInt(words.get(0)),
                    Integer.parseInt(words.get(1)),
                    words.get(2),
                    Integer.parseInt(words.get(3)),
                    ClusterEdit.Way.valueOf(words.get(4)));
        }

        PlannedScript script() {
            String sql = id + " " + version + " " + file + " " + input + " " + way;
            return new PlannedScript("{}", Map.of(), List.of(), List.of(), List.of(), Map.of(), List.of(), sql);
        }
    }

    SimulatedFiles(SimulatedWorld world) {
        this.world = world;
    }

    @Override
    public void assume(RemotePipelines deployed) {}

    @Override
    public Addresses addresses() {
        return ADDRESSES;
    }

    @Override
    public Set<String> files() {
        return views.values().stream().map(View::file).collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public String digestOfFiles() {
        return views.toString();
    }

    @Override
    public Map<String, PlannedScript> plan(Set<String> files) {
        Map<String, PlannedScript> scripts = new LinkedHashMap<>();
        views.forEach((name, view) -> {
            if (files.contains(view.file())) {
                scripts.put(name, view.script());
            }
        });
        return scripts;
    }

    @Override
    public JobPipeline.Tables tables(PlannedScript script) {
        View view = View.of(script);
        return new JobPipeline.Tables(
                view.input() < 0 ? Map.of() : Map.of("in", "topic" + view.input()),
                Map.of("out", "topic" + view.id()),
                Set.of(),
                Set.of(),
                Set.of(),
                Set.of());
    }

    @Override
    public boolean hasKnownFault(String pipeline, PlannedScript version) {
        return false;
    }

    @Override
    public List<String> harmsOfRebuild(String pipeline, PlannedScript script) {
        return List.of("its events have expired");
    }

    @Override
    public @Nullable String undecided(Set<String> pipelines) {
        return world.isFault() ? "the edit waits for a decision" : null;
    }

    @Override
    public void requireDeployable(Set<String> named, Set<String> files, Supplier<List<String>> hosts) {}

    @Override
    public void check(Map<String, PlannedScript> scripts, List<String> hosts) {}

    @Override
    public List<String> filledTables(List<PlannedTable> tables) {
        return List.of();
    }

    @Override
    public JobSpec spec(String job, Map<String, PlannedScript> scripts) {
        return new JobSpec(job, ADDRESSES.log(), Map.of(), "UTC", pipelines(scripts), List.of(), Map.of());
    }

    private List<JobSpec.Pipeline> pipelines(Map<String, PlannedScript> scripts) {
        return scripts.entrySet().stream()
                .map(each -> new JobSpec.Pipeline(each.getKey(), each.getValue(), tables(each.getValue()), 1))
                .toList();
    }

    @Override
    public JobSpec withWriters(JobSpec spec, int workers) {
        return spec;
    }

    @Override
    public void writeJar(JobSpec spec, List<String> libraries, Path jar) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
            zip.putNextEntry(new ZipEntry("release" + release));
            zip.putNextEntry(new ZipEntry(JobSpec.FILE));
            zip.write(Json.mapper().writeValueAsBytes(spec));
        }
    }

    @Override
    public boolean needsServer(JobSpec spec) {
        return false;
    }

    private Map<String, JobPipeline.Tables> tablesOf(Map<String, PlannedScript> scripts) {
        Map<String, JobPipeline.Tables> tables = new LinkedHashMap<>();
        scripts.forEach((name, script) -> tables.put(name, tables(script)));
        return tables;
    }

    @Override
    public @Nullable PlannedEdit planEdit(
            Deployment job, JobSpec spec, JobStatus status, Map<String, PlannedScript> wanted) {
        Map<String, PlannedScript> before = spec.scripts();
        ClusterEdit edit = ClusterEdit.of(tablesOf(before), tablesOf(wanted), (name, input) -> {
            View view = View.of(requireNonNull(wanted.get(name)));
            PlannedScript old = before.get(name);
            if (!job.files().contains(view.file()) || job.local().contains(name)) {
                return ClusterEdit.Way.IN_SERVER;
            } else if (old == null) {
                return world.server.hasRun(name) ? ClusterEdit.Way.IN_SERVER : ClusterEdit.Way.REBUILD;
            }
            return View.of(old).equals(view) ? ClusterEdit.Way.UNCHANGED : view.way();
        });
        Map<String, PlannedScript> candidates = new LinkedHashMap<>(wanted);
        candidates.keySet().retainAll(edit.rebuilt());
        Map<String, PlannedScript> after = new LinkedHashMap<>(wanted);
        after.keySet().removeIf(name -> !before.containsKey(name) && !candidates.containsKey(name));
        before.forEach((name, old) -> {
            if (!candidates.containsKey(name) && !edit.continued().contains(name)) {
                after.put(name, old);
            }
        });
        return edit.isEmpty()
                ? null
                : new Edit(spec.with(pipelines(candidates), Map.of()), spec(spec.name(), after), edit.continued());
    }

    /** A candidate with an even version begins with the state of the old one. */
    private record Edit(JobSpec catchingUp, JobSpec after, Set<String> continued) implements PlannedEdit {
        private static final Migration MIGRATION = new Migration(List.of(), Set.of(), null);

        @Override
        public Set<String> replacing() {
            return Set.of();
        }

        @Override
        public CarriedInput.@Nullable Changes forkOf(String pipeline) {
            boolean forks = catchingUp.pipelineNames().contains(pipeline)
                    && View.of(requireNonNull(after.scripts().get(pipeline))).version() % 2 == 0;
            return forks ? CarriedInput.Changes.of(MIGRATION, Map.of()) : null;
        }

        @Override
        public CarriedInput.Changes switchOf(String pipeline, @Nullable Integer predecessor) {
            return new CarriedInput.Changes(
                    catchingUp.allNames().contains(JobPipeline.candidateName(pipeline)),
                    predecessor,
                    Set.of(),
                    Map.of(),
                    false,
                    continued.contains(pipeline) ? MIGRATION : null);
        }
    }
}
