package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.millrace.flink.cluster.FlinkCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Does for one {@code FlinkDeployment} what Flink's Kubernetes operator does with {@code upgradeMode: savepoint}, with local processes. It has
 * no high availability, so a job that cannot write a savepoint is canceled, and continues from its last checkpoint.
 */
final class FakeOperator implements AutoCloseable {
    private static final YAMLMapper YAML = new YAMLMapper();
    private static final Pattern PATCH =
            Pattern.compile("kubectl patch flinkdeployment/(\\S+) --type merge -p '(.*?)'");

    private final Path state;
    private final Path jars;
    private JsonNode resource;
    private FlinkProcesses flink;
    private String jobId;
    private String savepoint;

    /** @param jars stands for {@code /opt/flink/usrlib} */
    FakeOperator(Path state, Path jars) {
        this.state = state;
        this.jars = jars;
    }

    String name() {
        return resource.at("/metadata/name").asText();
    }

    void apply(String manifest) throws Exception {
        JsonNode next = YAML.readTree(manifest);
        if (resource != null) {
            assertThat(next.at("/metadata/name").asText()).isEqualTo(name());
        }
        resource = next;
        reconcile();
    }

    /** Runs the last {@code kubectl patch} in a text. */
    void patch(String text) throws Exception {
        assertThat(text).contains("kubectl patch");
        Matcher command = PATCH.matcher(text.substring(text.lastIndexOf("kubectl patch")));
        assertThat(command.find()).as(text).isTrue();
        assertThat(command.group(1)).isEqualTo(name());
        resource = YAML.readerForUpdating(resource).readValue(command.group(2));
        reconcile();
    }

    private void reconcile() throws Exception {
        assertThat(resource.at("/spec/job/upgradeMode").asText()).isEqualTo("savepoint");
        if (flink != null) {
            FlinkCluster cluster = cluster();
            if (cluster.isFailing(jobId)) {
                savepoint = cluster.stopAtCheckpoint(jobId);
            } else if (cluster.state(jobId).equals("RUNNING")) {
                savepoint = cluster.stop(jobId, null);
            }
            close();
        }
        if (resource.at("/spec/job/state").asText().equals("running")) {
            jobId = UUID.randomUUID().toString().replace("-", "");
            flink = FlinkProcesses.startApplication(state, options());
        }
    }

    private Map<String, String> options() {
        Map<String, String> options = new HashMap<>(resource.at("/spec/flinkConfiguration")
                .propertyStream()
                .filter(option ->
                        !option.getValue().isNull() && !option.getKey().startsWith("high-availability."))
                .collect(Collectors.toMap(
                        Map.Entry::getKey, option -> option.getValue().asText())));
        options.remove("taskmanager.numberOfTaskSlots"); // one TaskManager stands for all
        String jar = resource.at("/spec/job/jarURI").asText().replace("local:///opt/flink/usrlib/", "");
        options.put("pipeline.jars", jars.resolve(jar).toString());
        options.put("parallelism.default", resource.at("/spec/job/parallelism").asText());
        options.put("$internal.pipeline.job-id", jobId);
        options.put("execution.shutdown-on-application-finish", "false");
        options.put("execution.submit-failed-job-on-application-error", "true");
        if (savepoint != null) {
            options.put("execution.state-recovery.path", savepoint);
        }
        return options;
    }

    private FlinkCluster cluster() {
        return new FlinkCluster(flink.address());
    }

    /** Flink's description of a part of the job, such as {@code /exceptions}. */
    String ask(String part) throws Exception {
        return flink.ask("/jobs/" + jobId + part);
    }

    void awaitEnd() throws Exception {
        RunningFolder.until("the job has ended", () -> ask("/status").contains("FINISHED"));
    }

    void delete() throws IOException {
        close();
        resource = null;
        savepoint = null;
    }

    @Override
    public void close() throws IOException {
        if (flink != null) {
            flink.close();
            flink = null;
        }
    }
}
