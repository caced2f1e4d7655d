package io.millrace.connect.cdc;

import java.lang.reflect.Field;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread on which a Debezium task reads. Stopping the task interrupts it once. An aborted snapshot handles that interrupt and
 * then enqueues a last event, which blocks forever if the queue is full. Debezium has no API for this, hence the reflection.
 */
final class CoordinatorThread {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorThread.class);
    private static final long RETRY_MILLIS = 100;

    private final ExecutorService executor;

    private CoordinatorThread(ExecutorService executor) {
        this.executor = executor;
    }

    /** Call before the task stops. Null if the task has no such thread. */
    static @Nullable CoordinatorThread of(Object task) {
        try {
            Object coordinator = field(task, "coordinator");
            return coordinator != null && field(coordinator, "executor") instanceof ExecutorService executor
                    ? new CoordinatorThread(executor)
                    : null;
        } catch (ReflectiveOperationException e) {
            LOG.debug("This version of Debezium has no known coordinator thread.", e);
            return null;
        }
    }

    static @Nullable Object field(Object owner, String name) throws ReflectiveOperationException {
        for (Class<?> type = owner.getClass(); type != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (field.getName().equals(name)) {
                    field.setAccessible(true);
                    return field.get(owner);
                }
            }
        }
        throw new NoSuchFieldException(name);
    }

    /** Interrupts the thread until it has ended. */
    void end() {
        try {
            do {
                executor.shutdownNow();
            } while (!executor.awaitTermination(RETRY_MILLIS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
