package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.app.command.RootCommand;
import io.millrace.testkit.NodePackage;
import io.millrace.testkit.RequiredProgram;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.node.ArrayNode;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What Helm makes of the chart fits the schemas of Kubernetes and KEDA, and Millrace's own command line. */
@Tag("programs")
class HelmChartTest {
    private static final Path FOLDER =
            Path.of("../..", "kubernetes").toAbsolutePath().normalize();
    private static final ObjectMapper YAML = new ObjectMapper(new YAMLFactory());

    private static final String EVERYTHING =
            "--set=serve.replicas=2,serve.loginSecret=reader,keda.loginSecret=keda,settings.allow-ddl=true,"
                    + "keda.consumers[0].deployment=mailer,keda.consumers[0].group=g,keda.consumers[0].topic=t,keda.consumers[0].min=0,"
                    + "serviceAccountName=shop,podLabels.team=sales,podAnnotations.owner=ops,podManagementPolicy=Parallel,"
                    + "createServiceAccount=true,commonLabels.tier=data,commonAnnotations.contact=ops,"
                    + "dashboards.sales=title: Sales,"
                    + "env[0].name=A,env[0].value=b,storage.className=fast,security.hosts[0]=shop.example.com";

    private static final String PAIR =
            "--set=standby.enabled=true,broker.address=kafka:9092,settings.state-store=s3://shop/state";

    /** Prints the kind of each object, and what is wrong with it. */
    private static final String VALIDATE = """
            (async () => {
              for (const object of JSON.parse(process.argv[1])) {
                const models = object.apiVersion.startsWith('keda') ? '@kubernetes-models/keda' : 'kubernetes-models';
                const model = (await import(`${models}/${object.apiVersion}/${object.kind}`))[object.kind];
                try { new model(object).validate(); console.log(object.kind); }
                catch (e) { console.log(`${object.kind}: ${e.message}`); }
              }
            })();
            """;

    @Test
    void everyObjectFitsItsSchema() throws Exception {
        assertThat(helm("lint", "--strict", "chart", "--values=example-values.yaml", EVERYTHING))
                .contains("0 chart(s) failed");
        ArrayNode objects = render(EVERYTHING);
        objects.addObject().put("apiVersion", "v1").put("kind", "Service").put("spec", "wrong on purpose");
        NodePackage schemas =
                NodePackage.install("kubernetes", "kubernetes-models@5.1.0", "@kubernetes-models/keda@2.0.0");
        assertThat(schemas.run(VALIDATE, objects.toString()).lines())
                .containsExactlyInAnyOrder(
                        "ServiceAccount",
                        "ConfigMap",
                        "ConfigMap",
                        "StatefulSet",
                        "Service",
                        "Deployment",
                        "Service",
                        "PodDisruptionBudget",
                        "NetworkPolicy",
                        "TriggerAuthentication",
                        "ScaledObject",
                        "Service: data/spec must be object");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                EVERYTHING,
                PAIR + ",serve.replicas=1",
                "--set=serve.replicas=1,broker.address=kafka:9092,broker.loginSecret=login",
                "--set=serve.replicas=1,security.secret=,security.insecure=true"
            })
    void containersAreGivenWhatMillraceTakes(String values, @TempDir Path folder) throws Exception {
        ArrayNode objects = render(values);
        assertThat(objects.findParents("args")).hasSize(2).allSatisfy(container -> {
            String[] arguments = YAML.convertValue(container.get("args"), String[].class);
            new RootCommand().commandLine(arguments).parseArgs(arguments);
            assertThat(arguments)
                    .filteredOn(argument -> argument.contains("=/"))
                    .allMatch(argument ->
                            container.findValuesAsText("mountPath").stream().anyMatch(argument::contains));
        });
        Files.writeString(
                folder.resolve("millrace.yaml"),
                objects.findValue("millrace.yaml").asText());
        CommandRun config = CommandRun.of("config", folder.toString());
        assertThat(config.exitCode()).as(config.err()).isZero();
    }

    @Test
    void podsGetTheirIdentityAndDashboardsAndTrustNoAddress() throws Exception {
        ArrayNode objects = render(EVERYTHING);
        assertThat(objects.findValues("args"))
                .allMatch(arguments -> arguments.toString().contains("--no-local-trust"));
        assertThat(objects.findValuesAsText("sales.yaml")).containsExactly("title: Sales");
        assertThat(objects.findValuesAsText("mountPath")).contains("/data/dashboards");
        assertThat(objects.findValues("template")).hasSize(2).allSatisfy(pod -> {
            assertThat(pod.at("/spec/serviceAccountName").asText()).isEqualTo("shop");
            assertThat(pod.at("/metadata/labels/team").asText()).isEqualTo("sales");
            assertThat(pod.at("/metadata/annotations/owner").asText()).isEqualTo("ops");
        });
        assertThat(objects).allSatisfy(object -> {
            assertThat(object.at("/metadata/labels/tier").asText()).isEqualTo("data");
            assertThat(object.at("/metadata/annotations/contact").asText()).isEqualTo("ops");
        });
        assertThat(objects.findValuesAsText("podManagementPolicy")).containsExactly("Parallel");
    }

    @Test
    void nothingWaitsForAStandbyToBeReady() throws Exception {
        JsonNode pair = render(PAIR).findParent("volumeClaimTemplates");
        assertThat(pair.path("replicas").asInt()).isEqualTo(2);
        assertThat(pair.path("podManagementPolicy").asText()).isEqualTo("Parallel");
        assertThat(pair.at("/updateStrategy/type").asText()).isEqualTo("OnDelete");
        assertThat(pair.findValue("args").toString()).contains("--standby");
        assertThat(pair.findValue("labelSelector")).isEqualTo(pair.get("selector"));
        assertThat(helm("template", "chart", "--set=security.secret=s,standby.enabled=true"))
                .contains("Set broker.address, and settings.state-store");
        assertThat(helm("template", "chart", PAIR + ",security.secret=s,podManagementPolicy=OrderedReady"))
                .contains("needs podManagementPolicy=Parallel");
    }

    @Test
    void thePlainManifestsAreThoseOfTheChart() throws Exception {
        assertThat(objects(Files.readString(FOLDER.resolve("millrace.yaml"))))
                .isEqualTo(render("--set=serve.replicas=0"));
    }

    @Test
    void mistakesInValuesAreNamed() throws Exception {
        assertThat(helm("template", "chart")).contains("Nobody would be asked for a login");
        assertThat(helm("template", "chart", "--set=security.secret=s,serve.replicas=1"))
                .contains("in serve.loginSecret");
        assertThat(helm("template", "chart", "--set=security.secret=s,serve.replica=1"))
                .contains("Error", "replica", "not allowed");
        assertThat(helm("template", "chart", "--set=security.secret=s,podLabels.app\\.kubernetes\\.io/name=x"))
                .contains("selects its pods by the label app.kubernetes.io/name");
        assertThat(helm("template", "chart", "--set=security.secret=s,serviceAccountAnnotations.role=x"))
                .contains("needs createServiceAccount=true");
    }

    private static ArrayNode render(String values) throws Exception {
        return objects(
                helm("template", "millrace", "chart", "--namespace=millrace", "--values=example-values.yaml", values));
    }

    private static ArrayNode objects(String yaml) throws IOException {
        return YAML.createArrayNode()
                .addAll(YAML.readerFor(JsonNode.class)
                        .<JsonNode>readValues(yaml)
                        .readAll());
    }

    /** What it prints, be it an error. */
    private static String helm(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.add(
                0, RequiredProgram.findFromCondaForge("kubernetes-helm", "helm").toString());
        Process helm = new ProcessBuilder(command)
                .directory(FOLDER.toFile())
                .redirectErrorStream(true)
                .start();
        return new String(helm.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
