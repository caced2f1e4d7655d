package io.millrace.serve.alert;

import io.millrace.base.Backoff;
import io.millrace.base.Threads;
import io.millrace.serve.notify.Channel;
import io.millrace.serve.notify.DeliveryException;
import io.millrace.serve.notify.Notification;
import io.millrace.serve.notify.Receiver;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends one notification at a time to one receiver, on its own thread, so that an unavailable receiver delays no other. */
final class Notifier {
    private static final Logger LOG = LoggerFactory.getLogger(Notifier.class);
    private static final Backoff BACKOFF = Backoff.exponential(Duration.ofMillis(500), Duration.ofMinutes(1));

    private final Receiver receiver;
    private final Supplier<Channel> opener;
    private final Runnable onAnswer;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();

    private @Nullable Channel channel;
    private @Nullable Thread sender;
    private volatile @Nullable OutboxEntry answered;
    private volatile @Nullable String problem;

    Notifier(Receiver receiver, Supplier<Channel> opener, Runnable onAnswer) {
        this.receiver = receiver;
        this.opener = opener;
        this.onAnswer = onAnswer;
    }

    Receiver receiver() {
        return receiver;
    }

    /** From any thread. */
    ReceiverStatus status() {
        return new ReceiverStatus(receiver.name(), receiver.kind(), sent.get(), failed.get(), problem);
    }

    boolean isFree() {
        return sender == null;
    }

    /** Returns at once, and tries until the message is taken or refused for good. */
    void send(OutboxEntry entry, Notification message, boolean isRetry) {
        sender = Threads.startDaemon("millrace-notify-" + receiver.name(), () -> deliver(entry, message, isRetry));
    }

    /** The entry, once, when it has its answer; the notifier is free then. */
    @Nullable
    OutboxEntry takeAnswered() {
        OutboxEntry entry = answered;
        if (entry != null) {
            answered = null;
            sender = null;
        }
        return entry;
    }

    private void deliver(OutboxEntry entry, Notification message, boolean isRetry) {
        try {
            long failures = 0;
            Duration delay = Duration.ZERO;
            while (!closing.await(delay.toMillis(), TimeUnit.MILLISECONDS)) {
                Duration retryAfter = Duration.ZERO;
                try {
                    channel = channel == null ? opener.get() : channel;
                    channel.send(message, isRetry || failures > 0);
                    sent.incrementAndGet();
                    problem = null;
                    answer(entry, null);
                    return;
                } catch (DeliveryException e) {
                    fail(String.valueOf(e.getMessage()), e.isFinal());
                    if (e.isFinal()) {
                        answer(entry, e.getMessage());
                        return;
                    }
                    retryAfter = Duration.ofMillis(e.pauseMillis());
                } catch (RuntimeException | LinkageError e) {
                    LOG.debug("Sending to {} failed.", receiver.name(), e);
                    fail("sending failed with " + e.getClass().getName(), false);
                }
                delay = BACKOFF.delay(++failures, retryAfter);
            }
        } catch (InterruptedException e) {
            // The entry is stored: the next process sends it.
        }
    }

    private void answer(OutboxEntry entry, @Nullable String refusal) {
        answered = entry.answeredWith(refusal);
        onAnswer.run();
    }

    private void fail(String reason, boolean isFinal) {
        failed.incrementAndGet();
        if (isFinal || !reason.equals(problem)) {
            LOG.warn(
                    "Alerts have not reached '{}': {}. {}",
                    receiver.name(),
                    reason,
                    isFinal ? "This message is dropped." : "It will be retried.");
        }
        problem = reason;
    }

    /** Makes no further attempt, and waits for the one that is under way: without its answer it would be made again. */
    void finish(long deadlineNanos) throws InterruptedException {
        closing.countDown();
        if (sender != null) {
            TimeUnit.NANOSECONDS.timedJoin(sender, deadlineNanos - System.nanoTime());
            sender.interrupt();
        }
    }
}
