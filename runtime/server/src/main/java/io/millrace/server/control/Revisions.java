package io.millrace.server.control;

import io.millrace.server.image.ProjectImage;
import io.millrace.server.supervisor.Supervisor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;

/** Holds the newest {@link ProjectImage}, and tells when the pipelines have reached a revision. Thread-safe. */
public final class Revisions {
    /** A pipeline fails and is retried while another one of the same edit releases or replaces a table. */
    public static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A waiting client is asked this often whether it has canceled. */
    private static final long CANCEL_CHECK_MILLIS = 100;

    private final Map<String, Supervisor> supervisors;

    /** By pipeline. */
    private final Map<String, Order> orders = new ConcurrentHashMap<>();

    /** Advances whenever a supervisor has served an order or a tick. */
    private final Phaser progress = new Phaser(1);

    private volatile @Nullable ProjectImage image;

    /** The clock keeps it above the revisions of earlier processes. */
    private volatile long revision = System.currentTimeMillis() * 1_000;

    private volatile long startRevision = Long.MAX_VALUE;

    /**
     * @param revision of the oldest order that it has not finished
     * @param nanos when it got the newest
     */
    private record Order(long revision, long nanos) {}

    Revisions(Map<String, Supervisor> supervisors) {
        this.supervisors = supervisors;
    }

    /** Null before the start. */
    public @Nullable ProjectImage image() {
        return image;
    }

    /** Gives an image the next revision, unless nothing has changed. */
    synchronized void publish(ProjectImage next) {
        if (!next.withRevision(revision).equals(image)) {
            orders.keySet().retainAll(supervisors.keySet());
            image = next.withRevision(next());
        }
    }

    private synchronized long next() {
        revision++;
        return revision;
    }

    /** A pipeline is about to get an order, which has a revision of its own. */
    public synchronized void ordering(Supervisor supervisor) {
        Order earlier = orders.get(supervisor.name());
        long own = next();
        orders.put(
                supervisor.name(),
                new Order(earlier != null && supervisor.isChanging() ? earlier.revision() : own, System.nanoTime()));
        ProjectImage now = image;
        image = now == null ? null : now.withRevision(own);
    }

    public long current() {
        return revision;
    }

    /** Wakes those that {@linkplain #await wait}. */
    synchronized void progressed() {
        progress.arrive();
    }

    /** Returns the first answer that a question has. It is asked again whenever a pipeline may have changed. */
    public <T> T await(Supplier<Optional<T>> question, Runnable checkCanceled) {
        while (true) {
            int seen = progress.getPhase();
            Optional<T> answer = question.get();
            if (answer.isPresent()) {
                return answer.get();
            }
            checkCanceled.run();
            try {
                progress.awaitAdvanceInterruptibly(seen, CANCEL_CHECK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                // The question may depend on the time too.
            } catch (InterruptedException e) {
                throw new InterruptException(e);
            }
        }
    }

    /** See {@link ChangeControl#awaitRevision}. */
    List<String> awaitReached(long wanted, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        return await(
                () -> Optional.of(changing(wanted))
                        .filter(names -> names.isEmpty() || System.nanoTime() - deadline >= 0),
                () -> {});
    }

    private List<String> changing(long wanted) {
        return supervisors.values().stream()
                .filter(supervisor -> {
                    Order order = orders.get(supervisor.name());
                    return order != null
                            && order.revision() <= Math.max(wanted, startRevision)
                            && (supervisor.stateAfterOrders() == null
                                    || supervisor.isCatchingUp()
                                    || (supervisor.isRetried() && System.nanoTime() - order.nanos() < RETRY_NANOS));
                })
                .map(Supervisor::name)
                .toList();
    }

    /** All pipelines have got their first order, which stands for those of earlier processes. */
    void started() {
        startRevision = revision;
    }
}
