package io.millrace.planner.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.planner.Planner;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProjectCatalogTest {
    private static final String SOURCE = "CREATE TABLE flights (origin STRING) WITH ('connector' = 'datagen');\n";
    private static final String SINK = "CREATE TABLE shown (origin STRING) WITH ('connector' = 'print');\n";
    private static final String COPY = "INSERT INTO shown SELECT origin FROM flights;\n";

    @TempDir
    private Path folder;

    @Test
    void definitionsOfOtherFilesAndSubfoldersAreKnownInAnyOrder() throws IOException {
        write("a.sql", "INSERT INTO shown SELECT * FROM late;\nCREATE VIEW late AS SELECT * FROM cleaned;");
        write("views/cleaned.sql", "CREATE VIEW cleaned AS SELECT UPPER(origin) AS origin FROM flights");
        write("z.sql", SOURCE + SINK + "CREATE TABLE unused (a INT) WITH ('connector' = 'datagen')");

        assertThat(plan("a").tables())
                .extracting(PlannedTable::name)
                .containsExactly("shown", "flights", "cleaned", "late");
    }

    @Test
    void knowsWhichPipelinesFillATable() throws IOException {
        write("a.sql", SOURCE + SINK + COPY);
        write("b.sql", COPY);
        ProjectCatalog catalog = ProjectCatalog.read(folder, Map.of());

        assertThat(catalog.writersOf("shown")).containsExactlyInAnyOrder("a", "b");
        assertThat(catalog.writersOf("flights")).isEmpty();
    }

    @Test
    void aFileThatDefinesAllItUsesKeepsItsScript() throws IOException {
        String own = SOURCE + SINK + "CREATE VIEW unused AS SELECT 1;\n" + COPY;
        write("a.sql", own);
        write(
                "b.sql",
                "CREATE TABLE flights (other INT) WITH ('connector' = 'datagen'); CREATE VIEW origin AS SELECT 1");

        assertThat(texts(script("a"))).isEqualTo(texts(Script.of("a.sql", own)));
    }

    @Test
    void aNameWithDifferentDefinitionsIsAnErrorWithBothPlaces() throws IOException {
        write("a.sql", SINK + COPY);
        write("b.sql", SOURCE);
        write("c.sql", "-- the same\n" + SOURCE.replace("CREATE TABLE", "create  table"));
        assertThat(plan("a").sources()).hasSize(1);

        write("d.sql", "\n" + SOURCE.replace("STRING", "INT"));
        assertThatThrownBy(() -> plan("a"))
                .isInstanceOf(SqlError.class)
                .hasMessageContainingAll("a.sql:2:38", "ambiguous", "b.sql:1:14", "d.sql:2:14");
    }

    @Test
    void definitionsThatDifferInTheCaseOfANameAreDifferent() throws IOException {
        write("a.sql", SINK + COPY);
        write("b.sql", SOURCE);
        write("c.sql", SOURCE.replace("origin", "Origin"));

        assertThatThrownBy(() -> plan("a")).hasMessageContainingAll("ambiguous", "b.sql:1:14", "c.sql:1:14");
    }

    @Test
    void viewsWithOneTextOverDifferentTablesAreDifferent() throws IOException {
        String view = "CREATE VIEW v AS SELECT * FROM flights";
        write("a.sql", SINK + "INSERT INTO shown SELECT origin FROM v");
        write("b.sql", SOURCE + view);
        write("c.sql", SOURCE + view);
        assertThat(plan("a").sources()).hasSize(1);

        write("c.sql", SOURCE.replace("STRING", "CHAR(3)") + view);
        assertThatThrownBy(() -> plan("a"))
                .hasMessageContainingAll("'v' is ambiguous", "b.sql:2:13", "c.sql:2:13", "the same text");
    }

    @Test
    void anInsertIntoATableNamedMaterializedDoesNotRunInASubfolder() throws IOException {
        write("old/a.sql", SOURCE + (SINK + COPY).replace("shown", "materialized"));

        assertThat(catalog().pipelines()).isEmpty();
    }

    @Test
    void aViewKeepsTheMeaningOfItsOwnFile() throws IOException {
        write("a.sql", SOURCE + SINK + "INSERT INTO shown SELECT origin FROM theirs");
        write("b.sql", SOURCE.replace("STRING", "CHAR(3)") + "CREATE VIEW theirs AS SELECT * FROM flights");

        assertThatThrownBy(() -> plan("a")).hasMessageContainingAll("ambiguous", "a.sql:1:14", "b.sql:1:14");
    }

    @Test
    void aCycleIsAnErrorWithAllPlaces() throws IOException {
        write("a.sql", "CREATE TABLE a AS SELECT * FROM b");
        write("b.sql", "CREATE TABLE b AS SELECT * FROM a");
        write("c.sql", SINK + "INSERT INTO shown SELECT * FROM v; CREATE VIEW v AS SELECT * FROM w");
        write("d.sql", "CREATE VIEW w AS SELECT * FROM v");

        assertThatThrownBy(() -> plan("a")).hasMessageContainingAll("cycle", "a.sql:1:14", "b.sql:1:14");
        assertThatThrownBy(() -> plan("c")).hasMessageContainingAll("cycle", "c.sql:2:48", "d.sql:1:13");
    }

    @Test
    void layersOfOneFileAreSeparatePipelinesInDependencyOrder() throws IOException {
        write("a.sql", """
                CREATE TABLE third AS SELECT * FROM second;
                CREATE TABLE first AS SELECT * FROM flights;
                CREATE TABLE beside AS SELECT * FROM flights;
                """);
        write("b.sql", "CREATE TABLE second AS SELECT * FROM first");
        write("sources.sql", SOURCE);

        assertThat(layout(ProjectCatalog.Options.DEFAULT))
                .containsExactly("a [first, beside]", "b [second]", "third [third]", "sources []");
        assertThat(layout(new ProjectCatalog.Options(List.of(), file -> true))).contains("a [third, first, beside]");
    }

    @Test
    void aSubfolderWritesNothingUnasked() throws IOException {
        write("top.sql", SOURCE + "CREATE TABLE top AS SELECT * FROM needed");
        write("models/needed.sql", "CREATE TABLE needed AS SELECT * FROM flights");
        write("old/copy.sql", SOURCE.replace("STRING", "INT") + SINK + COPY + "CREATE TABLE unread AS SELECT 1");
        write("tests/one.sql", "CREATE TABLE needed AS SELECT 1");
        write("other/millrace.yaml", "");
        write("other/project.sql", "CREATE TABLE needed AS SELECT 2");

        assertThat(layout(ProjectCatalog.Options.DEFAULT)).containsExactly("needed [needed]", "top [top]");
        assertThat(catalog().notRun()).extracting(ProjectFile::path).containsExactly("old/copy.sql");
        assertThat(layout(new ProjectCatalog.Options(List.of("old/"), file -> false)))
                .contains("old.copy [shown, unread]");
    }

    @Test
    void aReaderGetsTheDeclarationOfAResultAndNotItsQuery() throws IOException {
        write("a.sql", SOURCE + """
                CREATE TABLE lengths WITH ('connector' = 'filesystem', 'path' = 'out', 'format' = 'csv')
                AS SELECT CHAR_LENGTH(origin) AS `n``s` FROM flights""");
        write("b.sql", SINK + "INSERT INTO shown SELECT CAST(`n``s` AS STRING) FROM lengths");

        assertThat(plan("b").sources()).extracting(PlannedTable::name).containsExactly("lengths");
    }

    @Test
    void theErrorOfAFileThatCannotBeReadReachesThoseThatNeedIt() throws IOException {
        write("a.sql", SINK + COPY);
        write("b.sql", SOURCE.replace("datagen", "${MISSING}"));

        assertThatThrownBy(() -> plan("a")).hasMessageContainingAll("b.sql:1:", "MISSING");
    }

    @Test
    void aFingerprintChangesWithTheFilesThatAPipelineDependsOn() throws IOException {
        write("a.sql", "CREATE TABLE a AS SELECT * FROM flights");
        write("b.sql", "CREATE TABLE b AS SELECT * FROM a");
        write("sources.sql", SOURCE);
        Object before = fingerprint("b");

        write("unrelated.sql", SINK);
        assertThat(fingerprint("b")).isEqualTo(before);
        write("sources.sql", SOURCE.replace("STRING", "INT"));
        assertThat(fingerprint("b")).isNotEqualTo(before);
    }

    @Test
    void aFingerprintChangesWhenTheTableOfAnUnusedViewReturns() throws IOException {
        write("sources.sql", SOURCE);
        write("b.sql", "CREATE VIEW unused AS SELECT * FROM a; CREATE TABLE b AS SELECT * FROM flights");
        Object failing = fingerprint("b");
        assertThat(fingerprint("b")).isEqualTo(failing);

        write("a.sql", "CREATE TABLE a AS SELECT * FROM flights");

        assertThat(fingerprint("b")).isNotEqualTo(failing);
    }

    @Test
    void aPipelineTakesTheNameOfItsFileOnlyWhenItHasMovedThere() throws IOException {
        write("a.sql", SOURCE + "CREATE TABLE t AS SELECT * FROM flights");
        String here = catalog().files().get(0).source().name();

        assertThat(layout(withStored("old", "old.sql"))).containsExactly("a [t]");
        assertThat(layout(withStored("t", here))).containsExactly("t [t]");
    }

    @Test
    void anInsertIntoARenamedSinkStaysInItsPipeline() throws IOException {
        write("a.sql", SOURCE + "INSERT INTO own SELECT 1 FROM flights; INSERT INTO renamed SELECT 2 FROM flights");
        ProjectCatalog.Options stored = new ProjectCatalog.Options(
                List.of(),
                any -> false,
                List.of(
                        new ProjectCatalog.StoredVersion("a", true, "a.sql", Set.of("own"), ""),
                        new ProjectCatalog.StoredVersion(
                                "joined", true, "joined.sql", Set.of("old"), "INSERT INTO old SELECT 2 FROM flights")));

        assertThat(layout(stored)).containsExactly("a [own]", "joined [renamed]");
    }

    private static ProjectCatalog.Options withStored(String pipeline, String file) {
        return new ProjectCatalog.Options(
                List.of(),
                any -> false,
                List.of(new ProjectCatalog.StoredVersion(pipeline, true, file, Set.of("t"), "")));
    }

    @Test
    void aFileNamedByACommandSeesItsProject() throws IOException {
        write("millrace.yaml", "");
        write("sources.sql", SOURCE);
        write("jobs/copy.sql", COPY + SINK);
        Script script = Script.read(List.of(SqlFile.read(folder.resolve("jobs/copy.sql"))), Map.of());

        assertThat(StandaloneScript.plan(script, ProjectCatalogTest::plan).sources())
                .extracting(PlannedTable::name)
                .containsExactly("flights");
    }

    @Test
    void aFileThatRanAsOnePipelineIsRecognizedByItsPlan() throws IOException {
        write("a.sql", SOURCE + SINK + COPY);
        PlannedScript planned = plan("a");

        assertThat(planned.isMadeFrom(Script.of("a.sql", "-- a comment\n" + SOURCE + SINK + COPY)))
                .isTrue();
        assertThat(planned.isMadeFrom(Script.of("a.sql", SOURCE + SINK + COPY + COPY)))
                .isFalse();
    }

    private void write(String path, String text) throws IOException {
        Path file = folder.resolve(path);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private ProjectCatalog catalog() {
        return ProjectCatalog.read(folder, Map.of());
    }

    private List<String> layout(ProjectCatalog.Options options) {
        return ProjectCatalog.read(folder, Map.of(), options).pipelines().stream()
                .map(pipeline -> pipeline.name() + " " + pipeline.writes())
                .toList();
    }

    private Object fingerprint(String pipeline) {
        ProjectCatalog catalog = catalog();
        return catalog.fingerprint(catalog.pipeline(pipeline).orElseThrow());
    }

    private Script script(String pipeline) {
        ProjectCatalog catalog = catalog();
        return new ProjectPlanner(catalog, ProjectCatalogTest::plan)
                .script(catalog.pipeline(pipeline).orElseThrow());
    }

    private PlannedScript plan(String pipeline) {
        return plan(script(pipeline));
    }

    private static PlannedScript plan(Script script) {
        return Planner.plan(script, PlannerOptions.defaults().withCacheDirectory(null));
    }

    private static List<String> texts(Script script) {
        return script.statements().stream().map(SqlStatement::text).toList();
    }
}
