package io.millrace.backbone;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Syncs for many requests at once. Those that arrive during a sync form the next group, in which each log is synced once. So a lone request
 * waits for one sync, and the number of syncs does not grow with the number of clients. Thread-safe.
 *
 * @param <L> a log
 */
final class GroupSync<L> {
    private final Executor executor;
    private final Predicate<L> sync;
    private List<Waiter<L>> waiting = new ArrayList<>();
    private boolean isRunning;

    private record Waiter<L>(Collection<L> logs, Consumer<Boolean> then) {}

    /** @param sync brings all that a log has to the disk; false if that failed. It must not throw */
    GroupSync(Executor executor, Predicate<L> sync) {
        this.executor = executor;
        this.sync = sync;
    }

    /**
     * Returns at once.
     *
     * @param then is told whether the disk has all that the logs have now. It must not block or throw
     */
    void after(Collection<L> logs, Consumer<Boolean> then) {
        synchronized (this) {
            waiting.add(new Waiter<>(logs, then));
            if (isRunning) {
                return;
            }
            isRunning = true;
        }
        executor.execute(this::run);
    }

    private void run() {
        for (List<Waiter<L>> group = nextGroup(); !group.isEmpty(); group = nextGroup()) {
            Map<L, Boolean> synced = new HashMap<>();
            for (Waiter<L> waiter : group) {
                waiter.then().accept(waiter.logs().stream().allMatch(log -> synced.computeIfAbsent(log, sync::test)));
            }
        }
    }

    private synchronized List<Waiter<L>> nextGroup() {
        List<Waiter<L>> group = waiting;
        waiting = new ArrayList<>();
        isRunning = !group.isEmpty();
        return group;
    }
}
