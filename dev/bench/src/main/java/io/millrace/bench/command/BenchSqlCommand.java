package io.millrace.bench.command;

import io.millrace.app.pipeline.Addresses;
import io.millrace.app.pipeline.KafkaLog;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStarter;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.RunningPipeline;
import io.millrace.app.pipeline.Serving;
import io.millrace.app.pipeline.SqlService;
import io.millrace.app.pipeline.Terminal;
import io.millrace.base.FileTrees;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import io.millrace.serve.ServeOptions;
import io.millrace.serve.http.HttpAddress;
import io.millrace.serve.table.ServedTable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code millrace bench sql}: how fast served tables answer, and what their readers take from a pipeline. */
@Command(
        name = "sql",
        description = {
            "Measure SQL over a served table: lookups by key, a query over all rows, and how much both slow down a pipeline.",
            "The pipeline updates the table as fast as it can, exactly once, alternately with and without readers. Broker, pipeline and"
                    + " readers are in this process; the readers use PostgreSQL's JDBC driver."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class BenchSqlCommand implements Callable<Integer> {
    private static final int TURN_SECONDS = 3;
    private static final String SQL = """
            CREATE TABLE payments (account INT, amount INT) WITH ('connector' = 'datagen', 'rows-per-second' = '1000000000',
              'fields.account.min' = '1', 'fields.account.max' = '%d', 'fields.amount.min' = '1', 'fields.amount.max' = '500');
            CREATE TABLE accounts AS SELECT account, COUNT(*) AS payments, SUM(amount) AS total FROM payments GROUP BY account;
            """;

    @Option(
            names = "--rows",
            paramLabel = "N",
            defaultValue = "1000000",
            description = "Rows of the table. Default: ${DEFAULT-VALUE}.")
    private int rows;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "2000",
            description = "Lookups per second. Default: ${DEFAULT-VALUE}.")
    private int rate;

    @Option(
            names = "--turns",
            paramLabel = "N",
            defaultValue = "20",
            description = "Turns of " + TURN_SECONDS
                    + " seconds with readers, and as many without. Default: ${DEFAULT-VALUE}.")
    private int turns;

    @Override
    public Integer call() throws Exception {
        if (rows < 1 || rate < 1 || turns < 1) {
            throw new MillraceException(ErrorCode.USAGE, "--rows, --rate and --turns must be at least 1", null, null);
        }
        Path folder = Files.createTempDirectory("millrace-bench-sql");
        Terminal quiet = new Terminal(false);
        HttpAddress anyPort = HttpAddress.onThisMachine(0);
        try (KafkaLog kafka = KafkaLog.embedded(folder.resolve("log"), 0, quiet);
                PipelineRuntime runtime = PipelineRuntime.create(kafka.bootstrapServers(), quiet);
                Serving serving =
                        Serving.start(ServeOptions.of(kafka.bootstrapServers()).withAddress(anyPort), quiet);
                SqlService sql = SqlService.start(anyPort, serving, quiet)) {
            PlannedScript script = runtime.plan(Script.of("bench", SQL.formatted(rows)));
            ServedTable table = serving.serve(script).get(0);
            PipelineStates states = new PipelineStates(
                    folder.resolve("state"), new Addresses(kafka.bootstrapServers(), "no registry"), false);
            SqlReaders readers = new SqlReaders(sql.url(), rows);
            try (RunningPipeline pipeline = runtime.resume(
                    "bench", script, Runtime.getRuntime().availableProcessors(), states, PipelineStarter.Place.ALONE)) {

                readers.run(10 * rate, 3 * TURN_SECONDS); // for the table to fill and Java to compile
                compare(pipeline, table, readers);
            }
            long stopped = System.nanoTime();
            if (!serving.awaitCurrent(Duration.ofHours(1))) {
                throw new MillraceException(ErrorCode.UNAVAILABLE, "The served table did not catch up with its topic");
            }
            System.out.printf(
                    Locale.ROOT,
                    "the table was current %.1f s after the pipeline%n",
                    (System.nanoTime() - stopped) / 1e9);
            System.out.printf(
                    Locale.ROOT,
                    "readers alone, %,d rows: %s%n",
                    table.counts().rows(),
                    readers.run(rate, 4 * TURN_SECONDS).text());
        } finally {
            FileTrees.delete(folder);
        }
        return 0;
    }

    private void compare(RunningPipeline pipeline, ServedTable table, SqlReaders readers) throws Exception {
        // By turn, without readers and with them. The table counts too: readers could take their time from it alone.
        double[][] read = new double[2][turns];
        double[][] applied = new double[2][turns];
        for (int i = 0; i < 2 * turns; i++) {
            int side = (i + 1) % 4 / 2; // without, with, with, without: a drift favours neither
            long readBefore = pipeline.summary().rowsIn();
            long appliedBefore = table.sequence();
            long begun = System.nanoTime();
            if (side == 0) {
                pipeline.await(TimeUnit.SECONDS.toMillis(TURN_SECONDS));
            } else {
                readers.run(rate, TURN_SECONDS);
            }
            double seconds = (System.nanoTime() - begun) / 1e9;
            read[side][i / 2] = (pipeline.summary().rowsIn() - readBefore) / seconds;
            applied[side][i / 2] = (table.sequence() - appliedBefore) / seconds;
        }
        print("pipeline", read[0], read[1]);
        print("table", applied[0], applied[1]);

        System.out.println("readers beside the pipeline: "
                + readers.run(rate, 10 * TURN_SECONDS).text());
    }

    private static void print(String what, double[] alone, double[] beside) {
        System.out.printf(
                Locale.ROOT,
                "%s alone: %,.0f rows/s; beside the readers: %,.0f rows/s (%+.1f %%, standard error %.1f)%n",
                what,
                mean(alone),
                mean(beside),
                100 * (mean(beside) / mean(alone) - 1),
                100 * standardError(alone, beside) / mean(alone));
    }

    private static double mean(double[] values) {
        return Arrays.stream(values).average().orElseThrow();
    }

    /** Of the mean difference. The broker compacts in bursts, so single turns differ by more than readers take. */
    private static double standardError(double[] alone, double[] beside) {
        double difference = mean(beside) - mean(alone);
        double squares = IntStream.range(0, alone.length)
                .mapToDouble(i -> Math.pow(beside[i] - alone[i] - difference, 2))
                .sum();
        return Math.sqrt(squares / (alone.length - 1) / alone.length);
    }
}
