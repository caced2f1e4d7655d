package io.millrace.engine.run;

import io.millrace.dataflow.EpochInputs;
import io.millrace.dataflow.Steps;
import io.millrace.engine.delivery.DeliveryRecord;
import io.millrace.engine.delivery.Destination;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.journal.RowJournal;
import io.millrace.engine.recovery.Frontier;
import io.millrace.engine.recovery.InputProgress;
import io.millrace.engine.recovery.Transition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a pipeline from the start of a version to its ordinary epochs. Each step is left out where there is nothing to do:
 *
 * <ol>
 *   <li>State that was forked from another version fills the new operators and tables ({@link Transition.Fill}).
 *   <li>Input is read up to where the version before stopped, while the logs that it wrote are held back ({@link BoundedCuts}).
 *   <li>Once the pipeline has caught up, keyed destinations get the difference ({@link Corrections}).
 *   <li>Served tables that show another version get theirs, in one commit ({@link TableReplacement}).
 * </ol>
 *
 * A {@linkplain Outputs.WarmUp warm-up} stays in the second step, and follows the version that runs. Later it refills the destinations that
 * have {@link LostRows}. Used by the epoch loop's thread.
 */
final class Switchover implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Switchover.class);
    private static final long FOLLOW_MILLIS = 200;

    /** A warm-up that takes no longer than this to reach its predecessor can replace it. */
    private static final long WARM_MILLIS = 2_000;

    private final SinkHolds holds;
    private final SinkJournals journals;
    private final TableReplacement replacement;
    private final LostRows lost;
    private final EpochInputs inputs;
    private final BoundedCuts bounded;
    private final boolean hadBounds;
    private final @Nullable Outputs outputs;
    private final Outputs.@Nullable WarmUp warmUp;

    /** The tables whose bound moves with the predecessor. */
    private final Set<String> following = new TreeSet<>();

    private Map<String, Frontier> followed = Map.of();
    private long followedMillis;
    private boolean hasReachedFollowed;
    private volatile boolean isWarm;
    private @Nullable Corrections corrections;
    private volatile boolean isRefilling;

    Switchover(
            Graph graph,
            LastingState state,
            BoundedCuts bounded,
            TableReplacement replacement,
            LostRows lost,
            @Nullable Outputs outputs) {
        this.lost = lost;
        this.holds = state.holds();
        this.journals = state.journals();
        this.replacement = replacement;
        this.inputs = state.inputs();
        this.bounded = bounded;
        this.outputs = outputs;
        this.warmUp = outputs == null ? null : outputs.warmUp();
        Map<String, DeliveryRecord> logs = holds.pending(Destination.Kind.LOG);
        logs.forEach((table, record) -> bounded.bound(table, Objects.requireNonNull(record.progress())));
        if (warmUp != null) {
            following.addAll(warmUp.logs());
            if (warmUp.isTrial()) {
                graph.sinks().forEach(sink -> following.add(sink.table()));
            }
            following.removeAll(logs.keySet());
        }
        this.hadBounds = isBounded();
        if (hadBounds) {
            bounded.prepare();
        }
    }

    /** Whether epochs are cut by {@link #nextBounded}, and not by the project's timeline. */
    boolean isBounded() {
        return !bounded.isEmpty() || !following.isEmpty();
    }

    /** Whether it was bounded at the start. From any thread. */
    boolean hadBounds() {
        return hadBounds;
    }

    /** Whether a warm-up with bounds has come close to its predecessor. From any thread. */
    boolean isWarm() {
        return isWarm;
    }

    /** Whether a destination still lacks results. From any thread. */
    boolean isPending() {
        return isSwitching() || isRefilling || lost.isAnyDue();
    }

    private boolean isSwitching() {
        return warmUp == null && (holds.isAnyPending() || !replacement.isShown());
    }

    LostRows lostRows() {
        return lost;
    }

    TableReplacement replacement() {
        return replacement;
    }

    /**
     * Renumbers the epochs of an unfinished fill if a power failure has left a gap.
     *
     * @param last the last epoch in the state
     */
    void resume(long last, long next) throws IOException {
        Transition.Fill fill = holds.transition().fill();
        if (fill != null && last < fill.lastEpoch() && next != last + 1) {
            List<Long> epochs = new ArrayList<>(fill.epochs());
            epochs.removeIf(epoch -> epoch > last);
            LongStream.range(next, next + fill.epochs().size() - epochs.size()).forEach(epochs::add);
            holds.replace(holds.transition().withFill(fill.withEpochs(epochs)));
        }
    }

    /** What has to be done after an epoch. {@link Phase#REPLACING} has further conditions, see {@link TableReplacement#isDue}. */
    Phase phase(long epoch, boolean hasCaughtUp) {
        Transition.Fill fill = holds.transition().fill();
        if (fill != null && epoch < fill.lastEpoch()) {
            return Phase.FILLING;
        } else if (isSwitching() && !bounded.reached().isEmpty()) {
            return Phase.RELEASING;
        } else if (isBounded()) {
            return Phase.BOUNDED;
        }
        if (!isSwitching()) {
            return isPending() ? Phase.REFILLING : Phase.RUNNING;
        } else if (!hasCaughtUp) {
            return Phase.RUNNING;
        }
        return holds.isAnyPending() ? Phase.CORRECTING : Phase.REPLACING;
    }

    /**
     * A step of a phase that takes no input. To be called when all epochs so far have arrived.
     *
     * @return what to deliver with an epoch without input; null if none is needed
     */
    @Nullable
    List<Dataflow.Staged> step(Phase phase, long epoch) throws IOException {
        if (phase == Phase.FILLING) {
            return List.of();
        } else if (phase == Phase.REPLACING) {
            return replacement.step(epoch);
        } else if (phase == Phase.REFILLING) {
            return refill();
        } else if (phase == Phase.RELEASING) {
            Set<String> reached = bounded.reached();
            release(reached, epoch);
            bounded.remove(reached);
            return null;
        }
        Map<String, DeliveryRecord> keyed = holds.pending(Destination.Kind.KEYED);
        List<Dataflow.Staged> rows = (corrections == null ? beginCorrections(keyed, epoch) : corrections).next();
        if (!rows.isEmpty()) {
            holds.invalidateMirror();
            return rows;
        }
        closeCorrections();
        release(keyed.keySet(), epoch);
        for (String table : keyed.keySet()) {
            journals.recall(table, RowJournal.ALL);
        }
        journals.resume();
        return null;
    }

    private @Nullable List<Dataflow.Staged> refill() throws IOException {
        if (corrections == null) {
            isRefilling = true;
            journals.pause();
            corrections = new Corrections(journals);
            for (String table : lost.beginRefill()) {
                if (!journals.journal(table).isComplete()) {
                    LOG.warn(
                            "Table {} is older than its journal, so only 'millrace reset --resend' writes all its rows.",
                            table);
                }
                corrections.addAllRows(table);
            }
        }
        List<Dataflow.Staged> rows = corrections.next();
        if (!rows.isEmpty()) {
            return rows;
        }
        closeCorrections();
        lost.endRefill();
        journals.resume();
        isRefilling = false;
        return null;
    }

    private Corrections beginCorrections(Map<String, DeliveryRecord> keyed, long epoch) throws IOException {
        journals.pause();
        Corrections begun = new Corrections(journals);
        corrections = begun;
        for (Destination destination : Objects.requireNonNull(outputs).destinations()) {
            DeliveryRecord record = keyed.get(destination.table());
            if (record != null) {
                begun.add(destination, record, outputs.delivered());
            }
        }
        holds.open(keyed.keySet(), epoch);
        return begun;
    }

    private void release(Set<String> tables, long epoch) throws IOException {
        inputs.sync();
        Steps.done("switchover reached");
        holds.release(tables, epoch);
        Steps.done("switchover released");
    }

    AlignedCuts.Step nextBounded(long nowMillis) {
        if (warmUp != null && !following.isEmpty()) {
            follow(warmUp, nowMillis);
        }
        AlignedCuts.Step step = bounded.next(nowMillis);
        if (warmUp != null && !hasReachedFollowed && !bounded.reached().isEmpty()) {
            hasReachedFollowed = true;
            isWarm |= nowMillis - followedMillis <= WARM_MILLIS || !following.containsAll(bounded.reached());
        }
        return step;
    }

    private void follow(Outputs.WarmUp run, long nowMillis) {
        if (followedMillis == 0 || (hasReachedFollowed && nowMillis - followedMillis >= FOLLOW_MILLIS)) {
            InputProgress progress = run.predecessor().get();
            if (followedMillis != 0 && progress.sources().equals(followed)) {
                isWarm = true;
            } else {
                following.forEach(table -> bounded.bound(table, progress));
                hasReachedFollowed = false;
            }
            followed = progress.sources();
            followedMillis = nowMillis;
        }
    }

    @Override
    public void close() {
        replacement.close();
        closeCorrections();
    }

    private void closeCorrections() {
        try {
            if (corrections != null) {
                corrections.close();
            }
        } catch (IOException e) {
            LOG.debug("Temporary files of a switchover remain.", e);
        }
        corrections = null;
    }
}
