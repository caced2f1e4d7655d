package io.millrace.bench.command;

import io.millrace.app.pipeline.Terminal;
import io.millrace.bench.stack.DatabaseBench;
import io.millrace.bench.stack.DatabaseResult;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace bench database}: what an imported database costs. */
@Command(
        name = "database",
        description = {
            "Import a shop with twelve views from PostgreSQL. Measure the first load, memory, disk, steady transactions and a restart.",
            "The first load is compared with PostgreSQL's COPY and CREATE MATERIALIZED VIEW, and all rows with those of its views."
                    + " PostgreSQL must be installed; it runs in a temporary folder, without fsync."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class BenchDatabaseCommand implements Callable<Integer> {
    private static final int MIN_ORDERS = 100;
    private static final int MAX_ORDERS = 500_000_000;

    @Option(
            names = "--orders",
            paramLabel = "N",
            description =
                    "The size of the shop. Each order adds about four rows and 1.7 KB. Default: ${DEFAULT-VALUE}.")
    private int orders = 500_000;

    @Option(names = "--rate", paramLabel = "N", description = "Transactions per second. Default: ${DEFAULT-VALUE}.")
    private int rate = 10;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description =
                    "How long transactions are measured, after warming up for as long. Default: ${DEFAULT-VALUE}.")
    private int seconds = 20;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "How long the views may take to become current in each step. Default: ${DEFAULT-VALUE}.")
    private int timeoutSeconds = 3_600;

    @Option(
            names = "--postgres",
            paramLabel = "FOLDER",
            description =
                    "The folder with initdb, postgres and pg_ctl. Default: on the PATH, or in /usr/lib/postgresql.")
    private @Nullable Path postgres;

    @Mixin
    private BenchProcessOptions options = new BenchProcessOptions();

    @Override
    public Integer call() throws Exception {
        if (orders < MIN_ORDERS || orders > MAX_ORDERS) {
            throw new MillraceException(
                    ErrorCode.USAGE, "--orders must be from " + MIN_ORDERS + " to " + MAX_ORDERS + ", not " + orders);
        } else if (rate < 1 || seconds < 1 || timeoutSeconds < 1) {
            throw new MillraceException(ErrorCode.USAGE, "--rate, --seconds and --timeout must be at least 1");
        }
        DatabaseResult result = DatabaseBench.run(
                new DatabaseBench.Settings(
                        orders, rate, seconds, Duration.ofSeconds(timeoutSeconds), postgres, options.server()),
                new Terminal()::say);
        System.out.print(result.text());
        options.write(result);
        if (!result.differences().isEmpty()) {
            throw new MillraceException(
                    ErrorCode.INTERNAL,
                    "These views differ from PostgreSQL's: " + String.join("; ", result.differences()));
        }
        return 0;
    }
}
