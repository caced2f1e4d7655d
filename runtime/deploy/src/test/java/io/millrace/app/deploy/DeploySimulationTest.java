package io.millrace.app.deploy;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.backup.JobStates;
import io.millrace.app.deploy.SimulatedFiles.View;
import io.millrace.base.FileTrees;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random lives of the real steps of {@code millrace deploy} and of backups, between edits, migrations, renames, other DDL and upgrades. A command can
 * crash at any step, lose any request or answer, and meet jobs that fail. No event can be read twice, so each view's state is its only history.
 *
 * <p>A table has one writer at a time, which never has an older state than the table; a backup has the state of each table; and in the end exactly
 * the recorded job runs. {@code -Doracle.from=N -Doracle.seeds=N} select the lives.
 */
class DeploySimulationTest {
    @Test
    void noHistoryIsLostAndOneJobRemains(@TempDir Path folder) throws Exception {
        long from = Long.getLong("oracle.from", 0);
        for (long seed = from; seed < from + Integer.getInteger("oracle.seeds", 40); seed++) {
            SimulatedWorld world = new SimulatedWorld(seed, Files.createDirectory(folder.resolve("life" + seed)));
            try {
                new Life(world).live();
            } catch (Exception | AssertionError e) {
                throw new AssertionError(
                        "with -Doracle.from=" + seed + ", after\n" + String.join("\n", world.story), e);
            }
            FileTrees.delete(world.project);
        }
    }

    private static final class Life {
        private static final int STEPS = 12;
        private static final String JOB = "shop";
        private static final List<ClusterEdit.Way> WAYS =
                List.of(ClusterEdit.Way.CONTINUE, ClusterEdit.Way.REBUILD, ClusterEdit.Way.IN_SERVER);

        private final SimulatedWorld world;
        private final Map<String, View> views;
        private int lastId;

        /** Whether the user has edited a deployed file since the last {@code deploy}. */
        private boolean hasEdit;

        Life(SimulatedWorld world) {
            this.world = world;
            this.views = world.files.views;
        }

        void live() throws Exception {
            for (int count = 2 + world.random.nextInt(3); count > 0; count--) {
                addView("views");
            }
            settle();
            int faultInterval = 20 + world.random.nextInt(300);
            for (int step = 0; step < STEPS; step++) {
                world.faultInterval = faultInterval;
                if (job() == null) {
                    deploy();
                } else {
                    change();
                }
                world.faultInterval = 0;
                world.cluster.repair();
                if (!world.oneIn(4)) {
                    world.faultInterval = world.oneIn(2) ? 0 : faultInterval;
                    lead();
                }
                for (int left = world.random.nextInt(8); left > 0; left--) {
                    world.advance();
                }
            }
            world.faultInterval = 0;
            world.cluster.repair();
            lead();
            assertThat(deploy()).isTrue();
            settle();
            assertThat(world.server.running).isEmpty();
            assertThat(takeBack()).isTrue();
            settle();
        }

        private void change() throws Exception {
            switch (world.random.nextInt(14)) {
                case 0 -> takeBack();
                case 1, 2, 3 -> {
                    edit();
                    hasEdit = true;
                    deploy();
                }
                case 4 -> {
                    addView("views");
                    hasEdit = true;
                    deploy();
                }
                case 5 -> {
                    world.files.release += world.random.nextInt(2);
                    deploy();
                }
                case 6, 7 -> automatically("migration", this::edit);
                case 8, 9 -> rename();
                case 10 -> dropOrCreate();
                case 11, 12 -> backUp();
                default -> restartCluster();
            }
        }

        private @Nullable Deployment job() {
            return world.deployments().all().stream().findFirst().orElse(null);
        }

        private String anyView() {
            return List.copyOf(views.keySet()).get(world.random.nextInt(views.size()));
        }

        private void addView(String file) {
            int input = views.isEmpty() || world.oneIn(3)
                    ? -1
                    : requireNonNull(views.get(anyView())).id();
            lastId++;
            views.put("v" + lastId, new View(lastId, 1, file, input, ClusterEdit.Way.REBUILD));
        }

        private void edit() {
            for (int count = 1 + world.random.nextInt(2); count > 0; count--) {
                ClusterEdit.Way way = WAYS.get(world.random.nextInt(WAYS.size()));
                View edited = views.computeIfPresent(
                        anyView(), (name, old) -> new View(old.id(), old.version() + 1, old.file(), old.input(), way));
                world.story.add("edit to " + edited);
            }
        }

        /** A change of the files after which the server marks the job, unless an edit waits. */
        private void automatically(String kind, Runnable change) {
            world.story.add(kind);
            Deployments records = world.deployments();
            Deployment job = job();
            boolean follows = job != null && (!hasEdit || records.text(job, Deployments.Mark.FOLLOWS) != null);
            change.run();
            if (follows) {
                records.set(job, Deployments.Mark.FOLLOWS, world.files.digestOfFiles());
            }
        }

        private JobDeployer deployer(JobOperation operation, Set<String> files) {
            JobDeployer.Target target =
                    new JobDeployer.Target(world.project, JOB, files, Map.of(), List.of(), world.files.addresses());
            return new JobDeployer(
                    operation,
                    new JobFiles(
                            target, world.deployments(), world.files, world.server, world.story::add, harm -> false),
                    null,
                    world.story::add);
        }

        private JobOperation begin() {
            return requireNonNull(JobOperation.tryBegin(world.deployments(), world.story::add));
        }

        private boolean deploy() throws Exception {
            Wishes wishes = new Wishes("", null, 1 + world.random.nextInt(2), false);
            boolean isDone = world.run("deploy " + wishes.parallelism(), () -> {
                try (JobOperation operation = begin()) {
                    deployer(operation, Set.of()).deploy(world.cluster.address(), wishes, () -> true);
                }
            });
            hasEdit &= !isDone;
            return isDone;
        }

        private boolean takeBack() throws Exception {
            return world.run("take back", () -> {
                try (JobOperation operation = begin()) {
                    deployer(operation, Set.of()).takeBack(false);
                }
            });
        }

        /** What the leader does by itself. */
        private void lead() throws Exception {
            var unused = world.run("lead", () -> {
                begin().close();
                Deployment job = job();
                String digest = job == null ? null : world.deployments().text(job, Deployments.Mark.FOLLOWS);
                if (job != null && digest != null && !job.isStopped()) {
                    try (JobOperation operation = begin()) {
                        deployer(operation, Set.copyOf(job.files())).follow(job, digest, "");
                    }
                    assertThat(job()).as("the job that has followed").isNotNull();
                }
            });
        }

        /** Runs DDL, for which a view has to be in the server. */
        private void withRecalled(String statement, String view, Map<String, String> joining, Runnable commit)
                throws Exception {
            var unused = world.run(statement, () -> {
                try (JobOperation operation = begin()) {
                    Deployment job = job();
                    if (job != null && job.pipelines().contains(view)) {
                        deployer(operation, Set.copyOf(job.files())).recall(job, Set.of(view), joining, "");
                    } else if (!world.server.running.contains(view)) {
                        return;
                    }
                    while (!world.server.running.contains(view)) {
                        world.pause(1);
                    }
                    world.step("committing");
                    automatically("commit", commit);
                }
            });
        }

        private void rename() throws Exception {
            String from = anyView();
            String to = "r" + world.story.size();
            withRecalled(
                    "rename " + from + " to " + to,
                    from,
                    Map.of(to, requireNonNull(views.get(from)).file()),
                    () -> {
                        Map<String, View> before = new LinkedHashMap<>(views);
                        views.clear();
                        before.forEach((name, view) -> views.put(name.equals(from) ? to : name, view));
                        world.server.running.remove(from);
                        world.server.folders.put(to, world.server.folders.remove(from));
                    });
        }

        private void dropOrCreate() throws Exception {
            String name = anyView();
            int id = requireNonNull(views.get(name)).id();
            if (views.size() < 3 || views.values().stream().anyMatch(view -> view.input() == id)) {
                automatically("create", () -> addView("ddl" + lastId));
            } else {
                withRecalled("drop " + name, name, Map.of(), () -> {
                    views.remove(name);
                    world.server.running.remove(name);
                });
            }
        }

        private void backUp() throws Exception {
            var unused = world.run("backup", () -> {
                try (JobStates.Paused paused =
                        new JobBackups(world.deployments(), world.server, world.story::add).pause()) {
                    Deployment job = job();
                    assertThat(paused.effects()).hasSize(job == null ? 0 : 1);
                    for (String name : job == null ? List.<String>of() : job.pipelines()) {
                        world.advance();
                        SimulatedWorld.State state = world.server.folders.get(name);
                        assertThat(state).as("the backup of " + name).isNotNull();
                        world.requireCurrent("the backup", state);
                    }
                    world.step("copying");
                }
            });
        }

        private void restartCluster() throws Exception {
            int faultInterval = world.faultInterval;
            world.faultInterval = 0;
            lead();
            world.faultInterval = faultInterval;
            world.cluster.restart();
            var unused = world.run("restart of the cluster, and start", () -> {
                JobOperation operation = begin();
                try (operation) {
                    Optional.ofNullable(job()).ifPresent(job -> new ClusterPipeline(world.deployments(), job).start());
                }
            });
        }

        private void settle() {
            long input = world.input;
            BooleanSupplier isCurrent = () -> views.values().stream().allMatch(view -> {
                SimulatedWorld.State shown = world.tables.get(view.id());
                return shown != null && shown.version() == view.version() && shown.events() >= input;
            });
            for (int left = 1_000; left > 0 && !isCurrent.getAsBoolean(); left--) {
                world.advance();
            }
            assertThat(isCurrent.getAsBoolean())
                    .as("%s show %s", world.tables, views)
                    .isTrue();
            world.server.step();
            assertThat(world.cluster.runningJobs())
                    .isEqualTo(Stream.ofNullable(job()).map(Deployment::jobId).toList());
        }
    }
}
