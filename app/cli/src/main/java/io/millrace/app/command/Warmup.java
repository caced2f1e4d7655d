package io.millrace.app.command;

import io.millrace.app.pipeline.Addresses;
import io.millrace.app.pipeline.KafkaLog;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.Serving;
import io.millrace.app.pipeline.SqlService;
import io.millrace.app.pipeline.Terminal;
import io.millrace.app.service.Service;
import io.millrace.base.FileTrees;
import io.millrace.base.HttpClients;
import io.millrace.planner.text.SqlDialect;
import io.millrace.serve.ServeOptions;
import io.millrace.serve.http.HttpAddress;
import io.millrace.server.project.Project;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A small pipeline over a broker of its own, started, stopped and started again on what it has kept. Nothing is left of it, but Java
 * has then loaded and compiled what a start takes: the real one takes a fraction of the time.
 */
final class Warmup {
    private static final Duration START_LIMIT = Duration.ofSeconds(20);
    private static final int STARTS = 2;

    /** Valid in both dialects. */
    private static final String SQL = """
            CREATE TABLE numbers (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '100', 'fields.n.max' = '9');
            CREATE TABLE heard (n INT) WITH ('connector' = 'kafka', 'topic' = 'heard', 'format' = 'json',
              'scan.startup.mode' = 'earliest-offset', 'properties.bootstrap.servers' = '${BROKER}');
            CREATE TABLE counted AS SELECT n, COUNT(*) AS times FROM heard GROUP BY n;
            INSERT INTO heard SELECT n FROM numbers;
            """;

    private Warmup() {}

    static void run(int workers, SqlDialect dialect) throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory("millrace-rehearsal");
        Terminal terminal = new Terminal(false);
        try (KafkaLog kafka = KafkaLog.embedded(folder.resolve("log"), 0, terminal)) {
            Path project = Files.createDirectory(folder.resolve("project"));
            Files.writeString(project.resolve("rehearsal.sql"), SQL);
            for (int i = 0; i < STARTS; i++) {
                start(project, kafka.bootstrapServers(), workers, dialect, terminal);
            }
        } finally {
            FileTrees.delete(folder);
        }
    }

    private static void start(Path project, String broker, int workers, SqlDialect dialect, Terminal terminal)
            throws InterruptedException {
        Map<String, String> variables = new HashMap<>(dialect.asVariables());
        variables.put(LogOptions.VARIABLE, broker);
        Service service = new Service((pipeline, text) -> {});
        try (PipelineRuntime runtime = PipelineRuntime.create(broker, terminal);
                Serving serving = Serving.start(
                        ServeOptions.of(broker).withAddress(HttpAddress.onThisMachine(0)),
                        service::statuses,
                        service,
                        terminal)) {
            try {
                SqlService.start(HttpAddress.onThisMachine(0), serving, terminal)
                        .close();
                service.alertWith(new AlertOptions().start(serving, Optional.empty()));
                PipelineStates states =
                        new PipelineStates(project.resolve("pipelines"), new Addresses(broker, ""), false);
                service.start(
                        new Project(project, variables, broker, true, workers, states), runtime, serving.tables());
                service.awaitStarted(START_LIMIT);
                serving.awaitCurrent(START_LIMIT);
                read(serving.url() + "/api/tables/counted");
            } finally {
                service.close();
            }
        }
    }

    private static void read(String url) throws InterruptedException {
        try {
            HttpClients.create(START_LIMIT)
                    .send(
                            HttpRequest.newBuilder(URI.create(url))
                                    .timeout(START_LIMIT)
                                    .build(),
                            HttpResponse.BodyHandlers.discarding());
        } catch (IOException e) {
            // The first reader then waits a little longer.
        }
    }
}
