package io.millrace.server.supervisor;

import io.millrace.app.pipeline.RunSummary;
import io.millrace.engine.run.Resumed;
import io.millrace.plan.OnChange;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.SqlFile;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What {@link SupervisorMachine} reacts to. */
sealed interface SupervisorEvent {
    /** What is asked of a supervisor; the methods of {@link Supervisor} describe each. */
    sealed interface Order extends SupervisorEvent {}

    enum Command implements Order {
        START,
        STOP,
        RESTART,
        RESET,
        ROLL_BACK,
        /** No order has come for a while: time to look at what runs. */
        TICK,
        /** The supervisor ends. */
        END
    }

    record Save(Supplier<SqlFile> file, String notice) implements Order {}

    record Apply(OnChange choice) implements Order {}

    record Change(Runnable check, Runnable whileStopped, String notice) implements Order {}

    record Redecide(Runnable action, String notice) implements Order {}

    /** The outcome of the pending {@link SupervisorAction.Call}. */
    sealed interface Answer extends SupervisorEvent {}

    /** @param script null if the file starts nothing */
    record Planned(@Nullable PlannedScript script) implements Answer {}

    record Decided(PipelineFactory.Versions versions) implements Answer {}

    record Started(@Nullable Resumed resumed) implements Answer {}

    /** The main version has read all its input. */
    record Finished(RunSummary summary) implements Answer {}

    /** The next version can take over, or a dependency has changed. */
    record Ready() implements Answer {}

    /** The call has returned, with nothing to report. */
    record Done() implements Answer {}

    record Failed(RuntimeException failure) implements Answer {}
}
