package io.millrace.app.command;

import io.millrace.app.pipeline.Addresses;
import io.millrace.app.pipeline.Migration;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.ProjectFormat;
import io.millrace.app.pipeline.ProjectUpgrade;
import io.millrace.app.pipeline.RestartPolicy;
import io.millrace.app.pipeline.ResumedText;
import io.millrace.app.pipeline.RunningPipeline;
import io.millrace.app.pipeline.Terminal;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.ChangedInputException;
import io.millrace.engine.recovery.UnusableStateException;
import io.millrace.engine.run.Resumed;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.SqlDialect;
import io.millrace.server.project.FolderClaim;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where a single pipeline keeps what it needs to go on when it is run again. */
final class StateOptions {
    private static final String BEGIN_ANEW = "--begin-anew";

    @Option(
            names = "--state",
            paramLabel = "DIR",
            description = "Keep the state in this folder, and resume from it. Default: no state is kept.")
    private @Nullable Path folder;

    @Option(names = BEGIN_ANEW, description = "Discard the state in that folder first.")
    private boolean isAnew;

    /** Fails if the options were given for something that has no state. */
    void refuseFor(String reason) {
        if (folder != null || isAnew) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "--state is for a pipeline that has to resume where it stopped, and " + reason,
                    "Leave it out.",
                    null);
        }
    }

    /** Has a script keep the dialect in which an earlier release has computed its state. Called before the script is read. */
    void upgradeSettings(ScriptOptions script, Terminal terminal) {
        if (folder == null || new PipelineStates(folder, "").pipelines().isEmpty()) {
            return;
        }
        int format = ProjectFormat.within(folder).read();
        if (format == ProjectFormat.CURRENT || script.givenVariables().containsKey(SqlDialect.KEY)) {
            return;
        }
        Path project = script.project();
        UpCommand up = ServiceSettings.upOfAnyRelease(project);
        ProjectUpgrade upgrade = up.upgrade(format, ProjectUpgrade.Plans.in(folder));
        if (!FolderClaim.hasRun(project) || upgrade.dialect() == up.dialect()) {
            upgrade.edits().ifPresent(edits -> edits.applyToSettings(terminal::say));
        } else {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "The state in " + folder
                            + " is an earlier release's, whose default dialect is not that of the project " + project,
                    "Add --dialect " + upgrade.dialect() + " from now on.",
                    null);
        }
    }

    /** The folder's state for this script; null if none is wanted. */
    @Nullable
    PipelineStates open(String name, PlannedScript script, PipelineRuntime runtime, LogOptions log) {
        if (folder == null) {
            if (isAnew) {
                throw new MillraceException(
                        ErrorCode.USAGE, BEGIN_ANEW + " needs --state DIR, whose state it discards", null, null);
            }
            return null;
        }
        if (!RestartPolicy.of(script, runtime.traits()).resumes()) {
            refuseFor("all input of this one is bounded: it is read from the beginning each time");
        }
        PipelineStates states = new PipelineStates(folder, new Addresses(log.address(), log.registry()), false);
        states.comparePlansWith(runtime::computeTheSame);
        ProjectCatalog noProject = new ProjectCatalog(List.of(), Map.of(), ProjectCatalog.Options.DEFAULT);
        ProjectFormat.within(folder).migrate(states, new Migration.Running(runtime, noProject, false, notice -> {}));
        PlannedScript stored = isAnew ? script : states.withAnyStoredPlan(name, script);
        boolean hasRun = !isAnew && states.has(name, stored);
        if (!hasRun) {
            runtime.check(script); // before any state is discarded
        }
        boolean hasCopies = hasRun
                && states.folderOf(name)
                        .filter(state -> runtime.hasCopiesOfSharedTables(state, stored))
                        .isPresent();
        if (isAnew || hasCopies) {
            states.delete(name);
        } else if (!hasRun && states.hasOther(name, script)) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    folder + " has the state of another version of " + name + ": what it computes has changed since",
                    "Give the new version a folder of its own, or add " + BEGIN_ANEW
                            + " to discard the state and restart from scratch.",
                    null);
        }
        return states;
    }

    /** Starts the pipeline and says where it goes on. */
    RunningPipeline start(String name, Supplier<RunningPipeline> start, Terminal terminal) {
        RunningPipeline pipeline;
        try {
            pipeline = start.get();
        } catch (UnusableStateException | ChangedInputException e) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    e.getMessage(),
                    (e.hint() == null ? "" : e.hint() + " ") + "Or add " + BEGIN_ANEW
                            + " to discard the state and restart from scratch.",
                    e);
        }
        Resumed resumed = pipeline.resumed();
        terminal.say(
                resumed != null
                        ? ResumedText.of(name, resumed)
                        : name + " starts; its state is kept in " + folder + ".");
        return pipeline;
    }
}
