package io.millrace.base;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * Creates threads. Each has a name and an explicit daemon flag, and logs an exception that ends it.
 *
 * <p>Use daemon threads: Millrace can be embedded, and must not keep its host's JVM alive.
 */
public final class Threads {
    private Threads() {}

    /** A daemon thread that is not started yet. */
    public static Thread daemon(String name, Runnable task) {
        return create(name, task, true, 0);
    }

    /** A daemon thread with a stack of the given size, not started yet. */
    public static Thread daemon(String name, long stackBytes, Runnable task) {
        return create(name, task, true, stackBytes);
    }

    /** Starts a daemon thread. */
    public static Thread startDaemon(String name, Runnable task) {
        Thread thread = daemon(name, task);
        thread.start();
        return thread;
    }

    /** Waits for a thread to end, for a caller that cannot throw. An interrupt ends the wait too, and remains set. 0 is no limit. */
    public static void join(Thread thread, long millis) {
        try {
            thread.join(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** A thread that the JVM waits for, such as a shutdown hook; not started yet. */
    public static Thread nonDaemon(String name, Runnable task) {
        return create(name, task, false, 0);
    }

    /** Creates the daemon threads of an executor, all with the same name. */
    public static ThreadFactory daemonFactory(String name) {
        return task -> daemon(name, task);
    }

    /** An executor that needs no shutdown, for a static field: its daemon threads end when they have been idle for a second. */
    public static Executor onDemand(String name, int maxThreads) {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                maxThreads, maxThreads, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), daemonFactory(name));
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /** A timer that needs no shutdown, for a static field: its daemon thread ends a second after the last task has run or been cancelled. */
    public static ScheduledExecutorService timerOnDemand(String name) {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, daemonFactory(name));
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(1, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
        return timer;
    }

    @SuppressWarnings("ThreadPriorityCheck") // it would inherit the low priority of a backlog's thread
    private static Thread create(String name, Runnable task, boolean daemon, long stackBytes) {
        Thread thread = new Thread(null, task, name, stackBytes) {
            @Override
            @SuppressWarnings("UnsynchronizedOverridesSynchronized") // another thread may need the monitor
            public void start() {
                ThreadPriorities.runAtNormal(super::start);
            }
        };
        thread.setPriority(Thread.NORM_PRIORITY);
        thread.setDaemon(daemon);
        thread.setUncaughtExceptionHandler(Threads::report);
        return thread;
    }

    /** Logs the failure, and passes it on to the default handler if the host application has installed one. */
    static void report(Thread thread, Throwable failure) {
        try {
            LoggerFactory.getLogger(Threads.class)
                    .error("Thread '{}' ended with an uncaught exception.", thread.getName(), failure);
        } finally {
            Thread.UncaughtExceptionHandler host = Thread.getDefaultUncaughtExceptionHandler();
            if (host != null) {
                host.uncaughtException(thread, failure);
            }
        }
    }
}
