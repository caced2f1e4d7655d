package io.millrace.app;

import io.millrace.testkit.Await;
import io.millrace.testkit.ServerProcess;
import io.millrace.testkit.ShortLivedJvm;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.metadata.storage.Formatter;

/** Three Kafka processes, each a broker and a controller, with three replicas of which two have to be in sync. */
final class KafkaCluster implements AutoCloseable {
    static final int NODES = 3;

    private static final String SETTINGS = """
            process.roles=broker,controller
            node.id=%1$d
            controller.quorum.voters=%2$s
            listeners=PLAINTEXT://127.0.0.1:%3$d,CONTROLLER://127.0.0.1:%4$d
            advertised.listeners=PLAINTEXT://127.0.0.1:%3$d
            controller.listener.names=CONTROLLER
            log.dirs=%5$s
            default.replication.factor=3
            min.insync.replicas=2
            offsets.topic.num.partitions=3
            transaction.state.log.num.partitions=3
            log.cleaner.dedupe.buffer.size=4194304
            log.index.size.max.bytes=262144
            """;

    private final List<ServerProcess> nodes = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** A node takes connections only when there is a quorum, so they start side by side. */
    KafkaCluster() throws Exception {
        String id = Uuid.randomUuid().toString();
        List<Integer> controllerPorts = new ArrayList<>();
        List<String> voters = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            controllerPorts.add(ServerProcess.freePort());
            voters.add(node + "@127.0.0.1:" + controllerPorts.get(node));
        }
        List<Future<ServerProcess>> starting = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            int number = node;
            starting.add(threads.submit(() -> ServerProcess.startAsSelf((port, folder) -> {
                Path data = folder.resolve("data");
                format(data, number, id);
                return command(
                        folder,
                        SETTINGS.formatted(number, String.join(",", voters), port, controllerPorts.get(number), data));
            })));
        }
        ExecutionException failure = null;
        for (Future<ServerProcess> node : starting) {
            try {
                nodes.add(node.get());
            } catch (ExecutionException e) {
                failure = e;
            }
        }
        if (failure != null) {
            close();
            throw failure;
        }
        awaitInSync();
    }

    private static void format(Path data, int node, String clusterId) throws Exception {
        new Formatter()
                .setNodeId(node)
                .setClusterId(clusterId)
                .setControllerListenerName("CONTROLLER")
                .setMetadataLogDirectory(data.toString())
                .addDirectory(data.toString())
                .setHasDynamicQuorum(false)
                .setPrintStream(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8))
                .run();
    }

    private static List<String> command(Path folder, String settings) throws IOException {
        Path logging = Files.writeString(folder.resolve("logback.xml"), """
                <configuration><appender name="out" class="ch.qos.logback.core.ConsoleAppender"><encoder>
                <pattern>%d %p %logger{0} %m%n</pattern></encoder></appender>
                <root level="ERROR"><appender-ref ref="out"/></root></configuration>
                """);
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx400m", "-XX:+UseSerialGC", "-Dlogback.configurationFile=" + logging));
        command.addAll(ShortLivedJvm.OPTIONS);
        String all = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        command.add("-cp");
        command.add(Arrays.stream(all.split(File.pathSeparator))
                .filter(entry -> entry.endsWith(".jar") && !entry.matches(".*/(millrace|flink)[^/]*"))
                .collect(Collectors.joining(File.pathSeparator)));
        command.add("kafka.Kafka");
        command.add(
                Files.writeString(folder.resolve("server.properties"), settings).toString());
        return command;
    }

    String bootstrapServers() {
        return nodes.stream().map(node -> "127.0.0.1:" + node.port()).collect(Collectors.joining(","));
    }

    void kill(int node) throws IOException {
        nodes.get(node).kill();
    }

    /** Starts nodes that were killed, and waits until all replicas are in sync. */
    void start(int... killed) throws Exception {
        List<Future<?>> starting = new ArrayList<>();
        for (int node : killed) {
            starting.add(threads.submit(() -> {
                nodes.get(node).start();
                return node;
            }));
        }
        for (Future<?> node : starting) {
            node.get();
        }
        awaitInSync();
    }

    private void awaitInSync() throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrapServers()))) {
            Await.until("all replicas are in sync", RunningFolder.LIMIT, () -> {
                try {
                    return admin.describeCluster().nodes().get().size() == NODES && areInSync(admin);
                } catch (ExecutionException e) {
                    return false;
                }
            });
        }
    }

    private static boolean areInSync(Admin admin) throws ExecutionException, InterruptedException {
        var names = admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get();
        return admin.describeTopics(names).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(partition ->
                        partition.isr().size() == partition.replicas().size());
    }

    @Override
    public void close() throws IOException {
        threads.shutdownNow();
        for (ServerProcess node : nodes) {
            node.close();
        }
    }
}
