package io.millrace.app.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import io.millrace.app.flink.FlinkPlan;
import io.millrace.app.flink.KafkaDelivery;
import io.millrace.app.flink.KafkaScan;
import io.millrace.app.job.JobSpec;
import io.millrace.app.pipeline.Addresses;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.StartOffsets;
import io.millrace.app.pipeline.Terminal;
import io.millrace.connect.kafka.TopicPosition;
import io.millrace.engine.graph.NodeCoverage;
import io.millrace.engine.job.JobPipeline;
import io.millrace.flink.cluster.FlinkCluster;
import io.millrace.plan.SinkMarker;
import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlFile;
import io.millrace.serve.pipeline.PipelineControl;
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
import java.util.function.Function;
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
class FlinkDeployerTest {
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

    private static final String TOPIC =
            "'connector' = 'kafka', 'topic' = 'out', 'properties.bootstrap.servers' = '${BROKER}', 'format' = 'json'";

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
                        Deployment.Origin.UNKNOWN,
                        Progress.UNKNOWN,
                        null));
    }

    @Test
    void stateNeedsAPlace() {
        answers.put("/jobmanager/config", "[]");
        assertThatThrownBy(() -> deploy("127.0.0.1:9092")).hasMessageContaining("no savepoint directory");
    }

    @Test
    void theJarHasWhatThePlanNeedsAndFlinkLacks() throws Exception {
        Path file = folder.resolve("job.jar");
        ClusterJar.of(plan("127.0.0.1:9092"), runtime.userClasses(), List.of("/opt/flink/lib/zstd-jni-1.5.7-1.jar"))
                .write(file);
        try (JarFile jar = new JarFile(file.toFile())) {
            List<String> names = jar.stream().map(Object::toString).toList();
            assertThat(names).contains("io/millrace/flink/job/PlanJob.class", "millrace/plan.json");
            assertThat(names).noneMatch(name -> name.contains("millrace/engine") || name.contains("webhook"));
            assertThat(names.stream().filter(name -> name.startsWith("lib/")))
                    .anyMatch(name -> name.startsWith("lib/flink-sql-connector-kafka-"))
                    .allMatch(name -> name.matches(
                            "lib/(flink-sql-connector-kafka|jackson|commons-text|opentelemetry-(api|context))-.*"));
        }
        assertThat(Files.size(file)).isLessThan(16_000_000);
    }

    @Test
    void aJobRunsOnTheJavaOfFlinksImages() throws Exception {
        JobSpec.Pipeline shop = new JobSpec.Pipeline(
                "shop",
                plan(NO_BROKER),
                new JobPipeline.Tables(Map.of(), Map.of(), Set.of(), Set.of(), Set.of(), Set.of()),
                1);
        JobSpec spec = new JobSpec("shop", NO_BROKER, Map.of(), "UTC", List.of(shop), List.of(), Map.of());
        Path file = folder.resolve("job.jar");
        ClusterJar.of(spec, runtime, List.of()).write(file);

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
            Path file = folder.resolve(collation + ".jar");
            PlannedScript script = runtime.plan(Script.of("job.sql", """
                    SET 'table.sql-dialect' = 'postgres';
                    CREATE TABLE words (word text) WITH (connector = 'datagen');
                    CREATE TABLE early (word text) WITH (connector = 'blackhole');
                    INSERT INTO early SELECT reverse(word) FROM words WHERE word < 'z' COLLATE "%s";
                    """.formatted(collation)));
            ClusterJar.of(script, runtime.userClasses(), List.of()).write(file);
            try (JarFile jar = new JarFile(file.toFile())) {
                assertThat(jar.stream().anyMatch(entry -> entry.getName().startsWith("lib/icu4j-")))
                        .as(collation)
                        .isEqualTo(!collation.equals("C"));
            }
        }
    }

    @Test
    void kafkaTablesHaveTheGuaranteesOfTheNativeEngine() {
        PlannedScript script = plan(NO_BROKER, """
                CREATE TABLE plain (country STRING) WITH (%1$s);
                CREATE TABLE asked (country STRING) WITH (%1$s, 'sink.delivery-guarantee' = 'exactly-once');
                CREATE TABLE fast (country STRING) WITH (%1$s, 'sink.delivery-guarantee' = 'at-least-once');
                CREATE TABLE kept WITH ('sink.delivery-guarantee' = 'exactly-once') AS SELECT country FROM sales;
                INSERT INTO plain SELECT country FROM sales WHERE amount > 1;
                INSERT INTO plain SELECT UPPER(country) FROM sales WHERE amount < 0;
                INSERT INTO asked SELECT country FROM sales;
                INSERT INTO fast SELECT country FROM sales;
                """.formatted(TOPIC));
        String sent = FlinkPlan.ofCluster(FlinkDeployer.withCheckpoints(script), "shop", NO_BROKER, 1)
                .planJson();

        List<ObjectNode> nodes = CompiledPlanJson.parse(sent).nodes();
        List<String> sinks = nodes.stream()
                .map(node -> CompiledPlanJson.optionsOf(CompiledPlanJson.sinkTable(node)))
                .filter(JsonNode::isObject)
                .map(options -> options.path("sink.delivery-guarantee").asText() + " "
                        + options.path("sink.transactional-id-prefix").asText())
                .toList();
        assertThat(sinks)
                .contains(
                        "exactly-once millrace-shop-regions-flink1.",
                        "exactly-once millrace-shop-plain-flink1.",
                        "exactly-once millrace-shop-asked-flink1.",
                        "exactly-once millrace-shop-kept-flink1.",
                        "at-least-once ")
                .doesNotHaveDuplicates();
        assertThat(sent).contains("\"properties.isolation.level\":\"read_committed\"");
        assertThat(runtime.coverage(script)).allMatch(NodeCoverage::isNative);
    }

    /** A job of an earlier release has none of the options that are added today. */
    @Test
    void optionsForTheClusterDoNotCostState() {
        PlannedScript script = plan(NO_BROKER, """
                CREATE TABLE bins (id INT, units INT, PRIMARY KEY (id) NOT ENFORCED) WITH ('connector' = 'upsert-kafka', 'topic' = 'bins',
                  'properties.bootstrap.servers' = '${BROKER}', 'key.format' = 'json', 'value.format' = 'json', 'scan.parallelism' = '1');
                CREATE TABLE stock AS SELECT SUM(units) AS units FROM bins;
                """);
        String today = FlinkPlan.ofCluster(FlinkDeployer.withCheckpoints(script), "shop", NO_BROKER, 1)
                .planJson();
        CompiledPlanJson earlier = CompiledPlanJson.parse(today);
        for (ObjectNode options : earlier.options()) {
            options.remove(KafkaDelivery.OPTIONS);
            if (options.path("topic").asText().equals("bins")) {
                options.put("connector", "upsert-kafka").remove("properties.millrace.run");
            }
        }

        String tracked = KafkaScan.track(today, "shop");
        assertThat(tracked).isNotEqualTo(today);
        assertThat(StateTransfer.of(earlier.toJson(), tracked))
                .isEqualTo(new StateTransfer.Outcome(tracked, List.of(), List.of()));
    }

    @Test
    void weakerGuaranteesAreNamedBeforeAnythingIsSent() {
        answers.put("/taskmanagers", "{}");
        PlannedScript script = plan(NO_BROKER, "SET 'execution.checkpointing.interval' = '1 h';");
        assertThatThrownBy(() -> deploy(script, NO_BROKER)).hasMessageContaining("regions is not written exactly once");
        assertThat(asked).allMatch(request -> request.startsWith("GET "));
        assertThat(DeployedPipelines.areIn(folder)).isFalse();
    }

    @Test
    void anInterruptedHandOverIsNotStartedAndCanBeUndone() throws Exception {
        Path state = Files.createDirectories(folder.resolve(".millrace/pipelines/shop"));
        StartOffsets.save(state, Map.of());
        new Deployments(folder)
                .save(new Deployment(
                                "shop",
                                "http://flink.invalid",
                                "",
                                "job.jar",
                                true,
                                null,
                                null,
                                null,
                                List.of(),
                                Deployment.Origin.UNKNOWN,
                                Progress.UNKNOWN,
                                null)
                        .inHandOver());

        assertThatThrownBy(() -> DeployedPipelines.apply(folder, "shop", PipelineControl.Action.START))
                .hasMessageContaining("shop is moving to a cluster");
        new FlinkDeployer(folder, runtime.userClasses(), text -> {})
                .takeBack("shop", () -> null, false, handOver(NO_BROKER));

        assertThat(DeployedPipelines.areIn(folder)).isFalse();
        assertThat(state).isNotEmptyDirectory();
    }

    @Test
    void storedFilesOfBothFormatsAreRead() throws Exception {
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
        assertThat(deployments.all())
                .extracting(deployment -> CatchUpWatch.isCatchingUp(deployments, deployment))
                .containsExactly(false, true);
        Files.writeString(deployed.resolve("b.caught-up"), "r1");
        Deployment today = deployments.find("b").orElseThrow();
        assertThat(CatchUpWatch.isCatchingUp(deployments, today)).isFalse();
        assertThat(today.progress().positions().values())
                .extracting(TopicPosition::asOption)
                .containsExactly("partition:0,offset:7;partition:1,offset:2");
        assertThat(LocalServer.states(folder)).isEqualTo(folder.resolve("data/p"));
    }

    private void deploy(String brokers) throws Exception {
        deploy(plan(brokers), brokers);
    }

    private void deploy(PlannedScript script, String brokers) throws Exception {
        URI address = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        new FlinkDeployer(folder, runtime.userClasses(), text -> {})
                .deploy(
                        "shop",
                        script,
                        address,
                        new FlinkDeployer.Wishes(brokers, null, null, false),
                        handOver(brokers));
    }

    private HandOver handOver(String brokers) {
        return new HandOver(
                folder, "shop", Map.of(), new Addresses(brokers, "http://registry"), runtime, harm -> false);
    }

    private PlannedScript plan(String brokers) {
        return plan(brokers, "");
    }

    private PlannedScript plan(String brokers, String more) {
        return runtime.plan(Script.read(List.of(new SqlFile("shop.sql", SQL + more)), Map.of("BROKER", brokers)));
    }

    @Test
    void aJobOfFlinksOptimizerKeepsItsPlanUntilItsSqlChanges() {
        Function<PlannedScript, String> sent =
                script -> FlinkPlan.ofCluster(FlinkDeployer.withCheckpoints(script), "shop", NO_BROKER, 1)
                        .planJson();
        CompiledPlanJson earlier =
                CompiledPlanJson.parse(sent.apply(plan(NO_BROKER, "SET 'millrace.optimizer' = 'flink';")));
        earlier.nodes().stream()
                .filter(SinkMarker.FLINK_ONLY::isOn)
                .forEach(sink -> sink.withObjectProperty("configuration").remove(SinkMarker.FLINK_ONLY.key()));
        String deployed = KafkaScan.track(earlier.toJson(), "shop");
        Function<String, StateTransfer.Outcome> redeploy = sql -> {
            Script script = Script.read(List.of(new SqlFile("shop.sql", sql)), Map.of("BROKER", NO_BROKER));
            return StateTransfer.of(
                    deployed,
                    sent.apply(new EarlierJob("shop", NO_BROKER, runtime)
                            .planFor(deployed, script, runtime.plan(script))));
        };

        // Flink's optimizer cannot be asked about the second, so only fingerprints can tell.
        for (String same : List.of(SQL, "SET 'millrace.optimizer' = 'millrace';" + SQL)) {
            StateTransfer.Outcome outcome = redeploy.apply(same);
            assertThat(outcome.lost()).as(same).isEmpty();
            assertThat(outcome.outdated()).isEmpty();
        }
        assertThat(redeploy.apply(SQL.replace("SUM(", "MAX(")).lost()).isNotEmpty();
    }

    @Test
    void aJobKeepsItsEarlierJoinOrder() {
        String sql = """
                CREATE TABLE a (id INT PRIMARY KEY NOT ENFORCED, parent INT) WITH ('connector' = 'datagen');
                CREATE TABLE b LIKE a;
                CREATE TABLE c LIKE a;
                CREATE TABLE sink (id INT) WITH ('connector' = 'blackhole');
                INSERT INTO sink SELECT a.id FROM a JOIN b ON a.parent = b.id JOIN c ON b.parent = c.id WHERE c.parent > 0;
                """;
        Function<PlannedScript, String> sent =
                script -> FlinkPlan.ofCluster(FlinkDeployer.withCheckpoints(script), "shop", NO_BROKER, 1)
                        .planJson();
        String deployed = sent.apply(
                runtime.plan(Script.of("shop.sql", "SET 'table.optimizer.join-reorder-enabled' = 'false';" + sql)));
        Script script = Script.of("shop.sql", sql);
        PlannedScript fresh = runtime.plan(script);
        PlannedScript chosen = new EarlierJob("shop", NO_BROKER, runtime).planFor(deployed, script, fresh);

        assertThat(StateTransfer.of(deployed, sent.apply(fresh)).lost()).isNotEmpty();
        assertThat(StateTransfer.of(deployed, sent.apply(chosen)).lost()).isEmpty();
    }
}
