package io.millrace.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SchedulerTest {
    private final Scheduler scheduler = new Scheduler("scheduler-test", 2, Integer.MAX_VALUE);

    @AfterEach
    void close() {
        scheduler.jobs().forEach(Job::close);
    }

    private Job once(Callable<?> step) {
        return scheduler.add("job", () -> {
            try {
                Object unused = step.call();
                return Scheduler.NEVER;
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        });
    }

    @Test
    void manyJobsShareFewThreadsWhichEndWithTheLastJob() throws Exception {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        CountDownLatch ran = new CountDownLatch(1_000);
        for (int i = 0; i < 1_000; i++) {
            once(() -> {
                        threads.add(Thread.currentThread());
                        ran.countDown();
                        return null;
                    })
                    .wake();
        }
        ran.await();

        assertThat(threads).hasSizeLessThan(50); // two, unless the machine stalls
        close();
        for (Thread thread : threads) {
            thread.join();
        }
    }

    @Test
    void stepsThatWaitOrReadOrComputeDoNotStopOthers() throws Exception {
        CountDownLatch begun = new CountDownLatch(9);
        CompletableFuture<Void> released = new CompletableFuture<>();
        List<Pipe> pipes = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            Pipe pipe = Pipe.open();
            pipes.add(pipe);
            List<Callable<?>> steps = List.of(released::get, () -> readToEnd(pipe), () -> spinUntil(released));
            for (Callable<?> step : steps) {
                once(() -> {
                            begun.countDown();
                            return step.call();
                        })
                        .wake();
            }
        }
        begun.await();

        once(() -> released.complete(null)).wake();

        released.get();
        for (Pipe pipe : pipes) {
            pipe.sink().close();
        }
    }

    private static int readToEnd(Pipe pipe) throws IOException {
        try (Pipe.SourceChannel source = pipe.source()) {
            return source.read(ByteBuffer.allocate(1));
        }
    }

    private static boolean spinUntil(CompletableFuture<Void> released) {
        while (!released.isDone()) {
            Thread.onSpinWait();
        }
        return true;
    }

    @Test
    void aJobDoesNotQueueBehindThoseWithABacklog() throws Exception {
        CompletableFuture<Void> released = new CompletableFuture<>();
        AtomicInteger begun = new AtomicInteger();
        for (int i = 0; i < 16; i++) {
            once(() -> begun.incrementAndGet() > 0 && spinUntil(released))
                    .withBacklogIf(() -> true)
                    .wake();
        }
        CompletableFuture<Integer> before = new CompletableFuture<>();
        once(() -> before.complete(begun.get()) && released.complete(null)).wake();

        assertThat(before.get()).isLessThan(16);
    }

    @Test
    void aJobThatIsWokenByABlockedStepRuns() throws Exception {
        CompletableFuture<Void> ran = new CompletableFuture<>();
        Job woken = once(() -> ran.complete(null));

        once(() -> {
                    woken.wake();
                    return ran.get();
                })
                .wake();

        ran.get();
    }

    @Test
    void noWakeUpIsLostAndStepsOfOneJobNeverOverlap() throws Exception {
        AtomicInteger sent = new AtomicInteger();
        AtomicInteger seen = new AtomicInteger();
        AtomicBoolean isInStep = new AtomicBoolean();
        AtomicBoolean hasOverlapped = new AtomicBoolean();
        Job job = once(() -> {
            hasOverlapped.compareAndSet(false, isInStep.getAndSet(true));
            seen.set(sent.get());
            return isInStep.getAndSet(false);
        });

        for (int burst = 0; burst < 500; burst++) {
            for (int i = 0; i <= burst % 20; i++) {
                sent.incrementAndGet();
                job.wake();
            }
            while (seen.get() != sent.get()) {
                LockSupport.parkNanos(1_000);
            }
        }

        assertThat(hasOverlapped).isFalse();
    }

    @Test
    void aStepSetsTheTimerOfTheNext() throws Exception {
        scheduler.add("later", () -> Scheduler.afterMillis(3_600_000)).wake();
        CountDownLatch steps = new CountDownLatch(3);
        scheduler
                .add("soon", () -> {
                    steps.countDown();
                    return Scheduler.afterMillis(1);
                })
                .wake();

        steps.await();
    }

    @Test
    void anInterruptWaitsForTheEndOfAnUninterruptedAction() throws Exception {
        Semaphore begun = new Semaphore(0);
        AtomicBoolean waits = new AtomicBoolean(true);
        BlockingQueue<Boolean> interrupted = new LinkedBlockingQueue<>();
        Job job = once(() -> Scheduler.tryRunUninterrupted(() -> {
                    begun.release();
                    while (waits.get()) {
                        LockSupport.parkNanos(1_000);
                    }
                    interrupted.add(Thread.currentThread().isInterrupted());
                })
                && interrupted.add(Thread.currentThread().isInterrupted()));
        job.wake();
        begun.acquire();

        job.interrupt();
        waits.set(false);

        assertThat(List.of(interrupted.take(), interrupted.take())).containsExactly(false, true);
        assertThat(Scheduler.tryRunUninterrupted(() -> interrupted.add(true))).isFalse();
        assertThat(interrupted).isEmpty();
    }

    @Test
    void anInterruptReachesOnlyTheStepThatRuns() throws Exception {
        Semaphore begun = new Semaphore(0);
        BlockingQueue<Boolean> interrupted = new LinkedBlockingQueue<>();
        AtomicBoolean waits = new AtomicBoolean(true);
        Job job = once(() -> {
            begun.release();
            while (waits.get() && !Thread.currentThread().isInterrupted()) {
                LockSupport.parkNanos(1_000);
            }
            return interrupted.add(Thread.currentThread().isInterrupted());
        });
        job.wake();
        begun.acquire();

        job.interrupt();
        assertThat(interrupted.take()).isTrue();
        waits.set(false);
        job.wake();

        assertThat(interrupted.take()).isFalse();
    }

    @Test
    void aStepHasTheNameOfItsJobAndTheClassLoaderOfItsCreator() throws Exception {
        Thread current = Thread.currentThread();
        ClassLoader before = current.getContextClassLoader();
        CompletableFuture<List<Object>> seen = new CompletableFuture<>();
        try (URLClassLoader users = new URLClassLoader(new URL[0])) {
            current.setContextClassLoader(users);
            Job job = once(() -> seen.complete(
                    List.of(Scheduler.currentName(), Thread.currentThread().getContextClassLoader())));
            current.setContextClassLoader(before);
            job.wake();

            assertThat(seen.get()).containsExactly("job", users);
        }
    }
}
