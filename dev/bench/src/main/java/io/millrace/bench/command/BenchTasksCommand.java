package io.millrace.bench.command;

import io.millrace.app.pipeline.Terminal;
import io.millrace.bench.nexmark.EventInput;
import io.millrace.bench.nexmark.NexmarkQuery;
import io.millrace.bench.run.BenchEngine;
import io.millrace.bench.run.NexmarkSettings;
import io.millrace.bench.run.TasksBench;
import io.millrace.bench.run.TasksResult;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace bench tasks}: what a deployed job costs as it gets more tasks. */
@Command(
        name = "tasks",
        description = {
            "Measure a deployed job with several numbers of tasks: CPU time and bytes between tasks for each event, and the CPU time of an idle epoch.",
            "The job runs Nexmark queries from Kafka, in one process. Its results are compared with those of the native engine,"
                    + " which has --workers threads. The topic has a partition for each task of the largest job."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class BenchTasksCommand implements Callable<Integer> {
    @Option(
            names = "--tasks",
            paramLabel = "N",
            split = ",",
            defaultValue = "2,8,32",
            description = "The job's parallelism in each run. Default: ${DEFAULT-VALUE}.")
    private List<Integer> tasks = List.of();

    @Option(
            names = "--queries",
            paramLabel = "QUERY",
            split = ",",
            defaultValue = "q0,q4",
            description = "q0 to q22. Default: ${DEFAULT-VALUE}.")
    private List<String> queries = List.of();

    @Option(
            names = "--idle",
            paramLabel = "SECONDS",
            defaultValue = "30",
            description = "How long a job without events warms up, and then how long it is measured; 0 leaves that out."
                    + " Default: ${DEFAULT-VALUE}.")
    private long idleSeconds;

    @Mixin
    private BenchNexmarkOptions nexmark = new BenchNexmarkOptions();

    @Mixin
    private BenchProcessOptions options = new BenchProcessOptions();

    @Override
    public Integer call() throws Exception {
        if (tasks.isEmpty() || tasks.stream().anyMatch(count -> count < 1) || idleSeconds < 0) {
            throw new MillraceException(ErrorCode.USAGE, "--tasks must be at least 1, and --idle at least 0");
        }
        NexmarkSettings settings = nexmark.settings(
                queries.stream().map(NexmarkQuery::of).toList(),
                List.of(EventInput.KAFKA),
                List.of(BenchEngine.NATIVE, BenchEngine.DEPLOYED),
                0,
                options);
        List<TasksResult> all = new ArrayList<>();
        System.out.print(TasksResult.head());
        new TasksBench(settings, tasks, idleSeconds, new Terminal()::say).run(result -> {
            all.add(result);
            System.out.print(result.text());
            System.out.flush();
            options.write(all);
        });
        return all.stream().anyMatch(TasksResult::differs) ? 1 : 0;
    }
}
