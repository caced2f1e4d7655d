package io.millrace.connect.kafka;

import io.millrace.base.Threads;
import io.millrace.data.MillraceException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The unread events of a source, by split. Readers report them while they poll. One that is blocked by a slow pipeline does not, so an
 * outdated value is measured in the background when somebody looks at it. A fetcher that knows the end of its log is asked directly. Thread-safe.
 */
final class PartitionLag {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionLag.class);
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Map<String, Sample> samples = new ConcurrentHashMap<>();
    private final Map<String, LongSupplier> tracked = new ConcurrentHashMap<>();
    private final AtomicBoolean isMeasuring = new AtomicBoolean();
    private final Measurement measurement;

    private record Sample(long events, long nanos, boolean isFinal) {}

    /** Asks the broker; leaves out the splits that it cannot measure. */
    interface Measurement {
        Map<String, Long> take() throws InterruptedException;
    }

    PartitionLag(Measurement measurement) {
        this.measurement = measurement;
    }

    /** @param events negative if a new leader's end offset is still behind the reader's position */
    void update(String split, long events) {
        samples.put(split, new Sample(Math.max(0, events), System.nanoTime(), false));
    }

    /** @param events gives the current value without blocking, or a negative one while only updates tell it */
    void track(String split, LongSupplier events) {
        tracked.put(split, events);
    }

    void finish(String split) {
        samples.put(split, new Sample(0, 0, true));
        tracked.remove(split);
    }

    Map<String, Long> get() {
        long now = System.nanoTime();
        Map<String, Long> lag = new HashMap<>();
        Map<String, Sample> outdated = new HashMap<>();
        samples.forEach((split, sample) -> {
            lag.put(split, sample.events());
            if (!sample.isFinal() && now - sample.nanos() > MAX_AGE_NANOS) {
                outdated.put(split, sample);
            }
        });
        tracked.forEach((split, supplier) -> {
            long events = supplier.getAsLong();
            if (events >= 0) {
                lag.put(split, events);
                outdated.remove(split);
            }
        });
        if (!outdated.isEmpty() && isMeasuring.compareAndSet(false, true)) {
            Threads.startDaemon("millrace-kafka-lag", () -> refresh(outdated));
        }
        return lag;
    }

    private void refresh(Map<String, Sample> outdated) {
        Map<String, Long> measured = Map.of();
        try {
            measured = measurement.take();
        } catch (MillraceException e) {
            LOG.debug("The lag cannot be measured.", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            for (Map.Entry<String, Sample> old : outdated.entrySet()) {
                long events = measured.getOrDefault(old.getKey(), old.getValue().events());
                // A value that the reader has reported meanwhile stays.
                samples.replace(old.getKey(), old.getValue(), new Sample(events, System.nanoTime(), false));
            }
            isMeasuring.set(false);
        }
    }
}
