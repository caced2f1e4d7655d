package io.millrace.bench.stack;

import io.millrace.bench.run.BenchEngine;
import io.millrace.bench.run.ChildJvm;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A {@code millrace up} in a process of its own. It keeps its ports through a restart. */
final class MillraceServer implements AutoCloseable {
    private final ServerSettings settings;
    private final Path project;
    private final int brokerPort;
    private final int sqlPort;
    private final int httpPort;
    private final Map<String, String> environment = new HashMap<>();
    private @Nullable Process process;
    private @Nullable String externalBroker;

    /** @param project its log and its plan cache are put beside this folder */
    MillraceServer(ServerSettings settings, Path project) throws IOException {
        this.settings = settings;
        this.project = project;
        int[] ports = Servers.freePorts(3);
        this.brokerPort = ports[0];
        this.sqlPort = ports[1];
        this.httpPort = ports[2];
    }

    /** Returns when the SQL port accepts connections. */
    void start(List<String> moreJvmOptions) throws IOException, InterruptedException {

        List<String> arguments = List.of(
                "up",
                project.toString(),
                "--workers=" + settings.workers(),
                externalBroker == null ? "--broker-port=" + brokerPort : "--broker=" + externalBroker,
                "--sql-port=" + sqlPort,
                "--port=" + httpPort,
                "--registry-port=0",
                // Only an imported project has settings.
                Files.exists(project.resolve("millrace.yaml")) ? "--dialect=postgres" : "--dialect=flink",
                "--allow-ddl");
        process = launch(moreJvmOptions, arguments);
        Servers.awaitPort("Millrace", process, sqlPort, log());
    }

    /** Creates the project from the tables and views of a database. Called before it starts. */
    void importFrom(LocalPostgres database) throws IOException, InterruptedException {
        environment.put("PGPASSWORD", database.password());
        process = launch(List.of(), List.of("init", project.toString(), "--from", database.importUrl(), "--views"));
        if (process.waitFor() != 0) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE, "The database could not be imported:\n" + Files.readString(log()));
        }
    }

    private Process launch(List<String> moreJvmOptions, List<String> arguments) throws IOException {
        List<String> options = new ArrayList<>(BenchEngine.NATIVE.jvmOptions());
        options.add("-Xmx" + settings.heap());
        options.add("-Dmillrace.cache=" + project.resolveSibling("plans"));
        options.addAll(moreJvmOptions);
        options.addAll(settings.jvmOptions());
        ProcessBuilder command = ChildJvm.withJars(settings.program(), options, arguments, List.of());
        command.environment().putAll(environment);
        return Servers.start(command, log());
    }

    /** The output of its last process. */
    Path log() {
        return project.resolveSibling("millrace.log");
    }

    /** Called before it starts. */
    void useBrokerOf(MillraceServer other) {
        externalBroker = other.bootstrapServers();
    }

    String bootstrapServers() {
        return externalBroker != null ? externalBroker : "127.0.0.1:" + brokerPort;
    }

    Connection connect() throws SQLException {
        return DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + sqlPort + "/millrace");
    }

    int httpPort() {
        return httpPort;
    }

    ProcessHandle process() {
        return Objects.requireNonNull(process).toHandle();
    }

    /** Ends it as an operator would, so that it saves its state. */
    void stop() throws InterruptedException {
        Objects.requireNonNull(process).destroy();
        process.waitFor();
    }

    @Override
    public void close() {
        if (process != null) {
            Servers.kill(process);
        }
    }
}
