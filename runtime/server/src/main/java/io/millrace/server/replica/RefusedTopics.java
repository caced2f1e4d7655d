package io.millrace.server.replica;

import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.RightsProbe;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;

/** Finds the topics that a replica's login may not read. One of them would keep its consumer from reading all others. For one thread. */
final class RefusedTopics implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final Admin admin;
    private final Set<String> known = new HashSet<>();

    RefusedTopics(KafkaClients clients) {
        this.admin = clients.admin(TIMEOUT);
    }

    /** While the broker does not answer, its last answer holds. */
    Set<String> among(Set<String> topics) {
        try {
            Set<String> refused = new RightsProbe(admin, TIMEOUT).unreadable(topics);
            known.removeAll(topics);
            known.addAll(refused);
        } catch (KafkaException e) {
            // The follower of the tables reports the outage.
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
        return Set.copyOf(known);
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
