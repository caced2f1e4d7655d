package io.millrace.app.command;

import io.millrace.app.demo.RetailReplay;
import io.millrace.app.demo.UseCase;
import io.millrace.app.pipeline.KafkaLog;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.RunningPipeline;
import io.millrace.app.pipeline.SchemaRegistry;
import io.millrace.app.pipeline.Serving;
import io.millrace.app.pipeline.SqlService;
import io.millrace.app.pipeline.Terminal;
import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.base.Threads;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.registry.http.RegistryOptions;
import io.millrace.serve.ServeOptions;
import io.millrace.serve.http.HttpAddress;
import io.millrace.serve.table.ServedTable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code millrace demo}: real order lines through Kafka, one SQL file over them, and a page that shows it. */
@Command(
        name = "demo",
        description = {
            "Replay the 541,909 order lines of an online shop through Kafka, run one SQL file over them, and show the results live.",
            "The data and the SQL are in examples/retail. Edit the SQL and start the demo again to try your own queries.",
            "With a NAME, run one of the other demos in examples; --list shows them."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class DemoCommand implements Callable<Integer> {
    private static final String RETAIL = "retail";
    private static final double RETAIL_SPEED = 3600;
    private static final String UNBOUNDED = "'scan.bounded.mode' = 'unbounded'";
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(2);

    @Parameters(paramLabel = "NAME", arity = "0..1", defaultValue = RETAIL, description = "The demo. Default: retail.")
    private String name = RETAIL;

    @Option(names = "--list", description = "List the demos, and exit.")
    private boolean list;

    @Option(
            names = "--speed",
            paramLabel = "SPEED",
            description =
                    "Replay speed: 3600x replays an hour of data per second, and max has no limit. Default: slow enough to watch; max with --once.")
    private String speed = "";

    @Option(
            names = "--once",
            description = "Run to the end of the data, print the final tables and a summary, and exit.")
    private boolean once;

    @Option(
            names = "--years",
            paramLabel = "N",
            defaultValue = "1",
            description = "Replay the year N times, each a year later. Default: ${DEFAULT-VALUE}.")
    private int years = 1;

    @Mixin
    private WorkersOption workers = new WorkersOption();

    @Mixin
    private PageOptions page = new PageOptions();

    @Mixin
    private SqlPortOptions sqlPort = new SqlPortOptions();

    @Mixin
    private AlertOptions alerts = new AlertOptions();

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws Exception {
        if (list) {
            summaries().forEach((demo, summary) -> System.out.printf("%-16s %s%n", demo, summary));
            return 0;
        }
        if (once && spec.commandLine().getParseResult().hasMatchedOption("--notify")) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "--notify cannot be combined with --once",
                    "The demo would end before its alerts are sent.",
                    null);
        }
        alerts.read(name::equals, new Terminal());
        if (!name.equals(RETAIL)) {
            UseCase useCase = useCase();
            new UseCaseDemo(useCase, folder(), speedFactor(useCase.speed()), once, workers, page, alerts, sqlPort)
                    .run();
            return 0;
        }

        double factor = speedFactor(RETAIL_SPEED);
        HttpAddress address = page.address(Path.of(""));
        Terminal terminal = new Terminal();

        Path folder = folder();
        Path data = folder.resolve("online_retail.csv.gz");
        terminal.say("Starting a broker, and planning "
                + folder.resolve("retail.sql").getFileName() + " ...");
        try (KafkaLog kafka = KafkaLog.embedded(null, 9092, terminal)) {
            createTopics(kafka);
            try (SchemaRegistry schemas = SchemaRegistry.embedded(
                            new RegistryOptions(address.withPort(RegistryOptions.PORT), kafka.bootstrapServers()),
                            terminal);
                    PipelineRuntime runtime = PipelineRuntime.create(kafka.bootstrapServers(), terminal);
                    Serving serving = Serving.start(
                            ServeOptions.of(kafka.bootstrapServers()).withAddress(address), terminal);
                    SqlService sql = sqlPort.open(address, serving, terminal);
                    RetailReplay replay = new RetailReplay(data, kafka.bootstrapServers(), factor, years)) {
                Map<String, String> variables = Map.of(
                        SqlDialect.KEY,
                        SqlDialect.DEFAULT.toString(),
                        LogOptions.VARIABLE,
                        kafka.bootstrapServers(),
                        "DATA",
                        folder.toString(),
                        "BOUNDS",
                        once ? RetailReplay.bounds(RetailReplay.count(data) * years) : UNBOUNDED);
                Script script = ScriptOptions.read(List.of(folder.resolve("retail.sql")), variables);
                serving.showProject(folder.resolve("retail.sql"), script);
                PlannedScript planned = runtime.plan(script);

                serving.showSchemas(schemas.url());
                alerts.start(serving, page.forOthers(Path.of(""), serving.url()));
                List<ServedTable> tables = serving.serve(name, planned);
                if (once) {
                    runOnce(runtime, planned, serving, tables, replay, terminal);
                } else {
                    runLive(runtime, planned, serving, sql, replay, kafka, schemas, terminal);
                }
            }
        }
        return 0;
    }

    private static Map<String, String> summaries() {
        Map<String, String> summaries = new LinkedHashMap<>();
        summaries.put(RETAIL, "a year of an online shop's orders; the default");
        UseCase.ALL.forEach(useCase -> summaries.put(useCase.name(), useCase.summary()));
        return summaries;
    }

    private UseCase useCase() {
        UseCase useCase = UseCase.named(name)
                .orElseThrow(() -> new MillraceException(
                        ErrorCode.USAGE,
                        "There is no demo " + name,
                        "The demos are: " + String.join(", ", summaries().keySet()) + ".",
                        null));
        if (spec.commandLine().getParseResult().hasMatchedOption("--years")) {
            throw new MillraceException(ErrorCode.USAGE, "--years is for the demo " + RETAIL + " only");
        }
        return useCase;
    }

    private void runOnce(
            PipelineRuntime runtime,
            PlannedScript planned,
            Serving serving,
            List<ServedTable> tables,
            RetailReplay replay,
            Terminal terminal)
            throws InterruptedException {
        RunningPipeline pipeline = runtime.start(name, planned, workers.count());
        serving.show(pipeline);
        startReplay(replay, terminal);
        Watch.untilEnd(pipeline, terminal, () -> showResult(pipeline, serving, tables));
    }

    private static void showResult(RunningPipeline pipeline, Serving serving, List<ServedTable> tables) {
        if (!serving.awaitCurrent(CATCH_UP_TIMEOUT)) {
            throw new MillraceException(ErrorCode.UNAVAILABLE, "The served tables did not catch up with their topics");
        }
        tables.forEach(table -> System.out.println(TableText.of(table)));
        System.out.println(SummaryText.of(pipeline.summary()));
    }

    private void runLive(
            PipelineRuntime runtime,
            PlannedScript planned,
            Serving serving,
            SqlService sql,
            RetailReplay replay,
            KafkaLog kafka,
            SchemaRegistry schemas,
            Terminal terminal)
            throws InterruptedException {
        RunningPipeline pipeline = runtime.start(name, planned, workers.count());
        serving.show(pipeline);
        terminal.say("");
        terminal.say("  Page    " + serving.url());
        page.forOthers(Path.of(""), serving.url())
                .ifPresent(url -> terminal.say("          " + url + "   (from other machines)"));
        terminal.say("  Query   psql " + sql.url());
        terminal.say("  Kafka   " + kafka.bootstrapServers() + "   (topic " + RetailReplay.TOPIC
                + "; write to it and see it on the page)");
        terminal.say("  Schemas " + schemas.url());
        terminal.say("  SQL     " + folder().resolve("retail.sql"));
        terminal.say("");
        terminal.say("Ctrl-C stops.");
        Thread replaying = startReplay(replay, terminal);
        try {
            Watch.untilEnd(pipeline, terminal, () -> {}, replaying::interrupt, serving, kafka);
        } finally {
            replaying.interrupt();
        }
    }

    private static Thread startReplay(RetailReplay replay, Terminal terminal) {
        return Threads.startDaemon("replay", () -> replay(replay, terminal));
    }

    private static void replay(RetailReplay replay, Terminal terminal) {
        try {
            replay.run();
            terminal.say(String.format("All %,d order lines are written.", replay.sent()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            if (!Thread.currentThread().isInterrupted()) { // Kafka says so with an exception of its own
                terminal.say("error: the replay has failed: " + e.getMessage());
            }
        }
    }

    private static void createTopics(KafkaLog kafka) {
        try (Topics topics = new Topics(kafka.bootstrapServers(), Duration.ofSeconds(10))) {
            createTopics(topics);
        }
    }

    /** Creates the topics that are missing. */
    static void createTopics(Topics topics) {
        topics.create(TopicSpec.of(RetailReplay.TOPIC).withPartitions(RetailReplay.PARTITIONS));
        topics.create(TopicSpec.of("clean-orders").withPartitions(RetailReplay.PARTITIONS));
    }

    private double speedFactor(double toWatch) {
        String text = speed.isEmpty() ? (once ? "max" : toWatch + "x") : speed;
        if (text.equals("max")) {
            return Double.POSITIVE_INFINITY;
        }
        try {
            double factor = Double.parseDouble(text.endsWith("x") ? text.substring(0, text.length() - 1) : text);
            if (factor > 0 && !Double.isInfinite(factor)) {
                return factor;
            }
        } catch (NumberFormatException e) {
            // Said below, with what is right.
        }
        throw new MillraceException(
                ErrorCode.USAGE,
                "--speed " + text + " is not a valid speed",
                "Give a factor such as 3600x, or max.",
                null);
    }

    /** Where the demo's files are: beside the program. */
    private Path folder() {
        String home = System.getProperty("millrace.home", ".");
        Path folder = Path.of(home, "examples", name).toAbsolutePath().normalize();
        if (!Files.isDirectory(folder)) {
            throw new MillraceException(
                    ErrorCode.NOT_FOUND, "The demo's files are not at " + folder, "Start it with ./millrace.", null);
        }
        return folder;
    }
}
