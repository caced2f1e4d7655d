package io.millrace.engine.run;

import io.millrace.base.Job;
import io.millrace.base.Scheduler;
import io.millrace.data.MillraceException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notes the time, and then asks sources what they have acknowledged. Input that includes the answer is complete up to that time. The question can
 * block, so a job asks it, and repeats it until there is an answer. Thread-safe.
 */
@NullMarked
public final class InputProbe<T> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(InputProbe.class);
    private static final long MIN_TIMEOUT_MILLIS = 10_000;
    private static final long MAX_TIMEOUT_MILLIS = 600_000;
    private static final long RETRY_MILLIS = 1_000;

    private final InstantSource machine;
    private final Question<T> question;
    private final Runnable onAnswer;
    private final Job job;

    private volatile boolean isOpen;
    private volatile @Nullable Answer<T> answer;
    /** Of the job. It grows while a source is far behind. */
    private long timeoutMillis = MIN_TIMEOUT_MILLIS;

    /** Asks the sources. */
    @FunctionalInterface
    public interface Question<T> {
        /** Null if one of them does not answer in time. */
        @Nullable
        T ask(Duration timeout) throws InterruptedException;
    }

    public record Answer<T>(long atMillis, T ends) {}

    public InputProbe(String name, InstantSource machine, Question<T> question, Runnable onAnswer) {
        this.machine = machine;
        this.question = question;
        this.onAnswer = onAnswer;
        this.job = Scheduler.EPOCHS.add(name + "-probe", this::ask);
    }

    /** Whether it was started, and its answer has not been {@linkplain #end taken}. */
    public boolean isOpen() {
        return isOpen;
    }

    public void start() {
        isOpen = true;
        job.wake();
    }

    /** Null until there is one. */
    public @Nullable Answer<T> answer() {
        return answer;
    }

    /** The input includes the answer. */
    public void end() {
        isOpen = false;
        answer = null;
    }

    private long ask() {
        if (answer != null || !isOpen) {
            return Scheduler.NEVER;
        }
        long atMillis = machine.millis();
        long beganNanos = System.nanoTime();
        try {
            T ends = question.ask(Duration.ofMillis(timeoutMillis));
            long tookMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
            timeoutMillis = Math.max(MIN_TIMEOUT_MILLIS, Math.min(MAX_TIMEOUT_MILLIS, 2 * tookMillis));
            if (ends != null) {
                answer = new Answer<>(atMillis, ends);
                onAnswer.run();
                return Scheduler.NEVER;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (MillraceException e) {
            LOG.debug("A source does not say where it ends, so the clock waits.", e); // its reader reports that
        }
        return Scheduler.afterMillis(RETRY_MILLIS);
    }

    @Override
    public void close() {
        job.close();
        job.interrupt();
    }
}
