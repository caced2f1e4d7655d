package io.millrace.server.change;

import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.Removal;
import io.millrace.app.pipeline.RemovedStates;
import io.millrace.data.MillraceException;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.server.project.Notices;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Deletes the state of a removed pipeline when it has been kept for long enough. Used by the thread that follows the SQL files, except for
 * {@link #expiresMillis}.
 */
public final class StateExpiry {
    /** State has to be due for this long by the monotonic clock, so that a jump of the wall clock deletes nothing. Also the pause after a failure. */
    private static final long GRACE_MILLIS = TimeUnit.MINUTES.toMillis(10);

    private final PipelineStates states;
    private final RemovedStates removed;
    private final long retentionMillis;
    private final Notices notices;

    /** By pipeline, whether its manifest was last told that it is removed. */
    private final Map<String, Boolean> marked = new HashMap<>();
    /** The removals whose state has not been deleted. */
    private final Map<String, Removal> kept = new HashMap<>();
    /** By pipeline, the monotonic time from which its state may be deleted. */
    private final Map<String, Long> deletableNanos = new HashMap<>();

    private final Set<String> reported = new HashSet<>();

    public StateExpiry(PipelineStates states, RemovedStates removed, Duration retention, Notices notices) {
        this.states = states;
        this.removed = removed;
        this.retentionMillis = retention.toMillis();
        this.notices = notices;
    }

    public long expiresMillis(Removal removal) {
        return removal.sinceMillis() + retentionMillis;
    }

    /** @param statuses of the project's pipelines */
    public void look(
            Predicate<String> isRemoved, Supplier<List<PipelineStatus>> statuses, long nowMillis, long nowNanos) {
        List<String> stored = states.pipelines();
        marked.keySet().retainAll(stored);
        kept.keySet().retainAll(stored);
        stored.forEach(name -> mark(name, isRemoved.test(name), nowMillis));
        boolean isSettled = kept.values().stream().anyMatch(removal -> expiresMillis(removal) <= nowMillis)
                && statuses.get().stream().allMatch(StateExpiry::isSettled);
        List<String> due = kept.entrySet().stream()
                .filter(each -> isSettled && expiresMillis(each.getValue()) <= nowMillis)
                .map(Map.Entry::getKey)
                .toList();
        deletableNanos.keySet().retainAll(due);
        long graceNanos = TimeUnit.MILLISECONDS.toNanos(Math.min(GRACE_MILLIS, retentionMillis));
        for (String name : due) {
            if (nowNanos - deletableNanos.computeIfAbsent(name, first -> nowNanos + graceNanos) >= 0) {
                delete(name, nowNanos);
            }
        }
    }

    /** Any other pipeline may yet start from the state of a removed one, or be a broken file that still defines it. */
    private static boolean isSettled(PipelineStatus status) {
        return status.problem() == null
                && status.next() == null
                && Set.of(PipelineStatus.State.RUNNING, PipelineStatus.State.FINISHED, PipelineStatus.State.STOPPED)
                        .contains(status.state());
    }

    private void mark(String name, boolean isRemoved, long nowMillis) {
        if (Boolean.valueOf(isRemoved).equals(marked.get(name))) {
            return;
        }
        kept.remove(name);
        marked.remove(name);
        try {
            if (isRemoved) {
                removed.markRemoved(name, nowMillis);
                Removal removal = removed.find(name);
                if (removal != null && !removal.isStateDeleted()) {
                    kept.put(name, removal);
                }
            } else {
                removed.markDefined(name);
            }
            marked.put(name, isRemoved);
        } catch (MillraceException e) {
            if (isRemoved) { // the start of any other pipeline reports its own folder
                report(name, e);
            }
        }
    }

    private void delete(String name, long nowNanos) {
        try {
            removed.deleteState(name);
            kept.remove(name);
            reported.remove(name);
            notices.say(name, "The state of the removed pipeline " + name + " has expired, and was deleted.");
        } catch (MillraceException e) {
            deletableNanos.put(name, nowNanos + TimeUnit.MILLISECONDS.toNanos(GRACE_MILLIS));
            report(name, e);
        }
    }

    private void report(String name, MillraceException failure) {
        if (reported.add(name)) {
            notices.say(
                    name,
                    "The state of the removed pipeline " + name + " cannot expire: " + failure.getMessage()
                            + ". If you no longer need it, stop the server and delete "
                            + states.root().resolve(name) + ".");
        }
    }
}
