package io.millrace.app.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.job.JobSpec;
import io.millrace.app.job.JobStart;
import io.millrace.base.Json;
import io.millrace.dataflow.LogEnds;
import io.millrace.engine.change.NodeMatch;
import io.millrace.engine.job.CarriedInput;
import io.millrace.engine.job.InputCut;
import io.millrace.engine.job.JobStatus;
import io.millrace.engine.job.Migration;
import io.millrace.engine.recovery.Frontier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the first release with jobs of the native engine has stored about one. Such a job outlives the release that has deployed it. */
class JobRecordsTest {
    @TempDir
    private Path project;

    @Test
    void readsADeploymentAndTheSpecInItsJar() throws IOException {
        Deployments folder = new Deployments(project);
        Path jar = folder.jar("books-0123abcd.jar");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
            zip.putNextEntry(new ZipEntry("millrace/job.json"));
            zip.write("""
                    {"name": "books", "broker": "kafka.invalid:9092", "login": {}, "timeZone": "UTC", "pipelines": [{"name": "debits",
                     "script": {"planJson": "{}", "configuration": {}, "tables": [], "inserts": [], "jars": [], "functions": {}, "files": [], "sql": ""},
                     "tables": {"read": {"fees": "millrace.served.fees"}, "written": {}, "folded": [], "gated": ["fees"]}}]}""".getBytes(StandardCharsets.UTF_8));
        }
        Files.writeString(jar.resolveSibling("books.json"), """
                {"name": "books", "cluster": "http://flink.invalid:8081", "jobId": "1", "jar": "books-0123abcd.jar", "isStopped": false, "savepoint": null,
                 "savepoints": null, "parallelism": 2, "tables": [], "progress": {"run": "r", "catchUp": null, "positions": {}},
                 "engine": {"files": ["books"], "pipelines": ["debits"], "start": {"run": "r", "importCount": 9, "pipelines": {"debits":
                   {"lineage": "l", "position": {"epoch": 144, "clockMillis": 5, "randomKey": "00"}, "skips": [{"split": "t-0", "from": 1, "to": 2}]}}}}}""");

        RecordedPipelines recorded = new RecordedPipelines(folder, all -> all);

        assertThat(List.of(recorded.hasFile("books"), recorded.hasFile("debits"), recorded.has("debits")))
                .containsExactly(true, false, true);
        assertThat(recorded.topicsRead()).isEqualTo(Map.of("debits", Set.of("millrace.served.fees")));
        assertThat(folder.having("debits")
                        .orElseThrow()
                        .start()
                        .of("debits")
                        .position()
                        .epoch())
                .isEqualTo(144);
    }

    @Test
    void readsAJobThatReplacesAnotherAndTheIntentOfItsOperation() throws IOException {
        String record = """
                {"name": "books", "cluster": "http://flink.invalid:8081", "jobId": "%s", "jar": "books-0123abcd.jar", "isStopped": true, "savepoint": null,
                 "savepoints": null, "parallelism": 2, "tables": [], "progress": {"run": "r", "catchUp": null, "positions": {}},
                 "origin": {"broker": "b:1", "localPipelines": [], "accepted": [], "boundedTables": [], "registry": "http://r"},
                 "engine": {"files": ["books"], "pipelines": ["debits"], "carriesState": true, "local": ["total"], "previous": %s,
                   "start": {"run": "r", "importCount": 0, "pipelines": {"debits": {"lineage": "l", "position": {"epoch": 1, "clockMillis": 5, "randomKey": "00"},
                     "skips": [], "carried": {"folder": "s3://b/millrace-state-q", "index": 2, "laneOffset": 3}}}}}}""";

        Deployment job =
                Json.mapper().readValue(record.formatted("2", record.formatted("1", "null")), Deployment.class);

        assertThat(job.start().of("debits").carried())
                .isEqualTo(new JobStart.Carried("s3://b/millrace-state-q", 2, 3, null));
        assertThat(job.previous()).extracting(Deployment::jobId).isEqualTo("1");
        assertThat(Json.mapper()
                        .readValue("{\"version\": 1, \"runs\": {\"r\": \"1\"}}", JobOperation.Intent.class)
                        .runs())
                .isEqualTo(Map.of("r", "1"));
    }

    @Test
    void readsAJobThatBeginsWithTheStateOfAnotherVersion() throws IOException {
        CarriedInput.Changes changes = Json.mapper().readValue("""
                {"wasCandidate": false, "newLinks": [], "backlogs": {}, "replacesTable": true, "migration": {"linkedSources": [0],
                 "matches": [{"from": 0, "to": 1, "isExact": true, "calls": [], "hasSameCalls": true, "hasSameTypes": true}],
                 "fill": {"chunksPerShard": 2, "emitting": ["a"], "idle": ["b"]}}}""", CarriedInput.Changes.class);
        JobSpec spec = JobSpec.parse("""
                {"name": "books", "broker": "b:1", "login": {}, "timeZone": "UTC", "pipelines": [{"name": "debits", "script": SCRIPT,
                 "tables": {"read": {}, "written": {}, "folded": [], "gated": [], "maintained": ["debits"]}}], "formers": {"debits": SCRIPT}}""".replace("SCRIPT", """
                {"planJson": "{}", "configuration": {}, "tables": [], "inserts": [], "jars": [], "functions": {}, "files": [], "sql": ""}"""));
        Progress.CatchUp catchUp = Json.mapper().readValue("""
                {"ends": {}, "boundedTables": [], "pipelines": ["debits"]}""", Progress.CatchUp.class);

        Migration migration = new Migration(
                List.of(new NodeMatch(0, 1, true, List.of(), true, true)),
                Set.of(0),
                new Migration.Fill(2, Set.of("a"), Set.of("b")));
        assertThat(changes).isEqualTo(new CarriedInput.Changes(false, null, Set.of(), Map.of(), true, migration));
        assertThat(spec.formers()).containsOnlyKeys("debits");
        assertThat(spec.pipelines().get(0).tables().maintained()).containsExactly("debits");
        assertThat(List.of(catchUp.includes("debits"), catchUp.includes("credits")))
                .containsExactly(true, false);
    }

    @Test
    void readsAJobThatTakesOverFromACandidate() throws IOException {
        JobStart start = Json.mapper().readValue("""
                {"run": "r", "importCount": 0, "pipelines": {"debits": {"lineage": "l", "position": {"epoch": 1, "clockMillis": 5, "randomKey": "00"},
                 "skips": [], "carried": {"folder": "f", "index": 2, "laneOffset": 3, "changes": {"wasCandidate": true, "predecessor": 0, "newLinks": [1],
                   "backlogs": {"4": {"positions": {"t-0": 7}, "lastEvents": {}, "notes": "", "watermark": -9223372036854775808}}}}}}}""", JobStart.class);
        JobSpec spec = JobSpec.parse("""
                {"name": "books", "broker": "b:1", "login": {}, "timeZone": "UTC", "pipelines": [], "candidates": [{"name": "debits",
                 "script": {"planJson": "{}", "configuration": {}, "tables": [], "inserts": [], "jars": [], "functions": {}, "files": [], "sql": ""},
                 "tables": {"read": {}, "written": {}, "folded": [], "gated": [], "keyed": ["out"]}}]}""");

        assertThat(start.of("debits").carried())
                .extracting(JobStart.Carried::changes)
                .isEqualTo(new CarriedInput.Changes(
                        true, 0, Set.of(1), Map.of(4, new Frontier(Map.of("t-0", 7L), Map.of(), "")), false, null));
        assertThat(spec.allNames()).containsExactly("debits@next");
        assertThat(spec.candidates().get(0).tables().keyed()).containsExactly("out");
    }

    @Test
    void readsAJobWithSeveralWritersWhoseStateIsInSharedStorage() throws IOException {
        JobStart start = Json.mapper().readValue("""
                {"run": "r", "importCount": 3, "pipelines": {}, "imports": "s3://b/millrace-import-r"}""", JobStart.class);
        JobSpec spec = JobSpec.parse("""
                {"name": "books", "broker": "b:1", "login": {}, "timeZone": "UTC", "pipelines": [{"name": "debits", "writers": 4}, {"name": "credits"}]}""");

        assertThat(start.imports()).isEqualTo("s3://b/millrace-import-r");
        assertThat(spec.pipelines()).extracting(JobSpec.Pipeline::writers).containsExactly(4, 1);
        assertThat(new JobStart("r", 0, Map.of()).toOption())
                .as("the jars of earlier releases refuse it")
                .doesNotContain("imports", "claim");
        assertThat(Json.mapper().readValue("""
                {"run": "r", "importCount": 0, "pipelines": {}, "claim": {"topics": ["t"], "isAnew": true}}""", JobStart.class).claim())
                .isEqualTo(new JobStart.Claim(List.of("t"), true));
    }

    @Test
    void readsAJobOnKubernetesAndWritesItsManifest() throws IOException {
        Deployment job = Json.mapper().readValue("""
                {"name": "books", "cluster": "kubernetes", "jobId": "books-89abcdef", "jar": "books-0123abcd.jar", "isStopped": false, "savepoint": null,
                 "savepoints": "s3://bucket/flink", "parallelism": 2, "tables": [], "progress": {"run": "r", "catchUp": null, "positions": {}},
                 "engine": {"files": ["books"], "pipelines": [], "start": {"run": "r", "importCount": 9, "pipelines": {}},
                   "operator": {"image": null, "jarFolder": "s3://bucket/jars/", "returnCount": 1}}}""", Deployment.class);

        assertThat(KubernetesFiles.manifest(job))
                .contains(
                        "name: \"books-89abcdef\"",
                        "jarURI: \"s3://bucket/jars/books-0123abcd.jar\"",
                        "millrace.job.start: \"{",
                        "parallelism: 2",
                        "upgradeMode: savepoint");
    }

    @Test
    void readsAStatusAndWritesACut() throws IOException {
        JobStatus status = Json.mapper().readValue("""
                {"checkpoint": 28, "atMillis": 7, "waitingFor": null, "pipelines": {"copy": {"nodes": [{"index": 0, "planNodeId": 1, "name": "Source", "rowsIn": 282,
                   "rowsOut": 282, "lateRows": 0, "stateRows": 0, "stateBytes": 0, "watermarkMillis": 3}], "splits": [{"counters": {"source": 0, "split": "t-0",
                   "rows": 282, "watermarkMillis": 3, "isIdle": false}, "logId": "a", "position": 1028, "lag": 0}], "leftOutRows": {},
                   "sinkTimes": {"2": {"smallest": 3, "senders": 1, "idle": 0}}, "deadLetters": 6, "waitingFor": null, "problem": null}},
                 "point": {"epoch": 62, "clockMillis": 5, "hasCaughtUp": true, "isAligned": true, "hasEnded": false, "cut": "c/1", "offsets": {"a t-0": 1028},
                   "tables": {"s": {"ends": {"logId": "b", "positions": {"s-0": 4}}, "watermarkMillis": 3}}, "refusedRows": {}}}""", JobStatus.class);

        assertThat(status.point())
                .isEqualTo(new JobStatus.Point(
                        62,
                        5,
                        true,
                        true,
                        false,
                        "c/1",
                        Map.of("a t-0", 1028L),
                        Map.of("s", new JobStatus.Table(new LogEnds("b", Map.of("s-0", 4L)), 3)),
                        Map.of(),
                        false,
                        Map.of()));
        assertThat(Json.mapper()
                        .writeValueAsString(
                                new InputCut("c/1", List.of(new InputCut.SourceCut(0, 2, Map.of("f-0", 8L), 3)), null)))
                .isEqualTo(
                        "{\"id\":\"c/1\",\"sources\":[{\"pipeline\":0,\"source\":2,\"ends\":{\"f-0\":8},\"watermarkMillis\":3}]}");
    }
}
