package io.millrace.app;

import io.millrace.testkit.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;

/** For the tests of jobs that follow migrations and DDL. */
final class FollowingProjects {
    private FollowingProjects() {}

    /** Gives a project the tables of a database, and allows DDL. */
    static void importDatabase(Path project, PostgresServer postgres) throws Exception {
        Files.writeString(project.resolve("millrace.yaml"), "dialect: postgres\nallow-ddl: true\n");
        CommandRun.file(project, "database.sql", """
                CREATE SERVER app WITH ('connector' = 'postgres-cdc', 'hostname' = '127.0.0.1', 'port' = '%d',
                  'database-name' = 'postgres', 'username' = '%s', 'password' = 'any');
                IMPORT FOREIGN SCHEMA public FROM SERVER app INTO public;
                """.formatted(postgres.port(), PostgresServer.USER));
    }

    static void awaitFollowed(Path project, RunningFolder up) throws Exception {
        Path marks = project.resolve(".millrace");
        RunningFolder.until(
                "the job has followed",
                () -> !Files.exists(marks.resolve("deploy.json"))
                        && !Files.exists(marks.resolve("deployed/" + project.getFileName() + ".follows"))
                        && up.command("plan").contains("No changes"));
    }
}
