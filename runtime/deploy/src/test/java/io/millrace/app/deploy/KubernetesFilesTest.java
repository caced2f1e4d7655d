package io.millrace.app.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.app.pipeline.Addresses;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.Terminal;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KubernetesFilesTest {
    private static final ObjectMapper YAML = new ObjectMapper(new YAMLFactory());
    private static final Wishes WISHES = new Wishes("kafka.invalid:9092", "s3://bucket/flink/", 2, false);
    private static final KubernetesFiles.Places PLACES = new KubernetesFiles.Places(null, null);
    private static final String SQL = """
            CREATE TABLE sales (country STRING, amount INT) WITH ('connector' = 'kafka', 'topic' = 'sales',
              'properties.bootstrap.servers' = '%s', 'format' = 'json', 'scan.startup.mode' = 'earliest-offset');
            CREATE TABLE revenue AS SELECT country, SUM(amount) AS revenue FROM sales GROUP BY country;
            """;

    @TempDir
    private Path folder;

    private PipelineRuntime runtime;

    @BeforeEach
    void open() {
        System.setProperty(
                "millrace.cache",
                Path.of("target", "test-plans").toAbsolutePath().toString());
        runtime = PipelineRuntime.create("kafka.invalid:9092", new Terminal(false));
    }

    @AfterEach
    void close() {
        runtime.close();
    }

    @Test
    void taskManagersGetTheOptionsOfTheLauncherAndOfTheManual() throws Exception {
        String launcher = Files.readAllLines(Path.of("../../app/native.jvmoptions")).stream()
                .filter(line -> line.startsWith("-"))
                .collect(Collectors.joining(" "));

        assertThat(KubernetesFiles.JVM_OPTIONS).isEqualTo("-XX:+UseParallelGC " + launcher);
        assertThat(Files.readString(Path.of("../../docs/operations/flink.md")))
                .containsIgnoringWhitespaces(KubernetesFiles.JVM_OPTIONS);
    }

    @Test
    void theOperatorTakesTheFile() throws Exception {
        String text = write(SQL.formatted("kafka.invalid:9092"), WISHES);
        JsonNode deployment = YAML.readTree(text);
        assertThat(deployment.at("/metadata/name").asText()).matches("shop-2024-[0-9a-f]{8}");
        String jar = deployment.at("/spec/job/jarURI").asText();
        assertThat(jar).startsWith("local:///opt/flink/usrlib/Shop_2024-");
        assertThat(text).contains("flink-s3-fs-hadoop-2.3.0.jar");
        assertThat(folder.resolve(jar.substring(jar.lastIndexOf('/') + 1))).exists();

        List<String> problems = new ArrayList<>();
        check(deployment.path("spec"), schema(), "spec", problems);
        assertThat(problems).isEmpty();
    }

    @Test
    void aBrokerOfThisMachineIsRefused() {
        assertThatThrownBy(() -> write(SQL.formatted("localhost:9092"), WISHES))
                .hasMessageContaining("sales: 'properties.bootstrap.servers' is on this machine (localhost)");
        assertThat(folder).isDirectoryNotContaining("glob:**.jar");
    }

    private String write(String sql, Wishes wishes) throws Exception {
        Files.writeString(folder.resolve("Shop_2024.sql"), sql);
        JobDeployer.Target target = new JobDeployer.Target(
                folder,
                "Shop_2024",
                Set.of("Shop_2024"),
                Map.of(),
                List.of(),
                new Addresses(wishes.bootstrapServers(), "http://registry"));
        StringBuilder manifest = new StringBuilder();
        try (JobOperation operation = JobOperation.begin(folder, text -> {})) {
            JobDeployer.of(operation, target, runtime, text -> {}, harm -> false)
                    .operator()
                    .deploy(wishes, PLACES, folder, manifest::append);
        }
        return manifest.toString();
    }

    private static JsonNode schema() throws Exception {
        String name = "META-INF/fabric8/flinkdeployments.flink.apache.org-v1.yml";
        try (InputStream crd = KubernetesFilesTest.class.getClassLoader().getResourceAsStream(name)) {
            return YAML.readTree(crd).at("/spec/versions/0/schema/openAPIV3Schema/properties/spec");
        }
    }

    /** As the API server of Kubernetes checks it, which also drops fields that it does not know. */
    private static void check(JsonNode value, JsonNode schema, String place, List<String> problems) {
        String type = schema.path("type").asText();
        boolean fits = switch (type) {
            case "object" -> value.isObject();
            case "array" -> value.isArray();
            case "string" -> value.isTextual();
            case "integer" -> value.isIntegralNumber();
            case "number" -> value.isNumber();
            case "boolean" -> value.isBoolean();
            default -> true;
        };
        if (!fits) {
            problems.add(place + ": " + value + " is no " + type);
        } else if (schema.has("enum") && !schema.path("enum").toString().contains(value.toString())) {
            problems.add(place + ": " + value + " is none of the values");
        }
        for (Map.Entry<String, JsonNode> field : value.properties()) {
            JsonNode of = schema.path("properties").path(field.getKey());
            JsonNode its = of.isMissingNode() ? schema.path("additionalProperties") : of;
            boolean isOpen = schema.path("x-kubernetes-preserve-unknown-fields").asBoolean();
            if (its.isMissingNode() && !isOpen) {
                problems.add(place + "." + field.getKey() + " is not known");
            } else {
                check(field.getValue(), its, place + "." + field.getKey(), problems);
            }
        }
        for (JsonNode item : value.isArray() ? value : List.<JsonNode>of()) {
            check(item, schema.path("items"), place + "[]", problems);
        }
    }
}
