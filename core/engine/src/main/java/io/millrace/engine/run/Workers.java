package io.millrace.engine.run;

import io.millrace.base.Job;
import io.millrace.base.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks of a level, on the caller's thread and on as many of the scheduler's as are free. A task has a
 * home, where it runs first of all, so that its state stays in the caches of one core; who is done with its own takes over
 * those of others. Tasks of a level touch nothing in common.
 */
final class Workers implements AutoCloseable {
    private final List<Job> helpers = new ArrayList<>();
    private volatile @Nullable Level level;

    /** A task, and the number that says which worker is its home: the same in every epoch. */
    record Homed(int number, Runnable task) {}

    /** The tasks of one level, and how far they have come. */
    private static final class Level {
        final List<Homed> tasks;
        final int workers;
        final AtomicIntegerArray started;
        final CountDownLatch left;
        final AtomicReferenceArray<@Nullable Throwable> failures;

        Level(List<Homed> tasks, int workers) {
            this.tasks = tasks;
            this.workers = workers;
            this.started = new AtomicIntegerArray(tasks.size());
            this.left = new CountDownLatch(tasks.size());
            this.failures = new AtomicReferenceArray<>(tasks.size());
        }

        /** Runs tasks until none is left to start: a worker's own, then others from the end, which their owners reach last. */
        void help(int worker) {
            for (int i = 0; i < tasks.size(); i++) {
                if (tasks.get(i).number() % workers == worker) {
                    tryRun(i);
                }
            }
            for (int i = tasks.size() - 1; i >= 0; i--) {
                tryRun(i);
            }
        }

        private void tryRun(int i) {
            if (started.get(i) != 0 || !started.compareAndSet(i, 0, 1)) {
                return;
            }
            try {
                tasks.get(i).task().run();
            } catch (RuntimeException | Error e) {
                failures.set(i, e);
            } finally {
                left.countDown();
            }
        }
    }

    /** @param count number of workers, the caller included */
    Workers(String name, int count) {
        for (int i = 1; i < count; i++) {
            int worker = i;
            helpers.add(Scheduler.EPOCHS
                    .add(name + "-worker-" + i, () -> help(worker))
                    .withBacklogIf(() -> true));
        }
    }

    boolean isParallel() {
        return !helpers.isEmpty();
    }

    /** Runs all tasks and returns when they are done; throws what the first of them that failed has thrown. */
    void run(List<Homed> tasks) {
        Level current = new Level(tasks, helpers.size() + 1);
        level = current;
        helpers.forEach(Job::wakeInParallel);
        current.help(0);
        awaitUninterruptibly(current.left);
        level = null;
        for (int i = 0; i < tasks.size(); i++) {
            Throwable failure = current.failures.get(i);
            if (failure instanceof RuntimeException e) {
                throw e;
            } else if (failure instanceof Error e) {
                throw e;
            }
        }
    }

    /** An epoch is never left half done: an interrupt is kept for later. */
    private static void awaitUninterruptibly(CountDownLatch latch) {
        boolean interrupted = false;
        while (true) {
            try {
                latch.await();
                break;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private long help(int worker) {
        Level current = level;
        if (current != null) {
            current.help(worker);
        }
        return Scheduler.NEVER;
    }

    @Override
    public void close() {
        helpers.forEach(Job::close);
    }
}
