package io.millrace.app.deploy;

import io.millrace.app.job.JobStart;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.runtime.util.EnvironmentInformation;
import org.jspecify.annotations.Nullable;

/** The {@code FlinkDeployment} with which Flink's operator for Kubernetes runs a job. */
public final class KubernetesFiles {
    /** Of names of objects that the operator makes others for. */
    private static final int LONGEST_NAME = 45;

    private static final String IN_IMAGE = "local:///opt/flink/usrlib/";
    private static final String CHECKPOINTS = "execution.checkpointing.dir";

    /** The launcher's collector, and the options of {@code app/native.jvmoptions}. */
    static final String JVM_OPTIONS = "-XX:+UseParallelGC -XX:NewSize=256m -XX:MaxNewSize=256m -XX:SurvivorRatio=3"
            + " -XX:-UseAdaptiveSizePolicy -XX:MaxTenuringThreshold=1 -XX:MinHeapDeltaBytes=64m"
            + " -XX:Tier3MinInvocationThreshold=3 -XX:Tier4InvocationThreshold=8000"
            + " -XX:Tier4MinInvocationThreshold=10 -XX:Tier4CompileThreshold=300000"
            + " -XX:Tier4BackEdgeThreshold=500000 -XX:InlineSmallCode=500 -XX:MaxInlineLevel=4 -XX:FreqInlineSize=100";

    private static final String TEXT = """
            apiVersion: flink.apache.org/v1beta1
            kind: FlinkDeployment
            metadata:
              name: %s
            spec:
              image: %s
              flinkVersion: %s
              serviceAccount: flink
              flinkConfiguration:
            %s
              podTemplate:
                spec:
                  containers:
                    - name: flink-main-container
                      env:
                        - name: ENABLE_BUILT_IN_PLUGINS
                          value: %s
              jobManager:
                resource:
                  memory: 1600m
                  cpu: 1
              taskManager:
                resource:
                  memory: 2048m
                  cpu: 1
              job:
                jarURI: %s
                parallelism: %d
                upgradeMode: savepoint
                state: running
            """;

    /** Plugins of Flink's image by the beginnings of addresses that they read. */
    private static final Map<String, String> PLUGINS = Map.of(
            "s3:", "flink-s3-fs-hadoop",
            "s3a:", "flink-s3-fs-hadoop",
            "gs:", "flink-gs-fs-hadoop",
            "oss:", "flink-oss-fs-hadoop",
            "abfs:", "flink-azure-fs-hadoop",
            "abfss:", "flink-azure-fs-hadoop");

    private KubernetesFiles() {}

    /**
     * Where things are for the cluster.
     *
     * @param image null: Flink's own
     * @param jarUri where its machines find the jar; null: within the image
     */
    public record Places(@Nullable String image, @Nullable String jarUri) {}

    /** Where a {@code FlinkDeployment} goes. */
    public interface Output {
        void write(String yaml) throws IOException;
    }

    /** The {@code FlinkDeployment} of an {@link OperatorJob}. It is never stateless: a job without state has another name. */
    static String manifest(Deployment job) {
        Deployment.Operator operator = Objects.requireNonNull(job.operator());
        Map<String, String> options = options(job.name(), stateFolder(job.savepoints()));
        options.put(JobStart.OPTION, job.start().toOption());
        if (operator.isTuned()) {
            options.put("env.java.opts.taskmanager", JVM_OPTIONS);
            options.put("taskmanager.memory.managed.fraction", "0");
        }
        String jarUri = Objects.requireNonNullElse(operator.jarFolder(), IN_IMAGE) + job.jar();
        String version = EnvironmentInformation.getVersion();
        return TEXT.formatted(
                Json.text(job.jobId()),
                Json.text(Objects.requireNonNullElse(operator.image(), "flink:" + version)),
                "v" + version.replaceFirst("^(\\d+)\\.(\\d+).*$", "$1_$2"),
                options.entrySet().stream()
                        .map(option -> "    " + option.getKey() + ": " + Json.text(option.getValue()))
                        .collect(Collectors.joining("\n")),
                Json.text(plugins(version, Objects.requireNonNull(options.get(CHECKPOINTS)), jarUri)),
                Json.text(jarUri),
                Objects.requireNonNullElse(job.parallelism(), 1));
    }

    /** The value of {@code --savepoints}, which is required, without a slash at the end. */
    static String stateFolder(@Nullable String state) {
        if (state == null) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "No location for the cluster's state is given",
                    "Give a location that all its machines can reach, such as --savepoints s3://bucket/flink.",
                    null);
        }
        return state.replaceFirst("/+$", "");
    }

    private static Map<String, String> options(String name, String folder) {
        return new TreeMap<>(Map.of(
                CHECKPOINTS,
                folder + "/checkpoints",
                "execution.checkpointing.savepoint-dir",
                folder + "/savepoints",
                "high-availability.storageDir",
                folder + "/ha",
                "high-availability.type",
                "kubernetes",
                "pipeline.name",
                name,
                "taskmanager.numberOfTaskSlots",
                "1"));
    }

    /** Those that the addresses need, as the image takes them. */
    private static String plugins(String version, String... addresses) {
        return PLUGINS.entrySet().stream()
                .filter(plugin -> Stream.of(addresses).anyMatch(address -> address.startsWith(plugin.getKey())))
                .map(plugin -> plugin.getValue() + "-" + version + ".jar")
                .distinct()
                .sorted()
                .collect(Collectors.joining(";"));
    }

    /** Differs for each move of a job to the operator. */
    static String objectName(Deployment job) {
        String suffix = "-" + job.progress().run().substring(0, 8);
        return objectName(job.name(), LONGEST_NAME - suffix.length()) + suffix;
    }

    /** What Kubernetes takes: small letters, digits, and hyphens within. */
    private static String objectName(String name, int longest) {
        String plain =
                name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-").replaceAll("^[-0-9]+|-+$", "");
        String named = plain.isEmpty() ? "pipeline" : plain;
        return named.substring(0, Math.min(longest, named.length())).replaceAll("-+$", "");
    }
}
