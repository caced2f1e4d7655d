package io.millrace.app;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.flink.cluster.FlinkCluster;
import io.millrace.serve.log.ExactJson;
import io.millrace.testkit.Await;
import io.millrace.testkit.ServerProcess;
import io.millrace.testkit.ShortLivedJvm;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ConfigurationUtils;
import org.apache.flink.configuration.GlobalConfiguration;

/** A Flink cluster as people have it: a JobManager and a TaskManager, each a process, with the libraries of Flink and no others. */
public final class FlinkProcesses implements AutoCloseable {
    /** What Flink's distribution has in {@code lib/}. */
    private static final String LIBRARIES =
            ".*/(flink-(?!sql-|connector-jdbc|protobuf|kubernetes|test)|kryo-|minlog-|objenesis-|slf4j-api-"
                    + "|logback-|commons-|snakeyaml-engine-|snappy-java-|lz4-java-|javassist-|async-profiler-)[^/]*\\.jar";

    private static final String SETTINGS = """
            jobmanager.rpc.address: 127.0.0.1
            jobmanager.rpc.port: %1$d
            jobmanager.bind-host: 127.0.0.1
            rest.address: 127.0.0.1
            rest.bind-address: 127.0.0.1
            rest.port: %2$d
            taskmanager.host: 127.0.0.1
            taskmanager.bind-host: 127.0.0.1
            taskmanager.rpc.port: %3$d
            taskmanager.numberOfTaskSlots: 4
            taskmanager.cpu.cores: 2
            taskmanager.memory.framework.heap.size: 128m
            taskmanager.memory.task.heap.size: 256m
            taskmanager.memory.framework.off-heap.size: 64m
            taskmanager.memory.task.off-heap.size: 0m
            taskmanager.memory.managed.size: 32m
            taskmanager.memory.network.min: 32m
            taskmanager.memory.network.max: 32m
            taskmanager.memory.jvm-metaspace.size: 256m
            taskmanager.memory.jvm-overhead.min: 64m
            taskmanager.memory.jvm-overhead.max: 64m
            heartbeat.interval: 2 s
            execution.checkpointing.savepoint-dir: %4$s
            execution.checkpointing.dir: %4$s
            io.tmp.dirs: %5$s
            web.tmpdir: %5$s
            """;

    private final ServerProcess jobManager;
    private final Callable<ServerProcess> taskManagers;
    private ServerProcess taskManager;

    private FlinkProcesses(ServerProcess jobManager, Callable<ServerProcess> taskManagers) throws Exception {
        this.jobManager = jobManager;
        this.taskManagers = taskManagers;
        this.taskManager = taskManagers.call();
    }

    /** @param state where it keeps savepoints and checkpoints */
    public static FlinkProcesses start(Path state) throws Exception {
        return start(state, "", List.of());
    }

    /**
     * @param moreSettings of the JobManager, as YAML
     * @param jvmOptions of the TaskManager
     */
    static FlinkProcesses start(Path state, String moreSettings, List<String> jvmOptions) throws Exception {
        return start(
                state,
                jvmOptions,
                (folder, settings) -> command(
                        "org.apache.flink.runtime.entrypoint.StandaloneSessionClusterEntrypoint",
                        folder,
                        settings + moreSettings,
                        List.of()));
    }

    /** A cluster in application mode. Its options reach it as the Kubernetes operator writes them. */
    static FlinkProcesses startApplication(Path state, Map<String, String> options) throws Exception {
        return start(state, List.of(), (folder, settings) -> {
            String file = ApplicationEntryPoint.class.getName().replace('.', '/') + ".class";
            Files.createDirectories(folder.resolve(file).getParent());
            try (InputStream bytes = ApplicationEntryPoint.class.getResourceAsStream("/" + file)) {
                Files.copy(bytes, folder.resolve(file));
            }
            Files.writeString(folder.resolve("config.yaml"), settings);
            Configuration all = GlobalConfiguration.loadConfiguration(folder.toString());
            options.forEach(all::setString);
            String written = String.join("\n", ConfigurationUtils.convertConfigToWritableLines(all, false));
            return command(ApplicationEntryPoint.class.getName(), folder, written, List.of());
        });
    }

    private interface JobManagerCommand {
        List<String> in(Path folder, String settings) throws Exception;
    }

    private static FlinkProcesses start(Path state, List<String> jvmOptions, JobManagerCommand command)
            throws Exception {
        int rpc = ServerProcess.freePort();
        ServerProcess jobManager = ServerProcess.startAsSelf(
                (port, folder) -> command.in(folder, SETTINGS.formatted(rpc, port, 0, state.toUri(), folder)));
        try {
            Callable<ServerProcess> taskManagers = () -> ServerProcess.startAsSelf((port, folder) -> command(
                    "org.apache.flink.runtime.taskexecutor.TaskManagerRunner",
                    folder,
                    SETTINGS.formatted(rpc, jobManager.port(), port, state.toUri(), folder),
                    jvmOptions));
            FlinkProcesses started = new FlinkProcesses(jobManager, taskManagers);
            Await.until("the cluster has slots", () -> started.ask("/overview").contains("\"slots-total\":4"));
            return started;
        } catch (Throwable e) {
            jobManager.close();
            throw e;
        }
    }

    private static List<String> command(String main, Path folder, String settings, List<String> jvmOptions)
            throws Exception {
        Files.writeString(folder.resolve("config.yaml"), settings);
        Files.writeString(folder.resolve("logback.xml"), """
                <configuration><appender name="out" class="ch.qos.logback.core.ConsoleAppender"><encoder>
                <pattern>%d %p %logger{0} %m%n</pattern></encoder></appender>
                <root level="WARN"><appender-ref ref="out"/></root></configuration>
                """);
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx400m", "-XX:+UseSerialGC"));
        command.addAll(ShortLivedJvm.OPTIONS);
        command.addAll(jvmOptions);
        for (String opened : List.of("java.lang", "java.util", "java.nio", "java.time", "java.util.concurrent")) {
            command.add("--add-opens=java.base/" + opened + "=ALL-UNNAMED");
        }
        command.add("-Dlogback.configurationFile=" + folder.resolve("logback.xml"));
        String all = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        command.add("-cp");
        command.add(Arrays.stream(all.split(File.pathSeparator))
                .filter(entry -> entry.matches(LIBRARIES))
                .collect(Collectors.joining(File.pathSeparator, "", File.pathSeparator + folder)));
        command.addAll(List.of(main, "--configDir", folder.toString()));
        return command;
    }

    /** Kills the TaskManager, and starts another one. */
    public void replaceTaskManager() throws Exception {
        taskManager.kill();
        taskManager.close();
        taskManager = taskManagers.call();
    }

    /** Kills both processes, and starts them again. The cluster has forgotten its jobs then. */
    void restart() throws Exception {
        taskManager.kill();
        jobManager.kill();
        jobManager.start();
        taskManager.close();
        taskManager = taskManagers.call();
        Await.until("the cluster has slots", () -> ask("/overview").contains("\"slots-available\":4"));
    }

    /** What the cluster answers. */
    String ask(String path) throws Exception {
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(address().resolve(path)).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    /** The same about the job that has not ended, under its path. */
    public JsonNode askJob(String path) throws Exception {
        return ExactJson.MAPPER.readTree(ask(runningJob() + path));
    }

    private String runningJob() throws Exception {
        return "/jobs/" + runningJobs().findFirst().orElseThrow();
    }

    Stream<String> runningJobs() throws Exception {
        return ExactJson.MAPPER
                .readTree(ask("/jobs"))
                .path("jobs")
                .valueStream()
                .filter(job -> !List.of("FINISHED", "CANCELED", "FAILED")
                        .contains(job.path("status").asText()))
                .map(job -> job.path("id").asText());
    }

    /** Frees the slots for another test. */
    void cancelJobs() throws Exception {
        runningJobs().forEach(new FlinkCluster(address())::cancel);
        Await.until("all jobs have ended", () -> runningJobs().findAny().isEmpty());
    }

    /** Asks the adaptive scheduler for so many tasks in each vertex of the job that can have them. */
    void rescale(int tasks) throws Exception {
        Map<String, Object> requirements = new TreeMap<>();
        for (JsonNode vertex : askJob("").path("vertices")) {
            int wanted = Math.min(tasks, vertex.path("maxParallelism").asInt());
            requirements.put(
                    vertex.path("id").asText(), Map.of("parallelism", Map.of("lowerBound", 1, "upperBound", wanted)));
        }
        HttpResponse<String> answer = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(address().resolve(runningJob() + "/resource-requirements"))
                                .PUT(HttpRequest.BodyPublishers.ofByteArray(ExactJson.bytes(requirements)))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        if (answer.statusCode() != 200) {
            throw new IllegalStateException(answer.body());
        }
    }

    public URI address() {
        return URI.create("http://127.0.0.1:" + jobManager.port());
    }

    /** As {@code millrace deploy --to} takes it. */
    public String place() {
        return "flink://127.0.0.1:" + jobManager.port();
    }

    public String log() throws Exception {
        return jobManager.log() + taskManager.log();
    }

    @Override
    public void close() throws IOException {
        taskManager.close();
        jobManager.close();
    }
}
