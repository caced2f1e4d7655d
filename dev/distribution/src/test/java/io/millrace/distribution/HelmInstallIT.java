package io.millrace.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.testkit.RequiredProgram;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Helm installs and upgrades the chart on a real API server, which refuses invalid objects and changes to immutable fields. */
@Tag("slow")
@Tag("programs")
class HelmInstallIT {
    private static final String CORE = "/api/v1/namespaces/upgrades";
    private static final String STATEFUL_SET = "/apis/apps/v1/namespaces/upgrades/statefulsets/millrace";
    private static final String DEPLOYMENT = "/apis/apps/v1/namespaces/upgrades/deployments/millrace-serve";
    private static final String DEPLOYED = "STATUS: deployed";
    private static final String FLINK_DEPLOYMENT = "/META-INF/fabric8/flinkdeployments.flink.apache.org-v1.yml";

    private static final String NAMESPACE = """
            {"metadata": {"name": "upgrades", "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}}""";

    /** The server stores this size as 1Ti. */
    private static final String INSTALLED = """
            security: {secret: secure}
            pipelines: {sales: SELECT 1}
            storage: {size: 1024Gi}
            serve: {replicas: 1, loginSecret: reader}
            commonLabels: {team: sales}
            podLabels: {canary: "true"}
            """;

    /** Changes every value that may change, except those of KEDA, whose resource types the server does not have. */
    private static final String UPGRADED = """
            image: {repository: registry.example.com/millrace, tag: "2", pullSecrets: [{name: pull}]}
            pipelines: {sales: SELECT 2, more: SELECT 3}
            settings: {allow-ddl: true}
            env: [{name: A, value: b}]
            security: {secret: renewed, hosts: [shop.example.com]}
            broker: {address: "kafka:9092", loginSecret: login}
            storage: {size: 1024Gi}
            podManagementPolicy: OrderedReady
            resources: {limits: {memory: 8Gi}}
            nodeSelector: {disk: fast}
            tolerations: [{key: streams, operator: Exists}]
            createServiceAccount: true
            serviceAccountAnnotations: {eks.amazonaws.com/role-arn: shop}
            commonLabels: {team: data, cost-center: "42"}
            commonAnnotations: {contact: ops}
            podLabels: {team: streams}
            podAnnotations: {prometheus.io/scrape: "true"}
            serve: {replicas: 2, resources: {limits: {memory: 3Gi}}}
            networkPolicy: {from: [{namespaceSelector: {}}]}
            """;

    @TempDir
    private static Path home;

    private static Path helm;
    private static KubernetesApi api;

    @BeforeAll
    static void startApiServer() throws Exception {
        helm = RequiredProgram.findFromCondaForge("kubernetes-helm", "helm");
        api = new KubernetesApi();
        Files.writeString(home.resolve("kubeconfig"), api.kubeconfig());
    }

    @AfterAll
    static void stopApiServer() throws Exception {
        if (api != null) {
            api.close();
        }
    }

    @Test
    void theManualsExamplesRun(@TempDir Path folder) throws Exception {
        Path kubectl = RequiredProgram.findFromCondaForge("kubernetes-client", "kubectl", "kubectl/bin/kubectl");
        Path definition = home.resolve("flink-deployment.yaml");
        try (InputStream in = getClass().getResourceAsStream(FLINK_DEPLOYMENT)) {
            Files.copy(in, definition);
        }
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of("src/test/manual/kubernetes").toAbsolutePath().toString(),
                        PackagedSqlIT.archive().toAbsolutePath().toString(),
                        definition.toString())
                .directory(folder.toFile())
                .redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().put("HOME", home.toString());
        builder.environment().put("KUBECONFIG", home.resolve("kubeconfig").toString());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("PATH", kubectl.getParent() + ":" + helm.getParent() + ":" + System.getenv("PATH"));
        Process script = builder.start();
        String output = new String(script.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(script.waitFor()).as(output).isZero();
    }

    @Test
    void installsAndUpgrades() throws Exception {
        api.call("POST", "/api/v1/namespaces", NAMESPACE);
        assertThat(helm("install", INSTALLED)).contains(DEPLOYED);
        assertThat(helm("upgrade", UPGRADED)).contains(DEPLOYED);

        JsonNode account = api.get(CORE + "/serviceaccounts/millrace").path("metadata");
        assertThat(account.path("annotations")
                        .path("eks.amazonaws.com/role-arn")
                        .asText())
                .isEqualTo("shop");
        for (String path : List.of(STATEFUL_SET, DEPLOYMENT)) {
            JsonNode owner = api.get(path);
            assertThat(owner.at("/metadata/labels/team").asText()).isEqualTo("data");
            assertThat(owner.at("/metadata/annotations/contact").asText()).isEqualTo("ops");
            JsonNode pod = admittedPod(owner);
            assertThat(pod.at("/spec/serviceAccountName").asText()).isEqualTo("millrace");
            assertThat(pod.at("/metadata/labels").toString())
                    .contains("\"team\":\"streams\"", "\"cost-center\":\"42\"")
                    .doesNotContain("canary");
            assertThat(pod.at("/metadata/annotations").has("prometheus.io/scrape"))
                    .isTrue();
        }

        String immutable = "--set=storage.size=2Ti,pipelines.sales=SELECT 4";
        assertThat(helm("upgrade", UPGRADED, immutable))
                .contains("cannot change from storage.size=1024Gi", "delete statefulset millrace --cascade=orphan");
        assertThat(api.get(CORE + "/configmaps/millrace").at("/data/sales.sql").asText())
                .as("a refused upgrade changes nothing")
                .isEqualTo("SELECT 2");
        api.call("DELETE", STATEFUL_SET, ""); // an orphaning deletion would wait for a controller
        assertThat(helm("upgrade", UPGRADED, immutable)).contains(DEPLOYED);
        assertThat(api.get(STATEFUL_SET).findValuesAsText("storage")).containsExactly("2Ti");
    }

    /** Creates the pod that the controller would, which needs its service account, and must meet the restricted security standard. */
    private static JsonNode admittedPod(JsonNode owner) throws Exception {
        ObjectNode pod = owner.at("/spec/template").deepCopy();
        pod.withObject("/metadata").put("name", "pod");
        for (JsonNode claim : owner.at("/spec/volumeClaimTemplates")) {
            pod.withArray("/spec/volumes")
                    .addObject()
                    .put("name", claim.at("/metadata/name").asText())
                    .putObject("persistentVolumeClaim")
                    .put("claimName", "claim");
        }
        return api.call("POST", CORE + "/pods?dryRun=All&fieldValidation=Strict", pod.toString());
    }

    /** What Helm prints. It gets an empty environment, so that it cannot find any other cluster. */
    private String helm(String action, String values, String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                helm.toString(),
                action,
                "millrace",
                "../../kubernetes/chart",
                "--kubeconfig=" + home.resolve("kubeconfig"),
                "--namespace=upgrades",
                "--values=" + Files.writeString(home.resolve("values.yaml"), values)));
        command.addAll(List.of(options));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().put("HOME", home.toString());
        return new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
