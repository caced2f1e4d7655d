package io.millrace.bench.run;

import io.millrace.base.FileTrees;
import io.millrace.bench.nexmark.EventInput;
import io.millrace.bench.nexmark.NexmarkQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/** Runs queries as deployed jobs with several numbers of tasks, all over one topic that has a partition for each task of the largest. */
public final class TasksBench {
    private final NexmarkSettings settings;
    private final List<Integer> taskCounts;
    private final long idleSeconds;
    private final Consumer<String> progress;

    /**
     * @param settings their workers are those of the native engine, which is the reference
     * @param idleSeconds how long a job without input warms up, and then how long it is measured; 0 to leave that out
     * @param progress told what is going on, a line at a time
     */
    public TasksBench(NexmarkSettings settings, List<Integer> taskCounts, long idleSeconds, Consumer<String> progress) {
        this.settings = settings;
        this.taskCounts = List.copyOf(taskCounts);
        this.idleSeconds = idleSeconds;
        this.progress = progress;
    }

    /** @param listener gets each result as soon as it is there */
    public void run(Consumer<TasksResult> listener) throws IOException, InterruptedException {
        int partitions = Collections.max(taskCounts);
        Path folder = Files.createTempDirectory("millrace-bench");
        progress.accept(String.format("Filling %d partitions with %,d events ...", partitions, settings.events()));
        try (FilledBroker broker = FilledBroker.start(settings.events(), settings.eventsPerSecond(), partitions)) {
            QueryRunner runner = new QueryRunner(
                    settings, EventInput.KAFKA, broker.bootstrapServers(), partitions, folder, progress);
            for (NexmarkQuery query : settings.queries()) {
                QueryResult reference = runner.run(query, BenchEngine.NATIVE, settings.events(), settings.workers());
                for (int tasks : taskCounts) {
                    QueryResult deployed = runner.run(query, BenchEngine.DEPLOYED, settings.events(), tasks);
                    IdleResult idle = idleSeconds == 0 || deployed.measured() == null
                            ? null
                            : runner.idle(query, tasks, idleSeconds);
                    listener.accept(new TasksResult(tasks, deployed, reference, idle));
                }
            }
        } finally {
            FileTrees.delete(folder);
        }
    }
}
