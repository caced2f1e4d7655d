package io.millrace.app.command;

import io.millrace.app.demo.Event;
import io.millrace.app.demo.UseCase;
import io.millrace.app.demo.UseCaseRun;
import io.millrace.app.pipeline.KafkaLog;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.RunningPipeline;
import io.millrace.app.pipeline.Serving;
import io.millrace.app.pipeline.SqlService;
import io.millrace.app.pipeline.Terminal;
import io.millrace.backbone.BrokerOptions;
import io.millrace.serve.ServeOptions;
import io.millrace.serve.http.HttpAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * {@code millrace demo NAME} for the use cases of the gallery.
 *
 * @param once whether it ends with the data and prints its tables
 */
record UseCaseDemo(
        UseCase useCase,
        Path folder,
        double speed,
        boolean once,
        WorkersOption option,
        PageOptions page,
        AlertOptions alerts,
        SqlPortOptions sqlPort) {

    void run() throws IOException, InterruptedException {
        HttpAddress address = page.address(Path.of(""));
        int workers = option.count();
        Terminal terminal = new Terminal();
        terminal.say("Starting a broker, and planning " + useCase.name() + ".sql ...");
        List<Event> events = useCase.events().read(folder);
        try (KafkaLog kafka = KafkaLog.embedded(null, once ? 0 : BrokerOptions.KAFKA_PORT, terminal);
                PipelineRuntime runtime = PipelineRuntime.create(kafka.bootstrapServers(), terminal);
                Serving serving =
                        Serving.start(ServeOptions.of(kafka.bootstrapServers()).withAddress(address), terminal);
                SqlService sql = sqlPort.open(address, serving, terminal)) {
            alerts.start(serving, page.forOthers(Path.of(""), serving.url()));
            var stage = new UseCaseRun.Stage(kafka.bootstrapServers(), runtime, serving, workers, terminal);
            try (UseCaseRun run = new UseCaseRun(useCase, folder, events, speed, stage);
                    ShutdownGuard guard = ShutdownGuard.closing(List.of(run, serving, kafka))) {
                RunningPipeline pipeline = run.start(once);
                if (!once) {
                    tellWhere(run, stage, sql);
                }
                Watch.untilEnd(pipeline, terminal, run::check);
                if (once && !guard.isStopping()) {
                    List<String> report = run.report();
                    run.tables().forEach(table -> System.out.println(TableText.of(table)));
                    System.out.println(SummaryText.of(pipeline.summary()));
                    report.forEach(System.out::println);
                }
            }
        }
    }

    private void tellWhere(UseCaseRun run, UseCaseRun.Stage stage, SqlService sql) {
        Terminal terminal = stage.terminal();
        terminal.say("");
        terminal.say("  Page    " + stage.serving().url());
        page.forOthers(Path.of(""), stage.serving().url())
                .ifPresent(url -> terminal.say("          " + url + "   (from other machines)"));
        terminal.say("  Query   psql " + sql.url());
        terminal.say("  Kafka   " + stage.broker() + "   (topic " + useCase.topic() + ")");
        terminal.say("  SQL     " + run.sqlFile());
        terminal.say("");
        terminal.say("Ctrl-C stops.");
    }
}
