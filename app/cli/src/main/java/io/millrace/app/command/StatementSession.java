package io.millrace.app.command;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.Terminal;
import io.millrace.app.sql.ProjectScripts;
import io.millrace.app.sql.ResultFormat;
import io.millrace.app.sql.StatementRunner;
import io.millrace.connect.kafka.FeedPresence;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Statements that run one after the other and print their rows, with all that they need. */
final class StatementSession implements AutoCloseable {
    private final LogWhenNeeded kafka;
    private final PipelineRuntime runtime;
    private final StatementRunner runner;
    private final Runnable endOfVisit;

    /**
     * @param project the folder whose tables are known
     * @param given values of {@code ${NAME}}
     */
    @SuppressWarnings("ClosingStandardOutputStreams") // the runner prints on it and leaves it open
    StatementSession(
            LogOptions log,
            WorkersOption workers,
            ResultFormat format,
            Path project,
            Map<String, String> given,
            Terminal terminal) {
        Map<String, String> variables = new LinkedHashMap<>(log.variables());
        variables.putAll(given);
        kafka = new LogWhenNeeded(log, terminal);
        runtime = PipelineRuntime.create(log.address(), terminal);
        runner = new StatementRunner(
                runtime,
                script -> kafka.openFor(script, runtime),
                new ProjectScripts(project, variables),
                new StatementRunner.Options(workers.count(), format, variables, log.isGiven()),
                System.out,
                terminal);
        endOfVisit = FeedPresence.beGuest();
    }

    StatementRunner runner() {
        return runner;
    }

    /** Runs what uses the runner; Ctrl-C ends the statement that runs and leaves out those after it. */
    @SuppressWarnings("try") // it is there to be closed
    void run(Work work) throws Exception {
        try (ShutdownGuard unused = ShutdownGuard.closing(List.of(runner::cancel))) {
            work.run(runner);
        }
    }

    /** What runs statements. */
    interface Work {
        void run(StatementRunner runner) throws Exception;
    }

    @Override
    public void close() {
        endOfVisit.run();
        runner.close();
        runtime.close();
        kafka.close();
    }
}
