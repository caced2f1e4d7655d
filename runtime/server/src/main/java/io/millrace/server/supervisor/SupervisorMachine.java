package io.millrace.server.supervisor;

import io.millrace.app.pipeline.ResumedText;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.run.Resumed;
import io.millrace.plan.OnChange;
import io.millrace.planner.result.PlannedScript;
import io.millrace.serve.pipeline.PipelineStatus.State;
import io.millrace.server.project.Failures;
import io.millrace.server.supervisor.PipelineFactory.Versions;
import io.millrace.server.supervisor.SupervisorAction.Call;
import io.millrace.server.supervisor.SupervisorAction.Decide;
import io.millrace.server.supervisor.SupervisorAction.Effect;
import io.millrace.server.supervisor.SupervisorAction.FailOrder;
import io.millrace.server.supervisor.SupervisorAction.Poll;
import io.millrace.server.supervisor.SupervisorAction.Purpose;
import io.millrace.server.supervisor.SupervisorAction.Start;
import io.millrace.server.supervisor.SupervisorEvent.Answer;
import io.millrace.server.supervisor.SupervisorEvent.Command;
import io.millrace.server.supervisor.SupervisorEvent.Order;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Every decision of a {@link Supervisor}, as a pure function from a state and an event to the next state and its actions.
 *
 * <pre>
 * starting → running → finished          all input was bounded and has ended
 *     ↑         ↓
 *     └──── waiting                      failed; tried again after a pause, or when its dependencies change
 *                     failed             only a new version of the file, or a command, can help
 *                     stopped            by a command
 * </pre>
 *
 * A step ends with at most one call, whose answer must be the next event. An order is complete with the first step that makes no call.
 *
 * <p>A new version of the file that cannot be planned leaves the running one as it is, and is shown as its problem. One that computes
 * something else catches up beside it first, see {@link NextVersion}.
 */
final class SupervisorMachine {
    private final SupervisorTransition to;
    private final SupervisorTick tick;
    private final String name;

    /**
     * What the driver observes when an event happens.
     *
     * @param isShown whether readers see what the main version writes, if that is open
     * @param hasOrders whether orders are queued; they interrupt a start
     */
    record Facts(long wallMillis, long monotonicMillis, boolean isShown, boolean hasOrders) {}

    /** The driver performs the effects in order, and then the {@linkplain SupervisorState#pending call} of the state, if it has one. */
    record Step(SupervisorState state, List<Effect> effects) {}

    private SupervisorMachine(SupervisorState state, Facts facts) {
        this.to = new SupervisorTransition(state, facts);
        this.tick = new SupervisorTick(to);
        this.name = state.name();
    }

    static Step step(SupervisorState state, SupervisorEvent event, Facts facts) {
        SupervisorMachine machine = new SupervisorMachine(state, facts);
        Call pending = state.pending();
        if (event instanceof Order order && pending == null) {
            machine.ordered(order);
        } else if (event instanceof SupervisorEvent.Failed failed && pending != null) {
            machine.failed(pending, failed.failure());
        } else if (event instanceof Answer answer && pending != null) {
            machine.answered(pending, answer);
        } else {
            throw new IllegalArgumentException(event + " does not fit the pending call " + pending);
        }
        return machine.to.result();
    }

    private void ordered(Order order) {
        if (order instanceof SupervisorEvent.Save save) {
            to.file = save.file();
            to.plan(false, save.notice());
        } else if (order instanceof SupervisorEvent.Apply apply) {
            apply(apply.choice());
        } else if (order instanceof SupervisorEvent.Change change) {
            to.call(new SupervisorAction.CheckChange(change));
        } else if (order instanceof SupervisorEvent.Redecide redecide) {
            if (hasScriptTo("change")) {
                to.call(new SupervisorAction.BeforeDeciding(redecide));
            }
        } else {
            commanded((Command) order);
        }
    }

    private void commanded(Command command) {
        switch (command) {
            case START -> {
                if (!to.isOpen) {
                    relaunch(name + " was started.");
                }
            }
            case STOP -> {
                to.closeAll();
                to.phase = State.STOPPED;
                to.problem = null;
                to.say(name + " was stopped.");
            }
            case RESTART -> relaunch(name + " was started again.");
            case RESET -> reset(name + " was reset: its served tables are rebuilt.");
            case ROLL_BACK -> {
                if (hasScriptTo("go back from")) {
                    to.call(new SupervisorAction.RollBack(script()));
                }
            }
            case TICK -> tick.lookAtNext();
            case END -> to.closeAll();
        }
    }

    private void relaunch(String notice) {
        to.resetAttempts();
        to.launch(notice);
    }

    private void reset(String notice) {
        to.closeAll();
        to.resetAttempts();
        if (to.script == null) {
            to.planAgain(true, notice);
        } else {
            to.call(new SupervisorAction.Clear(to.script, notice));
        }
    }

    private void apply(OnChange choice) {
        if (!hasScriptTo("apply")) {
            return;
        }
        if (to.waiting == null) {
            to.add(new FailOrder(
                    new MillraceException(ErrorCode.NOT_FOUND, "No version of " + name + " waits for a decision")));
        } else {
            to.call(new SupervisorAction.Choose(script(), choice));
        }
    }

    /** Refuses the order if there is none. */
    private boolean hasScriptTo(String purpose) {
        if (to.script == null) {
            to.add(new FailOrder(new MillraceException(
                    ErrorCode.NOT_FOUND,
                    "The SQL of " + name + " cannot run as it is, so there is nothing to " + purpose,
                    "Fix the file. The version that ran before it continues until then.",
                    null)));
        }
        return to.script != null;
    }

    private void answered(Call call, Answer answer) {
        if (call instanceof SupervisorAction.Plan plan) {
            planned(((SupervisorEvent.Planned) answer).script(), plan);
        } else if (call instanceof Decide decide) {
            decided(((SupervisorEvent.Decided) answer).versions(), decide);
        } else if (call instanceof SupervisorAction.Prepare prepare) {
            to.isPrepared = true;
            to.call(prepare.start());
        } else if (call instanceof Start start) {
            started(((SupervisorEvent.Started) answer).resumed(), start);
        } else if (call instanceof SupervisorAction.StartNext) {
            to.next = Objects.requireNonNull(to.next).started();
            to.call(Poll.NEXT);
        } else if (call instanceof Poll poll) {
            tick.polled(poll, answer);
        } else if (call instanceof SupervisorAction.SwitchOver) {
            tick.lookAtMain();
        } else if (call instanceof SupervisorAction.Show) {
            to.say(SupervisorText.takenOver(name, to.isBack));
            tick.lookAtMain();
        } else if (call instanceof SupervisorAction.Clear clear) {
            to.launch(clear.notice());
        } else if (call instanceof SupervisorAction.Forget) {
            to.say(name + ".sql has only definitions, so it starts no pipeline.");
            to.phase = State.FINISHED;
            to.problem = null;
        } else if (call instanceof SupervisorAction.ForgetState) {
            relaunch("");
        } else if (call instanceof SupervisorAction.WhileStopped stopped) {
            relaunch(stopped.notice());
        } else {
            granted((SupervisorAction.Request) call);
        }
    }

    private void granted(SupervisorAction.Request request) {
        to.resetAttempts();
        if (request instanceof SupervisorAction.CheckChange check) {
            to.closeAll();
            to.call(new SupervisorAction.WhileStopped(
                    check.order().whileStopped(), check.order().notice()));
        } else if (request instanceof SupervisorAction.BeforeDeciding before) {
            to.decide(Purpose.FOLLOW, before.order().notice());
        } else if (request instanceof SupervisorAction.Choose) {
            to.decide(Purpose.FOLLOW, "The new version of " + name + " runs.");
        } else {
            to.decide(Purpose.ROLL_BACK, "");
        }
    }

    private void planned(@Nullable PlannedScript planned, SupervisorAction.Plan plan) {
        boolean isSame = planned != null && to.script != null && planned.runsLike(to.script);
        boolean isFirst = to.script == null && to.fileProblem == null;
        String notice = plan.notice();
        to.script = planned;
        to.isPipeline = planned != null;
        to.fileProblem = null;
        if (planned == null) {
            to.waiting = null;
            to.closeAll();
            to.call(new SupervisorAction.Forget());
            return;
        }
        to.resetAttempts();
        if (plan.isReset()) {
            reset(notice);
        } else if (to.phase == State.STOPPED) {
            to.say((isFirst
                            ? name + " was stopped by a command."
                            : notice.isEmpty() ? name + " has a new version." : notice)
                    + " It stays stopped.");
        } else if (isSame && (to.isOpen || to.phase == State.FINISHED)) {
            if (to.next != null && to.next.problem() != null) {
                to.next = to.next.withoutFailures(to.facts);
            }
            to.say(notice.isEmpty() ? "" : name + " keeps running: the edit does not change its results.");
        } else {
            to.decide(!to.isOpen && to.main != null ? Purpose.REPLACE : Purpose.FOLLOW, notice);
        }
    }

    private void decided(Versions versions, Decide decide) {
        MillraceException reason = versions.waiting();
        to.waiting = reason == null ? null : Failures.problem(name, reason, to.facts.wallMillis(), null);
        if (to.waiting != null) {
            to.say(to.waiting.message() + ".\n" + to.waiting.hint());
        }
        switch (decide.purpose()) {
            case LAUNCH -> to.launch(versions, decide.notice());
            case REPLACE -> {
                to.wantNext(null);
                to.main = versions.next() == null ? versions.main() : versions.next();
                to.start(decide.notice(), "");
            }
            case FOLLOW -> follow(versions, decide.notice(), SupervisorText.onItsWay(name));
            case ROLL_BACK -> {
                String goes = name
                        + (versions.isUndone()
                                ? " goes back to the previous version"
                                : " goes forward to the version in its file");
                follow(versions, goes + ".", goes + ", once that version has caught up.");
            }
            case RETRY_NEXT -> retryNext(versions);
        }
    }

    /**
     * @param notice said when the wanted version takes the place of what runs
     * @param onItsWay said when it has to catch up first
     */
    private void follow(Versions versions, String notice, String onItsWay) {
        PlannedScript wanted = versions.next();
        if (!to.isOpen || !isMain(versions.main())) {
            to.launch(versions, notice);
        } else if (wanted != null && to.runsUnseen() && !to.isTakingOver) {
            // No reader sees the running version, so there is no reason to wait until it has caught up.
            to.launch(new Versions(wanted, null, versions.isUndone()), notice);
        } else {
            to.wantNext(wanted);
            to.isBack = versions.isUndone();
            to.say(wanted == null ? name + " keeps running its current version." : onItsWay);
        }
    }

    private void retryNext(Versions versions) {
        if (isMain(versions.main())) {
            to.next = versions.next() == null
                    ? null
                    : Objects.requireNonNull(to.next).decided(versions.next());
            to.isBack = versions.isUndone();
            tick.lookAtNext();
        } else {
            to.resetAttempts();
            to.launch(versions, "The new version of " + name + " runs.");
        }
    }

    private boolean isMain(PlannedScript script) {
        return to.main != null && script.runsLike(to.main);
    }

    private void started(@Nullable Resumed resumed, Start start) {
        to.opened();
        to.retries = to.retries.afterStart();
        to.say(to.waiting == null ? start.notice() : "");
        to.say(resumed == null ? "" : ResumedText.of(name, resumed));
        to.say(start.remark());
    }

    private void failed(Call call, RuntimeException failure) {
        if (call instanceof SupervisorAction.Request) {
            to.add(new FailOrder(failure));
        } else if (call instanceof SupervisorAction.Plan) {
            notPlanned(failure);
        } else if (call instanceof Decide decide) {
            notDecided(failure, decide.purpose());
        } else if (failure instanceof OutdatedDecisionException) {
            notDecided(failure, call instanceof Start ? Purpose.LAUNCH : Purpose.RETRY_NEXT);
        } else if (call instanceof SupervisorAction.Prepare prepare) {
            notStarted(failure, prepare.start());
        } else if (call instanceof Start start) {
            notStarted(failure, start);
        } else if (call instanceof SupervisorAction.StartNext && to.facts.hasOrders()) {
            to.next = Objects.requireNonNull(to.next).attempted(to.facts); // it was interrupted for an order
        } else if (call instanceof SupervisorAction.StartNext || call == Poll.NEXT) {
            to.failNext(failure, false);
            tick.lookAtMain();
        } else if (call instanceof SupervisorAction.WhileStopped) {
            to.add(new FailOrder(failure));
            relaunch("");
        } else if (call instanceof SupervisorAction.Clear
                || call instanceof SupervisorAction.Forget
                || call instanceof SupervisorAction.ForgetState) {
            failUndecided(failure);
        } else {
            to.fail(failure);
        }
    }

    private void notPlanned(RuntimeException failure) {
        to.isPipeline = true;
        to.fileProblem = Failures.problem(name, failure, to.facts.wallMillis(), null);
        if (!to.isOpen) {
            to.script = null;
        }
        if (!to.isOpen && to.phase != State.STOPPED) {
            to.fail(failure);
        } else {
            to.say(SupervisorText.of(name, to.fileProblem) + "\n"
                    + (to.isOpen ? "The previous version of " + name + " keeps running." : name + " stays stopped."));
        }
    }

    /** What runs goes on, since nothing is known that could take its place. */
    private void notDecided(RuntimeException failure, Purpose purpose) {
        if (purpose == Purpose.RETRY_NEXT) {
            to.failNext(failure, true);
            tick.lookAtMain();
        } else if (!to.isOpen) {
            failUndecided(failure);
        } else {
            to.add(new FailOrder(failure));
            if (purpose != Purpose.LAUNCH) {
                to.wantNext(script());
                to.failNext(failure, true);
            }
        }
    }

    /** The versions that were wanted before may be obsolete, so the next attempt asks again. */
    private void failUndecided(RuntimeException failure) {
        to.add(new FailOrder(failure));
        to.wantNext(null);
        to.main = null;
        to.fail(failure);
    }

    private void notStarted(RuntimeException failure, Start start) {
        String remark = to.beginsAnewFor(failure) ? "" : start.remark();
        if (to.facts.hasOrders()) { // it was interrupted for one of them
            to.phase = State.WAITING;
            to.retries = to.retries.dueAt(to.facts.monotonicMillis());
        } else {
            to.fail(failure);
        }
        to.say(remark);
    }

    private PlannedScript script() {
        return Objects.requireNonNull(to.script);
    }
}
