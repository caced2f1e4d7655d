package io.millrace.bench.stack;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** One {@code millrace up} with its default settings, or with the mini-batches that Flink gets. */
final class MillraceStack implements Stack {
    private final StackSettings settings;
    private final Path project;
    private final boolean hasMiniBatches;
    private final MillraceServer server;

    /** @param program the main class of the command line */
    MillraceStack(Class<?> program, StackSettings settings, Path folder, boolean hasMiniBatches) throws IOException {
        this.hasMiniBatches = hasMiniBatches;
        this.settings = settings;
        this.project = folder.resolve(hasMiniBatches ? "batched" : "project");
        this.server = new MillraceServer(
                new ServerSettings(program, settings.workers(), settings.heap(), settings.jvmOptions()), project);
    }

    @Override
    public String name() {
        return hasMiniBatches ? "Millrace, mini-batches" : "Millrace";
    }

    @Override
    public void start() throws IOException, InterruptedException {
        Files.createDirectories(project);
        server.start(List.of());
        // The topic comes first, so that it has its partitions before the pipeline asks for it.
        Payments.createTopic(bootstrapServers(), settings.workers());
        Files.writeString(
                project.resolve("totals.sql"),
                (hasMiniBatches ? miniBatchStatements() : "") + Payments.source("${BROKER}") + "CREATE TABLE totals AS "
                        + Payments.QUERY + ";\n");
    }

    @Override
    public String bootstrapServers() {
        return server.bootstrapServers();
    }

    @Override
    public Connection connect() throws SQLException {
        return server.connect();
    }

    @Override
    public Arrivals arrivals() throws SQLException {
        return new Subscription(connect(), new Subscription.Counter("totals", "account", Payments.PROBE, "payments"));
    }

    @Override
    public Map<String, ProcessHandle> processes() {
        return Map.of(name(), server.process());
    }

    @Override
    public void close() {
        server.close();
    }

    private String miniBatchStatements() {
        return settings.miniBatchOptions().entrySet().stream()
                .map(option -> "SET '%s' = '%s';\n".formatted(option.getKey(), option.getValue()))
                .sorted()
                .collect(Collectors.joining());
    }
}
