package io.millrace.bench.run;

import io.millrace.base.FileTrees;
import io.millrace.bench.nexmark.EventInput;
import io.millrace.bench.nexmark.NexmarkQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What it costs a busy query that its state outlives the process: events from Kafka, with snapshots and without. */
public final class SnapshotsBench {
    /** Runs of each kind, of which the ones with the middle share count: cores of a virtual machine change their speed. */
    private static final int ROUNDS = 3;

    private static final long EVENTS_PER_SECOND = 10_000;
    private static final long TIMEOUT_SECONDS = 1_800;

    private final SnapshotsSettings settings;
    private final Consumer<String> progress;

    /** @param progress told what is going on, a line at a time */
    public SnapshotsBench(SnapshotsSettings settings, Consumer<String> progress) {
        this.settings = settings;
        this.progress = progress;
    }

    /** Runs all; each result is given as soon as it is there. */
    public void run(Consumer<SnapshotsResult> results) throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory("millrace-bench");
        progress.accept(String.format(Locale.ROOT, "Filling a topic with %,d events ...", settings.events()));
        try (FilledBroker broker = FilledBroker.start(settings.events(), EVENTS_PER_SECOND, settings.workers())) {
            for (NexmarkQuery query : settings.queries()) {
                List<SnapshotsResult> rounds = new ArrayList<>();
                for (int round = 0; round < ROUNDS; round++) {
                    // Each kind is first in turn, since what is in the page cache helps the one that comes second.
                    boolean isWithFirst = round % 2 == 1;
                    QueryResult first = run(query, isWithFirst, broker, folder);
                    QueryResult second = run(query, !isWithFirst, broker, folder);
                    rounds.add(new SnapshotsResult(query, isWithFirst ? second : first, isWithFirst ? first : second));
                }
                rounds.sort(Comparator.comparingDouble(SnapshotsResult::share));
                results.accept(rounds.get(ROUNDS / 2));
            }
        } finally {
            FileTrees.delete(folder);
        }
    }

    private QueryResult run(NexmarkQuery query, boolean hasSnapshots, FilledBroker broker, Path folder)
            throws IOException, InterruptedException {
        progress.accept(query.id() + (hasSnapshots ? " with snapshots ..." : " without ..."));
        Path state = folder.resolve("state");
        QueryRun.@Nullable Lasting lasting =
                hasSnapshots ? new QueryRun.Lasting(state.toString(), settings.everySeconds() * 1_000L, null) : null;
        QueryRun run = new QueryRun(
                query,
                EventInput.KAFKA,
                BenchEngine.NATIVE,
                settings.events(),
                settings.workers(),
                Map.of("BOOTSTRAP_SERVERS", broker.bootstrapServers(), "TOPIC", BrokerProcess.TOPIC),
                folder.resolve("plans").toString(),
                folder.toString(),
                lasting);
        QueryProcess.plan(run);
        QueryResult result = new EngineProcesses(settings.heap(), settings.jvmOptions(), false, TIMEOUT_SECONDS, folder)
                .run(run, List.of());
        FileTrees.delete(state);
        return result;
    }

    /** The head of the table. */
    public static String head() {
        return String.format(
                Locale.ROOT,
                "%-6s %8s %18s %18s %8s %10s%n",
                "query",
                "run s",
                "without: events/s",
                "with: events/s",
                "share",
                "CPU share");
    }

    public static String line(SnapshotsResult result) {
        String problem = result.without().problem() != null
                ? result.without().problem()
                : result.with().problem();
        if (problem != null) {
            return result.query().id() + " " + problem + "\n";
        }
        return String.format(
                Locale.ROOT,
                "%-6s %8.1f %18.0f %18.0f %7.1f%% %9.1f%%%n",
                result.query().id(),
                result.with().wallMillis() / 1e3,
                WorkersResult.secondHalfPerSecond(result.without()),
                WorkersResult.secondHalfPerSecond(result.with()),
                100 * result.share(),
                100 * result.cpuShare());
    }
}
