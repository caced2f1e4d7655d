package io.millrace.server.supervisor;

import io.millrace.planner.result.PlannedScript;
import io.millrace.serve.pipeline.PipelineStatus.State;
import io.millrace.server.supervisor.SupervisorAction.Poll;
import io.millrace.server.supervisor.SupervisorAction.Purpose;
import io.millrace.server.supervisor.SupervisorEvent.Answer;
import java.util.Objects;

/** The part of {@link SupervisorMachine} that acts without an order: it looks at the next version, and then at the main one. */
final class SupervisorTick {
    private static final long PROBE_INTERVAL_MILLIS = 1_000;

    private final SupervisorTransition to;

    SupervisorTick(SupervisorTransition to) {
        this.to = to;
    }

    void lookAtNext() {
        NextVersion next = to.next;
        // One switch at a time: only the version before the shown one keeps its rows.
        if (next == null || to.runsUnseen()) {
            lookAtMain();
        } else if (next.isOpen()) {
            to.call(Poll.NEXT);
        } else if (!next.isDue(to.facts) || (next.isUndecided() && to.script == null)) {
            lookAtMain();
        } else if (next.isUndecided()) {
            to.next = next.attempted(to.facts);
            to.decide(Purpose.RETRY_NEXT, "");
        } else {
            to.next = next.attempted(to.facts);
            to.call(new SupervisorAction.StartNext(next.script()));
        }
    }

    void lookAtMain() {
        long now = to.facts.monotonicMillis();
        Long probedMillis = to.retries.probedMillis();
        if (to.isOpen && to.isTakingOver && to.facts.isShown()) {
            to.isTakingOver = false;
            to.call(new SupervisorAction.Show(Objects.requireNonNull(to.main)));
        } else if (to.isOpen) {
            to.call(Poll.MAIN);
        } else if (to.phase == State.WAITING && now >= to.retries.dueMillis()) {
            retry();
        } else if (to.phase == State.WAITING && probedMillis != null && now - probedMillis >= PROBE_INTERVAL_MILLIS) {
            to.call(Poll.DEPENDENCIES);
        }
    }

    void polled(Poll poll, Answer answer) {
        boolean isReady = answer instanceof SupervisorEvent.Ready;
        if (answer instanceof SupervisorEvent.Finished finished) {
            to.closeMain();
            to.say(SupervisorText.end(to.name, finished.summary()));
            to.phase = State.FINISHED;
        } else if (poll == Poll.NEXT && isReady) {
            handOver();
        } else if (poll == Poll.NEXT) {
            lookAtMain();
        } else if (poll == Poll.DEPENDENCIES && isReady) {
            retry();
        } else if (poll == Poll.DEPENDENCIES) {
            to.retries = to.retries.probedAt(to.facts.monotonicMillis());
        }
    }

    /** Ends the main version for the one that has caught up with it. */
    private void handOver() {
        PlannedScript successor = Objects.requireNonNull(to.next).script();
        to.closeMain();
        to.add(SupervisorAction.Handle.PROMOTE_NEXT);
        to.next = null;
        to.main = successor;
        to.opened();
        to.isTakingOver = true;
        to.call(new SupervisorAction.SwitchOver(successor));
    }

    private void retry() {
        String notice = to.name + " was started again after its failure.";
        if (to.script == null && to.file != null) {
            to.plan(false, notice);
        } else if (to.main == null) {
            to.launch(notice);
        } else {
            to.start(notice, "");
        }
    }
}
