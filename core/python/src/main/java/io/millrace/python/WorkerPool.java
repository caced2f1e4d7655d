package io.millrace.python;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.Threads;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.spill.ContainerMemory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The workers of one module, which all pipelines and queries of the process share. They start on demand. One stays while the pool has a user, and
 * a little longer, so that planning, running and the next query import a model only once. Thread-safe.
 */
final class WorkerPool implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WorkerPool.class);
    private static final ContainerMemory CONTAINER = ContainerMemory.ofProcess();
    private static final long CHECK_MILLIS = 100;
    private static final long MAX_IDLE_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long MAX_UNUSED_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final ScheduledExecutorService WATCHDOG = Threads.timerOnDemand("millrace-python-watchdog");

    /** Also the lock for the fields of all pools. */
    private static final Map<Key, WorkerPool> POOLS = new HashMap<>();

    private final Key key;
    private final Semaphore permits;
    private final List<PythonWorker> workers = new ArrayList<>();

    /** The most recently used first. */
    private final Deque<PythonWorker> idle = new ArrayDeque<>();

    private int users;

    private record Key(PythonModule module, PythonLimits limits) {}

    private WorkerPool(Key key) {
        this.key = key;
        this.permits = new Semaphore(key.limits().workers(), true);
    }

    /** The caller closes the result exactly once. */
    static WorkerPool open(PythonModule module, PythonLimits limits) {
        synchronized (POOLS) {
            WorkerPool pool = POOLS.computeIfAbsent(new Key(module, limits), key -> {
                WorkerPool created = new WorkerPool(key);
                created.scheduleCheck();
                return created;
            });
            pool.users++;
            return pool;
        }
    }

    /** See {@link PythonWorker#send}. */
    PythonWorker.Reply send(ObjectNode request, List<ByteBuffer> body, Duration timeout)
            throws PythonWorker.LostException {
        try {
            permits.acquire();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw stopped(e);
        }
        PythonWorker worker = null;
        boolean isReusable = false;
        try {
            worker = takeIdle();
            if (worker == null) {
                worker = start();
                worker.load();
            }
            PythonWorker.Reply reply = worker.send(request, body, timeout);
            isReusable = true;
            return reply;
        } catch (PythonWorker.LostException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw stopped(e);
            }
            logReplacement(String.valueOf(e.getMessage()));
            throw e;
        } finally {
            if (worker != null) {
                release(worker, isReusable);
            }
            permits.release();
        }
    }

    private static MillraceException stopped(Exception cause) {
        return new MillraceException(
                ErrorCode.UNAVAILABLE, "A Python function was stopped before it had answered", null, cause);
    }

    private void logReplacement(String reason) {
        LOG.warn("A Python worker for {} {}, and is replaced.", key.module().name(), reason);
    }

    private @Nullable PythonWorker takeIdle() {
        synchronized (POOLS) {
            while (!idle.isEmpty() && !idle.element().isAlive()) {
                logReplacement(idle.element().end());
                release(idle.remove(), false);
            }
            return idle.poll();
        }
    }

    private PythonWorker start() {
        PythonWorker worker = new PythonWorker(key.module(), key.limits());
        synchronized (POOLS) {
            workers.add(worker);
        }
        return worker;
    }

    private void release(PythonWorker worker, boolean isReusable) {
        synchronized (POOLS) {
            if (isReusable) {
                idle.addFirst(worker);
            } else {
                workers.remove(worker);
                worker.close();
            }
        }
    }

    private void scheduleCheck() {
        var unused = WATCHDOG.schedule(this::check, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void check() {
        List<PythonWorker> running;
        synchronized (POOLS) {
            if (users == 0 && workers.isEmpty()) {
                POOLS.remove(key);
                return;
            }
            scheduleCheck();
            while (idle.size() > (users == 0 ? 0 : 1)
                    && idle.getLast().idleNanos() > (users == 0 ? MAX_UNUSED_NANOS : MAX_IDLE_NANOS)) {
                release(idle.removeLast(), false);
            }
            running = List.copyOf(workers);
        }
        running.forEach(PythonWorker::enforceLimits);
        if (CONTAINER.isLimited() && !running.isEmpty()) {
            PythonWorker.enforce(CONTAINER, allWorkers());
        }
    }

    private static List<PythonWorker> allWorkers() {
        synchronized (POOLS) {
            return POOLS.values().stream()
                    .flatMap(pool -> pool.workers.stream())
                    .toList();
        }
    }

    @Override
    public void close() {
        synchronized (POOLS) {
            users--;
        }
    }
}
