package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files that statements name in the place of a table. */
@Tag("slow")
class NamedFilesTest {
    @TempDir
    private Path folder;

    @BeforeEach
    void writeFiles() throws Exception {
        Files.writeString(
                folder.resolve("towns.csv"), "Name;People;Since\nKöln;1.080,5;01.02.1288\nÅbo;195,25;13.5.1229\n");
        Files.writeString(folder.resolve("visits.jsonl"), "{\"town\": \"Åbo\", \"by\": {\"name\": \"Jo\"}}\n");
    }

    @Test
    void areQueriedDescribedAndDeclared() {
        CommandRun run = CommandRun.of(
                "sql",
                "SELECT towns.Name, People, Since, v.`by`.name AS visitor FROM '" + folder + "/towns.csv'"
                        + " LEFT JOIN '" + folder + "/visits.jsonl' v ON towns.Name = v.town ORDER BY People;"
                        + "DESCRIBE '" + folder + "/towns.csv'; SHOW CREATE TABLE '" + folder + "/towns.csv'");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(run.out()).isEqualTo("""
                Name   People  Since       visitor
                ----  -------  ----------  -------
                Åbo    195.25  1229-05-13  Jo
                Köln  1080.50  1288-02-01  NULL
                (2 rows)
                name    type            null  key   extras  watermark
                ------  --------------  ----  ----  ------  ---------
                Name    STRING          true  NULL  NULL    NULL
                People  DECIMAL(18, 2)  true  NULL  NULL    NULL
                Since   DATE            true  NULL  NULL    NULL
                (3 rows)
                CREATE TABLE `towns` (
                  `Name` STRING,
                  `People` DECIMAL(18, 2),
                  `Since` DATE
                ) WITH (
                  'connector' = 'filesystem',
                  'path' = '%s/towns.csv',
                  'format' = 'csv',
                  'csv.field-delimiter' = ';',
                  'csv.decimal-separator' = ',',
                  'csv.thousands-separator' = '.',
                  'csv.empty-string-as-null' = 'true'
                );
                """.formatted(folder));
        assertThat(run.err()).contains("format csv, fields separated by ';', with a header, numbers like 1.234,5.");
    }

    @Test
    void needTheirCharacterSetUnlessItIsUtf8() throws Exception {
        Files.write(folder.resolve("polish.csv"), "id,name\n1,Łódź\n".getBytes(Charset.forName("windows-1250")));
        String query = "SELECT name FROM '" + folder + "/polish.csv'";

        assertThat(CommandRun.of("sql", query).err()).contains("line 2 of the file is not UTF-8 text", "'csv.charset'");
        assertThat(CommandRun.of("sql", query + " /*+ OPTIONS('csv.charset' = 'windows-1250') */")
                        .out())
                .contains("Łódź");
        String inPostgres = "SET 'table.sql-dialect' = 'postgres'; " + query.replace("name", "name::text")
                + " /*+ OPTIONS('csv.charset' = 'windows-1250') */ AS p WHERE p.id = 1";
        CommandRun postgres = CommandRun.of("sql", inPostgres);
        assertThat(postgres.out()).as(postgres.err()).contains("Łódź");
    }

    @Test
    void canBeInAvro() throws Exception {
        Path script = Files.writeString(folder.resolve("write.sql"), """
                CREATE TABLE visits (town STRING, seen TIMESTAMP(6), tags ARRAY<INT>) WITH ('connector' = 'filesystem',
                  'path' = '${DATA}/avro', 'format' = 'avro', 'avro.codec' = 'xz', 'avro.timestamp_mapping.legacy' = 'false');
                INSERT INTO visits VALUES ('Åbo', TIMESTAMP '2024-02-29 12:00:00.123456', ARRAY[1]);
                """);
        CommandRun write = CommandRun.of("run", script.toString());
        assertThat(write.exitCode()).as(write.err()).isZero();

        CommandRun read = CommandRun.of(
                "sql", "SELECT town, seen, tags[1] AS tag FROM '" + folder + "/avro/*.avro'", "--format", "csv");
        assertThat(read.out()).as(read.err()).isEqualTo("town,seen,tag\nÅbo,2024-02-29 12:00:00.123456,1\n");
    }

    @Test
    void canHaveChangeEvents() throws Exception {
        String counts = "CREATE TABLE counts (k INT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = '" + folder
                + "/changes', 'format' = 'debezium-json');";
        Path script = Files.writeString(
                folder.resolve("write.sql"),
                counts + "INSERT INTO counts SELECT k, COUNT(*) FROM (VALUES 1, 2, 1) AS t (k) GROUP BY k;");
        CommandRun write = CommandRun.of("run", script.toString());
        assertThat(write.exitCode()).as(write.err()).isZero();
        Files.writeString(folder.resolve("changes/more"), """
                {"op": "c", "after": {"k": 3, "n": 10}}
                {"op": "u", "before": {"k": 3, "n": 10}, "after": {"k": 3, "n": 20}}
                """);

        CommandRun read = CommandRun.of("sql", counts + "SELECT SUM(n) AS n FROM counts", "--format", "csv");
        assertThat(read.out()).as(read.err()).isEqualTo("n\n23\n");
    }

    /** Also when the plan comes from the cache: the file may have got other columns. */
    @Test
    void arePartOfPipelines() throws Exception {
        Path script = folder.resolve("copy.sql");
        Files.writeString(script, """
                CREATE TABLE copy (n STRING) WITH ('connector' = 'filesystem', 'path' = '${DATA}/copy', 'format' = 'csv');
                INSERT INTO copy SELECT CAST(n AS STRING) FROM '${DATA}/numbers.csv' WHERE n > 1;
                """);
        Files.writeString(folder.resolve("numbers.csv"), "n\n1\n2\n");
        assertThat(CommandRun.of("run", script.toString()).exitCode()).isZero();
        Files.writeString(folder.resolve("numbers.csv"), "n\n1.5\n0.5\n");
        assertThat(CommandRun.of("run", script.toString()).exitCode()).isZero();

        CommandRun read = CommandRun.of("sql", "SELECT * FROM '" + folder + "/copy/*' ORDER BY 1", "--format", "csv");
        assertThat(read.out()).isEqualTo("column0\n1.5\n2.0\n");
    }

    @Test
    void saysWhatIsWrongAtItsPlace() {
        CommandRun missing = CommandRun.of("sql", "SELECT * FROM '" + folder + "/town.csv'");
        assertThat(missing.exitCode()).isNotZero();
        assertThat(missing.err())
                .contains("statement:1:15: There is no file '" + folder + "/town.csv'", "Did you mean 'towns.csv'?");

        CommandRun column = CommandRun.of("sql", "SELECT * FROM '" + folder + "/towns.csv' WHERE Nam = 'x'");
        assertThat(column.err())
                .contains("statement:1:" + (folder.toString().length() + 34) + ": Column 'Nam' does not exist")
                .contains("Did you mean 'Name'?");
    }
}
