package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.project.FolderClaim;
import io.millrace.testkit.Await;
import io.millrace.testkit.RequiredProgram;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** pandas, SQLAlchemy, Arrow's ADBC driver and Superset create, fill, reflect and read the tables of a running project. The scripts have the checks. */
@Tag("slow")
@Tag("extended")
@Tag(RequiredProgram.TAG)
class PythonClientsTest {
    @Test
    void tablesAreCreatedAndReflected(@TempDir Path project) throws Exception {
        Path pandas = RequiredProgram.findFromCondaForge("pandas sqlalchemy psycopg", "pandas/bin/python");
        Path adbc = RequiredProgram.findFromCondaForge(
                "adbc-driver-postgresql pyarrow-core importlib_resources", "adbc/bin/python");
        CommandRun.of("init", "--dialect", "postgres", project.toString());
        String arguments = "up --allow-ddl --port=0 --registry-port=0 --sql-port=0 --broker-port=0";
        try (CommandProcess up = CommandProcess.start(project, arguments.split(" "))) {
            Await.until(
                    "all pipelines have started",
                    () -> up.err().contains("Startup is complete")
                            || (up.err().contains("Ctrl-C") && !up.err().contains("still starting"))
                            || !up.process().isAlive());
            String url = FolderClaim.find(project).orElseThrow().sql();

            run(pandas, "frames.py", url);
            run(adbc, "arrow.py", url);
        }
        assertThat(project.resolve("visits.sql")).content().contains("\"$id\" bigint PRIMARY KEY");
    }

    @Test
    void supersetDrawsCharts(@TempDir Path project) throws Exception {
        Path superset = RequiredProgram.findFromCondaForge("superset psycopg2", "superset/bin/python");
        CommandRun.file(FlinkDialect.exempt(project), "one.sql", "CREATE VIEW one AS SELECT 1 AS n;");
        try (RunningFolder up = new RunningFolder(project, 0, "--allow-ddl")) {
            run(superset, "dashboards.py", up.place().sql());
        }
    }

    private static void run(Path python, String script, String url) throws Exception {
        Process client = new ProcessBuilder(python.toString(), "src/test/resources/clients/" + script, url)
                .redirectErrorStream(true)
                .start();
        String output = new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(client.waitFor()).as(output).isZero();
    }
}
