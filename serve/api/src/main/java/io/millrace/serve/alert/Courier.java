package io.millrace.serve.alert;

import io.millrace.serve.notify.Channel;
import io.millrace.serve.notify.DeliveryException;
import io.millrace.serve.notify.Notification;
import io.millrace.serve.notify.Receiver;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries one message at a time to one receiver, on a thread of its own: a receiver that is away holds up no other. */
final class Courier {
    private static final Logger LOG = LoggerFactory.getLogger(Courier.class);
    private static final long FIRST_PAUSE_MILLIS = 500;
    private static final long LONGEST_PAUSE_MILLIS = 60_000;

    private final Receiver receiver;
    private final Supplier<Channel> opener;
    private final Runnable onAnswer;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();

    private @Nullable Channel channel;
    private @Nullable Thread errand;
    private volatile @Nullable Envelope answered;
    private volatile @Nullable String problem;

    Courier(Receiver receiver, Supplier<Channel> opener, Runnable onAnswer) {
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
        return errand == null;
    }

    /** Returns at once, and tries until the message is taken or refused for good. */
    void carry(Envelope envelope, Notification message, boolean isRetry) {
        errand = new Thread(() -> deliver(envelope, message, isRetry), "millrace-notify-" + receiver.name());
        errand.setDaemon(true);
        errand.start();
    }

    /** The envelope, once, when it has its answer; the courier is free then. */
    @Nullable
    Envelope takeAnswered() {
        Envelope envelope = answered;
        if (envelope != null) {
            answered = null;
            errand = null;
        }
        return envelope;
    }

    private void deliver(Envelope envelope, Notification message, boolean isRetry) {
        try {
            long pauseMillis = 0;
            long askedMillis = 0;
            while (!closing.await(Math.max(pauseMillis, askedMillis), TimeUnit.MILLISECONDS)) {
                try {
                    channel = channel == null ? opener.get() : channel;
                    channel.send(message, isRetry || pauseMillis > 0);
                    sent.incrementAndGet();
                    problem = null;
                    answer(envelope, null);
                    return;
                } catch (DeliveryException e) {
                    fail(String.valueOf(e.getMessage()), e.isFinal());
                    if (e.isFinal()) {
                        answer(envelope, e.getMessage());
                        return;
                    }
                    askedMillis = e.pauseMillis();
                } catch (RuntimeException | LinkageError e) {
                    LOG.debug("Sending to {} failed.", receiver.name(), e);
                    fail("sending failed with " + e.getClass().getName(), false);
                }
                pauseMillis = Math.min(LONGEST_PAUSE_MILLIS, Math.max(FIRST_PAUSE_MILLIS, 2 * pauseMillis));
            }
        } catch (InterruptedException e) {
            // The envelope is stored: the next process carries it.
        }
    }

    private void answer(Envelope envelope, @Nullable String refusal) {
        answered = envelope.answeredWith(refusal);
        onAnswer.run();
    }

    private void fail(String reason, boolean isFinal) {
        failed.incrementAndGet();
        if (isFinal || !reason.equals(problem)) {
            LOG.warn(
                    "Alerts have not reached '{}': {}. {}",
                    receiver.name(),
                    reason,
                    isFinal ? "This message is given up." : "It is tried again.");
        }
        problem = reason;
    }

    /** Makes no further attempt, and waits for the one that is under way: without its answer it would be made again. */
    void finish(long deadlineNanos) throws InterruptedException {
        closing.countDown();
        if (errand != null) {
            TimeUnit.NANOSECONDS.timedJoin(errand, deadlineNanos - System.nanoTime());
            errand.interrupt();
        }
    }
}
