package io.millrace.bench.command;

import io.millrace.bench.run.BenchEngine;
import io.millrace.bench.spill.RocksDbJars;
import io.millrace.bench.spill.SpillBench;
import io.millrace.bench.spill.SpillQuery;
import io.millrace.bench.spill.SpillResult;
import io.millrace.bench.spill.SpillSettings;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.apache.flink.configuration.MemorySize;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace bench spill}: state that is larger than memory, beside Flink on RocksDB. */
@Command(
        name = "spill",
        description = {
            "Measure state that is larger than the memory budget, compared with Flink on RocksDB with the same memory.",
            "A query gets a row for each key, then as many rows again with random keys: the changes. It runs first with all state in"
                    + " memory, within --heap; then each engine has the budget and 512 MB of heap. All results are compared."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class BenchSpillCommand implements Callable<Integer> {
    /** How the keys of changes are distributed. */
    enum Keys {
        SKEWED,
        UNIFORM
    }

    @Option(names = "--queries", paramLabel = "QUERY", split = ",", description = "aggregate, join. Default: both.")
    private List<SpillQuery> queries = List.of(SpillQuery.values());

    @Option(
            names = "--keys",
            paramLabel = "KIND",
            split = ",",
            description = "skewed (Zipf's law), uniform. Default: both.")
    private List<Keys> keys = List.of(Keys.values());

    @Option(
            names = "--budget",
            paramLabel = "SIZE",
            description = "Memory for state: Millrace's budget, Flink's managed memory. Default: ${DEFAULT-VALUE}.")
    private String budget = "64m";

    @Option(
            names = "--times",
            paramLabel = "N",
            split = ",",
            defaultValue = "1,3,10",
            description = "Sizes of state, as multiples of the budget. Default: ${DEFAULT-VALUE}.")
    private List<Integer> multiples = List.of();

    @Option(
            names = "--page-cache",
            paramLabel = "SIZE",
            description =
                    "How much of its files an engine may keep in the page cache; 0 for no limit. Default: ${DEFAULT-VALUE}.")
    private String pageCache = "256m";

    @Option(
            names = "--rocksdb",
            paramLabel = "FOLDER",
            description = "The folder with the jars of Flink's RocksDB backend. Default: ${DEFAULT-VALUE}.")
    private Path rocksDb = Path.of("lib");

    @Option(
            names = "--restart",
            paramLabel = "SIZE",
            description =
                    "Instead of comparing, build this much state, such as 10g, and measure the time from kill -9 to the next result.")
    private @Nullable String restart;

    @Mixin
    private BenchEngineOption compared = new BenchEngineOption();

    @Mixin
    private BenchProcessOptions options = new BenchProcessOptions();

    @Override
    public Integer call() throws Exception {
        long budgetBytes = bytes("--budget", budget);
        long pageCacheBytes = bytes("--page-cache", pageCache);
        long restartBytes = restart == null ? 0 : bytes("--restart", restart);
        if (budgetBytes < 1 << 20 || multiples.stream().anyMatch(multiple -> multiple < 1)) {
            throw new MillraceException(ErrorCode.USAGE, "--budget must be at least 1m, and --times at least 1");
        }
        List<BenchEngine> engines = compared.engines(BenchEngine.NATIVE, BenchEngine.FLINK);
        boolean needsFlink = restart == null && engines.stream().anyMatch(BenchEngine::isFlink);
        SpillSettings settings = new SpillSettings(
                budgetBytes,
                pageCacheBytes,
                options.workers(),
                options.heap(),
                options.jvmOptions(),
                needsFlink ? RocksDbJars.in(rocksDb, "leave Flink out with --engines native") : List.of());
        try (SpillBench bench = new SpillBench(settings)) {
            if (!bench.isCacheLimited()) {
                System.out.println("The page cache is not limited, so state may never be read from the disk."
                        + (pageCacheBytes == 0 ? "" : " A limit needs Linux, GNU dd, and java.io.tmpdir on a disk."));
            } else if (restart == null) {
                System.out.println("An engine's files are evicted from the page cache after each " + pageCache
                        + " of disk traffic.");
            }
            if (restart == null) {
                compare(bench, engines);
            } else {
                print(bench.restart(restartBytes));
            }
        }
        return 0;
    }

    private void compare(SpillBench bench, List<BenchEngine> engines) throws IOException, InterruptedException {
        List<SpillResult> results = new ArrayList<>();
        for (SpillQuery query : queries) {
            for (Keys kind : keys) {
                for (int multiple : multiples) {
                    SpillResult result = bench.compare(query, kind == Keys.SKEWED, multiple, engines);
                    System.out.print(result.text());
                    System.out.flush();
                    results.add(result);
                    options.write(results);
                }
            }
        }
        if (!results.stream().allMatch(SpillResult::isCorrect)) {
            throw new MillraceException(ErrorCode.INTERNAL, "The engines' tables are not equal, or lack rows");
        }
    }

    private void print(SpillBench.Restart result) {
        System.out.printf(
                Locale.ROOT,
                "%,d keys, %,d MB spilled, about %,d rows after the snapshot: the next result came %.1f s after the restart (%.1f CPU s)%n",
                result.keys(),
                result.spilledBytes() >> 20,
                result.replayedRows(),
                result.restartMillis() / 1e3,
                result.cpuMillis() / 1e3);
        options.write(result);
    }

    private static long bytes(String option, String size) {
        try {
            return MemorySize.parseBytes(size);
        } catch (IllegalArgumentException e) {
            throw new MillraceException(
                    ErrorCode.USAGE, option + " is not a size: " + size, "Write it like 64m or 10g.", e);
        }
    }
}
