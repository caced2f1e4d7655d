package io.millrace.app.command;

import io.millrace.app.pipeline.DeadLetterReport;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.RunSummary;
import io.millrace.app.pipeline.RunningPipeline;
import io.millrace.app.pipeline.Terminal;
import io.millrace.app.sql.ResultFormat;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.catalog.StandaloneScript;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace run}: runs SQL files until their input ends or somebody stops it. */
@Command(
        name = "run",
        description = "Run SQL files until their input ends, or until stopped.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class RunCommand implements Callable<Integer> {
    @Mixin
    private ScriptOptions script = new ScriptOptions();

    @Mixin
    private WorkersOption workers = new WorkersOption();

    @Mixin
    private LogOptions log = new LogOptions();

    @Mixin
    private StateOptions state = new StateOptions();

    @Option(
            names = "--summary",
            paramLabel = "FILE.json",
            description = "Write a summary of the run as one JSON object.")
    private @Nullable Path summaryFile;

    @Override
    public Integer call() throws Exception {
        Terminal terminal = new Terminal();
        log.lookIn(script.folder());
        Map<String, String> places = log.variables();
        state.upgradeSettings(script, terminal);
        Script read = script.read(places);
        if (read.statements().stream().anyMatch(statement -> statement.kind().givesRows())) {
            state.refuseFor("these files have queries");
            show(read, script.variables(places), terminal);
            return 0;
        }
        try (LogWhenNeeded kafka = new LogWhenNeeded(log, terminal);
                PipelineRuntime runtime = PipelineRuntime.create(log.address(), terminal)) {
            PlannedScript planned = StandaloneScript.plan(read, runtime::plan);
            kafka.openFor(planned, runtime);
            String name = nameOf(script.files().get(0));
            DeadLetterReport deadLetters = runtime.deadLetters(name, planned, log.isGiven());
            PipelineStates states = state.open(name, planned, runtime, log);
            RunningPipeline pipeline;
            if (states == null) {
                pipeline = runtime.start(name, planned, workers.count(), deadLetters);
            } else {
                pipeline = state.start(
                        name, () -> runtime.resume(name, planned, workers.count(), deadLetters, states), terminal);
            }
            Watch.untilEnd(pipeline, terminal, () -> finish(pipeline.summary(), deadLetters, terminal));
        }
        return 0;
    }

    /** Files with queries: their rows are what somebody wants to see. */
    private void show(Script read, Map<String, String> variables, Terminal terminal) throws Exception {
        if (summaryFile != null) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "--summary is about one pipeline, and these files have queries, which run one after the other",
                    "Leave out --summary, or the SELECT.",
                    null);
        }
        try (StatementSession session =
                new StatementSession(log, workers, ResultFormat.TABLE, script.folder(), variables, terminal)) {
            session.run(runner -> runner.runTogether(read));
        }
    }

    private void finish(RunSummary summary, DeadLetterReport deadLetters, Terminal terminal) {
        terminal.say(SummaryText.of(summary));
        if (summaryFile != null) {
            try {
                Json.prettyWriter().writeValue(summaryFile.toFile(), summary);
            } catch (IOException e) {
                throw new MillraceException(
                        ErrorCode.IO,
                        "The summary cannot be written to " + summaryFile + ": " + e.getMessage(),
                        null,
                        e);
            }
        }
        deadLetters.tell(summary.rowsIn(), terminal);
    }

    /** The file's name without its ending. */
    static String nameOf(Path file) {
        String name = file.getFileName().toString();
        int dot = name.lastIndexOf('.');
        return dot > 0 ? name.substring(0, dot) : name;
    }
}
