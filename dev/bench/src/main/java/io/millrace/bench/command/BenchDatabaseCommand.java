package io.millrace.bench.command;

import io.millrace.app.pipeline.Terminal;
import io.millrace.bench.stack.DatabaseBench;
import io.millrace.bench.stack.DatabaseResult;
import io.millrace.bench.stack.DatabaseWorkload;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace bench database}: what an imported database costs. */
@Command(
        name = "database",
        description = {
            "Import a shop with twelve views, or TPC-H with its 22 queries, from PostgreSQL. Measure the first load, memory, disk, steady transactions and a restart.",
            "The first load is compared with PostgreSQL's COPY and CREATE MATERIALIZED VIEW, and all rows with those of its views."
                    + " PostgreSQL must be installed; it runs in a temporary folder, without fsync."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class BenchDatabaseCommand implements Callable<Integer> {
    private static final int MIN_ORDERS = 100;
    private static final int MAX_ORDERS = 500_000_000;
    private static final int DEFAULT_ORDERS = 500_000;
    private static final double MIN_SCALE = 0.001;
    private static final int MAX_SCALE = 1_000;

    @Option(names = "--workload", paramLabel = "NAME", description = "shop or tpch. Default: ${DEFAULT-VALUE}.")
    private String workload = "shop";

    @Option(
            names = "--orders",
            paramLabel = "N",
            description = "The size of the shop. Each order adds about four rows and 1.7 KB. Default: " + DEFAULT_ORDERS
                    + ".")
    private @Nullable Integer orders;

    @Option(
            names = "--scale",
            paramLabel = "FACTOR",
            description =
                    "The scale factor of TPC-H. At 1, it has 1.5 million orders and 8.7 million rows. Default: 1.")
    private @Nullable Double scale;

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
        DatabaseWorkload chosen = workload();
        if (rate < 1 || seconds < 1 || timeoutSeconds < 1) {
            throw new MillraceException(ErrorCode.USAGE, "--rate, --seconds and --timeout must be at least 1");
        }
        DatabaseResult result = DatabaseBench.run(
                new DatabaseBench.Settings(
                        chosen, rate, seconds, Duration.ofSeconds(timeoutSeconds), postgres, options.server()),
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

    private DatabaseWorkload workload() {
        return switch (workload) {
            case "shop" -> {
                int size = Objects.requireNonNullElse(orders, DEFAULT_ORDERS);
                require(scale == null, "--scale needs --workload tpch; the shop's size is --orders");
                require(
                        size >= MIN_ORDERS && size <= MAX_ORDERS,
                        "--orders must be from " + MIN_ORDERS + " to " + MAX_ORDERS + ", not " + size);
                yield new DatabaseWorkload.Shop(size);
            }
            case "tpch" -> {
                double factor = Objects.requireNonNullElse(scale, 1.0);
                require(orders == null, "--orders is the size of the shop; that of TPC-H is --scale");
                require(
                        factor >= MIN_SCALE && factor <= MAX_SCALE,
                        "--scale must be from " + MIN_SCALE + " to " + MAX_SCALE + ", not " + factor);
                yield new DatabaseWorkload.Tpch(factor);
            }
            default -> throw new MillraceException(ErrorCode.USAGE, "--workload must be shop or tpch, not " + workload);
        };
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new MillraceException(ErrorCode.USAGE, message);
        }
    }
}
