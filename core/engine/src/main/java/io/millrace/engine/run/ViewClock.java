package io.millrace.engine.run;

import io.millrace.dataflow.Source;
import io.millrace.engine.align.AcknowledgedInput;
import io.millrace.engine.align.Cut;
import io.millrace.engine.align.Member;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The time by which a pipeline judges conditions on the clock. It never passes the time up to which the sources are known to be complete.
 *
 * <p>It moves only on demand. When a condition is due to change, it starts an {@link InputProbe}. The epoch that has
 * taken all of the answer runs at its time. So a quiet source lets the clock advance, and one that is behind or
 * unreachable does not. Used by the epoch loop's thread.
 */
@NullMarked
final class ViewClock implements AutoCloseable {

    /** Between two probes, unless a read waits. Each probe of a database writes to its log. */
    private static final long PROBE_INTERVAL_MILLIS = 100;

    /** Results are withheld while they lack a change of time that is older than this. */
    private static final long TOLERANCE_MILLIS = 250;

    /** A probe that took longer than this, and than twice the last one, may precede the input that came with it by as much. */
    private static final long PROMPT_MILLIS = 1_000;

    private final List<Source> sources;
    private final Member member;
    private final InstantSource machine;
    private final InputProbe<AcknowledgedInput> probe;

    private long requestedMillis = Long.MIN_VALUE / 2;
    private long lastDurationMillis;
    /** Whether the clock was set without a probe. */
    private boolean isUnconfirmed;
    /** Whether a probe has set the clock for the running epoch. */
    private boolean isConfirmedNow;

    private @Nullable Cut lastCut;

    /**
     * @param isUnconfirmed whether the clock may have run without regard to the sources, so that the next results have to wait for a probe
     * @param wake has the epoch loop take a step
     */
    ViewClock(
            String pipeline, Graph graph, Member member, InstantSource machine, boolean isUnconfirmed, Runnable wake) {
        this.isUnconfirmed = isUnconfirmed;
        this.sources =
                graph.sources().stream().map(GraphNode.SourceNode::source).toList();
        this.member = member;
        this.machine = machine;
        this.probe = new InputProbe<>(pipeline, machine, member::acknowledgedInput, wake);
    }

    /**
     * Starts a probe if one is due.
     *
     * @param timerMillis when the results next change by time alone
     * @return how long it is until this has to be called again without a wake-up
     */
    long probeIfDue(long timerMillis, boolean hasCaughtUp) {
        if (probe.isOpen() || lastCut == null || !hasCaughtUp) {
            return probe.answer() == null ? Long.MAX_VALUE : AlignedCuts.LOOK_MILLIS;
        } else if (timerMillis == Long.MAX_VALUE && !isUnconfirmed) {
            return Long.MAX_VALUE;
        }
        long now = machine.millis();
        long dueMillis = isUnconfirmed ? now : timerMillis;
        if (dueMillis <= now && requestedMillis <= now && !member.needsNewestEvents()) {
            dueMillis = requestedMillis + PROBE_INTERVAL_MILLIS;
        }
        if (dueMillis > now) {
            return dueMillis - now;
        }
        requestedMillis = now;
        probe.start();
        return Long.MAX_VALUE;
    }

    /** The pipeline has taken all input of this cut. */
    void reached(Cut cut) {
        lastCut = cut;
    }

    /** Whether an epoch would move the clock. */
    boolean canAdvance() {
        InputProbe.Answer<AcknowledgedInput> answer = probe.answer();
        return answer != null
                && lastCut != null
                && answer.ends().isIncludedIn(lastCut)
                && sources.stream().allMatch(source -> source.waitingFor() == null);
    }

    /** The clock for the next epoch. */
    long next(long lastMillis, long processingTimeMillis) {
        InputProbe.Answer<AcknowledgedInput> answer = probe.answer();
        isConfirmedNow = false;
        if (lastMillis == Long.MIN_VALUE) {
            isUnconfirmed = true;
            return processingTimeMillis;
        } else if (answer == null || !canAdvance()) {
            return lastMillis;
        }
        long durationMillis = machine.millis() - answer.atMillis();
        isConfirmedNow = durationMillis <= Math.max(PROMPT_MILLIS, 2 * lastDurationMillis);
        isUnconfirmed &= !isConfirmedNow;
        lastDurationMillis = durationMillis;
        probe.end();
        return Math.max(lastMillis, Math.min(processingTimeMillis, answer.atMillis()));
    }

    /** Whether the results of the running epoch lack a change that time has brought, or have one that the sources may contradict. */
    boolean isBehind(long timerMillis, long processingTimeMillis) {
        return !isConfirmedNow && (isUnconfirmed || timerMillis <= processingTimeMillis - TOLERANCE_MILLIS);
    }

    @Override
    public void close() {
        probe.close();
    }
}
