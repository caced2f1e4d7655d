package io.millrace.flink.job;

import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;

/** Which libraries a cluster has already, so that no job brings them. */
final class FlinkDistribution {
    /** What Flink's own distribution has in {@code lib/}, most of it within {@code flink-dist}. */
    private static final Set<String> MODULES = Set.of(
            "flink-annotations",
            "flink-cep",
            "flink-clients",
            "flink-connector-base",
            "flink-connector-files",
            "flink-core",
            "flink-core-api",
            "flink-csv",
            "flink-datastream",
            "flink-datastream-api",
            "flink-file-sink-common",
            "flink-hadoop-fs",
            "flink-json",
            "flink-metrics-core",
            "flink-queryable-state-client-java",
            "flink-rpc-akka-loader",
            "flink-rpc-core",
            "flink-runtime",
            "flink-shaded-asm-9",
            "flink-shaded-guava",
            "flink-shaded-jackson",
            "flink-shaded-netty",
            "flink-shaded-zookeeper-3",
            "flink-streaming-java",
            "flink-table-api-bridge-base",
            "flink-table-api-java",
            "flink-table-api-java-bridge",
            "flink-table-common",
            "flink-table-planner-loader",
            "flink-table-runtime",
            "kryo",
            "lz4-java",
            "slf4j-api",
            "snappy-java",
            // Annotations: nobody misses them when the program runs.
            "error_prone_annotations",
            "j2objc-annotations",
            "jspecify",
            "jsr305");

    private final Set<String> names;

    /** @param libraries the class path of the cluster, as far as it is known; a distribution's is known */
    FlinkDistribution(Collection<String> libraries) {
        names = libraries.stream().map(FlinkDistribution::artifact).collect(Collectors.toSet());
        names.addAll(MODULES);
    }

    boolean has(String jar) {
        return names.contains(artifact(jar));
    }

    /** {@code flink-json} of {@code /opt/flink/lib/flink-json-2.3.0.jar}. */
    static String artifact(String jar) {
        return jar.substring(jar.lastIndexOf('/') + 1).replaceFirst("-\\d.*|\\.jar$", "");
    }
}
