package io.millrace.app;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Parts of a project move to a real Flink cluster and back at random, between edits, backups, killed commands, restarts, lost TaskManagers and expired events. */
@Tag("slow")
@Tag("extended")
@Tag("cluster")
@Tag("moves")
class RandomMovesTest {
    private static final List<String> PROJECT = List.of();
    private static final List<String> BOOKS = List.of("books");
    private static final List<List<String>> PARTS =
            List.of(PROJECT, BOOKS, List.of("copy"), List.of("audit"), List.of("books", "copy"));
    private static final List<String> KILLS = List.of(
            MovingProject.REQUESTED,
            "job stopped",
            "state installed",
            "edit recorded",
            "move recorded",
            "state uploaded",
            "job recorded",
            "job submitted");
    private static final List<String> KILLS_OF_REBUILD = List.of(
            MovingProject.REQUESTED,
            "job stopped",
            "move recorded",
            "job recorded",
            "job submitted",
            "versions caught up");
    private static final int STEPS = 6;

    @TempDir
    private Path state;

    @TempDir
    private Path folder;

    @TempDir
    private Path other;

    @Test
    void randomLivesKeepEveryTableEqualToItsQuery() throws Exception {
        long first = Long.getLong("oracle.from", 1);
        try (FlinkProcesses flink = FlinkProcesses.start(state)) {
            for (long seed = first; seed < first + Integer.getInteger("oracle.seeds", 1); seed++) {
                List<String> history = new ArrayList<>();
                try (MovingProject project = new MovingProject(Files.createDirectory(folder.resolve("life" + seed)))) {
                    live(project, flink, seed, history);
                    System.out.println("Life " + seed + " is clean: " + history);
                } catch (AssertionError e) {
                    throw new AssertionError("Life " + seed + " has failed after " + history + "\n" + flink.log(), e);
                }
            }
        }
    }

    private void live(MovingProject project, FlinkProcesses flink, long life, List<String> history) throws Exception {
        SplittableRandom random = new SplittableRandom(life);
        boolean hasJob = false;
        boolean areBooksThere = false;
        for (int step = 0; step < STEPS; step++) {
            List<String> part = PARTS.get(random.nextInt(PARTS.size()));
            int choice = hasJob ? random.nextInt(10) : 0;
            history.add(List.of(
                            "deploy " + part,
                            "back",
                            "kill",
                            "edit",
                            "restart",
                            "expire",
                            "backup",
                            "rebuild",
                            "killed rebuild",
                            "killed rename")
                    .get(choice));
            switch (choice) {
                case 0 -> {
                    project.deploy(
                            part,
                            "--to",
                            flink.place(),
                            "--parallelism",
                            String.valueOf(1 + random.nextInt(part.isEmpty() ? 3 : 1)));
                    hasJob = true;
                    areBooksThere |= part.isEmpty() || part.contains("books");
                }
                case 1 -> {
                    project.deploy(PROJECT, "--to", "here");
                    hasJob = false;
                    areBooksThere = false;
                }
                case 2 -> flink.replaceTaskManager();
                case 3 -> {
                    project.editTurnover();
                    if (areBooksThere) {
                        project.deploy(BOOKS);
                    }
                }
                case 4 -> project.server().command("restart", "debits");
                case 5 -> project.expireTransfers();
                case 6 ->
                    project.server()
                            .command("backup", other.resolve("backups-" + life).toString());
                case 7, 8 -> {
                    project.addView();
                    if (project.hasAllTransfers()) {
                        project.editFilter();
                    }
                    if (areBooksThere && choice == 7) {
                        project.deploy(BOOKS);
                    } else if (areBooksThere) {
                        project.killDeploy(other, KILLS_OF_REBUILD.get(random.nextInt(KILLS_OF_REBUILD.size())), BOOKS);
                        project.awaitDeployed();
                    }
                }
                default -> {
                    project.renameView();
                    if (areBooksThere) {
                        project.killDeploy(other, KILLS.get(random.nextInt(KILLS.size())), BOOKS);
                        project.assertDebits();
                        project.awaitDeployed();
                    }
                }
            }
            project.raiseFee();
            project.assertRight();
        }
        if (hasJob) {
            project.deploy(PROJECT, "--to", "here");
        }
        project.assertRight();
    }
}
