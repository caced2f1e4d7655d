package io.millrace.bench.stack;

import io.millrace.bench.run.BenchEngine;
import io.millrace.bench.run.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One {@code millrace up} with its default settings, or with the mini-batches that Flink gets. */
final class MillraceStack implements Stack {
    private final Class<?> program;
    private final StackSettings settings;
    private final Path folder;
    private final boolean hasMiniBatches;
    private int brokerPort;
    private int sqlPort;
    private @Nullable Process server;

    /** @param program the main class of the command line */
    MillraceStack(Class<?> program, StackSettings settings, Path folder, boolean hasMiniBatches) {
        this.hasMiniBatches = hasMiniBatches;
        this.program = program;
        this.settings = settings;
        this.folder = folder;
    }

    @Override
    public String name() {
        return hasMiniBatches ? "Millrace, mini-batches" : "Millrace";
    }

    @Override
    public void start() throws IOException, InterruptedException {
        int[] ports = Servers.freePorts(2);
        brokerPort = ports[0];
        sqlPort = ports[1];
        Path project = Files.createDirectories(folder.resolve(hasMiniBatches ? "batched" : "project"));
        List<String> options = new ArrayList<>(BenchEngine.NATIVE.jvmOptions());
        options.add("-Xmx" + settings.heap());
        options.addAll(settings.jvmOptions());
        List<String> arguments = List.of(
                "up",
                project.toString(),
                "--workers=" + settings.workers(),
                "--broker-port=" + brokerPort,
                "--sql-port=" + sqlPort,
                "--port=0",
                "--registry-port=0");
        Path log = folder.resolve("millrace.log");
        server = Servers.start(ChildJvm.withJars(program, options, arguments, List.of()), log);
        Servers.awaitPort(name(), server, sqlPort, log);
        // The topic comes first, so that it has its partitions before the pipeline asks for it.
        Payments.createTopic(bootstrapServers(), settings.workers());
        Files.writeString(
                project.resolve("totals.sql"),
                (hasMiniBatches ? settings.miniBatchOptions() : "") + Payments.source("${BROKER}")
                        + "CREATE TABLE totals AS " + Payments.QUERY + ";\n");
    }

    @Override
    public String bootstrapServers() {
        return "127.0.0.1:" + brokerPort;
    }

    @Override
    public Connection connect() throws SQLException {
        return DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + sqlPort + "/millrace");
    }

    @Override
    public Map<String, ProcessHandle> processes() {
        return Map.of(name(), Objects.requireNonNull(server).toHandle());
    }

    @Override
    public void close() {
        if (server != null) {
            Servers.kill(server);
        }
    }
}
