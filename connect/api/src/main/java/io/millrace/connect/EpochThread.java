package io.millrace.connect;

import io.millrace.base.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the epochs of a sink on a thread of its own, so that the commit thread never waits for a server. Each delivery takes all epochs
 * that were handed over during the last one: a slow server gets few large ones, and a quick one is not waited for.
 *
 * @param <T> what is delivered of an epoch
 */
public final class EpochThread<T> implements AutoCloseable {
    private static final long CLOSE_MILLIS = 1_000;

    private final Delivery<T> delivery;
    private final long idleMillis;
    private final Thread thread;
    private final LinkedBlockingQueue<Epoch<T>> handedOver = new LinkedBlockingQueue<>();
    private volatile @Nullable Throwable failure;

    /** Delivers epochs, in this order, until all of them are safe. Whatever it throws ends the thread; an interruption does, too. */
    @FunctionalInterface
    public interface Delivery<T> {
        void deliver(List<T> epochs) throws Exception;
    }

    private record Epoch<T>(T content, CompletableFuture<Void> delivered) {}

    public EpochThread(String name, Delivery<T> delivery) {
        this(name, Long.MAX_VALUE, delivery);
    }

    /** @param idleMillis after so long without an epoch, it delivers none, so that the sink can check its destination */
    public EpochThread(String name, long idleMillis, Delivery<T> delivery) {
        this.idleMillis = idleMillis;
        this.delivery = delivery;
        this.thread = Threads.daemon(name, this::run);
        thread.start();
    }

    /** Takes an epoch; completes when it is delivered, or with what has ended the thread. */
    public CompletableFuture<Void> add(T content) {
        Epoch<T> epoch = new Epoch<>(content, new CompletableFuture<>());
        handedOver.add(epoch);
        Throwable cause = failure;
        if (cause != null) {
            fail(cause);
        }
        return epoch.delivered();
    }

    private void run() {
        List<Epoch<T>> taken = new ArrayList<>();
        try {
            while (true) {
                taken.clear();
                Optional.ofNullable(handedOver.poll(idleMillis, TimeUnit.MILLISECONDS))
                        .ifPresent(taken::add);
                handedOver.drainTo(taken);
                delivery.deliver(taken.stream().map(Epoch::content).toList());
                taken.forEach(epoch -> epoch.delivered().complete(null));
            }
        } catch (Throwable e) {
            taken.forEach(epoch -> epoch.delivered().completeExceptionally(e));
            fail(e);
        }
    }

    /** Nothing is delivered any more. */
    private void fail(Throwable cause) {
        failure = cause;
        for (Epoch<T> epoch = handedOver.poll(); epoch != null; epoch = handedOver.poll()) {
            epoch.delivered().completeExceptionally(cause);
        }
    }

    /** Interrupts a delivery. What waits behind it is left out; whoever handed it over was not told that it is safe. */
    @Override
    public void close() {
        thread.interrupt();
        Threads.join(thread, CLOSE_MILLIS);
    }
}
