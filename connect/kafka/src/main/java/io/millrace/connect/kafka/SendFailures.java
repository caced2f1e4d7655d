package io.millrace.connect.kafka;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * The failures that Kafka's producer reports in one transaction. Once a record is refused, the producer aborts all records that it has not sent, with one
 * exception object that looks like a refusal of each. A record must not become a dead letter for that.
 *
 * <p>The first refusal is genuine, because it causes the abort. A later one is genuine if no other record has its exception, and a later record of its
 * partition has failed too: an abort would have given both the same. Doubtful records are simply sent again. Thread-safe.
 */
final class SendFailures<T> {
    private final List<Failure<T>> reported = new ArrayList<>();

    private record Failure<T>(T item, long number, TopicPartition partition, Exception reason) {}

    /** @param number counts the records in the order in which they were sent, from 0 */
    synchronized void add(T item, long number, TopicPartition partition, Exception reason) {
        reported.add(new Failure<>(item, number, partition, reason));
    }

    /**
     * The genuine refusals and all other failures, in the order of their reports.
     *
     * @param accepted for how many records {@code send} has returned. The one for which it has thrown may be aborted separately
     */
    synchronized List<T> certain(long accepted) {
        IdentityHashMap<Exception, Integer> uses = new IdentityHashMap<>();
        Map<TopicPartition, Long> last = new HashMap<>();
        for (Failure<T> failure : reported) {
            uses.merge(failure.reason(), 1, Integer::sum);
            if (failure.number() < accepted) {
                last.merge(failure.partition(), failure.number(), Math::max);
            }
        }
        List<T> certain = new ArrayList<>();
        boolean hasRefusal = false;
        for (Failure<T> failure : reported) {
            boolean isRefusal = Refusals.isOfTheEvent(failure.reason());
            boolean isOwn = uses.getOrDefault(failure.reason(), 0) == 1
                    && failure.number() < last.getOrDefault(failure.partition(), -1L);
            if (!isRefusal || !hasRefusal || isOwn) {
                certain.add(failure.item());
            }
            hasRefusal |= isRefusal;
        }
        return certain;
    }
}
