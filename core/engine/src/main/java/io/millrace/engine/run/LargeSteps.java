package io.millrace.engine.run;

import io.millrace.engine.align.Cut;
import io.millrace.engine.epoch.EpochRecord;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The admission and the progress of a pipeline's long work. Used by the epoch loop's thread, except for {@link #describe}. */
@NullMarked
final class LargeSteps {
    /** Shorter work is not reported. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final SourceFeeds feeds;
    private final StepAdmission.Ticket ticket;
    private volatile @Nullable Progress progress;
    private boolean isQueued;
    private long askedNanos;

    /** @param unit the plural of what is counted */
    record Progress(String activity, String unit, long done, long total, long beganNanos) {
        Progress pausedFor(long nanos) {
            return new Progress(activity, unit, done, total, beganNanos + nanos);
        }

        String describe(long nowNanos) {
            String count = String.format(Locale.ROOT, "%s: %,d of %,d %s", activity, done, total, unit);
            if (done == 0) {
                return count + ".";
            }
            long seconds = (long) Math.ceil((nowNanos - beganNanos) / 1e9 * (total - done) / done);
            return count + ", about " + (seconds < 120 ? seconds + " s" : seconds / 60 + " min") + " left.";
        }
    }

    LargeSteps(SourceFeeds feeds, StepAdmission.Ticket ticket) {
        this.feeds = feeds;
        this.ticket = ticket;
    }

    /** Whether the readers may continue toward a cut. */
    boolean admits(Cut cut) {
        CutInput.Rest rest = feeds.rest(cut);
        long now = System.nanoTime();
        Progress before = progress;
        if (before != null && isQueued) {
            progress = before.pausedFor(now - askedNanos);
        }
        askedNanos = now;
        isQueued = !ticket.tryReserve(rest.bytes());
        if (isQueued) {
            feeds.changeInput(CutInput::pause);
            return false;
        }
        if (progress != null || rest.bytes() > StepAdmission.SMALL_STEP_BYTES) {
            update("Loading", "rows", rest.positions());
        }
        return true;
    }

    /** Whether the first of these epochs may be read again.  */
    boolean admitsReplay(Queue<EpochRecord> epochs) {

        update("Recovering", "epochs", epochs.size());
        return ticket.tryReserve(Math.min(StepAdmission.MAX_STEP_BYTES, feeds.bytesToTakeAgain(epochs.element())));
    }

    private void update(String activity, String unit, long left) {
        Progress before = progress;
        if (before == null) {
            progress = new Progress(activity, unit, 0, left, System.nanoTime());
        } else if (before.total - left > before.done) {
            progress = new Progress(activity, unit, before.total - left, before.total, before.beganNanos);
            ticket.advance();
        }
    }

    /** Follows each epoch of a step. */
    void ran(AlignedCuts.Step step, Dataflow dataflow) {
        if (step.cut() != null) {
            end();
        } else if (progress != null) {
            long rows = step.taken().batches().stream()
                    .mapToLong(each -> each.batch().rowCount())
                    .sum();
            boolean hasSpilled = dataflow.stateMemory().hasSpilled();
            feeds.changeInput(input -> input.ranPart(rows, dataflow.watch().revisedRows(), hasSpilled));
        }
    }

    void caughtUp() {
        feeds.changeInput(input -> input.setFirstLoad(false));
        ticket.caughtUp();
    }

    /** The step or the replay is complete, or was given up. */
    void end() {
        progress = null;
        ticket.release();
    }

    /** A sentence for the pipeline's status; null if there is no such work. */
    @Nullable
    String describe() {
        List<String> ahead = ticket.waitingFor();
        if (!ahead.isEmpty()) {
            return "Queued for memory behind " + String.join(", ", ahead) + ".";
        }
        Progress known = progress;
        long now = System.nanoTime();
        return known == null || known.total == 0 || now - known.beganNanos < QUIET_NANOS ? null : known.describe(now);
    }
}
