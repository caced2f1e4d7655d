package io.millrace.server.supervisor;

import io.millrace.dataflow.ChangedInputException;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.SqlFile;
import io.millrace.serve.pipeline.PipelineStatus.Problem;
import io.millrace.serve.pipeline.PipelineStatus.State;
import io.millrace.server.project.Failures;
import io.millrace.server.supervisor.SupervisorAction.Call;
import io.millrace.server.supervisor.SupervisorAction.Effect;
import io.millrace.server.supervisor.SupervisorAction.Handle;
import io.millrace.server.supervisor.SupervisorAction.Purpose;
import io.millrace.server.supervisor.SupervisorMachine.Facts;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One step of {@link SupervisorMachine} while it is computed: a working copy of the {@link SupervisorState}, the actions so far, and the moves
 * that keep the two in agreement.
 */
final class SupervisorTransition {
    final String name;
    final Facts facts;

    State phase;

    @Nullable
    Problem problem;

    @Nullable
    Problem fileProblem;

    @Nullable
    Problem waiting;

    @Nullable
    Supplier<SqlFile> file;

    @Nullable
    PlannedScript script;

    boolean isPipeline;

    @Nullable
    PlannedScript main;

    boolean isOpen;
    boolean isTakingOver;
    boolean isBack;
    boolean isPrepared;
    long startedMillis;

    @Nullable
    NextVersion next;

    SupervisorState.Retries retries;

    private final List<Effect> effects = new ArrayList<>();
    private @Nullable Call call;

    SupervisorTransition(SupervisorState state, Facts facts) {
        this.facts = facts;
        this.name = state.name();
        this.phase = state.phase();
        this.problem = state.problem();
        this.fileProblem = state.fileProblem();
        this.waiting = state.waiting();
        this.file = state.file();
        this.script = state.script();
        this.isPipeline = state.isPipeline();
        this.main = state.main();
        this.isOpen = state.isOpen();
        this.isTakingOver = state.isTakingOver();
        this.isBack = state.isBack();
        this.isPrepared = state.isPrepared();
        this.startedMillis = state.startedMillis();
        this.next = state.next();
        this.retries = state.retries();
    }

    SupervisorMachine.Step result() {
        return new SupervisorMachine.Step(
                new SupervisorState(
                        name,
                        phase,
                        problem,
                        fileProblem,
                        waiting,
                        file,
                        script,
                        isPipeline,
                        main,
                        isOpen,
                        isTakingOver,
                        isBack,
                        isPrepared,
                        startedMillis,
                        next,
                        retries,
                        call),
                List.copyOf(effects));
    }

    void add(Effect effect) {
        requireNoCall();
        effects.add(effect);
    }

    /** Ends the step. */
    void call(Call last) {
        requireNoCall();
        call = last;
    }

    private void requireNoCall() {
        if (call != null) {
            throw new IllegalStateException("A call must be the last action of a step: " + call);
        }
    }

    void say(String text) {
        if (!text.isEmpty()) {
            add(new SupervisorAction.Say(text));
        }
    }

    /** Whether the main version runs but has yet to take over its served tables. */
    boolean runsUnseen() {
        return isOpen && !facts.isShown();
    }

    /** What comes now is not a further attempt. */
    void resetAttempts() {
        retries = retries.withoutBackoff();
        isPrepared = false;
    }

    void closeMain() {
        if (retries.probedMillis() != null) {
            add(Handle.CLOSE_PROBE);
            retries = retries.probedAt(null);
        }
        if (isOpen) {
            add(Handle.CLOSE_MAIN);
            isOpen = false;
            phase = State.STOPPING;
        }
    }

    /** Closes the next version, and has another one take its place; null for none. */
    void wantNext(@Nullable PlannedScript wanted) {
        if (next != null && next.isOpen()) {
            add(Handle.CLOSE_NEXT);
        }
        next = wanted == null ? null : NextVersion.of(wanted, facts);
    }

    void closeAll() {
        wantNext(null);
        closeMain();
    }

    void plan(boolean isReset, String notice) {
        call(new SupervisorAction.Plan(Objects.requireNonNull(file), isOpen, isReset, notice));
    }

    void decide(Purpose purpose, String notice) {
        call(new SupervisorAction.Decide(Objects.requireNonNull(script), purpose, notice));
    }

    /** Ends what runs and starts what is to run for the file. */
    void launch(String notice) {
        if (script != null) {
            decide(Purpose.LAUNCH, notice);
        } else {
            planAgain(false, notice);
        }
    }

    /** For a start without a script: reading the file again says what is wrong with it. */
    void planAgain(boolean isReset, String notice) {
        closeAll();
        if (file != null) {
            phase = State.STARTING;
            plan(isReset, notice);
        }
    }

    void launch(PipelineFactory.Versions versions, String notice) {
        wantNext(versions.next());
        main = versions.main();
        isBack = versions.isUndone();
        String remark = versions.next() == null ? "" : SupervisorText.runsVersionBefore(name);
        start(notice, versions.isUndone() ? SupervisorText.rolledBack(name) : remark);
    }

    /** Ends what runs and starts {@link #main}. */
    void start(String notice, String remark) {
        closeMain();
        isTakingOver = false;
        phase = State.STARTING;
        SupervisorAction.Start start = new SupervisorAction.Start(Objects.requireNonNull(main), notice, remark);
        call(isPrepared ? start : new SupervisorAction.Prepare(start));
    }

    /** The main version is open from now on. */
    void opened() {
        isOpen = true;
        phase = State.RUNNING;
        problem = null;
        startedMillis = facts.monotonicMillis();
    }

    /** Whether {@link #fail} answers this by discarding the state. Twice in a row would be a loop without a pause. */
    boolean beginsAnewFor(RuntimeException failure) {
        return failure instanceof ChangedInputException && !retries.hasForgottenState();
    }

    /** The main version has failed, or cannot start. */
    void fail(RuntimeException failure) {
        boolean hasRun = isOpen;
        closeMain();
        if (beginsAnewFor(failure)) {
            wantNext(null); // its state is discarded too
            retries = retries.afterForgettingState();
            call(new SupervisorAction.ForgetState(String.valueOf(failure.getMessage())));
            return;
        }
        boolean isRetried = failure instanceof ChangedInputException || Failures.isRetriable(failure);
        RestartBackoff backoff = retries.backoff();
        Long retryAt = null;
        if (isRetried) {
            backoff = backoff.afterFailure(hasRun ? facts.monotonicMillis() - startedMillis : 0);
            retryAt = facts.wallMillis() + backoff.delayMillis();
            retries = retries.dueAt(facts.monotonicMillis() + backoff.delayMillis())
                    .probedAt(facts.monotonicMillis());
            add(new SupervisorAction.Watch(main == null ? List.of() : main.tables()));
        }
        phase = isRetried ? State.WAITING : State.FAILED;
        problem = Failures.problem(name, failure, facts.wallMillis(), retryAt);
        // A failure that repeats is reported once; only its numbers differ.
        String notice = SupervisorText.of(name, problem);
        String report = notice.replaceAll("\\d+", "0");
        if (!report.equals(retries.reported())) {
            say(notice + "\n" + name
                    + (isRetried ? " will be retried until it runs." : " will start when you save its file again."));
        }
        retries = retries.afterFailure(backoff, report, hasRun);
    }

    /** @param wasDeciding whether it is the factory's decision about it that has failed */
    void failNext(RuntimeException failure, boolean wasDeciding) {
        NextVersion before = Objects.requireNonNull(next);
        wantNext(null);
        next = before.failed(name, failure, wasDeciding, facts);
        if (failure instanceof ChangedInputException && !wasDeciding) {
            add(new SupervisorAction.InvalidateNext(before.script()));
        }
        Problem reason = Objects.requireNonNull(next.problem());
        if (before.problem() == null || !before.problem().message().equals(reason.message())) {
            say(SupervisorText.ofNext(name, reason));
        }
    }
}
