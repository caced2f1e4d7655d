package io.millrace.kafka;

import java.time.Duration;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Lets a process write only while it leads its project. Kafka gives a transactional id to the last producer that asks for it, so without this
 * check a former leader would take its writers back. Thread-safe.
 */
public interface LeaderGate {
    /** For a process that takes part in no election. */
    LeaderGate OPEN = (maxAge, timeout) -> {};

    /** How long a confirmation covers writes that are too frequent for a request each. */
    Duration LEASE = Duration.ofMillis(1_500);

    /**
     * Returns once the broker has confirmed the lead in answer to a request that was sent at most {@code maxAge} before this call.
     *
     * @throws ProducerFencedException if another process has taken the lead; this is final
     * @throws TimeoutException if the broker does not answer; the call can be repeated
     */
    void confirm(Duration maxAge, Duration timeout);

    /** The same with a new request. Whatever this process did before the call, it did before any successor began. */
    default void confirm(Duration timeout) {
        confirm(Duration.ZERO, timeout);
    }

    /** Asks the broker, for an action that must also work during an outage. False if there is no answer. */
    default boolean isSuperseded(Duration timeout) {
        try {
            confirm(timeout);
            return false;
        } catch (TimeoutException e) {
            return false;
        } catch (ProducerFencedException e) {
            return true;
        }
    }
}
