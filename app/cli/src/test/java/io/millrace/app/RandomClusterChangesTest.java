package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testkit.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A project moves to a real Flink cluster and back at random, between renames, DDL, migrations of its database, edits, backups, lost TaskManagers
 * and expired events. {@code -Doracle.from=N -Doracle.seeds=N} select the lives.
 */
@Tag("slow")
@Tag("extended")
@Tag("cluster")
@Tag("moves")
@Tag("programs")
class RandomClusterChangesTest {
    private static final int STEPS = 6;
    private static final List<Step> CHOICES = List.of(Step.values());

    private static final String CLICKS = """
            SET 'execution.checkpointing.interval' = '300 ms';
            CREATE TABLE clicks (cents int) WITH (connector = 'kafka', topic = 'clicks', properties.bootstrap.servers = '${BROKER}',
              scan.startup.mode = 'earliest-offset', format = 'json');
            CREATE MATERIALIZED VIEW clicked AS SELECT count(*) AS n FROM clicks;""";

    private static final String VIEWS = """
            CREATE MATERIALIZED VIEW revenue AS SELECT id %% 2 AS half, sum(price) AS price FROM orders WHERE stage >= 'paid' GROUP BY 1;
            CREATE MATERIALIZED VIEW scaled AS SELECT sum(price) * %d AS price FROM revenue;""";

    @TempDir
    private Path state;

    @TempDir
    private Path folder;

    private enum Step {
        DEPLOY,
        BACK,
        LOST_TASK_MANAGER,
        EDIT,
        RENAME,
        DROP_OR_CREATE,
        REWRITE,
        WIDEN,
        ADD_LABEL,
        BACKUP
    }

    @Test
    void randomLivesKeepEveryTableEqualToItsQuery() throws Exception {
        long first = Long.getLong("oracle.from", 1);
        try (FlinkProcesses flink = FlinkProcesses.start(state)) {
            for (long seed = first; seed < first + Integer.getInteger("oracle.seeds", 1); seed++) {
                Path project = Files.createDirectory(folder.resolve("life" + seed));
                List<Step> history = new ArrayList<>();
                try (PostgresServer postgres = PostgresServer.start("wal_level=logical");
                        RunningFolder up = start(project, postgres);
                        PortScript db = up.port()) {
                    new Life(project, flink, postgres, up, db, new SplittableRandom(seed)).live(history);
                    System.out.println("Life " + seed + " is clean: " + history);
                } catch (AssertionError e) {
                    throw new AssertionError("Life " + seed + " has failed after " + history + "\n" + flink.log(), e);
                }
            }
        }
    }

    private static RunningFolder start(Path project, PostgresServer postgres) throws Exception {
        postgres.execute("""
                CREATE TYPE stage AS ENUM ('open', 'paid');
                CREATE TABLE orders (id serial PRIMARY KEY, stage stage, price numeric(5, 1));
                INSERT INTO orders (stage, price) VALUES ('paid', 1.5), ('open', 2.0)""");
        FollowingProjects.importDatabase(project, postgres);
        CommandRun.file(project, "clicks.sql", CLICKS);
        CommandRun.file(project, "views.sql", VIEWS.formatted(1));
        return new RunningFolder(project, started -> started >= 3);
    }

    private static final class Life {
        private final Path project;
        private final FlinkProcesses flink;
        private final PostgresServer postgres;
        private final RunningFolder up;
        private final PortScript db;
        private final SplittableRandom random;
        private boolean hasJob;
        private boolean hasCharges = true;
        private int clicks;
        private int renames;
        private int rate = 1;
        private int factor = 1;
        private int scale = 1;
        private String label = "paid";

        Life(
                Path project,
                FlinkProcesses flink,
                PostgresServer postgres,
                RunningFolder up,
                PortScript db,
                SplittableRandom random) {
            this.project = project;
            this.flink = flink;
            this.postgres = postgres;
            this.up = up;
            this.db = db;
            this.random = random;
        }

        void live(List<Step> history) throws Exception {
            ddl("CREATE TABLE rates (id int PRIMARY KEY, rate int)");
            assertThat(db.run("INSERT INTO rates VALUES (1, 1)")).isEqualTo("1");
            ddl("CREATE MATERIALIZED VIEW total0 AS SELECT sum(cents) AS cents FROM clicks");
            createCharges();
            addRowsAndCompare();
            up.expire("clicks"); // only the state has the totals from now on
            while (history.size() < STEPS) {
                Step step = hasJob ? CHOICES.get(random.nextInt(CHOICES.size())) : Step.DEPLOY;
                history.add(step);
                take(step);
                addRowsAndCompare();
                FollowingProjects.awaitFollowed(project, up);
                assertThat(flink.runningJobs()).hasSize(hasJob ? 1 : 0);
            }
            deploy("--to", "here");
            addRowsAndCompare();
        }

        private void take(Step step) throws Exception {
            switch (step) {
                case DEPLOY -> {
                    deploy("--to", flink.place(), "--parallelism", String.valueOf(1 + random.nextInt(3)));
                    hasJob = true;
                }
                case BACK -> {
                    deploy("--to", "here");
                    hasJob = false;
                }
                case LOST_TASK_MANAGER -> flink.replaceTaskManager();
                case EDIT -> {
                    CommandRun.file(project, "views.sql", VIEWS.formatted(++factor));
                    deploy();
                }
                case RENAME -> {
                    ddl("ALTER MATERIALIZED VIEW total" + renames + " RENAME TO total" + (renames + 1));
                    renames++;
                }
                case DROP_OR_CREATE -> {
                    if (hasCharges) {
                        ddl("DROP MATERIALIZED VIEW charges");
                    } else {
                        createCharges();
                    }
                    hasCharges = !hasCharges;
                }
                case REWRITE -> {
                    rate++;
                    ddl("ALTER TABLE rates ALTER rate TYPE " + (rate % 2 == 0 ? "bigint" : "int") + " USING rate + 1");
                }
                case WIDEN -> {
                    scale++;
                    postgres.execute("ALTER TABLE orders ALTER price TYPE numeric(" + (scale + 4) + ", " + scale + ")");
                }
                case ADD_LABEL -> {
                    label = "stage" + clicks;
                    postgres.execute("ALTER TYPE stage ADD VALUE '" + label + "'");
                }
                case BACKUP -> up.command("backup", project + "-backups");
            }
        }

        private void createCharges() throws Exception {
            ddl("CREATE MATERIALIZED VIEW charges AS SELECT id, cents * rate AS cents FROM total" + renames
                    + ", rates");
        }

        private void ddl(String statement) throws Exception {
            assertThat(db.run(statement)).as(statement).doesNotContain("«");
        }

        private void deploy(String... options) {
            CommandRun.succeed(Stream.concat(Stream.of("deploy", project.toString()), Stream.of(options))
                    .toArray(String[]::new));
        }

        /** The new order needs the newest label and all digits. */
        private void addRowsAndCompare() throws Exception {
            clicks++;
            up.post("/api/topics/clicks", List.of(Map.of("cents", 10)));
            postgres.execute("INSERT INTO orders (stage, price) VALUES ('" + label + "', 1." + "7".repeat(scale) + ")");
            up.awaitRows(
                    "scaled", postgres.execute("SELECT sum(price) * " + factor + " FROM orders WHERE stage >= 'paid'"));
            up.awaitRows("clicked", String.valueOf(clicks));
            up.awaitRows("total" + renames, String.valueOf(10 * clicks));
            if (hasCharges) {
                up.awaitRows("charges", "1 " + 10 * clicks * rate);
            }
        }
    }
}
