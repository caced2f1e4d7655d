package io.millrace.app.projects;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.CommandRun;
import io.millrace.app.FlinkProcesses;
import io.millrace.app.projects.RandomProject.Relation;
import io.millrace.dataflow.Steps;
import io.millrace.testkit.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The one Flink job that carries a batch of random projects: all their files, or at least one of each project. */
final class BatchJob {
    /** For each file. A read that includes all writes waits for a checkpoint. */
    static final String SETTINGS = "SET 'execution.checkpointing.interval' = '300 ms';\n";

    private static final int MAX_WORKERS = 3;

    /** What happens to the job in a round. */
    enum Change {
        NONE,
        DEPLOY,
        RESCALE,
        KILL_TASK_MANAGER,
        RETURN
    }

    private final FlinkProcesses flink;
    private final Path folder;
    private final Random random;
    private final boolean isWhole;
    private final List<Change> changes = new ArrayList<>();
    private final Set<String> files = new TreeSet<>();
    private final Set<String> tables = new TreeSet<>();

    /** Zero while there is no job. */
    private int workers;

    BatchJob(FlinkProcesses flink, Path folder, List<RandomProject> projects, Random random) {
        this.flink = flink;
        this.folder = folder;
        this.random = random;
        this.isWhole = random.nextInt(3) == 0;
        changes.addAll(List.of(Change.RESCALE, Change.KILL_TASK_MANAGER));
        Collections.shuffle(changes, random);
        changes.add(0, Change.DEPLOY);
        changes.add(Change.RETURN);
        while (changes.size() < RandomInput.ROUNDS) {
            changes.add(random.nextInt(changes.size()), Change.NONE);
        }
        projects.forEach(this::chooseFiles);
    }

    private void chooseFiles(RandomProject project) {
        List<Relation> all = project.tables();
        add(project, all.get(random.nextInt(all.size())));
        all.stream().filter(table -> isWhole || random.nextInt(3) == 0).forEach(table -> add(project, table));
        // A table that stays cannot lie between two tables of the job.
        for (int pass = 0; pass < all.size(); pass++) {
            for (Relation table : all) {
                if (has(table)) {
                    project.below(table)
                            .filter(lower -> project.below(lower).anyMatch(this::has))
                            .forEach(lower -> add(project, lower));
                }
            }
        }
    }

    private void add(RandomProject project, Relation table) {
        String file = project.fileOf(table);
        files.add(file);
        project.tables().stream()
                .filter(other -> project.fileOf(other).equals(file))
                .forEach(other -> tables.add(other.name()));
    }

    private boolean has(Relation table) {
        return tables.contains(table.name());
    }

    /** A pipeline is named after its view or its file. */
    boolean runs(String pipeline) {
        return workers > 0 && (tables.contains(pipeline) || files.contains(pipeline + ".sql"));
    }

    Change changeIn(int round) {
        return changes.get(round);
    }

    int roundWithoutChange() {
        return changes.indexOf(Change.NONE);
    }

    /** Whether a source reaches a table both through the job and through the server, which read it at their own pace. */
    boolean mixesPoints(RandomProject project, Relation table) {
        Set<Relation> there = new HashSet<>();
        Set<Relation> here = new HashSet<>();
        Stream.concat(Stream.of(table), project.below(table))
                .forEach(reader -> project.inputsOf(reader)
                        .filter(input -> !project.tables().contains(input))
                        .forEach((has(reader) ? there : here)::add));
        return !Collections.disjoint(there, here);
    }

    /** @param traffic is run between the steps of the change */
    void apply(Change change, Runnable traffic) throws Exception {
        switch (change) {
            case DEPLOY, RESCALE -> {
                workers = 1 + (workers + random.nextInt(workers == 0 ? MAX_WORKERS : MAX_WORKERS - 1)) % MAX_WORKERS;
                assertThat(deploy(traffic, "--to=" + flink.place(), "--parallelism=" + workers))
                        .contains("has kept its state");
                assertThat(flink.askJob("").at("/vertices/1/parallelism").asInt())
                        .isEqualTo(workers);
            }
            case KILL_TASK_MANAGER -> {
                int before = restoreCount();
                traffic.run();
                flink.replaceTaskManager();
                traffic.run();
                Await.until("the job is restored", () -> restoreCount() > before);
            }
            case RETURN -> {
                assertThat(deploy(traffic, "--to=here")).contains("with the state that it had there");
                workers = 0;
            }
            case NONE -> {}
        }
    }

    private int restoreCount() throws Exception {
        return flink.askJob("/checkpoints").at("/counts/restored").asInt();
    }

    private String deploy(Runnable traffic, String... options) {
        List<String> arguments = new ArrayList<>(List.of("deploy"));
        (isWhole ? Stream.of(folder) : files.stream().map(folder::resolve))
                .forEach(path -> arguments.add(path.toString()));
        arguments.addAll(List.of(options));
        Set<String> steps = new HashSet<>();
        Steps.watch(step -> {
            if (steps.add(step)) {
                traffic.run();
            }
        });
        try {
            return CommandRun.succeed(arguments.toArray(String[]::new));
        } finally {
            Steps.watch(step -> {});
        }
    }

    /** Waits until the server shows exactly the chosen tables as running on the cluster, or none after their return. */
    void awaitPlaces(Server server) throws Exception {
        Await.until("the cluster runs " + (workers > 0 ? files : "nothing"), () -> {
            JsonNode pipelines = server.get("/api/pipelines").path("pipelines");
            return pipelines
                            .valueStream()
                            .allMatch(each ->
                                    isOnCluster(each) == runs(each.path("name").asText()))
                    && (workers == 0 || tables.stream().allMatch(table -> isWrittenOnCluster(table, pipelines)));
        });
    }

    private boolean isWrittenOnCluster(String table, JsonNode pipelines) {
        return pipelines
                .valueStream()
                .filter(this::isOnCluster)
                .flatMap(pipeline -> pipeline.path("nodes").valueStream())
                .anyMatch(node -> node.path("kind").asText().equals("sink")
                        && node.path("name").asText().contains(table));
    }

    private boolean isOnCluster(JsonNode pipeline) {
        return pipeline.path("state").asText().equals("running")
                && pipeline.path("note").asText().contains(flink.address().toString());
    }

    @Override
    public String toString() {
        return changes + " of " + (isWhole ? "the whole project" : tables);
    }
}
