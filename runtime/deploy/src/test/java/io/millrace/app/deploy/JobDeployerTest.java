package io.millrace.app.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.millrace.app.job.JobSpec;
import io.millrace.app.pipeline.Addresses;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.Terminal;
import io.millrace.engine.job.JobPipeline;
import io.millrace.flink.cluster.FlinkCluster;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlFile;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is refused before anything is sent, by a cluster that is made up; and what would be sent. */
@Tag("slow")
class JobDeployerTest {
    private static final String SQL = """
            CREATE TABLE sales (country STRING, amount INT) WITH ('connector' = 'kafka', 'topic' = 'sales',
              'properties.bootstrap.servers' = '${BROKER}', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json',
              'scan.parallelism' = '1');
            CREATE TABLE countries (country STRING, region STRING) WITH ('connector' = 'filesystem', 'path' = '/data/countries.csv',
              'format' = 'csv');
            CREATE TABLE regions (region STRING, amount INT, PRIMARY KEY (region) NOT ENFORCED) WITH ('connector' = 'served');
            INSERT INTO regions SELECT region, SUM(amount) FROM sales JOIN countries USING (country) GROUP BY region;
            """;

    /** Nothing connects to it. */
    private static final String NO_BROKER = "kafka.invalid:9092";

    @TempDir
    private Path folder;

    private final Map<String, String> answers = new ConcurrentHashMap<>(Map.of(
            "/config", "{\"flink-version\": \"2.3.0\", \"features\": {\"web-submit\": true}}",
            "/jobmanager/environment", "{\"classpath\": []}",
            "/jobmanager/config", "[{\"key\": \"execution.checkpointing.savepoint-dir\", \"value\": \"s3://b/s\"}]",
            "/taskmanagers",
                    "{\"taskmanagers\": [{\"path\": \"pekko.tcp://flink@192.0.2.7:6122/user/rpc/taskmanager_0\"}]}"));
    private final List<String> asked = new CopyOnWriteArrayList<>();
    private final Set<String> failOnce = ConcurrentHashMap.newKeySet();
    private HttpServer server;
    private PipelineRuntime runtime;

    @BeforeEach
    void open() throws Exception {
        System.setProperty(
                "millrace.cache",
                Path.of("target", "test-plans").toAbsolutePath().toString());
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            asked.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
            if (exchange.getRequestMethod().equals("PATCH")) {
                answers.put(exchange.getRequestURI().getPath(), "{\"state\": \"CANCELED\"}");
                answers.put(exchange.getRequestURI().getPath() + "/status", "{\"status\": \"CANCELED\"}");
            }
            byte[] answer = answers.getOrDefault(exchange.getRequestURI().getPath(), "{}")
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(
                    failOnce.remove(exchange.getRequestURI().getPath()) ? 500 : 200, answer.length);
            exchange.getResponseBody().write(answer);
            exchange.close();
        });
        server.start();
        runtime = PipelineRuntime.create("127.0.0.1:9092", new Terminal(false));
    }

    @AfterEach
    void close() {
        runtime.close();
        server.stop(0);
    }

    @Test
    void tablesThatTheClusterCannotReachAreNamed() {
        assertThatThrownBy(() -> deploy("127.0.0.1:9092"))
                .hasMessageContaining("sales: 'properties.bootstrap.servers' is on this machine (127.0.0.1)")
                .hasMessageContaining("countries: the file /data/countries.csv is on this machine")
                .hasMessageContaining("regions: the broker is on this machine (127.0.0.1)");
        assertThat(asked).allMatch(request -> request.startsWith("GET "));
    }

    @Test
    void anotherReleaseOfFlinkIsRefused() {
        answers.put("/config", "{\"flink-version\": \"1.20.1\", \"features\": {\"web-submit\": true}}");
        assertThatThrownBy(() -> deploy("127.0.0.1:9092"))
                .hasMessageContaining("runs Flink 1.20.1, and this Millrace plans for Flink 2.3");
    }

    @Test
    void oneFailedRequestDoesNotFailAStartingJob() throws Exception {
        answers.put("/jars/upload", "{\"filename\": \"/tmp/uploaded\"}");
        answers.put("/jobs/1", "{\"state\": \"RUNNING\"}");
        failOnce.addAll(List.of("/jars/uploaded", "/jobs/1", "/jobs/1/checkpoints"));
        String address = "http://127.0.0.1:" + server.getAddress().getPort();

        new FlinkCluster(URI.create(address))
                .start(Files.createFile(folder.resolve("job.jar")), new FlinkCluster.Start("1", null, Map.of()));
        runningJob().awaitRunning();

        assertThat(failOnce).isEmpty();
    }

    @Test
    void aFailingJobStopsAtItsLastCheckpoint() {
        failSavepoints(2_000, "s3://b/chk-7");
        ClusterPipeline pipeline = runningJob();

        pipeline.stop();

        assertThat(asked).contains("PATCH /jobs/1?mode=cancel");
        assertThat(pipeline.now().isStopped()).isTrue();
        assertThat(pipeline.now().savepoint()).isEqualTo("s3://b/chk-7");
    }

    @Test
    void aJobIsNotCanceledIfItHasRecoveredOrWouldLoseItsState() {
        failSavepoints(500, "s3://b/chk-7");
        answers.put("/jobs/1", "{\"state\": \"RUNNING\"}");
        assertThatThrownBy(runningJob()::stop).hasMessageContaining("The savepoint failed");
        failSavepoints(2_000, "<checkpoint-not-externally-addressable>");
        assertThatThrownBy(runningJob()::stop).hasMessageContaining("does not retain its checkpoints");
        failSavepoints(2_000, "s3://b/chk-7");
        answers.put(
                "/jobs/1/checkpoints/config",
                "{\"externalization\": {\"enabled\": true, \"delete_on_cancellation\": true}}");
        assertThatThrownBy(runningJob()::stop).hasMessageContaining("does not retain its checkpoints");

        assertThat(asked).noneMatch(request -> request.startsWith("PATCH "));
    }

    /** The job has completed its last checkpoint at 1,000 ms. */
    private void failSavepoints(long failedMillis, String checkpoint) {
        answers.put("/jobs/1", "{\"state\": \"RESTARTING\"}");
        answers.put("/jobs/1/stop", "{\"request-id\": \"r\"}");
        answers.put("/jobs/1/savepoints/r", "{\"status\": {\"id\": \"COMPLETED\"}}");
        answers.put("/jobs/1/exceptions", """
                {"exceptionHistory": {"entries": [{"timestamp": %d, "stacktrace": "java.lang.ArithmeticException: / by zero"}]}}""".formatted(failedMillis));
        answers.put("/jobs/1/checkpoints", """
                {"latest": {"completed": {"latest_ack_timestamp": 1000, "external_path": "%s"}}}""".formatted(checkpoint));
        answers.put(
                "/jobs/1/checkpoints/config",
                "{\"externalization\": {\"enabled\": true, \"delete_on_cancellation\": false}}");
    }

    private ClusterPipeline runningJob() {
        return new ClusterPipeline(
                new Deployments(folder),
                new Deployment(
                        "shop",
                        "http://127.0.0.1:" + server.getAddress().getPort(),
                        "1",
                        "job.jar",
                        false,
                        null,
                        null,
                        null,
                        List.of(),
                        new Deployment.Origin(null, null),
                        Progress.newRun(),
                        new Deployment.Engine(List.of("shop"), List.of("shop"), null, null, true, List.of(), null)));
    }

    @Test
    void stateNeedsAPlace() {
        answers.put("/jobmanager/config", "[]");
        assertThatThrownBy(() -> deploy("127.0.0.1:9092")).hasMessageContaining("no savepoint directory");
    }

    @Test
    void theJarHasWhatThePlanNeedsAndFlinkLacks() throws Exception {
        try (JarFile jar = new JarFile(
                jar(plan(NO_BROKER), "/opt/flink/lib/zstd-jni-1.5.7-1.jar").toFile())) {
            assertThat(jar.stream().map(Object::toString))
                    .contains("io/millrace/app/job/JobMain.class", JobSpec.FILE)
                    .anyMatch(name -> name.startsWith("lib/kafka-clients-"))
                    .noneMatch(name ->
                            name.matches("lib/(zstd-jni|flink-runtime|duckdb|kafka_).*") || name.contains("webhook/"));
        }
    }

    @Test
    void aJobRunsOnTheJavaOfFlinksImages() throws Exception {
        Path file = jar(plan(NO_BROKER));
        Map<String, Integer> versions = new TreeMap<>();
        try (InputStream jar = Files.newInputStream(file)) {
            addClassVersions(jar, versions);
        }

        assertThat(versions).containsKey("io/millrace/app/job/JobMain.class");
        versions.values().removeIf(version -> version <= ClassFile.JAVA_17_VERSION);
        assertThat(versions).as("their modules need job.release in pom.xml").isEmpty();
    }

    private static void addClassVersions(InputStream jar, Map<String, Integer> versions) throws IOException {
        ZipInputStream entries = new ZipInputStream(jar);
        for (ZipEntry entry = entries.getNextEntry(); entry != null; entry = entries.getNextEntry()) {
            String name = entry.getName();
            if (name.endsWith(".jar")) {
                addClassVersions(entries, versions);
            } else if (name.endsWith(".class") && !name.startsWith("META-INF/")) {
                versions.put(name, ClassFile.of().parse(entries.readAllBytes()).majorVersion());
            }
        }
    }

    @Test
    void onlyAJobWithACollationBringsIcu() throws Exception {
        for (String collation : List.of("C", "sv-x-icu")) {

            PlannedScript script = runtime.plan(Script.of("job.sql", """
                    SET 'table.sql-dialect' = 'postgres';
                    CREATE TABLE words (word text) WITH (connector = 'datagen');
                    CREATE TABLE early (word text) WITH (connector = 'blackhole');
                    INSERT INTO early SELECT reverse(word) FROM words WHERE word < 'z' COLLATE "%s";
                    """.formatted(collation)));
            Path file = jar(script);
            try (JarFile jar = new JarFile(file.toFile())) {
                assertThat(jar.stream().anyMatch(entry -> entry.getName().startsWith("lib/icu4j-")))
                        .as(collation)
                        .isEqualTo(!collation.equals("C"));
            }
        }
    }

    @Test
    void recordsOfFlinkSqlJobsAreRead() throws Exception {
        String common = """
                "cluster": "http://flink:8081", "jobId": "1", "jar": "a.jar", "isStopped": true, "savepoint": null,
                "savepoints": null, "parallelism": null, "tables": []""";
        Path deployed = Files.createDirectories(folder.resolve(".millrace/deployed"));
        Files.writeString(deployed.resolve("a.json"), "{\"name\": \"a\", " + common + "}");
        Files.writeString(deployed.resolve("b.json"), "{\"name\": \"b\", " + common + """
                , "origin": {"broker": "kafka:9092", "localPipelines": ["b"], "accepted": [], "boundedTables": []},
                "progress": {"run": "r1", "catchUp": {"ends": {"millrace-b-sales": {"sales-0": 9}}, "boundedTables": []},
                  "positions": {"millrace-b-sales": {"topic": "sales", "topicId": "x", "offsets": {"0": 7, "1": 2}}}}}""");
        Files.writeString(
                deployed.resolveSibling("states.json"), "{\"version\": 1, \"pid\": 1, \"states\": \"data/p\"}");

        Deployments deployments = new Deployments(folder);
        assertThat(deployments.all()).isEmpty();
        assertThat(deployments.flinkSqlJobs())
                .containsExactly(
                        new FlinkSqlJob("a", "http://flink:8081", "1"), new FlinkSqlJob("b", "http://flink:8081", "1"));
        assertThat(LocalServer.states(folder)).isEqualTo(folder.resolve("data/p"));
    }

    private void deploy(String brokers) throws Exception {
        Files.writeString(folder.resolve("shop.sql"), SQL);
        JobDeployer.Target target = new JobDeployer.Target(
                folder,
                "shop",
                Set.of("shop"),
                Map.of("BROKER", brokers),
                List.of(),
                new Addresses(brokers, "http://registry"));
        try (JobOperation operation = JobOperation.begin(folder, text -> {})) {
            JobDeployer.of(operation, target, runtime, text -> {}, harm -> false)
                    .deploy(
                            URI.create("http://127.0.0.1:" + server.getAddress().getPort()),
                            new Wishes(brokers, null, null, false),
                            () -> true);
        }
    }

    private PlannedScript plan(String brokers) {
        return runtime.plan(Script.read(List.of(new SqlFile("shop.sql", SQL)), Map.of("BROKER", brokers)));
    }

    private Path jar(PlannedScript script, String... clusterLibraries) throws IOException {
        JobSpec.Pipeline shop = new JobSpec.Pipeline(
                "shop", script, new JobPipeline.Tables(Map.of(), Map.of(), Set.of(), Set.of(), Set.of(), Set.of()), 1);
        JobSpec spec = new JobSpec("shop", NO_BROKER, Map.of(), "UTC", List.of(shop), List.of(), Map.of());
        Path file = folder.resolve("job.jar");
        ClusterJar.of(spec, runtime, List.of(clusterLibraries)).write(file);
        return file;
    }
}
