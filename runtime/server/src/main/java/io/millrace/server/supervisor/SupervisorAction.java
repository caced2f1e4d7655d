package io.millrace.server.supervisor;

import io.millrace.plan.OnChange;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.SqlFile;
import java.util.List;
import java.util.function.Supplier;

/** What {@link SupervisorMachine} has its driver do. Most calls stand for the method of {@link PipelineFactory} with the same name. */
public sealed interface SupervisorAction {
    /** An action without an answer. */
    sealed interface Effect extends SupervisorAction {}

    enum Handle implements Effect {
        CLOSE_MAIN,
        CLOSE_NEXT,
        CLOSE_PROBE,
        /** The next version is the main one from now on. */
        PROMOTE_NEXT
    }

    record Say(String text) implements Effect {}

    /** The input of the next version has changed, so the state that it has built up is void. */
    record InvalidateNext(PlannedScript script) implements Effect {}

    /** Opens a probe for the dependencies of these tables. */
    record Watch(List<PlannedTable> tables) implements Effect {}

    /** The order that is being served ends with this failure. */
    record FailOrder(RuntimeException failure) implements Effect {}

    /**
     * An action that may take long or fail, and gets exactly one {@link SupervisorEvent.Answer}. It also carries what the machine needs to go
     * on from that answer, such as the notice for a successful start.
     */
    sealed interface Call extends SupervisorAction {}

    enum Poll implements Call {
        MAIN,
        NEXT,
        DEPENDENCIES
    }

    /** @param isReset whether the served tables are cleared before the start */
    record Plan(Supplier<SqlFile> file, boolean thoroughly, boolean isReset, String notice) implements Call {}

    /** Asks {@link PipelineFactory#versions}. */
    record Decide(PlannedScript script, Purpose purpose, String notice) implements Call {}

    /** What is done with the versions. */
    enum Purpose {
        /** Both are started, whatever runs. */
        LAUNCH,
        /** Nothing runs that could go on until a new version has caught up, so that one starts alone. */
        REPLACE,
        /** What runs goes on if it is still wanted, or until the next version has caught up. */
        FOLLOW,
        /** The same, with the notices of a rollback. */
        ROLL_BACK,
        /** The same after a failure of the next version, without notices and without starting a main version that has ended. */
        RETRY_NEXT
    }

    record Prepare(Start start) implements Call {}

    /**
     * @param notice said if it starts
     * @param remark said afterwards, even if it does not
     */
    record Start(PlannedScript script, String notice, String remark) implements Call {}

    /** Prepares and starts a version beside the main one. */
    record StartNext(PlannedScript script) implements Call {}

    /** Records the main version as the one that runs, and then lets it replace what readers see. */
    record SwitchOver(PlannedScript script) implements Call {}

    record Show(PlannedScript script) implements Call {}

    record Clear(PlannedScript script, String notice) implements Call {}

    record Forget() implements Call {}

    record ForgetState(String cause) implements Call {}

    record WhileStopped(Runnable action, String notice) implements Call {}

    /** The first step of an order. If it fails, the order is refused and the pipeline stays as it is. */
    sealed interface Request extends Call {}

    record RollBack(PlannedScript script) implements Request {}

    /** Fails if the version still waits with that choice. */
    record Choose(PlannedScript script, OnChange choice) implements Request {}

    record CheckChange(SupervisorEvent.Change order) implements Request {}

    record BeforeDeciding(SupervisorEvent.Redecide order) implements Request {}
}
